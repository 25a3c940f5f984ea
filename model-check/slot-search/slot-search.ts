import { IntArray } from '../containers/int-array.ts';
import { wrapSystem } from '../gateway/wrap-system.ts';
import { type Reuse, ReuseRefuted } from '../purity/reuse.ts';
import { BreadthFirstSearch, type SearchOptions } from '../search/breadth-first-search.ts';
import { ShapeChange } from '../slots/slots.ts';
import { swapChanges } from '../slots/tries.ts';
import { Layout } from '../states/layout.ts';
import { initialActorStates } from '../system/initial-states.ts';
import type { Envelope, System } from '../system/system.ts';
import { OrderDependence } from '../system/system-error.ts';
import { agreesWithTables, createAuditSchedule, explainFailure } from './audit.ts';
import { EvenSample } from './even-sample.ts';
import { wouldTablesPay } from './hand-over.ts';
import { SlotClaims } from './slot-claims.ts';
import { SlotSpace, UnsuitedToSlots } from './slot-space.ts';
import { SuccessorFilter } from './successor-filter.ts';
import type { AnySystem, Handler } from './translation.ts';

/** The hidden state is compared whenever the number of expanded states has grown by this factor. */
const COMPARISON_SPACING = 64;

const MAX_SAMPLED_STATES = 1024;

/** Returns the number of states from one test for writes by the claims to the next. */
const spacingOfWriteTests = (expanded: number): number => (expanded < 512 ? 1 : expanded < 4096 ? 7 : 127);

/**
 * Explores a design without messages whose states are vectors of slots. The tables of the general search would have an
 * entry for each state of a large record, whereas a trie has one for each combination of values that a handler reads.
 *
 * The inherited tables get only a few states: those that are audited (audit.ts), and those of a counterexample.
 */
export class SlotSearch<S, M extends Envelope, E> extends BreadthFirstSearch<S, M, E> {
  readonly space: SlotSpace;
  readonly claims: SlotClaims;
  readonly reuse: Reuse;
  /** For the review: the states in which a slot first has some value, or in which a handler first fires. */
  notableStates: Int32Array[] = [];
  sampledStates = new EvenSample(MAX_SAMPLED_STATES);
  readonly declared: AnySystem;
  /** The state that is being expanded or checked. */
  private readonly vector: Int32Array;
  private successors = new SuccessorFilter(this.layout, this.queue.recordWords);
  /** The number of transitions of each handler. */
  private readonly firings: number[];
  /** For each field, 1 for each value that a notable state has. */
  private notedValues: IntArray[] = [];
  private readonly isAuditDue = createAuditSchedule();
  /** The numbers of expanded states at which each kind of test is next due. */
  private readonly due = {
    writeTest: 0,
    comparison: COMPARISON_SPACING,
    handOver: this.tuning.handOverStates,
  };

  constructor(
    declared: System<S, M, E>,
    handlers: readonly Handler[],
    reuse: Reuse,
    options: Pick<SearchOptions<S, M, E>, 'alwaysKeptStates' | 'tuning'>,
  ) {
    const { system } = wrapSystem(declared);
    const space = new SlotSpace(declared, handlers, initialActorStates(system), reuse);
    const { alwaysKeptStates, tuning } = options;
    super(system, { keepLevels: false, alwaysKeptStates, tuning, layout: new Layout(space.width) });
    this.declared = declared;
    this.space = space;
    this.reuse = reuse;
    this.claims = new SlotClaims(declared, space, this.checker);
    this.vector = new Int32Array(space.width);
    this.firings = handlers.map(() => 0);
    // The gateway explains the common mistakes in a property, such as a promise, so it gets the first call.
    this.checker.evaluate(this.checker.checkSets.fullSetId, this.initials[0]!, /* depth */ 0);
    this.addInitialStates();
  }

  override get bytes(): number {
    return super.bytes + this.space.tries.bytes + this.successors.bytes;
  }

  override get firingCounts(): ReadonlyMap<string, number> {
    const counts = new Map<string, number>();
    for (const [index, { rule }] of this.space.handlers.entries())
      counts.set(rule, (counts.get(rule) ?? 0) + this.firings[index]!);
    return new Map([...counts].filter(([, count]) => count > 0));
  }

  protected override addInitialStates(): void {
    const { space, layout, vector } = this;
    this.depth = -1;
    this.firings.fill(0);
    this.notedValues = Array.from(vector, () => new IntArray());
    this.notableStates = [];
    this.sampledStates = new EvenSample(MAX_SAMPLED_STATES);
    space.witnesses.clear();
    this.currentRecord = new Int32Array(this.queue.recordWords);
    this.successors = new SuccessorFilter(layout, this.queue.recordWords);
    this.explainingFailures(() => {
      for (const states of space.initials) {
        vector.set(space.encode(states, /* crashCount */ 0));
        if (!layout.widenToFit(vector)) this.widenRecords();
        layout.pack(vector, this.successors.record, 0);
        if (!this.states.add(this.successors.record)) continue;
        this.addNewState();
        if (vector.some((id, field) => this.notedValues[field]!.get(id) === 0)) this.note(vector);
      }
    });
    this.closeInitialLevel();
  }

  override run(count: number): boolean {
    const end = Math.min(this.levelEnd, this.cursor + count);
    const start = this.cursor;
    try {
      this.explainingFailures(() => {
        for (; this.cursor < end; this.cursor++) this.expandNext();
      });
    } catch (error) {
      if (!(error instanceof ShapeChange)) throw error;
      this.space.tries.merge(error.branch);
      this.restart(/* keepLevels */ false);
      this.deadEnds = { states: 0 };
      return false;
    }
    this.paths.addStates(end - start, /* threads */ 1, 'the states are vectors of slots');
    return this.finishBatch();
  }

  /** Lets the general search repeat the state in which a task has failed, because only that search can say why. */
  private explainingFailures(task: () => void): void {
    try {
      task();
    } catch (error) {
      if (error instanceof ShapeChange || error instanceof UnsuitedToSlots || error instanceof ReuseRefuted)
        throw error;
      this.reuse.confirm();
      explainFailure(this.declared, this, this.space, this.vector);
      // The general search tests the order of keys only in a sample of its calls, and so may miss this state.
      if (error instanceof OrderDependence) throw error;
      this.reuse.refute();
    }
  }

  private expandNext(): void {
    const { space, claims, vector, layout } = this;
    const { steps } = space;
    layout.unpack(this.queue.read(this.cursor, this.currentRecord), 0, vector);
    if (claims.constraints.length > 0 && claims.isBeyondConstraints(vector)) return;
    this.runDueTests();
    space.expand(vector, /* testsOrder */ true);
    claims.checkSteps(vector, this.depth);
    if (steps.length === 0) this.addDeadEnds(1);

    const { data, length } = steps;
    for (let step = 0; step < length;) {
      const successor = this.successors.offer(data, step, vector, this.currentRecord);
      if (successor === 'too wide') {
        this.widenRecords();
        continue;
      }
      this.transitions += 1;
      if (this.firings[data[step]!]!++ === 0) this.note(vector);
      if (successor === 'packed' && this.states.add(this.successors.record)) this.addSuccessor(step);
      step = data[step + 1]!;
    }
  }

  private addSuccessor(step: number): void {
    const { vector, notedValues } = this;
    const { data } = this.space.steps;
    const end = data[step + 1]!;
    swapChanges(data, step + 2, end, vector);
    this.addNewState();
    for (let change = step + 2; change < end; change += 2)
      if (notedValues[data[change]!]!.get(vector[data[change]!]!) === 0) this.note(vector);
    swapChanges(data, step + 2, end, vector);
  }

  private widenRecords(): void {
    this.widenStates();
    this.successors = new SuccessorFilter(this.layout, this.queue.recordWords);
    this.layout.pack(this.vector, this.currentRecord, 0);
  }

  /** Adds the state that is in `vector` and in the record of `successors`. */
  private addNewState(): void {
    this.addCandidates(this.successors.record);
    this.claims.checkState(this.vector, this.depth + 1);
    this.sampledStates.offer(this.vector);
  }

  private note(vector: Int32Array): void {
    this.notableStates.push(vector.slice());
    for (let field = 0; field < vector.length; field++) this.notedValues[field]!.put(vector[field]!, 1);
  }

  private runDueTests(): void {
    const { cursor, due, vector, claims } = this;
    if (cursor >= due.comparison) {
      due.comparison = COMPARISON_SPACING * cursor;
      this.reuse.confirm();
    }
    if (this.tuning.auditsSlots && this.isAuditDue(cursor)) {
      if (!agreesWithTables(this, this.space, claims, vector)) throw new Error('the audit has failed');
    }
    if (cursor >= due.writeTest) {
      due.writeTest = cursor + spacingOfWriteTests(cursor);
      for (const test of claims.stateTests) this.space.passes(test, vector, /* needsTwin */ true);
    }
    if (cursor >= due.handOver) {
      due.handOver = Infinity;
      if (wouldTablesPay(this, this.space)) throw new UnsuitedToSlots();
    }
  }

  protected override isBeyondConstraints(records: Int32Array, offset: number): boolean {
    if (this.claims.constraints.length === 0) return false;
    const vector = new Int32Array(this.space.width);
    this.layout.unpack(records, offset, vector);
    return this.claims.isBeyondConstraints(vector);
  }
}
