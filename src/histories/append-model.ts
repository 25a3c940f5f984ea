import { execute, type KeyValues } from '../../spec/multi-paxos/key-value.ts';
import type { HistoryCommand, HistoryReply } from './format.ts';

/** Executes `append`, which adds to the end of a key's value. An absent key counts as the empty string. */
export function applyAppend(
  state: KeyValues,
  { key, value }: Extract<HistoryCommand, { op: 'append' }>,
): { state: KeyValues; reply: HistoryReply } {
  const [, oldValue = ''] = state.find(([entryKey]) => entryKey === key) ?? [];
  return { state: execute(state, { op: 'set', key, value: oldValue + value }).state, reply: { done: true } };
}
