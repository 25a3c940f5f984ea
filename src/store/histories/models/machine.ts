import { execute, type KeyValues } from '../../../../spec/log/key-value.ts';
import type { HistoryCommand, HistoryReply } from '../format.ts';
import { append } from './append.ts';
import { mutex } from './mutex.ts';

/** Executes a command: as the specification's key-value machine does, plus appends, locks and leases. */
export function apply(state: KeyValues, command: HistoryCommand): { state: KeyValues; reply: HistoryReply } {
  switch (command.op) {
    case 'acquire':
    case 'release':
      return mutex(state, command);
    case 'expire': {
      const expires = leaseIn(state, command.key) === command.lease;
      return { state: expires ? state.filter(([key]) => key !== command.key) : state, reply: { done: true } };
    }
    default: {
      const effect = command.op === 'append' ? append(state, command) : execute(state, command);
      return { ...effect, state: withLease(state, effect.state, command) };
    }
  }
}

/** The entry of an expiring key has a third element, its lease: the line of the write that set the expiry. */
const leaseIn = (state: KeyValues, key: string) =>
  (state.find(([known]) => known === key) as readonly unknown[] | undefined)?.[2];

/** The state after a command, with the lease of its key: `set` gives a new one, `increment` and `append` keep the old one. */
function withLease(before: KeyValues, after: KeyValues, command: HistoryCommand): KeyValues {
  if (before === after || !('key' in command)) return after;
  const keeps = command.op === 'increment' || command.op === 'append';
  const lease = command.op === 'set' ? command.lease : keeps ? leaseIn(before, command.key) : undefined;
  if (lease === undefined) return after;
  return after.map((entry) =>
    entry[0] === command.key ? ([...entry, lease] as unknown as typeof entry) : entry,
  );
}
