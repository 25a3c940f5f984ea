/** A role that sees only a part of a long log takes the same steps as on the whole log. */
import * as fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import { logAcceptor, majorities, replicaOf } from '../../spec/index.ts';
import { journal } from '../../spec/multi-paxos/model/journal.ts';
import { durablePart, fire, restart } from '../../spec/role.ts';
import { findDecision, fireOnLog, isUnchanged, keepingLog } from '../../src/traces/long-logs.ts';
import { SlotMap } from '../../src/traces/slot-map.ts';
import { budget } from '../budget.ts';

const acceptors = ['a1', 'a2', 'a3'];
const context = {
  id: 'r1',
  acceptors,
  quorums: majorities(acceptors),
  changesAfter: 3,
  announcesTo: ['p1'],
  peers: ['r2'],
  tells: ['r1'],
  nacks: true,
  replies: true,
  snapshots: true,
};
const LOG_LENGTH = 300;

/** Some slots change the acceptors, so that a replica needs entries far from the slot of its event. */
const valueIn = (slot: number) => (slot === 100 ? 'acceptors=a1' : `c1:${slot}:${slot % 10}`);
const receive = (message: object) => ({ type: 'receive', message: { from: 'a1', to: ['r1'], ...message } });
const inSlot = (type: string, slot: number, round = 1) =>
  receive({ type, slot, value: valueIn(slot), ballot: { round, proposer: 'p1' } });

const slot = fc.oneof(
  { weight: 4, arbitrary: fc.integer({ min: LOG_LENGTH, max: LOG_LENGTH + 8 }) },
  { weight: 1, arbitrary: fc.integer({ min: 1, max: LOG_LENGTH }) },
);
const round = fc.integer({ min: 1, max: 3 });
const rarely = (arbitrary: fc.Arbitrary<object>) => ({ weight: 1, arbitrary });
const often = (arbitrary: fc.Arbitrary<object>) => ({ weight: 8, arbitrary });

const roles = {
  acceptor: {
    role: logAcceptor,
    filling: 'accept',
    event: fc.oneof(
      often(fc.tuple(slot, round).map(([at, number]) => inSlot('accept', at, number))),
      often(
        fc
          .tuple(slot, round)
          .map(([first, number]) =>
            receive({ type: 'prepare', first, ballot: { round: number, proposer: 'p1' } }),
          ),
      ),
      rarely(fc.integer({ min: 1, max: 60 }).map((last) => receive({ type: 'truncated', last }))),
    ),
  },
  replica: {
    role: replicaOf(journal),
    filling: 'decision',
    event: fc.oneof(
      often(slot.map((at) => inSlot('accepted', at))),
      often(slot.map((at) => inSlot('accepted', at))),
      often(slot.map((at) => inSlot('decision', at))),
      often(slot.map((after) => receive({ type: 'ask', after }))),
      rarely(fc.constantFrom({ type: 'catch-up' }, { type: 'truncate' })),
      rarely(slot.map((last) => receive({ type: 'snapshot', last, machine: '', sessions: {} }))),
    ),
  },
};

async function compareSteps(name: keyof typeof roles): Promise<void> {
  const { filling, event: anyEvent } = roles[name];
  const role = roles[name].role as never;
  type State = Record<string, unknown>;
  const apply = (state: State, event: object) =>
    fire<typeof context, State, object>(role, context, state, event);
  const crash = (state: State) => restart<typeof context, State, object>(role, durablePart(role, state));
  let start: [State, State] = [roles[name].role.initial, roles[name].role.initial];
  for (let at = 1; at <= LOG_LENGTH; at++) {
    const event = inSlot(filling, at);
    start = [apply(start[0], event).state, fireOnLog(start[1], event, (state) => apply(state, event)).state];
  }

  await fc.assert(
    fc.property(fc.array(fc.option(anyEvent, { freq: 20 }), { minLength: 30, maxLength: 30 }), (events) => {
      let [whole, split] = start;
      for (const event of events) {
        if (event === null) {
          [whole, split] = [crash(whole), keepingLog(split, crash)];
          continue;
        }
        const expected = apply(whole, event);
        const actual = fireOnLog(split, event, (state) => apply(state, event));
        expect([actual.rule, actual.send]).toEqual([expected.rule, expected.send]);
        expect(isUnchanged(split, actual.state)).toBe(isUnchanged(whole, expected.state));
        [whole, split] = [expected.state, actual.state];
      }
      expect({ ...split }).toEqual(whole);
      if (name === 'replica') expect(findDecision(split, 200)).toEqual(findDecision(whole, 200));
    }),
    { numRuns: budget({ ci: 60, night: 1000 }), seed: 1998, endOnFailure: true },
  );
}

afterEach(() => vi.restoreAllMocks());

test.each(['acceptor', 'replica'] as const)('the %s takes the same steps on a long log', async (name) => {
  await compareSteps(name);
});

test('the comparison notices entries that are kept from a role', async () => {
  vi.spyOn(SlotMap.prototype, 'get').mockReturnValue(undefined);
  await expect(compareSteps('replica')).rejects.toThrow('Property failed');
});

test('a role sees no entry of a long log in an ordinary step', () => {
  let state: Record<string, unknown> = logAcceptor.initial;
  let visibleEntries = 0;
  for (let at = 1; at <= 5000; at++) {
    const event = inSlot('accept', at);
    ({ state } = fireOnLog(state, event, (visible) => {
      if (at > LOG_LENGTH) visibleEntries += (visible['accepted'] as unknown[]).length;
      return fire(logAcceptor as never, context, visible, event);
    }));
  }
  expect([visibleEntries, (state['accepted'] as unknown[]).length]).toEqual([0, 5000]);
});

test('a map of slots lists its entries in order, however far apart they are', () => {
  const slots = [1, 31, 32, 1024, 2 ** 32 + 1, Number.MAX_SAFE_INTEGER];
  const map = slots.reduce((before, at) => before.with({ slot: at }), new SlotMap());
  expect(map.list().map((entry) => entry.slot)).toEqual(slots);
  expect(map.list(32, 2)).toEqual([{ slot: 32 }, { slot: 1024 }]);
  expect([map.get(2 ** 32 + 1), map.get(2 ** 32)]).toEqual([{ slot: 2 ** 32 + 1 }, undefined]);
});
