/**
 * `synod replay`: confirms a saved counterexample. The steps go one by one through the system's own
 * transition functions, without the tables of the search, and the property is evaluated again at the end. A
 * replay therefore shows both that the checker was right and that the current system still has the bug.
 */
import { z } from 'zod';
import {
  Counterexample,
  type CounterexampleStep,
  describeStep,
  type Envelope,
  NO_EXCEPTION,
  type ReferenceStep,
  Report,
  SimulationReport,
  type System,
  withExceptionsAsViolations,
} from '../../../model-check/internal.ts';
import {
  DEFAULT_CALL_LIMITS,
  filterProgramActors,
  type Replay,
  WELL_BEHAVED_PROPERTY,
} from '../../conformance/index.ts';
import { formatCounterexampleLines } from '../../report/counterexample.ts';
import { print, printJson } from '../../report/terminal.ts';
import { findRecordedInitialState, followRecordedSteps, toComparisonKey } from '../../runs/follow.ts';
import { findViolationOfRun, TOO_MANY_STATES } from '../../runs/violation.ts';
import {
  InputError,
  LimitError,
  type PlaceFormatter,
  parseInput,
  previewValue,
} from '../../support/input-error.ts';
import { describeInputPath, readJson } from '../../support/read-input.ts';
import { formatCount } from '../../support/words.ts';
import { type AnySystem, buildSystem } from '../../systems/registry.ts';
import { placeInFile } from '../files.ts';
import { isModulePath, loadModuleFromReport, RecordedParameters, withModuleErrors } from '../module.ts';
import { listProgramRoles, toFlagName } from '../options.ts';
import { EXTERNAL_PROGRAM_ROLES, RunOptions } from '../run-options.ts';

/** The fields that a replay needs from the report of a search or of random walks. */
const ReplayableReport = z.object({
  format: z.enum([Report.shape.format.value, SimulationReport.shape.format.value]),
  system: z.string(),
  configuration: z.record(z.string(), z.json()),
  mutant: z.string().nullable(),
  /** Present if the check explored only the runs that demonstrate a mutant. */
  restricted: z.string().optional(),
  counterexample: Counterexample,
  /** Only the checks of external programs have the property `well-behaved`. */
  properties: z.array(z.object({ name: z.string() })).optional(),
});
type ReplayableReport = z.infer<typeof ReplayableReport>;

const ReportWithoutViolation = ReplayableReport.pick({ format: true }).extend({
  verdict: z.enum(['holds', 'incomplete']),
  counterexample: z.null().optional(),
});

const WithFormat = z.object({ format: z.string() });

type ReportedSystem = Omit<ReplayableReport, 'format' | 'counterexample'>;

/** Returns the options that can name the programs of a report about a built-in system. */
function listProgramOptions({ system, configuration, properties }: ReportedSystem): string[] {
  if ('module' in configuration || !properties?.some(({ name }) => name === WELL_BEHAVED_PROPERTY)) return [];
  if ('servers' in configuration) return ['server'];
  return listProgramRoles(system).filter((role) => role !== 'server');
}

/**
 * Runs `synod replay`.
 *
 * @returns the exit status 1, which means that the violation is confirmed
 * @throws InputError if the system does not reproduce the counterexample
 */
export async function runReplay(file: string, options: Record<string, unknown>): Promise<number> {
  const content = readJson(file);
  const locate = placeInFile(describeInputPath(file));
  const run = parseInput(RunOptions, options, ([name]) => toFlagName(String(name)));
  if (run.open && !WithFormat.safeParse(content).success)
    throw new InputError(`${describeInputPath(file)} is not a report: save one with synod check --json`);
  if (ReportWithoutViolation.safeParse(content).success)
    throw new InputError(
      `${describeInputPath(file)}: the check found no violation, so there is no run to replay`,
    );
  parseInput(ReplayableReport, content, locate);
  // Use the original JSON rather than the parsed copy, because Zod drops keys named `__proto__`.
  const report = content as ReplayableReport;
  const { counterexample, configuration } = report;
  const given = EXTERNAL_PROGRAM_ROLES.filter((role) => run[role] !== undefined);
  const expected = listProgramOptions(report);
  const unexpected = given.find((role) => !expected.includes(role));
  if (unexpected) throw new InputError(`--${unexpected}: requires a report of a check with --${unexpected}`);

  const confirm = async ({ replayed, system, impossibleStep }: Replay, subject: string) => {
    if (!replayed) {
      const reason = impossibleStep
        ? `step ${impossibleStep} is not possible`
        : `${counterexample.property} is not violated`;
      throw new InputError(
        `${locate(['counterexample'])}: cannot confirm the violation: ${reason} with these ${subject}`,
      );
    }
    const { property, length, facts } = replayed;
    const declared = system.properties.find(({ name }) => name === property);
    // A check skips such a property, but the saved report may come from a release that did not.
    if (declared?.notApplicable && (declared.eventually || declared.alwaysReachable?.isSkipped))
      throw new InputError(
        `${locate(['counterexample'])}: cannot confirm the violation: correct roles violate ${property} too within these bounds (${declared.notApplicable})`,
      );
    const summary = `replayed ${formatCount(length, 'step')} on the current ${subject}: ${property} is violated`;
    if (run.json) printJson({ replayed: length, violated: property, facts });
    else print(formatCounterexampleLines(replayed, system, /* lengthRemark */ ''), '', summary);
    if (run.open) await openReport(report, system, locate, /* hasPrograms */ given.length > 0);
    return 1;
  };

  if (given.length > 0) {
    const { replayReport } = await import('./replay-programs.ts');
    return confirm(await replayReport(report, run, locate), run.server ? 'servers' : 'programs');
  }
  // A report may come from anyone, so a command in it is never run.
  if (expected.length > 0)
    throw new InputError(
      `${locate(['system'])}: a report of external programs needs those programs: use synod replay with ${expected.map((role) => `--${role} COMMAND`).join(' or ')}`,
    );
  const declared = await rebuildReportedSystem(report, locate);
  const { module } = configuration;
  return await withModuleErrors(typeof module === 'string' ? module : report.system, async () => {
    if (filterProgramActors(declared.actors).length === 0)
      return confirm(
        { system: declared, replayed: replayCounterexample(declared, counterexample, locate) },
        'specification',
      );
    const { withDesignPrograms, replayOnPrograms } = await import(
      '../../conformance/kinds/design-programs.ts'
    );
    const callOptions = { ...DEFAULT_CALL_LIMITS, maxDeliveries: counterexample.steps.length + 1 };
    const replay = await withDesignPrograms(declared, callOptions, async (system, roles) =>
      counterexample.property === WELL_BEHAVED_PROPERTY
        ? replayOnPrograms(system, roles, counterexample)
        : { system, replayed: replayCounterexample(system, counterexample, locate) },
    );
    return confirm(replay, 'programs');
  });
}

/** Opens a confirmed counterexample in the browser, and serves the page until Ctrl-C. */
async function openReport(
  saved: ReplayableReport,
  system: AnySystem,
  locate: PlaceFormatter,
  hasPrograms: boolean,
): Promise<void> {
  const { openBuiltInRun, openRunPage } = await import('./explore.ts');
  const { counterexample, configuration, mutant, restricted } = saved;
  // The explorer can run only Synod's own roles.
  if (!hasPrograms && !('module' in configuration)) {
    const recipe = { system: saved.system, configuration, mutant, demonstration: restricted !== undefined };
    return await openBuiltInRun(counterexample, system, recipe);
  }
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
): Promise<AnySystem> {
  const { module, parameters } = report.configuration;
  if (module === undefined) {
    // A report has `system` and `mutant` at its top level, and all other options under `configuration`.
    const isTopLevel = (path: readonly PropertyKey[]) => path[0] === 'system' || path[0] === 'mutant';
    return buildSystem({ ...report, demonstration: report.restricted !== undefined }, (path) =>
      locate(isTopLevel(path) ? path : ['configuration', ...path]),
    ).system;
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

/** The most states that a replay explores to confirm that a goal is unreachable. */
const MAX_LATER_STATES = 20_000;

/**
 * Replays a counterexample, and checks that it still violates its property.
 *
 * @param locate describes where a field of the report is, for error messages
 * @returns the counterexample with fresh descriptions from the current system
 * @throws InputError naming the first step that the system does not take as recorded, or if the property is
 *   not violated
 */
export function replayCounterexample<S, M extends Envelope, E>(
  declaredSystem: System<S, M, E>,
  { steps, property: propertyName, length, repeated = 0, initial }: Counterexample,
  locate: PlaceFormatter,
): Counterexample {
  const locateField = (...path: PropertyKey[]) => locate(['counterexample', ...path]);
  const system = propertyName === NO_EXCEPTION ? withExceptionsAsViolations(declaredSystem) : declaredSystem;
  // `toComparisonKey` gives canonical JSON that is equal for a value and for its copy in a report.
  const property = system.properties.find(
    (candidate) => toComparisonKey(candidate.name) === toComparisonKey(propertyName),
  );
  if (!property)
    throw new InputError(
      `${locateField('property')}: ${previewValue(propertyName)}: expected a property of ${system.name}`,
    );
  if (length !== steps.length)
    throw new InputError(
      `${locateField('length')}: ${length}: expected ${steps.length}, the number of steps`,
    );
  const initialState = findRecordedInitialState(system, initial);
  if (!initialState)
    throw new InputError(
      `${locateField('initial')}: ${previewValue(initial)}: expected an initial state of ${system.name}, keyed by actor`,
    );

  // Take the recorded steps. `followRecordedSteps` ends early at the first step that is not enabled.
  const takenSteps: ReferenceStep<S, M, E>[] = [];
  const describedSteps: CounterexampleStep[] = [];
  for (const step of followRecordedSteps(system, steps, initialState)) {
    const index = takenSteps.length;
    takenSteps.push(step);
    const actual = describeStep(system, step, index + 1);
    requireSameStep(steps[index]!, actual, (field) => locateField('steps', index, field));
    describedSteps.push(actual);
  }
  const disabledStep = steps[takenSteps.length];
  if (disabledStep)
    throw new InputError(
      `${locateField('steps', takenSteps.length)}: ${previewValue(disabledStep.text)}: expected a step that is enabled in that state`,
    );

  const facts = findViolationOfRun(
    system,
    property,
    { initialState, steps: takenSteps, repeated },
    MAX_LATER_STATES,
  );
  if (facts === TOO_MANY_STATES)
    throw new LimitError(
      `${locateField()}: cannot confirm the violation: more than ${MAX_LATER_STATES} states can follow the last step, too many for a replay to explore`,
    );
  if (facts === undefined) {
    throw new InputError(
      `${locateField()}: cannot confirm the violation: ${propertyName} is not violated after ${length} steps`,
    );
  }

  const { statement, eventually } = property;
  return {
    property: propertyName,
    statement,
    length,
    steps: describedSteps,
    facts,
    ...(initial && { initial }),
    ...(eventually ? { repeated } : {}),
  };
}

/**
 * Throws if a replayed step differs from the recorded step. The steps' texts for humans are ignored, and so
 * is the order within the lists of sent messages and of changes.
 */
function requireSameStep(
  recorded: CounterexampleStep,
  actual: CounterexampleStep,
  locateField: (field: string) => string,
): void {
  const toUnorderedKey = (values: readonly unknown[]) => toComparisonKey(values.map(toComparisonKey).sort());
  for (const field of ['number', 'role', 'rule', 'message', 'sent', 'changed'] as const) {
    const recordedValue = recorded[field];
    const actualValue = actual[field];
    const isEqual =
      Array.isArray(recordedValue) && Array.isArray(actualValue)
        ? toUnorderedKey(recordedValue) === toUnorderedKey(actualValue)
        : toComparisonKey(recordedValue) === toComparisonKey(actualValue);
    if (isEqual) continue;
    throw new InputError(
      `${locateField(field)}: ${previewValue(recordedValue)}: expected ${previewValue(actualValue)}, which is what the current system produces`,
    );
  }
}
