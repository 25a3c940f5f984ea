import { lowestBit } from '../containers/bits.ts';
import { IntArray } from '../containers/int-array.ts';
import { PairTable } from '../containers/pair-table.ts';
import { Interner } from './interner.ts';
import type { Tuning } from './tuning.ts';

/** The tables for delivering messages from one sender to one recipient. */
export interface DeliveryTables {
  /** The index of the sending actor. */
  readonly sender: number;
  /**
   * The outbox, indexed by the id of the sender's local state. An *outbox* is an integer that stands for the
   * set of messages that the sender has sent to the recipient. The empty set is 0.
   */
  readonly outboxes: IntArray;
  /**
   * The bit set of the messages that are known to have no effect, indexed by the recipient's local state.
   * Present only if outboxes are bit sets.
   */
  readonly ignored?: IntArray | undefined;
  /**
   * The offset in `Tabulation.lists` of the list of transitions that deliver a message, keyed by the
   * recipient's local state and by the outbox without its ignored messages.
   */
  readonly lists: PairTable;
}

/**
 * A subset of the messages from one sender to one recipient (see `Channel`), with its own outboxes. Messages
 * are given by their ids.
 */
export interface ChannelPart extends DeliveryTables {
  /** Adds a message. Returns false if the part is full. */
  add(message: number): boolean;
  /**
   * Returns the outbox for those of the `sent` messages that belong to this part. `sent` must be in ascending
   * order.
   */
  outboxOf(sent: readonly number[]): number;
  /** Returns the messages of an outbox, in ascending order. */
  messagesIn(outbox: number): readonly number[];
  /** Records that a message has no effect in a local state of the recipient. */
  ignore?(localId: number, message: number): void;
}

/**
 * A *channel* holds the messages from one sender to one recipient on the unordered network.
 *
 * A message stays in the network forever, so most messages in an outbox are stale for the recipient:
 * receiving them has no effect. If the outbox is a bit set, the stale messages can be masked out, and one
 * table entry serves all outboxes that differ only in stale messages. A bit set has limited room, so a
 * channel is split into parts: first some bit sets, then one part for all remaining messages, whose outboxes
 * are ids of interned sets.
 */
export class Channel {
  readonly parts: ChannelPart[] = [];
  /** The number of parts that have become step sources. It is 0 until some outbox contains a message. */
  openedPartCount = 0;
  private readonly sender: number;
  private readonly tuning: Tuning;

  constructor(sender: number, tuning: Tuning) {
    this.sender = sender;
    this.tuning = tuning;
  }

  /** Adds a new message, which the sender has not sent in any of its `localCount` existing local states. */
  add(message: number, localCount: number): void {
    const { parts, sender, tuning } = this;
    if (parts.at(-1)?.add(message)) return;
    const part =
      parts.length < tuning.maxChannelBitSets
        ? new BitSetPart(sender, tuning.maxBitSetMessages)
        : new InternedPart(sender);
    // The new part has an empty outbox in every existing local state.
    while (part.outboxes.length < localCount) part.outboxes.push(0);
    part.add(message);
    parts.push(part);
  }
}

/** A part whose outboxes are bit sets, with one bit for each message. */
class BitSetPart implements ChannelPart {
  readonly sender: number;
  readonly outboxes = new IntArray();
  readonly ignored = new IntArray();
  readonly lists = new PairTable();
  private readonly messageByBit: number[] = [];
  private readonly maskByMessage = new Map<number, number>();
  private readonly maxMessages: number;

  constructor(sender: number, maxMessages: number) {
    this.sender = sender;
    this.maxMessages = maxMessages;
  }

  add(message: number): boolean {
    if (this.messageByBit.length === this.maxMessages) return false;
    // `push` returns the new length, so the message gets the next free bit.
    this.maskByMessage.set(message, 1 << (this.messageByBit.push(message) - 1));
    return true;
  }

  outboxOf(sent: readonly number[]): number {
    let outbox = 0;
    for (const message of sent) outbox |= this.maskByMessage.get(message) ?? 0;
    return outbox;
  }

  messagesIn(outbox: number): readonly number[] {
    const messages: number[] = [];
    // `remaining &= remaining - 1` clears the lowest set bit.
    for (let remaining = outbox; remaining !== 0; remaining &= remaining - 1)
      messages.push(this.messageByBit[lowestBit(remaining)]!);
    return messages;
  }

  ignore(localId: number, message: number): void {
    this.ignored.put(localId, this.ignored.get(localId) | (this.maskByMessage.get(message) ?? 0));
  }
}

/** A part of unlimited size whose outboxes are ids of interned sets. It cannot mask out stale messages. */
class InternedPart implements ChannelPart {
  readonly sender: number;
  readonly outboxes = new IntArray();
  readonly lists = new PairTable();
  private readonly messages = new Set<number>();
  private readonly sets = new Interner<readonly number[]>();

  constructor(sender: number) {
    this.sender = sender;
    // Reserve id 0 for the empty outbox.
    this.sets.id([]);
  }

  add(message: number): boolean {
    this.messages.add(message);
    return true;
  }

  outboxOf(sent: readonly number[]): number {
    return this.sets.id(sent.filter((message) => this.messages.has(message)));
  }

  messagesIn(outbox: number): readonly number[] {
    return this.sets.values[outbox]!;
  }
}
