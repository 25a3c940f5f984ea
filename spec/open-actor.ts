/**
 * One actor in the most general environment. The actor receives whatever the other actors could have sent if
 * they keep their lemmas, in any order, and each of its steps must keep its own lemmas. So no other actor needs
 * to run. If each role keeps its lemmas here, all roles keep them together: the first step that broke a lemma
 * would be a step of one actor, after messages that are as the lemmas say.
 */
import type { Crash, Outcome } from '../model-check/index.ts';
import { fire, type Identity, type Role, restart } from './role.ts';

/** An actor's state, with a history variable: the part of its messages that the lemmas need. */
export interface OpenState<S, H> {
  readonly state: S;
  readonly history: H;
}

export interface OpenStep<S, H, E, M> {
  readonly event: E | Crash;
  readonly rule: string | null;
  readonly sent: readonly M[];
  readonly before: OpenState<S, H>;
  readonly after: OpenState<S, H>;
}

/** A property of a role's steps; `wrong` describes a violation in a sentence. */
export interface Lemma<S, H, E, M> {
  readonly name: string;
  readonly statement: string;
  wrong(step: OpenStep<S, H, E, M>): string | undefined;
}

export interface OpenActor<S, H, E, M> {
  readonly name: string;
  readonly role: string;
  readonly initial: OpenState<S, H>;
  /** The enabled events. */
  events(current: OpenState<S, H>): readonly (E | Crash)[];
  transition(state: S, event: E | Crash): Outcome<S, M>;
  /** The history after a step. */
  remember(before: OpenState<S, H>, event: E | Crash, outcome: Outcome<S, M>): H;
  /** States with equal keys have the same behaviors. */
  key(current: OpenState<S, H>): string;
  readonly lemmas: readonly Lemma<S, H, E, M>[];
}

/** The steps of a role, crashes among them. */
export function takingSteps<C extends Identity, S extends object, E extends { readonly type: string }, M>(
  role: Role<C, S, E, M>,
  context: C,
): OpenActor<S, unknown, E, M>['transition'] {
  return (state, event) =>
    event.type === 'crash'
      ? { rule: 'crash', state: restart(role, state), send: [] }
      : fire(role, context, state, event as E);
}

export interface Finding<S, H, E, M> {
  readonly lemma: Lemma<S, H, E, M>;
  readonly wrong: string;
  /** A run whose last step breaks the lemma. */
  readonly steps: readonly OpenStep<S, H, E, M>[];
}

export interface Exploration<S, H, E, M> {
  readonly states: ReadonlyMap<string, OpenState<S, H>>;
  readonly transitions: number;
  readonly finding?: Finding<S, H, E, M>;
}

export interface Decision {
  /** The number of local states, each with its history. */
  readonly states: number;
  readonly transitions: number;
  /** The first violation of a lemma, and the rules of the run that leads to the violation. */
  readonly broken?: { readonly lemma: string; readonly wrong: string; readonly rules: readonly string[] };
}

/** An edited rule may let the local states grow forever. No shipped role has a tenth of this number. */
const MAX_LOCAL_STATES = 200_000;

/** Takes one step, and updates the history. */
export function takeStep<S, H, E, M>(
  actor: OpenActor<S, H, E, M>,
  before: OpenState<S, H>,
  event: E | Crash,
): OpenStep<S, H, E, M> {
  const outcome = actor.transition(before.state, event);
  const after = { state: outcome.state, history: actor.remember(before, event, outcome) };
  return { event, rule: outcome.rule, sent: outcome.send, before, after };
}

/** Returns the first lemma that a step breaks. */
export function findViolation<S, H, E, M>(
  { lemmas }: OpenActor<S, H, E, M>,
  step: OpenStep<S, H, E, M>,
): Omit<Finding<S, H, E, M>, 'steps'> | undefined {
  for (const lemma of lemmas) {
    const wrong = lemma.wrong(step);
    if (wrong) return { lemma, wrong };
  }
  return undefined;
}

/**
 * Searches the reachable states breadth-first, until a step violates a lemma. A finding has a shortest run.
 *
 * @throws Error if the actor has too many states to finish the search
 */
export function explore<S, H, E, M>(actor: OpenActor<S, H, E, M>): Exploration<S, H, E, M> {
  const states = new Map([[actor.key(actor.initial), actor.initial]]);
  const reachedBy = new Map<OpenState<S, H>, OpenStep<S, H, E, M>>();
  let transitions = 0;
  for (const before of states.values())
    for (const event of actor.events(before)) {
      transitions += 1;
      const step = takeStep(actor, before, event);
      const violation = findViolation(actor, step);
      if (violation) return { states, transitions, finding: { ...violation, steps: runTo(step, reachedBy) } };
      const { after } = step;
      if (after.state === before.state && after.history === before.history) continue;
      const key = actor.key(after);
      if (states.has(key)) continue;
      if (states.size === MAX_LOCAL_STATES)
        throw new Error(`the ${actor.role} has more than ${MAX_LOCAL_STATES} local states`);
      states.set(key, after);
      reachedBy.set(after, step);
    }
  return { states, transitions };
}

function runTo<S, H, E, M>(
  last: OpenStep<S, H, E, M>,
  reachedBy: Map<OpenState<S, H>, OpenStep<S, H, E, M>>,
): OpenStep<S, H, E, M>[] {
  const steps = [last];
  for (let step = reachedBy.get(last.before); step; step = reachedBy.get(step.before)) steps.unshift(step);
  return steps;
}

/** Reduces a finding to names and sentences. */
export function summarize<S, H, E, M>(finding: Finding<S, H, E, M>): NonNullable<Decision['broken']> {
  const { lemma, wrong, steps } = finding;
  return { lemma: lemma.name, wrong, rules: steps.map(({ rule }) => rule ?? 'nothing') };
}

/** Explores some actors, one after the other, until one breaks a lemma. */
export function decide<S, H, E, M>(actors: readonly OpenActor<S, H, E, M>[]): Decision {
  let states = 0;
  let transitions = 0;
  for (const actor of actors) {
    const found = explore(actor);
    states += found.states.size;
    transitions += found.transitions;
    if (found.finding) return { states, transitions, broken: summarize(found.finding) };
  }
  return { states, transitions };
}
