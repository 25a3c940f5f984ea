/** Takes random walks through a system in which external programs play some of the actors. */

import {
  asKnownPure,
  type EpisodeHooks,
  type SamplingHooks,
  type SimulationOptions,
  type SimulationReport,
  simulateWithHooks,
  type Warning,
} from '../../../model-check/internal.ts';
import { uniqueBy, withoutUndefined } from '../../support/collections.ts';
import { createHeapError, isHeapNearlyFull } from './heap.ts';
import { createCheckLimits } from './limits.ts';
import type { AnyEvent, AnyMessage, OpaqueSystem } from './local-state.ts';
import { warnOfNoRestart } from './no-restart.ts';
import { blameProgram, findFirstFailure, MAX_REPEATED_STEPS, repeatRun } from './repeat-run.ts';
import { repeatBackwards } from './repetition.ts';
import type { ExternalRole } from './role.ts';
import { REAL_TIMER_ADVICE } from './timer-advice.ts';
import { WELL_BEHAVED_PROPERTY } from './well-behaved.ts';

/** The recorded responses save calls, but are freed after about this many, so that long walks need no more memory. */
const MAX_RECORDED_CALLS = 40_000;
/** After uniform walks, this many calls of each program are repeated. Those with the shortest paths cost least. */
const MAX_REPEATED_CALLS = 1000;
/** Replaces `MAX_REPEATED_CALLS` for a program that needs a new process for each repeated call. */
const MAX_FRESH_PROCESS_CALLS = 10;
/** Walks often use up their time limit, so the repetition gets this much more time. */
const REPETITION_SECONDS = 1;

/**
 * Takes the walks, and checks `well-behaved` even if it is not selected. Walks claim nothing about other runs, so
 * only some of their calls are repeated, and those of their counterexample.
 *
 * @param system a system that already contains the started programs
 * @param repeatsWalks whether walks without a violation are repeated too
 */
export async function walkPrograms(
  system: OpaqueSystem,
  roles: readonly ExternalRole[],
  { properties, signal, ...options }: SimulationOptions,
  hooks: SamplingHooks = {},
  repeatsWalks = true,
): Promise<SimulationReport> {
  const abandonment = new AbortController();
  let isHeapFull = false;
  for (const role of roles) {
    role.prepareForWalks();
    // A program that has hung is no longer called, and would seem to ignore its inputs while a run is shortened.
    role.shouldStop = () => {
      isHeapFull ||= isHeapNearlyFull();
      if (role.isAbandoned || isHeapFull) abandonment.abort();
      return isHeapFull;
    };
  }
  let forgottenCalls = 0;
  const onTablesDropped = () => {
    const calls = roles.reduce((sum, { callCount }) => sum + callCount, 0);
    if (calls - forgottenCalls < MAX_RECORDED_CALLS) return;
    forgottenCalls = calls;
    for (const role of roles) role.forgetResponses();
  };

  const repeat: EpisodeHooks<unknown, AnyMessage, AnyEvent>['repeat'] = (run, shown) => {
    if (shown ? shown.property === WELL_BEHAVED_PROPERTY : !repeatsWalks) return undefined;
    if (shown) for (const role of roles) role.startNewProcess();
    const failure = findFirstFailure(roles, run.listSteps().slice(0, shown?.length ?? MAX_REPEATED_STEPS));
    return failure && blameProgram(run.describeSteps(failure.length), failure.facts);
  };
  const walk = (limits: SimulationOptions) =>
    simulateWithHooks(
      asKnownPure(system),
      { ...limits, ...(properties && { properties: [...new Set([WELL_BEHAVED_PROPERTY, ...properties])] }) },
      { ...hooks, onTablesDropped, repeat },
    );
  const report = await walk({
    ...options,
    signal: AbortSignal.any([abandonment.signal, ...(signal ? [signal] : [])]),
  });
  // Calls were left out, so not even a violation can be trusted.
  if (isHeapFull) throw createHeapError();
  const isWanted = ({ name }: Warning) => !system.acceptedWarnings?.includes(name);
  const warnings = warnOfNoRestart(system.crashes?.budget ? roles : []);
  const { timeLimit, ...untimed } = { ...options, ...withoutUndefined({ signal }) };
  const needsRepetition = !options.episodes && (repeatsWalks || report.counterexample);
  const limits = withoutUndefined({ signal, timeLimit: timeLimit && REPETITION_SECONDS });
  const finding = needsRepetition && (await repeatUniformWalks(report, roles, limits));
  if (!finding) return withWalkWarnings(report, warnings.filter(isWanted));

  // If the finding has replaced a recorded response, the same walks now lead to that finding.
  const again = await walk({
    ...untimed,
    ...(timeLimit && {
      timeLimit: Math.max(timeLimit - report.seconds, REPETITION_SECONDS),
      since: performance.now(),
    }),
    walks: Math.min(report.walks, report.walked * report.shards.of),
  });
  // Walks that were stopped early must not hide a violation of the first walks.
  const isConclusive =
    !isHeapFull && (again.stopped.length === 0 || again.counterexample?.property === WELL_BEHAVED_PROPERTY);
  const text = `a call went differently when it was repeated in a new process: ${finding}. ${REAL_TIMER_ADVICE}`;
  warnings.push({ name: 'unrepeated-walk', text });
  return isConclusive
    ? withWalkWarnings({ ...again, walks: report.walks, stopped: report.stopped }, warnings.filter(isWanted))
    : addWalkWarnings(report, warnings.filter(isWanted));
}

/** Repeats calls in a new process, and describes the first response that differs. */
async function repeatUniformWalks(
  { counterexample }: SimulationReport,
  roles: readonly ExternalRole[],
  limits: Pick<SimulationOptions, 'signal' | 'timeLimit'>,
): Promise<string | undefined> {
  if (roles.some(({ findings }) => findings.length > 0)) return undefined;
  for (const role of roles) {
    role.startNewProcess();
    if (counterexample) repeatRun(role, counterexample.steps);
    else {
      const transitions = role.successfulTransitions().sort((a, b) => a.path.length - b.path.length);
      const { getStopReason } = createCheckLimits(limits);
      const maxCalls = role.hello.freshProcess ? MAX_FRESH_PROCESS_CALLS : MAX_REPEATED_CALLS;
      await repeatBackwards(role, transitions.slice(0, maxCalls), getStopReason, maxCalls);
    }
    if (role.findings[0]) return role.findings[0].text;
  }
  return undefined;
}

/** Adds warnings to a report that has no violation. */
export function withWalkWarnings(report: SimulationReport, added: readonly Warning[]): SimulationReport {
  return report.verdict === 'violated' ? report : addWalkWarnings(report, added);
}

function addWalkWarnings(report: SimulationReport, added: readonly Warning[]): SimulationReport {
  if (added.length === 0) return report;
  return {
    ...report,
    namedWarnings: uniqueBy([...(report.namedWarnings ?? []), ...added], ({ text }) => text),
  };
}
