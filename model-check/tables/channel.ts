import { lowestBit } from '../containers/bits.ts';
import { IntArray } from '../containers/int-array.ts';
import { PairTable } from '../containers/pair-table.ts';
import { Interner } from './interner.ts';

/** Messages of one sender to one recipient, and the steps that receive them. */
export interface Sent {
  readonly sender: number;
  /** By local state of the sender: its *outbox*, a number for the set of these messages; 0 is empty. */
  readonly outboxes: IntArray;
  /** If outboxes are bit sets. By local state of the recipient: the messages known to have no effect there. */
  readonly ignored?: IntArray | undefined;
  /** By local state of the recipient, and outbox without the ignored messages: the list of steps. */
  readonly lists: PairTable;
}

/** Some of the messages of a channel. */
export interface ChannelPart extends Sent {
  /** Adds a message; false if there is no room. */
  add(message: number): boolean;
  /** The outbox of a set of messages. Both here and in `messagesIn` they are in ascending order. */
  outboxOf(sent: readonly number[]): number;
  messagesIn(outbox: number): readonly number[];
  ignore?(local: number, message: number): void;
}

/**
 * The messages of one sender to one recipient. A message stays in the network forever, so most of an outbox is stale.
 * In a bit set the stale messages can be masked out, and one table entry serves all outboxes that differ only in these.
 */
export class Channel {
  /** Messages in a bit set, and bit sets at most: each takes a look-up in every state. Further messages share a part. */
  static bits = 30;
  static bitSets = 4;

  readonly parts: ChannelPart[] = [];
  /** The number of parts that are sources of steps: none before a message is in an outbox. */
  opened = 0;
  private readonly sender: number;

  constructor(sender: number) {
    this.sender = sender;
  }

  /** Adds a message, which none of the sender's `locals` local states has sent. */
  add(message: number, locals: number): void {
    const { parts, sender } = this;
    if (parts.at(-1)?.add(message)) return;
    const part = parts.length < Channel.bitSets ? new BitSetPart(sender) : new InternedPart(sender);
    while (part.outboxes.length < locals) part.outboxes.push(0);
    part.add(message);
    parts.push(part);
  }
}

class BitSetPart implements ChannelPart {
  readonly sender: number;
  readonly outboxes = new IntArray();
  readonly ignored = new IntArray();
  readonly lists = new PairTable();
  private readonly messages: number[] = [];
  private readonly bits = new Map<number, number>();

  constructor(sender: number) {
    this.sender = sender;
  }

  add(message: number): boolean {
    if (this.messages.length === Channel.bits) return false;
    this.bits.set(message, 1 << (this.messages.push(message) - 1));
    return true;
  }

  outboxOf(sent: readonly number[]): number {
    let outbox = 0;
    for (const message of sent) outbox |= this.bits.get(message) ?? 0;
    return outbox;
  }

  messagesIn(outbox: number): readonly number[] {
    const messages: number[] = [];
    for (let left = outbox; left !== 0; left &= left - 1)
      messages.push(this.messages[lowestBit(left)] as number);
    return messages;
  }

  ignore(local: number, message: number): void {
    this.ignored.put(local, this.ignored.get(local) | (this.bits.get(message) ?? 0));
  }
}

class InternedPart implements ChannelPart {
  readonly sender: number;
  readonly outboxes = new IntArray();
  readonly lists = new PairTable();
  private readonly messages = new Set<number>();
  private readonly sets = new Interner<readonly number[]>();

  constructor(sender: number) {
    this.sender = sender;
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
    return this.sets.values[outbox] as readonly number[];
  }
}
