import { execute, type KeyValues } from '../../spec/multi-paxos/key-value.ts';
import type { HistoryCommand, HistoryReply } from './format.ts';

/**
 * Executes `acquire` or `release`. A lock is modelled as a key that is present while the lock is held. Any
 * client may release it. Acquiring a held lock, or releasing a free lock, is refused.
 */
export function applyLockCommand(
  state: KeyValues,
  { op, key }: Extract<HistoryCommand, { op: 'acquire' | 'release' }>,
): { state: KeyValues; reply: HistoryReply } {
  const isHeld = state.some(([entryKey]) => entryKey === key);
  if (isHeld === (op === 'acquire')) return { state, reply: { refused: isHeld ? 'held' : 'not held' } };
  const change = isHeld ? ({ op: 'delete', key } as const) : ({ op: 'set', key, value: 'held' } as const);
  return { state: execute(state, change).state, reply: { done: true } };
}
