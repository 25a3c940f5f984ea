/** Takes random walks through a system in which external programs play some of the actors. */
import {
  asKnownPure,
  type Counterexample,
  describeStopReason,
  type EpisodeHooks,
  type SimulationOptions,
  type SimulationReport,
  simulateWithHooks,
} from '../../../model-check/internal.ts';
import type { AnyEvent, AnyMessage, OpaqueSystem } from './local-state.ts';
import { type RunStep, repeatRun } from './repeat-run.ts';
import type { ExternalRole } from './role.ts';
import { WELL_BEHAVED_PROPERTY } from './system.ts';

export interface WalkResult {
  readonly report: SimulationReport;
  readonly system: OpaqueSystem;
  /** The programs, whose processes have ended. */
  readonly roles: readonly ExternalRole[];
}

/** The recorded responses save calls, but are freed after about this many, so that long walks need no more memory. */
const MAX_RECORDED_CALLS = 40_000;

/** The calls of the first walks are repeated for the sake of short samples, and then those of every so many walks. */
const FIRST_REPEATED_WALKS = 10;
const REPEATED_WALK_INTERVAL = 25;
const MAX_REPEATED_STEPS = 1000;

/** A walk up to the call to which a program has responded differently the second time. */
interface UnrepeatableRun extends Pick<Counterexample, 'steps' | 'facts'> {
  readonly walk: number;
}

/**
 * Takes the walks, and checks `well-behaved` even if it is not selected. Walks claim nothing about other runs, so
 * only the calls of some walks by episodes are repeated, and those of their counterexample.
 *
 * @param system a system that already contains the started programs
 * @param repeatsWalks whether walks without a violation are repeated too
 */
export async function walkPrograms(
  system: OpaqueSystem,
  roles: readonly ExternalRole[],
  { properties, signal, ...options }: SimulationOptions,
  hooks: Omit<EpisodeHooks<unknown, AnyMessage, AnyEvent>, 'onTablesDropped'> = {},
  repeatsWalks = true,
): Promise<SimulationReport> {
  const abandonment = new AbortController();
  for (const role of roles) {
    role.prepareForWalks();
    // A program that has hung is no longer called, and would seem to ignore its inputs while a run is shortened.
    role.shouldStop = () => {
      if (role.isAbandoned) abandonment.abort();
      return false;
    };
  }
  let forgottenCalls = 0;
  const onTablesDropped = () => {
    const calls = roles.reduce((sum, { callCount }) => sum + callCount, 0);
    if (calls - forgottenCalls < MAX_RECORDED_CALLS) return;
    forgottenCalls = calls;
    for (const role of roles) role.forgetResponses();
  };

  let unrepeatable: UnrepeatableRun | undefined;
  const onWalk: typeof hooks.onWalk = (finished, isViolated, run) => {
    const { walk } = finished;
    const isRepeated =
      repeatsWalks && !isViolated && (walk < FIRST_REPEATED_WALKS || walk % REPEATED_WALK_INTERVAL === 0);
    const failure = isRepeated && findFirstFailure(roles, run.listSteps().slice(0, MAX_REPEATED_STEPS));
    if (failure) {
      unrepeatable = { walk, steps: run.describeSteps(failure.length), facts: failure.facts };
      abandonment.abort();
    }
    hooks.onWalk?.(finished, isViolated || unrepeatable !== undefined, run);
  };

  const report = await simulateWithHooks(
    asKnownPure(system),
    {
      ...options,
      ...(properties && { properties: [...new Set([WELL_BEHAVED_PROPERTY, ...properties])] }),
      signal: AbortSignal.any([abandonment.signal, ...(signal ? [signal] : [])]),
    },
    { ...hooks, onTablesDropped, onWalk },
  );
  if (unrepeatable) return blameProgram(report, unrepeatable);
  const { counterexample } = report;
  if (!options.episodes || !counterexample || counterexample.property === WELL_BEHAVED_PROPERTY)
    return report;
  for (const role of roles) role.startNewProcess();
  const failure = findFirstFailure(roles, counterexample.steps);
  if (!failure) return report;
  const walk = report.properties.find(({ first }) => first)?.first?.walk ?? 0;
  return blameProgram(report, {
    walk,
    steps: counterexample.steps.slice(0, failure.length),
    facts: failure.facts,
  });
}

/** Repeats the calls of a run, and returns the length of the run up to the earliest that fails, with the finding. */
function findFirstFailure(roles: readonly ExternalRole[], steps: readonly RunStep[]) {
  let failure: Pick<Counterexample, 'length' | 'facts'> | undefined;
  for (const role of roles) {
    // The test for purity would take a changed record for an impure actor.
    const { failedStep } = repeatRun(role, steps.slice(0, failure?.length), /* keepsRecord */ true);
    const finding = role.findings.at(-1);
    if (!failedStep || !finding) continue;
    failure = { length: failedStep, facts: finding.text };
    // Each further program that hangs would cost another timeout.
    if (finding.kind === 'hang') break;
  }
  return failure;
}

/** Reports a run that a program does not repeat as a violation of `well-behaved`, and of nothing else. */
function blameProgram(report: SimulationReport, { walk, steps, facts }: UnrepeatableRun): SimulationReport {
  const { length } = steps;
  const properties = report.properties.map(({ first: _, ...property }) =>
    property.name === WELL_BEHAVED_PROPERTY
      ? { ...property, verdict: 'violated' as const, walks: 1, first: { walk, length } }
      : { ...property, verdict: 'incomplete' as const, walks: 0 },
  );
  const counterexample: Counterexample = {
    property: WELL_BEHAVED_PROPERTY,
    statement: properties.find(({ name }) => name === WELL_BEHAVED_PROPERTY)?.statement ?? '',
    length,
    isShortest: false,
    steps,
    facts,
  };
  const stopped = report.shards.done.map((shard) => ({
    shard,
    by: describeStopReason({ kind: 'violation' }),
  }));
  return { ...report, verdict: 'violated', stopped, properties, counterexample };
}
