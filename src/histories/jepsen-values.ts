/**
 * Converts the `:f` and `:value` of a Jepsen operation to a command and its reply. Each Jepsen test gives values
 * its own meaning, so only the forms listed in docs/histories.md are accepted.
 */
import { InputError, previewValue } from '../support/input-error.ts';
import { type EdnValue, ednToString } from './edn.ts';
import type { HistoryCommand, HistoryReply } from './format.ts';

type Step = Extract<HistoryCommand, { op: 'all' }>['operations'][number];
type Pair = readonly [EdnValue, EdnValue];

export type JepsenFunction = 'read' | 'write' | 'cas' | 'append' | 'acquire' | 'release' | 'txn';

/** The functions, by the names that tests give them in `:f`. */
export const FUNCTIONS: ReadonlyMap<EdnValue | undefined, JepsenFunction> = new Map([
  ...['read', 'r', 'get'].map((name) => [name, 'read'] as const),
  ...['write', 'w', 'put', 'set'].map((name) => [name, 'write'] as const),
  ...(['cas', 'append', 'acquire', 'release', 'txn'] as const).map((name) => [name, name] as const),
]);

/** A command, and its reply if it succeeds. */
export interface CommandAndReply {
  readonly command: HistoryCommand;
  readonly reply: HistoryReply;
}

/** The reply that says only that the command succeeded. */
const DONE: HistoryReply = { done: true };

export const isPair = (value: EdnValue): value is Pair => Array.isArray(value) && value.length === 2;

const toText = (value: EdnValue) => (value === null ? null : ednToString(value));

export const createValueError = (place: string, value: EdnValue, expected: string): InputError =>
  new InputError(`${place}: value: ${previewValue(value)}: expected ${expected}`);

/** Returns whether a value is a list of steps, such as `[[:r x 1] [:w y 2]]`. */
export const isStepList = (value: EdnValue): boolean =>
  Array.isArray(value) &&
  value.length > 0 &&
  value.every((step) => Array.isArray(step) && step.length === 3 && FUNCTIONS.has(step[0]));

/** Returns whether a value is a pair `[key argument]`, as jepsen.independent writes it. */
export function hasKey(f: JepsenFunction, value: EdnValue): value is Pair {
  if (!isPair(value) || value[0] === null || isStepList(value)) return false;
  // The argument `[old new]` of a `cas` is a pair too.
  return f === 'cas' || f === 'txn' ? Array.isArray(value[1]) : true;
}

/**
 * Returns whether the argument of an invocation is `[nil argument]`, whose nil the client replaces by the
 * version of the register, as in jepsen-io/etcd.
 */
export function lacksVersion(f: JepsenFunction, argument: EdnValue): boolean {
  if (!isPair(argument) || argument[0] !== null) return false;
  return f === 'cas' ? isPair(argument[1]) : f === 'read' || f === 'write';
}

/** Converts an operation on a register or a lock. Writing nil deletes the key. */
export function convertSingle(
  f: JepsenFunction,
  key: string,
  argument: EdnValue,
  place: string,
): CommandAndReply {
  const value = toText(argument);
  switch (f) {
    case 'read':
      return { command: { op: 'get', key }, reply: { value } };
    case 'write':
      return { command: value === null ? { op: 'delete', key } : { op: 'set', key, value }, reply: DONE };
    case 'append':
      if (value === null) throw createValueError(place, argument, 'the text to append');
      return { command: { op: 'append', key, value }, reply: DONE };
    case 'cas': {
      if (!isPair(argument) || argument[1] === null) throw createValueError(place, argument, '[old new]');
      const [old, next] = argument;
      return {
        command: { op: 'compare-and-set', key, expected: toText(old), value: ednToString(next) },
        reply: DONE,
      };
    }
    default:
      if (value !== null)
        throw createValueError(
          place,
          argument,
          'nil or [key nil]: owners and fencing tokens are not checked',
        );
      return { command: { op: f as 'acquire' | 'release', key }, reply: DONE };
  }
}

/** Returns the key under which the number of writes to a versioned register is kept. */
export const versionKeyOf = (key: string): string => `version of ${key}`;

/** Converts an operation whose argument is `[version argument]`. A version of nil is not checked. */
export function convertVersioned(
  f: JepsenFunction,
  key: string,
  versioned: EdnValue,
  place: string,
): CommandAndReply {
  if (!isPair(versioned)) throw createValueError(place, versioned, '[version value], as in the invocation');
  const [version, argument] = versioned;
  const plain = convertSingle(f, key, argument, place);
  if (f === 'read' && version === null) return plain;

  const step = plain.command as Step;
  if (step.op === 'delete') throw createValueError(place, versioned, '[version value] with a value to write');
  const versionKey = versionKeyOf(key);
  const versionStep: Step =
    f === 'read' ? { op: 'get', key: versionKey } : { op: 'increment', key: versionKey, by: 1 };
  // The key of the version is absent until the first write.
  const values = ['value' in step ? step.value : toText(argument), version === '0' ? null : toText(version)];
  return {
    command: { op: 'all', operations: [step, versionStep] },
    reply: version === null ? DONE : { values },
  };
}

/** Converts a list of steps. With jepsen.independent, each `group` has registers of its own. */
export function convertSteps(steps: EdnValue, group: string | undefined, place: string): CommandAndReply {
  const expected = 'a list of reads [:r key value] and writes [:w key value]';
  if (!Array.isArray(steps)) throw createValueError(place, steps, expected);
  const prefix = group === undefined ? '' : `${group.includes('/') ? JSON.stringify(group) : group}/`;
  const operations: Step[] = [];
  const values: (string | null)[] = [];
  for (const step of steps) {
    const [name, key = null, argument = null] = Array.isArray(step) && step.length === 3 ? step : [];
    const f = FUNCTIONS.get(name);
    const isSupported = f === 'read' || (f === 'write' && argument !== null);
    if (!isSupported || key === null) throw createValueError(place, step, expected);
    operations.push(convertSingle(f, prefix + ednToString(key), argument, place).command as Step);
    values.push(toText(argument));
  }
  return { command: { op: 'all', operations }, reply: { values } };
}
