/** Validates the results of a system's functions, and compares those of repeated calls. */
import { canonical, canonicalSet, refuseWithoutJson } from './canonical.ts';
import { isSameJson } from './equality.ts';
import { own } from './own.ts';
import type { Outcome, System } from './system.ts';
import { SystemError } from './system-error.ts';

export function json(answer: unknown): unknown {
  refuseWithoutJson(answer);
  return answer;
}

export const jsonIfAny = (answer: unknown) => (answer === undefined ? undefined : json(answer));

/** A promise, a function and an empty list would be true. */
export function truth(answer: unknown): boolean {
  if (typeof answer === 'function' || (Array.isArray(answer) && answer.length === 0))
    throw new TypeError(`${Array.isArray(answer) ? '[]' : 'a function'}: expected true or false`);
  return Boolean(typeof answer === 'object' ? json(answer) : answer);
}

export function sentence(answer: unknown): unknown {
  if (answer === undefined || typeof answer === 'string') return answer;
  throw new TypeError(`${String(answer)}: expected undefined where it holds, else a sentence`);
}

export function steps(answer: unknown): unknown {
  if (Number.isInteger(answer) && (answer as number) >= 0) return answer;
  throw new TypeError(`${String(answer)}: expected a number of steps`);
}

/** The types of the engine's events, in a system that has them. */
const RESERVED: Readonly<Record<string, (system: System) => unknown>> = {
  receive: () => true,
  crash: () => true,
  action: ({ actions }) => actions,
  break: ({ links }) => links,
};

/** An event of the actor's own must not have the type of one of the engine's. */
export function events(answer: unknown, actor: string, system: System): unknown {
  if (!Array.isArray(answer)) throw new TypeError('expected an array of events');
  for (const event of answer) {
    refuseWithoutJson(event);
    const { type } = Object(event) as { type?: unknown };
    if (typeof type === 'string' && own(RESERVED, type)?.(system))
      throw new SystemError(
        `${actor} offers the event ${canonical(event)}: expected another type, since "${type}" is the engine's`,
      );
  }
  return answer;
}

export function outcome(answer: unknown, state: unknown): unknown {
  const { rule, send, state: after } = Object(answer) as Partial<Outcome<unknown, unknown>>;
  if (!Array.isArray(send) || (rule !== null && typeof rule !== 'string'))
    throw new TypeError('expected { rule, state, send }, rule a string or null, send an array');
  refuseWithoutJson(after);
  if (rule !== null) return { rule, state: after, send: json(send) };
  if (send.length > 0 || !isSameJson(after, state))
    throw new TypeError('expected a rule, since it changes the state or sends something');
  return { rule, state, send };
}

/** The new states of each way to take an action, one for each actor. */
export function ways(answer: unknown, of: readonly string[]): unknown {
  if (!Array.isArray(answer) || !answer.every((way) => Array.isArray(way) && way.length === of.length))
    throw new TypeError(`expected a list of ways, each a list of ${of.length} states: of ${of.join(', ')}`);
  return json(answer);
}

/** Events and messages are sets. */
export const sameSets = (one: readonly unknown[], other: readonly unknown[]) =>
  canonicalSet(one) === canonicalSet(other);

export const sameOutcomes = (one: Outcome<unknown, unknown>, other: Outcome<unknown, unknown>) =>
  one.rule === other.rule && isSameJson(one.state, other.state) && sameSets(one.send, other.send);

/** Of what is wrong only the wording may differ. */
export const bothWrong = (one: unknown, other: unknown) => one !== undefined && other !== undefined;
