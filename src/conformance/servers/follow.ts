/** Takes the steps of a saved run as one walk of whole servers. */
import type {
  Counterexample,
  CounterexampleStep,
  Envelope,
  RandomStream,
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

/** The walks that branch off from a run which no longer has a violation. */
const WALKS_AROUND_RUN = 100;
/** The most steps that such a walk takes after the saved ones. */
const MAX_FURTHER_STEPS = 30;

/**
 * Takes the saved run and, if the run passes, walks that branch off from it. After the faults of a stall, the kind's own
 * schedule takes over again.
 *
 * @param walk takes a number of walks of the kind with the given hooks
 */
export async function followSteps(
  counterexample: Counterexample,
  walk: (count: number, hooks: SteeringHooks, signal?: AbortSignal) => Promise<SampleResult>,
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
  const skipsEnding = !counterexample.recovery;
  const result = await walk(1, { steer, onWalk, skipsEnding }, finished.signal);
  const replayed = result.report.counterexample;
  if (replayed) return { ...result, ...followed, steps: replayed.steps, replayed };

  const around = await walk(WALKS_AROUND_RUN, {
    steer: (run, random) => branchOff(run, random, counterexample),
    skipsEnding,
  });
  const alsoChecked = `${WALKS_AROUND_RUN} walks that branch off from it`;
  return { ...result, ...followed, replayed: around.report.counterexample, alsoChecked };
}

/**
 * A change may have put a new step between two saved ones, or after the last. Each walk therefore draws some kinds of
 * events and messages, and takes a step of these kinds wherever it gets the chance.
 */
async function branchOff(run: Run, random: RandomStream, counterexample: Counterexample): Promise<boolean> {
  const rate = random.nextFraction();
  const isDrawnByKind = new Map<string, boolean>();
  const isDrawn = ({ type, name }: { type?: unknown; name?: unknown }): boolean =>
    isDrawnByKind.getOrInsertComputed(`${type} ${name}`, () => random.nextChance(1 / 3));
  const takeDrawnStep = async (actor: string, firstSend: number): Promise<void> => {
    const events = run.listOwnEvents(actor).filter((event) => isDrawn(Object(event)));
    const sends = run.sends
      .slice(firstSend)
      .filter((send) => run.undelivered.has(send) && isDrawn(Object(send.message)));
    const index = random.nextIntBelow(events.length + sends.length || 1);
    if (index < events.length) await run.take(actor, events[index]);
    else if (sends.length > 0) await run.deliver(sends[index - events.length]!);
  };
  await takeFaults(run, counterexample, async (actor, firstSend) => {
    while (!run.isOver && random.nextChance(rate * 0.9)) await takeDrawnStep(actor, firstSend);
  });
  for (let count = 0; count < MAX_FURTHER_STEPS && !run.isOver; count++)
    await takeDrawnStep(random.pick(run.actors)!.name, 0);
  return true;
}

/** @param afterStep may take further steps, whose messages count as those of the saved step */
async function takeFaults(
  run: Run,
  counterexample: Counterexample,
  afterStep?: (actor: string, firstSend: number) => Promise<void>,
): Promise<Differences> {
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
    else await afterStep?.(step.actor, firstSend);
    counterparts.addStep(
      step,
      run.sends.slice(firstSend).map(({ message }) => message),
    );
  }
  differences.doubt ??= findDoubt(counterexample, run.describeSteps(run.length), offered);
  return differences;
}
