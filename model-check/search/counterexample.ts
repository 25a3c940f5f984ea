/**
 * Reconstructs the run that leads to a violation, and describes it for the report.
 *
 * A *path* here is a run, given as ids. A *step property* is a property that forbids certain steps, as
 * opposed to certain states.
 */

import { IntArray, upTo } from '../containers/int-array.ts';
import type { TrackedProperty } from '../properties/property-checker.ts';
import {
  appendQueuedMessages,
  describeDeadlock,
  describeStep,
  OUT_OF_REACH,
} from '../report/describe-step.ts';
import type { Counterexample, CounterexampleStep } from '../report/report.ts';
import { StateSet } from '../states/state-set.ts';
import type { Envelope } from '../system/system.ts';
import type { BreadthFirstSearch } from './breadth-first-search.ts';
import { PredecessorFilter } from './predecessor-filter.ts';
import type { SystemTables } from './system-tables.ts';

/** The transition ids of one step. There are several only if several actors take the step together. */
export type TakenStep = readonly number[];

/**
 * Finds the shortest path to the violation of a property. `property.depth` is its length.
 *
 * States have no pointers to their parents, so the levels are read again. A backward pass marks the states
 * that lead to a violation. A forward pass then chooses, at each level, the first step to a marked state in
 * the order of `compareSteps`. The counterexample therefore does not depend on the order of the search.
 */
export function findPathToViolation<S, M extends Envelope, E>(
  search: BreadthFirstSearch<S, M, E>,
  property: TrackedProperty,
): Path {
  const { checker, globalChecks } = search;
  const { step, globalStep } = checker.definitionOf(property);
  return findShortestPath(search, {
    depth: property.depth,
    // Before the last level, visit only the expanded states, since only their steps have been tabulated.
    forEachState: (depth, visit) =>
      search.forEachState(depth, /* onlyExpanded */ depth < property.depth, visit),
    isEndState: (locals) =>
      checker.isViolatedIn(property, locals) || globalChecks.isDeadlock(property, locals),
    ...(step && { lastStep: findViolatingSteps(search, property) }),
    ...(globalStep && {
      lastStep: {
        includes: (taken, from) => globalChecks.describeStepViolation(property, from, taken) !== undefined,
        mayStartIn: () => true,
      },
    }),
  });
}

/** Finds the tabulated transitions that violate a step property, with which a counterexample may end. */
function findViolatingSteps<S, M extends Envelope, E>(
  { checker, tabulation }: SystemTables<S, M, E>,
  property: TrackedProperty,
): LastStep {
  // 1 if the transition violates the property, or else 0, indexed by transition id.
  const violationCache = new IntArray();
  const violates = (id: number) =>
    violationCache.getOrCompute(id, () =>
      Number(checker.isViolatedBy(property, tabulation.transitionOf(id))),
    ) === 1;
  const startsByActor = tabulation.actors.map(() => new Set<number>());
  // `actorIndexes` has one element per transition, so this visits all transition ids.
  const violating = upTo(tabulation.actorIndexes.length)
    .filter(violates)
    .map((id) => tabulation.transitionOf(id));
  // Collect, for each actor, the local states in which a violating transition starts.
  for (const { actor, from } of violating) startsByActor[actor]?.add(from);
  return {
    includes: (taken) => taken.some(violates),
    mayStartIn: (locals) => startsByActor.some((starts, actor) => starts.has(locals[actor]!)),
  };
}

/** The steps with which a path may end, whichever state they lead to. */
interface LastStep {
  /** Returns whether the path may end with this step, taken in the state `from`. */
  includes(taken: TakenStep, from: Int32Array): boolean;
  /** Returns false only if an expanded state certainly has no such step. */
  mayStartIn(locals: Int32Array): boolean;
}

/** Describes where a path must end, and through which states it may pass. */
interface PathTarget {
  /** The length of the path. */
  readonly depth: number;
  /**
   * Visits the states of a level. In the last level, it suffices to visit the states that may end the path.
   */
  forEachState(depth: number, visit: (locals: Int32Array) => void): void;
  /** Returns whether the path may end in this state of the last level. */
  isEndState(locals: Int32Array): boolean;
  /** Present if the path may also end with certain steps, as it does for a step property. */
  readonly lastStep?: LastStep;
}

/** A path from an initial state. */
export interface Path {
  readonly initial: Int32Array;
  /** Each step, with the state in which the step starts. */
  readonly steps: readonly { readonly from: Int32Array; readonly taken: TakenStep }[];
}

/** Turns a path that ends in a violation into the counterexample of a report. */
export function describePath<S, M extends Envelope, E>(
  tables: SystemTables<S, M, E>,
  property: TrackedProperty,
  path: Path,
): Counterexample {
  const { system, tabulation } = tables;
  const steps = path.steps.map(({ taken }, index) => describeTakenStep(tables, taken, index + 1));
  const lastStep = path.steps[path.steps.length - 1];
  const finalState = lastStep ? tables.successor(lastStep.from, lastStep.taken) : path.initial;
  const statesIn = (locals: Int32Array) =>
    Object.fromEntries(
      system.actors.map(({ name }, actor) => [name, tabulation.localOf(actor, locals[actor]!).state]),
    );

  const definition = tables.checker.definitionOf(property);
  const stepViolation = lastStep?.taken
    .map((id) => definition.step?.(tables.tabulation.transitionOf(id).step))
    .find((sentence) => sentence !== undefined);
  const stateViolation = definition.clauses
    ?.map((clause) => tables.checker.describeViolation(clause, finalState))
    .find((sentence) => sentence !== undefined);
  const globalViolation = definition.finalStates
    ? describeDeadlock(statesIn(finalState))
    : lastStep && tables.globalChecks.describeStepViolation(property, lastStep.from, lastStep.taken);

  return {
    property: property.name,
    statement: definition.statement,
    ...(system.initials && { initial: statesIn(path.initial) as Counterexample['initial'] }),
    length: steps.length,
    steps,
    // `facts` describes the violation. If there is no other description, the property is of the kind
    // `alwaysReachable`, and the run ends in a state that cannot reach its goal.
    facts: stepViolation ?? stateViolation ?? globalViolation ?? OUT_OF_REACH,
  };
}

/**
 * Returns the shortest path to the target whose steps come first in the order of `compareSteps`. The path
 * starts in the first initial state that has such a path.
 */
export function findShortestPath<S, M extends Envelope, E>(
  search: BreadthFirstSearch<S, M, E>,
  target: PathTarget,
): Path {
  const marked = markBackwards(search, target);
  const packed = new Int32Array(search.layout.words);
  // `pack` returns false for a state that is too large for the packed words, which the search cannot have
  // found.
  const initial = search.initials.find((locals) => search.pack(locals, packed) && marked[0]?.has(packed));
  if (!initial) throw new Error('cannot build the counterexample: no initial state leads to the violation');

  const leadsToTarget = createStepTest(search, target, marked);
  const steps: { from: Int32Array; taken: TakenStep }[] = [];
  let from = initial;
  for (let depth = 0; depth < target.depth; depth++) {
    const candidates = search.stepsFrom(from).filter((step) => leadsToTarget(from, step, depth));
    candidates.sort((a, b) => compareSteps(search, a, b));
    const taken = candidates[0];
    if (!taken)
      throw new Error(`cannot build the counterexample: no step at depth ${depth} leads to the violation`);
    steps.push({ from, taken });
    from = search.successor(from, taken);
  }
  return { initial, steps };
}

/** Returns, for each level, the states from which the end of the path is reachable in the remaining steps. */
function markBackwards<S, M extends Envelope, E>(
  search: BreadthFirstSearch<S, M, E>,
  target: PathTarget,
): StateSet[] {
  const marked: StateSet[] = [];
  const { words } = search.layout;
  const packed = new Int32Array(words);
  const leadsToTarget = createStepTest(search, target, marked);
  let nextLevelFilter = new PredecessorFilter(search);
  for (let depth = target.depth; depth >= 0; depth--) {
    const markedInLevel = new StateSet(search.layout);
    const levelFilter = new PredecessorFilter(search);
    const lastStep = depth + 1 === target.depth ? target.lastStep : undefined;
    target.forEachState(depth, (locals) => {
      // Computing the steps of a state is expensive, so the cheap filters rule out most states first.
      const isMarked =
        depth === target.depth
          ? target.isEndState(locals)
          : (nextLevelFilter.mayBePredecessor(locals) || lastStep?.mayStartIn(locals)) &&
            search.stepsFrom(locals).some((taken) => leadsToTarget(locals, taken, depth));
      if (!isMarked) return;
      levelFilter.add(locals);
      if (search.pack(locals, packed)) markedInLevel.add(packed);
    });
    marked[depth] = markedInLevel;
    nextLevelFilter = levelFilter;
  }
  return marked;
}

/** Returns whether a step from a state at `depth` leads to a marked state, or may itself end the path. */
type StepTest = (from: Int32Array, taken: TakenStep, depth: number) => boolean;

/** @param marked the marked states, indexed by level */
function createStepTest<S, M extends Envelope, E>(
  search: BreadthFirstSearch<S, M, E>,
  target: PathTarget,
  marked: readonly StateSet[],
): StepTest {
  const packed = new Int32Array(search.layout.words);
  const successor = new Int32Array(search.fields.count);
  return (from, taken, depth) => {
    const fitsLayout = search.pack(search.successor(from, taken, successor), packed);
    if (fitsLayout && marked[depth + 1]?.has(packed)) return true;
    return depth + 1 === target.depth && target.lastStep?.includes(taken, from) === true;
  };
}

/**
 * Orders two steps by actor, and then by the text of the event. This order does not depend on the order in
 * which the transitions were discovered.
 */
export function compareSteps<S, M extends Envelope, E>(
  tables: SystemTables<S, M, E>,
  a: TakenStep,
  b: TakenStep,
): number {
  const { tabulation } = tables;
  const transitionA = a[0]!;
  const transitionB = b[0]!;
  const keyA = tabulation.sortKeyOf(transitionA);
  const keyB = tabulation.sortKeyOf(transitionB);
  const actorOrder = tabulation.actorIndexes.data[transitionA]! - tabulation.actorIndexes.data[transitionB]!;
  return actorOrder || (keyA < keyB ? -1 : keyA > keyB ? 1 : 0);
}

export function describeTakenStep<S, M extends Envelope, E>(
  tables: SystemTables<S, M, E>,
  taken: TakenStep,
  stepNumber: number,
): CounterexampleStep {
  const { system, tabulation } = tables;
  const steps = taken.map((id) => tabulation.transitionOf(id).step);
  const description = describeStep(system, { steps }, stepNumber);
  // Take the messages from the tables, which know the order in which they were sent. `queued` holds the
  // messages that were sent over ordered links.
  const sent = taken.flatMap((id, index) =>
    appendQueuedMessages(tabulation.newMessagesOf(id), steps[index]?.queued),
  );
  return { ...description, sent: sent as unknown as CounterexampleStep['sent'] };
}
