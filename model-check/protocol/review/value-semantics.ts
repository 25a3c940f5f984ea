/**
 * Warns of functions that treat states as JavaScript objects, although the checker keeps only their JSON. A copy
 * has no identity, and no fields that are undefined. After the search, sampled calls are therefore repeated with
 * arguments in which one of these two things is restored. A different result shows that the function depends on it.
 */
import { addField, canonical, deepFreeze } from '../../json/canonical.ts';
import { isCollection } from '../../json/collections.ts';
import { copyJson } from '../../json/draft.ts';
import { isSameJson } from '../../json/equality.ts';
import type { Warning } from '../../system/warning.ts';
import type { Any, AnyMessage } from '../parts/types.ts';
import { attempt, type Subject, type Trial } from './samples.ts';

const SAMPLED_INITIAL_STATES = 64;

/** The writable arguments of one call. */
interface Arguments {
  readonly states: Any[];
  /** The received message, the gathered messages, or no message. */
  readonly messages: AnyMessage[];
}

/** The names of the fields that are undefined somewhere, keyed by the path of their object. */
type UndefinedFields = Map<string, Set<string>>;

export function findObjectAssumptions(subject: Subject): Warning[] {
  const { handlerTrials, claimTrials } = subject;
  const undefinedFields = collectUndefinedFields(subject);
  return [
    ...[...handlerTrials, ...claimTrials].flatMap((trial) => findUseOfUndefined(trial, undefinedFields)),
    // A handler may pick an element of a list, and then correctly find that very element again by its identity.
    ...handlerTrials.flatMap((trial) => findUseOfIdentity(trial, /* sharesSiblings */ false)),
    ...claimTrials.flatMap((trial) => findUseOfIdentity(trial, /* sharesSiblings */ true)),
    ...[...handlerTrials, ...claimTrials].flatMap((trial) => findUseOfConstants(trial, subject)),
  ];
}

/** Finds the fields that are undefined in an initial state, after a handler, or in a sent message. */
function collectUndefinedFields({ actors, handlerTrials: trials }: Subject): UndefinedFields {
  const found: UndefinedFields = new Map();
  const collect = (object: Any, path: string) => {
    for (const field in object)
      if (object[field] === undefined) found.set(path, (found.get(path) ?? new Set()).add(field));
  };
  for (const { name, initials = [] } of actors)
    for (const initial of initials.slice(0, SAMPLED_INITIAL_STATES)) forEachObject(initial, name, collect);
  for (const trial of trials)
    attempt(() => {
      const args = copyArguments(trial);
      const { sent } = call(trial, args);
      forEachArgumentObject(trial, { ...args, messages: sent.map(([, message]) => message) }, collect);
    });
  return found;
}

function findUseOfUndefined(trial: Trial, undefinedFields: UndefinedFields): Warning[] {
  if (undefinedFields.size === 0) return [];
  const plainResults = describeResults(trial);
  const dependsOn = (fields: UndefinedFields) =>
    plainResults !== describeResults(trial, (args) => restoreUndefined(trial, args, fields));
  if (!dependsOn(undefinedFields)) return [];
  // Name the objects that make a difference on their own, or else all of them.
  const causes = [...undefinedFields].filter((entry) => dependsOn(new Map([entry])));
  const names = (causes.length > 0 ? causes : [...undefinedFields]).flatMap(([path, fields]) =>
    [...fields].map((field) => `${path}.${field}`),
  );
  return [
    {
      name: 'undefined-field',
      text: `${trial.place} depends on a field that is present but undefined (${names.join(', ')}), although the checker removes such fields; use null or delete`,
    },
  ];
}

function restoreUndefined(trial: Trial, args: Arguments, undefinedFields: UndefinedFields): void {
  forEachArgumentObject(trial, args, (object, path) => {
    for (const field of undefinedFields.get(path) ?? [])
      if (!Object.hasOwn(object, field)) addField(object, field, undefined);
  });
}

function findUseOfIdentity(trial: Trial, sharesSiblings: boolean): Warning[] {
  const shared = copyArguments(trial);
  if (!shareEqualObjects(shared, sharesSiblings)) return [];
  const sharedResults = describeResults(trial, (args) => takeFrozenParts(args, shared));
  // A write to a shared object throws. That call says nothing, since the write would show in all places at once.
  return sharedResults === null || sharedResults === describeResults(trial) ? [] : [warnOfIdentity(trial)];
}

/**
 * Finds a comparison such as `self.votedFor === NOBODY`. Each part of a state that still has its initial value is
 * replaced by the very object that the design has declared.
 */
function findUseOfConstants(trial: Trial, { actors }: Subject): Warning[] {
  const placeConstants = ({ states }: Arguments, replace: (constant: object) => object): void => {
    for (const [position, name] of trial.of.entries())
      replaceInitialParts(states[position], actors.find((actor) => actor.name === name)?.initial, replace);
  };
  const placed: (readonly [constant: object, copy: object])[] = [];
  const placeCopy = (constant: object): object => {
    placed.push([constant, copyFlat(constant)]);
    return placed.at(-1)![1];
  };
  placeConstants(copyArguments(trial), placeCopy);
  if (placed.length === 0) return [];
  const withCopies = describeResults(trial, (args) => placeConstants(args, placeCopy));
  // A write to a constant would show in all its places, so the constants that the function changes stay copies.
  const changed = new Set(placed.filter((pair) => !isSameJson(...pair)).map(([constant]) => constant));
  const backups = new Map(placed.map(([constant]) => [constant as Any, copyFlat(constant)]));
  const withConstants = describeResults(trial, (args) =>
    placeConstants(args, (constant) => (changed.has(constant) ? copyFlat(constant) : constant)),
  );
  // The objects are the user's, so a write in a branch that only their identity opens must be undone.
  for (const [constant, backup] of backups) {
    if (isSameJson(constant, backup)) continue;
    if (Array.isArray(constant)) constant.length = 0;
    for (const key of Object.keys(constant)) delete constant[key];
    Object.assign(constant, backup);
  }
  return withConstants === null || withConstants === withCopies ? [] : [warnOfIdentity(trial)];
}

/** Replaces the objects in a state that hold only primitives, and that equal the same part of the declared state. */
function replaceInitialParts(whole: Any, declared: Any, replace: (constant: object) => object): void {
  for (const [key, constant] of Object.entries<Any>(declared ?? {})) {
    if (!isObject(constant) || isCollection(constant) || !isObject(whole?.[key])) continue;
    if (Object.values(constant).some(isObject)) replaceInitialParts(whole[key], constant, replace);
    else if (isSameJson(whole[key], constant)) addField(whole, key, replace(constant));
  }
}

const isObject = (value: unknown): boolean => typeof value === 'object' && value !== null;

/** Unlike `copyJson`, this copy keeps the order of the keys and the undefined fields, so only its identity differs. */
const copyFlat = (value: object): object =>
  Object.assign(Array.isArray(value) ? [] : Object.create(Object.getPrototypeOf(value)), value);

const warnOfIdentity = ({ place }: Trial): Warning => ({
  name: 'identity-comparison',
  text: `${place} compares objects or lists by identity, as ===, includes and Set do, but the checker makes copies, so equal values are not identical; if they should count as the same, compare their fields`,
});

/**
 * Replaces equal objects in the arguments by one frozen object, and returns whether there were any. The states
 * themselves stay apart, because `a !== b` is a correct way to tell two actors apart.
 *
 * @param sharesSiblings whether to replace equal elements of one list too
 */
function shareEqualObjects({ states, messages }: Arguments, sharesSiblings: boolean): boolean {
  const firstByText = new Map<string, object>();
  let hasShared = false;
  const shareParts = (whole: Any) => {
    for (const [key, part] of Object.entries(whole)) {
      if (typeof part !== 'object' || part === null) continue;
      const text = canonical(part);
      const first = firstByText.get(text);
      if (first && (sharesSiblings || !Array.isArray(whole) || !whole.includes(first))) {
        addField(whole, key, deepFreeze(first));
        hasShared = true;
      } else {
        if (!first) firstByText.set(text, part);
        shareParts(part);
      }
    }
  };
  // An actor that the search has not explored has no sampled state.
  for (const whole of [...states, messages]) if (whole) shareParts(whole);
  return hasShared;
}

/** Replaces parts of a copy by the frozen parts of the original. That is faster than comparing the parts again. */
function takeFrozenParts(copy: Any, original: Any): void {
  for (const key of Object.keys(original)) {
    const part = original[key];
    if (typeof part !== 'object' || part === null) continue;
    if (Object.isFrozen(part)) addField(copy, key, part);
    else takeFrozenParts(copy[key], part);
  }
}

/**
 * Returns a text for the results of a trial, including the changed states and the sent messages. Returns null if
 * the function throws.
 *
 * @param vary changes the arguments before each call
 */
function describeResults(trial: Trial, vary?: (args: Arguments) => unknown): string | null {
  const results: string[] = [];
  const hasReturned = attempt(() => {
    const args = copyArguments(trial);
    vary?.(args);
    const { result = null, sent } = call(trial, args);
    results.push(canonical([args.states, sent, result]));
  });
  return hasReturned ? results.join() : null;
}

const copyArguments = ({ states, input = [] }: Trial): Arguments =>
  copyJson({ states: [...states], messages: [input].flat() });

function call({ input, run }: Trial, { states, messages }: Arguments) {
  const sent: [to: unknown, message: AnyMessage][] = [];
  const result = run(states, Array.isArray(input) ? messages : messages[0], (to, message) => {
    sent.push([to, message]);
  });
  return { result, sent };
}

type ObjectVisitor = (object: Any, path: string) => void;

function forEachArgumentObject({ of }: Trial, { states, messages }: Arguments, visit: ObjectVisitor): void {
  for (const [position, state] of states.entries()) forEachObject(state, of[position]!, visit);
  for (const message of messages) forEachObject(message, `<${message.type} message>`, visit);
}

/** Visits the objects in a value. In their paths, `[]` stands for any element of a list. */
function forEachObject(value: Any, path: string, visit: ObjectVisitor): void {
  if (typeof value !== 'object' || value === null) return;
  if (Array.isArray(value)) {
    for (const element of value) forEachObject(element, `${path}[]`, visit);
    return;
  }
  visit(value, path);
  for (const field in value) forEachObject(value[field], `${path}.${field}`, visit);
}
