import { Steps } from '../steps/steps.ts';
import { initialStates } from '../system/initial-states.ts';
import {
  CRASHES,
  type Envelope,
  type Fact,
  type Local,
  type LocalStep,
  type Predicate,
  type System,
} from '../system/system.ts';
import { SystemError } from '../system/system-error.ts';
import { Interner, TupleInterner } from '../tables/interner.ts';
import { type OrderedLink, orderedLinks } from '../tables/ordered-link.ts';
import { Tabulation } from '../tables/tabulation.ts';

/** The numbers of the actors' local states, then of what is in transit on ordered links, then the number of crashes. */
export type GlobalState = readonly number[];

export interface Move<S, M, E> {
  /** Several only when actors step together. */
  readonly steps: readonly LocalStep<S, M, E>[];
  readonly next: GlobalState;
}

/** The state graph of a system without its observers, from any state, reachable or not. */
export class Graph<S, M extends Envelope, E> {
  readonly system: System<S, M, E>;
  /** In the order of their declaration; two may be equal. */
  readonly initials: readonly GlobalState[];
  /** The names of the actors and ordered links, in their order in a global state. */
  readonly names: readonly string[];
  private readonly links: readonly OrderedLink<S, M, E>[];
  private readonly tabulation: Tabulation<S, M, E>;
  private readonly enabled: Steps<S, M, E>;
  /** For each transition, a list of just its step. */
  private readonly alone: (readonly LocalStep<S, M, E>[])[] = [];

  /**
   * @param system behind its gateway
   * @param isListed called once for each local step: whether to list it even if it changes nothing
   */
  constructor(system: System<S, M, E>, isListed: (step: LocalStep<S, M, E>) => boolean = () => false) {
    this.system = system;
    this.links = orderedLinks(system, null);
    this.names = [...system.actors, ...this.links.map(({ observer }) => observer)].map(({ name }) => name);
    this.tabulation = new Tabulation(
      system,
      (transition) => {
        const noticed = this.links.filter((link) => link.label(transition.step));
        this.alone.push([transition.step]);
        this.enabled.record(transition, noticed.length > 0);
        return isListed(transition.step) || noticed.length > 0;
      },
      null,
    );
    this.enabled = new Steps(system, this.tabulation, this.links);
    this.initials = initialStates(system).map((states) => [
      ...states.map((state, at) => this.tabulation.initial(at, state)),
      ...this.links.map(() => 0),
      0,
    ]);
  }

  /** The state-changing steps, and those that are listed. */
  moves(from: GlobalState): Move<S, M, E>[] {
    const { by, to } = this.tabulation;
    const crashes = from.at(-1) as number;
    const moves: Move<S, M, E>[] = [];
    const { links } = this;
    const { length: actors } = this.system.actors;
    const after = (state: GlobalState, transition: number) => {
      const next = state.with(by.data[transition] as number, to.data[transition] as number);
      links.forEach((link, at) => {
        next[actors + at] = link.after(state[actors + at] as number, transition);
      });
      return next;
    };
    this.enabled.visit(Int32Array.from(from), crashes, {
      local: (transition) =>
        moves.push({ steps: this.alone[transition] ?? [], next: after(from, transition) }),
      jointly: (transitions, isCrash) =>
        moves.push({
          steps: transitions.flatMap((id) => this.alone[id] ?? []),
          next: transitions.reduce(after, from.with(-1, crashes + (isCrash ? 1 : 0))),
        }),
    });
    return moves;
  }

  /** A fact as a function of states, memoized by its views. */
  reader<T>(fact: Fact<S, M>, then: (value: unknown) => T): (state: GlobalState) => T {
    const { of, view, combine } = fact;
    const places = this.placesOf(fact);
    const views = new Interner<unknown>();
    const seen = memoized((at, id) => views.id(view(this.local(places[at] as number, id), of[at] as string)));
    const read = memoized((...ids) => then(combine(ids.map((id) => views.values[id]))));
    return (state) => read(...places.map((place, at) => seen(at, state[place] as number)));
  }

  isOfKind(kind: Predicate<S, M>): (state: GlobalState) => boolean {
    const readers = kind.facts.map((fact) => this.reader(fact, (value) => value));
    return (state) => kind.holds(...readers.map((read) => read(state)));
  }

  /** The indices in a global state of what a fact reads. */
  placesOf({ name, of }: Fact<S, M>): number[] {
    const { observers = [] } = this.system;
    return of.map((read) => {
      const at = read === CRASHES ? this.names.length : this.names.indexOf(read);
      if (at >= 0) return at;
      const isObserver = observers.some((observer) => observer.name === read);
      throw new SystemError(
        `the fact "${name}" reads ${isObserver ? 'the observer ' : ''}${read}: expected an actor`,
      );
    });
  }

  numberOf(at: number, local: Local<S, M>): number {
    const { state, sent } = Object(local) as Partial<Local<S, M>>;
    if (state === undefined || !Array.isArray(sent)) throw new TypeError('expected { state, sent }');
    const link = this.links[at - this.system.actors.length];
    return link ? link.numberOf({ state, sent }) : this.tabulation.numberOf(at, local);
  }

  local(at: number, id: number): Local<S, M> {
    const { length: actors } = this.system.actors;
    if (at < actors) return this.tabulation.localOf(at, id);
    const link = this.links[at - actors];
    return link ? link.localOf(link.records.values[id]) : { state: id as S, sent: [] };
  }

  /** The local states of the actors, then of the ordered links. */
  localsOf(state: GlobalState): Local<S, M>[] {
    return state.slice(0, -1).map((id, at) => this.local(at, id));
  }
}

/** Memoizes a function of a fixed number of integers. */
export function memoized<T>(compute: (...of: number[]) => T): (...of: readonly number[]) => T {
  const results = new Map<number, T>();
  let key: Int32Array | undefined;
  let keys: TupleInterner | undefined;
  return (...of) => {
    key ??= new Int32Array(Math.max(1, of.length));
    keys ??= new TupleInterner(key.length);
    if (Math.max(1, of.length) !== key.length) throw new RangeError(`expected ${key.length} arguments`);
    for (let at = 0; at < of.length; at++) key[at] = of[at] as number;
    const id = keys.id(key);
    if (!results.has(id)) results.set(id, compute(...of));
    return results.get(id) as T;
  };
}
