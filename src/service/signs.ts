/** What can be noticed about steps and messages without knowing the protocol. Faults are aimed by these signs. */
import type { Machine } from './machine.ts';
import type { Event } from './steps.ts';

/**
 * A server has finished its start, has sent a message, has written, has synced a replaced file, or has taken a kind of
 * step that is rare in this run. A rare step that answers one message with several is taken for a takeover.
 */
export type Sign = 'start' | 'send' | 'write' | 'rewrite' | 'rare' | 'takeover';

const LETTERS_OF_A_KIND = 24;
/** A kind of step is rare while its count is at most this number, or this fraction of the average count. */
const RARE_COUNT = 3;
const RARE_FRACTION = 0.6;

/** Hashes the first letters of a text. Those of a message are its type and keys, but not its numbers. */
export function findKind(text: string): number {
  let hash = 0;
  for (let index = 0, letters = 0; index < text.length && letters < LETTERS_OF_A_KIND; index++) {
    const lowerCase = text.charCodeAt(index) | 0x20;
    if (lowerCase < 0x61 || lowerCase > 0x7a) continue;
    hash = (31 * hash + lowerCase) & 0xffffff;
    letters += 1;
  }
  return hash;
}

export function findEventKind(event: Event): number {
  const text = event.type === 'receive' ? event.message : event.type === 'timer' ? event.name : undefined;
  return findKind(text ?? event.type);
}

export class Observer {
  private readonly counts = new Map<number, number>();
  private readonly servers = new Map<string, unknown>();
  private stepCount = 0;

  /** Returns the signs of the step that has just been taken. */
  observe({ id, file, server }: Machine, event: Event, sentCount: number): Sign[] {
    const { hasWritten, hasSyncedRewrite } = file;
    file.hasWritten = file.hasSyncedRewrite = false;
    const effects = 8 * +hasWritten + 4 * +hasSyncedRewrite + Math.min(sentCount, 2);
    const kind = 16 * findEventKind(event) + effects;
    const count = (this.counts.get(kind) ?? 0) + 1;
    this.counts.set(kind, count);
    this.stepCount += 1;
    const isRare = count <= Math.max(RARE_COUNT, (RARE_FRACTION * this.stepCount) / this.counts.size);

    if (!server) return [];
    if (server !== this.servers.get(id)) {
      this.servers.set(id, server);
      return ['start'];
    }
    const signs: Sign[] = [];
    if (sentCount > 0) signs.push('send');
    if (hasWritten) signs.push('write');
    if (hasSyncedRewrite) signs.push('rewrite');
    if (isRare) signs.push('rare');
    if (isRare && event.type === 'receive' && sentCount >= 2) signs.push('takeover');
    return signs;
  }
}
