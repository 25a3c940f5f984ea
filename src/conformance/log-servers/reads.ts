/** The property `fresh-reads` of Multi-Paxos servers. */
import { previewValue } from '../../support/input-error.ts';
import { listCommandsOfSlot, type ServerView } from './properties.ts';

/**
 * Describes what is wrong with the answer to a read, if anything is. A server may report its decisions in any order, so
 * a slot counts as applied only if no gap precedes it.
 *
 * @param answer the slot up to which the answering server has applied its log
 * @param atRequest the servers just before the read was requested
 */
export function checkAnswer(
  answer: number,
  firstSlot: number,
  servers: readonly string[],
  atRequest: readonly ServerView[],
  now: readonly ServerView[],
): string | undefined {
  const isEmpty = answer < firstSlot;
  if (!isEmpty && !now.some(({ decided }) => answer in decided))
    return `at slot ${answer}, which no server has reported in "decided"`;
  // A command may be decided in two slots.
  const isIncluded = (command: unknown) =>
    now.some(({ decided }) =>
      Object.entries(decided).some(
        ([slot, value]) => Number(slot) <= answer && listCommandsOfSlot(value).includes(command),
      ),
    );
  for (const [index, { decided }] of atRequest.entries())
    for (let slot = Math.max(answer + 1, firstSlot); slot in decided; slot++) {
      const missed = listCommandsOfSlot(decided[slot]).find((command) => !isIncluded(command));
      if (missed !== undefined)
        return `${isEmpty ? 'before any slot' : `at slot ${answer}`}, but ${servers[index]} had applied ${previewValue(missed)} in slot ${slot} before the request`;
    }
  return undefined;
}
