import { canonical } from '../json/canonical.ts';
import { selectDistinct } from '../system/select-sent.ts';
import type { Local } from '../system/system.ts';

type Selector<M> = (message: M) => unknown;

/** An actor with more selectors than this probably gets a new function in each call, and keeps all its messages. */
const MAX_SELECTORS = 64;

/** What the system's functions have read of one actor's sent messages. */
interface Reads<M> {
  readonly selectors: Set<Selector<M>>;
  /** Whether some function has read the list `sent` itself. */
  readsAll: boolean;
  /** The result of `representativeOf`, keyed by message id. */
  readonly representatives: Map<number, number>;
  /** The id of the first message with each *signature*, which is the list of the results of all selectors. */
  readonly idsBySignature: Map<string, number>;
}

/**
 * Decides which sent messages stay in an actor's local state when dead messages are forgotten (see
 * dead-messages/passes.ts). Nothing is declared: the local states that this class creates notice what is read.
 *
 * A function that calls `selectSent` can tell two messages apart only by its selector. One message therefore stands
 * for all messages on which the selectors agree, and a message that no selector selects is left out. A function
 * that reads `sent` itself makes the actor keep everything.
 *
 * If a function reads something that has already been left out, it gets a wrong value. `isStale` is then set, and
 * the search must start again.
 */
export class SentHistory<M> {
  isStale = false;
  private readonly reads: readonly Reads<M>[];
  private isClosed = false;
  /** The results of `selectSent`, keyed by the list of kept messages and by selector. */
  private readonly selections = new WeakMap<readonly M[], Map<Selector<M>, readonly unknown[]>>();

  constructor(actorCount: number) {
    this.reads = Array.from({ length: actorCount }, () => ({
      selectors: new Set(),
      readsAll: false,
      representatives: new Map(),
      idsBySignature: new Map(),
    }));
  }

  /** Returns whether some function has read all messages of an actor. */
  keepsAll(actor: number): boolean {
    return this.reads[actor]!.readsAll;
  }

  /** Must be called before the history is used with tables that have other ids for the messages. */
  forgetMessageIds(): void {
    for (const reads of this.reads) forgetRepresentatives(reads);
  }

  /** Stops noticing reads. Copying a local state reads `sent`, as the test for purity does after the search. */
  close(): void {
    this.isClosed = true;
  }

  /** Returns the id of the message that the sender's local state keeps in place of this one, or -1 for none. */
  representativeOf(actor: number, id: number, message: M): number {
    const { selectors, readsAll, representatives, idsBySignature } = this.reads[actor]!;
    if (readsAll) return id;
    let representative = representatives.get(id);
    if (representative === undefined) {
      const selected = [...selectors].map((select) => select(message));
      const signature = canonical(selected.map((value) => (value === undefined ? [] : [value])));
      representative = selected.every((value) => value === undefined)
        ? -1
        : (idsBySignature.get(signature) ?? id);
      idsBySignature.set(signature, representative);
      representatives.set(id, representative);
    }
    return representative;
  }

  /**
   * Creates the frozen local state that the system's functions see. `kept` holds the representatives.
   *
   * @param onRead is called whenever a function reads the sent messages of this object
   */
  createLocal<S>(actor: number, state: S, kept: readonly M[], onRead?: () => void): Local<S, M> {
    const noteRead = (select?: Selector<M>) => {
      onRead?.();
      this.noteRead(actor, select);
    };
    const local = {
      state,
      get sent() {
        noteRead();
        return kept;
      },
    };
    const selectSent = (select: Selector<M>) => {
      noteRead(select);
      return this.selectFrom(kept, select);
    };
    return Object.freeze(Object.defineProperty(local, 'selectSent', { value: selectSent }));
  }

  /** Notes that a function applies a selector or, without one, reads all messages. */
  private noteRead(actor: number, select: Selector<M> | undefined): void {
    const reads = this.reads[actor]!;
    if (this.isClosed || reads.readsAll || (select && reads.selectors.has(select))) return;
    if (select && reads.selectors.size < MAX_SELECTORS) reads.selectors.add(select);
    else reads.readsAll = true;
    this.isStale ||= reads.representatives.size > 0;
    forgetRepresentatives(reads);
  }

  private selectFrom(kept: readonly M[], select: Selector<M>): readonly unknown[] {
    const bySelector = this.selections.getOrInsertComputed(kept, () => new Map());
    const cached = bySelector.get(select);
    if (cached) return cached;
    const selected = Object.freeze(selectDistinct(kept, select));
    if (bySelector.size < MAX_SELECTORS) bySelector.set(select, selected);
    return selected;
  }
}

function forgetRepresentatives<M>({ representatives, idsBySignature }: Reads<M>): void {
  representatives.clear();
  idsBySignature.clear();
}
