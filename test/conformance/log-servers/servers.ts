import { join } from 'node:path';
import { SimulationReport } from '../../../src/index.ts';
import { root, synod } from '../../cli/run.ts';
import { needsTool } from '../../needs.ts';

export const python = needsTool('python3');
export const dictator = (words = '') =>
  `node '${join(root, 'test/fixtures/programs/dictator.mjs')}' ${words}`;
export const node = (mistake = '') => `python3 '${join(root, 'test/fixtures/programs/node.py')}' ${mistake}`;
export const shiplog = (words: string) =>
  `node '${join(root, 'test/fixtures/programs/shiplog.mjs')}' ${words}`;
export const variant = (words: string) =>
  `python3 '${join(root, 'test/fixtures/programs/node_variants.py')}' ${words}`;
export const SMALL = '--servers 3 --walks 8 --steps 40';

export const check = (server: string, options: string, system = 'multi-paxos') =>
  synod('check', system, '--server', server, ...options.split(' '));

export async function sample(server: string, options = SMALL, system?: string) {
  const { status, stdout } = await check(server, `--accept-sampled --json ${options}`, system);
  const report = SimulationReport.parse(JSON.parse(stdout));
  return { status, report, warnings: report.namedWarnings?.map(({ name }) => name) };
}
