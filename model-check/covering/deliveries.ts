/** The messages of the default network as bit sets, and what receiving each message does in each local state. */

import { lowestBit } from '../containers/bits.ts';
import { IntArray } from '../containers/int-array.ts';
import { canonical } from '../json/canonical.ts';
import type { Envelope } from '../system/system.ts';
import type { Tabulation } from '../tables/tabulation.ts';

/** One saturation may add this many words, or about 8,000 messages. No limit or signal can interrupt a saturation. */
const MAX_NEW_WORDS = 256;
/** The limit on the JSON of those messages, which may get longer with each retry. */
const MAX_NEW_CHARS = 1 << 22;

/** The steps that only send keep producing new messages, so the network may never be saturated. */
export class EndlessSaturation extends Error {}

/** The messages to one actor. Each has a *position*, which is its index in `messages`. */
interface Inbox {
  readonly messages: number[];
  /** For every 32 positions, the index of their word in a network. */
  readonly words: number[];
  readonly effectsByLocal: (LocalEffects | undefined)[];
}

/** What the messages of an inbox do in one local state. The first three members are bit sets of positions. */
interface LocalEffects {
  readonly tabulated: number[];
  /** The messages that have a transition in `sending`. */
  readonly sends: number[];
  /** The messages that have a transition in `changing`. */
  readonly changes: number[];
  /** The transitions that only send, indexed by position. */
  readonly sending: number[][];
  /** The transitions that may change the core, indexed by position. */
  readonly changing: number[][];
}

/**
 * A *network* is a set of pairs of a message and one of its recipients, as an array of 32-bit words. Each word belongs
 * to one recipient. Networks get longer as new messages appear, and the missing words of an earlier network count as 0.
 */
export class Deliveries<S, M extends Envelope, E> {
  /** The number of words in a new network. */
  wordCount = 0;
  /** The network that the methods read and extend. It is replaced when it runs out of words. */
  network = new Int32Array(16);
  private readonly tabulation: Tabulation<S, M, E>;
  private readonly onlySends: (transition: number) => boolean;
  private readonly inboxes: readonly Inbox[];
  /** The bits of each message, one for each recipient, indexed by message id. */
  private readonly bitsByMessage: (readonly number[] | undefined)[] = [];
  /** For each transition, the number of bits that it sets, followed by these bits. */
  private readonly sentBits = new IntArray();
  private readonly sentBitOffsets = new IntArray();
  /** The messages of `network` that `saturate` has already delivered. */
  private delivered = new Int32Array(16);
  private messageChars = 0;

  /** @param onlySends returns whether a transition leaves every core as it is */
  constructor(tabulation: Tabulation<S, M, E>, onlySends: (transition: number) => boolean) {
    this.tabulation = tabulation;
    this.onlySends = onlySends;
    this.inboxes = tabulation.actors.map(() => ({ messages: [], words: [], effectsByLocal: [] }));
  }

  /** Adds the messages of a transition to `network`, and returns whether any of them is new there. */
  send(transition: number): boolean {
    const offset = this.sentBitOffsets.get(transition) || this.listSentBits(transition);
    const { network } = this;
    const { data } = this.sentBits;
    let added = 0;
    for (let index = offset + data[offset - 1]! - 1; index >= offset; index--) {
      const bit = data[index]!;
      added |= ~network[bit >>> 5]! & (1 << bit);
      network[bit >>> 5]! |= 1 << bit;
    }
    return added !== 0;
  }

  /**
   * Takes every delivery that only sends, until `network` no longer grows. Also tabulates all other deliveries.
   *
   * @param onSend receives each transition that adds a message
   */
  saturate(locals: Int32Array, onSend?: (transition: number) => void): void {
    this.delivered.fill(0);
    const maxWords = this.wordCount + MAX_NEW_WORDS;
    const maxChars = this.messageChars + MAX_NEW_CHARS;
    for (let hasGrown = true; hasGrown;) {
      hasGrown = false;
      for (let actor = 0; actor < this.inboxes.length; actor++) {
        const local = locals[actor]!;
        const { words } = this.inboxes[actor]!;
        const effects = this.effectsIn(actor, local);
        for (let index = 0; index < words.length; index++) {
          const word = words[index]!;
          const fresh = this.network[word]! & ~this.delivered[word]!;
          if (fresh === 0) continue;
          if (this.wordCount > maxWords || this.messageChars > maxChars) throw new EndlessSaturation();
          this.delivered[word]! |= fresh;
          const unknown = fresh & ~(effects.tabulated[index] ?? 0);
          if (unknown !== 0) this.tabulate(actor, local, index, unknown);
          for (let bits = fresh & effects.sends[index]!; bits !== 0; bits &= bits - 1) {
            const transitions = effects.sending[32 * index + lowestBit(bits)]!;
            for (let way = 0; way < transitions.length; way++) {
              if (!this.send(transitions[way]!)) continue;
              hasGrown = true;
              onSend?.(transitions[way]!);
            }
          }
        }
      }
    }
  }

  /** Appends the deliveries of a saturated `network` that may change the core. */
  listChanging(locals: Int32Array, into: number[]): void {
    for (let actor = 0; actor < this.inboxes.length; actor++) {
      const { words } = this.inboxes[actor]!;
      const { changes, changing } = this.effectsIn(actor, locals[actor]!);
      for (let index = 0; index < changes.length; index++) {
        const inNetwork = this.network[words[index]!]!;
        for (let bits = inNetwork & changes[index]!; bits !== 0; bits &= bits - 1) {
          const transitions = changing[32 * index + lowestBit(bits)]!;
          for (let way = 0; way < transitions.length; way++) into.push(transitions[way]!);
        }
      }
    }
  }

  /** Returns every delivery of a saturated `network` that has an effect, violates a property or reaches a goal. */
  listAll(locals: Int32Array): number[] {
    return this.inboxes.flatMap(({ messages, words }, actor) => {
      const { sending, changing } = this.effectsIn(actor, locals[actor]!);
      const isInNetwork = (position: number) => this.network[words[position >>> 5]!]! & (1 << position);
      return [...messages.keys()]
        .filter(isInNetwork)
        .flatMap((position) => [...(sending[position] ?? []), ...(changing[position] ?? [])]);
    });
  }

  private effectsIn(actor: number, local: number): LocalEffects {
    const { effectsByLocal } = this.inboxes[actor]!;
    while (effectsByLocal.length <= local) effectsByLocal.push(undefined);
    effectsByLocal[local] ??= { tabulated: [], sends: [], changes: [], sending: [], changing: [] };
    return effectsByLocal[local];
  }

  private tabulate(actor: number, local: number, index: number, unknown: number): void {
    const { tabulation } = this;
    const { messages } = this.inboxes[actor]!;
    const { tabulated, sends, changes, sending, changing } = this.effectsIn(actor, local);
    for (const set of [tabulated, sends, changes]) while (set.length <= index) set.push(0);
    tabulated[index]! |= unknown;
    for (let bits = unknown; bits !== 0; bits &= bits - 1) {
      const position = 32 * index + lowestBit(bits);
      const event = tabulation.receiveEventIds.data[messages[position]!]!;
      for (const transition of tabulation.deliveriesFor(actor, local, event)) {
        if (!tabulation.isListed(transition)) continue;
        const [set, lists] = this.onlySends(transition) ? [sends, sending] : [changes, changing];
        set[index]! |= 1 << position;
        lists[position] = [...(lists[position] ?? []), transition];
      }
    }
  }

  /** Returns the offset of the transition's first bit in `sentBits`, which is never 0. */
  private listSentBits(transition: number): number {
    const bits = this.tabulation.effectOf(transition).messages.flatMap((message) => this.bitsOf(message));
    const offset = this.sentBits.push(bits.length) + 1;
    for (const bit of bits) this.sentBits.push(bit);
    this.sentBitOffsets.put(transition, offset);
    return offset;
  }

  private bitsOf(message: number): readonly number[] {
    const value = this.tabulation.messages.values[message]!;
    const { from, to } = value;
    if (!this.bitsByMessage[message]) this.messageChars += canonical(value).length;
    this.bitsByMessage[message] ??= to.map((name) => {
      const { messages, words } = this.inboxes[this.tabulation.actorIndex(name, `a message of ${from}`)]!;
      const position = messages.push(message) - 1;
      if (position % 32 === 0) words.push(this.addWord());
      return 32 * (words.at(-1) as number) + (position % 32);
    });
    return this.bitsByMessage[message];
  }

  private addWord(): number {
    if (this.wordCount === this.network.length) {
      this.network = doubled(this.network);
      this.delivered = doubled(this.delivered);
    }
    return this.wordCount++;
  }
}

function doubled(words: Int32Array): Int32Array<ArrayBuffer> {
  const longer = new Int32Array(2 * words.length);
  longer.set(words);
  return longer;
}
