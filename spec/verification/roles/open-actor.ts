/**
 * Checks one actor in the most general environment (assume-guarantee reasoning). Such an actor is called
 * open. It receives, in any order, every message that the other actors could send without violating their
 * lemmas, and each of its steps must satisfy its own lemmas. No other actor needs to run.
 *
 * If each role satisfies its lemmas here, then all roles satisfy them together: the first step to violate a
 * lemma would be a step of one actor that had received only messages which the lemmas allow.
 */
import type { Crash, Outcome } from '../../../model-check/index.ts';
import { fire, type Identity, type Role, restart } from '../../role.ts';

/**
 * An actor's state, with a history variable that records what the lemmas need to know about past messages.
 */
export interface OpenState<S, H> {
  readonly state: S;
  readonly history: H;
}

/** One step of an open actor. `rule` is null if no rule handled the event. */
export interface OpenStep<S, H, E, M> {
  readonly event: E | Crash;
  readonly rule: string | null;
  readonly sent: readonly M[];
  readonly before: OpenState<S, H>;
  readonly after: OpenState<S, H>;
}

/** A property of a role's steps. */
export interface Lemma<S, H, E, M> {
  readonly name: string;
  readonly statement: string;
  /** Returns a sentence that describes how the step violates the lemma, or undefined if the lemma holds. */
  wrong(step: OpenStep<S, H, E, M>): string | undefined;
}

/**
 * An actor with its environment and its lemmas. `S` is the actor's state, `H` the history variable, `E` an
 * event and `M` a message.
 */
export interface OpenActor<S, H, E, M> {
  readonly name: string;
  readonly role: string;
  readonly initial: OpenState<S, H>;
  /** Returns the events that the environment may deliver in this state. */
  events(current: OpenState<S, H>): readonly (E | Crash)[];
  transition(state: S, event: E | Crash): Outcome<S, M>;
  /** Returns the history variable after a step. */
  remember(before: OpenState<S, H>, event: E | Crash, outcome: Outcome<S, M>): H;
  /** Returns the key under which the search stores a state. States with equal keys must behave alike. */
  key(current: OpenState<S, H>): string;
  readonly lemmas: readonly Lemma<S, H, E, M>[];
}

/** Returns the transition function of a role, extended so that a crash event restarts the actor. */
export function createRoleTransition<
  C extends Identity,
  S extends object,
  E extends { readonly type: string },
  M,
>(role: Role<C, S, E, M>, context: C): OpenActor<S, unknown, E, M>['transition'] {
  return (state, event) =>
    event.type === 'crash'
      ? { rule: 'crash', state: restart(role, state), send: [] }
      : fire(role, context, state, event as E);
}

/** A violation of a lemma, with the run that leads to it. */
export interface LemmaViolation<S, H, E, M> {
  readonly lemma: Lemma<S, H, E, M>;
  /** A sentence that describes the violation. */
  readonly wrong: string;
  /** A run whose last step breaks the lemma. */
  readonly steps: readonly OpenStep<S, H, E, M>[];
}

/** The result of exploring one open actor: the states reached, by key, and the first violation, if any. */
export interface Exploration<S, H, E, M> {
  readonly states: ReadonlyMap<string, OpenState<S, H>>;
  readonly transitions: number;
  readonly violation?: LemmaViolation<S, H, E, M>;
}

/** The result of checking lemmas, reduced to counts and text. */
export interface LemmaCheckResult {
  /** The number of local states, each with its history. */
  readonly states: number;
  readonly transitions: number;
  /** The first violation of a lemma, and the rules of the run that leads to the violation. */
  readonly broken?: { readonly lemma: string; readonly wrong: string; readonly rules: readonly string[] };
}

/**
 * Stops the search if an edited rule lets the local states grow forever. Every correct role has fewer than a
 * tenth of this number.
 */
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
): Omit<LemmaViolation<S, H, E, M>, 'steps'> | undefined {
  for (const lemma of lemmas) {
    const wrong = lemma.wrong(step);
    if (wrong) return { lemma, wrong };
  }
  return undefined;
}

/**
 * Searches the reachable states breadth-first, until a step violates a lemma. The run to a violation is a
 * shortest one.
 *
 * @throws Error if the actor has too many states to finish the search
 */
export function explore<S, H, E, M>(actor: OpenActor<S, H, E, M>): Exploration<S, H, E, M> {
  const states = new Map([[actor.key(actor.initial), actor.initial]]);
  const reachedBy = new Map<OpenState<S, H>, OpenStep<S, H, E, M>>();
  let transitions = 0;

  // The map is also the queue: its iterator visits the entries that are added during the loop.
  for (const before of states.values())
    for (const event of actor.events(before)) {
      transitions += 1;
      const step = takeStep(actor, before, event);
      const violation = findViolation(actor, step);
      if (violation)
        return { states, transitions, violation: { ...violation, steps: reconstructRun(step, reachedBy) } };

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

/** Returns the run from the initial state that ends with the step `last`. */
function reconstructRun<S, H, E, M>(
  last: OpenStep<S, H, E, M>,
  reachedBy: Map<OpenState<S, H>, OpenStep<S, H, E, M>>,
): OpenStep<S, H, E, M>[] {
  const steps = [last];
  for (let step = reachedBy.get(last.before); step; step = reachedBy.get(step.before)) steps.unshift(step);
  return steps;
}

/** Reduces a violation to the lemma's name, the description, and the names of the rules along the run. */
export function summarizeViolation<S, H, E, M>(
  finding: LemmaViolation<S, H, E, M>,
): NonNullable<LemmaCheckResult['broken']> {
  const { lemma, wrong, steps } = finding;
  return { lemma: lemma.name, wrong, rules: steps.map(({ rule }) => rule ?? 'nothing') };
}

/** Explores the actors in turn, and stops at the first actor that violates a lemma. The counts are totals. */
export function checkOpenActors<S, H, E, M>(actors: readonly OpenActor<S, H, E, M>[]): LemmaCheckResult {
  let states = 0;
  let transitions = 0;
  for (const actor of actors) {
    const exploration = explore(actor);
    states += exploration.states.size;
    transitions += exploration.transitions;
    if (exploration.violation)
      return { states, transitions, broken: summarizeViolation(exploration.violation) };
  }
  return { states, transitions };
}
