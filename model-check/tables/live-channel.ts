import type { IntArray } from '../containers/int-array.ts';
import { PairTable } from '../containers/pair-table.ts';
import type { Envelope, Link } from '../system/system.ts';
import { type Observation, ObserverTable } from './observers.ts';
import type { SentHistory } from './sent-history.ts';
import type { Tabulation, Transition } from './tabulation.ts';

/** What the tables need from a search that forgets dead messages. dead-messages/forgetting.ts implements it. */
export interface Forgetting<S, M extends Envelope, E> {
  readonly history: SentHistory<M>;
  /** The pairs of actor indexes, sender first, between which messages are known to travel. */
  readonly channels: readonly (readonly [number, number])[];
  /** The tables of the previous pass, whose states, messages and outcomes are taken over. */
  readonly previous: Tabulation<S, M, E> | undefined;
  /** Whether a step that sends counts as a step, although no channel takes its messages. */
  readonly listsSends?: boolean;
  /** Is called for each new transition, with its id. */
  noteTransition(transition: Transition<S, M, E>, id: number): void;
  /** Returns whether to drop a message in a state of its recipient. Both are given by their ids. */
  shouldDrop(recipient: number, state: number, message: number): boolean;
}

/**
 * The live messages from one actor to another, as a field of the global state. Like a link, a channel is modelled as
 * an observer. Its record is the sorted list of the messages' ids, and a label lists the ids that a step adds. After
 * each step that adds a message or changes the recipient, the channel is *swept*: its dead messages are dropped.
 */
export class LiveChannel<S, M extends Envelope, E> extends ObserverTable<S, M, E> {
  readonly link: Link;
  readonly sender: number;
  readonly recipient: number;
  /** The id of the recipient's state, which is its variables without its sent messages, indexed by local state. */
  readonly recipientStates: IntArray;
  /** The sweeps so far, in order. Their `label` is the id of the recipient's state plus 1, since no label is 0. */
  readonly sweeps: Observation[] = [];
  /** The id of the record after a sweep, keyed by the ids of the record and of the recipient's state. */
  private readonly sweptRecords = new PairTable();
  /** The id of the label, keyed by the list of messages that an outcome sends to all its recipients. */
  private readonly labelsBySends = new Map<readonly number[], number>();
  private readonly tabulation: Tabulation<S, M, E>;
  private readonly forgetting: Forgetting<S, M, E>;

  constructor(
    [sender, recipient]: readonly [number, number],
    tabulation: Tabulation<S, M, E>,
    forgetting: Forgetting<S, M, E>,
  ) {
    const link = { from: tabulation.nameOf(sender), to: tabulation.nameOf(recipient) };
    const observe = (record: unknown, added: unknown) =>
      [...new Set([...(record as number[]), ...(added as number[])])].sort((a, b) => a - b);
    super(
      { name: `#live ${link.from}->${link.to}`, initial: [], label: () => undefined, observe },
      /* index */ -1,
      /* replayLog */ null,
    );
    this.link = link;
    this.sender = sender;
    this.recipient = recipient;
    this.recipientStates = tabulation.actors[recipient]?.stateIds as IntArray;
    this.tabulation = tabulation;
    this.forgetting = forgetting;
  }

  /** Returns the ids of the messages in the record with this id. */
  messageIdsIn(record: number): readonly number[] {
    return this.records.values[record] as readonly number[];
  }

  /** Labels the next transition, whose id is the number of transitions labelled so far. */
  override addTransition(): boolean {
    const { tabulation } = this;
    const id = this.labelIds.length;
    const actor = tabulation.actorIndexes.data[id];
    const label = actor === this.sender ? this.labelOfSends(tabulation.effectOf(id).messages) : 0;
    this.labelIds.push(label);
    // A step of the recipient adds nothing, but the channel must be swept.
    return label !== 0 || (actor === this.recipient && tabulation.changesState(id));
  }

  /** @param locals the global state in which the transition's actor already has its new local state */
  override afterTransition(record: number, transition: number, locals?: Int32Array): number {
    const label = this.labelIds.data[transition]!;
    const unswept = label === 0 ? record : this.afterLabel(record, label);
    const state = this.recipientStates.data[(locals as Int32Array)[this.recipient]!]!;
    const swept = this.sweptRecords.get(unswept, state);
    return swept === -1 ? this.sweep(unswept, state) : swept;
  }

  /** Repeats all sweeps in their order, because the next pass may drop other messages. */
  repeatSweeps(): void {
    for (const { record, label } of this.sweeps.splice(0)) this.sweep(record, label - 1);
  }

  /** Returns the id of the record that holds the renamed messages of a record of another channel. */
  internRenamed(source: LiveChannel<S, M, E>, record: number, rename: (message: M) => M): number {
    const { tabulation } = this;
    const ids = source
      .messageIdsIn(record)
      .map((id) => tabulation.internMessage(this.link.from, rename(tabulation.messages.values[id]!)));
    return this.internRecord(ids.sort((a, b) => a - b));
  }

  private labelOfSends(messages: readonly number[]): number {
    if (messages.length === 0) return 0;
    let label = this.labelsBySends.get(messages);
    if (label === undefined) {
      const added = messages.filter((id) => this.tabulation.messages.values[id]?.to.includes(this.link.to));
      label = added.length === 0 ? 0 : this.internLabel(added);
      this.labelsBySends.set(messages, label);
    }
    return label;
  }

  private sweep(record: number, state: number): number {
    const messages = this.messageIdsIn(record);
    // `filter` is slow on frozen arrays.
    const live: number[] = [];
    for (let index = 0; index < messages.length; index++) {
      const message = messages[index]!;
      if (!this.forgetting.shouldDrop(this.recipient, state, message)) live.push(message);
    }
    const next = live.length === messages.length ? record : this.internRecord(live);
    this.sweptRecords.set(record, state, next);
    this.sweeps.push({ record, label: state + 1, next });
    return next;
  }
}
