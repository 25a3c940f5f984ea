/** Expands one state in TypeScript. */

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
  /** The fields of the observers that notice each transition, in ascending order, indexed by transition id. */
  readonly observedFields: readonly (readonly number[])[];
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
    Partial<Pick<LiveChannel<unknown, Envelope, unknown>, 'recipient' | 'recipientStates' | 'sweeps'>>)[];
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
  /** The leading parts of `successorRecords`, indexed by length. Creating one for each state would be slow. */
  private prefixes: (Int32Array | undefined)[] = [];
  /** The queue record of the state that is being expanded. */
  private record: Int32Array = new Int32Array(0);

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
    finder.find(this.locals, symmetryGroup || !usesSleepSets ? 0 : record[this.layout.words]!);
    return finder;
  }

  /**
   * Returns the records of the successors: first for the given steps in their order, then for crashes, and
   * then for actions. Steps that change no field have no successor. Call `findEnabledSteps` on the same
   * record first. Returns null if a successor needs more words than the layout has; the caller must then
   * widen its states and try again. The returned array is reused.
   */
  computeSuccessors(record: Int32Array, { steps, count, skippedCount }: EnabledSteps): Int32Array | null {
    const { locals, successorLocals } = this;
    const { finder, actions, crashField, isBlocked, checksAfter } = this.tables;
    this.record = record;
    this.successorCount = 0;
    for (let index = 0; index < count; index++) {
      // Each step has two words: its transition id, and the sleep set of its successor.
      const transition = steps[2 * index]!;
      if (isBlocked?.(locals, transition)) continue;
      copyFields(locals, successorLocals);
      this.applyTransition(transition, successorLocals);
      this.addSuccessor(steps[2 * index + 1]!, checksAfter.data[transition]!);
    }
    finder.visitCrashes(locals, locals[crashField]!, this);
    actions.visit(locals, this);
    this.transitionCount = skippedCount + this.successorCount;
    if (this.layout.overflows) return null;
    const length = this.recordWords * this.successorCount;
    this.prefixes[length] ??= this.successorRecords.subarray(0, length);
    return this.prefixes[length];
  }

  /**
   * Returns the number of states that the record at `offset` stands for, which is 1 without symmetry
   * reduction.
   */
  orbitSize(records: Int32Array, offset: number): number {
    return this.tables.symmetryGroup ? records[offset + this.layout.words]! : 1;
  }

  /** Adds the successor for a crash or an action. */
  visitMultiActorStep(transitions: readonly number[], isCrash: boolean): void {
    const { checksAfter, mergeChecks } = this.tables;
    this.applyTransitions(this.locals, transitions, isCrash, this.successorLocals);
    let checks = checksAfter.data[transitions[0]!]!;
    for (let index = 1; index < transitions.length; index++)
      checks = mergeChecks(checks, checksAfter.data[transitions[index]!]!);
    this.addSuccessor(/* sleepSet */ 0, checks);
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
    const { crashField } = this.tables;
    copyFields(locals, after);
    for (let index = 0; index < transitions.length; index++) this.applyTransition(transitions[index]!, after);
    if (isCrash) after[crashField] = locals[crashField]! + 1;
  }

  /** Applies one transition to a global state, in place. */
  private applyTransition(transition: number, state: Int32Array): void {
    const { actorByTransition, nextLocalByTransition, observedFields, crashField, observers } = this.tables;
    state[actorByTransition.data[transition]!] = nextLocalByTransition.data[transition]!;
    const fields = observedFields[transition]!;
    for (let index = 0; index < fields.length; index++) {
      const field = fields[index]!;
      const observer = observers[field - crashField + observers.length]!;
      state[field] = observer.afterTransition(state[field]!, transition, state);
    }
  }

  /** Adds the state in `successorLocals` as a successor, unless it equals the state that is being expanded. */
  private addSuccessor(sleepSet: number, checkSetId: number): void {
    const { record, successorLocals, representative, recordWords } = this;
    const { words } = this.layout;
    const offset = recordWords * this.successorCount;
    if (offset + recordWords > this.successorRecords.length) this.growRecords(2 * (offset + recordWords));
    const records = this.successorRecords;
    for (let word = 0; word < words; word++) records[offset + word] = record[word]!;
    if (!this.repack(this.locals, successorLocals, offset)) return;
    this.successorCount += 1;
    records[offset + words] = sleepSet;
    records[offset + words + 1] = checkSetId;

    const { symmetryGroup } = this.tables;
    if (!symmetryGroup || this.layout.overflows) return;
    // Move the state to the end of the record, and put its representative and orbit size in front.
    const stateOffset = offset + this.checkedStateOffset;
    for (let word = 0; word < words; word++) records[stateOffset + word] = records[offset + word]!;
    records[offset + words] = symmetryGroup.canonicalize(successorLocals, representative);
    this.repack(successorLocals, representative, offset);
  }

  /**
   * Changes the packed state at `offset` from the fields `before` to the fields `after`, and returns whether these
   * differ. The packed state is meaningless if the layout runs out of words.
   */
  private repack(before: Int32Array, after: Int32Array, offset: number): boolean {
    const { layout } = this;
    let differs = false;
    for (let field = 0; field < after.length; field++) {
      const changedBits = before[field]! ^ after[field]!;
      if (changedBits === 0) continue;
      differs = true;
      layout.widen(field, after[field]!);
      if (!layout.overflows) layout.flip(field, changedBits, this.successorRecords, offset);
    }
    return differs;
  }

  private growRecords(length: number): void {
    const longer = new Int32Array(length);
    longer.set(this.successorRecords);
    this.successorRecords = longer;
    this.prefixes = [];
  }
}

/** For so few fields, a loop is faster than `set`. */
function copyFields(from: Int32Array, to: Int32Array): void {
  for (let field = 0; field < from.length; field++) to[field] = from[field]!;
}
