/** Seeded random designs whose handlers use nested records and lists in all the ways that JavaScript offers. */
import { inspect, isDeepStrictEqual } from 'node:util';
import type { Any } from '../untyped.ts';
import {
  action,
  actor,
  always,
  choose,
  constraint,
  createPicker,
  deadlockFree,
  everyStep,
  hashOf,
  range,
  sometimes,
  system,
  view,
} from './helpers.ts';

type Pick = ReturnType<typeof createPicker>;
/** A statement changes a state. `other` is a second actor's state or a message, and may be the same state. */
type Statement = (self: Any, other: Any) => unknown;

const KEYS = ['x', 'y', 'z'];
const BITS = [0, 1];

function createState(pick: Pick) {
  const createRow = () => ({ bit: pick(BITS), tag: pick([null, { bit: pick(BITS) }]) });
  return {
    bit: pick(BITS),
    table: Object.fromEntries(KEYS.slice(0, pick([2, 3, 3])).map((key) => [key, createRow()])),
    rows: range(pick([1, 2, 2])).map(createRow),
    bits: range(2).map(() => pick(BITS)),
    queue: [],
  };
}

/** Returns a function that finds a row of a state. A missing row is replaced by a new one that belongs to no state. */
function pickRow(pick: Pick): (state: Any) => Any {
  const key = pick(KEYS);
  const find = pick<(state: Any) => Any>([
    ({ table }) => table[key],
    ({ table }) => table[choose(Object.keys(table).sort())],
    ({ table, bit }) => table[KEYS[bit]!],
    ({ rows }) => rows[0],
    ({ rows }) => rows.at(-1),
    ({ rows }) => rows.find(({ bit }: Any) => bit === 1),
    ({ rows }) => choose(rows),
    ({ queue }) => queue[0],
    ({ queue }) => queue.at(-1),
  ]);
  return (state) => find(state) ?? { bit: 0, tag: null };
}

function pickBit(pick: Pick): (state: Any) => number {
  const [row, otherRow, key, fixed] = [pickRow(pick), pickRow(pick), pick(KEYS), pick(BITS)];
  const read = pick<(state: Any) => unknown>([
    () => fixed,
    () => choose(BITS),
    ({ bit }) => bit,
    ({ bits }) => bits[fixed],
    ({ bits }) => bits.includes(1),
    ({ rows }) => rows.length % 2,
    ({ queue }) => queue.length % 2,
    ({ queue }) => queue.some(({ bit }: Any) => bit),
    ({ table }) => key in table,
    ({ table }) => Object.keys(table).length % 2,
    ({ table }) => Object.values<Any>(table).some(({ tag }) => tag),
    (state) => row(state).bit,
    (state) => row(state).tag?.bit,
    (state) => structuredClone(row(state)).bit,
    (state) => JSON.stringify(row(state)).length % 2,
    (state) => inspect(row(state).tag).includes('1'),
    (state) => isDeepStrictEqual(row(state), otherRow(state)),
    (state) => row(state) === otherRow(state),
    (state) => Object.getOwnPropertyDescriptor(row(state), 'bit')?.value,
    (state) => inspect(row(state).tag, { customInspect: false }).includes('1'),
    (state) => {
      const found = row(state);
      try {
        return structuredClone(found).bit;
      } catch {
        return 0;
      }
    },
    (state) => Object.create(row(state)).bit,
    (state) => {
      const copy = { ...row(state) };
      return new WeakMap([[copy, copy.bit]]).get(copy);
    },
  ]);
  return (state) => (read(state) ? 1 : 0);
}

function pickStatement(pick: Pick): Statement {
  const [row, source, bit, key] = [pickRow(pick), pickRow(pick), pickBit(pick), pick(KEYS)];
  return pick<Statement>([
    (self, other) => (self.bit = bit(other)),
    (self, other) => (self.bits[bit(self)] = bit(other)),
    (self, other) => (row(self).bit = bit(other)),
    (self) => (row(self).bit ^= 1),
    (self, other) => (row(self).tag = bit(other) ? { bit: bit(self) } : null),
    (self, other) => (row(self).tag = source(other).tag),
    (self, other) => (self.table[key] = source(other)),
    (self, other) => (self.table = { ...self.table, [key]: { ...source(other), bit: bit(self) } }),
    (self, other) => (self.table = structuredClone(other.table)),
    (self, other) => Object.assign(row(self), source(other)),
    (self) => delete self.table[key],
    (self) => {
      delete self.table[key];
      self.table[key] = { bit: 1, tag: null };
    },
    (self, other) => self.rows.length < 3 && self.rows.push(source(other)),
    (self) => self.rows.shift(),
    (self, other) => self.queue.push({ ...source(other) }),
    (self) => self.queue.push({ bit: bit(self), tag: null }),
    (self) => (self.bit = self.queue.shift()?.bit ?? 0),
    (self) => self.queue.length > 0 && self.queue.push(self.queue.shift()),
    (self) => self.rows.reverse(),
    (self) => self.rows.splice(bit(self), 1),
    (self) => (self.rows.length = Math.min(self.rows.length, 1)),
    (self) => (self.rows = self.rows.filter((kept: Any) => kept.bit === 1)),
    (self) => self.bits.sort(),
    (self, other) => ([self.rows, other.rows] = [other.rows, self.rows]),
    (self) => {
      const frozen = Object.freeze(row(self));
      // A write to a frozen row fails, and only then does the handler read the bit.
      if (!Reflect.set(frozen, 'tag', frozen.tag)) self.bit = bit(self);
    },
  ]);
}

/** Each run takes fuel, which keeps the states few. */
function pickHandler(pick: Pick): Statement {
  const guard = pickBit(pick);
  const statements = range(pick([1, 1, 2])).map(() => pickStatement(pick));
  return (self, other) => {
    if (self.fuel === 0 || guard(self) === 0) return;
    self.fuel--;
    try {
      for (const statement of statements) statement(self, other);
    } catch (error) {
      // An earlier statement may have frozen a row.
      if (!(error instanceof TypeError)) throw error;
    }
  };
}

export function randomRecords(seed: number) {
  const pick = createPicker(seed);
  const [first, second, receive, joint] = range(4).map(() => pickHandler(pick)) as Statement[];
  const sentBit = pickBit(pick);
  const initials = range(8).map(() => ({ ...createState(pick), fuel: 2 }));
  const world = actor('world', {
    state: initials[0],
    initials,
    steps: { first: (self) => first!(self, self), second: (self) => second!(self, self) },
    receive: {
      state(self, { state }, send) {
        receive!(self, state);
        if (self.fuel === 0) send('peer', { type: 'bit', bit: sentBit(self) });
      },
    },
  });
  const peerState = createState(pick);
  const peer = actor('peer', {
    state: peerState,
    steps: { tell: (_, send) => send('world', { type: 'state', state: peerState }) },
  });
  return system(`records ${seed}`, {
    actors: [world, peer],
    actions: [action('joint', [world, peer], (self, other) => joint!(self, other))],
    properties: [
      always('rare', [world], ({ bit, bits, rows }) => hashOf(seed, bit, bits, rows.length) % 16 !== 0),
    ],
  });
}

/** Returns a design without messages, which has crashes and every kind of claim that a search by slots decides. */
export function randomRecordsAlone(seed: number) {
  const pick = createPicker(seed);
  const [first, second, own, joint] = range(4).map(() => pickHandler(pick)) as Statement[];
  const initials = range(pick([1, 8, 8])).map(() => ({ ...createState(pick), fuel: 3 }));
  const world = actor('world', {
    state: initials[0],
    initials,
    steps: { first: (self) => first!(self, self), second: (self) => second!(self, self) },
    crash: pick<(self: Any) => unknown>([(self) => (self.queue = []), (self) => (self.bit = choose(BITS))]),
  });
  const peer = actor('peer', {
    state: { ...createState(pick), fuel: 1 },
    steps: { own: (self) => own!(self, self) },
  });
  const isRare = (...values: unknown[]) => hashOf(seed, ...values) % 16 === 0;
  const bitsOf = (owner: typeof world) => view(owner, ({ bits }) => bits);
  return system(`records alone ${seed}`, {
    actors: [world, peer],
    actions: [action('joint', [world, peer], (self, other) => void joint!(self, other))],
    crashes: pick([0, 0, 1]),
    constraints: pick([[], [], [constraint('short', [world], ({ queue }) => queue.length < 2)]]),
    properties: [
      always('rare', [world], ({ bit, bits, rows, queue }) => !isRare(bit, bits, rows.length, queue[0]?.bit)),
      always('rare together', [world, bitsOf(peer)], ({ fuel }, bits) => !isRare(fuel, bits)),
      everyStep('rare step', [world], ([before], [after]) => !isRare(before.bit, after.bit, after.fuel)),
      everyStep('rare change', [bitsOf(world), bitsOf(peer)], (before, after) => !isRare(before, after)),
      deadlockFree('rare end', [world], ({ bit, fuel }) => !isRare(bit, fuel)),
      sometimes('empty', [world], ({ fuel }) => fuel === 0),
    ],
  });
}
