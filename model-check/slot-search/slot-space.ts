/** The states and steps of a design without messages, as vectors of slots. The last field counts the crashes. */

import { mix } from '../containers/bits.ts';
import { IntArray } from '../containers/int-array.ts';
import { validateBoolean, validateViolation } from '../gateway/results.ts';
import { canonical, type KeyOrder, WritableCopies } from '../json/canonical.ts';
import { isSameJson } from '../json/equality.ts';
import { freezeLike } from '../json/sharing.ts';
import { listsWholeStates } from '../protocol/parts/claims.ts';
import type { Any } from '../protocol/parts/types.ts';
import { type Reuse, ReuseRefuted } from '../purity/reuse.ts';
import { assertValueAroundProxies } from '../slots/proxies.ts';
import { ShapeChange, Slots } from '../slots/slots.ts';
import { type Routine, swapChanges, type Trie, Tries } from '../slots/tries.ts';
import type { Clause, Fact, Predicate, Property } from '../system/system.ts';
import { OrderDependence } from '../system/system-error.ts';
import { type AnySystem, findActors, type Handler } from './translation.ts';
import { Witnesses } from './witnesses.ts';

/** Ends a search by slots, so that the general search takes over. */
export class UnsuitedToSlots extends Error {}

/** The results of a handler's run. */
const Result = { hadNoOption: -1, returned: 0, sent: 1 } as const;

/** Up to this many results of an action are compared with each other, which is faster than a set of texts. */
const MAX_SCANNED_WAYS = 32;

const NOTHING_SENT = Object.freeze([]);

export class SlotSpace {
  readonly slots = new Slots();
  readonly tries: Tries;
  readonly handlers: readonly Handler[];
  readonly width: number;
  /** The actors' states in each initial state. */
  readonly initials: readonly (readonly unknown[])[];
  /**
   * The steps that `expand` has found. Each is the index of its handler, the offset of the next step, and pairs of a
   * field and its new value.
   */
  readonly steps = new IntArray();
  readonly witnesses = new Witnesses();

  private readonly system: AnySystem;
  private readonly crashBudget: number;
  private readonly handlerTries: readonly Trie[];
  /** The *twin* of a trie has the runs with the keys in reverse order, so that comparing the two seldom needs a run. */
  private readonly twins = new Map<Trie, Trie>();
  private readonly twinSteps = new IntArray();

  constructor(
    system: AnySystem,
    handlers: readonly Handler[],
    initials: readonly (readonly unknown[])[],
    reuse: Reuse,
  ) {
    this.system = system;
    this.handlers = handlers;
    this.crashBudget = system.crashes?.budget ?? 0;
    const copies = system.actors.map(() => new Map<unknown, unknown>());
    this.initials = initials.map((states) =>
      states.map((state, actor) => copies[actor]!.getOrInsertComputed(state, freezeLike)),
    );
    for (const distinct of copies) this.slots.addActor([...distinct.values()]);
    this.width = this.slots.width + 1;
    this.tries = new Tries(this.slots, reuse);
    this.handlerTries = handlers.map(({ actors, runs }) =>
      this.addTrie({
        place: runs.description,
        actors,
        isReadOnly: false,
        run(states, context) {
          const { hadNoOption, sent } = runs.observe(states, undefined, context, /* needsChoice */ false);
          if (hadNoOption) return Result.hadNoOption;
          return sent.length > 0 ? Result.sent : Result.returned;
        },
      }),
    );
  }

  private addTrie(routine: Routine): Trie {
    return this.tries.add(this.witnesses.watch(routine));
  }

  /** @throws ShapeChange */
  encode(states: readonly unknown[], crashCount: number): Int32Array {
    const vector = new Int32Array(this.width);
    for (const [actor, state] of states.entries()) this.slots.encode(actor, state, vector);
    vector[this.width - 1] = crashCount;
    return vector;
  }

  decode(vector: ArrayLike<number>): unknown[] {
    return this.slots.roots.map((_, actor) => this.slots.decode(actor, vector));
  }

  /**
   * Finds the `steps` that change a state. As in the general search, each alternative of a step or of a crash counts,
   * but the alternatives of an action count once for each result.
   *
   * @param testsOrder whether to compare each handler that can notice the order of keys with its twin
   * @throws ShapeChange, UnsuitedToSlots, OrderDependence, or a handler's exception
   */
  expand(vector: Int32Array, testsOrder = false): void {
    const { handlers, steps } = this;
    const canCrash = vector[this.width - 1]! < this.crashBudget;
    steps.length = 0;
    for (let handler = 0; handler < handlers.length; handler++) {
      if (!canCrash && handlers[handler]!.kind === 'crash') continue;
      const trie = this.handlerTries[handler]!;
      const first = steps.length;
      this.tries.follow(trie, vector);
      this.appendSteps(handler, vector, steps);
      if (testsOrder && this.mayDifferFromTwin(trie) && !this.hasStepsOfTwin(handler, vector, first))
        throw this.blameOrder(trie, vector);
    }
  }

  /** Appends the steps of the leaves that the tries have just reached. */
  private appendSteps(handler: number, vector: Int32Array, steps: IntArray): void {
    const { tries } = this;
    const { data: leaves, length } = tries.leaves;
    const { kind } = this.handlers[handler]!;
    const isCrash = kind === 'crash';
    const first = steps.length;
    const seen = length > MAX_SCANNED_WAYS && kind === 'action' ? new Set<string>() : undefined;
    for (let index = 0; index < length; index++) {
      const leaf = leaves[index]!;
      const result = tries.resultOf(leaf);
      // The verdict names the crashes that an empty `choose` rules out, which only the general search records.
      if (result === Result.sent || (isCrash && result === Result.hadNoOption)) throw new UnsuitedToSlots();
      if (!isCrash && !tries.hasWrites(leaf)) continue;
      const start = steps.pushPair(handler, 0);
      tries.appendChanges(leaf, vector, steps);
      if (isCrash) steps.pushPair(this.width - 1, vector[this.width - 1]! + 1);
      steps.data[start + 1] = steps.length;
      const isIdle = steps.length === start + 2;
      if (isIdle || (kind === 'action' && isRepeated(steps, first, start, seen))) steps.length = start;
    }
  }

  /** Returns whether the `steps` from `first` on have the same results as those of the handler's twin. */
  private hasStepsOfTwin(handler: number, vector: Int32Array, first: number): boolean {
    const { steps, twinSteps } = this;
    twinSteps.length = 0;
    try {
      this.tries.follow(this.twinOf(this.handlerTries[handler]!), vector);
      this.appendSteps(handler, vector, twinSteps);
    } catch (error) {
      if (error instanceof ShapeChange || error instanceof ReuseRefuted) throw error;
      return false;
    }
    return (
      hashSteps(steps, first) === hashSteps(twinSteps, 0) ||
      listChanges(steps, first).symmetricDifference(listChanges(twinSteps, 0)).size === 0
    );
  }

  /** Returns whether one of the `steps` leads to a state that passes a test. The test gets the changed `vector`. */
  hasSuccessor(vector: Int32Array, test: (next: Int32Array, handler: number) => boolean): boolean {
    const { data, length } = this.steps;
    for (let step = 0; step < length; step = data[step + 1]!) {
      swapChanges(data, step + 2, data[step + 1]!, vector);
      const passes = test(vector, data[step]!);
      swapChanges(data, step + 2, data[step + 1]!, vector);
      if (passes) return true;
    }
    return false;
  }

  /**
   * Returns whether the result of a test is 1. The twin may read other slots than the test does, so the two are
   * compared in every state, unless they have made the same runs.
   *
   * @param needsTwin whether to run the twin even if the test cannot notice the order of keys
   * @throws OrderDependence, or the test's exception
   */
  passes(test: Trie, vector: Int32Array, needsTwin = false): boolean {
    const { tries, twinSteps } = this;
    const result = tries.evaluate(test, vector);
    if (!needsTwin && !this.mayDifferFromTwin(test)) return result === 1;
    try {
      if (tries.evaluate(this.twinOf(test), vector) !== result) throw new Error('the twin disagrees');
    } catch (error) {
      if (error instanceof ShapeChange || error instanceof ReuseRefuted) throw error;
      // A comparison by identity may be the cause too, since only the twin gets copies.
      const copy = (orders: KeyOrder[]) =>
        orders.reduce(
          (states, order) => new WritableCopies(order).copy(states),
          this.decodeArguments(test, vector),
        );
      const copies = [copy(['same']), copy(['sorted']), copy(['sorted', 'reversed'])];
      const results = new Set(copies.map((states) => this.tryToRun(test, states)));
      throw results.size === 1 ? error : this.blameOrder(test, vector);
    }
    // A write to a frozen value fails silently in sloppy mode, but the twin gets writable values.
    twinSteps.length = 0;
    tries.appendChanges(tries.leaves.data[0]!, vector, twinSteps);
    if (twinSteps.length > 0) throw new Error('the test modifies its arguments');
    return result === 1;
  }

  /** Returns undefined if the test throws. */
  private tryToRun(test: Trie, states: unknown[]): number | undefined {
    try {
      return test.routine.run(states, this.tries.context);
    } catch {
      return undefined;
    }
  }

  private blameOrder(trie: Trie, vector: Int32Array): OrderDependence {
    const states = this.decodeArguments(trie, vector).map(canonical);
    return new OrderDependence(`${trie.routine.place} in state ${states.join(', ')}`);
  }

  private decodeArguments({ routine }: Trie, vector: Int32Array): unknown[] {
    return routine.actors.map((actor) =>
      actor < 0 ? this.slots.decode(~actor, vector.subarray(this.width)) : this.slots.decode(actor, vector),
    );
  }

  private twinOf(trie: Trie): Trie {
    return this.twins.getOrInsertComputed(trie, () => this.tries.addTwin(trie));
  }

  private mayDifferFromTwin(trie: Trie): boolean {
    return trie.orderedRuns !== 0 && trie.orderedRuns !== this.twins.get(trie)?.orderedRuns;
  }

  /** Returns a trie whose result is 1 in the states that violate a clause, and otherwise 0. */
  addClause(name: string, clause: Clause<Any, Any>): Trie {
    return this.addTest(
      name,
      clause.facts,
      (values) => validateViolation(clause.check(...values)) !== undefined,
    );
  }

  /** Returns a trie whose result is 1 in the states that satisfy a predicate, and otherwise 0. */
  addPredicate(name: string, predicate: Predicate<Any, Any>): Trie {
    return this.addTest(name, predicate.facts, (values) => validateBoolean(predicate.holds(...values)));
  }

  /** Returns a trie for two vectors in a row, whose result is 1 if the step between them violates the claim. */
  addStepClaim(name: string, claim: NonNullable<Property<Any, Any, Any>['globalStep']>): Trie {
    const { facts } = claim;
    const test = (values: unknown[]) => {
      const [before, after] = [values.slice(0, facts.length), values.slice(facts.length)];
      // The claim says nothing about a step that changes no fact. Asking that first would read the whole facts.
      try {
        return validateViolation(claim.check(before, after)) !== undefined && !isSameJson(before, after);
      } catch (error) {
        if (isSameJson(before, after)) return false;
        throw error;
      }
    };
    return this.addTest(name, facts, test, /* comparesStates */ true);
  }

  private addTest(
    name: string,
    facts: readonly Fact<Any, Any>[],
    test: (values: unknown[]) => boolean,
    comparesStates = false,
  ): Trie {
    const place = `"${name}"`;
    const actors = findActors(
      this.system,
      facts.flatMap(({ of }) => of),
    );
    if (facts.length === 1 && !comparesStates && listsWholeStates(facts[0]!))
      return this.addTrie({ place, actors, isReadOnly: true, run: (states) => (test([states]) ? 1 : 0) });
    const readFacts = comparesStates ? [...facts, ...facts] : facts;
    const run = (states: unknown[]) => {
      const values = new Array<unknown>(readFacts.length);
      for (let index = 0, argument = 0; index < values.length; index++) {
        const fact = readFacts[index]!;
        const views = new Array<unknown>(fact.of.length);
        for (let position = 0; position < views.length; position++)
          views[position] = fact.view({ state: states[argument++], sent: NOTHING_SENT }, fact.of[position]!);
        for (let position = 0; position < views.length; position++) assertValueAroundProxies(views[position]);
        values[index] = fact.combine(views);
      }
      return Number(test(values));
    };
    const allActors = comparesStates ? [...actors, ...actors.map((actor) => ~actor)] : actors;
    // The review runs each view on frozen states, and a claim about a step may compare lists by identity.
    return this.addTrie({ place, actors: allActors, isReadOnly: true, needsFrozenLists: true, run });
  }
}

/** Returns a hash of the steps from `first` on that does not depend on their order. */
function hashSteps({ data, length }: IntArray, first: number): number {
  let sum = 0;
  for (let step = first; step < length; step = data[step + 1]!) {
    let hash = 1;
    for (let word = step + 2; word < data[step + 1]!; word++) hash = mix(hash, data[word]!);
    hash = Math.imul(hash ^ (hash >>> 15), 0x85ebca6b);
    sum = (sum + (hash ^ (hash >>> 13))) | 0;
  }
  return sum;
}

function listChanges({ data, length }: IntArray, first: number): Set<string> {
  const changes = new Set<string>();
  for (let step = first; step < length; step = data[step + 1]!)
    changes.add(data.subarray(step + 2, data[step + 1]!).join());
  return changes;
}

/** Returns whether the step at `last` has the same changes as one of the steps from `first` on. */
function isRepeated({ data }: IntArray, first: number, last: number, seen: Set<string> | undefined): boolean {
  const end = data[last + 1]!;
  if (seen) return seen.size === seen.add(data.subarray(last + 2, end).join()).size;
  const lastId = data[end - 1]!;
  for (let step = first, next = 0; step < last; step = next) {
    next = data[step + 1]!;
    if (data[next - 1] !== lastId || next - step !== end - last) continue;
    let word = 2;
    while (last + word < end && data[step + word] === data[last + word]) word++;
    if (last + word === end) return true;
  }
  return false;
}
