/**
 * Rewrites facts that read receive-only actors into facts that read only the explored actors (see
 * reduction.ts). This is possible because the messages that have been sent to a receive-only actor determine
 * the set of local states that the actor may be in, its `Closure`.
 *
 * One state of the reduced system represents several *full states*, which are states of the full system. A
 * fact's `of` lists the names of the actors that it reads, its `view` extracts a view from each of them, and
 * its `combine` computes the value from these views. The name `CRASHES` stands for the number of crashes so
 * far, and the *crash budget* is the limit on that number.
 */

import { selectSent } from '../system/select-sent.ts';
import { CRASHES, type Envelope, type Fact, type System } from '../system/system.ts';
import { Interner } from '../tables/interner.ts';
import { type Closure, type ReceiveOnlyActor, TooLargeToDerive } from './receive-only-actor.ts';

/** One evaluation of a property cannot be interrupted, so it visits at most this many combinations of views. */
const MAX_COMBINATIONS = 2 ** 24;

/** Views that receive-only actors can show, and how soon they can show them. */
interface ReachableViews {
  readonly views: readonly unknown[];
  /**
   * The smallest number of steps that the receive-only actors need to reach local states with these views.
   */
  readonly distance: number;
}

/** The replacement for a list of facts, some of which read receive-only actors. */
interface RewrittenFacts<S, M> {
  /** The facts to evaluate in the reduced system instead of the original facts. */
  readonly facts: readonly Fact<S, M>[];
  /**
   * Calls `visit` with the values of the original facts, for all full states that one state of the reduced
   * system represents. Full states with equal views are visited once, with the distance to the nearest.
   *
   * @param values the values of `facts` in the state of the reduced system
   */
  forEachFullState(
    values: readonly unknown[],
    visit: (originalValues: readonly unknown[], distance: number) => void,
  ): void;
}

/**
 * Creates the facts about receive-only actors. The facts from `createClosureFact` share one view, which shows
 * the messages that each actor has sent to each receive-only actor, so the checker tabulates that view only
 * once.
 */
export class ReceiveOnlyFacts<S, M extends Envelope, E> {
  private readonly actors: readonly ReceiveOnlyActor<S, M, E>[];
  private readonly actorNames: readonly string[];
  private readonly crashBudget: number;
  /**
   * The `of` of every fact from `createClosureFact`: the crash count if there is a crash budget, then the
   * stubs of the receive-only actors, then the explored actors. The views that vary least come first, so that
   * successive look-ups of the views touch nearby memory.
   */
  private readonly readNames: readonly string[];
  /** The `view` of these facts. It maps an actor to one list of sent messages for each receive-only actor. */
  private readonly view: Fact<S, M>['view'];
  /** The results of `getReachableViewsFact`, keyed by the actor's name and the ids of the reading facts. */
  private readonly reachableViewsFacts = new Map<string, Fact<S, M>>();
  private readonly factIds = new Map<Fact<S, M>, number>();
  /** The closures for the latest views. Several facts are usually evaluated in a row for the same state. */
  private readonly latest = { views: [] as readonly unknown[], closures: [] as Closure[] };

  constructor(system: System<S, M, E>, actors: readonly ReceiveOnlyActor<S, M, E>[]) {
    this.actors = actors;
    this.actorNames = actors.map(({ name }) => name);
    this.crashBudget = system.crashes?.budget ?? 0;
    const exploredNames = system.actors
      .map(({ name }) => name)
      .filter((name) => !this.actorNames.includes(name));
    this.readNames = [...(this.crashBudget > 0 ? [CRASHES] : []), ...this.actorNames, ...exploredNames];
    const selectors = this.actorNames.map(
      (name) => (message: M) => (message.to.includes(name) ? message : undefined),
    );
    this.view = (local, actor) => {
      const { state } = local;
      if (actor === CRASHES) return state;
      return selectors.map((select) => selectSent(local, select));
    };
  }

  /**
   * Creates a fact whose value is computed from the closures of the receive-only actors. A closure is
   * computed only when `combine` asks for it, by the index of its actor among the receive-only actors.
   */
  createClosureFact(
    name: string,
    combine: (closureOf: (actorIndex: number) => Closure, mayCrash: boolean) => unknown,
  ): Fact<S, M> {
    const { readNames, view } = this;
    return {
      name,
      of: readNames,
      view,
      combine: (views) => combine((actorIndex) => this.closureOf(actorIndex, views), this.mayCrash(views)),
    };
  }

  private closureOf(actorIndex: number, views: readonly unknown[]): Closure {
    const { latest } = this;
    if (views.some((view, index) => view !== latest.views[index])) {
      latest.views = views;
      latest.closures = [];
    }
    latest.closures[actorIndex] ??= this.computeClosure(actorIndex, views);
    return latest.closures[actorIndex];
  }

  private computeClosure(actorIndex: number, views: readonly unknown[]): Closure {
    const { actorNames, actors, crashBudget } = this;
    // Skip the views of the crash count and of the stubs, and collect what the explored actors have sent to
    // this actor. Each message has one sender, so the list has no duplicates.
    const messages: M[] = [];
    for (let index = actorNames.length + (crashBudget > 0 ? 1 : 0); index < views.length; index++)
      for (const message of (views[index] as (readonly M[])[])[actorIndex]!) messages.push(message);
    return actors[actorIndex]!.closure(messages, this.mayCrash(views));
  }

  /**
   * Returns whether the crash budget allows another crash. If there is a budget, view 0 is the crash count.
   */
  private mayCrash(views: readonly unknown[]): boolean {
    return this.crashBudget > 0 && (views[0] as number) < this.crashBudget;
  }

  /**
   * Rewrites the facts of one clause or coverage goal. They are rewritten together, because they must all see
   * the same local state of each receive-only actor. Returns null if they read no receive-only actor.
   *
   * The new facts are, first, one for each receive-only actor that is read, which lists the views that the
   * actor can show; and then one for each original fact, which holds its views of the explored actors.
   */
  rewriteFacts(facts: readonly Fact<S, M>[]): RewrittenFacts<S, M> | null {
    const readActors = this.actorNames.filter((name) => facts.some(({ of }) => of.includes(name)));
    if (readActors.length === 0) return null;
    const factsByActor = readActors.map((name) => facts.filter(({ of }) => of.includes(name)));
    const viewFacts = readActors.map((name, index) => this.getReachableViewsFact(name, factsByActor[index]!));
    const exploredParts = facts.map((fact) => this.restrictToExploredActors(fact, readActors));

    return {
      facts: [...viewFacts, ...exploredParts],
      forEachFullState: (values, visit) => {
        const exploredValues = values.slice(viewFacts.length);
        const viewLists = values.slice(0, viewFacts.length) as ReachableViews[][];
        if (viewLists.reduce((product, { length }) => product * length, 1) > MAX_COMBINATIONS)
          throw new TooLargeToDerive(
            readActors[0]!,
            `a property reads it with other such actors, in more than ${MAX_COMBINATIONS} combinations`,
          );
        for (const { views, distance } of enumerateCombinations(viewLists)) {
          const originalValues = facts.map((fact, factIndex) => {
            // A fact that reads no receive-only actor has been evaluated as it is.
            if (exploredParts[factIndex] === fact) return exploredValues[factIndex];
            // Merge the views of explored and receive-only actors back into the order of `fact.of`.
            const exploredViews = [...(exploredValues[factIndex] as readonly unknown[])];
            return fact.combine(
              fact.of.map((name) => {
                const actorIndex = readActors.indexOf(name);
                if (actorIndex === -1) return exploredViews.shift();
                const actorViews = views[actorIndex] as readonly unknown[];
                return actorViews[factsByActor[actorIndex]!.indexOf(fact)];
              }),
            );
          });
          visit(originalValues, distance);
        }
      },
    };
  }

  /**
   * Returns a fact whose value is the list of `ReachableViews` of one receive-only actor. Each element of the
   * list holds one view for each of the `readingFacts`.
   */
  private getReachableViewsFact(name: string, readingFacts: readonly Fact<S, M>[]): Fact<S, M> {
    const key = `${name} ${readingFacts.map((fact) => this.internFact(fact)).join()}`;
    const cachedFact = this.reachableViewsFacts.get(key);
    if (cachedFact) return cachedFact;

    const actorIndex = this.actorNames.indexOf(name);
    const actor = this.actors[actorIndex]!;
    const viewTuples = new Interner<readonly unknown[]>();
    const tupleIdByState: number[] = [];
    const tupleIdOf = (state: number) => {
      tupleIdByState[state] ??= viewTuples.id(
        readingFacts.map((fact) => fact.view(actor.localOf(state), name)),
      );
      return tupleIdByState[state];
    };

    const listByClosure = new WeakMap<Closure, readonly ReachableViews[]>();
    const listReachableViews = ({ states, distances }: Closure) => {
      // The states are in breadth-first order, so the first state with given views is the nearest.
      const distanceByTuple = new Map<number, number>();
      states.forEach((state, index) => {
        const tupleId = tupleIdOf(state);
        if (!distanceByTuple.has(tupleId)) distanceByTuple.set(tupleId, distances[index]!);
      });
      const sorted = [...distanceByTuple].sort(([a], [b]) => a - b);
      return sorted.map(
        ([id, distance]): ReachableViews => ({ views: viewTuples.values[id] ?? [], distance }),
      );
    };

    const fact = this.createClosureFact(`what can be seen of ${name}`, (closureOf) =>
      listByClosure.getOrInsertComputed(closureOf(actorIndex), listReachableViews),
    );
    this.reachableViewsFacts.set(key, fact);
    return fact;
  }

  /**
   * Returns a fact whose value is the list of the original fact's views of explored actors. If the fact reads
   * no receive-only actor, returns the fact itself.
   */
  private restrictToExploredActors(fact: Fact<S, M>, receiveOnlyNames: readonly string[]): Fact<S, M> {
    if (!fact.of.some((name) => receiveOnlyNames.includes(name))) return fact;
    return {
      name: fact.name,
      of: fact.of.filter((name) => !receiveOnlyNames.includes(name)),
      view: fact.view,
      combine: (views) => views,
    };
  }

  /** Returns an id for a fact, by object identity. */
  private internFact(fact: Fact<S, M>): number {
    return this.factIds.getOrInsert(fact, this.factIds.size);
  }
}

/**
 * Yields every way to pick one element from each actor's list. In a result, `views` has one entry per actor.
 * The distances add up, because receive-only actors step independently of each other.
 */
function* enumerateCombinations(lists: readonly (readonly ReachableViews[])[]): Generator<ReachableViews> {
  const [firstList, ...remainingLists] = lists;
  if (!firstList) {
    yield { views: [], distance: 0 };
    return;
  }
  for (const { views, distance } of firstList) {
    for (const rest of enumerateCombinations(remainingLists)) {
      yield { views: [views, ...rest.views], distance: distance + rest.distance };
    }
  }
}
