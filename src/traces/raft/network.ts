import type { Message } from './facts.ts';
import type { SentMessage } from './server.ts';

/** The number of full generations that are kept besides the newest one. */
const FULL_GENERATIONS = 2;

/**
 * Remembers the most recently sent messages (--remember), so that the checker can verify that each received
 * message was sent. A message is identified by its JSON text, and may be received any number of times.
 *
 * Messages are forgotten a generation at a time. Deleting them singly would take quadratic time, because a
 * Map keeps a hole for each deleted key and walks over the holes.
 */
export class Network {
  /** The messages by text, each with the state of its sender. The newest generation is first. */
  private readonly generations = [new Map<string, SentMessage>()];
  private readonly generationSize: number;
  /** Whether a message has been dropped to stay within the capacity. */
  hasForgotten = false;

  /** @param capacity the minimum number of recent messages to remember */
  constructor(capacity: number) {
    this.generationSize = capacity / FULL_GENERATIONS;
  }

  /** Records a message as the newest, and forgets the oldest messages if there are too many. */
  add(text: string, sent: SentMessage): void {
    const newest = this.generations[0]!.set(text, sent);
    if (newest.size < this.generationSize) return;
    this.generations.unshift(new Map());
    if (this.generations.splice(FULL_GENERATIONS + 1).length > 0) this.hasForgotten = true;
  }

  get(text: string): SentMessage | undefined {
    for (const generation of this.generations) {
      const sent = generation.get(text);
      if (sent) return sent;
    }
    return undefined;
  }

  /**
   * Returns the sent message with the same type, sender and recipient that differs from `wanted` in the
   * fewest fields. On a tie the most recent message wins.
   */
  findMostSimilar(wanted: Message): Message | undefined {
    const fields = Object.entries(wanted);
    const countDifferences = (message: Message) =>
      fields.filter(([name, value]) => message[name as keyof Message] !== value).length;
    let nearest: Message | undefined;
    for (const { message } of this.generations.toReversed().flatMap((sent) => [...sent.values()])) {
      const { type, from, to } = message;
      if (type !== wanted.type || from !== wanted.from || to !== wanted.to) continue;
      if (!nearest || countDifferences(message) <= countDifferences(nearest)) nearest = message;
    }
    return nearest;
  }
}
