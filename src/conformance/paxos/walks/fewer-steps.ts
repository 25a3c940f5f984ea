/** Shortens a failed walk by leaving out steps. */
import { shrink } from '../../../../model-check/internal.ts';
import type { Step } from './step.ts';

/** Gives one phase of the shortening its own budget of calls, and returns a function that says when to stop. */
export type StartBudget = () => () => Promise<boolean>;

interface FailedRun {
  readonly steps: readonly Step[];
}

/**
 * Each attempt repeats the whole run, so a long run affords only a few hundred attempts. Requests, timers and crashes
 * are therefore left out first: each of them takes along all the deliveries that it has caused.
 *
 * @param retry takes some steps again, and returns the new run if that run fails in the same way
 */
export async function withFewerSteps<Run extends FailedRun>(
  failed: Run,
  retry: (steps: readonly Step[]) => Promise<Run | undefined>,
  startBudget: StartBudget,
): Promise<Run> {
  let best = failed;
  for (const mayLeaveOut of [({ event }: Step) => event.type !== 'receive', () => true]) {
    const withMoves = (run: Run) => ({
      run,
      moves: run.steps.filter(mayLeaveOut).map((step) => ({ actor: step.actor, isIdle: false, step, run })),
    });
    const shortest = await shrink(
      withMoves(best),
      async (moves) => {
        const kept = new Set(moves.map(({ step }) => step));
        const steps = moves[0]?.run.steps.filter((step) => kept.has(step) || !mayLeaveOut(step));
        const candidate = await retry(steps ?? []);
        return candidate && withMoves(candidate);
      },
      startBudget(),
    );
    best = shortest.run;
  }
  return best;
}
