import { canonical } from '../../../model-check/index.ts';
import type { ActorId } from '../../../spec/index.ts';
import { memoize } from '../../collections.ts';
import type { TraceLine, TraceMessage } from '../../systems/trace-format.ts';
import type { AnyMessage } from './participants.ts';

/** The canonical JSON of a message without its recipients. */
export const keyOf = memoize((message: TraceMessage) => canonical({ ...message, to: undefined }));

/** The messages that a line records as sent, or as received and therefore sent. */
export const messagesIn = (line: TraceLine): readonly TraceMessage[] => [
  ...('sent' in line ? (line.sent ?? []) : []),
  ...('message' in line ? [line.message] : []),
];

/** A message that may have left its sender. */
export interface Sent {
  readonly key: string;
  readonly message: AnyMessage;
}

/** Characters of a message that counts as one. */
const UNIT = 300;

/** The number of messages that a text counts as: a long one takes the memory of several. */
export const weight = (text: string) => Math.max(1, Math.ceil(text.length / UNIT));

/** Distinct lists of recipients that are shared. A program has few. */
const MOST_LISTS = 1000;

/**
 * The messages sent so far, of which the last are remembered. A network may be a layer on top of another, which then remains
 * unchanged. There may be a hundred thousand messages: each is kept as its text, with a shared list of recipients.
 */
export class Network {
  /** The recipients of each message, by its key. */
  private readonly sent = new Map<string, readonly ActorId[]>();
  private readonly lists = new Map<string, readonly ActorId[]>();
  private readonly below: Network | undefined;
  private readonly most: number;
  private size = 0;
  private lost = false;

  /** @param most messages remembered; fewer if they are long */
  constructor(most = Number.POSITIVE_INFINITY, below?: Network) {
    this.most = most;
    this.below = below;
  }

  /** The recipients of a message, if it was sent. */
  recipients(key: string): readonly ActorId[] | undefined {
    return this.sent.get(key) ?? this.below?.recipients(key);
  }

  /** Whether a message was sent to an actor. */
  has(key: string, actor: ActorId): boolean {
    return this.recipients(key)?.includes(actor) ?? false;
  }

  /** Whether some messages have been forgotten. */
  get forgotten(): boolean {
    return this.lost || (this.below?.forgotten ?? false);
  }

  /** Adds a message. Returns whether it is new to any recipient. */
  add({ key, message }: Sent): boolean {
    const known = this.recipients(key);
    const to = known ? [...new Set([...known, ...message.to])].sort() : message.to;
    if (known && to.length === known.length) return false;
    if (!this.sent.has(key)) this.size += weight(key);
    this.sent.set(key, this.shared(to));
    while (this.size > this.most && this.sent.size > 1) {
      const oldest = this.sent.keys().next().value!;
      this.sent.delete(oldest);
      this.size -= weight(oldest);
      this.lost = true;
    }
    return true;
  }

  /** The messages that an actor can receive, the last first. */
  *receivable(actor: ActorId): Generator<AnyMessage> {
    for (const [key, to] of [...this.sent].reverse())
      if (to.includes(actor)) yield { ...JSON.parse(key), to } as AnyMessage;
    if (this.below) yield* this.below.receivable(actor);
  }

  private shared(to: readonly ActorId[]): readonly ActorId[] {
    const text = JSON.stringify(to);
    const known = this.lists.get(text);
    if (known) return known;
    if (this.lists.size < MOST_LISTS) this.lists.set(text, to);
    return to;
  }
}
