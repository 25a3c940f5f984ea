import type { Operation } from './format.ts';
import { endpointsOf } from './operations.ts';

export const NONE = -1;
/** The event before all others. */
const HEAD = 0;

const isAnswer = (event: number) => event % 2 === 1;
export const invocationOf = (operation: number) => 2 * operation + 2;
export const answerOf = (operation: number) => 2 * operation + 3;
const operationOf = (event: number) => (event >> 1) - 1;

/** The operations invoked before the first answer that is still to be given: they may take effect next. */
export interface Window {
  readonly pending: readonly number[];
  /** The one that has this answer, and the place of the answer in the history; NONE if no answer is left. */
  readonly first: number;
  readonly place: number;
}

/** The events of the operations that have not taken effect, in the order of the history: a doubly linked list. */
export class EventList {
  private readonly next: Int32Array;
  private readonly previous: Int32Array;
  private readonly listed: Uint8Array;
  /** All events in their order, and by event its place there. */
  private readonly events: readonly number[];
  private readonly places: Int32Array;

  /** @param hidden operations whose invocations are not in the list at first */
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

  /** The place of an event in the history. */
  placeOf(event: number): number {
    return this.places[event]!;
  }

  /** What may take effect next. */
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

  /** Inserts an event at its place, which is after that of `removed`, just taken out. */
  insertAfter(event: number, removed: number): void {
    this.insert(event, this.eventBefore(event, removed));
  }

  /** Takes an event out. */
  unlink(event: number): void {
    this.listed[event] = 0;
    const [before, after] = [this.previous[event]!, this.next[event]!];
    this.next[before] = after;
    if (after !== NONE) this.previous[after] = before;
  }

  /** Puts the event that was taken out last back in. */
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
    // After the first answer nearly every event is in the list: the nearest is found from behind.
    let last = place - 1;
    while (this.listed[this.events[last]!] === 0) last -= 1;
    return this.events[last]!;
  }
}
