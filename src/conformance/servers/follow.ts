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
/** The most deliveries that such a walk adds in one place. */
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
  const eventKinds = new Set<string>();
  const steer = async (run: Run) => {
    const differences = await takeFaults(run, counterexample, (actor) => {
      for (const event of run.listOwnEvents(actor)) eventKinds.add(toKind(event));
    });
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
    steer: (run, random) => branchOff(run, random, counterexample, [...eventKinds]),
    skipsEnding,
  });
  const alsoChecked = `${WALKS_AROUND_RUN} walks that branch off from it`;
  return { ...result, ...followed, replayed: around.report.counterexample, alsoChecked };
}

/**
 * A change may have put a new step between two saved ones, or after the last. Each walk therefore draws one kind of event,
 * such as a timer, which it takes after the saved steps. It may also deliver the messages of new types at once.
 */
async function branchOff(
  run: Run,
  random: RandomStream,
  counterexample: Counterexample,
  eventKinds: readonly string[],
): Promise<boolean> {
  const kind = random.pick(eventKinds);
  const rate = random.nextChance(1 / 2) ? 1 : random.nextFraction();
  const savedTypes = new Set(counterexample.steps.flatMap(({ sent }) => sent.map(toKind)));
  const deliversNewTypes = random.nextChance(1 / 2);
  const takeDrawnEvent = async (actor: string): Promise<void> => {
    const event = random.pick(run.listOwnEvents(actor).filter((each) => toKind(each) === kind));
    if (event && random.nextChance(rate)) await run.take(actor, event);
  };
  await takeFaults(run, counterexample, async (actor, firstSend) => {
    await takeDrawnEvent(actor);
    if (!deliversNewTypes) return;
    for (let index = firstSend; index < Math.min(run.sends.length, firstSend + MAX_FURTHER_STEPS); index++)
      if (!savedTypes.has(toKind(run.sends[index]!.message))) await run.deliver(run.sends[index]!);
  });
  for (let count = 0; count < MAX_FURTHER_STEPS && !run.isOver; count++) {
    const send = random.pick([...run.undelivered]);
    if (send) await run.deliver(send);
    await takeDrawnEvent(send?.to ?? random.pick(run.actors)!.name);
  }
  return true;
}

const toKind = (eventOrMessage: unknown): string =>
  `${Object(eventOrMessage).type} ${Object(eventOrMessage).name}`;

/** @param afterStep may take further steps, whose messages count as those of the saved step */
async function takeFaults(
  run: Run,
  counterexample: Counterexample,
  afterStep?: (actor: string, firstSend: number) => void | Promise<void>,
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
