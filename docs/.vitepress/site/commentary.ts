/** What a run means: the bar after each step, and notes on the decisive steps. */
import {
  type Counterexample,
  type CounterexampleStep,
  canonical,
  describeStep,
  initialStateUnvalidated,
  stepsFromUnvalidated,
} from '../../../model-check/internal.ts';
import { Message } from '../../../spec/message.ts';
import { findViolationAfterStep } from '../../../src/runs/follow.ts';
import type { AnySystem } from '../../../src/systems/registry.ts';
import { barOf } from './bar.ts';
import type { Bar } from './frame.ts';
import { listed, sentence } from './words.ts';

export interface Commentary {
  /** One for each step; without steps, that of the initial state. */
  readonly bars: readonly Bar[];
  readonly notes: readonly Note[];
}

interface Note {
  readonly number: number;
  /** The step in brief, followed by the remark. */
  readonly text: string;
  /** Says why the step matters. It is empty if the step only sets the scene. */
  readonly remark: string;
}

const MIN_NOTES = 3;

/** Returns the text of a step without the actor's role and the name of the phase. */
export function shortenStep({ actor, text }: { readonly actor: string; readonly text: string }): string {
  return text
    .replace(/ \(Phase \w+\)/, '')
    .replace(/^[a-z]+ (\w+)/, (both, name) => (name === actor ? actor : both));
}

/** @param correct if the system is a mutant, the same with every rule in place */
export function commentaryOn(
  { property, facts, steps }: Counterexample,
  system: AnySystem,
  correct?: AnySystem,
): Commentary {
  // None in a run to a coverage goal.
  const violated = system.properties.find(({ name }) => name === property);
  const violation =
    violated &&
    (violated.alwaysReachable ? `${property} is violated: ${facts}` : sentence(facts).slice(0, -1));
  if (steps.length === 0)
    return { bars: [barOf(system, initialStateUnvalidated(system), violation)], notes: [] };
  const moments = [...replayed(system, steps)].map(({ step, taken }) => ({
    ...step,
    broken: system.properties.find(
      (each) => !each.notApplicable && findViolationAfterStep(each, taken.next, taken),
    ),
    bar: barOf(system, taken.next, step === steps.at(-1) ? violation : undefined),
  }));
  const last = moments.at(-1);
  const lemma = moments.find((moment) => moment.broken && moment !== last);
  const cause =
    (correct && deviation(correct, steps)) ??
    (lemma && { number: lemma.number, text: `that violates ${lemma.broken?.name}` });
  const choice = moments.find(({ bar }) => bar.tone === 'chosen');
  const byImportance = new Set([
    last,
    moments.find(({ number }) => number === cause?.number),
    moments.find(({ rule }) => rule === 'crash' || rule === 'stop'),
    choice,
    moments.find(({ rule }) => rule === '2a' || rule === 'propose'),
    moments[0],
  ]);
  const mostImportant = [...byImportance].filter((moment) => moment !== undefined).slice(0, MIN_NOTES);
  // If only the last step were marked, a reader would think that nothing is chosen before that step.
  const notes = [...new Set([...mostImportant, choice])]
    .filter((moment) => moment !== undefined)
    .map((moment) => {
      const { number, bar } = moment;
      const step = shortenStep(moment).replace(/receives the promise of \w+, which makes a quorum, and /, '');
      const parts = [
        moment === last ? (violation ?? facts) : moment === choice && bar.fact,
        number === cause?.number && cause.text,
      ];
      const remark = parts.flatMap((part) => (part ? sentence(part) : [])).join(' ');
      return { number, text: `${sentence(step)} ${remark}`.trim(), remark };
    });
  return { bars: moments.map(({ bar }) => bar), notes: notes.sort((a, b) => a.number - b.number) };
}

/** A mutant's demonstration may send the same messages to fewer recipients. */
const unaddressed = (event: unknown) => canonical(event).replace(/"to":\[[^\]]*\]/, '');

/** The steps of a run, as far as a system can take them. */
function* replayed(system: AnySystem, steps: readonly CounterexampleStep[]) {
  let state = initialStateUnvalidated(system);
  for (const step of steps) {
    const taken = stepsFromUnvalidated(system, state).find(
      ({ steps: [first] }) =>
        first?.actor === step.actor && unaddressed(first.event) === unaddressed(step.event),
    );
    if (!taken) return;
    yield { step, taken };
    state = taken.next;
  }
}

/** The first step in which the correct rules send something else. */
export interface Deviation {
  readonly number: number;
  /** The messages that the correct rules send. */
  readonly sent: CounterexampleStep['sent'];
  readonly text: string;
}

export function deviation(correct: AnySystem, steps: readonly CounterexampleStep[]): Deviation | undefined {
  for (const { step, taken } of replayed(correct, steps)) {
    const { sent, number } = describeStep(correct, taken, step.number);
    // The search and the replay may list the messages of a step in different orders.
    const shown = (messages: typeof sent) =>
      listed(messages.map((message) => correct.show?.(message)).sort());
    if (shown(sent) === shown(step.sent)) continue;
    const extra = step.sent.filter((message) => !sent.some((other) => shown([other]) === shown([message])));
    // The text of such a step may describe only its correct messages, so the correction has to name the others.
    if (sent.length > 0 && extra.length > 0 && step.sent.length === sent.length + extra.length) {
      const actions = extra.map((message) => {
        const { data } = Message.safeParse(message);
        return data?.type === 'decision'
          ? `announces that ${data.value} is chosen`
          : `sends ${shown([message])}`;
      });
      const text = `it also ${listed(actions)}. With every rule in place, it would send only ${shown(sent)}`;
      return { number, sent, text };
    }
    return { number, sent, text: `with every rule in place, it would send ${shown(sent) || 'nothing'}` };
  }
  return undefined;
}
