/** The commands on keys: their requests to the store, and the store's replies in the Redis protocol. */
import type { StoreCommand } from '../../systems/store/commands.ts';
import { isLong } from '../../systems/store/long.ts';
import { encodeLeft, readExpire } from './expiry.ts';
import { bulk, encodeNumber, failure, integer, list, nil, ok } from './reply.ts';
import type { Encode } from './request.ts';
import { conditionOf, durationOf, readSet } from './set.ts';
import { integerOf, keyOf, Refused, wrongArity } from './words.ts';

export interface KeyCommand {
  /** The number of words: exact, or, if negative, a minimum. */
  readonly arity: number;
  readonly flags: readonly string[];
  /** The words that are keys: the first, the last (-1: of all), and the step. */
  readonly keys: readonly [number, number, number];
  readonly read: (words: readonly string[]) => StoreCommand;
  /** Writes the reply, if not as usual. */
  readonly encode?: Encode;
}

const allKeys = (words: readonly string[]) => words.map(keyOf);
const at = (words: readonly string[], place: number) => words[place] as string;

const encodeCount: Encode = (reply) => integer(Number(reply));

/** By name. */
export const keyCommands: Readonly<Record<string, KeyCommand>> = {
  get: command(2, ['readonly', 'fast'], [1, 1, 1], (words) => ({ op: 'get', key: keyOf(at(words, 0)) })),
  set: command(-3, ['write'], [1, 1, 1], readSet),
  setex: command(4, ['write'], [1, 1, 1], (words) => setFor(words, 1000, 'setex')),
  psetex: command(4, ['write'], [1, 1, 1], (words) => setFor(words, 1, 'psetex')),
  setnx: {
    ...command(3, ['write', 'fast'], [1, 1, 1], (words) => readSet([...words, 'NX'])),
    encode: encodeNumber,
  },
  del: command(-2, ['write'], [1, -1, 1], del),
  unlink: command(-2, ['write', 'fast'], [1, -1, 1], del),
  delex: { ...command(-2, ['write', 'fast'], [1, 1, 1], delex), encode: encodeCount },
  delifeq: {
    ...command(3, ['write', 'fast'], [1, 1, 1], ([key = '', equals = '']) => delex([key, 'IFEQ', equals])),
    encode: encodeCount,
  },
  expire: command(-3, ['write', 'fast'], [1, 1, 1], (words) => readExpire(words, 1000, 'expire')),
  pexpire: command(-3, ['write', 'fast'], [1, 1, 1], (words) => readExpire(words, 1, 'pexpire')),
  persist: command(2, ['write', 'fast'], [1, 1, 1], ([key = '']) => ({
    op: 'lease',
    key: keyOf(key),
    lasts: null,
    leased: true,
  })),
  ttl: { ...command(2, ['readonly', 'fast'], [1, 1, 1], leaseOf), encode: encodeLeft(1000) },
  pttl: { ...command(2, ['readonly', 'fast'], [1, 1, 1], leaseOf), encode: encodeLeft(1) },
  exists: command(-2, ['readonly', 'fast'], [1, -1, 1], (words) => ({ op: 'exists', keys: allKeys(words) })),
  incr: command(2, ['write', 'fast'], [1, 1, 1], (words) => ({ op: 'incr', key: keyOf(at(words, 0)) })),
  incrby: command(3, ['write', 'fast'], [1, 1, 1], (words) => add(words, integerOf(at(words, 1)))),
  decr: command(2, ['write', 'fast'], [1, 1, 1], (words) => add(words, -1n)),
  decrby: command(3, ['write', 'fast'], [1, 1, 1], (words) => add(words, -integerOf(at(words, 1)))),
  dbsize: command(1, ['readonly', 'fast'], [0, 0, 0], () => ({ op: 'size' })),
  mget: command(-2, ['readonly', 'fast'], [1, -1, 1], (words) => ({ op: 'mget', keys: allKeys(words) })),
  mset: command(-3, ['write'], [1, -1, 2], mset),
};

function command(
  arity: number,
  flags: readonly string[],
  keys: readonly [number, number, number],
  read: KeyCommand['read'],
): KeyCommand {
  return { arity, flags, keys, read };
}

/** `SETEX key seconds value`, or in milliseconds. */
function setFor(
  [key = '', lasts = '', value = '']: readonly string[],
  unit: 1 | 1000,
  name: string,
): StoreCommand {
  return { op: 'put', key: keyOf(key), value, lasts: durationOf(lasts, unit, name) };
}

function leaseOf([key = '']: readonly string[]): StoreCommand {
  return { op: 'lease-of', key: keyOf(key) };
}

/** `DELEX key [IFEQ value | IFNE value]` */
function delex(words: readonly string[]): StoreCommand {
  const [key = '', option, value] = words;
  if (option === undefined) return del([key]);
  if (value === undefined || words.length > 3) throw wrongArity('delex');
  const condition = conditionOf(option.toUpperCase(), () => value);
  if (typeof condition !== 'object') throw new Refused('ERR syntax error');
  return { op: 'remove', key: keyOf(key), if: condition };
}

function del(words: readonly string[]): StoreCommand {
  return { op: 'del', keys: allKeys(words) };
}

function add(words: readonly string[], by: bigint): StoreCommand {
  if (!isLong(by)) throw new Refused('ERR decrement would overflow');
  return { op: 'add', key: keyOf(at(words, 0)), by: String(by) };
}

function mset(words: readonly string[]): StoreCommand {
  if (words.length % 2 !== 0) throw wrongArity('mset');
  const pairs = Array.from({ length: words.length / 2 }, (_, place): [string, string] => [
    keyOf(at(words, 2 * place)),
    at(words, 2 * place + 1),
  ]);
  return { op: 'mset', pairs };
}

/** Whether a request has the right number of words for its command. */
export function fits(arity: number, words: number): boolean {
  return arity < 0 ? words >= -arity : words === arity;
}

/** The usual reply in the Redis protocol. */
export const encodeReply: Encode = (reply, { command: { op }, protocol }) => {
  if (reply === null) return nil(protocol);
  if (typeof reply === 'number') return integer(reply);
  if (typeof reply === 'string') return op === 'incr' || op === 'add' ? integer(reply) : bulk(reply);
  if (Array.isArray(reply)) return list(reply.map((value) => (value === null ? nil(protocol) : bulk(value))));
  return 'error' in reply ? failure(reply.error) : ok;
};
