import { execute, type KeyValues } from '../../../../spec/log/key-value.ts';
import type { HistoryCommand, HistoryReply } from '../format.ts';

/** Appends to the value of a key. An absent key counts as the empty string. */
export function append(
  state: KeyValues,
  { key, value }: Extract<HistoryCommand, { op: 'append' }>,
): { state: KeyValues; reply: HistoryReply } {
  const [, before = ''] = state.find(([known]) => known === key) ?? [];
  return { state: execute(state, { op: 'set', key, value: before + value }).state, reply: { done: true } };
}
