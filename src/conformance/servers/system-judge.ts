/**
 * Checks the properties and coverage goals of a system along one live run. The model checker would tabulate every
 * state, which takes longer than a step of a function, and walks seldom meet a state twice.
 */
import type { Envelope, Fact, Local, LocalStep, System } from '../../../model-check/index.ts';
import { canonical } from '../../../model-check/internal.ts';
import type { Violation } from './live-run.ts';
import type { AnyServerEvent } from './live-server.ts';

type JudgedSystem<S, M extends Envelope, E> = Pick<
  System<S, M, E>,
  'observers' | 'properties' | 'coverageGoals'
>;

/** All messages of one actor, and the distinct results of each function that has been given to `selectSent`. */
class SentMessages<M> {
  readonly messages: M[] = [];
  private readonly selections = new Map<
    (message: M) => unknown,
    { seenCount: number; readonly texts: Set<string>; values: unknown[]; readonly positions: number[] }
  >();

  /** Returns the results for the first `count` messages, as the same list for as long as none is new. */
  select<T>(select: (message: M) => T | undefined, count: number): readonly T[] {
    const selection = this.selections.getOrInsertComputed(select, () => ({
      seenCount: 0,
      texts: new Set<string>(),
      values: [],
      positions: [],
    }));
    const { texts, positions } = selection;
    for (; selection.seenCount < count; selection.seenCount++) {
      const value = select(this.messages[selection.seenCount]!);
      if (value === undefined || texts.has(canonical(value))) continue;
      texts.add(canonical(value));
      selection.values = [...selection.values, value];
      positions.push(selection.seenCount);
    }
    const isWhole = (positions.at(-1) ?? -1) < count;
    return (
      isWhole ? selection.values : selection.values.filter((_, index) => positions[index]! < count)
    ) as T[];
  }
}

class LiveLocal<S, M> implements Local<S, M> {
  readonly state: S;
  readonly outbox: SentMessages<M>;
  private readonly sentCount: number;

  constructor(state: S, outbox = new SentMessages<M>()) {
    this.state = state;
    this.outbox = outbox;
    this.sentCount = outbox.messages.length;
  }

  get sent(): readonly M[] {
    return this.outbox.messages.slice(0, this.sentCount);
  }

  selectSent<T>(select: (message: M) => T | undefined): readonly T[] {
    return this.outbox.select(select, this.sentCount);
  }
}

/** A step with the messages that it has sent, including repeated ones. */
export interface JudgedStep<S, M, E> extends LocalStep<S, M, E> {
  readonly messages: readonly M[];
}

export class SystemJudge<S, M extends Envelope, E> {
  private readonly system: JudgedSystem<S, M, E>;
  /** The actors and the observers, whose records appear as states. */
  private readonly locals = new Map<string, LiveLocal<S, M>>();
  private readonly viewsByFact = new Map<Fact<S, M>, unknown[]>();
  /** The facts that have changed since the last check. */
  private readonly changed = new Set<Fact<S, M>>();

  constructor(system: JudgedSystem<S, M, E>, initialStates: Iterable<readonly [string, S]>) {
    this.system = system;
    const records = (system.observers ?? []).map(({ name, initial }) => [name, initial as S] as const);
    for (const [name, state] of [...initialStates, ...records]) this.locals.set(name, new LiveLocal(state));
  }

  /** Moves an actor and the observers on, and returns the step as the system's functions read it. */
  advance(
    actor: string,
    event: LocalStep<S, M, E>['event'],
    state: S,
    messages: readonly M[],
  ): JudgedStep<S, M, E> {
    const before = this.locals.get(actor)!;
    for (const message of messages) before.outbox.messages.push(message);
    const after = new LiveLocal(state, before.outbox);
    const step = {
      actor,
      role: 'server',
      event,
      rule: (event as AnyServerEvent).type,
      before,
      after,
      messages,
    };
    this.update(actor, after);
    for (const observer of this.system.observers ?? []) {
      const label = observer.label(step);
      if (label === undefined) continue;
      const { state: record, outbox } = this.locals.get(observer.name)!;
      const next = observer.observe(record, label) as S;
      if (next !== record) this.update(observer.name, new LiveLocal(next, outbox));
    }
    return step;
  }

  /** Adds what the current state, and the step that has led to it, violate and reach. The first call has no step. */
  check(
    step: LocalStep<S, M, E> | undefined,
    violated: Violation[],
    reached: Set<{ readonly name: string }>,
  ): void {
    const { properties, coverageGoals = [] } = this.system;
    const isDue = (facts: readonly Fact<S, M>[]) => !step || facts.some(this.hasChanged);
    for (const property of properties) {
      let facts = step && property.step?.(step);
      for (const clause of property.clauses ?? [])
        if (isDue(clause.facts)) facts ??= clause.check(...clause.facts.map(this.read));
      if (facts !== undefined)
        violated.push({ name: property.name, kind: property.kind, statement: property.statement, facts });
    }
    for (const goal of coverageGoals) {
      if (reached.has(goal)) continue;
      const { state } = goal;
      const isInState = state && isDue(state.facts) && state.holds(...state.facts.map(this.read));
      if (isInState || (step && goal.step?.(step))) reached.add(goal);
    }
    this.changed.clear();
  }

  private readonly hasChanged = (fact: Fact<S, M>): boolean => this.changed.has(fact);

  private readonly read = (fact: Fact<S, M>): unknown => {
    const views = this.viewsByFact.getOrInsertComputed(fact, () =>
      fact.of.map((name) => fact.view(this.locals.get(name)!, name)),
    );
    return fact.combine([...views]);
  };

  private update(name: string, local: LiveLocal<S, M>): void {
    this.locals.set(name, local);
    for (const [fact, views] of this.viewsByFact) {
      const index = fact.of.indexOf(name);
      if (index === -1) continue;
      const view = fact.view(local, name);
      // The views of servers are the same objects for as long as nothing changes. An equal copy would only cost time.
      if (view === views[index]) continue;
      views[index] = view;
      this.changed.add(fact);
    }
  }
}
