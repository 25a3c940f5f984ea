import { IntArray } from '../containers/int-array.ts';
import { PairTable } from '../containers/pair-table.ts';
import type { Sent } from '../tables/channel.ts';
import type { SleepElement, SleepSets } from './sleep-sets.ts';

/** A source of steps for one actor: its internal steps, or messages of one sender. */
export interface StepSource extends Sent {
  readonly element: SleepElement;
  readonly actor: number;
  /** Internal steps count as sent by the actor itself, in outbox 1, which is emptied where there are none. */
  readonly internal: boolean;
  /** Computes the list of the steps for an outbox in a state. */
  readonly listOf: (outbox: number, locals: Int32Array) => number;
}

/** The outbox of a source in a state, without the messages that the actor is known to ignore. */
export function pendingIn({ actor, sender, outboxes, ignored }: StepSource, locals: Int32Array): number {
  const outbox = outboxes.data[locals[sender] as number] as number;
  return ignored ? outbox & ~ignored.get(locals[actor] as number) : outbox;
}

export interface StepSourceTables {
  /** The number of local states, of all actors and of one. */
  readonly localStates: number;
  localsOf(actor: number): number;
  /** Computes the list of an actor's internal steps in a state. */
  internalList(actor: number, locals: Int32Array): number;
}

/**
 * Finds internal steps and deliveries, by two look-ups each: the sender's local state determines the outbox; outbox
 * and local state of the recipient determine the list of steps.
 */
export class StepSources {
  /** In the order of exploration, internal steps first. */
  sources: readonly StepSource[] = [];
  /** The number of those with internal steps. */
  internals = 0;
  /** By source: the list of steps in the latest state. */
  found = new Int32Array(0);
  private readonly actors: number;
  private readonly tables: StepSourceTables;
  private readonly sleepSets: SleepSets;
  private all: readonly StepSource[] = [];
  /** The number of local states at the last `sync`. */
  known = -1;

  constructor(hasInternal: readonly boolean[], tables: StepSourceTables, sleepSets: SleepSets) {
    this.actors = hasInternal.length;
    this.tables = tables;
    this.sleepSets = sleepSets;
    hasInternal.forEach((own, actor) => {
      if (!own) return;
      const sent = { sender: actor, outboxes: new IntArray(), lists: new PairTable() };
      this.add(actor, sleepSets.add(actor, 0), sent, (_, locals) => {
        const list = tables.internalList(actor, locals);
        if (list === 0) sent.outboxes.put(locals[actor] as number, 0);
        return list;
      });
      this.internals += 1;
    });
  }

  /** Adds a sender's messages to an actor as a source, when there is a first one. */
  open(actor: number, sent: Sent, listOf: StepSource['listOf']): void {
    // Deliveries to actors with internal steps come first: it makes for larger sleep sets.
    const hasInternal = this.sleepSets.some((element) => element.actor === actor && element.rank === 0);
    const rank = 1 + ((hasInternal ? 0 : this.actors) + actor) * this.actors + sent.sender;
    // The parts of a channel sleep together.
    const sibling = this.all.find(
      (each) => each.ignored && each.actor === actor && each.sender === sent.sender,
    );
    this.add(actor, sibling?.element ?? this.sleepSets.add(actor, rank), sent, listOf);
  }

  find(locals: Int32Array): void {
    this.sync();
    for (let at = 0; at < this.found.length; at++) {
      const source = this.sources[at] as StepSource;
      const local = locals[source.actor] as number;
      const outbox = pendingIn(source, locals);
      let list = outbox === 0 ? 0 : source.lists.get(local, outbox);
      if (list === -1) {
        list = source.listOf(outbox, locals);
        // More messages may be ignored now.
        const pending = pendingIn(source, locals);
        if (pending !== 0) source.lists.set(local, pending, list);
      }
      this.found[at] = list;
    }
  }

  /** Takes over new local states and sources. */
  sync(): void {
    const { all, tables } = this;
    if (this.known === tables.localStates) return;
    for (const { actor, internal, outboxes } of all)
      if (internal) while (outboxes.length < tables.localsOf(actor)) outboxes.push(1);
    if (this.sources !== all) {
      this.sources = all;
      this.found = new Int32Array(all.length);
    }
    this.known = tables.localStates;
  }

  internalList(actor: number): number {
    for (let at = 0; at < this.internals; at++)
      if (this.sources[at]?.actor === actor) return this.found[at] as number;
    return 0;
  }

  /** Visits the sources that have other steps after this step of `actor`. */
  forEachReenabled(actor: number, from: number, to: number, visit: (element: SleepElement) => void): void {
    for (const { sender, internal, outboxes, element } of this.all)
      if (!internal && sender === actor && outboxes.data[from] !== outboxes.data[to]) visit(element);
  }

  private add(actor: number, element: SleepElement, sent: Sent, listOf: StepSource['listOf']): void {
    const { sender, outboxes, ignored, lists } = sent;
    const source = { element, actor, sender, internal: element.rank === 0, outboxes, ignored, lists, listOf };
    // The parts of a channel stay adjacent, even if a link has the same rank.
    const sibling = this.all.findLastIndex((each) => each.element === element);
    this.all = this.all
      .toSpliced(sibling === -1 ? this.all.length : sibling + 1, 0, source)
      .sort((a, b) => a.element.rank - b.element.rank);
    this.known = -1;
  }
}
