/** What the command line reports, to compare with what the site shows. */
import { commandFor } from '../../../docs/.vitepress/site/command.ts';
import type { Report } from '../../../model-check/index.ts';
import type { CheckSpec } from '../../../src/runs/check-spec.ts';
import { synod } from '../../cli/run.ts';

const told = new Map<string, Promise<Report>>();

/** What the command line says, asked once. */
export function onTheCommandLine(question: CheckSpec): Promise<Report> {
  const command = commandFor(question);
  const known = told.get(command) ?? synodReport(command);
  told.set(command, known);
  return known;
}

/** The report of a command, as JSON says it. */
export async function synodReport(command: string): Promise<Report> {
  const { stdout, stderr } = await synod(...command.split(' ').slice(1), '--json', '--quiet');
  if (stdout === '') throw new Error(stderr);
  return JSON.parse(stdout);
}
