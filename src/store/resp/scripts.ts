/**
 * The scripts that lock libraries send. The store does not run Lua: it recognizes these scripts by their text, and executes the command that does the
 * same.
 */
import { createHash } from 'node:crypto';
import type { StoreCommand } from '../../systems/store/commands.ts';
import type { StoreReply } from '../../systems/store/reply.ts';
import { encodeNumber, integer } from './reply.ts';
import type { ReplyContext } from './request.ts';
import { durationOf, millisecondsIn } from './set.ts';
import { keyOf, Refused } from './words.ts';

interface Call {
  readonly key: string;
  /** The arguments: the owner's value, a duration, and for redis-py whether the duration replaces the remaining time. */
  readonly value: string;
  readonly duration: string;
  readonly replaces: string;
  /** The time that is left of the key's lease. */
  readonly rest: ReturnType<ReplyContext['left']>;
}

type Script = (call: Call) => {
  readonly command: StoreCommand;
  readonly encode?: (reply: StoreReply) => string;
};

/** No lease has this number. */
const UNKNOWN_LEASE = { number: 0, left: 0 };
/** The argument for PEXPIRE or EXPIRE. */
const lastsOf = (duration: string, unit: 1 | 1000 = 1) =>
  Math.max(0, millisecondsIn(duration, unit, unit === 1 ? 'pexpire' : 'expire'));

const acquire: Script = ({ key, value, duration }) => ({
  command: { op: 'put', key, value, if: 'absent', lasts: durationOf(duration, 1, 'set') },
});
const release: Script = ({ key, value }) => ({ command: { op: 'remove', key, if: { equals: value } } });
const extend =
  (unit: 1 | 1000): Script =>
  ({ key, value, duration }) => ({
    command: { op: 'lease', key, lasts: lastsOf(duration, unit), if: { equals: value } },
  });

/** The ways to write "compare, and then make this call", as in the documentation of Redis. */
const comparing = (call: string) => [
  `if redis.call("get", KEYS[1]) == ARGV[1] then return ${call} else return 0 end`,
  `if redis.call("get", KEYS[1]) == ARGV[1] then return ${call} end return 0`,
  `if redis.call("get", KEYS[1]) ~= ARGV[1] then return 0 end return ${call}`,
];
const calls: readonly (readonly [string, Script])[] = [
  ['redis.call("del", KEYS[1])', release],
  ['redis.call("unlink", KEYS[1])', release],
  ['redis.call("pexpire", KEYS[1], ARGV[2])', extend(1)],
  ['redis.call("expire", KEYS[1], ARGV[2])', extend(1000)],
];

/** By the SHA-1 of their normalized text. */
const scripts: Readonly<Record<string, Script>> = {
  ...Object.fromEntries(
    calls.flatMap(([call, script]) => comparing(call).map((text) => [sha1(normalized(text)), script])),
  ),
  // redis-py, Lock: release, reacquire, extend.
  '65f18a8c05dab0ed3973f4127afc00f7bdb036a8': release,
  '360b00d6bc0c520bcb6872f3ed66589a8bb72fc7': extend(1),
  '66fe8603e31b9eab3da421e07e0bfb8190a546f9': ({ key, value, duration, replaces, rest = UNKNOWN_LEASE }) => {
    const lease = { key, lasts: lastsOf(duration), if: { equals: value }, leased: true };
    return { command: { op: 'lease', ...lease, ...(replaces === '0' ? { rest } : {}) } };
  },
  // redlock for Node, 4 and 5: acquire, extend, release.
  e91f2355856c64a79d2951dec1827cbe8a5ebba7: acquire,
  '9fecd690e195a22f3ca18b74786be8e88d041269': extend(1),
  '0547584f06b6b14aaa171b91c97d656a9f227c84': release,
  // redsync for Go: release, which distinguishes an absent key from another value. (Its extend is above.)
  '1a65d4bdf6625125dd08de6637e0ef18127aef31': (call) => ({
    ...release(call),
    encode: (reply) => integer(reply === null ? -1 : Number(reply)),
  }),
};

function sha1(text: string): string {
  return createHash('sha1').update(text, 'latin1').digest('hex');
}

/** The text without comments, spaces, parentheses and the differences between quotes and between letter cases. */
function normalized(text: string): string {
  return text
    .replaceAll(/--.*/g, '')
    .replaceAll(/[\s;()]/g, '')
    .replaceAll("'", '"')
    .toLowerCase();
}

const UNKNOWN =
  "ERR this script is not supported: the store runs no Lua, and knows only scripts of common lock libraries; 'DELEX key IFEQ value' releases a lock";

/** The maximum number of loaded scripts: the same script may come in any number of layouts. */
const MOST = 1000;

/** Scripts that clients of this node have loaded, by the SHA-1 of their text. */
export class Scripts {
  private readonly loaded = new Map<string, Script>();

  /** @throws Refused if it is none of the known scripts */
  load(text: string): string {
    const script = scripts[sha1(normalized(text))];
    if (!script) throw new Refused(UNKNOWN);
    const name = sha1(text);
    // A client whose script is gone sends its text again.
    if (this.loaded.size >= MOST) this.loaded.clear();
    this.loaded.set(name, script);
    return name;
  }

  clear(): void {
    this.loaded.clear();
  }

  has(name: string): boolean {
    return this.loaded.has(name.toLowerCase());
  }

  /**
   * The command that does what a loaded script does, and how its reply is written: a number, if not otherwise.
   *
   * @throws Refused for an unknown script, or for other than one key
   */
  call(name: string, [count, key, ...args]: readonly string[], left: ReplyContext['left']) {
    const script = this.loaded.get(name.toLowerCase());
    if (!script) throw new Refused('NOSCRIPT No matching script. Please use EVAL.');
    if (count !== '1' || key === undefined)
      throw new Refused(`ERR a script with ${count} keys: expected a lock of one key`);
    const [value = '', duration = '', replaces = ''] = args;
    return {
      encode: encodeNumber,
      ...script({ key: keyOf(key), value, duration, replaces, rest: left(key) }),
    };
  }
}
