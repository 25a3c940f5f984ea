/**
 * Finds the enabled steps of a global state.
 *
 * A *transition list* holds the ids of the transitions that one step source offers. A variable named `list`
 * is the offset of such a list in `FinderTables.lists`, and 0 is the empty list. A source's *element* is its
 * entry in the sleep sets. A sleep set is a bit set of elements. The caches of type `PairTable` return -1 for
 * a missing entry.
 */

import type { IntArray } from '../containers/int-array.ts';
import { PairTable } from '../containers/pair-table.ts';
import { TupleInterner } from '../tables/interner.ts';
import { type SleepSetElement, SleepSets } from './sleep-sets.ts';
import { StepSources, type StepSourceTables } from './step-sources.ts';

/** Describes a joint step, or a part of one, to the finder, in terms of indexes and ids only. */
export interface JointStepShape {
  /** The index of the actor that takes the step. */
  readonly actor: number;
  /** The indexes of the actors that the step reads. */
  readonly readActors: readonly number[];
  /** For each actor that the step reads, the view id, indexed by local state. */
  readonly viewIds: readonly IntArray[];
  /**
   * The id of the guard's value, indexed by the local state of `actor`. The *guard* is the joint step's
   * `when` condition.
   */
  readonly guardIds: IntArray;
  /** The id in `guardIds` which means that the guard holds. */
  readonly guardTrueId: number;
  /** The entry in the sleep sets, which the parts of a joint step share. */
  readonly element: SleepSetElement;
}

/** A joint step, with the cache of its transitions. */
export interface JointStepTable extends JointStepShape {
  /** The index of the joint step in `StepFinder.jointSteps`. */
  readonly index: number;
  /** Interns the combinations of the views that the step reads. */
  readonly combinations: TupleInterner;
  /** A buffer for the combination that is being looked up. */
  readonly scratch: Int32Array;
  /** The transition list, keyed by the actor's local state and the id of the combination of views. */
  readonly lists: PairTable;
  /** The joint steps of the same actor that were declared earlier. */
  readonly earlierJointSteps: readonly JointStepTable[];
}

/**
 * A group of actors that crash together. A *way* to crash says which members lose their last write or, for an actor
 * with `restartChoices`, which choice it makes.
 */
interface CrashGroupShape {
  /** The indexes of the actors in the group. */
  readonly members: readonly number[];
  /** Whether a member loses its last write, indexed by way and member. In way 0, no member loses a write. */
  readonly ways: readonly (readonly boolean[])[];
}

/** A crash group, with the cache of its transitions. */
interface CrashGroup extends CrashGroupShape {
  /** One table per member, which maps a way and a local state to the id of the crash transition. */
  readonly transitionCache: readonly PairTable[];
  /** A buffer for the members' transition ids in the crash that was looked up last. */
  readonly transitions: number[];
}

/** Receives crashes and actions, which are the steps that several actors can take together. */
export interface MultiActorStepVisitor {
  /**
   * Receives one step, with a transition for each member of the group that crashes, or for each actor that
   * the action changes. The array is reused.
   */
  visitMultiActorStep(transitions: readonly number[], isCrash: boolean): void;
}

/** The static information about a system that the finder needs. */
export interface SystemShape {
  /** Whether each actor has internal steps, indexed by actor. */
  readonly hasInternal: readonly boolean[];
  readonly crashGroups: readonly CrashGroupShape[];
  /** The maximum number of crashes in a run. */
  readonly crashBudget: number;
}

/** The tables of the finder, and the functions that fill in missing entries. */
export interface FinderTables extends StepSourceTables {
  /**
   * All transition lists (see `Tabulation`). A list is identified by its offset in `data`, where its length
   * is followed by its transition ids. List 0 is empty.
   */
  readonly lists: { readonly data: Int32Array };
  /** The actor's local state after each transition, indexed by transition id. */
  readonly nextLocalByTransition: { readonly data: Int32Array };
  /**
   * The bit set of the step sources that each transition may *re-enable*, indexed by transition id. These
   * sources may offer other steps after the transition, for example because it sends them a message.
   */
  readonly reenabledSources: { readonly data: Int32Array };
  /** Computes the transition list of a joint step in a global state. */
  computeJointStepList(jointStepIndex: number, locals: Int32Array): number;
  countWaysToCrash(group: number, locals: Int32Array): number;
  /** Computes the transition of one member of a group that crashes in the given way. */
  computeCrashTransition(group: number, way: number, member: number, locals: Int32Array): number;
  /** Returns whether a crash in this local state may undo the actor's last write. */
  canLoseWrite(actor: number, local: number): boolean;
}

/** The steps of single actors that are enabled in a state. */
export interface EnabledSteps {
  /** Two words per step: the transition id, and the sleep set of the successor. */
  readonly steps: Int32Array;
  /** The number of steps in `steps`. */
  readonly count: number;
  /** The number of state-changing steps that were left out because of the sleep set. */
  readonly skippedCount: number;
}

/**
 * Finds the steps that are enabled in a global state by table look-ups, and asks `FinderTables` for missing
 * entries. To avoid allocation, `find` leaves its result in the finder itself, which implements
 * `EnabledSteps`.
 */
export class StepFinder implements EnabledSteps {
  readonly sleepSets: SleepSets;
  readonly stepSources: StepSources;
  steps = new Int32Array(128);
  count = 0;
  skippedCount = 0;
  private readonly tables: FinderTables;
  readonly jointSteps: JointStepTable[] = [];
  readonly crashGroups: readonly CrashGroup[];
  readonly shape: SystemShape;

  constructor(shape: SystemShape, tables: FinderTables) {
    this.shape = shape;
    this.tables = tables;
    this.sleepSets = new SleepSets(shape.hasInternal.length);
    this.stepSources = new StepSources(shape.hasInternal, tables, this.sleepSets);
    this.crashGroups = shape.crashGroups.map(({ members, ways }) => ({
      members,
      ways,
      transitionCache: members.map(() => new PairTable()),
      transitions: [],
    }));
  }

  /**
   * Adds a joint step, or a part of one. Add all joint steps before the first call of `find`.
   */
  addJointStep(shape: JointStepShape): void {
    const { actor, readActors } = shape;
    this.jointSteps.push({
      ...shape,
      index: this.jointSteps.length,
      combinations: new TupleInterner(readActors.length),
      scratch: new Int32Array(readActors.length),
      lists: new PairTable(),
      earlierJointSteps: this.jointSteps.filter((jointStep) => jointStep.actor === actor),
    });
  }

  /**
   * Finds the steps of single actors that are enabled in `locals`, except the steps of sources in the sleep
   * set. A self-loop, which leaves the local state unchanged, is included even if its source sleeps. Internal
   * steps come first, then joint steps, and then deliveries.
   */
  find(locals: Int32Array, sleepSet: number): void {
    const { stepSources } = this;
    this.count = 0;
    this.skippedCount = 0;
    // This fills `currentLists` with the transition list of each source. Joint steps are not among these
    // sources, and are looked up separately.
    stepSources.find(locals);
    this.addStepsOfSources(0, stepSources.internalSourceCount, locals, sleepSet);
    for (let index = 0; index < this.jointSteps.length; index++)
      this.addStepsOfJointStep(this.jointSteps[index]!, locals, sleepSet);
    this.addStepsOfSources(
      stepSources.internalSourceCount,
      stepSources.currentLists.length,
      locals,
      sleepSet,
    );
  }

  /** Visits the crashes that are enabled in `locals`, given that the run has had `crashCount` crashes. */
  visitCrashes(locals: Int32Array, crashCount: number, visitor: MultiActorStepVisitor): void {
    if (crashCount >= this.shape.crashBudget) return;
    for (let group = 0; group < this.crashGroups.length; group++) this.visitCrashesOf(group, locals, visitor);
  }

  /** Returns the transitions of each way in which a group can crash, whatever the budget. */
  listCrashesOf(group: number, locals: Int32Array): number[][] {
    const crashes: number[][] = [];
    this.visitCrashesOf(group, locals, { visitMultiActorStep: (taken) => crashes.push([...taken]) });
    return crashes;
  }

  private visitCrashesOf(group: number, locals: Int32Array, visitor: MultiActorStepVisitor): void {
    const wayCount = this.tables.countWaysToCrash(group, locals);
    for (let way = 0; way < wayCount; way++)
      if (this.canCrashInWay(group, way, locals))
        visitor.visitMultiActorStep(this.findCrashTransitions(group, way, locals), /* isCrash */ true);
  }

  /**
   * Returns the sleep set of the successor after a transition of the source `element`. A source sleeps in the
   * successor if it was asleep or explored earlier, is independent of `element`, and is not re-enabled by the
   * transition. See `SleepSets`.
   */
  sleepSetAfter(sleepSet: number, element: SleepSetElement, transition: number): number {
    return (
      (sleepSet | element.earlierBits) &
      element.independentBits &
      ~this.tables.reenabledSources.data[transition]!
    );
  }

  /** Returns the transition list of a joint step in a global state, without testing the guard. */
  findJointStepList(jointStepIndex: number, locals: Int32Array): number {
    const { actor, readActors, viewIds, combinations, scratch, lists } = this.jointSteps[jointStepIndex]!;
    for (let index = 0; index < readActors.length; index++) {
      scratch[index] = viewIds[index]!.data[locals[readActors[index]!]!]!;
    }
    const combinationId = combinations.id(scratch);
    const local = locals[actor]!;
    let list = lists.get(local, combinationId);
    if (list === -1) {
      list = this.tables.computeJointStepList(jointStepIndex, locals);
      lists.set(local, combinationId, list);
    }
    return list;
  }

  /** Returns the transition id of each member when a group crashes in the given way. The array is reused. */
  findCrashTransitions(groupIndex: number, way: number, locals: Int32Array): readonly number[] {
    const { members, transitions, transitionCache } = this.crashGroups[groupIndex]!;
    for (let member = 0; member < members.length; member++) {
      const local = locals[members[member]!]!;
      const table = transitionCache[member]!;
      let transition = table.get(way, local);
      if (transition === -1) {
        transition = this.tables.computeCrashTransition(groupIndex, way, member, locals);
        table.set(way, local, transition);
      }
      transitions[member] = transition;
    }
    return transitions;
  }

  /** Adds the steps of the step sources whose indexes are in the range [start, end). */
  private addStepsOfSources(start: number, end: number, locals: Int32Array, sleepSet: number): void {
    const { currentLists, sources } = this.stepSources;
    for (let index = start; index < end; index++) {
      const list = currentLists[index]!;
      if (list === 0) continue;
      const { data } = this.tables.lists;
      const { element } = sources[index]!;
      const lastOffset = list + data[list]!;
      for (let offset = list + 1; offset <= lastOffset; offset++)
        this.addStep(data[offset]!, element, locals, sleepSet);
    }
  }

  /**
   * Adds a step to the result, or only counts it if its source is in the sleep set. A self-loop is never
   * skipped. It changes the global state only if an observer notices it, so the finder cannot tell whether to
   * count it.
   */
  private addStep(transition: number, element: SleepSetElement, locals: Int32Array, sleepSet: number): void {
    if (
      (sleepSet & element.bit) !== 0 &&
      this.tables.nextLocalByTransition.data[transition] !== locals[element.actor]
    ) {
      this.skippedCount += 1;
      return;
    }
    const offset = 2 * this.count++;
    if (offset === this.steps.length) {
      const longer = new Int32Array(2 * offset);
      longer.set(this.steps);
      this.steps = longer;
    }
    this.steps[offset] = transition;
    this.steps[offset + 1] = this.sleepSetAfter(sleepSet, element, transition);
  }

  /**
   * Adds the transitions of a joint step, except those that the actor's internal steps or one of its earlier
   * joint steps already offer.
   */
  private addStepsOfJointStep(table: JointStepTable, locals: Int32Array, sleepSet: number): void {
    const list = this.findListIfEnabled(table, locals);
    if (list === 0) return;
    const { data } = this.tables.lists;
    const lastOffset = list + data[list]!;
    for (let offset = list + 1; offset <= lastOffset; offset++) {
      const transition = data[offset]!;
      if (!this.isOfferedEarlier(table, transition, locals))
        this.addStep(transition, table.element, locals, sleepSet);
    }
  }

  /** Returns whether the actor's internal steps or one of its earlier joint steps offer a transition. */
  private isOfferedEarlier(
    { actor, earlierJointSteps }: JointStepTable,
    transition: number,
    locals: Int32Array,
  ): boolean {
    if (this.listIncludes(this.stepSources.currentInternalList(actor), transition)) return true;
    for (let index = 0; index < earlierJointSteps.length; index++) {
      const list = this.findListIfEnabled(earlierJointSteps[index]!, locals);
      if (this.listIncludes(list, transition)) return true;
    }
    return false;
  }

  private listIncludes(list: number, transition: number): boolean {
    const { data } = this.tables.lists;
    for (let offset = list + data[list]!; offset > list; offset--)
      if (data[offset] === transition) return true;
    return false;
  }

  /** Returns the transition list of a joint step, or the empty list 0 if the guard is false. */
  private findListIfEnabled(
    { index, guardIds, guardTrueId, actor }: JointStepTable,
    locals: Int32Array,
  ): number {
    return guardIds.data[locals[actor]!] === guardTrueId ? this.findJointStepList(index, locals) : 0;
  }

  /**
   * Returns whether a group can crash in this way: every member that is to lose a write must have one to
   * lose.
   */
  private canCrashInWay(group: number, way: number, locals: Int32Array): boolean {
    if (way === 0) return true;
    const { members, ways } = this.crashGroups[group]!;
    return members.every(
      (actor, member) => !ways[way]?.[member] || this.tables.canLoseWrite(actor, locals[actor]!),
    );
  }
}
