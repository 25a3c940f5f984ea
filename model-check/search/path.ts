/** A *path* is a run, given as ids. This file orders the steps of paths, and describes a path for the report. */

import type { TrackedProperty } from '../properties/property-checker.ts';
import {
  appendQueuedMessages,
  describeDeadlock,
  describeStep,
  OUT_OF_REACH,
  toReported,
} from '../report/describe-step.ts';
import type { Counterexample, CounterexampleStep } from '../report/report.ts';
import type { Destination, Envelope } from '../system/system.ts';
import type { SystemTables } from './system-tables.ts';

/** The transition ids of one step. There are several only if several actors take the step together. */
export type TakenStep = readonly number[];

/** A path from an initial state. */
export interface Path {
  readonly initial: Int32Array;
  /** Each step, with the state in which the step starts. */
  readonly steps: readonly { readonly from: Int32Array; readonly taken: TakenStep }[];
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

/** Turns a path that ends in a violation into the counterexample of a report. */
export function describePath<S, M extends Envelope, E>(
  tables: SystemTables<S, M, E>,
  property: TrackedProperty,
  path: Path,
): Counterexample {
  const { system, tabulation } = tables;
  const steps = path.steps.map((step, index) => describeTakenStep(tables, step, index + 1));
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
  const { finalStates } = definition;
  const explain = (goal: Destination<S, M>) =>
    tables.checker.describeViolation(
      { facts: goal.facts, check: (...values) => goal.explain?.(...values) },
      finalState,
    );
  const globalViolation = finalStates
    ? describeDeadlock(statesIn(finalState), explain(finalStates), finalStates.expectedSteps)
    : lastStep && tables.globalChecks.describeStepViolation(property, lastStep.from, lastStep.taken);

  return {
    property: property.name,
    statement: definition.statement,
    ...(system.initials && { initial: toReported(statesIn(path.initial)) as Counterexample['initial'] }),
    length: steps.length,
    steps,
    // `facts` describes the violation. If there is no other description, the property is of the kind
    // `alwaysReachable`, and the run ends in a state that cannot reach its goal.
    facts: stepViolation ?? stateViolation ?? globalViolation ?? OUT_OF_REACH,
  };
}

export function describeTakenStep<S, M extends Envelope, E>(
  tables: SystemTables<S, M, E>,
  { from, taken }: Path['steps'][number],
  stepNumber: number,
): CounterexampleStep {
  const { system, tabulation } = tables;
  const steps = taken.map((id) => tabulation.transitionOf(id).step);
  const after = tables.successor(from, taken);
  const locals = system.actors.map(({ name }, actor) => [name, tabulation.localOf(actor, after[actor]!)]);
  const description = describeStep(
    system,
    { steps, next: { actors: Object.fromEntries(locals) } },
    stepNumber,
  );
  // Take the messages from the tables, which know the order in which they were sent. `queued` holds the
  // messages that were sent over ordered links.
  const sent = taken.flatMap((id, index) =>
    appendQueuedMessages(tabulation.newMessagesOf(id), steps[index]?.queued),
  );
  return { ...description, sent: sent.map(toReported) };
}
