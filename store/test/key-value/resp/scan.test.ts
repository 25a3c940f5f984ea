import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { budget } from '../../../../test/budget.ts';
import { executeCommand } from '../../../src/key-value/machine/commands.ts';
import { type StringMap, scanKeys, withValue } from '../../../src/key-value/machine/map.ts';
import { compileGlob } from '../../../src/key-value/resp/glob.ts';
import { parseScan } from '../../../src/key-value/resp/scan.ts';
import { Cluster, set } from '../node/cluster.ts';
import { executeOn, serveNode } from './simulated-server.ts';

const mapOf = (keys: readonly string[]) =>
  keys.reduce<StringMap>((map, key) => withValue(map, key, 'v'), null);
const numbered = (prefix: string, length: number) =>
  Array.from({ length }, (_, index) => `${prefix}${index}`);

describe('a SCAN iteration', () => {
  test('returns each key that exists throughout exactly once, while other keys come and go', async () => {
    const sizes = fc.array(fc.oneof(fc.constant(0), fc.nat(400)), { minLength: 1, maxLength: 6 });
    await fc.assert(
      fc.property(
        fc.nat(60),
        sizes,
        fc.integer({ min: 1, max: 30 }),
        (lastingCount, passingCounts, count) => {
          const lasting = numbered('lasting', lastingCount);
          // Between two calls, lists of the trie split and branches collapse.
          const maps = passingCounts.map((size) => mapOf([...lasting, ...numbered('passing', size)]));
          const found: string[] = [];
          let cursor = 0;
          let calls = 0;
          do {
            const page = scanKeys(
              maps[calls++ % maps.length] ?? null,
              cursor,
              count,
              Number.POSITIVE_INFINITY,
            );
            expect(page.keys.length).toBeLessThanOrEqual(count);
            found.push(...page.keys);
            cursor = page.cursor;
          } while (cursor !== 0);
          expect(found.filter((key) => key.startsWith('lasting')).sort()).toEqual(lasting.sort());
          expect(new Set(found).size).toBe(found.length);
        },
      ),
      { numRuns: budget({ ci: 60, night: 5000 }) },
    );
  });

  test('keeps keys with the same hash on one page', () => {
    // A known collision of 32-bit FNV-1a.
    const colliding = ['costarring', 'liquid'];
    expect(scanKeys(mapOf(colliding), 0, 1, 1)).toEqual({ cursor: 0, keys: colliding });
  });

  test('may continue on any node, and can empty a full store', async () => {
    const cluster = new Cluster(3);
    cluster.room = 1000;
    await cluster.startAll();
    const keys = numbered('key', 60);
    cluster.ask('n1', ...keys.map((key) => set(key, 'v')));
    const clients = [];
    for (const id of cluster.nodes) clients.push((await serveNode(cluster, id)).connect());
    expect(await clients[0]?.send('SET', 'more', 'v')).toMatch(/^-OOM /);
    const found: string[] = [];
    let cursor = '0';
    for (let call = 0; call === 0 || cursor !== '0'; call++) {
      const client = clients[call % clients.length]!;
      const [next, page] = (await client.send('SCAN', cursor, 'COUNT', '7')) as [string, string[]];
      const names = page.map((key) => key.slice(1));
      expect(await client.send('DEL', ...names)).toBe(`:${names.length}`);
      found.push(...names);
      cursor = next.slice(1);
    }
    expect(found.sort()).toEqual(keys.sort());
    expect(await clients[0]?.send('SET', 'more', 'v')).toBe('+OK');
  });
});

test.each([
  ['10 keys by default', 'k', [], 10],
  ['1,000 keys, whatever COUNT says', 'k', ['COUNT', '9223372036854775807'], 1000],
  ['256 KiB of keys', 'k'.repeat(2 ** 14), ['COUNT', '1000'], 16],
  ['one long key if the pattern is long, too', 'k'.repeat(2 ** 14), ['MATCH', '?'.repeat(1024)], 1],
])('one SCAN call examines %s', (_name, prefix, options, expected) => {
  const { reply } = executeCommand(
    mapOf(numbered(prefix, 2 * expected)),
    parseScan(['0', ...options]).command,
  );
  expect(reply).toHaveLength(1 + expected);
});

test('a transaction may contain at most 256 SCAN calls', async () => {
  const cluster = new Cluster(1);
  await cluster.startAll();
  const client = (await serveNode(cluster, 'n1')).connect();
  const exec = async (length: number) =>
    (await client.pipeline([['MULTI'], ...Array.from({ length }, () => ['SCAN', '0']), ['EXEC']])).at(-1);
  expect(await exec(256)).toHaveLength(256);
  expect(await exec(257)).toMatch(/^-EXECABORT /);
});

test('a pipeline of SCAN calls is executed a few calls at a time, so that other clients get their turn', async () => {
  const cluster = new Cluster(1);
  await cluster.startAll();
  const sizes: number[] = [];
  const server = await serveNode(cluster, 'n1', {
    execute(commands, done) {
      sizes.push(commands.length);
      executeOn(cluster, 'n1', commands, done);
    },
  });
  expect(await server.connect().pipeline(Array.from({ length: 100 }, () => ['SCAN', '0']))).toHaveLength(100);
  expect(Math.max(...sizes)).toBe(8);
});

describe('a pattern', () => {
  test.each([
    ['h?llo', ['hello'], ['hllo', 'Hello']],
    ['h*llo', ['hllo', 'hllollo'], ['hllox']],
    ['h[ae]llo', ['hallo'], ['hillo']],
    ['h[^e]llo', ['hallo'], ['hello', 'hllo']],
    ['[c-a]', ['b'], ['d', '-']],
    [String.raw`\*[\]]`, ['*]'], ['a]']],
    ['*', ['', '\0\n\xff'], []],
  ])('%s matches as in the documentation of Redis', (pattern, matching, others) => {
    expect([...matching, ...others].filter(compileGlob(pattern))).toEqual(matching);
  });

  test('of stars, question marks and letters matches like a regular expression', async () => {
    const text = (minLength: number, ...units: string[]) =>
      fc.string({ unit: fc.constantFrom(...units), minLength, maxLength: 8 });
    await fc.assert(
      fc.property(text(0, 'a', 'b', '*', '?'), text(1, 'a', 'b'), (pattern, key) => {
        const expression = new RegExp(`^${pattern.replaceAll('?', '.').replaceAll('*', '.*')}$`);
        expect(compileGlob(pattern)(key)).toBe(expression.test(key));
      }),
      { numRuns: budget({ ci: 1000, night: 100_000 }) },
    );
  });

  test('that is longer than a word of the automaton matches like a regular expression', async () => {
    const tokens = fc.array(fc.constantFrom('a', 'a', '?', '[ab]', '[^b]', '*'), {
      minLength: 30,
      maxLength: 140,
      size: 'max',
    });
    let matches = 0;
    await fc.assert(
      fc.property(tokens, fc.nat(300), (pattern, changed) => {
        const key = pattern
          .map((token, index) => (index === changed ? 'b' : token === '*' ? 'aa' : 'a'))
          .join('');
        // Only the last star needs to be one, which keeps the regular expression from backtracking for ever.
        const last = pattern.lastIndexOf('*');
        const glob = pattern.map((token, index) => (token === '*' && index < last ? '??' : token)).join('');
        const expected = new RegExp(`^${glob.replaceAll('?', '.').replace('*', '.*')}$`).test(key);
        matches += Number(expected);
        expect(compileGlob(glob)(key)).toBe(expected);
      }),
      { numRuns: 200 },
    );
    expect(matches).toBeGreaterThan(20);
    expect(matches).toBeLessThan(200);
  });

  test('compares bytes without a sign', () => {
    expect(['0', 'a', 'z', '\xe9'].filter(compileGlob('[a-\xff]'))).toEqual(['a', 'z', '\xe9']);
  });

  test('with many stars does not take exponential time', () => {
    expect(compileGlob(`${'a*'.repeat(500)}b`)('a'.repeat(2 ** 14))).toBe(false);
  });
});
