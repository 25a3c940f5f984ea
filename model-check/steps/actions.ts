import { IntArray } from '../containers/int-array.ts';
import { bindForInterning } from '../system/gateway.ts';
import { EntryKind } from '../system/replay-log.ts';
import type { Action, Envelope, System } from '../system/system.ts';
import { TupleInterner } from '../tables/interner.ts';
import type { Tabulation } from '../tables/tabulation.ts';
import type { MultiActorStepVisitor } from './finder.ts';

/** The ways to take an action. A way lists the transition ids of the actors that it changes. */
type Ways = readonly (readonly number[])[];

const NO_WAYS: Ways = [];

/** The actions that read the same actors in the same order. They share the look-up of these actors' states. */
interface ActionGroup {
  /** The indexes of the actors that the actions read and may write. */
  readonly actorIndexes: readonly number[];
  /** Interns the combinations of these actors' local states. */
  readonly combinations: TupleInterner;
  /** The combination that was looked up last, and its id, or -1 before the first look-up. */
  readonly latest: Int32Array;
  latestId: number;
  /** The actors' variables in that combination, or null if no action has needed them yet. */
  latestStates: readonly unknown[] | null;
}

/** The tabulated results of one action. */
interface ActionTable<S> {
  readonly action: Action<S>;
  readonly next: Action<S>['next'];
  readonly group: ActionGroup;
  readonly actorIndexes: readonly number[];
  /** The index in `Actions.wayLists`, indexed by combination id. It is 0 if the entry is not tabulated yet. */
  readonly wayListIndexes: IntArray;
  /** The id of the event, indexed by the number of the way, or by 0 if there is only one way. */
  readonly eventIds: IntArray;
}

/**
 * Finds the steps that the system's actions allow. An action reads and writes several actors atomically, and
 * may have several possible results, which are called its *ways*. Each action costs one table look-up per
 * global state, and one call of the system per distinct combination of its actors' local states.
 *
 * A global state is passed as `locals`, which holds the id of each actor's local state at the actor's index.
 */
export class Actions<S, M extends Envelope, E> {
  private readonly tables: readonly ActionTable<S>[];
  private readonly tabulation: Tabulation<S, M, E>;
  /** The tabulated lists of ways. Index 0 is unused, and all actions that are not enabled share index 1. */
  private readonly wayLists: Ways[] = [NO_WAYS, NO_WAYS];

  /**
   * The hook of the symmetry check. It is called after an action has been tabulated for a new combination of
   * local states.
   */
  onNewCombination: ((actionIndex: number, locals: Int32Array) => void) | null = null;

  constructor({ actions = [] }: System<S, M, E>, tabulation: Tabulation<S, M, E>) {
    this.tabulation = tabulation;
    const groups = new Map<string, ActionGroup>();
    this.tables = actions.map((action) => {
      const actorIndexes = action.of.map((name) =>
        tabulation.actorIndex(name, `the action "${action.name}"`),
      );
      const group = groups.get(actorIndexes.join()) ?? {
        actorIndexes,
        combinations: new TupleInterner(actorIndexes.length),
        latest: new Int32Array(actorIndexes.length),
        latestId: -1,
        latestStates: null,
      };
      groups.set(actorIndexes.join(), group);
      const next = bindForInterning(action, 'next');
      return { action, next, group, actorIndexes, wayListIndexes: new IntArray(), eventIds: new IntArray() };
    });
  }

  /** The indexes of the actors that each action reads, indexed by action. */
  get actorsByAction(): readonly (readonly number[])[] {
    return this.tables.map(({ actorIndexes }) => actorIndexes);
  }

  /** Visits every way to take every action in the global state `locals`. */
  visit(locals: Int32Array, visitor: MultiActorStepVisitor): void {
    for (let actionIndex = 0; actionIndex < this.tables.length; actionIndex++) {
      const ways = this.findWays(actionIndex, locals);
      for (let way = 0; way < ways.length; way++)
        visitor.visitMultiActorStep(ways[way] as readonly number[], /* isCrash */ false);
    }
  }

  /** Returns the ways to take an action in a global state. Each way is a list of transition ids. */
  findWays(actionIndex: number, locals: Int32Array): Ways {
    const table = this.tables[actionIndex] as ActionTable<S>;
    const combinationId = lookUpCombination(table.group, locals);
    const wayListIndex = table.wayListIndexes.get(combinationId);
    if (wayListIndex !== 0) return this.wayLists[wayListIndex] as Ways;

    // A resumed search rebuilds its tables by repeating the operations in the replay log.
    this.tabulation.replayLog?.append(EntryKind.act, [actionIndex], locals);
    const ways = this.tabulate(table, locals);
    table.wayListIndexes.put(combinationId, ways.length === 0 ? 1 : this.wayLists.push(ways) - 1);
    this.onNewCombination?.(actionIndex, locals);
    return ways;
  }

  nameOf(actionIndex: number): string {
    return (this.tables[actionIndex] as ActionTable<S>).action.name;
  }

  /**
   * Returns the indexes of the actions that a symmetry may rename an action to, which are its possible
   * *images*. These actions have the same name, and read the renamed actors in any order.
   *
   * @param actorPermutation the index of the actor that the symmetry renames each actor to
   */
  findImageActions(actionIndex: number, actorPermutation: Int32Array): number[] {
    const toSetKey = (actorIndexes: readonly number[]) => [...actorIndexes].sort((a, b) => a - b).join();
    const { action, actorIndexes } = this.tables[actionIndex] as ActionTable<S>;
    const imageKey = toSetKey(actorIndexes.map((actor) => actorPermutation[actor] as number));
    return [...this.tables.keys()].filter((candidateIndex) => {
      const table = this.tables[candidateIndex] as ActionTable<S>;
      return table.action.name === action.name && toSetKey(table.actorIndexes) === imageKey;
    });
  }

  /**
   * Calls an action on the states of its actors, and records each resulting way as transitions. A way that
   * changes no actor is left out, unless an observer, a property or a coverage goal notices it.
   */
  private tabulate(table: ActionTable<S>, locals: Int32Array): Ways {
    const { group } = table;
    group.latestStates ??= this.statesIn(group, locals);
    const results = table.next(group.latestStates as readonly S[]);
    if (results.length === 0) return NO_WAYS;

    const ways = this.internWays(table, locals, results);
    const listed: number[][] = [];
    for (let wayIndex = 0; wayIndex < ways.length; wayIndex++) {
      const event = this.eventIdOf(table, ways.length > 1 ? wayIndex + 1 : 0);
      const taken = this.addTransitions(table, locals, ways[wayIndex] as number[], event);
      // `isListed` is true for a transition that changes its actor or is noticed, as described above.
      if (taken.length > 1 || this.tabulation.isListed(taken[0] as number)) listed.push(taken);
    }
    return listed;
  }

  /** An action reads only the `state` of each local state: the actor's variables, without its sent messages. */
  private statesIn({ actorIndexes }: ActionGroup, locals: Int32Array): S[] {
    return actorIndexes.map((actor) => this.tabulation.localOf(actor, locals[actor] as number).state);
  }

  /** Returns the distinct results of an action, each as the ids of its actors' new states. */
  private internWays(
    { actorIndexes }: ActionTable<S>,
    locals: Int32Array,
    results: readonly (readonly S[])[],
  ): number[][] {
    const { tabulation } = this;
    const ways: number[][] = [];
    for (const result of results) {
      const way: number[] = [];
      for (let index = 0; index < actorIndexes.length; index++) {
        const actor = actorIndexes[index] as number;
        way.push(tabulation.internNextState(actor, locals[actor] as number, result[index] as S));
      }
      ways.push(way);
    }
    if (ways.length < 2) return ways;

    // Sort the ways by their text, so that their order does not depend on ids.
    const toWayKey = (way: readonly number[]) =>
      `[${way.map((state, index) => tabulation.actors[actorIndexes[index] as number]?.states.textOf(state))}]`;
    return [...new Map(ways.map((way) => [toWayKey(way), way]))]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([, way]) => way);
  }

  /** Returns the transitions of the actors that a way changes. Without any, the first actor takes a self-loop. */
  private addTransitions(
    { action: { name }, actorIndexes }: ActionTable<S>,
    locals: Int32Array,
    way: readonly number[],
    event: number,
  ): number[] {
    const { tabulation } = this;
    const taken: number[] = [];
    for (let index = 0; index < way.length; index++) {
      const actor = actorIndexes[index] as number;
      const localId = locals[actor] as number;
      if (way[index] !== tabulation.stateIdOf(actor, localId))
        taken.push(tabulation.actionTransition(actor, localId, way[index] as number, event, name));
    }
    if (taken.length > 0) return taken;
    const first = actorIndexes[0] as number;
    return [tabulation.actionTransition(first, locals[first] as number, way[0] as number, event, name)];
  }

  /** Returns the event id for an action. `way` counts from 1, and is 0 if there is only one way. */
  private eventIdOf({ action: { name, of: actors }, eventIds }: ActionTable<S>, way: number): number {
    return eventIds.getOrCompute(way, () =>
      this.tabulation.internEvent({ type: 'action', name, actors, ...(way > 0 && { way }) } as E),
    );
  }
}

/** Returns the id of the combination of local states that a group reads in a global state. */
function lookUpCombination(group: ActionGroup, locals: Int32Array): number {
  const { actorIndexes, latest } = group;
  let isLatest = group.latestId !== -1;
  for (let index = 0; index < actorIndexes.length; index++) {
    const localId = locals[actorIndexes[index] as number] as number;
    isLatest &&= latest[index] === localId;
    latest[index] = localId;
  }
  if (isLatest) return group.latestId;
  group.latestId = group.combinations.id(latest);
  group.latestStates = null;
  return group.latestId;
}
