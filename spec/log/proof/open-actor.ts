/**
 * A role of the log in the most general environment: it receives whatever the others could have sent if they keep their lemmas, in any
 * order, and each of its steps must keep its own. So no others need to run, however many they are. If each role keeps its lemmas here, all
 * keep them together: the first step that did not would be a step of one actor, after messages that are as the lemmas say.
 */
import type { Crash, Outcome } from '../../../model-check/index.ts';
import { fire, type Identity, type Role, restart } from '../../role.ts';
import type { LogMessage } from '../message.ts';

/** An actor's state, with a history variable: the part of its messages that the lemmas need. */
export interface OpenState<S, H> {
  readonly state: S;
  readonly history: H;
}

export interface OpenStep<S, H, E> {
  readonly event: E | Crash;
  readonly rule: string | null;
  readonly sent: readonly LogMessage[];
  readonly before: OpenState<S, H>;
  readonly after: OpenState<S, H>;
}

/** A property of a role's steps; `wrong` describes a violation in a sentence. */
export interface Lemma<S, H, E> {
  readonly name: string;
  readonly statement: string;
  wrong(step: OpenStep<S, H, E>): string | undefined;
}

export interface OpenActor<S, H, E> {
  readonly name: string;
  readonly role: string;
  readonly initial: OpenState<S, H>;
  /** The enabled events. */
  events(current: OpenState<S, H>): readonly (E | Crash)[];
  transition(state: S, event: E | Crash): Outcome<S, LogMessage>;
  /** The history after a step. */
  remember(before: OpenState<S, H>, event: E | Crash, outcome: Outcome<S, LogMessage>): H;
  /** States with equal keys have the same behaviors. */
  key(current: OpenState<S, H>): string;
  readonly lemmas: readonly Lemma<S, H, E>[];
}

/** The steps of a role, crashes among them. */
export function takingSteps<C extends Identity, S extends object, E extends { readonly type: string }>(
  role: Role<C, S, E, LogMessage>,
  context: C,
): OpenActor<S, unknown, E>['transition'] {
  return (state, event) =>
    event.type === 'crash'
      ? { rule: 'crash', state: restart(role, state), send: [] }
      : fire(role, context, state, event as E);
}

export interface Finding<S, H, E> {
  readonly lemma: Lemma<S, H, E>;
  readonly wrong: string;
  /** A shortest run that breaks a lemma. */
  readonly steps: readonly OpenStep<S, H, E>[];
}

export interface Exploration<S, H, E> {
  readonly states: ReadonlyMap<string, OpenState<S, H>>;
  readonly transitions: number;
  readonly finding?: Finding<S, H, E>;
}

/** Breadth-first search of the reachable states, until a step violates a lemma. */
export function explore<S, H, E>(actor: OpenActor<S, H, E>): Exploration<S, H, E> {
  const states = new Map([[actor.key(actor.initial), actor.initial]]);
  const reachedBy = new Map<OpenState<S, H>, OpenStep<S, H, E>>();
  let transitions = 0;
  for (const before of states.values())
    for (const event of actor.events(before)) {
      transitions += 1;
      const outcome = actor.transition(before.state, event);
      const { rule, state, send: sent } = outcome;
      const after = { state, history: actor.remember(before, event, outcome) };
      const step = { event, rule, sent, before, after };
      for (const lemma of actor.lemmas) {
        const wrong = lemma.wrong(step);
        if (wrong) return { states, transitions, finding: { lemma, wrong, steps: runTo(step, reachedBy) } };
      }
      if (state === before.state && after.history === before.history) continue;
      const key = actor.key(after);
      if (states.has(key)) continue;
      states.set(key, after);
      reachedBy.set(after, step);
    }
  return { states, transitions };
}

function runTo<S, H, E>(last: OpenStep<S, H, E>, reachedBy: Map<OpenState<S, H>, OpenStep<S, H, E>>) {
  const steps = [last];
  for (let step = reachedBy.get(last.before); step; step = reachedBy.get(step.before)) steps.unshift(step);
  return steps;
}
