import { canonical, isSameJson, type Link } from '../../../model-check/internal.ts';
import { compareSlotProposals } from '../../../spec/multi-paxos/entry.ts';
import type { AnyMessage } from './local-state.ts';

/**
 * Normalizes the messages of one step. Messages with the same content are merged into one message to all
 * their recipients, and the result is sorted. It therefore makes no difference in which order a program
 * iterates over a map, or whether it sends a separate copy to each recipient.
 */
export function normalizeMessages(messages: readonly AnyMessage[]): AnyMessage[] {
  if (messages.length < 2) return [...messages];
  const groups: { readonly content: object; readonly to: string[] }[] = [];
  for (const { to, ...content } of messages) {
    // Most steps send one message to several recipients, and then need no canonical text.
    const last = groups.at(-1);
    if (last && isSameJson(last.content, content)) last.to.push(...to);
    else groups.push({ content, to: [...to] });
  }
  const merge = ([first, ...others]: typeof groups) => {
    const { content, to } = first!;
    for (const other of others) to.push(...other.to);
    return Object.assign(content, { to: [...new Set(to)].sort() }) as unknown as AnyMessage;
  };
  if (groups.length === 1) return [merge(groups)];
  const byContent = Map.groupBy(groups, ({ content }) => canonical(content));
  return [...byContent.keys()].sort().map((key) => merge(byContent.get(key)!));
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
