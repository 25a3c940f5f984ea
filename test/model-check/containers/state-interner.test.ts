import { expect, test } from 'vitest';
import { offerState } from '../../../model-check/json/canonical.ts';
import { freezeLike } from '../../../model-check/json/sharing.ts';
import { createStateInterner } from '../../../model-check/tables/interner.ts';
import type { Any } from '../untyped.ts';

test('a state shares the equal parts of its predecessor, but one state never has the same object twice', () => {
  const states = createStateInterner<Any>();
  const originals = [
    { left: [{ n: 1 }, { n: 1 }], right: [{ n: 1 }] },
    { left: [{ n: 1 }, { n: 1 }], right: [{ n: 2 }] },
  ];
  expect([...originals, ...originals].map((state) => states.id(state, states.values[0]))).toEqual([
    0, 1, 0, 1,
  ]);
  expect(states.values).toEqual(originals);
  const [first, second] = states.values;
  expect(second.left).toBe(first.left);
  expect(new Set([...first.left, ...first.right]).size).toBe(3);
  const moved = states.values[states.id({ left: first.left, right: first.left }, first)];
  expect(moved.right).not.toBe(moved.left);
});

test('only the first interner keeps an offered state itself, so two actors never have the same object', () => {
  const state = offerState(freezeLike({ rows: [{ n: 1 }] }));
  const [first, second] = [createStateInterner<Any>(), createStateInterner<Any>()].map(
    (states) => states.values[states.id(state)],
  );
  expect(first).toBe(state);
  expect(second).toEqual(state);
  expect(second.rows[0]).not.toBe(state.rows[0]);
});

test('two states have the same id exactly if their canonical JSON is the same', () => {
  const states = createStateInterner<Any>();
  const equals = [
    { a: 0, b: 1 },
    { b: 1, a: -0 },
    { b: 1, c: undefined, a: 0 },
  ];
  const others = [
    { a: 1, b: 0 },
    { a: '0', b: 1 },
    [0, 1],
    { 0: 0, 1: 1 },
    {},
    [],
    null,
    0,
    JSON.parse('{"__proto__":1}'),
  ];
  expect([...equals, ...others].map((state) => states.id(state))).toEqual([
    0,
    0,
    ...Array(others.length + 1).keys(),
  ]);
  expect(states.values.slice(1)).toEqual(others);
});

test.each([[new Date(0)], [Number.NaN], [[undefined]], [() => {}], [Object.assign([], { key: 1 })]])(
  'a state with %o is refused',
  (value) => expect(() => createStateInterner<Any>().id({ value })).toThrow('not a JSON value'),
);
