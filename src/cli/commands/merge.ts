import { MergeError, mergeSimulations, SimulationReport } from '../../../model-check/index.ts';
import { InputError, parseInput } from '../../input-error.ts';
import { readJsonLines } from '../../read-input.ts';
import { placeIn } from '../files.ts';
import { STATUS } from '../report/output.ts';
import { printReport } from '../report/print.ts';
import { print, printJson } from '../report/terminal.ts';
import { systemOf } from './replay.ts';

/** `synod merge`: one report out of those of several shards. Returns the exit status. */
export async function runMerge(
  files: readonly string[],
  { json = false }: { json?: boolean },
): Promise<number> {
  const given = (await Promise.all(files.map(readJsonLines))).flat();
  const reports = given.map(({ place, value }) => parseInput(SimulationReport, value, placeIn(place)));
  const places = given.map(({ place }) => place);
  const report = merged(reports, places);
  // A module need not be available where reports are merged: its values are then shown as JSON.
  const isModule = report.configuration['module'] !== undefined;
  const showing = isModule ? {} : await systemOf(report, placeIn(places[0] as string));
  if (json) printJson(report);
  else print(printReport(report, showing));
  return STATUS[report.verdict];
}

function merged(reports: readonly SimulationReport[], places: readonly string[]): SimulationReport {
  try {
    return mergeSimulations(reports, (at) => places[at] as string);
  } catch (error) {
    throw error instanceof MergeError ? new InputError(error.message) : error;
  }
}
