/**
 * Creates the *claims* of a protocol other than liveness and linearizability: invariants, properties of steps,
 * deadlock freedom, scripted runs and coverage goals. State constraints are built in the same way.
 */
import { assertValue, canonical } from '../../json/canonical.ts';
import { isSameJson } from '../../json/equality.ts';
import { markAsOwn } from '../../purity/own-code.ts';
import type {
  Action,
  CoverageGoal,
  Destination,
  Fact,
  Observer,
  Predicate,
  Property,
  StateConstraint,
} from '../../system/system.ts';
import { callInBothOrders } from './both-orders.ts';
import { expectFunction, expectName, expectThat, expectViews, isNameList, preview } from './misuse.ts';
import type { Any, FairnessOptions, StatesOf, StateTest, View } from './types.ts';

/** A user's function of the states of some actors. */
export interface Reader {
  /** Names the function in an error. */
  readonly place: string;
  readonly views: readonly View[];
  readonly read: (...states: Any) => unknown;
  /** Whether `read` takes two lists of states, from before and after a step, instead of the states themselves. */
  readonly takesLists?: boolean;
}

/** What `system` needs to know about a claim, beyond the fields that the checker reads. */
export interface ClaimSource {
  readonly readers: readonly Reader[];
  /** The fairness that a liveness property declares for itself. */
  readonly fairness?: FairnessOptions | readonly string[] | undefined;
  /** The observer that a linearizability property needs. */
  readonly observer?: Observer<Any, Any, Any>;
  /** Extends an action with what that observer needs to know about the action's steps. */
  readonly noteJointChanges?: (action: Action<Any>) => Action<Any>;
  /** The sequential model of a linearizability property. */
  readonly model?: { readonly state: unknown; apply(self: Any, input: Any): unknown };
}

/** The key under which a claim holds its `ClaimSource`. An object spread copies it along with the claim. */
export const SOURCE = Symbol('claim source');
type WithSource<T> = T & { readonly [SOURCE]?: ClaimSource };

/** A property of a design, for any types of states and messages. */
export type ProtocolProperty = WithSource<Property<Any, Any, Any>>;
/** A coverage goal of a design, for any types of states and messages. */
export type ProtocolGoal = WithSource<CoverageGoal<Any, Any, Any>>;
/** A state constraint of a design, for any types of states and messages. */
export type ProtocolConstraint = WithSource<StateConstraint<Any, Any>>;

/** Stands for a view whose value is undefined, which JSON cannot have in a list. */
const UNDEFINED_VIEW = { '#undefined': true };

/**
 * Creates a fact whose value is the list of the views' values, in order. A fact has only one `view` of each actor
 * in `of`, so the views are grouped by actor, and `combine` restores their order.
 */
function createFact(views: readonly View[]): Fact<Any, Any, unknown[]> {
  const of = [...new Set(views.map(({ name }) => name))];
  const viewsByActor = new Map(of.map((name) => [name, views.filter((view) => view.name === name)]));
  const positions = views.map(
    (view) => [of.indexOf(view.name), viewsByActor.get(view.name)?.indexOf(view)] as [number, number],
  );
  const name = `the states of ${of.join(', ')}`;
  const [first] = views;
  // Most properties read one actor, and run in every state of that actor.
  const fact: Fact<Any, Any, unknown[]> =
    first && views.length === 1
      ? {
          name,
          of,
          view: first.pick ? ({ state }) => [readView(first, state)] : viewWholeState,
          combine: (values) => values[0] as unknown[],
        }
      : {
          name,
          of,
          view: ({ state }, actor) => viewsByActor.get(actor)?.map((view) => readView(view, state)),
          combine: (byActor) => positions.map(([actor, index]) => (byActor[actor] as unknown[])[index]),
        };
  if (of.length === views.length && !views.some(({ pick }) => pick)) factsOfWholeStates.add(fact);
  return fact;
}

const factsOfWholeStates = new WeakSet<object>();

/** Returns whether the value of a fact is the list of its actors' states, so that its functions need not be called. */
export const listsWholeStates = (fact: Fact<Any, Any>): boolean => factsOfWholeStates.has(fact);

/** Facts that have the same function as their view share the table of that view. */
const viewWholeState: Fact<Any, Any>['view'] = markAsOwn(({ state }) => [state]);

function readView({ name, pick }: View, state: unknown): unknown {
  if (!pick) return state;
  const call = ([each]: readonly unknown[]) => {
    const value = pick(each);
    return value === undefined ? UNDEFINED_VIEW : value;
  };
  return callInBothOrders(`a view of ${name}`, call, [state], isSameView);
}

/** @throws TypeError if the views differ because the first is no value, such as a set of records */
function isSameView(first: unknown, second: unknown): boolean {
  if (isSameJson(first, second)) return true;
  assertValue([first]);
  return false;
}

function toArguments(values: unknown): unknown[] {
  // `map` is slow on frozen arrays.
  const copy: (Partial<typeof UNDEFINED_VIEW> | undefined)[] = [...(values as [])];
  for (let index = 0; index < copy.length; index++) if (copy[index]?.['#undefined']) copy[index] = undefined;
  return copy;
}

/** Validates the arguments that most claims have, and returns them as a `Reader`. */
export function createReader(
  caller: string,
  name: string,
  views: readonly View[],
  read: Reader['read'],
): Reader {
  expectName(caller, name);
  expectViews(`${caller} "${name}"`, views);
  expectFunction(
    `${caller} "${name}"`,
    read,
    views.map((view) => view.name),
  );
  return { place: `"${name}"`, views, read };
}

/** Turns a reader into a predicate. A string says what is wrong, and so counts as false. */
export function toPredicate({ place, views, read }: Reader): Predicate<Any, Any> {
  const call = (values: readonly unknown[]) => read(...toArguments(values));
  return {
    facts: [createFact(views)],
    holds: (values) => {
      const result = callInBothOrders(place, call, values as unknown[], isSameVerdict);
      return typeof result !== 'string' && (result as boolean);
    },
  };
}

const isMet = (result: unknown): boolean => typeof result !== 'string' && Boolean(result);

/** A predicate is met by any truthy value, but an invariant only by true. */
const isSameVerdict = (first: unknown, second: unknown): boolean =>
  isMet(first) === isMet(second) && (first === true) === (second === true);

/** Like `toPredicate`, but keeps the string for the report. */
export function toDestination(reader: Reader): Destination<Any, Any> {
  const explain = (values: unknown) => {
    const result = reader.read(...toArguments(values));
    return typeof result === 'string' ? result : undefined;
  };
  return { ...toPredicate(reader), explain };
}

const describeStates = (views: readonly View[], values: unknown) =>
  toArguments(values)
    .map((value, index) => `${views[index]?.name} is ${value === undefined ? 'undefined' : canonical(value)}`)
    .join(', ');

/** Converts the result of a user's function to undefined if it holds, and otherwise to a message. */
function toViolation(result: unknown, describe: () => string): string | undefined {
  if (result === true) return undefined;
  if (result === undefined)
    throw new TypeError(
      `the function returns undefined where ${describe()}: expected true, false or a string`,
    );
  if (result && typeof result !== 'string')
    throw new TypeError(`the function returns ${preview(result)}: expected true, false or a string`);
  return (result as string) || describe();
}

export const createRequirement = (name: string, source: ClaimSource) =>
  ({ name, kind: 'requirement', statement: name, [SOURCE]: source }) as const;

/**
 * Creates an invariant: `holds` must return true for the states of these actors in every reachable global state.
 * To report a violation, it returns false or a string that says what is wrong.
 */
export function always<const Actors extends readonly View[]>(
  name: string,
  actors: Actors,
  holds: StateTest<Actors>,
): ProtocolProperty {
  const reader = createReader('always', name, actors, holds);
  const hasPicks = actors.some(({ pick }) => pick);
  const call = (values: readonly unknown[]) => reader.read(...(hasPicks ? toArguments(values) : values));
  const check = (values: unknown) => {
    const result = callInBothOrders(reader.place, call, values as unknown[], isSameVerdict);
    return result === true ? undefined : explain(result, values);
  };
  const explain = (result: unknown, values: unknown) => {
    const describe = () => describeStates(actors, values);
    // A missing `return` counts as a violation, but the message should point to it.
    return result === undefined
      ? `the function returns undefined where ${describe()}`
      : toViolation(result ?? false, describe);
  };
  return {
    ...createRequirement(name, { readers: [reader] }),
    clauses: [{ facts: [createFact(actors)], check }],
  };
}

/**
 * Creates a property of steps: `holds` must return true for every step that changes one of these actors or views.
 * It receives the list of their states before the step, and the list of their states after the step.
 */
export function everyStep<const Actors extends readonly View[]>(
  name: string,
  actors: Actors,
  holds: (before: StatesOf<Actors>, after: StatesOf<Actors>) => boolean | string,
): ProtocolProperty {
  expectName('everyStep', name);
  expectViews(`everyStep "${name}"`, actors);
  expectFunction(`everyStep "${name}"`, holds, ['the states before', 'the states after']);
  const fact = createFact(actors);
  const place = `"${name}"`;
  const call = (values: readonly unknown[]) =>
    holds(
      toArguments(values.slice(0, actors.length)) as Any,
      toArguments(values.slice(actors.length)) as Any,
    );
  const check = (before: unknown, after: unknown) =>
    toViolation(
      callInBothOrders(place, call, [...(before as unknown[]), ...(after as unknown[])], isSameVerdict),
      () =>
        `before the step, ${describeStates(actors, before)}; after the step, ${describeStates(actors, after)}`,
    );
  const requirement = createRequirement(name, {
    readers: [{ place, views: actors, read: holds, takesLists: true }],
  });
  const [actor, ...others] = fact.of;
  const globalStep: GlobalStep = { facts: [fact], check: ([before], [after]) => check(before, after) };
  if (actor === undefined || others.length > 0) return { ...requirement, globalStep };

  // A property of one actor needs only local steps, which the checker tests much faster.
  const step: ProtocolProperty['step'] = (taken) => {
    if (taken.actor !== actor) return undefined;
    const [before, after] = [taken.before, taken.after].map((local) =>
      fact.combine([fact.view(local, actor)]),
    );
    return isSameJson(before, after) ? undefined : check(before, after);
  };
  globalForms.set(step, globalStep);
  return { ...requirement, step };
}

type GlobalStep = NonNullable<ProtocolProperty['globalStep']>;
const globalForms = new WeakMap<object, GlobalStep>();

/** Returns a property of steps as a claim about facts. That is impossible for a hand-written function `step`. */
export const findGlobalStep = ({ step, globalStep }: ProtocolProperty): GlobalStep | undefined =>
  step ? globalForms.get(step) : globalStep;

/**
 * Claims that the system has no deadlock: in every reachable state, some step other than a fault changes the
 * state. `isFinal` selects the states in which the system is meant to stop.
 */
export function deadlockFree<const Actors extends readonly View[]>(
  name: string,
  actors?: Actors,
  isFinal?: StateTest<Actors>,
): ProtocolProperty {
  expectName('deadlockFree', name);
  if (actors === undefined && isFinal === undefined)
    return { ...createRequirement(name, { readers: [] }), finalStates: { facts: [], holds: () => false } };
  const reader = createReader('deadlockFree', name, actors as Actors, isFinal as StateTest<Actors>);
  return { ...createRequirement(name, { readers: [reader] }), finalStates: toDestination(reader) };
}

/**
 * Claims that some run starts with these steps, and then ends in a state that satisfies `holds`. Write each step as
 * a counterexample prints it, such as `alice: acquire`. The first words of a step suffice.
 */
export function possible<const Actors extends readonly View[]>(
  name: string,
  steps: readonly string[],
  actors?: Actors,
  holds?: StateTest<Actors>,
): ProtocolProperty {
  expectName('possible', name);
  const areSteps = isNameList(steps) && steps.length > 0 && !steps.includes('');
  expectThat(
    areSteps,
    `possible "${name}"`,
    steps,
    "a list of steps, as in ['alice: acquire', 'server receives acquire']",
  );
  if (actors === undefined && holds === undefined)
    return { ...createRequirement(name, { readers: [] }), possibleRun: { steps } };
  const reader = createReader('possible', name, actors as Actors, holds as StateTest<Actors>);
  return {
    ...createRequirement(name, { readers: [reader] }),
    possibleRun: { steps, ends: toPredicate(reader) },
  };
}

/**
 * Creates a coverage goal: `holds` must be true in some reachable state. Without a coverage goal, an `always`
 * property also holds for a system that does nothing.
 */
export function sometimes<const Actors extends readonly View[]>(
  name: string,
  actors: Actors,
  holds: StateTest<Actors>,
): ProtocolGoal {
  const reader = createReader('sometimes', name, actors, holds);
  return {
    name,
    statement: name,
    isExample: true,
    state: toPredicate(reader),
    [SOURCE]: { readers: [reader] },
  };
}

/** Creates a state constraint: the search does not go on from a state in which `holds` is not true. */
export function constraint<const Actors extends readonly View[]>(
  name: string,
  actors: Actors,
  holds: StateTest<Actors>,
): ProtocolConstraint {
  const reader = createReader('constraint', name, actors, holds);
  return { name, ...toPredicate(reader), [SOURCE]: { readers: [reader] } };
}
