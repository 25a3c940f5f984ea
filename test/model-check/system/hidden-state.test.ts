/** The test of purity looks for the causes of impurity. The function `check` of these tests has no second process. */
import assert from 'node:assert/strict';
import { createHash, randomInt } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { afterEach, expect, test, vi } from 'vitest';
import { check, type Report } from '../../../model-check/index.ts';
import { Inspection } from '../../../model-check/purity/inspection.ts';
import { multiPaxos, paxos, raft } from '../../../spec/index.ts';
import { alone, choose, range } from '../protocol/helpers.ts';

afterEach(() => {
  vi.restoreAllMocks();
  Reflect.deleteProperty(globalThis, 'hiddenCalls');
});

/** Returns a design with 3 ** rowCount states, whose handler reads one counter, and raises it if `mayCount` says so. */
function counters(mayCount: (count: number) => unknown, rowCount = 3) {
  const tick = ({ rows }: { rows: number[] }) => {
    const row = choose(range(rowCount));
    if (rows[row]! < 2 && mayCount(rows[row]!)) rows[row]!++;
  };
  return alone({ state: { rows: range(rowCount).map(() => 0) }, steps: { tick } });
}

const namesOf = ({ namedWarnings = [] }: Report) => namedWarnings.map(({ name }) => name);

/** None of this state ever shows in a result, so no repeated call could notice it. */
const HIDDEN_STATE: Record<string, () => (count: number) => unknown> = {
  'a counter': () => {
    let calls = 0;
    return () => ++calls;
  },
  'a Map': () => {
    const seen = new Map();
    return (count) => seen.set(count, true);
  },
  'a WeakMap': () => {
    const [seen, key] = [new WeakMap(), {}];
    return () => seen.set(key, true);
  },
  'a private field': () => {
    class Meter {
      #calls = 0;
      tick() {
        return ++this.#calls;
      }
    }
    const meter = new Meter();
    return () => meter.tick();
  },
  'the object of a bound method': () => {
    const meter = {
      calls: 0,
      tick() {
        return ++this.calls;
      },
    };
    return meter.tick.bind(meter);
  },
  'the position of a regular expression': () => {
    const letters = /a/g;
    return () => letters.lastIndex > 0 || letters.test('aa');
  },
  'a generator': () => {
    const numbers = (function* () {
      for (let number = 1; ; number++) yield number;
    })();
    return () => numbers.next();
  },
  'a typed array': () => {
    const pool = new Uint32Array(4);
    return () => ++pool[2]!;
  },
  'the target of a proxy': () => {
    const meter = new Proxy({ calls: 0 }, {});
    return () => ++meter.calls;
  },
  'a global': () => () => Object.assign(globalThis, { hiddenCalls: 1 }),
};

// This test comes first, because a function that has changed something stays suspect.
test('none of these things counts as changed while it stays the same', async () => {
  const things = [
    ...Object.values(HIDDEN_STATE).map((create) => create()),
    new ArrayBuffer(4),
    new Date(0),
    new Set([1]),
  ];
  class Lock {
    #holder = 'ann';
    #isFree() {
      return this.#holder === '';
    }
    mayEnter() {
      return !this.#isFree();
    }
  }
  const lock = new Lock();
  expect((await check(counters(() => things.length > 0 && lock.mayEnter()))).verdict).toBe('holds');
});

test.each(Object.entries(HIDDEN_STATE))('hidden state is noticed in %s', async (_, create) => {
  const report = await check(counters(create()));
  expect([report.verdict, report.distinctStates, namesOf(report)]).toEqual([
    'incomplete',
    27,
    ['not-isolated'],
  ]);
});

test('the verdict assumes purity if an arrow function uses a `this` that cannot be inspected', async () => {
  class Meter {
    calls = 0;
    tick = () => ++this.calls;
  }
  const meter = new Meter();
  const { tick } = meter;
  const { covers } = await check(counters(tick, /* rowCount */ 6));
  expect([covers.at(-1), meter.calls > 3 ** 6]).toEqual([
    expect.stringContaining('the verdict assumes'),
    true,
  ]);
});

test('a cache that an earlier check has filled is still suspected', async () => {
  const squares = new Map<number, number>();
  const design = counters((count) => squares.getOrInsert(count, count ** 2) < 9);
  for (const _ of range(2))
    expect((await check(design)).warnings).toEqual([expect.stringContaining('"squares"')]);
});

test.each([
  { limit: 10_000, rowCount: 7, options: {} },
  { limit: 10_000, rowCount: 7, options: { reduce: true } },
  { limit: 40_000, rowCount: 9, options: {} },
])('a late counter is refused in a handler that reads little: %o', async ({ limit, rowCount, options }) => {
  let calls = 0;
  const design = counters((count) => calls++ < limit / 2 || count < 1, rowCount);
  await expect(check(design, options)).rejects.toThrow(/node .* must be pure/);
});

test('after a change of hidden state, every state gets a call of its own', async () => {
  let calls = 0;
  const tick = ({ rows }: { rows: number[] }) => {
    const row = choose(range(7));
    if (++calls === 12_000) rows[row] = -1;
    else if (rows[row]! < 2) rows[row]!++;
  };
  const design = alone(
    { state: { rows: range(7).map(() => 0) }, steps: { tick } },
    ({ rows }) => !rows.includes(-1),
  );
  const outcome = await check(design).then(({ verdict }) => verdict, String);
  expect(outcome).toMatch(/^violated$|must be pure/);
});

test('a cache by the identity of a list gives the right count', async () => {
  const sums = new WeakMap<object, number>();
  const sum = (list: number[]) => list.reduce((total, item) => total + item, 0);
  const append = (self: { log: number[]; total: number }) => {
    if (self.log.length === 6) return;
    self.log.push(choose([1, 2]));
    self.total = sums.getOrInsertComputed(self.log, () => sum(self.log));
  };
  const design = alone(
    { state: { log: [], total: 0 }, steps: { append } },
    ({ log, total }) => total === sum(log),
  );
  const report = await check(design, { acceptedWarnings: ['not-isolated'] });
  expect(report).toMatchObject({ verdict: 'holds', distinctStates: 127 });
});

const { random } = Math;
const readClock = Date.now.bind(Date);

test.each([
  ['random', () => random() >= 0],
  ['now', () => readClock() > 0],
  ['randomInt', () => randomInt(10) >= 0],
])('a reference to the function %s of the host is noticed', async (name, mayCount) => {
  const { verdict, warnings } = await check(counters(mayCount));
  expect([verdict, warnings]).toEqual(['incomplete', [expect.stringContaining(`host's function ${name},`)]]);
});

test('the clock is noticed in one state of thousands', async () => {
  const tick = ({ rows }: { rows: number[] }) => {
    const row = choose(range(8));
    if (rows[row]! < 2 && (rows.join('') !== '01201201' || Date.now() > 0)) rows[row]!++;
  };
  const design = alone({ state: { rows: range(8).map(() => 0) }, steps: { tick } });
  expect(namesOf(await check(design))).toEqual(['reads-clock']);
});

test('a pure design passes, whatever it uses of Node and whatever changes next to its functions', async () => {
  let progress = 0;
  const limits = new Map([['count', 2]]);
  const clone = structuredClone;
  const design = counters((count) => {
    assert.ok(isDeepStrictEqual(clone({ count }), { count }));
    return createHash('sha256').update('text').digest().length > limits.get('count')!;
  });
  const report = await check(design, { peakMemory: () => ++progress, maxMemory: 1e9 });
  expect([report.verdict, report.covers, progress > 0]).toEqual([
    'holds',
    ['actors: node', 'no crashes', expect.stringContaining('as values')],
    true,
  ]);
});

test.each([paxos, multiPaxos, raft])(
  'the caches of a built-in system are no hidden state: %o',
  async (create) => {
    expect(namesOf(await check(create({}) as never, { maxStates: 2000 }))).toEqual([]);
  },
);

test('without an inspector, nothing is reused, and the verdict says that it assumes purity', async () => {
  vi.spyOn(Inspection, 'open').mockReturnValue(undefined);
  let calls = 0;
  const { verdict, covers } = await check(counters(() => ++calls, /* rowCount */ 6));
  expect([verdict, covers.at(-1)]).toEqual([
    'holds',
    expect.stringMatching(/^not checked: that the functions are pure/),
  ]);
  expect(calls).toBeGreaterThan(3 ** 6);
});

test('the position of an iterator is not taken to be recorded', async () => {
  const numbers = range(1000).values();
  const { covers } = await check(counters(() => numbers.next()));
  expect(covers.join()).toContain('which the verdict assumes');
});

test('a proxy may refuse the fields that it does not know', async () => {
  const limits = new Proxy(
    { max: 2 },
    { get: (target, key) => Reflect.get(target, key) ?? assert.fail(String(key)) },
  );
  expect((await check(counters((count) => count < limits.max))).verdict).toBe('holds');
});
