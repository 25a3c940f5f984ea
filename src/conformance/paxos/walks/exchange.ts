/** An *exchange* is one event after the end of the faults, with the delivery of all messages that follow. */
import { canonical, isSameJson } from '../../../../model-check/internal.ts';
import { formatInteger, formatList } from '../../../support/words.ts';
import { RunStopped } from './players.ts';
import { type PortRun, Violation } from './run.ts';
import { listReceived, listSenders, type RunEvent, type Step, showMessages } from './step.ts';

export const PROGRESS_PROPERTY = 'makes-progress';

/** An exchange with more steps counts as endless. A correct replica may ask for the whole log after each message. */
const ENDLESS_STEPS = { base: 2000, perSlot: 200, perSquaredSlot: 20 };
/** Limits Synod's time. In a long log, a correct program may need more steps. */
const MAX_STEPS = 90_000;
const MAX_SHOWN_EXCHANGE_STEPS = 40;
const DELIVERIES_PER_PAUSE = 16;

/**
 * @throws Violation if the messages never end
 * @throws RunStopped if the check must stop, or cannot tell whether the messages end
 */
export async function exchange(run: PortRun, actor: string, event: RunEvent): Promise<void> {
  const { steps, ledger } = run;
  const { base, perSlot, perSquaredSlot } = ENDLESS_STEPS;
  const slots = ledger.talliesBySlot.size;
  const limit = Math.min(MAX_STEPS, base + perSlot * slots + perSquaredSlot * slots ** 2);
  const start = steps.length;
  run.triggerIfTolerated(actor, event);
  while (steps.length <= start + limit) {
    let deliveries = 0;
    run.network.flush(undefined, () => ++deliveries > DELIVERIES_PER_PAUSE);
    await run.players.pause?.();
    if (deliveries <= DELIVERIES_PER_PAUSE) return;
    if (run.isLogRunningAway) throw describeEndlessExchange(run, start, steps.length - start);
  }
  if (limit < MAX_STEPS || isCircular(run, start)) throw describeEndlessExchange(run, start, limit);
  throw new RunStopped({ kind: 'exchange-limit', steps: limit });
}

/** Returns whether the latest response to each message only repeats earlier messages, and some message causes itself. */
function isCircular(run: PortRun, start: number): boolean {
  const latest = new Map<string, Step>();
  for (const step of run.steps.slice(start)) {
    if (step.event.type === 'receive') latest.set(canonical([step.actor, step.event.message]), step);
  }
  // An actor that has been silent cannot keep the exchange going.
  const responders = new Set(
    [...latest.values()].filter(({ send }) => send.length > 0).map(({ actor }) => actor),
  );
  const listEffects = ({ send }: Step) =>
    send.flatMap((message) =>
      message.to
        .filter((id) => responders.has(id) && !run.isSpared(message, id))
        .map((id) => canonical([id, message])),
    );
  const effects = new Map([...latest].map(([delivery, step]) => [delivery, listEffects(step)]));
  if ([...effects.values()].flat().some((delivery) => !effects.has(delivery))) return false;
  const lastFirst = [...effects].reverse();
  for (let size = Infinity; effects.size < size;) {
    size = effects.size;
    for (const [delivery, caused] of lastFirst) {
      if (!caused.some((each) => effects.has(each))) effects.delete(delivery);
    }
  }
  return effects.size > 0;
}

function describeEndlessExchange({ steps, settings }: PortRun, start: number, limit: number): Violation {
  const latest = listReceived(steps.slice(-limit / 2));
  const senders = listSenders(latest);
  const types = [...new Set(latest.map(({ type }) => type))].sort();
  const isGuilty = ({ actor, send }: Step) =>
    settings.programs.has(actor) && send.some(({ type }) => types.includes(type));
  const shown = steps.slice(start, start + MAX_SHOWN_EXCHANGE_STEPS);
  const guilty = shown.filter(isGuilty);
  const repeats = ({ actor, event }: Step, index: number) =>
    guilty.slice(0, index).some((earlier) => earlier.actor === actor && isSameJson(earlier.event, event));
  const step = guilty.find(repeats) ?? guilty.at(-1);
  steps.length = step ? steps.indexOf(step) + 1 : start + shown.length;
  return new Violation({
    property: PROGRESS_PROPERTY,
    facts: `the messages never end: after ${formatInteger(limit)} deliveries without any timer, ${formatList(types)} messages still come from ${formatList(senders)}`,
    cause: step && {
      step,
      did: `sends ${showMessages(step.send)}`,
      should: 'leave repetitions to a timer, and not answer a message that tells it nothing new',
    },
  });
}
