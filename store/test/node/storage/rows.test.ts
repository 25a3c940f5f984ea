import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { durablePart } from '../../../../spec/index.ts';
import { budget } from '../../../../test/budget.ts';
import { nodeRoles } from '../../../src/key-value/node/runtime.ts';
import type { NodeRoles } from '../../../src/node/runtime/roles.ts';
import { type DurableState, diffDurableState, parseDurableState } from '../../../src/node/storage/rows.ts';

const slot = fc.integer({ min: 1, max: 30 });
const text = fc.string({ minLength: 1, maxLength: 3 });
const ballot = fc.record({ round: fc.integer({ min: 1, max: 3 }), proposer: fc.constantFrom('p1', 'p2') });
const bySlot = <T extends { slot: number }>(entry: fc.Arbitrary<T>) =>
  fc
    .uniqueArray(entry, { selector: (each) => each.slot, maxLength: 20 })
    .map((list) => list.sort((a, b) => a.slot - b.slot));
const session = fc.record({ number: fc.integer({ min: 1, max: 2 ** 40 }), reply: text });
const durable: fc.Arbitrary<DurableState> = fc.record({
  starts: fc.integer({ min: 1, max: 9 }),
  acceptor: fc.record({
    promised: fc.option(ballot),
    accepted: bySlot(fc.record({ slot, ballot, value: text })),
    truncated: fc.nat(20),
  }),
  leader: fc.record({ ballot: fc.option(ballot) }),
  replica: fc.record({
    decided: bySlot(fc.record({ slot, value: text })),
    applied: fc.nat(20),
    truncated: fc.nat(20),
    machine: fc
      .uniqueArray(fc.tuple(fc.string(), fc.string()), { selector: ([key]) => key })
      .map((entries) => nodeRoles.machine.withChanges(null, entries)),
    sessions: fc.dictionary(fc.constantFrom('c1-w0', 'c1-w1', 'c2-w0'), session, { noNullPrototype: true }),
  }),
});

/** A later state that shares some objects with `before`. Sessions are never removed. */
const later = (before: DurableState, other: DurableState, kept: readonly boolean[]): DurableState => {
  const [accepted, decided, machine] = kept;
  const { replica, acceptor } = before;
  return {
    ...other,
    acceptor: {
      ...other.acceptor,
      accepted: accepted ? acceptor.accepted : mixed(acceptor.accepted, other.acceptor.accepted),
    },
    replica: {
      ...other.replica,
      decided: decided ? replica.decided : mixed(replica.decided, other.replica.decided),
      machine: machine ? replica.machine : other.replica.machine,
      sessions: { ...replica.sessions, ...other.replica.sessions },
    },
  };
};

/** Returns `after`, reusing the entry objects of `before` for even slots. */
function mixed<T extends { slot: number }>(before: readonly T[], after: readonly T[]): T[] {
  const own = after.map(
    (entry) => (entry.slot % 2 === 0 ? before.find(({ slot }) => slot === entry.slot) : undefined) ?? entry,
  );
  return own;
}

test('the rows rebuild the durable state after each incremental write', async () => {
  const machine: NodeRoles['machine'] = nodeRoles.machine;
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(durable, fc.tuple(fc.boolean(), fc.boolean(), fc.boolean())), {
        minLength: 1,
        maxLength: 5,
      }),
      (steps) => {
        const rows = new Map<string, string>();
        let stored: DurableState | null = null;
        for (const [state, kept] of steps) {
          const after: DurableState = stored ? later(stored, state, kept) : state;
          for (const [key, value] of diffDurableState(machine, stored, after))
            value === null ? rows.delete(key) : rows.set(key, value);
          expect(parseDurableState(machine, rows)).toEqual(after);
          expect(diffDurableState(machine, after, after)).toEqual([]);
          stored = after;
        }
      },
    ),
    { numRuns: budget({ ci: 50, night: 200 }) },
  );
});

test('every field that a role declares durable is stored', () => {
  const { acceptor, leader, replica, machine } = nodeRoles;
  const initial: DurableState = {
    starts: 1,
    acceptor: durablePart(acceptor, acceptor.initial) as DurableState['acceptor'],
    leader: durablePart(leader, leader.initial) as DurableState['leader'],
    replica: durablePart(replica, replica.initial) as DurableState['replica'],
  };
  const rows = diffDurableState(machine, null, initial).map(
    ([key, value]) => [key, value as string] as const,
  );
  const read = parseDurableState(machine, new Map(rows));
  expect(read).toEqual(initial);
  for (const [role, of] of [
    [acceptor, read?.acceptor],
    [leader, read?.leader],
    [replica, read?.replica],
  ] as const)
    expect(Object.keys(of ?? {}).sort()).toEqual(Object.keys(role.durable.shape).sort());
});
