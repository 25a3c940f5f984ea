/**
 * The Redis commands that work on keys. This file translates each of them into a command of the store
 * (store/src/key-value/machine/commands.ts), and encodes the store's reply in the Redis protocol. The commands that
 * concern the connection or the server are in session.ts.
 *
 * A request is a list of *words*: the command's name and its arguments.
 */

import type { StoreCommand } from '../machine/commands.ts';
import { isInt64 } from '../machine/int64.ts';
import type { StoreReply } from '../machine/reply.ts';
import { Refused, syntaxError, wrongArity } from './errors.ts';
import { createTtlEncoder, parseExpire } from './expiry.ts';
import {
  ENCODED_OK,
  encodeArray,
  encodeBulkString,
  encodeInteger,
  encodeNull,
  encodeReplyAsInteger,
  type RespVersion,
} from './reply.ts';
import type { ReplyEncoder, Translation } from './request.ts';
import { parseScan } from './scan.ts';
import { parseCondition, parsePositiveMilliseconds, parseSet } from './set.ts';
import { parseIntegerArgument, validateKey } from './words.ts';

/**
 * A Redis command on keys. `arity`, `flags` and `keys` have the meaning that they have in the reply to
 * COMMAND.
 */
export interface KeyCommand {
  /**
   * The number of words in a request, including the command's name. A negative arity -n means at least n
   * words.
   */
  readonly arity: number;
  readonly flags: readonly string[];
  /**
   * The positions of the keys in a request, where the command's name is at 0. A `last` of -1 stands for the
   * last word.
   */
  readonly keys: readonly [first: number, last: number, step: number];
  /** Translates the arguments of a request. Throws `Refused` if they are invalid. */
  readonly parse: (args: readonly string[]) => Translation;
}

// The layouts of the keys in a request. See `KeyCommand.keys`.
const NO_KEYS = [0, 0, 0] as const;
const ONE_KEY = [1, 1, 1] as const;
const ALL_KEYS = [1, -1, 1] as const;
const KEY_VALUE_PAIRS = [1, -1, 2] as const;

const validateKeys = (args: readonly string[]) => args.map(validateKey);

/** Encodes the number of removed keys. The store replies null for an absent key, which becomes 0. */
const encodeCount: ReplyEncoder = (reply) => encodeInteger(Number(reply));

/**
 * The commands on keys, indexed by their lowercase names. The first argument of `defineCommand` is the arity,
 * and an argument of 1000 or 1 gives the milliseconds per unit of the command's duration.
 */
export const keyCommands: Readonly<Record<string, KeyCommand>> = {
  get: defineCommand(2, ['readonly', 'fast'], ONE_KEY, ([key = '']) => ({
    op: 'get',
    key: validateKey(key),
  })),
  set: defineCommand(-3, ['write'], ONE_KEY, parseSet),
  setex: defineCommand(4, ['write'], ONE_KEY, (args) => parseSetWithTtl(args, 1000, 'setex')),
  psetex: defineCommand(4, ['write'], ONE_KEY, (args) => parseSetWithTtl(args, 1, 'psetex')),
  setnx: defineCommand(
    3,
    ['write', 'fast'],
    ONE_KEY,
    (args) => parseSet([...args, 'NX']),
    encodeReplyAsInteger,
  ),
  del: defineCommand(-2, ['write'], ALL_KEYS, parseDel),
  unlink: defineCommand(-2, ['write', 'fast'], ALL_KEYS, parseDel),
  delex: defineCommand(-2, ['write', 'fast'], ONE_KEY, parseDelEx, encodeCount),
  delifeq: defineCommand(3, ['write', 'fast'], ONE_KEY, parseDelIfEq, encodeCount),
  expire: defineCommand(-3, ['write', 'fast'], ONE_KEY, (args) => parseExpire(args, 1000, 'expire')),
  pexpire: defineCommand(-3, ['write', 'fast'], ONE_KEY, (args) => parseExpire(args, 1, 'pexpire')),
  persist: defineCommand(2, ['write', 'fast'], ONE_KEY, ([key = '']) => ({
    op: 'lease',
    key: validateKey(key),
    lasts: null,
    leased: true,
  })),
  ttl: defineCommand(2, ['readonly', 'fast'], ONE_KEY, parseTtlQuery, createTtlEncoder(1000)),
  pttl: defineCommand(2, ['readonly', 'fast'], ONE_KEY, parseTtlQuery, createTtlEncoder(1)),
  exists: defineCommand(-2, ['readonly', 'fast'], ALL_KEYS, (args) => ({
    op: 'exists',
    keys: validateKeys(args),
  })),
  incr: defineCommand(2, ['write', 'fast'], ONE_KEY, ([key = '']) => ({ op: 'incr', key: validateKey(key) })),
  incrby: defineCommand(3, ['write', 'fast'], ONE_KEY, ([key = '', by = '']) =>
    createAddCommand(key, parseIntegerArgument(by)),
  ),
  decr: defineCommand(2, ['write', 'fast'], ONE_KEY, ([key = '']) => createAddCommand(key, -1n)),
  decrby: defineCommand(3, ['write', 'fast'], ONE_KEY, ([key = '', by = '']) =>
    createAddCommand(key, -parseIntegerArgument(by)),
  ),
  dbsize: defineCommand(1, ['readonly', 'fast'], NO_KEYS, () => ({ op: 'size' })),
  scan: { arity: -2, flags: ['readonly'], keys: NO_KEYS, parse: parseScan },
  mget: defineCommand(-2, ['readonly', 'fast'], ALL_KEYS, (args) => ({
    op: 'mget',
    keys: validateKeys(args),
  })),
  mset: defineCommand(-3, ['write'], KEY_VALUE_PAIRS, parseMset),
};

function defineCommand(
  arity: number,
  flags: readonly string[],
  keys: readonly [number, number, number],
  parseArgs: (args: readonly string[]) => StoreCommand,
  encode?: ReplyEncoder,
): KeyCommand {
  return { arity, flags, keys, parse: (args) => ({ command: parseArgs(args), encode }) };
}

/** Parses `SETEX key seconds value` or `PSETEX key milliseconds value`. */
function parseSetWithTtl(
  [key = '', ttl = '', value = '']: readonly string[],
  msPerUnit: 1 | 1000,
  commandName: string,
): StoreCommand {
  return {
    op: 'put',
    key: validateKey(key),
    value,
    lasts: parsePositiveMilliseconds(ttl, msPerUnit, commandName),
  };
}

function parseTtlQuery([key = '']: readonly string[]): StoreCommand {
  return { op: 'lease-of', key: validateKey(key) };
}

/** Parses `DELEX key [IFEQ value | IFNE value]`. */
function parseDelEx(args: readonly string[]): StoreCommand {
  const [key = '', option, value] = args;
  if (option === undefined) return parseDel([key]);
  if (value === undefined || args.length > 3) throw wrongArity('delex');
  const condition = parseCondition(option.toUpperCase(), () => value);
  // NX and XX are conditions of SET only.
  if (typeof condition !== 'object') throw syntaxError();
  return { op: 'remove', key: validateKey(key), if: condition };
}

function parseDelIfEq([key = '', equals = '']: readonly string[]): StoreCommand {
  return { op: 'remove', key: validateKey(key), if: { equals } };
}

function parseDel(args: readonly string[]): StoreCommand {
  return { op: 'del', keys: validateKeys(args) };
}

function createAddCommand(key: string, by: bigint): StoreCommand {
  // Only DECRBY can get here with a value out of range: the negation of -2^63 does not fit into 64 bits.
  if (!isInt64(by)) throw new Refused('ERR decrement would overflow');
  return { op: 'add', key: validateKey(key), by: String(by) };
}

function parseMset(args: readonly string[]): StoreCommand {
  if (args.length % 2 !== 0) throw wrongArity('mset');
  const pairs: [string, string][] = [];
  for (let index = 0; index < args.length; index += 2)
    pairs.push([validateKey(args[index]!), args[index + 1]!]);
  return { op: 'mset', pairs };
}

/** Returns whether a request has the right number of words for its command. See `KeyCommand.arity`. */
export function matchesArity(arity: number, wordCount: number): boolean {
  return arity < 0 ? wordCount >= -arity : wordCount === arity;
}

/** Encodes a reply of the store in the Redis protocol, for all commands that have no encoder of their own. */
export function encodeReply(reply: StoreReply, { op }: StoreCommand, protocol: RespVersion): string {
  if (reply === null) return encodeNull(protocol);
  if (typeof reply === 'number') return encodeInteger(reply);
  // The store returns a counter as text, but Redis clients expect an integer.
  if (typeof reply === 'string')
    return op === 'incr' || op === 'add' ? encodeInteger(reply) : encodeBulkString(reply);
  if (Array.isArray(reply))
    return encodeArray(
      reply.map((value) => (value === null ? encodeNull(protocol) : encodeBulkString(value))),
    );
  return ENCODED_OK;
}
