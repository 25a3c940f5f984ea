/**
 * A queue of callbacks, ordered by time in milliseconds. The scheduler has no real clock: time advances only
 * when the owner runs callbacks. Callbacks for the same time run in the order in which they were scheduled.
 */
export class Scheduler {
  /** A binary min-heap by time and then by order. The children of index i are at 2i + 1 and 2i + 2. */
  private readonly heap: { readonly time: number; readonly order: number; readonly callback: () => void }[] =
    [];
  /** The `order` of the next entry, which breaks ties between equal times. */
  private nextOrder = 0;
  /** The scheduler's current time. */
  now = 0;

  /** The number of callbacks that have not run yet. */
  get size(): number {
    return this.heap.length;
  }

  clear(): void {
    this.heap.length = 0;
  }

  /** Schedules a callback for `time`, or for the current time if `time` is in the past. */
  scheduleAt(time: number, callback: () => void): void {
    const { heap } = this;
    heap.push({ time: Math.max(time, this.now), order: this.nextOrder++, callback });
    for (let index = heap.length - 1; index > 0;) {
      const parent = (index - 1) >> 1;
      if (!this.isBefore(index, parent)) break;
      this.swap(index, parent);
      index = parent;
    }
  }

  /** Schedules a callback for some milliseconds after the current time. */
  scheduleAfter(milliseconds: number, callback: () => void): void {
    this.scheduleAt(this.now + milliseconds, callback);
  }

  /** Advances the time to the earliest callback and runs it. Returns false if the queue is empty. */
  runNext(): boolean {
    const { heap } = this;
    const first = heap[0];
    if (!first) return false;
    const last = heap.pop()!;
    if (heap.length > 0) {
      heap[0] = last;
      this.siftDownRoot();
    }
    this.now = first.time;
    first.callback();
    return true;
  }

  /** Runs all callbacks that are due up to `time`, and advances the current time to `time`. */
  runUntil(time: number): void {
    for (let first = this.heap[0]; first && first.time <= time; first = this.heap[0]) this.runNext();
    this.now = Math.max(this.now, time);
  }

  private siftDownRoot(): void {
    for (let index = 0; ;) {
      const left = 2 * index + 1;
      const right = 2 * index + 2;
      if (left >= this.heap.length) return;
      const child = right < this.heap.length && this.isBefore(right, left) ? right : left;
      if (!this.isBefore(child, index)) return;
      this.swap(index, child);
      index = child;
    }
  }

  private isBefore(indexA: number, indexB: number): boolean {
    const entryA = this.heap[indexA]!;
    const entryB = this.heap[indexB]!;
    return entryA.time < entryB.time || (entryA.time === entryB.time && entryA.order < entryB.order);
  }

  private swap(indexA: number, indexB: number): void {
    const entry = this.heap[indexA]!;
    this.heap[indexA] = this.heap[indexB]!;
    this.heap[indexB] = entry;
  }
}
