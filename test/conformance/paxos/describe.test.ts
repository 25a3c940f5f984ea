import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { describeState } from '../../../src/conformance/paxos/objects/describe.ts';

const describeAs = (isExact: boolean) => (state: unknown) => describeState(state, { isExact, onOpaque() {} });

test('values that JSON confuses have different descriptions', () => {
  const values = [
    ...[{}, { a: undefined }, { a: null }, { a: '<undefined>' }, new (class A {})(), new (class B {})()],
    ...[[], [undefined], [null], Array(1), Object.assign([], { a: 1 }), { [Symbol('a')]: 1 }],
    ...[new Map(), new Set(), { '<Map>': [] }, new Set([1, 2]), new Set([2, 1]), new Map([[1, 2]])],
    ...[0, 0n, '0', '<0n>', NaN, Infinity, null, new Date(0), new Date(1)],
  ];
  expect(new Set(values.map(describeAs(false))).size).toBe(values.length);
});

test.each([
  [{ a: () => 0 }, 'state.a'],
  [
    {
      get a() {
        return 0;
      },
    },
    'state.a',
  ],
  [Object.defineProperty({}, 'a', { value: 1 }), 'state.a'],
  [[Object.create({})], 'state.0'],
])('a value that may hide memory is reported with its path: %#', (state, path) => {
  const paths: string[] = [];
  describeState(state, { isExact: false, onOpaque: (each) => paths.push(each) });
  expect(paths).toEqual([path]);
});

test('only an exact description shows which objects are shared, but any description has an end', () => {
  const shared: unknown[] = [];
  const values = [
    [shared, shared],
    [[], []],
  ];
  expect([true, false].map((isExact) => new Set(values.map(describeAs(isExact))).size)).toEqual([2, 1]);
  shared.push(shared);
  expect(describeAs(false)(shared)).toBe('["<the same as state>"]');
});

test('a description is JSON, and a copy has the same description', async () => {
  const values = fc.anything({
    depthSize: 'large',
    withBigInt: true,
    withMap: true,
    withSet: true,
    withSparseArray: true,
  });
  await fc.assert(
    fc.property(values, (value) => {
      const [original, copy] = [value, structuredClone(value)].map(describeAs(true));
      expect(JSON.parse(copy!)).toEqual(JSON.parse(original!));
    }),
  );
});
