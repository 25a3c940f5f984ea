/** `synod replay`: takes the run of a saved report again. */
import { z } from 'zod';
import { isSameJson, Report, SimulationReport } from '../../../model-check/internal.ts';
import { replayDesign } from '../../check/replay-design.ts';
import {
  filterProgramActors,
  type Replay,
  type Trace,
  WELL_BEHAVED_PROPERTY,
} from '../../conformance/index.ts';
import { withWrongMutantResponses } from '../../conformance/mutant-causes.ts';
import { formatCounterexampleLines } from '../../report/counterexample.ts';
import { formatCause } from '../../report/print.ts';
import {
  EXIT_STATUS_BY_OUTCOME,
  formatReplaySummary,
  formatTrace,
  toReplayResult,
} from '../../report/replay.ts';
import { print, printJson } from '../../report/terminal.ts';
import { replayCounterexample } from '../../runs/confirm.ts';
import { Differences } from '../../runs/replay.ts';
import { parseSavedViolation, type ReplayableReport } from '../../runs/saved-report.ts';
import { InputError, type PlaceFormatter, parseInput, previewValue } from '../../support/input-error.ts';
import { withLoopWatchdog } from '../../support/loop-watchdog.ts';
import { describeInputPath, readJson } from '../../support/read-input.ts';
import { type AnySystem, buildSystem, type Recipe } from '../../systems/registry.ts';
import { placeInFile } from '../files.ts';
import type { LoadedSystem } from '../load-system.ts';
import { isModulePath, loadModuleFromReport, RecordedParameters, withModuleErrors } from '../module.ts';
import { listProgramRoles, toFlagName } from '../options.ts';
import { EXTERNAL_PROGRAM_ROLES, RunOptions } from '../run-options.ts';

const WithFormat = z.object({ format: z.string() });

type ReportedSystem = Omit<ReplayableReport, 'format' | 'counterexample'>;

/** Returns the options that can name the programs of a report about a built-in system. */
function listProgramOptions({ system, configuration, properties }: ReportedSystem): string[] {
  if ('module' in configuration || !properties?.some(({ name }) => name === WELL_BEHAVED_PROPERTY)) return [];
  if ('servers' in configuration) return ['server'];
  return listProgramRoles(system).filter((role) => role !== 'server');
}

/** Runs `synod replay`, and returns the exit status. */
export async function runReplay(file: string, options: Record<string, unknown>): Promise<number> {
  const content = readJson(file);
  const locate = placeInFile(describeInputPath(file));
  const run = parseInput(RunOptions, options, ([name]) => toFlagName(String(name)));
  if (run.open && !WithFormat.safeParse(content).success)
    throw new InputError(`${describeInputPath(file)} is not a report: save one with synod check --json`);
  const report = parseSavedViolation(content, locate);
  const given = EXTERNAL_PROGRAM_ROLES.filter((role) => run[role] !== undefined);
  const expected = listProgramOptions(report);
  const unexpected = given.find((role) => !expected.includes(role));
  if (unexpected) throw new InputError(`--${unexpected}: requires a report of a check with --${unexpected}`);
  // A report may come from anyone, so a command in it is never run.
  if (given.length === 0 && expected.length > 0)
    throw new InputError(
      `${locate(['system'])}: a report of external programs needs those programs: use synod replay with ${expected.map((role) => `--${role} COMMAND`).join(' or ')}`,
    );
  if (run.verbose && !run.server) throw new InputError('--verbose: requires --server');

  const hasPrograms = given.length > 0;
  const { replay, subject, trace } = await replayReport(report, run, locate, hasPrograms);
  const { replayed, system } = replay;
  const declared = system.properties.find(({ name }) => name === report.counterexample.property);
  // A check skips such a property, but the saved report may come from a release that did not.
  if (declared?.notApplicable && (declared.eventually || declared.alwaysReachable?.isSkipped))
    throw new InputError(
      `${locate(['counterexample'])}: cannot confirm the violation: correct roles violate ${declared.name} too within these bounds (${declared.notApplicable})`,
    );

  const result = toReplayResult(replay, report.counterexample.steps.length);
  const summary = formatReplaySummary(result, `the current ${subject}`, report.counterexample.property);
  const guiltyAnswers = await findCause(report, replay, hasPrograms);
  const conclusion = [...formatCause({ guiltyAnswers }), summary];
  if (run.json) printJson({ ...result, ...(trace && { trace }) });
  else if (trace)
    print(
      formatTrace(replayed?.steps ?? replay.steps, trace),
      '',
      replayed ? [`  => ${replayed.facts}`, ''] : [],
      conclusion,
    );
  else if (replayed)
    print(
      formatCounterexampleLines(
        replayed,
        { ...system, foldsRepeats: run.server !== undefined },
        /* lengthRemark */ '',
      ),
      '',
      conclusion,
    );
  else print(summary);
  if (run.open && replayed)
    await openReport({ ...report, counterexample: replayed, guiltyAnswers }, system, locate, hasPrograms);
  return EXIT_STATUS_BY_OUTCOME[result.outcome];
}

async function replayReport(
  report: ReplayableReport,
  run: RunOptions,
  locate: PlaceFormatter,
  hasPrograms: boolean,
): Promise<{ replay: Replay; subject: string; trace?: Trace | undefined }> {
  const withPrograms = async (design?: AnySystem) => ({
    ...(await (await import('./replay-programs.ts')).replayWithPrograms(report, run, locate, design)),
    subject: run.server ? 'servers' : 'programs',
  });
  if (hasPrograms) return await withPrograms();
  const { system, source } = await rebuildReportedSystem(report, locate);
  const { counterexample, configuration } = report;
  const { module } = configuration;
  if (typeof module !== 'string') {
    // Nobody has changed a built-in system, so a run that differs is a damaged report.
    const replayed = replayCounterexample(system, counterexample, locate);
    return {
      replay: { system, replayed, steps: replayed.steps, differences: new Differences() },
      subject: 'specification',
    };
  }
  return await withModuleErrors(module, async () => {
    if (filterProgramActors(system.actors).length > 0) return await withPrograms(system);
    const replay = await withLoopWatchdog({}, () => replayDesign({ system, source }, report));
    return { replay, subject: 'specification' };
  });
}

function toRecipe({ system, configuration, mutant, restricted }: ReportedSystem): Recipe {
  return { system, configuration, mutant, demonstration: restricted !== undefined };
}

/** Returns the wrong responses behind the replayed run, if the saved check has named some. */
async function findCause(
  saved: ReplayableReport,
  { replayed: counterexample, system }: Replay,
  hasPrograms: boolean,
): Promise<Report['guiltyAnswers']> {
  if (!counterexample || !saved.guiltyAnswers) return undefined;
  // Programs that have changed since the check may fail for another reason.
  if (hasPrograms)
    return isSameJson(counterexample.steps, saved.counterexample.steps) ? saved.guiltyAnswers : undefined;
  const replayed = { ...saved, counterexample, guiltyAnswers: undefined };
  return (await withWrongMutantResponses(replayed, system, toRecipe(saved))).guiltyAnswers;
}

/** Opens a confirmed counterexample in the browser, and serves the page until Ctrl-C. */
async function openReport(
  saved: ReplayableReport,
  system: AnySystem,
  locate: PlaceFormatter,
  hasPrograms: boolean,
): Promise<void> {
  const { listCauses, openBuiltInRun, openRunPage } = await import('./explore.ts');
  const { counterexample, configuration } = saved;
  // The explorer can run only Synod's own roles.
  if (!hasPrograms && !('module' in configuration))
    return await openBuiltInRun(counterexample, system, toRecipe(saved), listCauses(saved));
  const report =
    saved.format === Report.shape.format.value
      ? parseInput(Report, saved, locate)
      : parseInput(SimulationReport, saved, locate);
  await openRunPage(report, counterexample, system);
}

/**
 * Rebuilds the system that a report is about, or loads it from the module that the report names.
 *
 * @param locate describes where a field of the report is, for error messages
 */
export async function rebuildReportedSystem(
  report: ReportedSystem,
  locate: PlaceFormatter,
): Promise<Pick<LoadedSystem, 'system' | 'source'>> {
  const { module, parameters } = report.configuration;
  if (module === undefined) {
    // A report has `system` and `mutant` at its top level, and all other options under `configuration`.
    const isTopLevel = (path: readonly PropertyKey[]) => path[0] === 'system' || path[0] === 'mutant';
    const { system } = buildSystem(toRecipe(report), (path) =>
      locate(isTopLevel(path) ? path : ['configuration', ...path]),
    );
    return { system, source: 'built-in' };
  }

  if (typeof module !== 'string' || !isModulePath(module)) {
    throw new InputError(
      `${locate(['configuration', 'module'])}: ${previewValue(module)}: expected the path of a module`,
    );
  }
  const selection = {
    mutant: report.mutant,
    parameters: parseInput(RecordedParameters, parameters, (path) =>
      locate(['configuration', 'parameters', ...path]),
    ),
  };
  return await loadModuleFromReport(module, locate(['configuration', 'module']), selection);
}
