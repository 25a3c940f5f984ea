/** The size limit of the store. Every node has all of it in memory, and one that returns has to load it from others. */
import { getHeapStatistics } from 'node:v8';
import type { StoreReply } from '../../systems/store/reply.ts';

/**
 * The store's share of the heap. The log, the checksums of rows on disk and a received snapshot need the remainder; with
 * short values they take more than the store.
 */
const SHARE = 0.25;

/** The limit of the store in bytes, by the memory limit of this process. */
export function roomForStore(): number {
  return SHARE * getHeapStatistics().heap_size_limit;
}

/** The reply to a command when the store is full. */
export function noRoom(taken: number, room: number): StoreReply {
  const [has, most] = [taken, room].map((bytes) => `${Math.round(bytes / 1e6)} MB`);
  return {
    error: `OOM the store takes ${has} of at most ${most}: delete keys, or give every node more memory`,
  };
}
