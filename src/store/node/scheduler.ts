/** A queue of calls by time, in milliseconds. Calls at the same time happen in the order in which they were scheduled. */
export class Scheduler {
  /** A heap: the children of `at` are 2 at + 1 and 2 at + 2. */
  private readonly heap: { readonly time: number; readonly order: number; readonly call: () => void }[] = [];
  private ordered = 0;
  now = 0;

  /** The number of calls to come. */
  get size(): number {
    return this.heap.length;
  }

  clear(): void {
    this.heap.length = 0;
  }

  /** Schedules a call at a time, or now, if that is over. */
  at(time: number, call: () => void): void {
    const { heap } = this;
    heap.push({ time: Math.max(time, this.now), order: this.ordered++, call });
    for (let at = heap.length - 1; at > 0; ) {
      const parent = (at - 1) >> 1;
      if (!this.isBefore(at, parent)) break;
      this.swap(at, parent);
      at = parent;
    }
  }

  after(milliseconds: number, call: () => void): void {
    this.at(this.now + milliseconds, call);
  }

  /** Makes the next call; false if there is none. */
  step(): boolean {
    const { heap } = this;
    const first = heap[0];
    if (!first) return false;
    const last = heap.pop()!;
    if (heap.length > 0) {
      heap[0] = last;
      this.sink();
    }
    this.now = first.time;
    first.call();
    return true;
  }

  /** Makes all calls up to a time, which is then the current time. */
  runTo(time: number): void {
    for (let first = this.heap[0]; first && first.time <= time; first = this.heap[0]) this.step();
    this.now = Math.max(this.now, time);
  }

  private sink(): void {
    for (let at = 0; ; ) {
      const [left, right] = [2 * at + 1, 2 * at + 2];
      if (left >= this.heap.length) return;
      const child = right < this.heap.length && this.isBefore(right, left) ? right : left;
      if (!this.isBefore(child, at)) return;
      this.swap(at, child);
      at = child;
    }
  }

  private isBefore(a: number, b: number): boolean {
    const [one, other] = [this.heap[a]!, this.heap[b]!];
    return one.time < other.time || (one.time === other.time && one.order < other.order);
  }

  private swap(a: number, b: number): void {
    [this.heap[a], this.heap[b]] = [this.heap[b]!, this.heap[a]!];
  }
}
