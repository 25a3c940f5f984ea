/** The links of the reference checker: queues that replace the default network between two actors. */

import { getOwn } from '../json/get-own.ts';
import type { Envelope, LocalStep, System } from '../system/system.ts';
import { canonicalText, type ReferenceLink, type ReferenceState } from './state.ts';

type Links<M> = NonNullable<ReferenceState<unknown, M>['links']>;

/** Returns the messages in transit on a link and its remaining breaks, or undefined if there is no such link. */
export const linkOf = <S, M>({ links }: ReferenceState<S, M>, sender: string, receiver: string) =>
  getOwn(links, `${sender}->${receiver}`);

/** Returns the declaration of a link. The links that the shorthand `ordered` stands for have none. */
export const findLink = ({ links }: Pick<System, 'links'>, from: string, to: string) =>
  links === 'ordered' ? undefined : links?.find((link) => link.from === from && link.to === to);

export const isOrdered = (system: Pick<System, 'links'>, from: string, to: string) =>
  findLink(system, from, to)?.ordered ?? true;

export const indexOfMessage = <M>(messages: readonly M[], message: M) =>
  messages.map(canonicalText).indexOf(canonicalText(message));

/** An empty link has no orphans. */
export const toLink = <M>(state: number, sent: readonly M[], isOrphaned = false): ReferenceLink<M> =>
  isOrphaned && sent.length > 0 ? { state, sent, isOrphaned } : { state, sent };

/**
 * Returns the links after a step: the received message leaves its link, then the sent messages are queued.
 */
export function linksAfter<S, M extends Envelope, E>(
  system: System<S, M, E>,
  links: Links<M>,
  { actor, event, queued = [] }: LocalStep<S, M, E>,
): Links<M> {
  const after = { ...links };
  const updateLink = (from: string, to: string, update: (before: readonly M[]) => M[]) => {
    const link = getOwn(after, `${from}->${to}`);
    if (!link) return;
    const sent = update(link.sent);
    if (!isOrdered(system, from, to)) sent.sort((a, b) => (canonicalText(a) < canonicalText(b) ? -1 : 1));
    after[`${from}->${to}`] = toLink(link.state, sent, link.isOrphaned && sent.length < link.sent.length);
  };
  const { type, message } = event as { type?: unknown; message: M };
  if (type === 'receive')
    updateLink(message.from, actor, (sent) => sent.toSpliced(indexOfMessage(sent, message), 1));
  for (const outgoing of queued)
    for (const to of outgoing.to) updateLink(actor, to, (sent) => [...sent, outgoing]);
  return after;
}

/**
 * Returns the links after a group has crashed. Messages in transit to the group are lost, and each link from
 * another actor to the group may break one more time. Messages in transit from the group become orphans.
 */
export function linksAfterCrash<S, M extends Envelope, E>(
  system: System<S, M, E>,
  links: Links<M>,
  group: readonly string[],
): Links<M> {
  const { actors } = system;
  const after = { ...links };
  for (const { name: from } of actors)
    for (const { name: to } of actors) {
      const link = getOwn(links, `${from}->${to}`);
      if (!link || !isOrdered(system, from, to)) continue;
      if (group.includes(to))
        after[`${from}->${to}`] = toLink(link.state + (group.includes(from) ? 0 : 1), []);
      else if (group.includes(from)) after[`${from}->${to}`] = toLink(link.state, link.sent, true);
    }
  return after;
}
