/** States and messages hold sets, maps and bigints. A twin of each design, which stores only JSON, is the judge. */
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { check, exploreByReference, type Report } from '../../../model-check/index.ts';
import { budget } from '../../budget.ts';
import { checkTuned } from '../compare.ts';
import type { Any } from '../untyped.ts';
import {
  actor,
  alone,
  always,
  checkAll,
  choose,
  createPicker,
  eventually,
  expectReplay,
  hashOf,
  lengthsOf,
  range,
  system,
} from './helpers.ts';

const KEYS = [1, '1', 2n];
const TO_THE_END = { enough: () => false };

/** Converts between the states that the handlers use and those that the checker stores. */
interface Codec {
  encode(state: Any): Any;
  decode(stored: Any): Any;
}
const NATIVE: Codec = { encode: (state) => state, decode: (stored) => stored };
const AS_JSON: Codec = {
  encode: ({ set, map, total, fuel }) => ({
    set: KEYS.map((key) => set.has(key)),
    map: KEYS.map((key) => map.get(key) ?? null),
    total: `${total}`,
    fuel,
  }),
  decode: ({ set, map, total, fuel }) => ({
    set: new Set(KEYS.filter((_, index) => set[index])),
    map: new Map(KEYS.flatMap((key, index) => (map[index] ? [[key, { ...map[index] }]] : []))),
    total: BigInt(total),
    fuel,
  }),
};

const STATEMENTS: ((self: Any, other: Any) => unknown)[] = [
  (self) => self.set.add(choose(KEYS)),
  (self) => self.set.delete(choose([...self.set])),
  (self) => self.set.clear(),
  (self, other) => (self.set = self.set.symmetricDifference(new Set(other.map.keys()))),
  (self, other) => (self.set = new Set([...other.set].reverse())),
  (self, other) => self.map.set(choose(KEYS), { bit: other.set.size % 2 }),
  (self) => (self.map.getOrInsert(choose(KEYS), { bit: 0 }).bit ^= 1),
  (self) => [...self.map.values()].map((row) => (row.bit ^= 1)),
  (self, other) => self.map.delete(choose([...other.set])),
  (self, other) => (self.map = structuredClone(other.map)),
  (self, other) => (self.total = other.set.has(2n) ? self.total + 1n : -self.total),
];

function createDesign(seed: number, sends: boolean, { encode, decode }: Codec) {
  const pick = createPicker(seed);
  const createHandler = (statements = [pick(STATEMENTS), pick(STATEMENTS)]) => {
    return (stored: Any, other?: Any) => {
      const self = decode(stored);
      if (self.fuel === 0) return;
      self.fuel--;
      for (const statement of statements) statement(self, other ? decode(other) : self);
      Object.assign(stored, encode(self));
    };
  };
  const [first, second, receive] = range(3).map(() => createHandler());
  const createState = (fuel: number) =>
    encode({ set: new Set(['1', 1]), map: new Map([[2n, { bit: 1 }]]), total: 2n ** 64n, fuel });
  const world = actor('world', {
    state: createState(3),
    steps: { first: (self) => first!(self), second: (self) => second!(self) },
    ...(sends && { receive: { state: (self: Any, { state }: Any) => receive!(self, state) } }),
  });
  const peer = actor('peer', {
    state: createState(1),
    steps: {
      tell(self, send) {
        first!(self);
        if (sends) send('world', { type: 'state', state: self });
      },
    },
  });
  const isCommon = (state: Any) => hashOf(seed, AS_JSON.encode(decode(state))) % 8 !== 0;
  return system(`collections ${seed}`, {
    actors: [world, peer],
    properties: [always('common', [world], isCommon)],
  });
}

const summarize = (report: Report) => [report.distinctStates, report.transitions, lengthsOf(report)];

describe.each([
  ['without messages', false],
  ['with messages', true],
])('random designs %s', (_, sends) => {
  const samples = range(budget({ ci: 8, night: 300 })).map((seed) => {
    const { distinctStates, transitions, found } = exploreByReference(createDesign(seed, sends, AS_JSON));
    return { design: createDesign(seed, sends, NATIVE), expected: [distinctStates, transitions, found] };
  });

  test('have the counts and the violations of their twins, and their saved runs replay', async () => {
    for (const { design, expected } of samples) {
      const { distinctStates, transitions, found } = exploreByReference(design);
      expect([distinctStates, transitions, found], design.name).toEqual(expected);
      for (const runsBeforeReuse of [0, Infinity]) {
        const tuning = { runsBeforeReuse, usesSlotSearch: runsBeforeReuse === 0, auditsSlots: false };
        const report = await checkTuned(design, tuning, TO_THE_END);
        expect(summarize(report), design.name).toEqual(expected);
        if (report.counterexample) expectReplay(design, report);
      }
    }
  });

  test('differ from their twins if the checker takes all sets of one size for equal', () => {
    const spy = vi.spyOn(Set.prototype, 'keys').mockImplementation(function (this: Set<unknown>) {
      return new Set(KEYS.slice(0, this.size)).values();
    });
    onTestFinished(() => spy.mockRestore());
    const counts = samples.map(({ design }) => exploreByReference(design).distinctStates);
    expect(counts).not.toEqual(samples.map(({ expected }) => expected[0]));
  });
});

test.each([
  ['a set', new Set([1, 2]), (items: Any) => [...items][0]],
  ['a map', new Map(Object.entries({ a: 1, b: 2 })), (items: Any) => [...items.values()][0]],
])('a handler that depends on the order of %s is refused', async (_, items, readFirst) => {
  const take = (self: Any) => {
    self.first = readFirst(self.items);
  };
  await expect(check(alone({ state: { items, first: 0 }, steps: { take } }))).rejects.toThrow(/order/);
});

test('a property cannot change a set', async () => {
  const design = alone({ state: { seen: new Set() } }, ({ seen }) => seen.add(1).size > 0);
  await expect(check(design)).rejects.toThrow(/read.only/);
});

test.each([
  [new Set([{ id: 1 }]), /a Set with an object as a member in "[a-z.]*rows\.0\.value".*such as an id/],
  [new Map([[[1], 1]]), /a Map with an object as a key in "[a-z.]*rows\.0\.value".*such as an id/],
  [new Map([['a', new Date(0)]]), /Date\] in "[a-z.]*rows\.0\.value\.a"; store the time as a number/],
  [new Set([Number.NaN]), /NaN in "[a-z.]*rows\.0\.value/],
  [new Uint8Array(1), /in "[a-z.]*rows\.0\.value"; use a plain object, a list, a Set or a Map/],
])('%o is refused with its path, and with what to write instead', async (value, message) => {
  const store = (self: Any) => {
    self.rows[0].value = value;
  };
  await expect(check(alone({ state: { rows: [{ value: 0 }] }, steps: { store } }))).rejects.toThrow(message);
});

function createVote() {
  const names = ['a', 'b', 'c'];
  const counter = actor('counter', {
    state: { voted: new Set(), weights: new Map() },
    receive: {
      vote(self, { from, weight }) {
        self.voted.add(from);
        self.weights.set(from, weight);
      },
    },
  });
  const voters = names.map((name) =>
    actor(name, { state: {}, steps: { vote: (_, send) => send('counter', { type: 'vote', weight: 1n }) } }),
  );
  const properties = [always('counted', [counter], ({ voted, weights }) => voted.size === weights.size)];
  return system('vote', { actors: [counter, ...voters], properties, interchangeable: names });
}

test('symmetry renames the members of sets and the keys of maps', async () => {
  // Each voter has not voted, has sent its vote, or has been counted.
  expect((await checkAll(createVote(), { symmetry: false })).distinctStates).toBe(27);
  expect((await checkAll(createVote(), { symmetry: true })).distinctStates).toBe(10);
});

test.each([
  [2, 'holds'],
  [3, 'violated'],
])('liveness reads a set: it gets %i of 2 members: %s', async (size, verdict) => {
  const node = actor('node', {
    state: { seen: new Set() },
    steps: { see: (self) => void self.seen.add(choose([1n, 2n].filter((id) => !self.seen.has(id)))) },
  });
  const properties = [eventually('full', [node], ({ seen }) => seen.size === size, ['see'])];
  expect((await check(system('seeing', { actors: [node], properties }))).verdict).toBe(verdict);
});
