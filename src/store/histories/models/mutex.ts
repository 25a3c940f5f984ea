import { execute, type KeyValues } from '../../../../spec/log/key-value.ts';
import type { HistoryCommand, HistoryReply } from '../format.ts';

/** A lock is a key that is present while somebody holds it. Any client may release it. */
export function mutex(
  state: KeyValues,
  { op, key }: Extract<HistoryCommand, { op: 'acquire' | 'release' }>,
): { state: KeyValues; reply: HistoryReply } {
  const isHeld = state.some(([known]) => known === key);
  if (isHeld === (op === 'acquire')) return { state, reply: { refused: isHeld ? 'held' : 'not held' } };
  const change = isHeld ? ({ op: 'delete', key } as const) : ({ op: 'set', key, value: 'held' } as const);
  return { state: execute(state, change).state, reply: { done: true } };
}
