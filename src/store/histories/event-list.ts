import type { Operation } from './format.ts';
import { endpointsOf } from './operations.ts';

export const NONE = -1;
/** The sentinel at the start of the list. */
const HEAD = 0;

const isAnswer = (event: number) => event % 2 === 1;
export const invocationOf = (operation: number) => 2 * operation + 2;
export const answerOf = (operation: number) => 2 * operation + 3;
const operationOf = (event: number) => (event >> 1) - 1;

/** The operations invoked before the first remaining response: the candidates to be linearized next. */
export interface Window {
  readonly pending: readonly number[];
  /** The operation of that response, and the position of the response in the history; NONE if no response remains. */
  readonly first: number;
  readonly place: number;
}

/** A doubly linked list of the invocations and responses of the operations that are not linearized yet, in history order. */
export class EventList {
  private readonly next: Int32Array;
  private readonly previous: Int32Array;
  private readonly listed: Uint8Array;
  /** All events in history order, and the position of each. */
  private readonly events: readonly number[];
  private readonly places: Int32Array;

  /** @param hidden operations whose invocations are initially left out of the list */
  constructor(operations: readonly Operation[], hidden: ReadonlySet<number>) {
    const count = 2 * operations.length + 2;
    this.next = new Int32Array(count).fill(NONE);
    this.previous = new Int32Array(count).fill(NONE);
    this.listed = new Uint8Array(count);
    this.places = new Int32Array(count);
    this.events = endpointsOf(operations).map(({ operation, isResponse }) =>
      isResponse ? answerOf(operation) : invocationOf(operation),
    );
    let last = HEAD;
    for (const [place, event] of this.events.entries()) {
      this.places[event] = place;
      if (!isAnswer(event) && hidden.has(operationOf(event))) continue;
      this.insert(event, last);
      last = event;
    }
  }

  /** The position of an event in the history. */
  placeOf(event: number): number {
    return this.places[event]!;
  }

  /** The candidates to be linearized next. */
  window(): Window {
    const pending: number[] = [];
    let at = this.next[HEAD]!;
    for (; at !== NONE && !isAnswer(at); at = this.next[at]!) pending.push(operationOf(at));
    return {
      pending,
      first: at === NONE ? NONE : operationOf(at),
      place: at === NONE ? NONE : this.places[at]!,
    };
  }

  /** Inserts an event at its position, which is after that of `removed`, the event just unlinked. */
  insertAfter(event: number, removed: number): void {
    this.insert(event, this.eventBefore(event, removed));
  }

  /** Removes an event. */
  unlink(event: number): void {
    this.listed[event] = 0;
    const [before, after] = [this.previous[event]!, this.next[event]!];
    this.next[before] = after;
    if (after !== NONE) this.previous[after] = before;
  }

  /** Undoes the last `unlink`. */
  link(event: number): void {
    this.listed[event] = 1;
    const [before, after] = [this.previous[event]!, this.next[event]!];
    this.next[before] = event;
    if (after !== NONE) this.previous[after] = event;
  }

  private insert(event: number, before: number): void {
    this.previous[event] = before;
    this.next[event] = this.next[before]!;
    this.link(event);
  }

  private eventBefore(event: number, removed: number): number {
    const place = this.places[event]!;
    let before = this.previous[removed]!;
    for (let at = this.next[before]!; at !== NONE && this.places[at]! < place; at = this.next[at]!) {
      before = at;
      if (isAnswer(at)) break;
    }
    if (!isAnswer(before)) return before;
    // After the first response nearly every event is in the list, so scanning backwards finds the nearest quickly.
    let last = place - 1;
    while (this.listed[this.events[last]!] === 0) last -= 1;
    return this.events[last]!;
  }
}
