/** Checks a built solution with searches and walks, or with walks alone if the adapter cannot see its whole state. */
import {
  createUnboundedScenario,
  DEFAULT_SCENARIOS,
  QUICK_SCENARIOS,
  type WalkPlan,
} from '../../conformance/kinds/raft-servers.ts';
import { printToStderr } from '../../report/terminal.ts';
import { formatInteger } from '../../support/words.ts';
import { hasExplicitBounds, runServers } from '../commands/servers.ts';
import type { CheckRequest } from '../request.ts';
import { type BuiltServer, EXACT_WALK_COMMAND, WALK_COMMAND } from './build.ts';
import {
  describeAssumptions,
  describeSearchAssumptions,
  HiddenStateError,
  translateReport,
} from './review.ts';
import type { Solution } from './solution.ts';

/**
 * The number of walks by the size of the cluster. A solution gets more walks than other servers do, because its
 * waiting calls keep the searches from reaching long runs.
 */
const QUICK_WALK_COUNTS = { 3: 120, 4: 10, 5: 10 };
const FULL_WALK_COUNTS = { 3: 1000, 4: 100, 5: 200 };
const MAX_WALK_STEPS = 300;

/** The adapter finds a solution's timers by watching a leader, so it can miss one that a correct solution waits for. */
const UNSEEN_TIMER = "it waits for a timer that Synod's adapter does not fire";

const sumOf = (counts: object) => Object.values(counts).reduce((sum, count) => sum + count, 0);

/** What the full check adds to `--quick`. */
export const FULL_CHECK_EXTRAS = `${DEFAULT_SCENARIOS.length - QUICK_SCENARIOS.length} configurations with more servers, entries and crashes, ${formatInteger(sumOf(FULL_WALK_COUNTS) - sumOf(QUICK_WALK_COUNTS))} walks, and more orders of replies and snapshots`;

/** Prints the report, and returns the exit status. */
export async function checkSolution(
  solution: Solution,
  { probe, assertNoProblem }: BuiltServer,
  request: CheckRequest,
): Promise<number> {
  const { run } = request;
  const walkCounts = run.quick ? QUICK_WALK_COUNTS : FULL_WALK_COUNTS;
  const walks = Object.entries(walkCounts).map(
    ([servers, count]): WalkPlan => ({ scenario: createUnboundedScenario(Number(servers)), walks: count }),
  );
  const check = (checked: CheckRequest, limits: readonly string[], isExact = false) =>
    runServers(checked, {
      walks,
      walkCommands: [isExact ? EXACT_WALK_COMMAND : WALK_COMMAND],
      hasSlowStalls: isExact,
      wrapperGap: UNSEEN_TIMER,
      review(report, findings) {
        assertNoProblem();
        const difference = findings.find(({ kind }) => kind === 'differs');
        if (difference) throw new HiddenStateError(solution, difference);
        return translateReport(report, [...describeAssumptions(solution, probe), ...limits]);
      },
    }).catch((error: unknown) => {
      // The adapter's own explanation is better than the checker's, which only saw a process end.
      assertNoProblem();
      throw error;
    });

  const walk = (checked: CheckRequest, limits: readonly string[]) =>
    check(checked, limits).catch((error: unknown) => {
      if (error instanceof HiddenStateError) return check(checked, limits, /* isExact */ true);
      throw error;
    });

  if (run.episodes && !hasExplicitBounds(request)) return await walk(request, []);
  try {
    return await check(request, describeSearchAssumptions(probe, run.quick === true));
  } catch (error) {
    const isDefaultCheck = !hasExplicitBounds(request) && !run.randomWalks;
    if (!(error instanceof HiddenStateError) || !isDefaultCheck) throw error;
    if (run.verbose)
      printToStderr('That is no bug: the search cannot tell the states apart. Only walks follow.');
    const onlyWalks = {
      randomWalks: true,
      episodes: true,
      walks: run.walks ?? walkCounts[3],
      steps: MAX_WALK_STEPS,
    };
    return await walk({ ...request, run: { ...run, ...onlyWalks } }, [
      `no search, because ${error.explanation}`,
    ]);
  }
}
