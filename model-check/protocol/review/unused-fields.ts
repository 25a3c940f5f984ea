/** Recognizes the reads of absent fields that are harmless, because the function does not use the value. */
import { copyJson } from '../parts/drafts.ts';
import type { AnyMessage } from '../parts/types.ts';
import { attempt, placeOfAccepts, type Subject, type Trial } from './samples.ts';
import { listHandlers, mayLoop, onlyNamesField } from './source-text.ts';

/** The number of different values with which an absent field is tried. */
const MAX_LENT_VALUES = 8;
/** `ballot > 5` is false for `undefined` and for small ballots, but throws for an object without a prototype. */
const INCOMPARABLE: unknown = Object.freeze(Object.create(null));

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
 * Returns whether the function at a place reads a field only for the sake of other types of message. The function
 * must also receive messages that have the field, and their values must make no difference in those that lack it.
 */
export function isMeantForOtherTypes(
  subject: Subject,
  place: string,
  field: string,
  lacksField: (message: AnyMessage) => boolean,
): boolean {
  const functions = mapFunctions(subject);
  const handler = functions.get(place);
  // The messages that are tried cannot occur, so a loop might never end for them.
  if (!handler || mayLoop(handler)) return false;
  const calls = subject.handlerTrials.flatMap((trial) => {
    const getsOneMessage = trial.input !== undefined && !Array.isArray(trial.input);
    const isSameFunction = functions.get(trial.place) === handler;
    return getsOneMessage && isSameFunction ? [{ trial, message: trial.input as AnyMessage }] : [];
  });
  const lent = calls.flatMap(({ message }) => (field in message ? [Reflect.get(message, field)] : []));
  const values = [...new Set(lent)].slice(0, MAX_LENT_VALUES);
  const borrowers = calls.filter(({ trial, message }) => trial.place === place && lacksField(message));
  if (lent.length === 0 || borrowers.length === 0) return false;
  return borrowers.every(({ trial, message }) => {
    const without = describeOutcome(trial, () => copyJson(message));
    const isUnchangedBy = (createValue: () => unknown) =>
      describeOutcome(trial, () => ({ ...copyJson(message), [field]: createValue() })) === without;
    return values.every((value) => isUnchangedBy(() => copyJson(value))) && isUnchangedBy(() => INCOMPARABLE);
  });
}

/** Returns everything that a call returns, writes and sends, as text. */
function describeOutcome({ states, run }: Trial, createMessage: () => AnyMessage): string {
  const effects: unknown[] = [];
  const hasReturned = attempt(() => {
    const copies = states.map((state) => copyJson(state));
    const result = run(copies, createMessage(), (...sent) => void effects.push(sent));
    effects.push(result, copies);
  });
  return JSON.stringify([hasReturned, effects]);
}
