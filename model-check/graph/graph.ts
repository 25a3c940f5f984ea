import { IntArray } from '../containers/int-array.ts';
import { bindForInterning } from '../gateway/gateway.ts';
import { Steps } from '../steps/steps.ts';
import { initialActorStates } from '../system/initial-states.ts';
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
import { createOrderedLinks, type OrderedLink } from '../tables/ordered-link.ts';
import type { KnownOutcomes } from '../tables/outcomes.ts';
import { Tabulation } from '../tables/tabulation.ts';

/**
 * A global state whose fields are the actors, the ordered links and the number of crashes. It has no
 * observers.
 */
export type GlobalState = readonly number[];

/** An enabled step, and the state that it leads to. */
export interface Move<S, M, E> {
  /** The local steps. There are several only when actors step together, in an action or a crash. */
  readonly steps: readonly LocalStep<S, M, E>[];
  /** The id of each local step. */
  readonly transitions: readonly number[];
  readonly next: GlobalState;
}

const NO_LINKS: readonly number[] = [];

/**
 * The state graph of a system, computed on demand. It gives the steps from any state, reachable or not, and
 * ignores the system's observers. The checks of liveness, livelocks, induction and refinement are built on
 * this class; the main search is not.
 */
export class Graph<S, M extends Envelope, E> {
  readonly system: System<S, M, E>;
  /** The initial states, in the order of their declaration. The list may contain duplicates. */
  readonly initials: readonly GlobalState[];
  /** The names of the actors and ordered links, in the order of their fields in a global state. */
  readonly names: readonly string[];
  private readonly links: readonly OrderedLink<S, M, E>[];
  /** Gives ids to local states and transitions, and calls each transition function once per input. */
  private readonly tabulation: Tabulation<S, M, E>;
  private readonly enabledSteps: Steps<S, M, E>;
  private readonly constraints: readonly ((state: ArrayLike<number>) => boolean)[];
  /** The indexes of the links that each transition affects, indexed by transition id. */
  private readonly affectedLinks: (readonly number[])[] = [];
  /** A buffer for the state whose steps are listed. */
  private readonly scratch: Int32Array;

  /**
   * @param system a result of `wrapSystem`, whose functions validate their responses
   * @param shouldKeepStuttering is called once for each distinct local step, and returns whether `moves`
   *   should list the step even if it *stutters*, that is, changes nothing. Such a step may still send
   *   messages that are already in the network.
   * @param known the outcomes of an earlier search of the same actors
   */
  constructor(
    system: System<S, M, E>,
    shouldKeepStuttering: (
      step: LocalStep<S, M, E>,
      sendsMessages: boolean,
      transition: number,
    ) => boolean = () => false,
    known?: KnownOutcomes<S, M, E>,
  ) {
    this.system = system;
    this.links = createOrderedLinks(system, /* replayLog */ null);
    // An ordered link is implemented as an observer, whose record holds the messages in transit.
    this.names = [...system.actors, ...this.links.map(({ observer }) => observer)].map(({ name }) => name);
    this.tabulation = new Tabulation(
      system,
      // Called for each new transition. Returns whether to list the transition even if its actor is
      // unchanged, as a step that affects a link must be. `addTransition` returns whether the step affects
      // the link.
      (transition) => {
        let affected = NO_LINKS;
        for (let index = 0; index < this.links.length; index++)
          if (this.links[index]!.addTransition(transition)) affected = [...affected, index];
        const id = this.affectedLinks.push(affected) - 1;
        const sendsMessages = this.tabulation.effectOf(id).messages.length > 0;
        this.enabledSteps.recordTransition(transition, affected.length > 0);
        return shouldKeepStuttering(transition.step, sendsMessages, id) || affected.length > 0;
      },
      /* replayLog */ null,
      /* tuning */ undefined,
      /* forgetting */ undefined,
      known,
    );
    this.scratch = new Int32Array(this.names.length + 1);
    this.enabledSteps = new Steps(system, this.tabulation, this.links, /* splitsJointSteps */ true);
    // Id 0 is the initial content of a link, and no actor has crashed yet.
    this.initials = initialActorStates(system).map((states) => [
      ...states.map((state, actor) => this.tabulation.internInitial(actor, state)),
      ...this.links.map(() => 0),
      0,
    ]);
    this.constraints = (system.stateConstraints ?? []).map((constraint) => this.createStateTest(constraint));
  }

  isWithinConstraints(state: ArrayLike<number>): boolean {
    for (const holds of this.constraints) if (!holds(state)) return false;
    return true;
  }

  /** Returns a new object for each call, so compare transitions by their ids. */
  stepOf(transition: number): LocalStep<S, M, E> {
    return this.tabulation.transitionOf(transition).step;
  }

  /** Returns the messages that a transition sends on the unordered network, whether they are new or not. */
  messagesSentBy(transition: number): M[] {
    return this.tabulation.messagesSentBy(transition);
  }

  /** Returns the transitions in which an actor receives a message, including those that change nothing. */
  deliveriesOf(actor: number, localId: number, message: M): readonly number[] {
    return this.tabulation.deliveriesFor(
      actor,
      localId,
      this.tabulation.internEvent({ type: 'receive', message }),
    );
  }

  /** Returns the enabled steps that change the state, and the stuttering steps that are to be kept. */
  moves(from: GlobalState): Move<S, M, E>[] {
    return this.listSteps(from).map((transitions) => this.toMove(from, transitions));
  }

  toMove(from: GlobalState, transitions: readonly number[]): Move<S, M, E> {
    const next = [...from];
    this.applyStep(transitions, next);
    return { steps: transitions.map((id) => this.stepOf(id)), transitions, next };
  }

  /** Returns only the transitions of each of the `moves`, which is much faster. */
  listSteps(from: ArrayLike<number>): (readonly number[])[] {
    const { scratch } = this;
    const steps: (readonly number[])[] = [];
    if (!this.isWithinConstraints(from)) return steps;
    for (let field = 0; field < scratch.length; field++) scratch[field] = from[field]!;
    this.enabledSteps.visit(scratch, /* crashCount */ scratch[scratch.length - 1]!, {
      visitLocalStep: (transition) => steps.push([transition]),
      visitMultiActorStep: (transitions) => steps.push([...transitions]),
    });
    return steps;
  }

  /** Applies the transitions of one step to a state in place, and returns whether the state has changed. */
  applyStep(transitions: readonly number[], state: number[] | Int32Array): boolean {
    const { tabulation, links } = this;
    const actorCount = this.system.actors.length;
    let isChanged = tabulation.effectOf(transitions[0]!).crash;
    if (isChanged) state[this.names.length]! += 1;
    for (const transition of transitions) {
      state[tabulation.actorIndexes.data[transition]!] = tabulation.targetLocals.data[transition]!;
      isChanged ||= tabulation.changesLocal(transition);
      for (const index of this.affectedLinks[transition]!) {
        const record = state[actorCount + index]!;
        state[actorCount + index] = links[index]!.afterTransition(record, transition);
        isChanged ||= state[actorCount + index] !== record;
      }
    }
    return isChanged;
  }

  /**
   * Returns a function that computes a fact in a state and passes the value through `transform`. Each view is
   * computed once per local state, and the result once per combination of views.
   */
  createFactReader<T>(fact: Fact<S, M>, transform: (value: unknown) => T): (state: ArrayLike<number>) => T {
    const { of, combine } = fact;
    const view = bindForInterning(fact, 'view');
    const fields = this.fieldsReadBy(fact);
    const views = new Interner<unknown>();
    const viewIdsByLocal = fields.map(() => new IntArray());
    // A fact may read nothing, but a `TupleInterner` needs a width of at least 1.
    const viewIds = new Int32Array(Math.max(1, fields.length));
    const combinations = new TupleInterner(viewIds.length);
    const results: T[] = [];
    return (state) => {
      for (let index = 0; index < fields.length; index++) {
        const field = fields[index]!;
        viewIds[index] = viewIdsByLocal[index]!.getOrCompute(state[field]!, () =>
          views.id(view(this.localOf(field, state[field]!), of[index]!)),
        );
      }
      const id = combinations.id(viewIds);
      if (!(id in results))
        results[id] = transform(combine(fields.map((_, index) => views.values[viewIds[index]!])));
      return results[id] as T;
    };
  }

  /** Returns a function that tests whether a state satisfies a predicate. */
  createStateTest(predicate: Predicate<S, M>): (state: ArrayLike<number>) => boolean {
    const [first, ...others] = predicate.facts;
    if (first && others.length === 0) return this.createFactReader(first, (value) => predicate.holds(value));
    const readers = predicate.facts.map((fact) => this.createFactReader(fact, (value) => value));
    return (state) => predicate.holds(...readers.map((read) => read(state)));
  }

  /**
   * Returns the indices of the fields that a fact reads, in the order of the fact's `of`, which names actors,
   * ordered links or the crash count (`CRASHES`).
   *
   * @throws SystemError if the fact reads an observer or an unknown name
   */
  fieldsReadBy({ name, of }: Fact<S, M>): number[] {
    const { observers = [] } = this.system;
    return of.map((readName) => {
      const field = readName === CRASHES ? this.names.length : this.names.indexOf(readName);
      if (field >= 0) return field;
      const isObserver = observers.some((observer) => observer.name === readName);
      throw new SystemError(
        `the fact "${name}" reads ${isObserver ? 'the observer ' : ''}${readName}: expected an actor`,
      );
    });
  }

  /** Returns the id of a local state of the actor or ordered link that has this field. */
  internLocal(field: number, local: Local<S, M>): number {
    // The value may come from the user's code, so its shape is checked.
    const { state, sent } = Object(local) as Partial<Local<S, M>>;
    if (state === undefined || !Array.isArray(sent)) throw new TypeError('expected { state, sent }');
    // For an actor's field the index is negative, so `link` is undefined.
    const link = this.links[field - this.system.actors.length];
    return link ? link.internRecord({ state, sent }) : this.tabulation.internLocal(field, local);
  }

  /**
   * Returns the local state that an id stands for in a field. In the last field, `state` is the crash count.
   */
  localOf(field: number, id: number): Local<S, M> {
    const { length: actorCount } = this.system.actors;
    if (field < actorCount) return this.tabulation.localOf(field, id);
    const link = this.links[field - actorCount];
    return link ? link.localOf(link.records.values[id]) : { state: id as S, sent: [] };
  }

  /** Returns the local states of the actors, followed by those of the ordered links. */
  localsOf(state: GlobalState): Local<S, M>[] {
    return state.slice(0, -1).map((id, field) => this.localOf(field, id));
  }
}

/** Memoizes a function of 32-bit integers. Every call must pass as many arguments as the first call. */
export function memoize<T>(compute: (...args: number[]) => T): (...args: readonly number[]) => T {
  const results = new Map<number, T>();
  // The first call creates the reusable key and the interner, because it determines their width.
  let key: Int32Array | undefined;
  let keys: TupleInterner | undefined;
  return (...args) => {
    key ??= new Int32Array(Math.max(1, args.length));
    keys ??= new TupleInterner(key.length);
    if (Math.max(1, args.length) !== key.length) throw new RangeError(`expected ${key.length} arguments`);
    for (let index = 0; index < args.length; index++) key[index] = args[index]!;
    const id = keys.id(key);
    if (!results.has(id)) results.set(id, compute(...args));
    return results.get(id) as T;
  };
}
