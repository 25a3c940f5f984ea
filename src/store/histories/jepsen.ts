/** Converts operations of Jepsen (https://github.com/jepsen-io/jepsen), from a history.edn or a log, to our format. */
import { InputError, preview } from '../../input-error.ts';
import { type Data, textOf } from './edn.ts';
import type { HistoryCommand, HistoryLine, HistoryReply } from './format.ts';

type DataMap = { readonly [name: string]: Data };
type Transaction = Extract<HistoryCommand, { op: 'all' }>;

/** A command, and its reply if it succeeds. */
interface Exchange {
  readonly command: HistoryCommand;
  readonly reply: HistoryReply;
}

const TYPES: Readonly<Record<string, HistoryLine['type']>> = {
  invoke: 'invoke',
  ok: 'return',
  fail: 'fail',
  info: 'unknown',
};

export const isMap = (data: Data | undefined): data is DataMap =>
  typeof data === 'object' && data !== null && !Array.isArray(data);

/**
 * Converts an operation of Jepsen; null if it is not from a client but, for example, from the nemesis.
 *
 * @throws InputError if it is not supported
 */
export function fromJepsen(operation: Data, place: string): HistoryLine | null {
  if (!isMap(operation))
    throw new InputError(`${place}: ${preview(operation)}: expected a map with :type, :process and :f`);
  const { type: named = null, process: client = null, time, f = null, key, value = null } = operation;
  const type = TYPES[textOf(named)];
  if (!type) throw new InputError(`${place}: type: ${preview(named)}: expected invoke, ok, fail or info`);
  if (!/^\d+$/.test(textOf(client))) return null;
  const moment = { client: textOf(client), ...(time === undefined ? {} : { time: inMilliseconds(time) }) };
  if (type === 'fail' || type === 'unknown') return { type, ...moment };
  const { command, reply } = exchange(textOf(f), value, key, place);
  return type === 'invoke' ? { type, ...moment, command } : { type, ...moment, reply };
}

/** Jepsen counts nanoseconds. */
const inMilliseconds = (time: Data) => (/^\d+$/.test(textOf(time)) ? Number(time) / 1e6 : time);

const DONE: HistoryReply = { done: true };

function exchange(f: string, value: Data, named: Data | undefined, place: string): Exchange {
  const [key, argument] = keyed(f, value, named);
  const refuse = (expected: string) =>
    new InputError(`${place}: value: ${preview(value)}: expected ${expected}`);
  switch (f) {
    case 'read':
    case 'r':
    case 'get':
      return { command: { op: 'get', key }, reply: { value: argument === null ? null : textOf(argument) } };
    case 'write':
    case 'w':
    case 'put':
    case 'set':
      return { command: writing(key, argument), reply: DONE };
    case 'append':
      return { command: { op: 'append', key, value: textOf(argument) }, reply: DONE };
    case 'cas': {
      const [expected, next] = Array.isArray(argument) && argument.length === 2 ? argument : [];
      if (expected === undefined || next === undefined || next === null) throw refuse('[old new]');
      const old = expected === null ? null : textOf(expected);
      return { command: { op: 'compare-and-set', key, expected: old, value: textOf(next) }, reply: DONE };
    }
    case 'acquire':
    case 'release':
      return { command: { op: f, key }, reply: DONE };
    case 'txn':
      return transaction(value, place);
    default:
      throw new InputError(
        `${place}: f: ${preview(f)}: expected read, write, cas, append, acquire, release or txn`,
      );
  }
}

const writing = (key: string, value: Data): HistoryCommand =>
  value === null ? { op: 'delete', key } : { op: 'set', key, value: textOf(value) };

/** Splits a value into key and argument: jepsen.independent writes `[key argument]`. */
function keyed(f: string, value: Data, key: Data | undefined): [key: string, value: Data] {
  if (key !== undefined) return [textOf(key), value];
  const [first, second] = Array.isArray(value) && value.length === 2 ? value : [];
  if (first === undefined || second === undefined || (f === 'cas' && !Array.isArray(second)))
    return [f === 'acquire' || f === 'release' ? 'lock' : 'register', value];
  return [textOf(first), second];
}

/** A transaction on several registers: `[[:r x 1] [:w y 2]]`. */
function transaction(value: Data, place: string): Exchange {
  const expected = 'expected a list of reads [:r key value] and writes [:w key value]';
  const refuse = (what: Data) => new InputError(`${place}: value: ${preview(what)}: ${expected}`);
  if (!Array.isArray(value)) throw refuse(value);
  const operations: Transaction['operations'][number][] = [];
  const values: (string | null)[] = [];
  for (const each of value) {
    const [f, key, argument] = Array.isArray(each) && each.length === 3 ? each : [];
    const { command } = exchange(textOf(f ?? null), argument ?? null, key ?? null, place);
    if (command.op !== 'get' && command.op !== 'set') throw refuse(each);
    operations.push(command);
    values.push(argument === null || argument === undefined ? null : textOf(argument));
  }
  return { command: { op: 'all', operations }, reply: { values } };
}

/** An operation in a log or a history.txt of Jepsen: process, type, function, value, and an optional error. */
const LOGGED = /(?:^|\s)(\d+)\s+:(invoke|ok|fail|info)\s+:(\S+)\s+([^\t]*)/;

/** Converts a log line to the notation of history.edn; null if it records no operation. */
export function loggedIn(text: string): string | null {
  const [, process, type, f, value] = LOGGED.exec(text) ?? [];
  if (process === undefined) return null;
  return `{:process ${process} :type :${type} :f :${f} :value ${value}}`;
}
