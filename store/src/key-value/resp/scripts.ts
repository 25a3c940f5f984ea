/**
 * Emulates the Lua scripts that lock libraries send with EVAL. The store does not run Lua. It recognizes each
 * of these scripts by its text, and executes the equivalent store command. store/docs/locks.md lists the libraries.
 *
 * Of the store commands, `put` sets a key with a lease, `lease` replaces a key's lease, and `remove` deletes
 * a key. `lasts` is a duration in milliseconds, and `leased: true` requires that the key already has a lease.
 */

import { createHash } from 'node:crypto';
import { invalidExpireTime, Refused } from './errors.ts';
import { encodeError, encodeInteger, encodeReplyAsInteger } from './reply.ts';
import type { Translation } from './request.ts';
import { parseMilliseconds, parsePositiveMilliseconds } from './set.ts';
import { validateKey } from './words.ts';

/** What a script needs to know from the node. */
export interface ScriptContext {
  /** Returns the number of a key's lease and its milliseconds left by this node's clock, if the node knows a lease. */
  readonly remainingLease: (key: string) => { readonly number: number; readonly left: number } | undefined;
}

/** The arguments with which a client calls a lock script. */
interface ScriptArguments {
  /** KEYS[1], the key of the lock. */
  readonly key: string;
  /** ARGV[1], the random value that identifies the lock's owner. */
  readonly value: string | undefined;
  /** ARGV[2], the duration of the lease, or the empty string if the argument is missing. */
  readonly duration: string;
  /**
   * ARGV[3], used only by redis-py: '0' adds the duration to the remaining time, and anything else replaces
   * that time.
   */
  readonly replaceTtl: string | undefined;
}

/** The emulation of one script. It translates a call of the script into a store command. */
type Script = (call: ScriptArguments, context: ScriptContext) => Translation;

/**
 * Stands in for a lease that this node does not know. Lease numbers start at 1, so the store sees a mismatch
 * and adds the full duration of the key's actual lease.
 */
const UNKNOWN_LEASE = { number: 0, left: 0 };

/** Parses the argument of PEXPIRE or EXPIRE into milliseconds. A negative duration becomes 0. */
const parseTtl = (duration: string, msPerUnit: 1 | 1000 = 1): number =>
  Math.max(0, parseMilliseconds(duration, msPerUnit, msPerUnit === 1 ? 'pexpire' : 'expire'));

/**
 * Wraps a script that acts only if the key has the owner's value, so that invalid arguments behave as in Lua.
 * A missing owner value matches nothing, not even the empty string. Any other invalid argument causes an
 * error only if the comparison succeeds. With either kind of invalid argument the store only reads the key.
 */
function ifOwner(
  action: (call: ScriptArguments & { value: string }, context: ScriptContext) => Translation,
): Script {
  return (call, context) => {
    const { key, value } = call;
    if (value === undefined) return { command: { op: 'get', key }, encode: () => encodeInteger(0) };
    try {
      return action({ ...call, value }, context);
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      return {
        command: { op: 'get', key },
        encode: (reply) => (reply === value ? encodeError(error.message) : encodeInteger(0)),
      };
    }
  };
}

/** Takes a lock that is free, like `SET key value NX PX duration`. */
const acquireScript: Script = ({ key, value, duration }) => {
  if (value === undefined) throw new Refused('ERR the script needs a value and a duration');
  return {
    command: {
      op: 'put',
      key,
      value,
      if: 'absent',
      lasts: parsePositiveMilliseconds(duration, /* msPerUnit */ 1, 'set'),
    },
  };
};

/** Deletes a lock if the caller owns it. */
const releaseScript = ifOwner(({ key, value }) => ({
  command: { op: 'remove', key, if: { equals: value } },
}));

/** Creates a script that gives a lock a new lease if the caller owns the lock. */
const createRenewScript = (msPerUnit: 1 | 1000): Script =>
  ifOwner(({ key, value, duration }) => ({
    command: { op: 'lease', key, lasts: parseTtl(duration, msPerUnit), if: { equals: value } },
  }));

/**
 * Emulates redis-py's `extend`, which replaces the remaining time of the caller's lock, or adds to that time.
 */
const extendScript = ifOwner(({ key, value, duration, replaceTtl }, { remainingLease }) => {
  const lasts = parseTtl(duration);
  const lease = { op: 'lease', key, lasts, if: { equals: value }, leased: true } as const;
  if (replaceTtl !== '0') return { command: lease };
  // `rest` identifies the key's current lease and its time left, to which the store adds `lasts`.
  const rest = remainingLease(key) ?? UNKNOWN_LEASE;
  if (!Number.isSafeInteger(lasts + rest.left)) throw invalidExpireTime('pexpire');
  return { command: { op: 'extend', key, equals: value, lasts, rest } };
});

/**
 * Returns the usual ways to write a Lua script that compares the lock's value and then makes `luaCall`. The
 * first is the script from the Redis documentation.
 */
const createComparisonScripts = (luaCall: string) => [
  `if redis.call("get", KEYS[1]) == ARGV[1] then return ${luaCall} else return 0 end`,
  `if redis.call("get", KEYS[1]) == ARGV[1] then return ${luaCall} end return 0`,
  `if redis.call("get", KEYS[1]) ~= ARGV[1] then return 0 end return ${luaCall}`,
];

/** The Lua calls that may follow the comparison, each with its emulation. */
const guardedCalls: readonly (readonly [string, Script])[] = [
  ['redis.call("del", KEYS[1])', releaseScript],
  ['redis.call("unlink", KEYS[1])', releaseScript],
  ['redis.call("pexpire", KEYS[1], ARGV[2])', createRenewScript(/* msPerUnit */ 1)],
  ['redis.call("expire", KEYS[1], ARGV[2])', createRenewScript(/* msPerUnit */ 1000)],
];

/** The emulation of each supported script, indexed by the SHA-1 of the script's normalized text. */
const knownScripts: Readonly<Record<string, Script>> = {
  ...Object.fromEntries(
    guardedCalls.flatMap(([luaCall, script]) =>
      createComparisonScripts(luaCall).map((text) => [sha1(normalizeScript(text)), script]),
    ),
  ),
  // redis-py, Lock: release, reacquire, extend.
  '65f18a8c05dab0ed3973f4127afc00f7bdb036a8': releaseScript,
  '360b00d6bc0c520bcb6872f3ed66589a8bb72fc7': createRenewScript(/* msPerUnit */ 1),
  '66fe8603e31b9eab3da421e07e0bfb8190a546f9': extendScript,
  // redis-semaphore, Mutex: refresh, release.
  f8cae3acd1af962f79b661ccf47a80755a065c43: createRenewScript(/* msPerUnit */ 1),
  '8ad16597e6f0a5d38a35385a80b3f0077572702a': releaseScript,
  // redlock for Node, 4 and 5: acquire, extend, release.
  e91f2355856c64a79d2951dec1827cbe8a5ebba7: acquireScript,
  '9fecd690e195a22f3ca18b74786be8e88d041269': createRenewScript(/* msPerUnit */ 1),
  '0547584f06b6b14aaa171b91c97d656a9f227c84': releaseScript,
  // redsync for Go: release, which replies -1 for an absent key and 0 for another owner. Its script for
  // extending is one of the comparison scripts above.
  '1a65d4bdf6625125dd08de6637e0ef18127aef31': (call, context) => ({
    ...releaseScript(call, context),
    // `remove` replies null for an absent key, 1 if it has removed the key, and otherwise 0.
    encode: (reply) => encodeInteger(reply === null ? -1 : Number(reply === 1)),
  }),
};

function sha1(text: string): string {
  return createHash('sha1').update(text, 'latin1').digest('hex');
}

/**
 * Removes comments, whitespace, semicolons and parentheses, and unifies quotes and letter case, so that a
 * script is recognized however it is formatted.
 */
function normalizeScript(text: string): string {
  return text
    .replaceAll(/--.*/g, '')
    .replaceAll(/[\s;()]/g, '')
    .replaceAll("'", '"')
    .toLowerCase();
}

/**
 * Bounds the script cache. Few scripts are supported, but each of them can be formatted in any number of
 * ways.
 */
const MAX_LOADED_SCRIPTS = 1000;

/**
 * The scripts that the clients of this node have loaded, by the SHA-1 of their exact text, which EVALSHA
 * sends.
 */
export class ScriptCache {
  private readonly loaded = new Map<string, Script>();

  /**
   * Loads a script and returns its SHA-1.
   *
   * @throws Refused if the script is not supported
   */
  load(text: string): string {
    const script = knownScripts[sha1(normalizeScript(text))];
    if (!script)
      throw new Refused(
        "ERR this script is not supported: the store runs no Lua, and knows only scripts of common lock libraries; 'DELEX key IFEQ value' releases a lock",
      );
    const digest = sha1(text);
    // Dropping scripts is harmless: a client that gets NOSCRIPT sends the text again.
    if (this.loaded.size >= MAX_LOADED_SCRIPTS) this.loaded.clear();
    this.loaded.set(digest, script);
    return digest;
  }

  clear(): void {
    this.loaded.clear();
  }

  has(digest: string): boolean {
    return this.loaded.has(digest.toLowerCase());
  }

  /**
   * Translates a call of a loaded script into a store command. The second parameter holds the words
   * `numkeys key arg ...` of EVALSHA. The reply is an integer, unless the script has its own encoder.
   *
   * @throws Refused if the script is not loaded, or if the call does not have exactly one key
   */
  translateCall(
    digest: string,
    [count = '', key, ...args]: readonly string[],
    context: ScriptContext,
  ): Translation {
    const script = this.loaded.get(digest.toLowerCase());
    if (!script) throw new Refused('NOSCRIPT No matching script. Please use EVAL.');
    if (count !== '1' || key === undefined)
      throw new Refused(`ERR a script with ${count} keys: expected a lock of one key`);
    const [value, duration = '', replaceTtlArgument] = args;
    const { command, encode = encodeReplyAsInteger } = script(
      { key: validateKey(key), value, duration, replaceTtl: replaceTtlArgument },
      context,
    );
    return { command, encode };
  }
}
