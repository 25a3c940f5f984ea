/**
 * Expands one state in TypeScript.
 *
 * A global state is an array of integers, usually called `locals`. Each position is a *field*, and holds the
 * id of an actor's local state, the id of an observer's record, or the number of crashes. A *packed* state
 * has the same fields, encoded in a few 32-bit words by the `Layout`. A *queue record* is a packed state
 * followed by one word: its sleep set or, with symmetry reduction, the size of its orbit.
 *
 * A *check set* is the clauses and coverage goals that must be evaluated again after a step, because the step
 * changed a view that they read.
 */

import type { IntArray } from '../containers/int-array.ts';
import type { Layout } from '../states/layout.ts';
import type { Envelope } from '../system/system.ts';
import type { LiveChannel } from '../tables/live-channel.ts';
import type { ObserverTable } from '../tables/observers.ts';
import type { Actions } from './actions.ts';
import type { EnabledSteps, MultiActorStepVisitor, StepFinder } from './finder.ts';

/**
 * The tables from which successors are computed. A table changes only by growing at its end, or by having an
 * empty entry filled in.
 */
export interface ExpansionTables {
  readonly finder: StepFinder;
  readonly layout: Layout;
  readonly actions: Pick<Actions<unknown, Envelope, unknown>, 'visit' | 'actorsByAction' | 'findWays'>;
  /** Returns whether a transition would overflow a link. Null if no link has a limited capacity. */
  readonly isBlocked: ((locals: Int32Array, transition: number) => boolean) | null;
  /** Whether the search may skip the steps in a state's sleep set. */
  readonly usesSleepSets: boolean;
  /** The index of the actor that takes each transition, indexed by transition id. */
  readonly actorByTransition: IntArray;
  /** The actor's local state after each transition, indexed by transition id. */
  readonly nextLocalByTransition: IntArray;
  /** The id of the check set to evaluate after each transition, indexed by transition id. */
  readonly checksAfter: IntArray;
  /** Returns the id of the union of two check sets. The empty check set has id 0. */
  mergeChecks(firstId: number, secondId: number): number;
  /**
   * The index of the field that counts crashes. It is the last field, directly after the observers' fields.
   */
  readonly crashField: number;
  /** The observers, including the ordered links, in the order of their fields. */
  readonly observers: readonly (Pick<
    ObserverTable<unknown, Envelope, unknown>,
    'afterTransition' | 'labelIds' | 'entries'
  > &
    Partial<Pick<LiveChannel<unknown, Envelope, unknown>, 'recipient' | 'sweeps'>>)[];
  /**
   * Null without symmetry reduction. `canonicalize` writes the representative of a state's orbit to `into`,
   * and returns the size of the orbit.
   */
  readonly symmetryGroup: { canonicalize(locals: Int32Array, into: Int32Array): number } | null;
}

/**
 * Computes the successors of a packed state by table look-ups, and calls the system only for missing entries.
 *
 * Each successor is written as a record of consecutive words:
 *
 *     without symmetry reduction:  state, sleep set, check set id
 *     with symmetry reduction:     representative, orbit size, check set id, state
 *
 * With symmetry reduction, the search stores the representative, but checks the properties in the state
 * itself, because the check set describes what the step changed in that state.
 */
export class Expansion implements MultiActorStepVisitor {
  /** The fields of the state that was most recently expanded. */
  readonly locals: Int32Array;
  /** The number of state-changing transitions from that state, including those that its sleep set skipped. */
  transitionCount = 0;
  private readonly tables: ExpansionTables;
  private readonly layout: Layout;
  /** Scratch buffers for the fields of a successor, and for the fields of its representative. */
  private readonly successorLocals: Int32Array;
  private readonly representative: Int32Array;
  private successorRecords = new Int32Array(0);
  private successorCount = 0;

  constructor(tables: ExpansionTables) {
    this.tables = tables;
    this.layout = tables.layout;
    this.locals = new Int32Array(tables.crashField + 1);
    this.successorLocals = this.locals.slice();
    this.representative = this.locals.slice();
  }

  /** The length of a successor's record, in words. */
  get recordWords(): number {
    return (this.tables.symmetryGroup ? 2 : 1) * this.layout.words + 2;
  }

  /** The offset, within a successor's record, of the state in which to check the properties. */
  get checkedStateOffset(): number {
    return this.tables.symmetryGroup ? this.layout.words + 2 : 0;
  }

  /**
   * Returns the successors of the state in a queue record, in the form that `computeSuccessors` describes.
   */
  expand(record: Int32Array): Int32Array | null {
    return this.computeSuccessors(record, this.findEnabledSteps(record));
  }

  /**
   * Unpacks a queue record into `locals`, and returns the enabled steps of single actors, except the steps
   * that the record's sleep set skips. A step that leaves its actor's local state unchanged is never skipped.
   * The result is valid until the finder is used again.
   */
  findEnabledSteps(record: Int32Array): EnabledSteps {
    const { finder, symmetryGroup, usesSleepSets } = this.tables;
    this.layout.unpack(record, 0, this.locals);
    // Symmetry reduction uses no sleep sets. The record's last word holds the size of the orbit instead.
    finder.find(this.locals, symmetryGroup || !usesSleepSets ? 0 : (record[this.layout.words] as number));
    return finder;
  }

  /**
   * Returns the records of the successors: first for the given steps in their order, then for crashes, and
   * then for actions. Steps that change no field have no successor. Call `findEnabledSteps` on the same
   * record first. Returns null if a successor needs more words than the layout has; the caller must then
   * widen its states and try again. The returned array is reused.
   */
  computeSuccessors(record: Int32Array, { steps, count, skippedCount }: EnabledSteps): Int32Array | null {
    const { locals } = this;
    const { finder, actions, crashField, isBlocked } = this.tables;
    this.successorCount = 0;
    for (let index = 0; index < count; index++) {
      // Each step has two words: its transition id, and the sleep set of its successor.
      const transition = steps[2 * index] as number;
      if (isBlocked?.(locals, transition)) continue;
      if (this.changesObserver(transition))
        this.addSuccessor(this.tables.checksAfter.data[transition] as number);
      else this.addLocalStep(record, transition, steps[2 * index + 1] as number);
    }
    finder.visitCrashes(locals, locals[crashField] as number, this);
    actions.visit(locals, this);
    this.transitionCount = skippedCount + this.successorCount;
    return this.layout.overflows
      ? null
      : this.successorRecords.subarray(0, this.recordWords * this.successorCount);
  }

  /**
   * Returns the number of states that the record at `offset` stands for, which is 1 without symmetry
   * reduction.
   */
  orbitSize(records: Int32Array, offset: number): number {
    return this.tables.symmetryGroup ? (records[offset + this.layout.words] as number) : 1;
  }

  /** Adds the successor for a crash or an action. An action that changes no field has no successor. */
  visitMultiActorStep(transitions: readonly number[], isCrash: boolean): void {
    const { checksAfter, mergeChecks } = this.tables;
    const { locals, successorLocals } = this;
    this.applyTransitions(locals, transitions, isCrash, successorLocals);
    let field = 0;
    while (field < locals.length && successorLocals[field] === locals[field]) field++;
    if (field === locals.length) return;
    let checks = 0;
    for (const id of transitions) checks = mergeChecks(checks, checksAfter.data[id] as number);
    this.addSuccessor(checks);
  }

  /**
   * Applies the transitions of one step to `locals`, and writes the resulting fields to `after`. A step has
   * several transitions only if several actors take it together.
   */
  applyTransitions(
    locals: Int32Array,
    transitions: readonly number[],
    isCrash: boolean,
    after: Int32Array,
  ): void {
    const { actorByTransition, nextLocalByTransition, crashField, observers } = this.tables;
    // For so few fields, a loop is faster than `set`.
    for (let field = 0; field <= crashField; field++) after[field] = locals[field] as number;
    for (const id of transitions) {
      after[actorByTransition.data[id] as number] = nextLocalByTransition.data[id] as number;
      for (let index = 0; index < observers.length; index++) {
        const field = crashField - observers.length + index;
        after[field] = (observers[index] as (typeof observers)[number]).afterTransition(
          after[field] as number,
          id,
          after,
        );
      }
    }
    if (isCrash) after[crashField] = (locals[crashField] as number) + 1;
  }

  /**
   * Adds the successor for a step that changes only its actor's field, by patching a copy of the packed
   * state. Adds nothing if the field keeps its value, or if the layout runs out of words.
   */
  private addLocalStep(record: Int32Array, transition: number, sleepSet: number): void {
    const { actorByTransition, nextLocalByTransition, checksAfter } = this.tables;
    const { layout, locals } = this;
    const actor = actorByTransition.data[transition] as number;
    const next = nextLocalByTransition.data[transition] as number;
    if (next === locals[actor]) return;
    layout.widen(actor, next);
    if (layout.overflows) return;

    const offset = this.allocateRecord();
    for (let word = 0; word < layout.words; word++)
      this.successorRecords[offset + word] = record[word] as number;
    // `flip` XORs bits into a field, so this replaces the old id by `next`.
    layout.flip(actor, next ^ (locals[actor] as number), this.successorRecords, offset);
    this.finishRecord(offset, sleepSet, checksAfter.data[transition] as number);
  }

  /**
   * Returns whether a transition changes the field of any observer in the state that is being expanded. If so, the
   * successor is in `successorLocals`.
   */
  private changesObserver(transition: number): boolean {
    const { observers, crashField } = this.tables;
    if (observers.length === 0) return false;
    const { locals, successorLocals } = this;
    this.applyTransitions(locals, [transition], /* isCrash */ false, successorLocals);
    for (let field = crashField - observers.length; field < crashField; field++)
      if (successorLocals[field] !== locals[field]) return true;
    return false;
  }

  /**
   * Adds the state in `successorLocals` as a successor, with an empty sleep set. Adds nothing if the layout
   * runs out of words.
   */
  private addSuccessor(checkSetId: number): void {
    if (!this.layout.widenToFit(this.successorLocals)) return;
    const offset = this.allocateRecord();
    this.layout.pack(this.successorLocals, this.successorRecords, offset);
    this.finishRecord(offset, /* sleepSet */ 0, checkSetId);
  }

  /** Makes room for one more successor record, and returns its offset. */
  private allocateRecord(): number {
    const offset = this.recordWords * this.successorCount++;
    if (offset + this.recordWords > this.successorRecords.length) {
      const longer = new Int32Array(2 * (offset + this.recordWords));
      longer.set(this.successorRecords);
      this.successorRecords = longer;
    }
    return offset;
  }

  /** Writes the words that follow the packed state in a successor's record. */
  private finishRecord(offset: number, sleepSet: number, checkSetId: number): void {
    const { successorRecords: successors, layout, tables } = this;
    const { words } = layout;
    successors[offset + words] = sleepSet;
    successors[offset + words + 1] = checkSetId;
    if (tables.symmetryGroup) this.replaceByRepresentative(tables.symmetryGroup, offset);
  }

  /**
   * Moves a successor's state to the end of its record, and puts its representative and orbit size in front.
   */
  private replaceByRepresentative(
    symmetryGroup: NonNullable<ExpansionTables['symmetryGroup']>,
    offset: number,
  ): void {
    const { layout, successorLocals, representative, successorRecords: successors } = this;
    successors.copyWithin(offset + this.checkedStateOffset, offset, offset + layout.words);
    layout.unpack(successors, offset, successorLocals);
    successors[offset + layout.words] = symmetryGroup.canonicalize(successorLocals, representative);
    if (layout.widenToFit(representative)) layout.pack(representative, successors, offset);
  }
}
