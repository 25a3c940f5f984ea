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

export interface LemmaCheckResult {
  /** The number of local states, each with its history. */
  readonly states: number;
  /** The name of the first lemma that is violated, and a sentence that describes the violation. */
  readonly broken?: { readonly lemma: string; readonly wrong: string } | undefined;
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
): LemmaCheckResult['broken'] {
  for (const lemma of lemmas) {
    const wrong = lemma.wrong(step);
    if (wrong) return { lemma: lemma.name, wrong };
  }
  return undefined;
}

/**
 * Searches the reachable states breadth-first, until a step violates a lemma.
 *
 * @throws Error if the actor has too many states to finish the search
 */
function explore<S, H, E, M>(actor: OpenActor<S, H, E, M>): LemmaCheckResult {
  const states = new Map([[actor.key(actor.initial), actor.initial]]);

  // The map is also the queue: its iterator visits the entries that are added during the loop.
  for (const before of states.values())
    for (const event of actor.events(before)) {
      const step = takeStep(actor, before, event);
      const broken = findViolation(actor, step);
      if (broken) return { states: states.size, broken };

      const { after } = step;
      if (after.state === before.state && after.history === before.history) continue;
      const key = actor.key(after);
      if (states.has(key)) continue;
      if (states.size === MAX_LOCAL_STATES)
        throw new Error(`the ${actor.role} has more than ${MAX_LOCAL_STATES} local states`);
      states.set(key, after);
    }
  return { states: states.size };
}

/** Checks the cases in turn, and stops at the first that violates a lemma. The number of states is the total. */
export function checkEach<Case>(
  cases: readonly Case[],
  check: (each: Case) => LemmaCheckResult,
): LemmaCheckResult {
  let total = 0;
  for (const each of cases) {
    const { states, broken } = check(each);
    total += states;
    if (broken) return { states: total, broken };
  }
  return { states: total };
}

export const checkOpenActors = <S, H, E, M>(actors: readonly OpenActor<S, H, E, M>[]): LemmaCheckResult =>
  checkEach(actors, explore);
