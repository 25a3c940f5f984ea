/**
 * Converts the store's commands and replies to those of the specification's key-value machine, so that the
 * simulation and the tests can record what their clients see as a history.
 */
import type { KeyValueReply } from '../../../spec/multi-paxos/key-value.ts';
import type { HistoryCommand } from '../../../src/histories/format.ts';
import type { StoreCommand } from '../key-value/machine/commands.ts';
import type { StoreReply } from '../key-value/machine/reply.ts';

/**
 * Converts a command of the store to the equivalent command of a history.
 *
 * @param drift the fraction by which a node's clock may run faster than the clock of the history
 * @throws TypeError for commands without an equivalent, such as `del`, `exists` and `size`
 */
export function toHistoryCommand(command: StoreCommand, drift = 0): HistoryCommand {
  switch (command.op) {
    case 'get':
      return command;
    case 'set':
      // With `get`, a `set` returns the old value.
      if (command.get) throw new TypeError('set with get has no equivalent in the specification');
      return command;
    case 'put': {
      // `put` is a `set` with a lease of `lasts` milliseconds. A history cannot express a `put` that returns
      // the old value (`get`), compares with a value, or starts no new lease.
      const { key, value, if: condition, lasts, get } = command;
      if (get || typeof condition === 'object' || typeof lasts !== 'number') break;
      // A node whose clock runs fast may expire the key this early, by the clock of the history.
      const ttl = Math.floor(lasts / (1 + drift));
      return { op: 'set', key, value, ...(condition ? { if: condition } : {}), ttl };
    }
    case 'incr':
      return { op: 'increment', key: command.key, by: 1 };
    case 'add':
      return { op: 'increment', key: command.key, by: Number(command.by) };
    case 'mget':
      // `all` executes several commands atomically.
      return { op: 'all', operations: command.keys.map((key) => ({ op: 'get', key })) };
    case 'mset':
      return { op: 'all', operations: command.pairs.map(([key, value]) => ({ op: 'set', key, value })) };
  }
  throw new TypeError(`${command.op} has no equivalent in the specification`);
}

/**
 * Converts the store's reply to a command to the equivalent reply of the specification's machine.
 *
 * @throws TypeError if the store never gives this reply to this command, or the command has no equivalent
 */
export function toHistoryReply(command: StoreCommand, reply: StoreReply): KeyValueReply {
  const isValue = reply === null || typeof reply === 'string';
  const isDone = typeof reply === 'object' && reply !== null && 'ok' in reply;
  switch (command.op) {
    case 'get':
      if (isValue) return { value: reply };
      break;
    case 'set':
    case 'put':
      // The specification's machine replies to a write with the written value, where the store replies OK.
      if (isDone) return { value: command.value };
      if (reply === null && command.if) return { refused: command.if === 'absent' ? 'exists' : 'absent' };
      break;
    case 'incr':
    case 'add':
      if (typeof reply === 'string') return { value: reply };
      if (typeof reply === 'object' && reply !== null && 'error' in reply) return { refused: 'not a number' };
      break;
    case 'mget':
      if (Array.isArray(reply)) return { values: reply };
      break;
    case 'mset':
      if (isDone) return { values: command.pairs.map(([, value]) => value) };
  }
  throw new TypeError(`${JSON.stringify(reply)} is not a possible reply to ${JSON.stringify(command)}`);
}
