/**
 * Checks the properties and coverage goals of a system along one live run. The model checker would tabulate every
 * state, which takes longer than a step of a function, and walks seldom meet a state twice.
 */
import type { Envelope, Fact, Local, LocalStep, System } from '../../../model-check/index.ts';
import { canonical, isSameJson } from '../../../model-check/internal.ts';
import { getOrAdd } from '../../support/collections.ts';
import type { Violation } from './live-run.ts';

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
    const selection = getOrAdd(this.selections, select, () => ({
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

interface FactValue {
  readonly views: unknown[];
  /** The local state from which each view was computed. */
  readonly sources: unknown[];
  value: unknown;
  /** The latest steps in which the fact was brought up to date, and in which it changed. */
  checkedAt: number;
  changedAt: number;
}

export class SystemJudge<S, M extends Envelope, E> {
  private readonly system: JudgedSystem<S, M, E>;
  /** The actors and the observers, whose records appear as states. */
  private readonly locals = new Map<string, LiveLocal<S, M>>();
  private readonly facts = new Map<Fact<S, M>, FactValue>();
  private stepCount = 0;

  constructor(system: JudgedSystem<S, M, E>, initialStates: Iterable<readonly [string, S]>) {
    this.system = system;
    for (const [name, state] of initialStates) this.locals.set(name, new LiveLocal(state));
    for (const { name, initial } of system.observers ?? [])
      this.locals.set(name, new LiveLocal(initial as S));
  }

  /** Moves an actor and the observers on, and returns the step as the system's functions read it. */
  advance(
    { actor, role, event, rule }: Pick<LocalStep<S, M, E>, 'actor' | 'role' | 'event' | 'rule'>,
    state: S,
    messages: readonly M[],
  ): JudgedStep<S, M, E> {
    const { locals } = this;
    const before = locals.get(actor)!;
    for (const message of messages) before.outbox.messages.push(message);
    const after = new LiveLocal(state, before.outbox);
    const step = { actor, role, event, rule, before, after, messages };
    locals.set(actor, after);
    this.stepCount += 1;
    for (const observer of this.system.observers ?? []) {
      const label = observer.label(step);
      if (label === undefined) continue;
      const record = locals.get(observer.name)!;
      const next = observer.observe(record.state, label) as S;
      if (next !== record.state) locals.set(observer.name, new LiveLocal(next, record.outbox));
    }
    return step;
  }

  /** Adds what the current state, and the step that has led to it, violate and reach. */
  check(
    step: LocalStep<S, M, E> | undefined,
    violated: Violation[],
    reached: Set<{ readonly name: string }>,
  ): void {
    for (const property of this.system.properties) {
      let facts = step && property.step?.(step);
      for (const clause of property.clauses ?? []) {
        const values = this.readIfChanged(clause.facts);
        if (values) facts ??= clause.check(...values);
      }
      const { name, kind, statement } = property;
      if (facts !== undefined) violated.push({ name, kind, statement, facts });
    }
    for (const goal of this.system.coverageGoals ?? []) {
      if (reached.has(goal)) continue;
      const values = goal.state && this.readIfChanged(goal.state.facts);
      if ((values && goal.state?.holds(...values)) || (step && goal.step?.(step))) reached.add(goal);
    }
  }

  /** Returns the values of some facts, unless all are the same as before the latest step. */
  private readIfChanged(facts: readonly Fact<S, M>[]): unknown[] | undefined {
    let hasChanged = false;
    for (const fact of facts) if (this.update(fact).changedAt === this.stepCount) hasChanged = true;
    return hasChanged ? facts.map((fact) => this.facts.get(fact)!.value) : undefined;
  }

  private update(fact: Fact<S, M>): FactValue {
    const { stepCount } = this;
    let known = this.facts.get(fact);
    if (!known) {
      known = { views: [], sources: [], value: undefined, checkedAt: -1, changedAt: stepCount };
      this.facts.set(fact, known);
    }
    if (known.checkedAt === stepCount) return known;
    known.checkedAt = stepCount;
    for (let index = 0; index < fact.of.length; index++) {
      const local = this.locals.get(fact.of[index]!)!;
      if (local === known.sources[index]) continue;
      known.sources[index] = local;
      const view = fact.view(local, fact.of[index]!);
      if (index < known.views.length && isSameJson(view, known.views[index])) continue;
      known.views[index] = view;
      known.changedAt = stepCount;
    }
    if (known.changedAt === stepCount) known.value = fact.combine([...known.views]);
    return known;
  }
}
