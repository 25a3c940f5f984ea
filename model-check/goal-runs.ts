/**
 * Adds runs to the reached coverage goals of a report. Each run is the counterexample to "the goal is never reached",
 * from a search of its own, because the main search may have freed its levels or skipped states by a reduction.
 */
import type { InternalCheckOptions } from './check-options.ts';
import { asKnownPure } from './gateway/call-log.ts';
import type { Report } from './report/report.ts';
import type { CoverageGoal, Envelope, Property, System } from './system/system.ts';
import { SystemError } from './system/system-error.ts';

/** A larger search is repeated only for the goals that the option `goals` names. */
const MAX_STATES_FOR_EXAMPLES = 10_000;

/** The reductions, limits and resources of a check. Its selections, checkpoints and hooks concern only the main search. */
const SHARED_OPTIONS: readonly (keyof InternalCheckOptions)[] = [
  'symmetry',
  'passive',
  'reduce',
  'maxStates',
  'timeLimit',
  'handlerTimeout',
  'maxMemory',
  'peakMemory',
  'spill',
  'workers',
  'signal',
  'onProgress',
];

/** Returns a property that is violated where a coverage goal is reached. */
export function goalAsProperty<S, M extends Envelope, E>(goal: CoverageGoal<S, M, E>): Property<S, M, E> {
  const { name, statement, state } = goal;
  const step = goal.step?.bind(goal);
  const violateIf = (isReached: boolean) => (isReached ? statement : undefined);
  return {
    name,
    kind: 'lemma',
    statement,
    ...(state && {
      clauses: [{ facts: state.facts, check: (...values) => violateIf(state.holds(...values)) }],
    }),
    ...(step && { step: (taken) => violateIf(step(taken)) }),
  };
}

export const listExampleGoals = ({
  coverageGoals = [],
}: Pick<System<never, never, never>, 'coverageGoals'>): string[] =>
  coverageGoals.filter(({ isExample }) => isExample).map(({ name }) => name);

/**
 * Runs the check of a plain system, and then finds the runs to its goals within the same limits.
 *
 * @throws SystemError if the option `goals` names no coverage goal
 */
export async function withGoalRuns<S, M extends Envelope, E>(
  { reviewExploration: _, ...system }: System<S, M, E>,
  options: InternalCheckOptions,
  runCheck: () => Promise<Report>,
  search: (system: System<S, M, E>, options: InternalCheckOptions) => Promise<Report>,
): Promise<Report> {
  const since = options.since ?? performance.now();
  const { coverageGoals = [] } = system;
  const unknown = options.goals?.find((name) => !coverageGoals.some((goal) => goal.name === name));
  if (unknown !== undefined) {
    const names = coverageGoals.map(({ name }) => name).join(', ');
    throw new SystemError(
      `${system.name} has no coverage goal "${unknown}": expected one of ${names || 'none'}`,
    );
  }

  const report = await runCheck();
  const isSmall = report.distinctStates <= MAX_STATES_FOR_EXAMPLES;
  const wanted = options.goals ?? (isSmall ? listExampleGoals(system) : []);
  const shared = Object.entries(options).filter(([name]) => SHARED_OPTIONS.some((each) => each === name));
  // A resumed check takes its symmetry from the checkpoint.
  const goalOptions = {
    ...Object.fromEntries(shared),
    since,
    ...(options.resume && { symmetry: report.symmetry !== undefined }),
  };
  const addRun = async (row: Report['reached'][number]) => {
    const goal = coverageGoals.find(({ name }) => name === row.name);
    // A goal with `extra` steps is reached only some steps after the state that it describes.
    if (!goal || goal.state?.extra || options.signal?.aborted) return row;
    const heading = { ...system, properties: [goalAsProperty(goal)], coverageGoals: [] };
    const { counterexample, restricted, deadMessages } = await search(asKnownPure(heading), goalOptions);
    // After a limit, this search may get further than the first, and meet an exception.
    if (counterexample?.property !== goal.name) return row;
    const { initial, steps } = counterexample;
    const mayBeLonger =
      counterexample.isShortest === false || restricted !== undefined || deadMessages?.unverified;
    return {
      ...row,
      run: { ...(initial && { initial }), ...(mayBeLonger && { isShortest: false as const }), steps },
    };
  };
  const searched = report.reached
    .filter((row) => row.reached && wanted.includes(row.name))
    .slice(0, options.maxGoalRuns);
  const reached = [];
  for (const row of report.reached) reached.push(searched.includes(row) ? await addRun(row) : row);
  return { ...report, reached };
}
