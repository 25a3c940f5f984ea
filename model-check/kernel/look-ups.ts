/**
 * Describes internal steps, deliveries, joint steps, crashes and actions in one common form, the `LookUp`, so
 * that the kernel needs only one way to find enabled steps.
 *
 * A *key* reduces the value of one field to the part that a look-up depends on, such as the messages for one
 * recipient. The *guard* is the key that is read first. It rules out most sources cheaply, because a guard of
 * 0 means that there are no steps.
 */
import type { JointStepTable } from '../steps/finder.ts';
import type { SleepSetElement } from '../steps/sleep-sets.ts';
import { findPendingOutbox, type StepSource } from '../steps/step-sources.ts';
import type { SearchTables } from './search.ts';

/** One input of a look-up: a view of one field. */
export interface LookUpKey {
  readonly field: number;
  /**
   * Maps a value of the field to an integer that identifies the part of the value that the look-up depends
   * on.
   */
  readonly view: (value: number) => number;
}

/** A step source, described as a function from a few fields of a state to a list of steps. */
export interface LookUp {
  /**
   * The first key. If its view is 0, the source has no steps. The view of a value may become 0 later, once
   * the search has found that the value offers no steps.
   */
  readonly guard: LookUpKey;
  /** The actor on whose whole local state the steps depend. */
  readonly actor: number;
  /** The further inputs. A number is the index of a field whose whole value matters. */
  readonly otherInputs: readonly (LookUpKey | number)[];
  /**
   * The source's entry in the sleep sets. It is absent for crashes and actions, which sleep sets never skip.
   */
  readonly sleepElement?: SleepSetElement;
  /**
   * Whether the steps are internal steps or joint steps of the actor. Several such sources may offer the same
   * step.
   */
  readonly isInternal?: boolean;
  readonly isCrash?: boolean;
  /**
   * For deliveries whose guard is a bit set of messages, the mask of the messages that the recipient ignores.
   * The mask of a value may gain bits later.
   */
  readonly ignored?: LookUpKey | undefined;
  /** Returns the transition ids of each step in a state. TypeScript must already have expanded that state. */
  steps(locals: Int32Array): readonly (readonly number[])[];
}

/**
 * Returns the look-up for an actor's internal steps, or for the deliveries from one sender to one recipient.
 * The guard is the sender's outbox. For internal steps, the outbox is 1 unless the local state is known to
 * have none.
 */
export function createSourceLookUp(search: SearchTables, source: StepSource): LookUp {
  const { actor, sender, outboxes, ignored, lists, element, isInternal } = source;
  return {
    guard: { field: sender, view: (value) => outboxes.data[value]! },
    actor,
    otherInputs: [],
    sleepElement: element,
    isInternal,
    ignored: ignored && { field: actor, view: (value) => ignored.get(value) },
    steps: (locals) => readStepList(search, lists.get(locals[actor]!, findPendingOutbox(source, locals))),
  };
}

/** Returns the look-up for a joint step. The guard is 1 if the step's `when` condition holds, and else 0. */
export function createJointStepLookUp(
  search: SearchTables,
  { actor, readActors, viewIds, guardIds, guardTrueId, element, index: jointStepIndex }: JointStepTable,
): LookUp {
  return {
    guard: { field: actor, view: (value) => Number(guardIds.data[value] === guardTrueId) },
    actor,
    // The actor's own view is left out, because its whole local state is an input already.
    otherInputs: readActors.flatMap((field, index) =>
      field === actor ? [] : [{ field, view: (value: number) => viewIds[index]?.data[value] as number }],
    ),
    sleepElement: element,
    isInternal: true,
    steps: (locals) => readStepList(search, search.finder.findJointStepList(jointStepIndex, locals)),
  };
}

/**
 * Returns a look-up for each group of actors that crash together. The guard is the number of crashes left.
 * There is one step for each way to crash.
 */
export function createCrashLookUps({ finder, crashField }: SearchTables): LookUp[] {
  const { crashBudget } = finder.shape;
  if (crashBudget === 0) return [];
  return finder.crashGroups.map(({ members: [actor = 0, ...others] }, group) => ({
    guard: { field: crashField, view: (crashCount) => crashBudget - crashCount },
    actor,
    otherInputs: others,
    isCrash: true,
    steps: (locals) => finder.listCrashesOf(group, locals),
  }));
}

/**
 * Returns a look-up for each action. An action has no cheap test that rules it out, so the guard is the value
 * of the first actor's field plus 1, which is never 0. The second actor, if any, serves as `actor`.
 */
export function createActionLookUps({ actions }: SearchTables): LookUp[] {
  return actions.actorsByAction.map(([first = 0, actor = first, ...others], actionIndex) => ({
    guard: { field: first, view: (value) => 1 + value },
    actor,
    otherInputs: others,
    steps: (locals) => actions.findWays(actionIndex, locals),
  }));
}

/**
 * Returns one step for each transition in the list at offset `list`. A list is stored as its length, followed
 * by the transition ids.
 */
function readStepList({ lists: { data } }: SearchTables, list: number): number[][] {
  // The search's tables return -1 for a list that has not been computed.
  if (list < 0) throw new Error('internal error: the steps of an expanded state are missing from the tables');
  const steps: number[][] = [];
  for (let index = 0; index < data[list]!; index++) steps.push([data[list + 1 + index]!]);
  return steps;
}
