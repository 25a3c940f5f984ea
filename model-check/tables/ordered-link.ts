import type { ReplayLog } from '../gateway/replay-log.ts';
import { canonical } from '../json/canonical.ts';
import { isSameJson } from '../json/equality.ts';
import { linksOf } from '../system/links.ts';
import type {
  Break,
  Crash,
  Envelope,
  Link,
  Local,
  LocalStep,
  Observer,
  Receive,
  System,
} from '../system/system.ts';
import { ObserverTable } from './observers.ts';

/**
 * The effect of a step on an ordered link. A link is modelled as an observer, and this is the label that the
 * observer gives a step.
 */
interface LinkChange<M> {
  /** The number of messages that leave the front of the link. */
  readonly received: number;
  /** The number of messages that are lost from the back of the link. */
  readonly lost: number;
  /** The messages that are appended to the link. */
  readonly queued: readonly M[];
  /** The change in the number of times that the link may still break. */
  readonly breaks: number;
  /** Whether only the sender crashes. */
  readonly orphans?: true;
  /** A message of which one copy leaves an unordered link, because it is received or lost. */
  readonly removed?: M;
  /** The position of the message that an ordered lossy link loses. */
  readonly removedIndex?: number;
}

interface LinkRecord<M> extends Local<number, M> {
  /** Whether the sender has crashed since it sent the messages in transit, which allows a break that is not counted. */
  readonly isOrphaned?: true;
}

const NO_CHANGE: LinkChange<never> = { received: 0, lost: 0, queued: [], breaks: 0 };
const ALL_MESSAGES = Number.MAX_SAFE_INTEGER;

/**
 * An ordered link, modelled as an observer of the steps of its two ends. Its record, the value that it keeps
 * in the global state, has the form of a local state: `sent` holds the messages in transit, and `state` is
 * the number of times that the link may still break.
 *
 * A link with `ordered: false` uses the same tables, and keeps its messages sorted by their canonical JSON.
 */
export class OrderedLink<S, M extends Envelope, E> extends ObserverTable<S, M, E> {
  readonly link: Link;

  /** @param index the position of the link among all observers */
  constructor(link: Link, index: number, replayLog: ReplayLog | null) {
    super(createLinkObserver(link), index, replayLog);
    this.link = link;
  }

  override localOf(record: unknown): Local<S, M> {
    return record as Local<S, M>;
  }

  /** Returns the messages in transit in the record with this id. */
  messagesIn(record: number): readonly M[] {
    return this.localOf(this.records.values[record]).sent;
  }

  /** Returns the id of the record that holds the renamed messages of a record of another link. */
  internRenamed(source: OrderedLink<S, M, E>, record: number, rename: (message: M) => M): number {
    const local = source.localOf(source.records.values[record]);
    return this.internRecord({ ...local, sent: arrangeMessages(this.link, local.sent.map(rename)) });
  }

  /** Returns whether a transition would put more messages into the link than its capacity allows. */
  wouldOverflow(record: number, transition: number): boolean {
    const { capacity } = this.link;
    return (
      capacity !== undefined && this.messagesIn(this.afterTransition(record, transition)).length > capacity
    );
  }
}

/** Returns the messages in transit in the order in which the link stores them. */
function arrangeMessages<M>({ ordered = true }: Link, messages: readonly M[]): readonly M[] {
  return ordered ? messages : messages.toSorted((a, b) => (canonical(a) < canonical(b) ? -1 : 1));
}

/** Returns the number of messages that a break can lose, or 0 if the link cannot break. */
export function countBreakable(record: Local<unknown, unknown>): number {
  const { state: breaks, sent, isOrphaned } = record as LinkRecord<unknown>;
  return breaks > 0 || isOrphaned ? sent.length : 0;
}

/** Returns the distinct messages that can be received next: the first of an ordered link, or else all. */
export function listReceivable<M>({ ordered = true }: Link, messages: readonly M[]): readonly M[] {
  if (ordered) return messages.slice(0, 1);
  return messages.filter((message, index) => index === 0 || !isSameJson(message, messages[index - 1]));
}

function createLinkObserver<S, M extends Envelope, E>(link: Link): Observer<S, M, E> {
  const { from, to, breaks = 0 } = link;
  return {
    name: `${from}->${to}`,
    initial: { state: breaks, sent: [] },
    label: (step) => changeByStep(step, link),
    observe: (record, label) => {
      const { state, sent, isOrphaned } = record as LinkRecord<M>;
      const change = label as LinkChange<M>;
      const remaining = sent.slice(change.received, Math.max(0, sent.length - change.lost));
      const removedIndex =
        change.removedIndex ?? remaining.findIndex((message) => isSameJson(message, change.removed));
      if (removedIndex !== -1) remaining.splice(removedIndex, 1);
      const isBreak = change.lost > 0;
      const hasOnlyOrphans = change.orphans || (isOrphaned && !isBreak && change.queued.length === 0);
      return {
        state: isBreak && isOrphaned ? state : state + change.breaks,
        sent: arrangeMessages(link, [...remaining, ...change.queued]),
        ...(hasOnlyOrphans && remaining.length > 0 && { isOrphaned: true }),
      };
    },
  };
}

/**
 * Returns the effect of a local step on the link from `from` to `to`, or undefined if there is none. `queued`
 * holds the messages that the step sends over ordered links.
 */
function changeByStep<S, M extends Envelope, E>(
  { actor, event, queued = [] }: LocalStep<S, M, E>,
  { from, to, ordered = true }: Link,
): LinkChange<M> | undefined {
  if (actor !== from && actor !== to) return undefined;
  const { type } = event as { type?: unknown };
  if (type === 'crash') return ordered ? changeByCrash(actor, event as Crash, from, to) : undefined;
  if (type === 'break') {
    // A break counts as a step of the sender.
    const { to: brokenTo, lost, dropped, index } = event as unknown as Break;
    if (actor !== from || brokenTo !== to) return undefined;
    if (dropped === undefined) return { ...NO_CHANGE, lost, breaks: -1 };
    return index === undefined
      ? { ...NO_CHANGE, removed: dropped as M }
      : { ...NO_CHANGE, removedIndex: index };
  }
  const isReceived = type === 'receive' && actor === to && (event as Receive<M>).message.from === from;
  const entering = actor === from ? queued.filter((message) => message.to.includes(to)) : [];
  if (!isReceived && entering.length === 0) return undefined;
  if (isReceived && !ordered)
    return { ...NO_CHANGE, removed: (event as Receive<M>).message, queued: entering };
  return { ...NO_CHANGE, received: isReceived ? 1 : 0, queued: entering };
}

/**
 * Returns the effect of one actor's crash on the link (see `Link`). If both ends crash together, only the
 * receiver's local step has an effect, so that the crash is applied once.
 */
function changeByCrash(
  actor: string,
  { actors: group }: Crash,
  from: string,
  to: string,
): LinkChange<never> | undefined {
  const receiverCrashes = group.includes(to);
  if (actor !== (receiverCrashes ? to : from)) return undefined;
  if (!receiverCrashes) return { ...NO_CHANGE, orphans: true };
  // Removing all messages from the front empties the link.
  return { ...NO_CHANGE, received: ALL_MESSAGES, breaks: group.includes(from) ? 0 : 1 };
}

/** Creates the tables for the ordered links of a system. They come first in the list of observers. */
export function createOrderedLinks<S, M extends Envelope, E>(
  system: System<S, M, E>,
  replayLog: ReplayLog | null,
): OrderedLink<S, M, E>[] {
  return linksOf(system).map((link, index) => new OrderedLink<S, M, E>(link, index, replayLog));
}
