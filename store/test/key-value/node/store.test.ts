import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { executeCommand, type StoreCommand } from '../../../src/key-value/machine/commands.ts';
import { decodeReplies, encodeCommands } from '../../../src/key-value/machine/encoding.ts';
import { store } from '../../../src/key-value/machine/machine.ts';
import {
  diffMaps,
  entriesOf,
  estimateMapBytes,
  lookUp,
  type StringMap,
  sizeOf,
  withValue,
} from '../../../src/key-value/machine/map.ts';

// Few keys, so that edits overlap. Some have equal 32-bit FNV-1a hashes, which the tree cannot separate.
const SAME_HASH = ['costarring', 'liquid', 'declinate', 'macallums', 'altarage', 'zinke'];
const key = fc.oneof(
  fc.constantFrom(...SAME_HASH, '__proto__', '', '\u00ff'),
  fc.integer({ max: 200, min: 0 }).map(String),
);
const edits = fc.array(fc.tuple(key, fc.option(fc.string(), { freq: 3 })), { maxLength: 300 });
const edited = (changes: readonly (readonly [string, string | null])[]) =>
  changes.reduce<StringMap>((map, [name, value]) => withValue(map, name, value), null);

/** Builds a map from scratch by inserting the entries in key order. */
const mapOf = (entries: Iterable<readonly [string, string]>) =>
  edited([...entries].sort(([a], [b]) => (a < b ? -1 : 1)));

describe('the map of the store', () => {
  test('behaves like a Map, and its shape depends only on its entries', async () => {
    await fc.assert(
      fc.property(edits, (changes) => {
        const expected = new Map<string, string>();
        for (const [name, value] of changes)
          value === null ? expected.delete(name) : expected.set(name, value);
        const map = edited(changes);
        expect(new Map(entriesOf(map))).toEqual(expected);
        expect(sizeOf(map)).toBe(expected.size);
        const texts = [...expected].flat().join('').length;
        expect(estimateMapBytes(map)).toBe(texts + expected.size * estimateMapBytes(edited([['', '']])));
        for (const [name] of changes) expect(lookUp(map, name)).toBe(expected.get(name) ?? null);
        expect(map).toEqual(mapOf(expected));
      }),
      { numRuns: 200 },
    );
  });

  test('lists exactly the keys that differ between two versions', async () => {
    await fc.assert(
      fc.property(edits, edits, (first, more) => {
        const before = edited(first);
        const after = more.reduce<StringMap>((map, [name, value]) => withValue(map, name, value), before);
        const changes = [...diffMaps(before, after)];
        const found = new Map(changes);
        expect(found.size).toBe(changes.length);
        const names = new Set([...entriesOf(before), ...entriesOf(after)].map(([name]) => name));
        const expected = [...names].filter((name) => lookUp(before, name) !== lookUp(after, name));
        expect([...found.keys()].sort()).toEqual(expected.sort());
        for (const [name, value] of found) expect(value).toBe(lookUp(after, name));
      }),
      { numRuns: 200 },
    );
  });
});

describe('the commands of the store', () => {
  const run = (...commands: StoreCommand[]) =>
    decodeReplies(store.apply(null, encodeCommands(commands)).reply);
  const set = (value: string, more: object = {}): StoreCommand => ({ op: 'set', key: 'k', value, ...more });
  const get: StoreCommand = { op: 'get', key: 'k' };

  test('set honors its condition, and returns the previous value on request', () => {
    expect(run(set('1', { if: 'present' }), get)).toEqual([null, null]);
    expect(run(set('1', { if: 'absent' }), set('2', { if: 'absent' }), get)).toEqual([
      { ok: true },
      null,
      '1',
    ]);
    expect(run(set('1'), set('2', { if: 'absent', get: true }), get)).toEqual([{ ok: true }, '1', '1']);
    expect(run(set('1'), set('2', { get: true }), get)).toEqual([{ ok: true }, '1', '2']);
  });

  test('mset, mget, exists and del handle several keys, including duplicates', () => {
    const pairs: [string, string][] = [
      ['a', '1'],
      ['b', '2'],
      ['a', '3'],
    ];
    const keys = ['a', 'b', 'b', 'c'];
    expect(
      run({ op: 'mset', pairs }, { op: 'mget', keys }, { op: 'exists', keys }, { op: 'del', keys }),
    ).toEqual([{ ok: true }, ['3', '2', '2', null], 3, 2]);
  });

  test('incr and add use 64-bit integers, and reject overflow and malformed numbers', () => {
    const incr: StoreCommand = { op: 'incr', key: 'k' };
    const refused = { error: 'ERR value is not an integer or out of range' };
    expect(run(incr, incr, set('-1'), incr, set('9223372036854775806'), incr, incr)).toEqual([
      '1',
      '2',
      { ok: true },
      '0',
      { ok: true },
      '9223372036854775807',
      { error: 'ERR increment or decrement would overflow' },
    ]);
    const add = (by: string): StoreCommand => ({ op: 'add', key: 'k', by });
    expect(run(add('-5'), add('9223372036854775807'), add('2'), { op: 'size' })).toEqual([
      '-5',
      '9223372036854775802',
      '9223372036854775804',
      1,
    ]);
    for (const value of ['', 'x', '1.5', '01', '-0', ' 1', '99999999999999999999', '-9223372036854775809'])
      expect(run(set(value), incr)[1]).toEqual(refused);
  });

  test('a query leaves the state unchanged, even if it contains a write', () => {
    const { state } = store.apply(null, encodeCommands([set('1')]));
    expect(store.query?.(state, encodeCommands([set('2'), get]))).toBe('[{"ok":true},"1"]');
    expect(executeCommand(state, get).reply).toBe('1');
  });

  test('a malformed operation has no effect', () => {
    for (const operation of ['', 'x', '{}', '[{"op":"get"}]'])
      expect(store.apply(null, operation)).toEqual({ state: null, reply: '[]' });
  });

  test('an unknown command of a later version throws instead of being skipped', () => {
    expect(() => store.apply(null, '[{"op":"flush"}]')).toThrow(
      'the log contains the command "flush", which this version does not know: start a later version of synod',
    );
  });
});
