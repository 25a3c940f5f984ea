import { MergeError, mergeSimulations, SimulationReport } from '../../../model-check/index.ts';
import { formatReportLines } from '../../report/print.ts';
import { print, printJson } from '../../report/terminal.ts';
import { InputError, parseInput } from '../../support/input-error.ts';
import { readJsonLines } from '../../support/read-input.ts';
import { EXIT_STATUS_BY_VERDICT } from '../exit-status.ts';
import { placeInFile } from '../files.ts';
import { rebuildReportedSystem } from './replay.ts';

/**
 * Runs `synod merge`: combines the JSON reports of random walks that were split with `--shard` into one
 * report. Returns the exit status for the combined verdict.
 */
export async function runMerge(
  files: readonly string[],
  { json = false, verbose = false }: { json?: boolean; verbose?: boolean },
): Promise<number> {
  // Each `value` is one report, and its `place` names the file and line for error messages.
  const lines = (await Promise.all(files.map(readJsonLines))).flat();
  const reports = lines.map(({ place, value }) => parseInput(SimulationReport, value, placeInFile(place)));
  const locations = lines.map(({ place }) => place);
  const report = mergeReports(reports, locations);

  // The system is needed only to format values. A user's module may not exist on the machine that merges the
  // reports, so it is not loaded, and its values are printed as JSON.
  const isModule = report.configuration['module'] !== undefined;
  const formatters = isModule ? {} : (await rebuildReportedSystem(report, placeInFile(locations[0]!))).system;
  if (json) printJson(report);
  else print(formatReportLines(report, formatters, verbose));
  return EXIT_STATUS_BY_VERDICT[report.verdict];
}

/**
 * Merges the reports of several shards.
 *
 * @param locations where each report was read, for error messages
 * @throws InputError if the reports do not belong together
 */
function mergeReports(reports: readonly SimulationReport[], locations: readonly string[]): SimulationReport {
  try {
    return mergeSimulations(reports, (index) => locations[index]!);
  } catch (error) {
    throw error instanceof MergeError ? new InputError(error.message) : error;
  }
}
