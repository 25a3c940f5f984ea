/** The tables from which symmetric-system.ts builds a system. */
import * as fc from 'fast-check';

export const STATES = 3;
export const KINDS = 2;
/** Columns of a table: two of `do`, then `pick`, `point`, two of `read`, then by kind and sender the messages received. */
const COLUMNS = 6 + 3 * KINDS;

type Of<A> = A extends fc.Arbitrary<infer T> ? T : never;

const Sending = fc.record({
  kind: fc.nat({ max: KINDS - 1 }),
  to: fc.constantFrom('all', 'twins', 'others', 'one', 'one', 'singles'),
  about: fc.constantFrom('nobody', 'nobody', 'self', 'peer', 'whom'),
});
export const Cell = fc.record({
  to: fc.nat({ max: STATES - 1 }),
  send: fc.oneof(
    { weight: 7, arbitrary: fc.constant<Of<typeof Sending>[]>([]) },
    { weight: 2, arbitrary: fc.array(Sending, { minLength: 1, maxLength: 1 }) },
  ),
  peer: fc.constantFrom('keep', 'keep', 'keep', 'whom', 'clear'),
});

export type Cell = Of<typeof Cell>;

const Table = fc.record({
  cells: fc.array(fc.array(fc.option(Cell, { freq: 3 }), { minLength: COLUMNS, maxLength: COLUMNS }), {
    minLength: STATES,
    maxLength: STATES,
  }),
  picks: fc.nat({ max: 2 }),
  restart: fc.option(fc.array(fc.nat({ max: STATES - 1 }), { minLength: STATES, maxLength: STATES }), {
    freq: 4,
  }),
  forgets: fc.boolean(),
  writeBehind: fc.boolean(),
  reading: fc.option(fc.record({ salt: fc.nat({ max: 99 }), when: fc.nat({ max: 7 }), fine: fc.boolean() }), {
    freq: 2,
  }),
});

export const Predicate = fc.record({
  of: fc.constantFrom('each', 'pairs', 'all'),
  modulus: fc.constantFrom(4, 9, 30),
  salt: fc.nat({ max: 99 }),
});
export type Predicate = Of<typeof Predicate>;
const StepPredicate = fc.record({ modulus: fc.constantFrom(5, 20), salt: fc.nat({ max: 99 }) });

export const SymmetricSpec = fc.record({
  twins: fc.constantFrom(2, 2, 3, 3, 3, 4),
  twin: Table,
  singles: fc.array(Table, { maxLength: 1 }),
  /** The position of the first unique actor among the interchangeable ones. */
  place: fc.nat({ max: 3 }),
  crashes: fc.constantFrom(0, 0, 1, 2),
  groups: fc.constantFrom('each', 'each', 'all', 'pairs'),
  properties: fc.array(Predicate, { maxLength: 3, size: 'max' }),
  coverageGoals: fc.array(Predicate, { maxLength: 2, size: 'max' }),
  steps: fc.array(StepPredicate, { maxLength: 2, size: 'max' }),
  stepSituations: fc.array(StepPredicate, { maxLength: 1, size: 'max' }),
  reachable: fc.array(fc.record({ goal: Predicate, most: fc.boolean(), unless: fc.option(Predicate) }), {
    maxLength: 1,
    size: 'max',
  }),
});
export type SymmetricSpec = Of<typeof SymmetricSpec>;

/** Actions, several initial states and ordered links, to be added to a symmetric system. */
export const SymmetricAdditions = fc.record({
  actions: fc.array(
    fc.record({
      of: fc.constantFrom('itself', 'itself and another', 'itself and all others'),
      enabled: fc.constantFrom(2, 4),
      salt: fc.nat({ max: 99 }),
    }),
    { maxLength: 2, size: 'max' },
  ),
  initials: fc.constantFrom(null, 'one twin is ahead', 'or none'),
  links: fc.constantFrom(null, 'ordered' as const, 0, 1),
  /** By kind of message: the states in which it has to wait on a link. */
  waits: fc.array(fc.constantFrom(0, 0, 1, 3), { minLength: KINDS, maxLength: KINDS }),
});
export type SymmetricAdditions = Of<typeof SymmetricAdditions>;
