/**
 * The list of remaining events from which the search (search.ts) takes its candidates. An *event* is the
 * invocation or the reply of an operation. Its *position* is its index among all events, in history order.
 *
 * When the search linearizes an operation, it removes the operation's events from this list. An operation is
 * identified by its index.
 */
import { type Interval, listEndpoints } from './operations.ts';

/** Stands for no operation, event or position. */
export const NONE = -1;
/** The event id of the sentinel at the start of the list. */
const HEAD = 0;

// Operation i has the event ids 2i + 2 (its invocation) and 2i + 3 (its reply). The id 0 is HEAD.
const isReply = (event: number) => event % 2 === 1;
export const invocationEventOf = (operation: number) => 2 * operation + 2;
export const replyEventOf = (operation: number) => 2 * operation + 3;
const operationOf = (event: number) => (event >> 1) - 1;

/**
 * The front of the event list, up to the first remaining reply. An operation that is invoked after that reply
 * cannot be linearized next, because the operation with that reply must precede it.
 */
export interface Window {
  /** The operations invoked before the first remaining reply: the candidates to be linearized next. */
  readonly pending: readonly number[];
  /** The operation to which the first remaining reply belongs; NONE if no reply remains. */
  readonly first: number;
  /** The position of the first remaining reply; NONE if no reply remains. */
  readonly position: number;
}

/**
 * A doubly linked list of the events of the operations that are not linearized yet, in history order. An
 * unlinked event keeps its own links, so that backtracking can put it back in constant time.
 */
export class EventList {
  /** The links to the neighbours, indexed by event id. */
  private readonly next: Int32Array;
  private readonly previous: Int32Array;
  /** 1 if an event is in the list and 0 otherwise, indexed by event id. */
  private readonly isListed: Uint8Array;
  /** The event id, indexed by position. */
  private readonly events: readonly number[];
  /** The position, indexed by event id. */
  private readonly positions: Int32Array;

  /** @param hidden operations whose invocations stay out of the list until `insert` adds them */
  constructor(operations: readonly Interval[], hidden: ReadonlySet<number>) {
    const count = 2 * operations.length + 2;
    this.next = new Int32Array(count).fill(NONE);
    this.previous = new Int32Array(count).fill(NONE);
    this.isListed = new Uint8Array(count);
    this.positions = new Int32Array(count);
    // `listEndpoints` returns the events in history order.
    this.events = listEndpoints(operations).map(({ operation, isReply }) =>
      isReply ? replyEventOf(operation) : invocationEventOf(operation),
    );

    let last = HEAD;
    for (const [position, event] of this.events.entries()) {
      this.positions[event] = position;
      if (!isReply(event) && hidden.has(operationOf(event))) continue;
      this.insertAfter(event, last);
      last = event;
    }
  }

  /** Returns the position of an event in the history, or 0 for the reply of an operation that has none. */
  positionOf(event: number): number {
    return this.positions[event]!;
  }

  /** Returns the front of the list, with the candidates to be linearized next. */
  window(): Window {
    const pending: number[] = [];
    let current = this.next[HEAD]!;
    for (; current !== NONE && !isReply(current); current = this.next[current]!)
      pending.push(operationOf(current));
    return {
      pending,
      first: current === NONE ? NONE : operationOf(current),
      position: current === NONE ? NONE : this.positions[current]!,
    };
  }

  /** Inserts an event at its place in history order. */
  insert(event: number): void {
    this.insertAfter(event, this.findEventBefore(event));
  }

  has(event: number): boolean {
    return this.isListed[event] === 1;
  }

  /** Removes an event. */
  unlink(event: number): void {
    this.isListed[event] = 0;
    const before = this.previous[event]!;
    const after = this.next[event]!;
    this.next[before] = after;
    if (after !== NONE) this.previous[after] = before;
  }

  /** Puts an event back between its neighbours. Calls of `unlink` must be undone in reverse order. */
  link(event: number): void {
    this.isListed[event] = 1;
    const before = this.previous[event]!;
    const after = this.next[event]!;
    this.next[before] = event;
    if (after !== NONE) this.previous[after] = event;
  }

  private insertAfter(event: number, before: number): void {
    this.previous[event] = before;
    this.next[event] = this.next[before]!;
    this.link(event);
  }

  /** Returns the listed event after which `event` belongs. */
  private findEventBefore(event: number): number {
    const position = this.positions[event]!;
    for (let before = HEAD; !isReply(before); before = this.next[before]!) {
      const next = this.next[before]!;
      if (next === NONE || this.positions[next]! > position) return before;
    }
    // After the first reply nearly every event is in the list, so scanning backwards finds the nearest listed
    // event quickly.
    let last = position - 1;
    while (this.isListed[this.events[last]!] === 0) last -= 1;
    return this.events[last]!;
  }
}
