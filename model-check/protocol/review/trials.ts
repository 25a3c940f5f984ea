/**
 * Refuses two mistakes that the search itself cannot see: work that a handler leaves for later, and a comparison of
 * `message.to` with a name. After the search, the handlers are tried again on a sample of the explored states.
 */
import { type Collection, isCollection, overrideMutators } from '../../json/collections.ts';
import { isSameJson } from '../../json/equality.ts';
import { SystemError } from '../../system/system-error.ts';
import type { Any } from '../parts/types.ts';
import { type Call, hashOutcome, repeat, type Trial } from './calls.ts';
import type { Subject } from './samples.ts';

/** The length of the longest chain of promises whose end is awaited. */
const MAX_PROMISE_TURNS = 32;

/**
 * The key of a function that runs a task, and resolves when the work that the task has left to the host's timers is done.
 * A design may come from another copy of this package, which `Symbol.for` gives the same key.
 */
export const RUN_WITH_TIMERS: symbol = Symbol.for('synod.trialRunner');

/** @throws SystemError for the first mistake */
export async function tryHandlers(subject: Subject): Promise<void> {
  await refuseDeferredWork(subject);
  for (const trial of subject.handlerTrials) refuseComparedRecipients(trial);
}

/**
 * Runs the handlers and then waits for the work that they have deferred. What happens meanwhile must neither change a
 * state nor send. In a fresh realm, timers fire as soon as a promise would.
 */
async function refuseDeferredWork({ handlerTrials, explored }: Subject): Promise<void> {
  let mistake: string | undefined;
  let running: Call | undefined;
  const watchEffects = (place: string, call: Call) => {
    const noteEffect = (effect: string) => {
      if (running !== call) mistake ??= `${place} ${effect} after it has returned`;
    };
    running = call;
    call.states = call.states.map((state) => watchWrites(state, () => noteEffect('changes a state')));
    call.send = () => noteEffect('calls send');
  };
  const runTrials = () => {
    for (const trial of handlerTrials) repeat(trial, (call) => watchEffects(trial.place, call));
    running = undefined;
  };
  const runWithTimers = Reflect.get(explored, RUN_WITH_TIMERS);
  await (runWithTimers ? runWithTimers(runTrials) : runTrials());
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
function refuseComparedRecipients(trial: Trial): void {
  if (!trial.messages?.length) return;
  const [actor] = trial.of;
  let isRead = false;
  let isInspected = false;
  const hashWith = (replace: (to: readonly string[]) => unknown) => {
    const replaceRecipients = (call: Call) => {
      const { send } = call;
      // The network replaces the `to` of a forwarded message.
      call.send = (to, message) => send(to, { ...message, to: null });
      for (const message of call.messages) {
        const { to } = message;
        const get = () => {
          isRead = true;
          return replace(to);
        };
        Object.defineProperty(message, 'to', { get });
      }
    };
    return repeat(trial, replaceRecipients, (call, result) => isRead && hashOutcome(call, result));
  };

  const withList = hashWith(
    (to) =>
      new Proxy([...to], {
        get: (target, field) => {
          isInspected = true;
          return target[field as Any];
        },
      }),
  );
  if (!isRead || isInspected) return;
  const withStranger = hashWith(() => `not ${actor}`);
  const withOwnName = hashWith(() => actor);
  if (isSameJson(withList, withStranger) && !isSameJson(withList, withOwnName))
    throw new SystemError(
      `${trial.place} compares the "to" of a message with a name, but "to" is the list of all recipients; use to.includes(name)`,
    );
}
