/** Recognizes the reads of absent fields that are harmless, because the function does not use the value. */
import { copyJson } from '../parts/drafts.ts';
import type { Any, AnyMessage } from '../parts/types.ts';
import { attempt, placeOfAccepts, type Subject } from './samples.ts';
import { listHandlers, onlyNamesField, undeclareField } from './source-text.ts';

/** The total length of the arguments, as JSON, that one review may copy. Once that is spent, the warnings stay. */
export const MAX_COPIED_LENGTH = 4_000_000;
/** A state and a message that never meet in a run could keep a loop from ending. */
const LOOP = /\b(for|while)\s*\(/;
/** With these words, a function can get at the field without looking up an outer variable. */
const DETOUR = /\b(arguments|var)\b/;
/** The outer variables that the copy of a function may use. */
const KNOWN_GLOBALS: readonly PropertyKey[] = ['undefined', 'Math'];

/** Maps the place of each handler and of each `accepts` to the user's function. */
function mapFunctions(subject: Subject) {
  return new Map([
    ...listHandlers(subject).map(({ place, handler }) => [place, handler] as const),
    ...subject.actors.map(({ name, behaviour }) => [placeOfAccepts(name), behaviour?.accepts] as const),
  ]);
}

/** Returns whether the function at a place names a field in its parameters, and nowhere else. */
export function isOnlyNamed(subject: Subject, place: string, field: string): boolean {
  const handler = mapFunctions(subject).get(place);
  return handler !== undefined && onlyNamesField(handler, field);
}

/**
 * Returns whether the function at a place names a field in its parameter only for the sake of other types of message.
 *
 * A proxy sees that `{ ballot }` reads the field, but not whether the variable is used. So a copy of the function, in
 * which the variable is not declared, receives each message in each state, and must never look the variable up.
 */
export function isMeantForOtherTypes(
  subject: Subject,
  place: string,
  field: string,
  lacksField: (message: AnyMessage) => boolean,
  budget: { length: number },
): boolean {
  const { explored, handlerTrials } = subject;
  const handler = mapFunctions(subject).get(place);
  const source = handler && undeclareField(handler, field);
  const actor = handlerTrials.find((trial) => trial.place === place)?.of[0];
  if (!source || !actor || LOOP.test(source) || DETOUR.test(source)) return false;
  const received = explored.messages.filter(({ to }) => to.includes(actor));
  const messages = received.filter(lacksField);
  if (messages.length === 0 || !received.some((message) => field in message)) return false;
  return runsWithoutOuterVariables(source, (copy) => {
    for (const state of explored.statesOf(actor))
      for (const message of messages) {
        budget.length -= JSON.stringify([state, message]).length;
        if (budget.length < 0) throw new RangeError('the budget is spent');
        copy(copyJson(state), copyJson(message), () => {});
      }
  });
}

/** Compiles a function and passes it to `use`. Returns false if the function throws, or uses an outer variable. */
function runsWithoutOuterVariables(source: string, use: (copy: (...args: Any) => unknown) => void): boolean {
  // The function may catch the error, so the lookup is noted as well.
  let hasLookedUp = false;
  const scope = new Proxy(Object.create(null), {
    has(_, name) {
      if (KNOWN_GLOBALS.includes(name)) return false;
      hasLookedUp = true;
      throw new ReferenceError(String(name));
    },
  });
  // The source text of a method, such as `read(self) {}`, is not an expression.
  const isMethod = !/^(function\b|\()/.test(source);
  const expression = isMethod ? `{ ${source} }` : `{ copy: ${source} }`;
  const hasReturned = attempt(() => {
    const compile = new Function(
      'scope',
      `with (scope) return () => { 'use strict'; return ${expression}; }`,
    );
    use(Object.values<Any>(compile(scope)())[0]);
  });
  return hasReturned && !hasLookedUp;
}
