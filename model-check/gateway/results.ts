/**
 * Validates the responses of a system's functions, and compares the responses of repeated calls. Each
 * validator returns the response, possibly in a normalized form, or throws. The caller, `ValidatingGateway`,
 * adds a description of the call to the error message, unless the error is a `SystemError`.
 */
import { assertValue, canonical, canonicalSet } from '../json/canonical.ts';
import { isCollection } from '../json/collections.ts';
import { isSameJson } from '../json/equality.ts';
import { getOwn } from '../json/get-own.ts';
import type {
  ActionWay,
  Delivery,
  Envelope,
  FairnessCondition,
  Outcome,
  Receive,
  System,
} from '../system/system.ts';
import { SystemError } from '../system/system-error.ts';

export function validateJson(response: unknown): unknown {
  assertValue(response);
  return response;
}

export const validateOptionalJson = (response: unknown) =>
  response === undefined ? undefined : validateJson(response);

export function validateOptionalList(response: unknown): unknown {
  if (response === undefined || Array.isArray(response)) return validateOptionalJson(response);
  throw new TypeError('expected a list, or undefined');
}

/**
 * Converts a response to a boolean. Refuses a function, an empty list and any object that is not JSON, such
 * as a promise. These are truthy in JavaScript but almost certainly mistakes.
 */
export function validateBoolean(response: unknown): boolean {
  if (typeof response === 'function' || (Array.isArray(response) && response.length === 0))
    throw new TypeError(`${Array.isArray(response) ? '[]' : 'a function'}: expected true or false`);
  if (isCollection(response)) throw new TypeError('a Set or a Map: expected true or false');
  return Boolean(typeof response === 'object' ? validateJson(response) : response);
}

/**
 * Validates the response of a clause or of a property's `step` function: undefined, or a message that
 * describes the violation.
 */
export function validateViolation(response: unknown): unknown {
  if (response === undefined || typeof response === 'string') return response;
  throw new TypeError(`${String(response)}: expected undefined if the property holds, or else a message`);
}

/**
 * Validates the response of a coverage goal's `extra` function: how many steps after the current state the
 * goal counts as reached.
 */
export function validateStepCount(response: unknown): unknown {
  if (Number.isInteger(response) && (response as number) >= 0) return response;
  throw new TypeError(`${String(response)}: expected a number of steps`);
}

/** Validates the response of the `fairness` function of a liveness property. */
export function validateFairnessConditions(response: unknown): unknown {
  const isCondition = (condition: Partial<FairnessCondition> | null) =>
    typeof condition?.name === 'string' && (condition.strength === 'weak' || condition.strength === 'strong');
  if (Array.isArray(response) && response.every(isCondition)) return response;
  throw new TypeError('expected a list of { name, strength }, where strength is "weak" or "strong"');
}

export const DELIVERIES: readonly Delivery[] = ['reliable', 'retransmitted', 'fair-loss', 'lossy'];

/** Validates the response of the `delivery` function of a liveness property. */
export function validateDelivery(response: unknown): unknown {
  if (response === undefined || DELIVERIES.includes(response as Delivery)) return response;
  throw new TypeError(`${String(response)}: expected one of ${DELIVERIES.join(', ')}`);
}

/**
 * The event types that the checker generates. Each function returns a truthy value if the type is reserved in
 * the given system.
 */
const RESERVED_EVENT_TYPES: Readonly<Record<string, (system: System) => unknown>> = {
  receive: () => true,
  crash: () => true,
  action: ({ actions }) => actions,
  break: ({ links }) => links,
};

/** Validates the events that an actor offers. They must not have a type that is reserved for the checker. */
export function validateEvents(response: unknown, actor: string, system: System): unknown {
  if (!Array.isArray(response)) throw new TypeError('expected an array of events');
  for (const event of response) {
    assertValue(event);
    const { type } = Object(event) as { type?: unknown };
    if (typeof type === 'string' && getOwn(RESERVED_EVENT_TYPES, type)?.(system))
      throw new SystemError(
        `${actor} offers the event ${canonical(event)}, but the type "${type}" is reserved for the checker; use another type`,
      );
  }
  return response;
}

/** Validates the outcome that a transition function returned for `state` and `event`. */
export function validateOutcome(response: unknown, state: unknown, event: unknown): unknown {
  const { rule, send, state: after, choices } = Object(response) as Partial<Outcome<unknown, unknown>>;
  if (choices !== undefined) {
    const { type, choice } = Object(event) as Partial<Receive<unknown>>;
    if (type !== 'receive' || choice !== undefined || !Array.isArray(choices) || choices.length === 0)
      throw new TypeError(
        'choices: expected a non-empty list, and only for a received message without a choice',
      );
    return { rule: null, state, send: [], choices: validateJson(choices) };
  }
  if (!Array.isArray(send) || (rule !== null && typeof rule !== 'string'))
    throw new TypeError(
      'expected { rule, state, send }, where rule is a string or null and send is an array',
    );
  assertValue(after);
  if (rule !== null) return { rule, state: after, send: validateJson(send) };
  if (send.length > 0 || !isSameJson(after, state))
    throw new TypeError('rule must not be null if the step changes the state or sends a message');
  return { rule, state, send };
}

/** Validates the response of an action: a list of its ways, each with one new state for each actor. */
export function validateWays(response: unknown, actors: readonly string[]): unknown {
  const isWay = (way: Partial<ActionWay<unknown>> | null) => {
    const states = Array.isArray(way) ? way : Array.isArray(way?.send ?? []) && way?.states;
    return Array.isArray(states) && states.length === actors.length;
  };
  if (!Array.isArray(response) || !response.every(isWay))
    throw new TypeError(
      `expected a list of ways to take the action, each a list of ${actors.length} states (for ${actors.join(', ')})`,
    );
  return validateJson(response);
}

/** Returns whether two lists have the same elements in any order. Lists of events and messages are sets. */
export const areSameSets = (first: readonly unknown[], second: readonly unknown[]) =>
  canonicalSet(first) === canonicalSet(second);

export const areSameOutcomes = (first: Outcome<unknown, unknown>, second: Outcome<unknown, unknown>) =>
  first.rule === second.rule &&
  isSameJson(first.state, second.state) &&
  areSameSets(first.send, second.send) &&
  areSameSets(first.choices ?? [], second.choices ?? []);

/** Returns whether two outcomes are the same, and send each recipient its messages in the same order. */
export function areSameOrderedOutcomes(
  first: Outcome<unknown, Envelope>,
  second: Outcome<unknown, Envelope>,
): boolean {
  const messagesTo = (name: string, { send }: typeof first) => send.filter(({ to }) => to.includes(name));
  return (
    areSameOutcomes(first, second) &&
    first.send.every(({ to }) =>
      to.every((name) => isSameJson(messagesTo(name, first), messagesTo(name, second))),
    )
  );
}
