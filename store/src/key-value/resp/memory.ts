/** A *holder* is a user of the memory budget. In the server, each client connection is a holder. */
export interface MemoryHolder {
  /**
   * Asks the holder to free all its memory, which amounts to `bytes`. Returns false if the holder declines.
   */
  release(bytes: number): boolean;
}

/** A holder that uses no more than this is not tracked. There may be 10,000 such holders. */
const MAX_UNTRACKED_BYTES = 2 * 1024;
/** A reply of this size never has to wait. */
const SMALL_REPLY_BYTES = 16 * 1024;
/** A holder that has made no progress for this long may be evicted to make room for a reply. */
const STALL_TIMEOUT_MS = 5000;

/**
 * The memory budget that all client connections share. It covers incomplete requests, requests that wait for
 * a reply, watched keys, and replies that the client has not read.
 *
 * A long reply has to wait until there is room for it. When memory is short, holders are *evicted*, which
 * closes their connections. Eviction starts with the holder that has gone longest without *progress*, which
 * means completing a request, or getting or reading a reply. That is typically a client that does not read
 * its replies, or never completes a request.
 */
export class MemoryBudget {
  private readonly maxBytes: number;
  private readonly now: () => number;
  /** The usage of each tracked holder. The insertion order is the order of last progress, oldest first. */
  private readonly usageByHolder = new Map<
    MemoryHolder,
    { readonly bytes: number; readonly lastProgressTime: number }
  >();
  private totalBytes = 0;

  constructor(maxBytes: number, now: () => number = () => performance.now()) {
    this.maxBytes = maxBytes;
    this.now = now;
  }

  /**
   * Records how much memory a holder uses, and whether it has made progress since its last update. If the
   * total then exceeds the budget, holders are evicted until the total fits or all have been asked.
   */
  update(holder: MemoryHolder, bytes: number, hasProgressed: boolean): void {
    const previousUsage = this.usageByHolder.get(holder);
    if (bytes <= MAX_UNTRACKED_BYTES && !previousUsage) return;

    this.totalBytes += bytes - (previousUsage?.bytes ?? 0);
    // Deleting the entry makes `set` below move the holder to the end of the order.
    if (hasProgressed || bytes <= MAX_UNTRACKED_BYTES) this.usageByHolder.delete(holder);
    if (bytes <= MAX_UNTRACKED_BYTES) this.totalBytes -= bytes;
    else {
      const lastProgressTime = previousUsage && !hasProgressed ? previousUsage.lastProgressTime : this.now();
      this.usageByHolder.set(holder, { bytes, lastProgressTime });
    }

    for (const holder of this.usageByHolder.keys()) {
      if (this.totalBytes <= this.maxBytes) return;
      this.evict(holder);
    }
  }

  /**
   * Returns whether there is room for a reply, after evicting stalled holders if necessary. A reply may bring
   * the total only up to half of the budget, which leaves the other half for requests. A small reply always
   * fits, and so does any reply if no memory is in use.
   */
  hasRoom(bytes: number): boolean {
    const fits = () =>
      bytes <= SMALL_REPLY_BYTES || this.totalBytes === 0 || this.totalBytes + bytes <= this.maxBytes / 2;
    for (const [holder, { lastProgressTime }] of this.usageByHolder) {
      if (fits() || this.now() - lastProgressTime < STALL_TIMEOUT_MS) break;
      this.evict(holder);
    }
    return fits();
  }

  private evict(holder: MemoryHolder): void {
    const { bytes } = this.usageByHolder.get(holder) as { bytes: number };
    if (!holder.release(bytes)) return;
    this.usageByHolder.delete(holder);
    this.totalBytes -= bytes;
  }
}
