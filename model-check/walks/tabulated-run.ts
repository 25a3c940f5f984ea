import { isSameJson } from '../json/equality.ts';
import type { TrackedProperty } from '../properties/property-checker.ts';
import type { Counterexample, CounterexampleStep } from '../report/report.ts';
import { compareSteps, describePath, describeTakenStep, type Path, type TakenStep } from '../search/path.ts';
import type { SystemTables } from '../search/system-tables.ts';
import type { Break, Envelope, LocalStep, Receive } from '../system/system.ts';
import { listReceivable, OrderedLink } from '../tables/ordered-link.ts';
import { type Move, type Send, type SteeredRun, type StepEvent, typeOfEvent } from './steered-run.ts';

/**
 * A run on the tables of a system. Unlike `Walker`, the run computes and checks only the steps that it takes, which
 * matters if each new transition is a call of an external program.
 */
export class TabulatedRun<S, M extends Envelope, E> implements SteeredRun<S, M, E> {
  readonly moves: Move<M, E>[] = [];
  readonly sends: Send<M, E>[] = [];
  readonly undelivered = new Set<Send<M, E>>();
  readonly violated: TrackedProperty[] = [];
  readonly reachedGoals = new Set<TrackedProperty>();
  readonly firedRules = new Set<string>();
  private readonly steps: Path['steps'][number][] = [];
  private readonly tables: SystemTables<S, M, E>;
  private readonly initial: Int32Array;
  private readonly chooseBelow: (count: number) => number;
  private locals: Int32Array;

  /** @param chooseBelow picks one of several ways to take a move, such as the ways to restart */
  constructor(tables: SystemTables<S, M, E>, initialIndex: number, chooseBelow: (count: number) => number) {
    this.tables = tables;
    this.chooseBelow = chooseBelow;
    this.initial = tables.initials[initialIndex]!;
    this.locals = this.initial;
    this.checkState(tables.checker.checkSets.fullSetId, []);
  }

  get actors(): SteeredRun<S, M, E>['actors'] {
    return this.tables.system.actors;
  }

  get length(): number {
    return this.steps.length;
  }

  get path(): Path {
    return { initial: this.initial, steps: this.steps };
  }

  get isOver(): boolean {
    return this.violated.length > 0 || this.tables.globalChecks.isBeyondConstraints(this.locals);
  }

  /** Returns the first actor's part of each step. */
  listSteps(): LocalStep<S, M, E>[] {
    return this.steps.map(({ taken }) => this.tables.tabulation.transitionOf(taken[0]!).step);
  }

  describeSteps(count: number): CounterexampleStep[] {
    return this.steps.slice(0, count).map((step, index) => describeTakenStep(this.tables, step, index + 1));
  }

  describeViolation(property: string): Counterexample {
    return describePath(this.tables, this.violated.find(({ name }) => name === property)!, this.path);
  }

  stateOf(actor: string): S {
    const index = this.indexOf(actor);
    return this.tables.tabulation.localOf(index, this.locals[index]!).state;
  }

  listOwnEvents(actor: string): StepEvent<M, E>[] {
    const { system, steps } = this.tables;
    const index = this.indexOf(actor);
    const canCrash = this.tables.crashesIn(this.locals) < (system.crashes?.budget ?? 0);
    const crashes = steps.finder.crashGroups
      .filter(({ members }) => canCrash && members[0] === index)
      .map(({ members }) => ({
        type: 'crash' as const,
        actors: members.map((member) => this.nameOf(member)),
      }));
    return [...this.listInternalEvents(actor), ...this.listSharedSteps(actor).map(this.eventOf), ...crashes];
  }

  take(actor: string, event: StepEvent<M, E>): boolean {
    return !this.isOver && this.takeOneOf(this.findOwnSteps(actor, event), event);
  }

  deliver(send: Send<M, E>, event: StepEvent<M, E> = { type: 'receive', message: send.message }): boolean {
    const { message, to } = send;
    this.undelivered.delete(send);
    const linkIndex = this.tables.observers.findIndex(
      (table) => table instanceof OrderedLink && table.link.from === message.from && table.link.to === to,
    );
    if (linkIndex !== -1 && !this.advanceLink(linkIndex, message)) return false;
    return !this.isOver && this.takeOneOf(this.findDeliveries(to, message), event, send);
  }

  /** Makes a message the next one of its link, and returns whether the recipient can now receive it. */
  private advanceLink(linkIndex: number, message: M): boolean {
    const { tabulation, observers } = this.tables;
    const table = observers[linkIndex] as OrderedLink<S, M, E>;
    const { from, to, lossy } = table.link;
    const isWanted = (other: M) => isSameJson(other, message);
    const isAccepted = (next: M) =>
      tabulation.accepts(this.indexOf(to), this.locals[this.indexOf(to)]!, next);
    while (!this.isOver) {
      const inTransit = table.messagesIn(this.locals[tabulation.actors.length + linkIndex]!);
      if (!inTransit.some(isWanted)) return false;
      if (listReceivable(table.link, inTransit).some(isWanted)) return isAccepted(message);

      const first = inTransit[0]!;
      if (lossy) {
        const loss: Break = { type: 'break', to, lost: 1, dropped: first, index: 0 };
        const sender = this.indexOf(from);
        const list = tabulation.buildBreakList(sender, this.locals[sender]!, [loss]);
        this.apply([tabulation.lists.data[list + 1]!]);
        continue;
      }
      const send = this.sends.findLast((other) => other.to === to && isSameJson(other.message, first));
      const receipt: Receive<M> = { type: 'receive', message: first };
      if (!isAccepted(first) || !this.takeOneOf(this.findDeliveries(to, first), receipt, send)) return false;
    }
    return false;
  }

  private listInternalEvents(actor: string): readonly E[] {
    return this.tables.system.actors[this.indexOf(actor)]?.internal?.(this.stateOf(actor)) ?? [];
  }

  /**
   * Returns an actor's joint steps, actions and breaks of links. They depend on more than the actor's own state,
   * so finding them takes computing every step. Systems that have none are spared that.
   */
  private listSharedSteps(actor: string): TakenStep[] {
    const { system, tabulation, observers } = this.tables;
    const canBreak = observers.some((table) => table instanceof OrderedLink && !table.link.lossy);
    if (!system.jointSteps?.length && !system.actions?.length && !canBreak) return [];
    const internal = this.listInternalEvents(actor);
    const isShared = (event: StepEvent<M, E>) =>
      !['receive', 'crash'].includes(typeOfEvent(event)) && !internal.some((own) => isSameJson(own, event));
    return this.tables
      .stepsFrom(this.locals)
      .filter((step) => tabulation.actorIndexes.data[step[0]!] === this.indexOf(actor))
      .filter((step) => isShared(this.eventOf(step)))
      .sort((a, b) => compareSteps(this.tables, a, b));
  }

  private findOwnSteps(actor: string, event: StepEvent<M, E>): TakenStep[] {
    const { system, tabulation, steps } = this.tables;
    const index = this.indexOf(actor);
    if (typeOfEvent(event) === 'crash') {
      const group = steps.finder.crashGroups.findIndex(({ members }) =>
        isSameJson(
          members.map((member) => this.nameOf(member)),
          Object(event).actors,
        ),
      );
      const canCrash = group !== -1 && this.tables.crashesIn(this.locals) < (system.crashes?.budget ?? 0);
      return canCrash ? steps.finder.listCrashesOf(group, this.locals) : [];
    }
    if (this.listInternalEvents(actor).some((own) => isSameJson(own, event)))
      return [[tabulation.transitionFor(index, this.locals[index]!, tabulation.internEvent(event))]];
    return this.listSharedSteps(actor).filter((step) => isSameJson(this.eventOf(step), event));
  }

  private findDeliveries(actor: string, message: M): TakenStep[] {
    const { tabulation } = this.tables;
    const index = this.indexOf(actor);
    const event = tabulation.internEvent({ type: 'receive', message });
    return tabulation.deliveriesFor(index, this.locals[index]!, event).map((id) => [id]);
  }

  /** Takes one of the ways to make a move, and prefers the way that has exactly the `wanted` event. */
  private takeOneOf(ways: readonly TakenStep[], wanted: StepEvent<M, E>, send?: Send<M, E>): boolean {
    const { tabulation, steps } = this.tables;
    const enabled = ways.filter(([id]) => !steps.isBlocked(this.locals, id as number));
    // A plain crash has no field that tells it from a request for any crash, so it is chosen like the other ways.
    const isSpecific = 'choice' in Object(wanted) || 'lost' in Object(wanted);
    const taken =
      enabled.length < 2
        ? enabled[0]
        : (enabled.find((step) => isSpecific && isSameJson(this.eventOf(step), wanted)) ??
          enabled[this.chooseBelow(enabled.length)]);
    if (!taken) return false;

    const first = taken[0]!;
    const unlinked = tabulation.messagesSentBy(first);
    const messages = [...unlinked, ...tabulation.effectOf(first).queued.filter((m) => !unlinked.includes(m))];
    const actor = this.nameOf(tabulation.actorIndexes.data[first]!);
    const isIdle = messages.length === 0 && !taken.some((id) => tabulation.changesState(id));
    const move: Move<M, E> = { actor, event: this.eventOf(taken), send, isIdle };
    this.moves.push(move);
    const countByRecipient = new Map<string, number>();
    for (const message of messages)
      for (const to of message.to) {
        const newSend = { message, to, sentBy: move, position: countByRecipient.get(to) ?? 0 };
        countByRecipient.set(to, newSend.position + 1);
        this.sends.push(newSend);
        this.undelivered.add(newSend);
      }
    this.apply(taken);
    return true;
  }

  /** Moves to the state after a step, and checks the step and the state. */
  private apply(taken: TakenStep): void {
    const { tabulation, checker, globalChecks, checksAfter } = this.tables;
    const from = this.locals;
    const matches = checker.properties.filter(
      (property) => globalChecks.describeStepViolation(property, from, taken) !== undefined,
    );
    let checkSetId = 0;
    for (const id of taken) {
      const { step } = tabulation.transitionOf(id);
      if (step.rule !== null) this.firedRules.add(step.rule);
      matches.push(...checker.testStep(step, (goal) => !this.reachedGoals.has(goal)));
      checkSetId = checker.checkSets.union(checkSetId, checksAfter.data[id]!);
    }
    this.steps.push({ from, taken });
    this.locals = this.tables.successor(from, taken);
    this.checkState(checkSetId, matches);
  }

  /** Evaluates a check set in the current state, and records its results and those of the last step. */
  private checkState(checkSetId: number, stepMatches: readonly TrackedProperty[]): void {
    const { checker, globalChecks } = this.tables;
    const { properties, coverageGoals } = checker;
    // The checker reports a result by setting `depth`.
    for (const tracked of [...properties, ...coverageGoals]) tracked.depth = -1;
    if (checkSetId !== 0) checker.evaluate(checkSetId, this.locals, this.length);
    const isMatched = (tracked: TrackedProperty) => tracked.depth !== -1 || stepMatches.includes(tracked);
    for (const goal of coverageGoals) if (isMatched(goal)) this.reachedGoals.add(goal);
    const violated = properties.filter(isMatched);
    this.violated.push(
      ...(violated.length > 0 ? violated : properties.filter((p) => globalChecks.isDeadlock(p, this.locals))),
    );
  }

  private readonly eventOf = ([id]: TakenStep): StepEvent<M, E> => {
    const { tabulation } = this.tables;
    return tabulation.eventOf(tabulation.transitionOf(id as number).event);
  };

  private indexOf(actor: string): number {
    return this.tables.tabulation.actorIndex(actor, 'a step');
  }

  private nameOf(actorIndex: number): string {
    return this.tables.tabulation.nameOf(actorIndex);
  }
}
