import { IntArray } from '../containers/int-array.ts';
import type { TrackedProperty } from '../properties/property-checker.ts';
import { StateSet } from '../states/state-set.ts';
import { describeStep, OUT_OF_REACH, withQueued } from '../system/describe-step.ts';
import type { Counterexample, CounterexampleStep } from '../system/report.ts';
import type { Envelope } from '../system/system.ts';
import type { BreadthFirstSearch } from './breadth-first-search.ts';

/** The transition of a step; where several actors take it together, one for each. */
export type Taken = readonly number[];

/**
 * The shortest counterexample of a violated property. States have no pointers to their parents: the levels are read
 * again, backwards to mark the states that lead to a violation, then forwards to choose, in each, the first step to a
 * marked state, by actor and event. So the counterexample does not depend on the order of the search.
 */
export function counterexample<S, M extends Envelope, E>(
  search: BreadthFirstSearch<S, M, E>,
  property: TrackedProperty,
): Counterexample {
  const { checker, tabulation } = search;
  const known = new IntArray();
  const violates = (id: number) =>
    known.once(id, () => Number(checker.violatedBy(property, tabulation.transitionOf(id)))) === 1;
  const path = shortestPath(search, {
    depth: property.depth,
    forEachState: (depth, visit) => search.forEachState(depth, depth < property.depth, visit),
    ends: (locals) => checker.violatedIn(property, locals),
    endsBy: (taken) => taken.some(violates),
  });
  return describePath(search, property, path);
}

/** The end of a path, and the states it may pass. */
export interface Target {
  /** The length of the path. */
  readonly depth: number;
  /** Visits the states of a level; of the last only candidates for the end. */
  forEachState(depth: number, visit: (locals: Int32Array) => void): void;
  /** Whether a state of the last level is an end. */
  ends(locals: Int32Array): boolean;
  /** Whether the path may end with this step, wherever it leads. */
  endsBy?(taken: Taken): boolean;
}

/** A path from an initial state. */
export interface Path {
  readonly initial: Int32Array;
  /** Each step, and the state before it. */
  readonly steps: readonly { readonly from: Int32Array; readonly taken: Taken }[];
}

/** The counterexample for a path that ends in a violation. */
export function describePath<S, M extends Envelope, E>(
  search: BreadthFirstSearch<S, M, E>,
  property: TrackedProperty,
  path: Path,
): Counterexample {
  const { system, tabulation } = search;
  const steps = path.steps.map(({ taken }, at) => describeTaken(search, taken, at + 1));
  const last = path.steps[path.steps.length - 1];
  const end = last ? search.successor(last.from, last.taken) : path.initial;
  const states = system.actors.map(({ name }, actor) => [
    name,
    tabulation.localOf(actor, path.initial[actor] as number).state,
  ]);
  const definition = search.checker.definition(property);
  const wrongStep = last?.taken
    .map((id) => definition.step?.(search.tabulation.transitionOf(id).step))
    .find((sentence) => sentence !== undefined);
  const wrongState = definition.clauses
    ?.map((clause) => search.checker.violation(clause, end))
    .find((sentence) => sentence !== undefined);
  return {
    property: property.name,
    statement: definition.statement,
    ...(system.initials && { initial: Object.fromEntries(states) }),
    length: steps.length,
    steps,
    facts: wrongStep ?? wrongState ?? OUT_OF_REACH,
  };
}

/** The lexicographically least of the shortest paths, from the first of the initial states that has one. */
export function shortestPath<S, M extends Envelope, E>(
  search: BreadthFirstSearch<S, M, E>,
  target: Target,
): Path {
  const marked = markBackwards(search, target);
  const packed = new Int32Array(search.layout.words);
  const initial = search.initials.find((each) => search.pack(each, packed) && marked[0]?.has(packed));
  if (!initial) throw new Error('no initial state leads on');
  const steps: { from: Int32Array; taken: Taken }[] = [];
  let from = initial;
  for (let depth = 0; depth < target.depth; depth++) {
    const ends = leading(search, target, depth, from, marked[depth + 1]);
    ends.sort((a, b) => compareSteps(search, a, b));
    const taken = ends[0];
    if (!taken) throw new Error(`no step of depth ${depth} leads on`);
    steps.push({ from, taken });
    from = search.successor(from, taken);
  }
  return { initial, steps };
}

/** By level: the states from which the end can be reached in time. */
function markBackwards<S, M extends Envelope, E>(
  search: BreadthFirstSearch<S, M, E>,
  target: Target,
): StateSet[] {
  const marked: StateSet[] = [];
  const { words } = search.layout;
  const packed = new Int32Array(words);
  let near: (locals: Int32Array) => boolean = () => true;
  for (let depth = target.depth; depth >= 0; depth--) {
    const here = new StateSet(search.layout);
    const neighbors = neighborhood(search);
    target.forEachState(depth, (locals) => {
      const leads =
        depth === target.depth
          ? target.ends(locals)
          : near(locals) && leading(search, target, depth, locals, marked[depth + 1]).length > 0;
      if (!leads) return;
      neighbors.add(locals);
      if (search.pack(locals, packed)) here.add(packed);
    });
    marked[depth] = here;
    // The last step may end the path wherever it leads.
    if (depth < target.depth || !target.endsBy) near = neighbors.near;
  }
  return marked;
}

/**
 * Rules out, without looking at its steps, nearly every state that does not lead to one of those added: a step changes the
 * local states of those who take it only. Not with symmetry, where a step leads to a renamed state.
 */
function neighborhood<S, M extends Envelope, E>(search: BreadthFirstSearch<S, M, E>) {
  const known = search.tabulation.actors.map(() => new Set<number>());
  const { actions = [] } = search.system;
  const groups = [
    ...search.steps.finder.groups.map(({ members }) => members),
    ...actions.map(({ of }) => of),
  ];
  const together = Math.max(1, ...groups.map((members) => members.length));
  return {
    add: (locals: Int32Array) => {
      for (const [actor, of] of known.entries()) of.add(locals[actor] as number);
    },
    near: (locals: Int32Array) => {
      if (search.symmetry) return true;
      let others = 0;
      for (let actor = 0; actor < known.length && others <= together; actor++)
        if (!known[actor]?.has(locals[actor] as number)) others += 1;
      return others <= together;
    },
  };
}

/** The steps from a state to a marked one, or that are an end themselves. */
function leading<S, M extends Envelope, E>(
  search: BreadthFirstSearch<S, M, E>,
  target: Target,
  depth: number,
  locals: Int32Array,
  marked: StateSet | undefined,
): Taken[] {
  const packed = new Int32Array(search.layout.words);
  const last = depth + 1 === target.depth;
  return search.stepsFrom(locals).filter((taken) => {
    const known = search.pack(search.successor(locals, taken), packed);
    return (known && marked?.has(packed)) || (last && target.endsBy?.(taken));
  });
}

/** By actor, then by the text of the event: independent of the order of discovery. */
export function compareSteps<S, M extends Envelope, E>(
  search: BreadthFirstSearch<S, M, E>,
  a: Taken,
  b: Taken,
): number {
  const { tabulation } = search;
  const [one, other] = [a[0], b[0]] as [number, number];
  const [key, otherKey] = [tabulation.keyOf(one), tabulation.keyOf(other)];
  const byActor = (tabulation.by.data[one] as number) - (tabulation.by.data[other] as number);
  return byActor || (key < otherKey ? -1 : key > otherKey ? 1 : 0);
}

function describeTaken<S, M extends Envelope, E>(
  search: BreadthFirstSearch<S, M, E>,
  taken: Taken,
  number: number,
): CounterexampleStep {
  const { system, tabulation } = search;
  const steps = taken.map((id) => tabulation.transitionOf(id).step);
  const described = describeStep(system, { steps }, number);
  // The tables know the order in which the messages were sent.
  const sent = taken.flatMap((id, at) => withQueued(tabulation.addedBy(id), steps[at]?.queued));
  return { ...described, sent: sent as unknown as CounterexampleStep['sent'] };
}
