/** The operations of Jepsen (https://github.com/jepsen-io/jepsen), as its history.edn and its logs have them, converted to our format. */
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
 * The line of a history that an operation of Jepsen stands for; null if it is not of a client but, say, of the nemesis.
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

/** The key of an operation, and what is left of its value: jepsen.independent puts the key before it. */
function keyed(f: string, value: Data, key: Data | undefined): [key: string, value: Data] {
  if (key !== undefined) return [textOf(key), value];
  const [first, second] = Array.isArray(value) && value.length === 2 ? value : [];
  if (first === undefined || second === undefined || (f === 'cas' && !Array.isArray(second)))
    return [f === 'acquire' || f === 'release' ? 'lock' : 'register', value];
  return [textOf(first), second];
}

/** Reads and writes of several registers at one moment: `[[:r x 1] [:w y 2]]`. */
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

/** An operation as Jepsen's logs and its history.txt have it: process, type, function, value, and perhaps an error. */
const LOGGED = /(?:^|\s)(\d+)\s+:(invoke|ok|fail|info)\s+:(\S+)\s+([^\t]*)/;

/** A line of such a log in the notation of history.edn; null if it is about no operation. */
export function loggedIn(text: string): string | null {
  const [, process, type, f, value] = LOGGED.exec(text) ?? [];
  if (process === undefined) return null;
  return `{:process ${process} :type :${type} :f :${f} :value ${value}}`;
}
