/**
 * Refuses two mistakes that the search itself cannot see: work that a handler leaves for later, and a comparison of
 * `message.to` with a name. After the search, the handlers are tried again on a sample of the explored states.
 */
import { canonical } from '../../json/canonical.ts';
import { type Collection, isCollection, overrideMutators } from '../../json/collections.ts';
import { copyJson } from '../../json/draft.ts';
import { SystemError } from '../../system/system-error.ts';
import type { Any, AnyMessage } from '../parts/types.ts';
import { attempt, type Subject, type Trial } from './samples.ts';
import { getTrialRunner, type TrialRunner } from './trial-runner.ts';

/** The length of the longest chain of promises whose end is awaited. */
const MAX_PROMISE_TURNS = 32;

/** @throws SystemError for the first mistake */
export async function tryHandlers({ handlerTrials: trials, explored }: Subject): Promise<void> {
  await refuseDeferredWork(trials, getTrialRunner(explored));
  for (const trial of trials) refuseComparedRecipients(trial);
}

/**
 * Runs the handlers and then waits for their promises and for `runner`. What happens meanwhile must neither change a
 * state nor send. In a fresh realm, timers fire as soon as a promise would.
 */
async function refuseDeferredWork(trials: readonly Trial[], runner: TrialRunner): Promise<void> {
  let mistake: string | undefined;
  const tryHandler = ({ place, states, input, run }: Trial) =>
    attempt(() => {
      let hasReturned = false;
      const noteEffect = (effect: string) => {
        if (hasReturned) mistake ??= `${place} ${effect} after it has returned`;
      };
      const watched = states.map((state) =>
        watchWrites(copyJson(state), () => noteEffect('changes a state')),
      );
      try {
        run(watched, copyJson(input), () => noteEffect('calls send'));
      } finally {
        hasReturned = true;
      }
    });
  await runner(() => trials.forEach(tryHandler));
  for (let turn = 0; turn < MAX_PROMISE_TURNS; turn++) await undefined;
  if (mistake !== undefined)
    throw new SystemError(
      `${mistake}, for example from a timer or a promise; a handler is atomic, so put what happens later into a step of its own`,
    );
}

export function watchWrites(value: Any, onWrite: () => void): Any {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return value;
  if (isCollection(value)) return watchCollection(value, onWrite);
  return new Proxy(value, {
    get: (target, field) => watchWrites(target[field], onWrite),
    set: (target, field, newValue) => {
      onWrite();
      return Reflect.set(target, field, newValue);
    },
    deleteProperty: (target, field) => {
      onWrite();
      return Reflect.deleteProperty(target, field);
    },
  });
}

/** The methods of a collection refuse a proxy, so the collection itself is changed. */
function watchCollection(collection: Collection, onWrite: () => void): Collection {
  if (Object.hasOwn(collection, 'clear')) return collection;
  if (collection instanceof Map)
    for (const [key, part] of collection) collection.set(key, watchWrites(part, onWrite));
  overrideMutators(collection, (name) => (...args) => {
    onWrite();
    return Object.getPrototypeOf(collection)[name].apply(collection, args);
  });
  return collection;
}

/**
 * Refuses a function that takes `to` for a name. Such a function never looks into the list, treats the list like
 * the name of a stranger, and acts differently if `to` is the actor's own name.
 */
function refuseComparedRecipients({ place, of: [actor], states, input, run }: Trial): void {
  if (!input) return;
  let isRead = false;
  let isInspected = false;
  const describeOutcomes = (replace: (to: readonly string[]) => unknown) => {
    const replaceIn = (message: AnyMessage) =>
      Object.defineProperty(copyJson(message), 'to', {
        get: () => {
          isRead = true;
          return replace(message.to);
        },
      });
    const outcomes: string[] = [];
    attempt(() => {
      const copies = copyJson([...states]);
      const sent: unknown[] = [];
      const messages = Array.isArray(input) ? input.map(replaceIn) : replaceIn(input as AnyMessage);
      // The network replaces the `to` of a forwarded message.
      const result = run(copies, messages, (to, message) => sent.push([to, { ...message, to: null }]));
      if (isRead) outcomes.push(canonical([copies, sent, result ?? null]));
    });
    return outcomes.join();
  };

  const withList = describeOutcomes(
    (to) =>
      new Proxy([...to], {
        get: (target, field) => {
          isInspected = true;
          return target[field as Any];
        },
      }),
  );
  if (!isRead || isInspected) return;
  if (withList === describeOutcomes(() => `not ${actor}`) && withList !== describeOutcomes(() => actor))
    throw new SystemError(
      `${place} compares the "to" of a message with a name, but "to" is the list of all recipients; use to.includes(name)`,
    );
}
