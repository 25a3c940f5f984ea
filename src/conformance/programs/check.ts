/**
 * Checks one system in which external programs play some of the actors.
 *
 * The check has two phases. The search explores the system, and calls a program once for each new transition.
 * Then each program is started once more, and the new process repeats all transitions in reverse order. This
 * *repetition* is needed because the search is valid only if a program always gives the same response to the
 * same call.
 */
import { checkDraft, type DraftReport } from '../../../model-check/internal.ts';
import { type CheckLimits, createCheckLimits, type ExternalCheckOptions } from './limits.ts';
import type { OpaqueSystem } from './local-state.ts';
import { Repetitions } from './repetition.ts';
import type { ExternalRole } from './role.ts';
import type { ConformanceDraft } from './stop-reason.ts';
import { withVerdict } from './verdict.ts';
import { WELL_BEHAVED_PROPERTY } from './well-behaved.ts';

/** Explores every interleaving of a system, within the limits of the check. */
export type ExploreSystem = (system: OpaqueSystem) => Promise<DraftReport>;

/**
 * Explores a system that contains programs, repeats every transition of the programs, and decides the
 * verdict.
 *
 * @param runSearch builds the system and passes it to `explore`. It is called again whenever
 * the repetition produces a finding.
 * @param addCalls makes calls beyond the search, if the programs have passed so far. Those calls are repeated too.
 */
export async function searchAndRepeat(
  roles: readonly ExternalRole[],
  runSearch: (explore: ExploreSystem) => Promise<DraftReport>,
  options: ExternalCheckOptions,
  addCalls?: () => void,
): Promise<ConformanceDraft> {
  const { maxAlternativePaths, properties } = options;
  const limits = createCheckLimits(options);
  const searchSignal = watchPrograms(roles, limits);

  let report = await runSearch((system) => exploreWithinLimits(system, options, limits, [searchSignal]));

  const repetitions = new Repetitions(limits, maxAlternativePaths);
  for (const role of roles) {
    const findingsBefore = role.findings.length;
    await repetitions.repeatNewCalls([role]);
    // The new finding has replaced a recorded response. Search again, to get a counterexample that leads to
    // the finding.
    if (role.findings.length > findingsBefore)
      report = await runSearch((system) => exploreWithinLimits(system, options, limits, []));
  }

  // `ended` is the time limit or interrupt, if any, that explains an unfinished repetition.
  const decide = () =>
    withVerdict(report, roles, repetitions.results, { selected: properties, ended: limits.getStopReason() });
  const searched = decide();
  if (!addCalls || searched.verdict !== 'holds') return searched;

  addCalls();
  await repetitions.repeatNewCalls(roles);
  const extended = decide();
  const { stopped } = extended;
  return stopped?.kind === 'misbehaving-program'
    ? { ...extended, stopped: { ...stopped, isBeyondSearch: true } }
    : extended;
}

/** Returns a signal that ends the search when a program can no longer be explored completely. */
export function watchPrograms(roles: readonly ExternalRole[], limits: CheckLimits): AbortSignal {
  const searchAbort = new AbortController();
  for (const role of roles) {
    // If a program's state grows without bound, the search would never finish.
    role.onGrowth = () => searchAbort.abort();
    role.shouldStop = () => {
      const mustStop = limits.getStopReason() !== null;
      // The role is about to leave a transition unexplored, so the search must not finish as if it were
      // complete.
      if (mustStop) searchAbort.abort();
      return mustStop;
    };
  }
  return searchAbort.signal;
}

/**
 * Runs the search for the time that is left. The property `well-behaved`, which says that no program has a
 * finding, is checked even if it is not selected.
 */
export async function exploreWithinLimits(
  system: OpaqueSystem,
  {
    signal,
    timeLimit,
    properties,
    maxAlternativePaths: _maxPaths,
    since: _startedAt,
    ...options
  }: ExternalCheckOptions,
  limits: CheckLimits,
  extraSignals: readonly AbortSignal[],
): Promise<DraftReport> {
  const secondsLeft = timeLimit === undefined ? undefined : Math.max(0, timeLimit - limits.elapsedSeconds());
  const draft = await checkDraft(system, {
    ...options,
    signal: AbortSignal.any([...(signal ? [signal] : []), ...extraSignals]),
    ...(secondsLeft === undefined ? {} : { timeLimit: secondsLeft }),
    ...(properties
      ? { properties: [...new Set([WELL_BEHAVED_PROPERTY, ...properties])], showFirst: properties }
      : {}),
  });
  // The search takes the missing symmetry for a lack of interchangeable actors, but `withPrograms` has dropped it.
  const reductions = draft.reductions?.map((reduction) =>
    reduction.name === 'symmetry'
      ? { ...reduction, skipped: 'the states of an external program are opaque' }
      : reduction,
  );
  const report = { ...draft, ...(reductions && { reductions }) };
  if (report.verdict !== 'incomplete') return report;

  // Report the user's time limit. The search knows only the remaining time, and it stops a little early, so
  // `limits` may not have expired yet.
  const stopped =
    report.stopped?.kind === 'time-limit' && timeLimit !== undefined
      ? { ...report.stopped, seconds: timeLimit }
      : report.stopped;
  return { ...report, stopped: limits.getStopReason() ?? stopped };
}
