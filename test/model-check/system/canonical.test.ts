/** Canonical text for JSON values, and frozen copies. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { assertValue, canonical, frozenCopy } from '../../../model-check/json/canonical.ts';
import { hashOfJson, isSameJson } from '../../../model-check/json/equality.ts';

const anything = fc.anything({
  depthSize: 'large',
  ...{ withBigInt: true, withDate: true, withMap: true, withSet: true },
  ...{ withNullPrototype: true, withSparseArray: true },
});

function isRefused(run: () => unknown): boolean {
  try {
    run();
    return false;
  } catch (error) {
    expect((error as Error).message).toMatch(/^not a JSON value: /);
    return true;
  }
}

test('canonical, assertValue and hashOfJson reject the same values', async () => {
  await fc.assert(
    fc.property(anything, (value) => {
      expect(isRefused(() => assertValue(value))).toBe(isRefused(() => canonical(value)));
      expect(isRefused(() => hashOfJson(value))).toBe(isRefused(() => canonical(value)));
    }),
  );
});

test('values are equal exactly if their canonical texts are, and equal values have equal hashes', async () => {
  // Without `size: 'max'`, fast-check leaves many of the nested collections empty.
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 2 },
      fc.constantFrom(0, -0, 0.5, 2 ** 32, '0', '', null, false),
      fc.array(tie('value'), { maxLength: 2, size: 'max' }),
      fc.dictionary(
        fc.constantFrom('0', 'a', 'length', '__proto__'),
        fc.option(tie('value'), { nil: undefined }),
        { maxKeys: 4, size: 'max' },
      ),
    ),
  }));
  const inheriting = Object.create(Object.assign(Object.create(null), { a: 0 }));
  const values = [inheriting, ...(await fc.sample(value, { numRuns: 600, seed: 1 }))];
  const texts = values.map(canonical);
  const wrong = values.flatMap((one, at) =>
    values.filter((other, k) =>
      texts[at] === texts[k]
        ? !isSameJson(one, other) || hashOfJson(one) !== hashOfJson(other)
        : isSameJson(one, other),
    ),
  );
  expect(wrong).toEqual([]);
});

describe('a frozen copy', () => {
  test('equals the original and is deeply frozen', async () => {
    await fc.assert(
      fc.property(fc.jsonValue({ depthSize: 'large' }), (value) => {
        const copy = frozenCopy(value);
        expect(copy).toEqual(value);
        expect(isFrozen(copy)).toBe(true);
        expect(frozenCopy(copy)).toBe(copy);
      }),
    );
  });

  test('omits keys whose value is undefined', () => {
    const copy = frozenCopy([{ n: 1, m: undefined }]);
    expect(canonical(copy)).toBe(canonical([{ n: 1 }]));
    expect(copy.map(Object.keys)).toEqual([['n']]);
  });

  test('is independent of later changes to the original, and its maps are read-only', () => {
    const original = { list: [{ n: 1 }], known: new Map([['a', { n: 1 }]]) };
    const copy = frozenCopy(original);
    original.list[0] = { n: 2 };
    (original.known.get('a') as { n: number }).n = 2;
    expect(copy).toEqual({ list: [{ n: 1 }], known: new Map([['a', { n: 1 }]]) });
    expect(() => copy.known.set('b', { n: 3 })).toThrow('read only');
  });
});

function isFrozen(value: unknown): boolean {
  return typeof value !== 'object' || (Object.isFrozen(value) && Object.values(value ?? {}).every(isFrozen));
}

test('a frozen copy keeps the fields whose keys are symbols or __proto__', () => {
  const key = Symbol('key');
  expect(frozenCopy({ [key]: 1 })[key]).toBe(1);
  expect(canonical(frozenCopy(JSON.parse('{"__proto__":{"a":1}}')))).toBe('{"__proto__":{"a":1}}');
});

test('an empty list with a named field is not JSON', () => {
  expect(() => assertValue({ log: Object.assign([], { 1: 'x' }) })).toThrow('undefined at index 0 of a list');
  expect(() => assertValue({ votes: Object.assign([], { a: true }) })).toThrow('a list with the field "a"');
});

test('a result of JSON.rawJSON is refused, unlike another object without a prototype', () => {
  expect(() => canonical({ n: JSON.rawJSON('1') })).toThrow('not a JSON value');
  expect(canonical(Object.assign(Object.create(null), { rawJSON: '1' }))).toBe('{"rawJSON":"1"}');
});
