/**
 * Checks the properties and coverage goals of a system along one live run. The model checker would tabulate every
 * state, which takes longer than a step of a function, and walks seldom meet a state twice.
 */
import type { CoverageGoal, Envelope, Fact, Local, LocalStep, System } from '../../../model-check/index.ts';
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

interface FactValue<S, M> {
  readonly fact: Fact<S, M>;
  readonly views: unknown[];
  /** Undefined until the views have been combined. */
  value: { readonly combined: unknown } | undefined;
  /** The clauses and goals that read the fact, and are not settled yet. */
  readers: Reader<S, M>[];
}

/** A clause or a coverage goal. */
interface Reader<S, M> {
  readonly facts: readonly FactValue<S, M>[];
  /** Whether a fact has changed since the reader was last evaluated. */
  isDue: boolean;
}

export class SystemJudge<S, M extends Envelope, E> {
  private readonly system: JudgedSystem<S, M, E>;
  /** The actors and the observers, whose records appear as states, each with the facts that read it. */
  private readonly sources = new Map<string, { local: LiveLocal<S, M>; readonly facts: FactValue<S, M>[] }>();
  private readonly facts = new Map<Fact<S, M>, FactValue<S, M>>();
  /** The readers of each property's clauses, and of each goal. */
  private readonly clauseReaders: readonly (readonly Reader<S, M>[])[];
  private openGoals: { readonly goal: CoverageGoal<S, M, E>; readonly reader: Reader<S, M> | undefined }[];

  constructor(system: JudgedSystem<S, M, E>, initialStates: Iterable<readonly [string, S]>) {
    this.system = system;
    const records = (system.observers ?? []).map(({ name, initial }) => [name, initial as S] as const);
    for (const [name, state] of [...initialStates, ...records])
      this.sources.set(name, { local: new LiveLocal(state), facts: [] });
    this.clauseReaders = system.properties.map(({ clauses = [] }) =>
      clauses.map(({ facts }) => this.addReader(facts)),
    );
    this.openGoals = (system.coverageGoals ?? []).map((goal) => ({
      goal,
      reader: goal.state && this.addReader(goal.state.facts),
    }));
  }

  /** Moves an actor and the observers on, and returns the step as the system's functions read it. */
  advance(
    actor: string,
    event: LocalStep<S, M, E>['event'],
    state: S,
    messages: readonly M[],
  ): JudgedStep<S, M, E> {
    const before = this.sources.get(actor)!.local;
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
      const { state: record, outbox } = this.sources.get(observer.name)!.local;
      const next = observer.observe(record, label) as S;
      if (next !== record) this.update(observer.name, new LiveLocal(next, outbox));
    }
    return step;
  }

  /** Adds what the current state, and the step that has led to it, violate and reach. */
  check(
    step: LocalStep<S, M, E> | undefined,
    violated: Violation[],
    reached: Set<{ readonly name: string }>,
  ): void {
    const { properties } = this.system;
    for (let index = 0; index < properties.length; index++) {
      const property = properties[index]!;
      const readers = this.clauseReaders[index]!;
      let facts = step && property.step?.(step);
      for (let clause = 0; clause < readers.length; clause++)
        if (readers[clause]!.isDue) facts ??= property.clauses![clause]!.check(...read(readers[clause]!));
      if (facts !== undefined)
        violated.push({ name: property.name, kind: property.kind, statement: property.statement, facts });
    }
    for (const open of this.openGoals) {
      const { goal, reader } = open;
      const isReached = (reader?.isDue && goal.state!.holds(...read(reader))) || (step && goal.step?.(step));
      if (!isReached) continue;
      reached.add(goal);
      this.openGoals = this.openGoals.filter((other) => other !== open);
      for (const fact of reader?.facts ?? []) fact.readers = fact.readers.filter((other) => other !== reader);
    }
  }

  private addReader(facts: readonly Fact<S, M>[]): Reader<S, M> {
    const reader = {
      facts: facts.map((fact) => this.facts.getOrInsertComputed(fact, this.addFact)),
      isDue: true,
    };
    for (const { readers } of reader.facts) readers.push(reader);
    return reader;
  }

  private readonly addFact = (fact: Fact<S, M>): FactValue<S, M> => {
    const views = fact.of.map((name) => fact.view(this.sources.get(name)!.local, name));
    const known = { fact, views, value: undefined, readers: [] };
    for (const name of fact.of) this.sources.get(name)!.facts.push(known);
    return known;
  };

  private update(name: string, local: LiveLocal<S, M>): void {
    const source = this.sources.get(name)!;
    source.local = local;
    for (const known of source.facts) {
      const { fact, views, readers } = known;
      if (readers.length === 0) continue;
      const index = fact.of.indexOf(name);
      const view = fact.view(local, name);
      // The views of servers are the same objects for as long as nothing changes. An equal copy would only cost time.
      if (view === views[index]) continue;
      views[index] = view;
      known.value = undefined;
      for (const reader of readers) reader.isDue = true;
    }
  }
}

/** Returns the current values of a reader's facts. */
function read<S, M>(reader: Reader<S, M>): unknown[] {
  reader.isDue = false;
  return reader.facts.map((known) => {
    known.value ??= { combined: known.fact.combine([...known.views]) };
    return known.value.combined;
  });
}
