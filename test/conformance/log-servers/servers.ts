import { join } from 'node:path';
import { walkCluster } from '../../../src/conformance/log-servers/walks.ts';
import { MAX_PLANNED_STEPS } from '../../../src/conformance/servers/sample.ts';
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
export const SHAPED_SERVERS = join(root, 'test/fixtures/programs/servers/main.mjs');
export const shaped = (words: string) => `node '${SHAPED_SERVERS}' ${words}`;
export const callOptions = { timeout: 60, maxDeliveries: 4 };
export const SMALL = '--servers 3 --walks 8 --steps 40';

export const check = (server: string, options: string, system = 'multi-paxos') =>
  synod('check', system, '--server', server, ...options.split(' '));

export async function sample(server: string, options = SMALL, system?: string) {
  const { status, stdout } = await check(server, `--accept-sampled --json ${options}`, system);
  const report = SimulationReport.parse(JSON.parse(stdout));
  return { status, report, warnings: report.namedWarnings?.map(({ name }) => name) };
}

/** Takes walks of the default plan. To save time, they begin at one that is known to fail, and are not shortened. */
export async function findViolation(command: string, servers: number, firstWalk: number) {
  const found = new AbortController();
  const { report } = await walkCluster(
    servers,
    { commands: [command], callOptions },
    { episodes: true, walks: 600, steps: MAX_PLANNED_STEPS, signal: found.signal },
    { firstWalk, onWalk: (_, isViolated) => isViolated && found.abort() },
  );
  return report.counterexample?.property;
}
