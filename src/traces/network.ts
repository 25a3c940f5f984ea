/**
 * Keeps track of the messages sent in a trace, so that the checker can verify that each received one was
 * sent.
 */
import { canonical } from '../../model-check/internal.ts';
import type { ActorId } from '../../spec/index.ts';
import { memoize } from '../support/collections.ts';
import type { TraceLine, TraceMessage } from '../systems/trace-format.ts';
import type { AnyMessage } from './participants.ts';

/** Returns the key that identifies a message: its canonical JSON without the recipients. */
export const toMessageKey = memoize((message: TraceMessage) => canonical({ ...message, to: undefined }));

/**
 * Returns the messages that a line records as sent or as received. A received message must have been sent
 * too.
 */
export const listMessagesInLine = (line: TraceLine): readonly TraceMessage[] => [
  ...('sent' in line ? (line.sent ?? []) : []),
  ...('message' in line ? [line.message] : []),
];

/** A message together with its key, as `toMessageKey` returns it. */
export interface KeyedMessage {
  readonly key: string;
  readonly message: AnyMessage;
}

/** The length up to which a text counts as a single message towards the `--remember` limit. */
const CHARS_PER_WEIGHT_UNIT = 300;

/**
 * Returns the *weight* of a text: how many messages it counts as towards `--remember`, the limit on the
 * messages that are kept in memory. A long text takes the memory of several.
 */
export const memoryWeight = (text: string): number =>
  Math.max(1, Math.ceil(text.length / CHARS_PER_WEIGHT_UNIT));

/**
 * The set of messages sent so far. Receiving a message does not remove it, because messages may be
 * duplicated. When the set exceeds its limit, the oldest messages are forgotten.
 *
 * There may be a hundred thousand messages, so each is stored only as its key and its list of recipients.
 *
 * A network may be an overlay on a parent network. The overlay sees the parent's messages, but never changes
 * the parent. This lets the search for unlogged steps (bridge.ts) try many runs from the same state.
 */
export class Network {
  /** The recipients of each message, by message key, with the oldest message first. */
  private readonly recipientsByKey = new Map<string, readonly ActorId[]>();
  private readonly parent: Network | undefined;
  private readonly maxWeight: number;
  private totalWeight = 0;
  private hasEvicted = false;
  /** Yields the oldest key. A new iterator would walk over the holes of all deleted keys each time. */
  private evictionOrder: Iterator<string, undefined> | undefined;

  /** @param maxWeight the number of messages to remember; fewer are remembered if they are long */
  constructor(maxWeight = Number.POSITIVE_INFINITY, parent?: Network) {
    this.maxWeight = maxWeight;
    this.parent = parent;
  }

  /** Returns the recipients of a message, or undefined if it has not been sent or has been forgotten. */
  recipients(key: string): readonly ActorId[] | undefined {
    return this.recipientsByKey.get(key) ?? this.parent?.recipients(key);
  }

  /** Whether this network or its parent has forgotten any message. */
  get hasForgottenMessages(): boolean {
    return this.hasEvicted || (this.parent?.hasForgottenMessages ?? false);
  }

  /** Adds a message. Returns false if it had already been sent to all of its recipients. */
  add({ key, message }: KeyedMessage): boolean {
    const earlierRecipients = this.recipients(key);
    const recipients = earlierRecipients
      ? [...new Set([...earlierRecipients, ...message.to])].sort()
      : message.to;
    if (earlierRecipients && recipients.length === earlierRecipients.length) return false;

    if (!this.recipientsByKey.has(key)) this.totalWeight += memoryWeight(key);
    this.recipientsByKey.set(key, recipients);

    while (this.totalWeight > this.maxWeight && this.recipientsByKey.size > 1) {
      this.evictionOrder ??= this.recipientsByKey.keys();
      const oldestKey = this.evictionOrder.next().value!;
      this.recipientsByKey.delete(oldestKey);
      this.totalWeight -= memoryWeight(oldestKey);
      this.hasEvicted = true;
    }
    return true;
  }

  /** Yields the messages that have been sent to an actor, newest first. */
  *messagesSentTo(actor: ActorId): Generator<AnyMessage> {
    for (const [key, to] of [...this.recipientsByKey].reverse())
      if (to.includes(actor)) yield { ...JSON.parse(key), to } as AnyMessage;
    if (this.parent) yield* this.parent.messagesSentTo(actor);
  }
}
