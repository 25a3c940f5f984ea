/**
 * Describes a system as a list of tables for the distributed search. A *table* computes either enabled steps
 * or the results of predicates. Each table reads only a small part of a state, its *key*, so that one entry
 * of the table serves many states.
 *
 * A table's *mask* turns a state into its key. It drops the fields that the table does not read, and maps
 * field values that the table cannot tell apart to the smallest of them.
 */

import type { IntArray } from '../containers/int-array.ts';
import { computeFactValue, type PredicateGroup, project } from '../properties/facts.ts';
import type { PredicateResult } from '../properties/result-sets.ts';
import type { TakenStep } from '../search/path.ts';
import type { SystemTables } from '../search/system-tables.ts';
import type { Envelope } from '../system/system.ts';
import type { Channel } from '../tables/channel.ts';
import type { Mask } from './cluster.ts';

/** The checker's tabulated local states, transitions and properties, from which each `Table` is computed. */
export type AnySystemTables = SystemTables<unknown, Envelope, unknown>;

export interface Table {
  /**
   * The fields that the table reads. A field with a `view` is read only through that view, which maps each
   * value of the field to a view id. A table must read in full every field that its steps change.
   */
  readonly reads: readonly (readonly [field: number, view?: IntArray | undefined])[];
  /** Returns true if the current level can skip the table, because it can yield no step and nothing new. */
  isIdle?(): boolean;
  /** Returns the steps that are enabled in a state. */
  enabledSteps?(locals: Int32Array): readonly TakenStep[];
  /** Returns the properties that a state violates and the coverage goals that it reaches. */
  evaluatePredicates?(locals: Int32Array): readonly PredicateResult[];
}

/** Creates all tables of a system. Table 0 reads nothing, so its only key counts the states of a level. */
export function createTables(systemTables: AnySystemTables): Table[] {
  const actors = [...systemTables.system.actors.keys()];
  const { actions } = systemTables.steps;
  return [
    { reads: [] },
    ...createPredicateTables(systemTables),
    ...actors.map((actor) => createInternalAndJointStepTable(systemTables, actor)),
    ...actors.flatMap((recipient) =>
      actors.map((sender) => createDeliveryTable(systemTables, recipient, sender)),
    ),
    ...createCrashTables(systemTables),
    // One table for each action. Each way to take the action, that is, each possible result, is a step.
    ...actions.actorsByAction.map(
      (participants, action): Table => ({
        reads: participants.map((actor) => [actor]),
        enabledSteps: (locals) => actions.findWays(action, locals),
      }),
    ),
  ];
}

/**
 * Computes the mask of a table, for all field values that are known so far. Two values of a field are
 * equivalent if they agree in every view through which the table reads the field.
 */
export function computeMask({ fields }: AnySystemTables, { reads }: Table, tableIndex: number): Mask {
  const computeFieldMask = (field: number) => {
    const views = reads.filter(([readField]) => readField === field).map(([, view]) => view);
    if (views.length === 0) return null;
    const smallestValueByViews = new Map<string, number>();
    return Array.from({ length: fields.valueCount(field) }, (_, value) => {
      const viewIds = views.map((view) => (view ? view.data[value] : value)).join();
      if (!smallestValueByViews.has(viewIds)) smallestValueByViews.set(viewIds, value);
      return smallestValueByViews.get(viewIds) as number;
    });
  };
  return [tableIndex, ...Array.from({ length: fields.count }, (_, field) => computeFieldMask(field))];
}

/**
 * Creates the table of an actor's internal steps and joint steps. They share one table because an event that
 * several of them offer must count as a single step.
 */
function createInternalAndJointStepTable(systemTables: AnySystemTables, actor: number): Table {
  const { finder } = systemTables.steps;
  const jointSteps = finder.jointSteps.filter((jointStep) => jointStep.actor === actor);
  // The transitions of internal events, as the offset of their list (see `collectDistinctSteps`), indexed by
  // local state id.
  const internalLists: number[] = [];
  return {
    reads: [
      [actor],
      ...jointSteps.flatMap(({ readActors, viewIds }) =>
        readActors.map((readActor, index) => [readActor, viewIds[index]] as const),
      ),
    ],
    isIdle: () => jointSteps.length === 0 && !systemTables.system.actors[actor]?.internal,
    enabledSteps: (locals) => {
      const localId = locals[actor]!;
      internalLists[localId] ??= systemTables.tabulation.buildInternalList(actor, localId);
      // The guard of a joint step is its `when` function, whose result is tabulated for each local state.
      // `guardIds` holds the id of that result, and `guardTrueId` is the id of `true`.
      const enabledJointSteps = jointSteps.filter(
        ({ guardIds, guardTrueId }) => guardIds.data[localId] === guardTrueId,
      );
      return collectDistinctSteps(systemTables, [
        internalLists[localId],
        ...enabledJointSteps.map(({ index }) => finder.findJointStepList(index, locals)),
      ]);
    },
  };
}

/** Creates the table of the steps in which `recipient` receives a message from `sender`. */
function createDeliveryTable(systemTables: AnySystemTables, recipient: number, sender: number): Table {
  const { tabulation } = systemTables;
  const channel = tabulation.actors[sender]?.channels[recipient] as Channel;
  return {
    // This is a getter, because the channel gains parts as the search finds new messages.
    get reads(): Table['reads'] {
      return [[recipient], ...channel.parts.map(({ outboxes }) => [sender, outboxes] as const)];
    },
    // No part is opened until the sender has sent something to this recipient.
    isIdle: () => channel.openedPartCount === 0,
    enabledSteps: (locals) => {
      const recipientLocal = locals[recipient]!;
      const senderLocal = locals[sender]!;
      return collectDistinctSteps(
        systemTables,
        channel.parts.map((part) =>
          tabulation.buildDeliveryList(recipient, recipientLocal, part, part.outboxes.get(senderLocal)),
        ),
      );
    },
  };
}

/**
 * Returns one step for each distinct transition in some lists of the tabulation. A list is given by its
 * offset in the tabulation's array of lists, where its length is stored, followed by its transition ids.
 */
function collectDistinctSteps({ tabulation }: AnySystemTables, listOffsets: readonly number[]): TakenStep[] {
  const { data } = tabulation.lists;
  const transitions = listOffsets.flatMap((offset) => [
    ...data.subarray(offset + 1, offset + 1 + data[offset]!),
  ]);
  return [...new Set(transitions)].map((transition) => [transition]);
}

/**
 * Creates one table for each group of actors that crash together. A group can crash in several ways, which
 * differ in the members that lose their last write.
 */
function createCrashTables(systemTables: AnySystemTables): Table[] {
  const { finder } = systemTables.steps;
  const { crashBudget } = finder.shape;
  return finder.crashGroups.map(({ members }, group) => ({
    reads: [...members, systemTables.fields.crashField].map((field) => [field]),
    isIdle: () => crashBudget === 0,
    enabledSteps: (locals) =>
      systemTables.crashesIn(locals) < crashBudget ? finder.listCrashesOf(group, locals) : [],
  }));
}

/**
 * Creates the tables of properties and coverage goals. Predicate groups with the same projections share a
 * table.
 */
function createPredicateTables(systemTables: AnySystemTables): Table[] {
  const { checker } = systemTables;
  const projectionsOf = ({ facts }: PredicateGroup) =>
    checker.projections.filter((candidate) => facts.some(({ projection }) => projection === candidate));
  const groupsByProjections = Map.groupBy(checker.groups, (group) =>
    String(projectionsOf(group).map((projection) => checker.projections.indexOf(projection))),
  );

  // A group is settled once earlier levels have violated all its properties and reached all its goals.
  // `tracked.depth` is the depth at which that happened, or -1 if it has not.
  const isSettled = ({ predicates }: PredicateGroup) =>
    predicates.every(({ tracked }) => tracked.depth !== -1 && tracked.depth < systemTables.depth);
  return [...groupsByProjections.values()].map((groups) => {
    const projections = projectionsOf(groups[0]!);
    return {
      reads: projections.flatMap(({ fields, views }) =>
        fields.map((field, index) => [field, views[index]?.ids] as const),
      ),
      isIdle: () => groups.every(isSettled),
      evaluatePredicates: (locals) => {
        // `project` stores the views of this state in the projection, where `computeFactValue` reads them.
        for (const projection of projections) project(projection, locals);
        return groups.flatMap(({ facts, predicates }) => {
          const values = facts.map(computeFactValue);
          // `tracked` is the property or goal of the predicate. `extraSteps` counts the further steps to the
          // violation or goal, or is -1 if there is none here.
          return predicates
            .map(({ tracked, evaluate }) => ({ tracked, extraSteps: evaluate(values) }))
            .filter(({ extraSteps }) => extraSteps !== -1);
        });
      },
    };
  });
}
