/** Fills the tables of enabled steps by calling the system. */

import { IntArray } from '../containers/int-array.ts';
import { PairTable } from '../containers/pair-table.ts';
import { bindForInterning } from '../gateway/gateway.ts';
import { listParts } from '../gateway/joint-step-parts.ts';
import { EntryKind } from '../gateway/replay-log.ts';
import { canonicalSet, frozenCopy } from '../json/canonical.ts';
import { sortDistinct } from '../system/select-sent.ts';
import type { Break, Crash, Envelope, JointStep, System } from '../system/system.ts';
import { SystemError } from '../system/system-error.ts';
import type { DeliveryTables } from '../tables/channel.ts';
import type { LiveChannel } from '../tables/live-channel.ts';
import { countBreakable, listReceivable, type OrderedLink } from '../tables/ordered-link.ts';
import type { Tabulation } from '../tables/tabulation.ts';
import type { ViewTable } from '../tables/view.ts';
import { Actions } from './actions.ts';
import { listCrashGroups, listWaysToCrash, type NamedCrashGroup } from './crash-groups.ts';
import {
  type FinderTables,
  type JointStepShape,
  type MultiActorStepVisitor,
  StepFinder,
  type SystemShape,
} from './finder.ts';

/** Receives every kind of step. */
export interface StepVisitor extends MultiActorStepVisitor {
  /** Receives a step of a single actor. */
  visitLocalStep(transition: number): void;
}

/** A joint step, or one part of it (see joint-step-parts.ts), with its views. */
export interface JointStepEntry<S, M extends Envelope, E> extends JointStepShape {
  readonly definition: JointStep<S, M, E>;
  /** Identifies the set of message types that this part reads. It is null if the step is not split. */
  readonly partKey: string | null;
  /** The view of each actor that the step reads. */
  readonly viewTables: readonly ViewTable<S, M>[];
}

/**
 * Connects the steps of a system to the `StepFinder`. The finder works on ids and caches its results. On a
 * cache miss it calls this class, which calls the system's functions. The miss is recorded in the *replay
 * log*, if the search keeps one for its checkpoints, so that a resumed search can rebuild the tables.
 */
export class Steps<S, M extends Envelope, E> implements FinderTables {
  readonly finder: StepFinder;
  readonly actions: Actions<S, M, E>;
  /**
   * Fills `FinderTables.reenabledSources`. A source that a transition may re-enable must leave the sleep set.
   */
  readonly reenabledSources = new IntArray();
  /** All transition lists (see `Tabulation`). */
  readonly lists: IntArray;
  /** The actor's local state after each transition, indexed by transition id. */
  readonly nextLocalByTransition: IntArray;
  private readonly tabulation: Tabulation<S, M, E>;
  readonly jointSteps: readonly JointStepEntry<S, M, E>[];
  private readonly namedCrashGroups: readonly NamedCrashGroup[];
  private readonly links: readonly OrderedLink<S, M, E>[];
  /** The results of `restartChoices`, indexed by actor and by the id of its variables. Null stands for undefined. */
  private readonly restartChoices: (readonly unknown[] | null | undefined)[][];
  /** Whether some link has a limited capacity. */
  readonly hasCapacities: boolean;
  /**
   * A hook of the symmetry check. It is called for each new pair of a receiver's local state and the first
   * message on the ordered link in `field`.
   */
  onNewDelivery: ((field: number, locals: Int32Array) => void) | null = null;
  /**
   * A hook of the symmetry check. It is called for each new combination of a local state and the views of a
   * joint step, before the resulting transitions are first used.
   */
  onNewJointStep: ((jointStepIndex: number, locals: Int32Array) => void) | null = null;

  /**
   * @param links the ordered links, whose fields follow the fields of the actors
   * @param splitsJointSteps whether each part of a joint step gets tables of its own
   */
  constructor(
    system: System<S, M, E>,
    tabulation: Tabulation<S, M, E>,
    links: readonly OrderedLink<S, M, E>[],
    splitsJointSteps: boolean,
  ) {
    this.tabulation = tabulation;
    this.lists = tabulation.lists;
    this.nextLocalByTransition = tabulation.targetLocals;
    this.namedCrashGroups = listCrashGroups(system).map((names) => ({
      names,
      ways: listWaysToCrash(system, names),
    }));
    const shape: SystemShape = {
      hasInternal: system.actors.map(({ internal }) => internal !== undefined),
      crashGroups: this.namedCrashGroups.map(({ names, ways }) => ({
        members: names.map((name) => tabulation.actorIndex(name, 'a crash group')),
        ways,
      })),
      crashBudget: system.crashes?.budget ?? 0,
    };
    this.finder = new StepFinder(shape, this);

    // Each part of a channel becomes a step source once it is in use.
    tabulation.onPartOpened = (actor, part) =>
      this.addSource(actor, part, (local, outbox) =>
        tabulation.buildDeliveryList(actor, local, part, outbox),
      );
    this.jointSteps = (system.jointSteps ?? []).flatMap((definition) =>
      this.addJointStep(definition, (splitsJointSteps && listParts(definition.events)) || [null]),
    );
    this.links = links;
    this.hasCapacities = links.some(({ link }) => link.capacity !== undefined);
    this.actions = new Actions(system, tabulation, this.hasCapacities ? this.isBlocked.bind(this) : null);
    this.restartChoices = system.actors.map(() => []);
    for (const [index, link] of links.entries()) this.addLink(link, system.actors.length + index);
  }

  /** Returns the index of the actor at the end of the link in `field`. */
  receiverOf(field: number): number {
    const { tabulation } = this;
    return tabulation.actorIndex(this.links[field - tabulation.actors.length]!.link.to, 'a link');
  }

  /** Returns the messages of the link in `field` that are next in line, and that the receiver accepts. */
  listAcceptedMessages(field: number, locals: Int32Array): M[] {
    const { tabulation } = this;
    const table = this.links[field - tabulation.actors.length]!;
    const receiver = this.receiverOf(field);
    return listReceivable(table.link, table.messagesIn(locals[field]!)).filter((message) =>
      tabulation.accepts(receiver, locals[receiver]!, message),
    );
  }

  /** Adds the step source that delivers the messages of a channel, which has this field. */
  addLiveChannel(channel: LiveChannel<S, M, E>, field: number): void {
    const { recipient } = channel;
    // The view of the empty record is the first, so it has id 0, which is the empty outbox and offers no steps.
    const { ids, interner } = channel.addView(({ state }) => state);
    this.addSource(recipient, { sender: field, outboxes: ids, lists: new PairTable() }, (local, outbox) =>
      this.tabulation.buildLiveDeliveryList(recipient, local, interner.values[outbox] as number[]),
    );
  }

  /** Returns whether a transition is not enabled after all, because it sends a message into a full link. */
  isBlocked(locals: Int32Array, transition: number): boolean {
    if (!this.hasCapacities) return false;
    const firstField = this.tabulation.actors.length;
    return this.links.some((link, index) => link.wouldOverflow(locals[firstField + index]!, transition));
  }

  get totalLocalStates(): number {
    return this.tabulation.totalLocalStates;
  }

  countLocalStates(actor: number): number {
    return this.tabulation.localCount(actor);
  }

  computeInternalList(actor: number, locals: Int32Array): number {
    this.tabulation.replayLog?.append(EntryKind.find, locals);
    return this.tabulation.buildInternalList(actor, locals[actor]!);
  }

  computeJointStepList(jointStepIndex: number, locals: Int32Array): number {
    const { actor } = this.jointSteps[jointStepIndex]!;
    this.tabulation.replayLog?.append(EntryKind.find, locals);
    const events = this.listJointStepEvents(jointStepIndex, locals);
    const list = this.tabulation.buildEventList(actor, locals[actor]!, events);
    this.onNewJointStep?.(jointStepIndex, locals);
    return list;
  }

  /** Calls the system for the events that a joint step offers in a global state, without testing the guard. */
  listJointStepEvents(jointStepIndex: number, locals: Int32Array): readonly E[] {
    const { actor, readActors, viewIds, viewTables, definition } = this.jointSteps[jointStepIndex]!;
    const viewValues = viewTables.map(
      ({ interner }, index) => interner.values[viewIds[index]!.data[locals[readActors[index]!]!]!],
    );
    return definition.events(this.tabulation.localOf(actor, locals[actor]!), viewValues);
  }

  countWaysToCrash(group: number, locals: Int32Array): number {
    return (this.findRestartChoices(group, locals) ?? this.namedCrashGroups[group]!.ways).length;
  }

  /** Implements `Explored.restartOffersOf`. */
  listRestartOffers(actor: number): { state: S; choices: readonly unknown[] }[] {
    const states = this.tabulation.actors[actor]?.states.values ?? [];
    return (this.restartChoices[actor] ?? []).flatMap((choices, stateId) =>
      choices ? [{ state: states[stateId] as S, choices }] : [],
    );
  }

  /** Returns the distinct choices of a group's first actor. An actor with choices is the only one in its group. */
  private findRestartChoices(group: number, locals: Int32Array): readonly unknown[] | null {
    const { tabulation } = this;
    const actor = this.finder.crashGroups[group]?.members[0] as number;
    const listChoices = tabulation.actors[actor]?.actor.restartChoices;
    if (!listChoices) return null;
    const cache = this.restartChoices[actor]!;
    const stateId = tabulation.stateIdOf(actor, locals[actor]!);
    if (cache[stateId] === undefined) {
      const choices = listChoices(tabulation.localOf(actor, locals[actor]!).state);
      cache[stateId] = choices ? sortDistinct(choices) : null;
      // No transition records this look-up, but a resumed search must still know that the crash was disabled.
      if (choices?.length === 0) tabulation.replayLog?.append(EntryKind.crash, [group, 0], locals);
    }
    return cache[stateId];
  }

  computeCrashTransition(group: number, way: number, member: number, locals: Int32Array): number {
    const { names, ways } = this.namedCrashGroups[group]!;
    const choices = this.findRestartChoices(group, locals);
    const lostBy = names.filter((_, index) => ways[way]?.[index]);
    const event: Crash = {
      type: 'crash',
      actors: names,
      ...(lostBy.length > 0 ? { lost: true } : {}),
      ...(lostBy.length > 0 && names.length > 1 ? { lostBy } : {}),
      ...(choices && { choice: choices[way] }),
    };
    const actor = this.tabulation.actorIndex(names[member]!, 'a crash group');
    this.tabulation.replayLog?.append(EntryKind.crash, [group, way], locals);
    return this.tabulation.crashTransition(actor, locals[actor]!, event);
  }

  canLoseWrite(actor: number, local: number): boolean {
    return this.tabulation.canLoseWrite(actor, local);
  }

  /** Visits every step that is enabled in `locals`, given that the run has had `crashCount` crashes. */
  visit(locals: Int32Array, crashCount: number, visitor: StepVisitor): void {
    const { finder } = this;
    finder.find(locals, /* sleepSet */ 0);
    // `finder.steps` has two words for each step, of which the first is the transition id.
    for (let index = 0; index < finder.count; index++) {
      const transition = finder.steps[2 * index]!;
      if (!this.isBlocked(locals, transition)) visitor.visitLocalStep(transition);
    }
    finder.visitCrashes(locals, crashCount, visitor);
    this.actions.visit(locals, visitor);
  }

  /**
   * Records which step sources a new transition may re-enable. Call this method for each transition, in the
   * order of their ids. A transition that an observer notices re-enables all sources (the bit set -1),
   * because an observer's record may depend on the order of the steps.
   */
  recordTransition(
    { actor, from, to }: { actor: number; from: number; to: number },
    isObserved: boolean,
  ): void {
    if (isObserved || from === to) {
      this.reenabledSources.push(isObserved ? -1 : 0);
      return;
    }
    let reenabled = this.finder.stepSources.findReenabled(actor, from, to);
    for (const { element, readActors, viewIds } of this.jointSteps) {
      const ids = viewIds[readActors.indexOf(actor)]?.data;
      if (ids && ids[from] !== ids[to]) reenabled |= element.bit;
    }
    this.reenabledSources.push(reenabled);
  }

  /** Adds a source of steps for an actor. Each cache miss of the source is recorded in the replay log. */
  private addSource(
    actor: number,
    sent: DeliveryTables,
    computeList: (local: number, outbox: number, locals: Int32Array) => number,
  ): void {
    this.finder.stepSources.addDeliverySource(actor, sent, (outbox, locals) => {
      this.tabulation.replayLog?.append(EntryKind.find, locals);
      return computeList(locals[actor]!, outbox, locals);
    });
  }

  /**
   * Adds the step sources of a link: the receiver takes a message, the link breaks, or a lossy link loses any
   * one message.
   */
  private addLink(table: OrderedLink<S, M, E>, field: number): void {
    const { tabulation } = this;
    const { from, to, ordered = true, lossy } = table.link;
    const addLinkSource = (
      name: string,
      { ids, interner }: ViewTable<S, M>,
      computeList: (actor: number, local: number, view: unknown) => number,
    ) => {
      const actor = tabulation.actorIndex(name, `the link from ${from} to ${to}`);
      this.addSource(
        actor,
        { sender: field, outboxes: ids, lists: new PairTable() },
        (local, outbox, locals) => {
          if (name === to) this.onNewDelivery?.(field, locals);
          return computeList(actor, local, interner.values[outbox]);
        },
      );
    };
    // The id of a view of the link serves as the outbox. The empty link is the first to be viewed, so its
    // view has id 0, which is the empty outbox and offers no steps.
    addLinkSource(
      to,
      table.addView(({ sent }) => listReceivable(table.link, sent)),
      (actor, local, messages) => tabulation.buildLinkDeliveryList(actor, local, messages as M[]),
    );
    // The sender takes the step in which the link breaks.
    addLinkSource(from, table.addView(countBreakable), (actor, local, maxLost) =>
      tabulation.buildBreakList(
        actor,
        local,
        Array.from({ length: maxLost as number }, (_, index) => ({ type: 'break', to, lost: index + 1 })),
      ),
    );
    if (!lossy) return;
    const toLoss = (dropped: M, index: number): Break => ({
      type: 'break',
      to,
      lost: 1,
      dropped,
      ...(ordered && { index }),
    });
    addLinkSource(
      from,
      table.addView(({ sent }) => (ordered ? sent : listReceivable(table.link, sent))),
      (actor, local, messages) => tabulation.buildBreakList(actor, local, (messages as M[]).map(toLoss)),
    );
  }

  /** Creates the views and the guard of a joint step, and registers each of its parts with the finder. */
  private addJointStep(
    definition: JointStep<S, M, E>,
    parts: readonly (readonly string[] | null)[],
  ): JointStepEntry<S, M, E>[] {
    const context = `joint step "${definition.name}"`;
    const actor = this.tabulation.actorIndex(definition.actor, context);
    const readActors = definition.of.map((name) => this.tabulation.actorIndex(name, context));
    if (readActors.length === 0) throw new SystemError(`${context} must read at least one actor`);

    // `addView` tabulates a function for all present and future local states of an actor, and gives each
    // distinct result an id.
    const guard = this.tabulation.addView(actor, (local) => definition.when?.(local) ?? true);
    const view = bindForInterning(definition, 'view');
    const wholeViews = readActors.map((readActor, index) =>
      this.tabulation.addView(readActor, (local) => view(local, definition.of[index]!)),
    );
    const element = this.finder.sleepSets.add(actor, /* rank */ 0, readActors);
    return parts.map((types) => {
      const viewTables = wholeViews.map((whole, index) =>
        types ? this.addPartView(readActors[index]!, whole, types) : whole,
      );
      const shape: JointStepShape = {
        actor,
        readActors,
        viewIds: viewTables.map(({ ids }) => ids),
        guardIds: guard.ids,
        guardTrueId: guard.interner.id(true),
        element,
      };
      this.finder.addJointStep(shape);
      return { ...shape, definition, partKey: types && canonicalSet(types), viewTables };
    });
  }

  /** Registers the view that has only the messages of some types from another view of the same actor. */
  private addPartView(actor: number, whole: ViewTable<S, M>, types: readonly string[]): ViewTable<S, M> {
    // Many local states have the same whole view. A frozen part is hashed only once.
    const partsByWholeId: unknown[] = [];
    return this.tabulation.addView(actor, (_, localId) => {
      const wholeId = whole.ids.get(localId);
      const messages = whole.interner.values[wholeId] as readonly { type: string }[];
      partsByWholeId[wholeId] ??= frozenCopy(messages.filter(({ type }) => types.includes(type)));
      return partsByWholeId[wholeId];
    });
  }
}
