import { IntArray, spreadIndexes } from '../containers/int-array.ts';
import { PairTable } from '../containers/pair-table.ts';
import type { Actor, Crash, Envelope, Local, LocalStep, Receive } from '../system/system.ts';
import { SystemError } from '../system/system-error.ts';
import { createStateInterner, Interner } from '../tables/interner.ts';

/** Thrown when an actor that was assumed to be receive-only turns out not to be. */
export class NotReceiveOnly extends SystemError {
  override name = 'NotReceiveOnly';
  readonly actor: string;
  /** Why the actor is not receive-only, such as "it sends messages". */
  readonly reason: string;

  constructor(actor: string, reason: string) {
    super(`${actor} is not receive-only: ${reason}`);
    this.actor = actor;
    this.reason = reason;
  }
}

/** Thrown when an actor may be receive-only, but has too many local states to be derived. */
export class TooLargeToDerive extends NotReceiveOnly {}

/**
 * The local states that a receive-only actor can reach from its initial state, by internal steps and by
 * receiving messages from a given set, in any order and any number of times.
 */
export interface Closure {
  /** The ids of the local states, in breadth-first order. */
  readonly states: Int32Array;
  /** The length of the shortest path to each local state, in the order of `states`. */
  readonly distances: Uint16Array;
  /** The ids of the events in which the actor receives the given messages. */
  readonly receiveEvents: readonly number[];
  /** The largest of the distances. */
  readonly maxDistance: number;
  /** Whether the crash steps from these local states have been counted and passed to the step tests. */
  areCrashesRecorded: boolean;
}

/** Selects local steps of interest: the steps that violate a property, or that reach a coverage goal. */
export type StepTest<S, M, E> = (step: LocalStep<S, M, E>) => boolean;

/** A step that a `StepTest` has selected. */
interface MatchingStep {
  /** The id of the local state in which the step is taken. */
  readonly state: number;
  /** The id of the receive event, or `INTERNAL_EVENT`, or `CRASH_EVENT`. */
  readonly event: number;
}

const INTERNAL_EVENT = -1;
const CRASH_EVENT = -2;
/**
 * An actor that exceeds one of these limits is left to the ordinary search. A closure is computed in one piece, so
 * it cannot obey the time and memory limits, and it is infinite if the actor counts duplicates of a message.
 */
const MAX_LOCAL_STATES = 2 ** 20;
const MAX_CLOSURE_STATES = 2 ** 16;
const MAX_CLOSURE_STEPS = 2 ** 10;
/** The cache of closures is cleared when it exceeds this size. */
const MAX_CACHE_BYTES = 2 ** 26;
/** An estimate of the memory that a cached closure takes besides its states and distances. */
const CLOSURE_OVERHEAD_BYTES = 512;

/**
 * Derives the behaviour of one receive-only actor, apart from the search of the other actors (see
 * reduction.ts). Given the messages that have been sent to the actor, it computes the `Closure` of local
 * states that the actor may be in. Along the way it memoizes the transition function, counts the rules that
 * fire, and remembers the steps that match the step tests.
 *
 * The actor's functions are called lazily, and only with events that a reachable global state enables.
 */
export class ReceiveOnlyActor<S, M extends Envelope, E> {
  readonly name: string;
  /** For each rule, the number of pairs of local state and event for which the rule fired. */
  readonly ruleCounts = new Map<string, number>();
  private readonly actor: Actor<S, M, E>;
  private readonly stepTests: readonly StepTest<S, M, E>[];
  private readonly crashEvents: readonly Crash[];
  private readonly states = createStateInterner<S>();
  private readonly events = new Interner<E | Receive<M>>();
  /**
   * The id of each message's receive event, keyed by object identity because the same objects recur often.
   */
  private readonly receiveEventIds = new WeakMap<M, number>();
  /** The id of the next state, keyed by state id and event id; -1 if it has not been computed yet. */
  private readonly nextStates = new PairTable();
  /** The ids of the enabled internal events, indexed by state id. */
  private readonly internalEvents: (readonly number[] | undefined)[] = [];
  /** The id of the state after a crash, indexed by state id; -1 if it has not been computed yet. */
  private readonly restartStates = new IntArray();
  /** Holds 1 at the id of each state whose crash steps have been recorded. */
  private readonly hasRecordedCrashes = new IntArray();
  /** The steps that have matched so far, indexed like `stepTests`. */
  private readonly matchingSteps: MatchingStep[][] = [];
  /** The steps other than crashes that have been taken so far, as columns of ids and rules. */
  private readonly takenSteps = {
    from: new IntArray(),
    events: new IntArray(),
    rules: [] as (string | null)[],
  };
  /** The cached closures, keyed by the comma-separated ids of their receive events. */
  private readonly closureCache = new Map<string, Closure>();
  private cacheBytes = 0;
  /**
   * The id of the latest closure search that visited a state, indexed by state id. Stamping the states in
   * this way saves clearing a visited set for each search.
   */
  private readonly visitedBy = new IntArray();
  /** The distance from the initial state in the search named by `visitedBy`, indexed by state id. */
  private readonly distances = new IntArray();
  private searchCount = 0;

  /**
   * @param crashEvents the crashes in which the actor may take part
   * @param stepTests the tests to apply to every step. The caller may still add tests, but only until the
   *   first closure is computed.
   */
  constructor(actor: Actor<S, M, E>, crashEvents: readonly Crash[], stepTests: readonly StepTest<S, M, E>[]) {
    this.name = actor.name;
    this.actor = actor;
    this.crashEvents = crashEvents;
    this.stepTests = stepTests;
  }

  /**
   * Returns the closure of the initial state under internal steps and deliveries of the messages. In this
   * class, a "state" is a local state of the actor.
   *
   * @param messages must have no duplicates. Equal sets must be in equal order, since the list is a cache
   *   key.
   * @param mayCrash whether the run may have another crash without exceeding the limit on crashes
   * @throws NotReceiveOnly if the actor is not receive-only or has too many local states, and also if one of
   *   its functions fails. The caller then explores the actor like any other, and that search reports the
   *   failure.
   */
  closure(messages: readonly M[], mayCrash: boolean): Closure {
    try {
      const receiveEvents = messages.map((message) => this.internReceiveEvent(message));
      const key = receiveEvents.join();
      const closure =
        this.closureCache.get(key) ?? this.cacheClosure(key, this.computeClosure(receiveEvents));
      if (mayCrash && !closure.areCrashesRecorded) this.recordCrashes(closure);
      return closure;
    } catch (error) {
      if (error instanceof NotReceiveOnly) throw error;
      throw new NotReceiveOnly(this.name, error instanceof Error ? error.message : String(error));
    }
  }

  /** Returns the local state that has an id. A receive-only actor has never sent anything. */
  localOf(stateId: number): Local<S, M> {
    return { state: this.states.values[stateId] as S, sent: [] };
  }

  /** The actor's variables in each local state that has been found so far. */
  get stateValues(): readonly S[] {
    return this.states.values;
  }

  /** Returns up to `maxCount` steps other than crashes, which are spread evenly over all that were enabled. */
  sampleSteps(maxCount: number): LocalStep<S, M, E>[] {
    const { from, events, rules } = this.takenSteps;
    return spreadIndexes(rules.length, maxCount).map((index) => {
      const [state, eventId] = [from.get(index), events.get(index)];
      const event = this.events.values[eventId] as E | Receive<M>;
      return this.buildStep(state, this.nextStates.get(state, eventId), {
        event,
        rule: rules[index] ?? null,
      });
    });
  }

  /** The number of local states found so far. */
  get stateCount(): number {
    return this.states.values.length;
  }

  /**
   * Returns the length of the shortest path in a closure whose last step matches `stepTests[testIndex]`, or
   * -1 if none does.
   */
  distanceToMatchingStep(testIndex: number, closure: Closure, mayCrash: boolean): number {
    const matches = this.matchingSteps[testIndex];
    if (!matches) return -1;
    const distanceByState = new Map(
      Array.from(closure.states, (state, index) => [state, closure.distances[index]!]),
    );
    const isEnabled = ({ state, event }: MatchingStep) =>
      distanceByState.has(state) &&
      (event === CRASH_EVENT ? mayCrash : event === INTERNAL_EVENT || closure.receiveEvents.includes(event));
    const lengths = matches.filter(isEnabled).map(({ state }) => 1 + (distanceByState.get(state) as number));
    return lengths.length === 0 ? -1 : lengths.reduce((shortest, length) => Math.min(shortest, length));
  }

  /** Returns the id of the event in which the actor receives a message. */
  private internReceiveEvent(message: M): number {
    return this.receiveEventIds.getOrInsertComputed(message, () =>
      this.events.id({ type: 'receive', message }),
    );
  }

  private cacheClosure(key: string, closure: Closure): Closure {
    const bytes = CLOSURE_OVERHEAD_BYTES + closure.states.byteLength + closure.distances.byteLength;
    this.cacheBytes += bytes;
    if (this.cacheBytes > MAX_CACHE_BYTES) {
      this.closureCache.clear();
      this.cacheBytes = bytes;
    }
    this.closureCache.set(key, closure);
    return closure;
  }

  /** Computes a closure breadth-first. It takes no crash steps, but verifies that they would add nothing. */
  private computeClosure(receiveEvents: readonly number[]): Closure {
    const { visitedBy, distances, nextStates } = this;
    const searchId = ++this.searchCount;
    const initial = this.states.id(this.actor.initial);
    const states = [initial];
    visitedBy.put(initial, searchId);
    distances.put(initial, 0);

    for (let index = 0; index < states.length; index++) {
      const state = states[index]!;
      if (states.length > MAX_CLOSURE_STATES)
        throw new TooLargeToDerive(
          this.name,
          `it can reach more than ${MAX_CLOSURE_STATES} local states on its own`,
        );
      if (distances.get(state) > MAX_CLOSURE_STEPS)
        throw new TooLargeToDerive(
          this.name,
          `it still reaches new local states after ${MAX_CLOSURE_STEPS} steps`,
        );
      const internalEvents = this.internalEventsOf(state);
      const events = internalEvents.length === 0 ? receiveEvents : [...internalEvents, ...receiveEvents];
      for (let eventIndex = 0; eventIndex < events.length; eventIndex++) {
        const event = events[eventIndex]!;
        let next = nextStates.get(state, event);
        if (next === -1)
          next = this.takeStep(state, event, /* isInternal */ eventIndex < internalEvents.length);
        if (visitedBy.get(next) === searchId) continue;
        visitedBy.put(next, searchId);
        distances.put(next, distances.get(state) + 1);
        states.push(next);
      }
    }

    if (this.crashEvents.length > 0) for (const state of states) this.checkRestart(state, initial, searchId);
    const closureDistances = states.map((state) => distances.get(state));
    return {
      states: new Int32Array(states),
      distances: new Uint16Array(closureDistances),
      receiveEvents,
      maxDistance: closureDistances[closureDistances.length - 1]!,
      areCrashesRecorded: false,
    };
  }

  /**
   * Verifies that a closure may ignore a crash in this state. The crash must lead to a state that is also
   * reachable without a crash, and that is no farther from the initial state than the crashing state is.
   */
  private checkRestart(state: number, initial: number, searchId: number): void {
    const restarted = this.restartStateOf(state);
    if (
      this.visitedBy.get(restarted) !== searchId ||
      this.distances.get(restarted) > this.distances.get(state)
    )
      throw new NotReceiveOnly(
        this.name,
        'a crash leads to a local state that is unreachable, or takes more steps to reach, without a crash',
      );
    if (state === initial && restarted !== initial)
      throw new NotReceiveOnly(this.name, 'a crash changes its initial state');
  }

  private internalEventsOf(state: number): readonly number[] {
    return this.internalEvents[state] ?? this.addInternalEvents(state);
  }

  private addInternalEvents(state: number): readonly number[] {
    const events = this.actor.internal?.(this.states.values[state] as S) ?? [];
    const ids = [...new Set(events.map((event) => this.events.id(event)))];
    this.internalEvents[state] = ids;
    return ids;
  }

  /** Takes and records a step that is not in `nextStates` yet, and returns the id of the next state. */
  private takeStep(state: number, eventId: number, isInternal: boolean): number {
    const event = this.events.values[eventId] as E | Receive<M>;
    const {
      rule,
      state: nextState,
      send,
      choices,
    } = this.actor.transition(this.states.values[state] as S, event);
    if (choices) throw new NotReceiveOnly(this.name, 'it has a choice when it receives a message');
    if (send.length > 0) throw new NotReceiveOnly(this.name, 'it sends messages');
    const next = this.states.id(nextState, this.states.values[state]);
    if (this.stateCount > MAX_LOCAL_STATES)
      throw new TooLargeToDerive(this.name, `it has more than ${MAX_LOCAL_STATES} local states`);

    this.nextStates.set(state, eventId, next);
    this.takenSteps.from.push(state);
    this.takenSteps.events.push(eventId);
    this.takenSteps.rules.push(rule);
    this.recordStep(state, next, isInternal ? INTERNAL_EVENT : eventId, { event, rule });
    return next;
  }

  /** Returns the id of the state after a crash and restart. */
  private restartStateOf(state: number): number {
    while (this.restartStates.length <= state) this.restartStates.push(-1);
    let restarted = this.restartStates.data[state]!;
    if (restarted === -1) {
      const { restart } = this.actor;
      if (!restart) throw new SystemError(`${this.name} crashes but has no restart`);
      if (this.actor.restartChoices?.(this.states.values[state] as S))
        throw new NotReceiveOnly(this.name, 'it can restart in several ways');
      restarted = this.states.id(restart(this.states.values[state] as S));
      this.restartStates.data[state] = restarted;
    }
    return restarted;
  }

  /** Records the crash steps from all states of a closure, once for each state. */
  private recordCrashes(closure: Closure): void {
    closure.areCrashesRecorded = true;
    for (const state of closure.states) {
      if (this.hasRecordedCrashes.get(state) === 1) continue;
      this.hasRecordedCrashes.put(state, 1);
      for (const event of this.crashEvents)
        this.recordStep(state, this.restartStateOf(state), CRASH_EVENT, { event, rule: 'crash' });
    }
  }

  /**
   * Records an enabled step: counts its rule, and adds the step to the matches of each test that it passes.
   */
  private recordStep(
    from: number,
    to: number,
    eventId: number,
    { rule, event }: Pick<LocalStep<S, M, E>, 'rule' | 'event'>,
  ): void {
    if (rule !== null) this.ruleCounts.set(rule, (this.ruleCounts.get(rule) ?? 0) + 1);
    const step = this.buildStep(from, to, { event, rule });
    this.stepTests.forEach((test, testIndex) => {
      if (!test(step)) return;
      const matches = this.matchingSteps[testIndex];
      if (matches) matches.push({ state: from, event: eventId });
      else this.matchingSteps[testIndex] = [{ state: from, event: eventId }];
    });
  }

  private buildStep(
    from: number,
    to: number,
    { rule, event }: Pick<LocalStep<S, M, E>, 'rule' | 'event'>,
  ): LocalStep<S, M, E> {
    const { name, role } = this.actor;
    return { actor: name, role, event, rule, before: this.localOf(from), after: this.localOf(to) };
  }
}
