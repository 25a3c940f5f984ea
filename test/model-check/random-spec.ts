/** The tables from which random-system.ts builds a system. */
import * as fc from 'fast-check';

export const STATES = 4;
export const KINDS = 3;

/** One cell of a transition table: the state it leads to, and which of the actor's messages it sends. */
export const Cell = fc.record({
  to: fc.nat({ max: STATES - 1 }),
  send: fc.oneof(
    { weight: 3, arbitrary: fc.constant<number[]>([]) },
    { weight: 2, arbitrary: fc.subarray([0, 1, 2], { minLength: 1, maxLength: 2 }) },
  ),
  named: fc.boolean(),
});
export type Of<A> = A extends fc.Arbitrary<infer T> ? T : never;
export type Cell = Of<typeof Cell>;

const rows = <T>(cell: fc.Arbitrary<T>, columns: number) =>
  fc.array(fc.array(cell, { minLength: columns, maxLength: columns }), {
    minLength: STATES,
    maxLength: STATES,
  });
const actorsAmong = (minLength: number) => fc.shuffledSubarray([0, 1, 2, 3], { minLength });
const flag = (oneIn: number) => fc.nat({ max: oneIn - 1 }).map((roll) => roll === oneIn - 1);

export const ActorSpec = fc.record({
  states: fc.integer({ min: 2, max: STATES }),
  messages: fc.array(fc.record({ kind: fc.nat({ max: KINDS - 1 }), to: actorsAmong(0) }), {
    maxLength: 3,
    size: 'max',
  }),
  internal: rows(fc.option(Cell, { freq: 3 }), 2),
  receive: rows(fc.option(Cell, { freq: 4 }), KINDS),
  read: rows(Cell, 2),
  restart: fc.option(fc.array(fc.nat({ max: STATES - 1 }), { minLength: STATES, maxLength: STATES }), {
    freq: 6,
  }),
  writeBehind: flag(3),
});
export type ActorSpec = Of<typeof ActorSpec>;

const ReadingSpec = fc.record({
  actor: fc.nat({ max: 3 }),
  of: actorsAmong(1),
  view: fc.nat({ max: 5 }),
  when: fc.option(fc.nat({ max: 15 }), { freq: 2 }),
  salt: fc.nat({ max: 99 }),
  /** Events of its own, or of those that other readings or the actor itself may offer at the same time. */
  as: fc.constantFrom('own', 'own', 'shared', 'internal'),
});

export const ObserverSpec = fc.record({
  initial: fc.nat({ max: 2 }),
  /** By actor and kind of event: how much the record grows; 0 is not noticed, 4 is noticed and changes nothing. */
  labels: fc.array(fc.nat({ max: 4 }), { minLength: 16, maxLength: 16 }),
  only: fc.constantFrom('every step', 'self-loops', 'changes'),
  limit: fc.integer({ min: 2, max: 5 }),
});

const FactSpec = fc.record({
  of: fc.shuffledSubarray([0, 1, 2, 3, 4, 5], { minLength: 1 }),
  view: fc.nat({ max: 5 }),
  combine: fc.nat({ max: 3 }),
});
const predicateOf = (...moduli: readonly number[]) =>
  fc.record({
    facts: fc.array(fc.nat({ max: 2 }), { minLength: 1, maxLength: 3, size: 'max' }),
    modulus: fc.constantFrom(...moduli),
    salt: fc.nat({ max: 99 }),
  });
const Predicate = predicateOf(5, 12, 30, 90);
/** Few states, or most. */
export const EntryKind = fc.record({ predicate: predicateOf(3, 5, 12, 30), most: fc.boolean() });
const StepPredicate = fc.record({
  only: fc.constantFrom('every step', 'self-loops', 'changes', 'crashes'),
  modulus: fc.constantFrom(3, 15, 60),
  salt: fc.nat({ max: 99 }),
});

export const Spec = fc.record({
  actors: fc.array(ActorSpec, { minLength: 2, maxLength: 4, size: 'max' }),
  jointSteps: fc.array(ReadingSpec, { maxLength: 2, size: 'max' }),
  observers: fc.oneof(
    { weight: 2, arbitrary: fc.constant<Of<typeof ObserverSpec>[]>([]) },
    { weight: 1, arbitrary: fc.array(ObserverSpec, { minLength: 1, maxLength: 2, size: 'max' }) },
  ),
  crashes: fc.nat({ max: 2 }),
  groups: fc.option(fc.array(actorsAmong(1), { minLength: 1, maxLength: 2 }), { freq: 2 }),
  facts: fc.array(FactSpec, { minLength: 3, maxLength: 3 }),
  clauses: fc.array(fc.array(Predicate, { minLength: 1, maxLength: 3, size: 'max' }), {
    maxLength: 3,
    size: 'max',
  }),
  steps: fc.array(StepPredicate, { maxLength: 2, size: 'max' }),
  coverageGoals: fc.array(Predicate, { maxLength: 2, size: 'max' }),
  /** By situation, how many steps later it is said to be, at most. */
  extra: fc.tuple(fc.nat({ max: 4 }), fc.nat({ max: 4 })),
  stepSituations: fc.array(StepPredicate, { maxLength: 2, size: 'max' }),
  /** Inert actors and observers, which do nothing but take bits of the packed state. */
  ballast: fc.oneof(
    { weight: 6, arbitrary: fc.constant({ actors: 0, observers: 0 }) },
    { weight: 1, arbitrary: fc.record({ actors: fc.nat({ max: 20 }), observers: fc.constant(0) }) },
    {
      weight: 1,
      arbitrary: fc.record({ actors: fc.nat({ max: 8 }), observers: fc.integer({ min: 20, max: 60 }) }),
    },
  ),
  reachable: fc.array(fc.record({ goal: EntryKind, unless: fc.option(EntryKind) }), {
    maxLength: 2,
    size: 'max',
  }),
});
export type Spec = Of<typeof Spec>;

const at = fc.nat({ max: STATES - 1 });
/** Actions, several initial states and ordered links, to be added to a random system. */
export const Additions = fc.record({
  actions: fc.array(
    fc.record({
      name: fc.constantFrom('move', 'swap'),
      of: actorsAmong(1),
      enabled: fc.constantFrom(2, 4, 8),
      salt: fc.nat({ max: 99 }),
    }),
    { maxLength: 3, size: 'max' },
  ),
  initials: fc.option(
    fc.array(fc.array(fc.option(at), { minLength: 4, maxLength: 4 }), { minLength: 1, maxLength: 3 }),
  ),
  links: fc.option(
    fc.oneof(
      fc.constant('ordered' as const),
      fc.array(fc.record({ from: fc.nat({ max: 3 }), to: fc.nat({ max: 3 }), breaks: fc.nat({ max: 1 }) }), {
        minLength: 1,
        maxLength: 4,
        size: 'max',
      }),
    ),
  ),
  /** By kind of message: the states in which it has to wait on a link. */
  waits: fc.array(fc.constantFrom(0, 0, 1, 5), { minLength: KINDS, maxLength: KINDS }),
});
export type Additions = Of<typeof Additions>;

/** How many states of such a system the reference checker is given time for: it writes them all out, the inert parts as well. */
export function most({ ballast }: Spec, states: number): number {
  return ballast.actors + ballast.observers > 0 ? states / 4 : states;
}
