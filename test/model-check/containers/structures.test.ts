/** Compares each of the engine's data structures with a naive equivalent. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { copyWords, IntArray } from '../../../model-check/containers/int-array.ts';
import { PairTable } from '../../../model-check/containers/pair-table.ts';
import { canonical, deepFreeze } from '../../../model-check/json/canonical.ts';
import { hashOfJson } from '../../../model-check/json/equality.ts';
import { ResultCache } from '../../../model-check/properties/result-cache.ts';
import { Layout } from '../../../model-check/states/layout.ts';
import { Interner, TupleInterner } from '../../../model-check/tables/interner.ts';
import { budget } from '../../budget.ts';

/** Mostly small numbers, which fit a grid, and occasionally a number that is too large for any grid. */
const coordinate = fc.oneof(
  { weight: 20, arbitrary: fc.nat({ max: 40 }) },
  { weight: 4, arbitrary: fc.nat({ max: 3000 }) },
  { weight: 1, arbitrary: fc.nat({ max: 2 ** 31 - 1 }) },
);
const entries = fc.array(fc.tuple(coordinate, coordinate, fc.nat()), { maxLength: 300, size: 'max' });

/** A grid of more than 4 Mi cells is not kept (16 MiB). */
const GRID_BYTES = 4 << 22;

function agree(table: PairTable, map: ReadonlyMap<string, number>, row: number, column: number): void {
  const [seen, expected] = [table.get(row, column), map.get(`${row} ${column}`) ?? -1];
  if (seen !== expected) throw new Error(`(${row}, ${column}) is ${seen}, not ${expected}`);
}

describe('PairTable', () => {
  test('is a map of pairs, as a grid and as a hash table', async () => {
    let hashed = 0;
    await fc.assert(
      fc.property(entries, entries, (written, asked) => {
        const table = new PairTable();
        const map = new Map<string, number>();
        let wide = false;
        for (const [row, column, value] of written) {
          const key = `${row} ${column}`;
          agree(table, map, row, column);
          table.set(row, column, value);
          map.set(key, value);
          agree(table, map, row, column);
          wide ||= row > 1 << 22 || column > 1 << 22;
        }
        for (const [row, column] of [...written, ...asked]) agree(table, map, row, column);
        expect(table.bytes).toBeLessThanOrEqual(GRID_BYTES);
        if (wide) hashed += 1;
      }),
      { numRuns: budget({ ci: 15, night: 60 }) },
    );
    expect(hashed).toBeGreaterThan(5);
  });

  test('keeps every cell when a grid becomes a hash table and when that table grows', () => {
    const table = new PairTable();
    const value = (row: number, column: number) => row * 1009 + column;
    for (let row = 0; row < 200; row++)
      for (let column = 0; column < 150; column++) table.set(row, column, value(row, column));
    const asGrid = table.bytes;
    expect(asGrid).toBe(4 * 256 * 256);
    table.set(3, 1 << 24, 7);
    for (let row = 200; row < 300; row++)
      for (let column = 0; column < 150; column++) table.set(row, column, value(row, column));
    for (let row = 0; row < 300; row++)
      for (let column = 0; column < 150; column++)
        if (table.get(row, column) !== value(row, column)) throw new Error(`lost (${row}, ${column})`);
    expect(table.get(3, 1 << 24)).toBe(7);
    expect(table.get(1 << 24, 3)).toBe(-1);
    expect(table.get(300, 0)).toBe(-1);
  });
});

test('IntArray is an array that grows', () => {
  const array = new IntArray();
  for (let at = 0; at < 1000; at++) expect(array.push(at * 3)).toBe(at);
  expect(array.length).toBe(1000);
  expect([...array.data.subarray(0, 1000)]).toEqual(Array.from({ length: 1000 }, (_, at) => at * 3));
});

test('copyWords copies from and to shared memory, at any alignment', async () => {
  const offset = fc.nat(3);
  await fc.assert(
    fc.property(fc.nat(10_000), offset, offset, fc.boolean(), (length, from, to, isSourceShared) => {
      const memory = (isShared: boolean) =>
        new Int32Array(new (isShared ? SharedArrayBuffer : ArrayBuffer)(4 * (length + 4)));
      const source = memory(isSourceShared).subarray(from, from + length);
      for (let at = 0; at < length; at++) source[at] = at + 1;
      const target = memory(!isSourceShared);
      copyWords(source, target.subarray(to));
      expect(target.join()).toBe([...Array(to).fill(0), ...source, ...Array(4 - to).fill(0)].join());
    }),
    { numRuns: 40 },
  );
});

describe('TupleInterner', () => {
  test('assigns ids from 0 in insertion order and returns the tuple of an id', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 5 }).chain((width) =>
          fc.tuple(
            fc.constant(width),
            fc.array(fc.array(coordinate, { minLength: width, maxLength: width }), {
              maxLength: 200,
              size: 'max',
            }),
          ),
        ),
        ([width, tuples]) => {
          const interner = new TupleInterner(width);
          const known = new Map<string, number>();
          for (const tuple of tuples) {
            const key = tuple.join();
            if (!known.has(key)) known.set(key, known.size);
            expect(interner.id(Int32Array.from(tuple))).toBe(known.get(key));
            expect(interner.size).toBe(known.size);
          }
          for (const [key, id] of known) expect(interner.tuple(id).join()).toBe(key);
        },
      ),
      { numRuns: 60 },
    );
  });
});

describe('Interner', () => {
  test('gives equal JSON values the same id regardless of key order', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.jsonValue({ depthSize: 'large', maxDepth: 2 }), { maxLength: 40 }),
        (values) => {
          const interner = new Interner<unknown>();
          const ids = values.map((value) => interner.id(structuredClone(value)));
          values.forEach((one, a) => {
            values.forEach((other, b) => {
              expect(ids[a] === ids[b]).toBe(same(one, other));
            });
          });
          expect(new Set(ids).size).toBe(interner.values.length);
          for (const [at, value] of values.entries())
            expect(same(interner.values[ids[at] as number], value)).toBe(true);
        },
      ),
    );
    const interner = new Interner<unknown>();
    expect(interner.id({ a: 1, b: [2, { c: 3, d: 4 }] })).toBe(interner.id({ b: [2, { d: 4, c: 3 }], a: 1 }));
    expect(interner.id([1, 2])).not.toBe(interner.id([2, 1]));
  });

  test('distinguishes values with the same hash', () => {
    const values = Array.from({ length: 100_000 }, (_, at) => ({ a: at % 317, b: `${at}` }));
    expect(new Set(values.map(hashOfJson).map((hash) => hash >> 2)).size).toBeLessThan(values.length);
    const interner = new Interner();
    for (const _pass of [1, 2]) expect(values.every((value, at) => interner.id(value) === at)).toBe(true);
  });

  test('stores a deeply frozen copy, so the original may change', () => {
    const interner = new Interner<{ list: { n: number }[] }>();
    const value = { list: [{ n: 1 }] };
    const id = interner.id(value);
    value.list.push({ n: 2 });
    const kept = interner.values[id] as typeof value;
    expect(kept).toEqual({ list: [{ n: 1 }] });
    expect(() => kept.list.push({ n: 2 })).toThrow(TypeError);
    expect(() => {
      kept.list[0]!.n = 2;
    }).toThrow(TypeError);
  });
});

/** Equality of JSON values, by hand. */
function same(a: unknown, b: unknown): boolean {
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return a === b;
  if (Array.isArray(a) !== Array.isArray(b)) return false;
  const [one, other] = [Object.entries(a), Object.entries(b)];
  return (
    one.length === other.length &&
    one.every(([key, value]) => Object.hasOwn(b, key) && same(value, (b as Record<string, unknown>)[key]))
  );
}

describe('canonical', () => {
  test('returns equivalent JSON with sorted keys', async () => {
    await fc.assert(
      fc.property(fc.jsonValue({ depthSize: 'large', maxDepth: 3 }), (value) => {
        const text = canonical(value);
        expect(same(JSON.parse(text), value)).toBe(true);
        expect(canonical(JSON.parse(text))).toBe(text);
      }),
    );
    expect(canonical({ b: 1, a: [3, { d: null, c: 'x' }], e: undefined })).toBe(
      '{"a":[3,{"c":"x","d":null}],"b":1}',
    );
  });

  test.each<[string, unknown]>([
    ['undefined', undefined],
    ['NaN', Number.NaN],
    ['infinity', Number.POSITIVE_INFINITY],
    ['a function', () => 1],
    ['a symbol', Symbol('s')],
    ['a Map with an object as a key', new Map([[{}, 2]])],
    ['a Set with a list as a member', new Set([[1]])],
    ['a subclass of Set', new (class Votes extends Set {})()],
    ['a Date', new Date(0)],
    ['a typed array', new Uint8Array(2)],
    ['an instance of a class', new (class Point {})()],
    ['a hole in an array', new Array(2)],
  ])('rejects %s, also when nested', (_name, value) => {
    expect(() => canonical(value)).toThrow(TypeError);
    expect(() => canonical([value])).toThrow(TypeError);
    if (value !== undefined) expect(() => canonical({ a: { b: value } })).toThrow(TypeError);
  });

  test('deepFreeze freezes nested values and returns its argument', () => {
    const value = { a: [{ b: {} }] };
    expect(deepFreeze(value)).toBe(value);
    expect(Object.isFrozen(value.a[0]?.b)).toBe(true);
  });
});

describe('Layout', () => {
  test('unpacks every packed state after fields have grown, and wastes no bits', async () => {
    const value = fc.nat({ max: 30 }).chain((bits) => fc.nat({ max: 2 ** bits }));
    const cases = fc
      .integer({ min: 1, max: 12 })
      .chain((length) =>
        fc.array(fc.array(value, { minLength: length, maxLength: length }), { minLength: 1 }),
      );
    await fc.assert(
      fc.property(cases, fc.nat({ max: 5 }), (states, from) => {
        const back = Int32Array.from(states[0]!);
        const layout = new Layout(back.length);
        const packed = states.map((state) => {
          if (!layout.widenToFit(Int32Array.from(state))) layout.addWords();
          const words = new Int32Array(20).fill(-1);
          layout.pack(Int32Array.from(state), words, from);
          expect([...words.subarray(0, from), words[from + layout.words]].every((x) => x === -1)).toBe(true);
          return words.fill(0, from + layout.words);
        });
        packed.forEach((words, at) => {
          layout.unpack(words, from, back);
          expect([...back]).toEqual(states[at]);
        });
        const needed = back.map(
          (_, field) => 32 - Math.clz32(Math.max(...states.map((state) => state[field]!))),
        );
        expect(layout.bits).toBe(needed.reduce((sum, bits) => sum + bits));
      }),
      { numRuns: 200 },
    );
  });
});

describe('FindingsCache', () => {
  test('returns a cached finding only for a state with the same views', async () => {
    let checkCache = 0;
    const states = fc.array(fc.tuple(fc.nat({ max: 30 }), fc.nat({ max: 9 }), fc.nat({ max: 50 })), {
      minLength: 200,
      maxLength: 3000,
      size: 'max',
    });
    await fc.assert(
      fc.property(states, fc.nat({ max: 5 }), (sequence, salt) => {
        // Two views of field 0, one of field 2; field 1 is not looked at.
        const view = (of: (local: number) => number) => {
          const ids = new IntArray();
          for (let local = 0; local <= 50; local++) ids.push(of(local));
          return ids;
        };
        const [low, high, third] = [view((x) => x % 3), view((x) => x >> 4), view((x) => (x + salt) % 40)];
        const cache = new ResultCache(
          new Map([
            [0, [low, high]],
            [2, [third]],
          ]),
        );
        const found = new Map<string, number>();
        for (const state of sequence) {
          const [a, , c] = state;
          const key = [low.data[a], high.data[a], third.data[c]].join();
          const known = cache.find(Int32Array.from(state));
          if (known !== -1) {
            checkCache += 1;
            if (known !== found.get(key)) throw new Error(`${state} recalls ${known}, not ${found.get(key)}`);
            continue;
          }
          found.set(key, found.get(key) ?? found.size);
          cache.store(found.get(key) as number);
        }
      }),
      { numRuns: 100 },
    );
    expect(checkCache).toBeGreaterThan(10_000);
  });
});
