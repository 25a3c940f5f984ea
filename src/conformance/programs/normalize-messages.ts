import { canonical, type Link } from '../../../model-check/internal.ts';
import { compareSlotProposals } from '../../../spec/multi-paxos/entry.ts';
import { fieldOf } from './field-of.ts';
import type { AnyMessage } from './local-state.ts';

/**
 * Normalizes the messages of one step. Messages with the same content are merged into one message to all
 * their recipients, and the result is sorted. It therefore makes no difference in which order a program
 * iterates over a map, or whether it sends a separate copy to each recipient.
 */
export function normalizeMessages(messages: readonly AnyMessage[]): AnyMessage[] {
  if (messages.length < 2) return [...messages];
  const groups: { readonly message: AnyMessage; readonly to: string[] }[] = [];
  for (const message of messages) {
    // Most steps send one message to several recipients, and then need no canonical text.
    const last = groups.at(-1);
    if (last && hasSameContent(last.message, message)) last.to.push(...message.to);
    else groups.push({ message, to: [...message.to] });
  }
  const merge = (same: typeof groups) => {
    const { message, to } = same[0]!;
    for (let index = 1; index < same.length; index++) to.push(...same[index]!.to);
    return to.length === message.to.length
      ? message
      : ({ ...message, to: sortDistinctNames(to) } as AnyMessage);
  };
  if (groups.length === 1) return [merge(groups)];
  const byContent = Map.groupBy(groups, ({ message }) => canonical({ ...message, to: undefined }));
  return [...byContent.keys()].sort().map((key) => merge(byContent.get(key)!));
}

/** Sorts names, and leaves out repeated ones. Programs usually list them in order, which is much faster to test. */
export const sortDistinctNames = (names: readonly string[]): readonly string[] =>
  names.every((name, index) => index === 0 || names[index - 1]! < name) ? names : [...new Set(names)].sort();

/** Compares two messages, apart from their recipients. Nested objects must also have their keys in the same order. */
export function hasSameContent(first: object, second: object): boolean {
  let unmatched = 0;
  for (const key in first) {
    const field = fieldOf(first, key);
    const other = fieldOf(second, key);
    const isSame =
      field === other ||
      key === 'to' ||
      (typeof field === 'object' && JSON.stringify(field) === JSON.stringify(other));
    if (!isSame) return false;
    unmatched += 1;
  }
  for (const _ in second) unmatched -= 1;
  return unmatched === 0;
}

/**
 * Normalizes the messages of a sender that may have links. A link delivers each copy of a message once, so copies are
 * not merged, and an ordered link also keeps their order.
 */
export function normalizeForLinks(
  messages: readonly AnyMessage[],
  links: readonly Omit<Link, 'from'>[],
): AnyMessage[] {
  if (links.length === 0) return normalizeMessages(messages);
  const recipients = [...new Set(messages.flatMap(({ to }) => to))].sort();
  return recipients.flatMap((recipient) => {
    const own = messages
      .filter(({ to }) => to.includes(recipient))
      .map((message) => ({ ...message, to: [recipient] }));
    const link = links.find(({ to }) => to === recipient);
    if (!link) return normalizeMessages(own);
    return link.ordered === false ? own.sort((a, b) => (canonical(a) < canonical(b) ? -1 : 1)) : own;
  });
}

/**
 * Sorts the accepted proposals in a Multi-Paxos promise by slot, since a program may list them in any order.
 * Any other message is returned unchanged.
 */
export function sortPromiseBySlot(message: AnyMessage): AnyMessage {
  // Only a Multi-Paxos promise has the field `first`, which is the first slot that it covers.
  if (message.type !== 'promise' || !('first' in message)) return message;
  return { ...message, accepted: [...message.accepted].sort(compareSlotProposals) };
}
