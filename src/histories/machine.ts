/**
 * The sequential model against which histories are checked: a key-value store that executes one command at a
 * time. A key with a TTL has a lease, which is identified by the line number of the write that set the TTL.
 * For such a write the checker adds an `expire` command (expiry.ts), which takes effect only while the key
 * still has that lease.
 */
import { execute, type KeyValues } from '../../spec/multi-paxos/key-value.ts';
import { applyAppend } from './append-model.ts';
import type { HistoryCommand, HistoryReply } from './format.ts';
import { applyLockCommand } from './mutex-model.ts';
import { keysOf } from './operations.ts';

/**
 * Executes a command, and returns the next state and the reply. The model is the specification's key-value
 * machine, extended with appends, locks and leases.
 */
export function applyCommand(
  state: KeyValues,
  command: HistoryCommand,
): { state: KeyValues; reply: HistoryReply } {
  switch (command.op) {
    case 'acquire':
    case 'release':
      return applyLockCommand(state, command);
    case 'expire': {
      const expires = findLease(state, command.key) === command.lease;
      return { state: expires ? state.filter(([key]) => key !== command.key) : state, reply: { done: true } };
    }
    default: {
      const effect = command.op === 'append' ? applyAppend(state, command) : execute(state, command);
      return { ...effect, state: withLease(state, effect.state, command) };
    }
  }
}

/**
 * Returns the lease of a key, or undefined if the key does not expire. The lease is stored as a third element
 * of the pair `[key, value]`, which the type does not show.
 */
export const findLease = (state: KeyValues, key: string) =>
  (state.find(([entryKey]) => entryKey === key) as readonly unknown[] | undefined)?.[2];

/**
 * Returns the state `after` with the lease of the command's key put in: a `set` with a TTL gives the key a
 * new lease, and `increment` and `append` keep the old lease. Any other write drops the lease, since
 * `execute` stores a new pair without it.
 */
function withLease(before: KeyValues, after: KeyValues, command: HistoryCommand): KeyValues {
  // A read or a refused command returns the same state object. The only command without a `key` is a
  // transaction (`all`).
  if (before === after || !('key' in command)) return after;
  const keepsLease = command.op === 'increment' || command.op === 'append';
  const lease =
    command.op === 'set' ? command.lease : keepsLease ? findLease(before, command.key) : undefined;
  if (lease === undefined) return after;
  return after.map((entry) =>
    entry[0] === command.key ? ([...entry, lease] as unknown as typeof entry) : entry,
  );
}

/** Executes a command on the entries of a map, in a time that does not depend on the number of keys. */
export function applyInPlace(entries: Map<string, KeyValues[number]>, command: HistoryCommand): HistoryReply {
  const keys = new Set(keysOf({ command }));
  const { state, reply } = applyCommand(
    [...keys].flatMap((key) => (entries.has(key) ? [entries.get(key)!] : [])),
    command,
  );
  for (const key of keys) entries.delete(key);
  for (const entry of state) entries.set(entry[0], entry);
  return reply;
}
