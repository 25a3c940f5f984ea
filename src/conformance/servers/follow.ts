/** Takes the steps of a saved run as one walk of whole servers. */
import type {
  Counterexample,
  CounterexampleStep,
  Envelope,
  SteeredRun,
} from '../../../model-check/internal.ts';
import { Counterparts } from '../../runs/counterparts.ts';
import { toComparisonKey } from '../../runs/follow.ts';
import { Differences } from '../../runs/replay.ts';
import { isBreak } from '../programs/local-state.ts';
import type { SampleResult } from '../programs/plan/report.ts';
import { findDoubt, type Replay } from '../programs/replay.ts';
import type { SteeringHooks } from './walks.ts';

type Run = SteeredRun<unknown, Envelope, unknown>;

/**
 * After the faults of a stall, the kind's own schedule takes over again.
 *
 * @param walk takes the walks of the kind with the given hooks
 */
export async function followSteps(
  counterexample: Counterexample,
  walk: (signal: AbortSignal, hooks: SteeringHooks) => Promise<SampleResult>,
): Promise<Replay & SampleResult> {
  let followed = { steps: [] as CounterexampleStep[], differences: new Differences() };
  const steer = async (run: Run) => {
    const differences = await takeFaults(run, counterexample);
    followed = { steps: run.describeSteps(run.length), differences };
    return true;
  };
  // The abort keeps the run from being shortened.
  const finished = new AbortController();
  const onWalk = () => finished.abort();
  const result = await walk(finished.signal, {
    steer,
    onWalk,
    skipsEnding: !counterexample.recovery,
  });
  const replayed = result.report.counterexample;
  return { ...result, ...followed, steps: replayed?.steps ?? followed.steps, replayed };
}

async function takeFaults(run: Run, counterexample: Counterexample): Promise<Differences> {
  const { steps, recovery } = counterexample;
  const differences = new Differences();
  const counterparts = new Counterparts();
  const offered: unknown[] = [];

  async function take(step: CounterexampleStep): Promise<boolean> {
    const { actor, event, message } = step;
    if (!run.actors.some(({ name }) => name === actor)) return false;
    offered.push(...run.actors.flatMap(({ name }) => run.listOwnEvents(name)));
    if (message === null) return await run.take(actor, event);
    const counterpart = counterparts.find(message as unknown as Envelope, actor);
    if (!counterpart) return false;
    differences.noteDelivery(step, counterpart);
    const key = toComparisonKey(counterpart.message);
    for (const send of run.sends)
      if (send.to === actor && toComparisonKey(send.message) === key && (await run.deliver(send)))
        return true;
    return false;
  }

  // A delivery itself loses the messages ahead of it on a link.
  for (const step of steps.slice(0, recovery && recovery.start - 1).filter((each) => !isBreak(each))) {
    if (run.isOver) return differences;
    const firstSend = run.sends.length;
    if (!(await take(step))) differences.skipped += 1;
    counterparts.addStep(
      step,
      run.sends.slice(firstSend).map(({ message }) => message),
    );
  }
  differences.doubt ??= findDoubt(counterexample, run.describeSteps(run.length), offered);
  return differences;
}
