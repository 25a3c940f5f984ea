/** Reconfiguration: the acceptors of each slot, the rules of the roles, and checks of the whole system. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { check } from '../../../model-check/index.ts';
import type { Decided } from '../../../spec/multi-paxos/entry.ts';
import { leader, needsNewBallot } from '../../../spec/multi-paxos/full/leader.ts';
import { replicaOf } from '../../../spec/multi-paxos/full/replica.ts';
import type { LogMessage } from '../../../spec/multi-paxos/message.ts';
import { MultiPaxosConfiguration } from '../../../spec/multi-paxos/model/configuration.ts';
import { journal } from '../../../spec/multi-paxos/model/journal.ts';
import { multiPaxos } from '../../../spec/multi-paxos/model/multi-paxos.ts';
import { logMutants, logMutated } from '../../../spec/multi-paxos/mutants/index.ts';
import {
  cachedChangesIn,
  changesIn,
  effectiveChanges,
  encodeChange,
  lastCoveredSlot,
  membersAt,
  membersFrom,
  withDecided,
} from '../../../spec/multi-paxos/reconfiguration.ts';
import { byEngine, byOracle } from '../../model-check/compare.ts';
import { ACCEPTORS, actor, QUORUMS } from '../paper.ts';
import { accepted, decision, nack, promise, receive, request, timeOut } from './log.ts';

const membership = { acceptors: ACCEPTORS, quorums: QUORUMS, changesAfter: 2 };
const moved = encodeChange(['a5', 'a4']);
const change = { slot: 1, acceptors: ['a4', 'a5'] };

describe('the set of acceptors', () => {
  test('is changed only by well-formed reconfiguration values', () => {
    expect(moved).toBe('acceptors=a4,a5');
    expect(changesIn([{ slot: 1, value: moved }])).toEqual([change]);
    for (const value of [
      'no-op',
      'c1:1:acceptors=a1',
      'acceptors=',
      'acceptors=a1,,a2',
      'acceptors',
      'acceptors=a1 after 0',
      'acceptors=a1: ',
      'acceptors= after 3',
    ])
      expect(changesIn([{ slot: 1, value }])).toEqual([]);
  });

  test('is the same whether the log is read at once or grows in any order', async () => {
    const value = fc.constantFrom('no-op', moved, encodeChange(['a6'], { after: 1 }));
    const entry = fc.record({ slot: fc.integer({ min: 1, max: 12 }), value });
    await fc.assert(
      fc.property(fc.uniqueArray(entry, { selector: ({ slot }) => slot }), (entries) => {
        let log: readonly Decided[] = [];
        for (const each of entries) {
          log = withDecided(log, each);
          expect(cachedChangesIn(log)).toEqual(changesIn(log));
        }
      }),
    );
  });

  test('of a slot depends on the changes at least one window earlier', () => {
    const changes = [change, { slot: 4, acceptors: ['a6'], after: 1 }];
    const since = (slot: number) => membersAt(membership, changes, slot).since;
    expect([1, 2, 3, 4, 5, 6, 99].map(since)).toEqual([0, 0, 1, 1, 1, 4, 4]);
    expect(membersAt(membership, changes, 3).quorums.phase1).toEqual([['a4', 'a5']]);
    const between = (first: number, last: number) =>
      membersFrom(membership, changes, first, last).map((each) => each.since);
    expect([between(1, 2), between(2, 3), between(3, 5), between(2, 6)]).toEqual([
      [0],
      [0, 1],
      [1],
      [0, 1, 4],
    ]);
    expect(membersFrom(membership, changes, 1).map((each) => each.since)).toEqual([0, 1, 4]);
    expect(
      membersFrom({ ...membership, changesAfter: undefined }, changes, 9).map((each) => each.since),
    ).toEqual([0]);
  });
});

describe('a reconfiguration', () => {
  test('keeps its predecessor and its description when encoded and decoded', () => {
    const whole = { slot: 9, acceptors: ['a1', 'a2'], after: 7, about: 'n2 is at {"x: after 3":\n1}' };
    const value = encodeChange(whole.acceptors, whole);
    expect(value).toBe('acceptors=a1,a2 after 7: n2 is at {"x: after 3":\n1}');
    expect(changesIn([{ slot: 9, value }])).toEqual([whole]);
  });

  test('is ignored if it is a duplicate or its predecessor was already replaced', () => {
    const at = (slot: number, after?: number) => ({
      slot,
      acceptors: [`a${slot}`],
      ...(after === undefined ? {} : { after }),
    });
    const changes = [at(2), at(3), at(5, 2), at(6), at(7, 3), at(8, 5), at(9, 5)];
    expect(effectiveChanges(changes).map(({ slot }) => slot)).toEqual([2, 5, 8]);
    expect(membersFrom(membership, changes, 1).map(({ since }) => since)).toEqual([0, 2, 5, 8]);
    expect(membersAt(membership, changes, 9).acceptors).toEqual(['a5']);
    expect([2, 5].map((covered) => lastCoveredSlot(membership, { changes, covered }))).toEqual([6, 9]);
    expect(lastCoveredSlot(membership, { changes, covered: 8 })).toBe(Number.POSITIVE_INFINITY);
  });
});

describe('a leader', () => {
  const named = (id: string) => actor(leader, { id, ...membership, replicas: [], window: 2 });
  const told = (p: ReturnType<typeof named>, slot: number, value = moved) =>
    p.takes(receive(decision('r1', ['p1', 'p2'], slot, value)));
  const leading = () => {
    const p1 = named('p1');
    p1.takes(timeOut);
    for (const from of ['a1', 'a2']) p1.takes(receive(promise(from, '1.p1', 1)));
    return p1;
  };

  test('proposes to the old acceptors, then starts a new ballot to include the new ones', () => {
    const p1 = leading();
    expect(p1.takes(request(moved)).send).toMatchObject([{ slot: 1, to: ACCEPTORS }]);
    told(p1, 1);
    expect(p1.takes(request('x')).send).toMatchObject([{ slot: 2, to: ACCEPTORS }]);
    // The slot is within the window, but its acceptors have not promised.
    p1.ignores(request('y'));
    expect(needsNewBallot({ changesAfter: 2 }, p1.state)).toBe(true);
    expect(p1.takes(timeOut).send).toMatchObject([
      { type: 'prepare', first: 2, to: ['a1', 'a2', 'a3', 'a4', 'a5'] },
    ]);
    expect(needsNewBallot({ changesAfter: 2 }, p1.state)).toBe(false);
    for (const from of ['a4', 'a5', 'a1'])
      expect(p1.takes(receive(promise(from, '2.p1', 2))).rule).toBe('collect');
    const { rule, send } = p1.takes(receive(promise('a2', '2.p1', 2, '1.p1 2 x')));
    expect(rule).toBe('2a');
    expect(send).toMatchObject([{ slot: 2, value: 'x', to: ACCEPTORS }]);
    expect(p1.takes(request('y')).send).toMatchObject([{ slot: 3, to: ['a4', 'a5'] }]);
    expect(p1.takes({ type: 'resend' }).send.map(({ to }) => to)).toEqual([ACCEPTORS, ['a4', 'a5']]);
  });

  test('that knows of a change contacts only the acceptors of undecided slots', () => {
    const p2 = named('p2');
    told(p2, 1);
    told(p2, 2, 'x');
    const { send } = p2.takes(timeOut);
    expect(send).toMatchObject([{ type: 'prepare', first: 3, to: ['a4', 'a5'] }]);
    expect(p2.takes({ type: 'resend' }).send).toEqual(send);
    for (const from of ['a1', 'a2', 'a4'])
      expect(p2.takes(receive(promise(from, '1.p2', 3))).rule).toBe('collect');
    expect(p2.takes(receive(promise('a5', '1.p2', 3))).rule).toBe('2a');
    // A nack from a removed acceptor is ignored.
    p2.ignores(receive(nack('a1', '1.p2', '9.p1')));
    expect(p2.takes(receive(nack('a4', '1.p2', '9.p1'))).rule).toBe('preempted');
  });

  test('does not re-propose a reported value in a slot whose acceptors it has not asked', () => {
    const p1 = named('p1');
    p1.takes(timeOut);
    for (const from of ['a1', 'a2']) p1.takes(receive(promise(from, '1.p1', 1, '1.p0 3 z')));
    expect(p1.state.proposed.map(({ slot }) => slot)).toEqual([1, 2]);
    expect(told(p1, 1).send).toEqual([]);
    p1.ignores(request('y'));
  });

  test('does not lead after truncated slots until it knows their reconfigurations', () => {
    const p1 = named('p1');
    p1.takes(timeOut);
    for (const from of ['a1', 'a2', 'a3'])
      p1.takes(receive({ ...promise(from, '1.p1', 1), truncated: 2 } as LogMessage));
    expect(p1.state.phase).toBe('prepare');
    p1.takes(receive({ type: 'truncated', from: 'r1', to: ['p1'], last: 2, changes: [change] }));
    expect(p1.state).toMatchObject({ chosenUpTo: 2, changes: [change] });
    expect(p1.takes(timeOut).send).toMatchObject([{ first: 3, to: ['a4', 'a5'] }]);
  });

  test('ignores reads while a change is undecided, then asks both old and new acceptors to confirm', () => {
    const read = (number: number): LogMessage => ({
      type: 'read',
      from: 'c1',
      to: ['p1'],
      number,
      query: '?',
    });
    const p1 = leading();
    p1.takes(request(moved));
    p1.ignores(receive(read(1)));
    told(p1, 1);
    expect(p1.takes(receive(read(1))).send).toMatchObject([
      { type: 'confirm', to: ['a1', 'a2', 'a3', 'a4', 'a5'] },
    ]);
    const confirms = (from: string) => {
      const ballot = { round: 1, proposer: 'p1' };
      return p1.takes(receive({ type: 'confirmed', from, to: ['p1'], ballot, client: 'c1', number: 1 })).rule;
    };
    expect(['a1', 'a2', 'a3', 'a4'].map(confirms)).toEqual([
      'count-confirmed',
      'count-confirmed',
      'count-confirmed',
      'read-index',
    ]);
  });
});

describe('a leader that needs a new ballot', () => {
  test('ignores reads, because the new acceptors have not promised its ballot', () => {
    const context = { id: 'p2', ...membership, changesAfter: 1, replicas: ['r1'], window: 1 };
    const p2 = actor(leader, context);
    p2.takes(timeOut);
    for (const from of ['a1', 'a2']) p2.takes(receive(promise(from, '1.p2', 1)));
    p2.takes(request(moved));
    p2.takes(receive(decision('r1', ['p1', 'p2'], 1, moved)));
    expect(needsNewBallot(context, p2.state)).toBe(true);
    p2.ignores(receive({ type: 'read', from: 'c1', to: ['p2'], number: 1, query: '?' }));
  });
});

describe('a replica', () => {
  const replica = () => {
    const rest = { announcesTo: ['p1'], replies: false, peers: ['r2'], acceptors: ACCEPTORS };
    return actor(replicaOf(journal), { id: 'r1', ...membership, ...rest });
  };
  const votes = (r1: ReturnType<typeof replica>, text: string, ...from: string[]) =>
    from.map((each) => r1.takes(receive(accepted(each, text))).rule);

  test('counts only the votes of the acceptors of a slot, once it knows them', () => {
    const r1 = replica();
    expect(votes(r1, '1.p1 3 c3:1:z', 'a1', 'a2', 'a3', 'a4', 'a5')).toEqual(Array(5).fill('count'));
    expect(votes(r1, '1.p1 4 c4:1:w', 'a1', 'a2')).toEqual(['count', 'count']);
    expect(votes(r1, `1.p1 1 ${moved}`, 'a4', 'a5', 'a1', 'a2')).toEqual([
      'count',
      'count',
      'count',
      'learn',
    ]);
    // Slot 3 was decided by a4 and a5; of slot 4 it is not known yet.
    expect(r1.state.decided.map(({ slot }) => slot)).toEqual([1, 3]);
    r1.takes(receive(decision('r2', ['r1'], 2, 'c2:1:y')));
    expect(r1.state).toMatchObject({ applied: 3, machine: 'yz' });
    expect(votes(r1, '1.p1 4 c4:1:w', 'a3', 'a4', 'a5')).toEqual(['count', 'count', 'learn']);
  });

  test('also announces the later slots that a learned change decides', () => {
    const r1 = replica();
    for (const from of ['a4', 'a5']) r1.takes(receive(accepted(from, '1.p1 3 c3:1:z')));
    r1.takes(receive(accepted('a1', `1.p1 1 ${moved}`)));
    const { send } = r1.takes(receive(accepted('a2', `1.p1 1 ${moved}`)));
    expect(send).toEqual([decision('r1', ['p1'], 1, moved), decision('r1', ['p1'], 3, 'c3:1:z')]);
  });

  test('keeps the changes when it truncates, and includes them in its snapshot', () => {
    const r1 = replica();
    r1.takes(receive(decision('r2', ['r1'], 1, moved)));
    r1.takes(receive(decision('r2', ['r1'], 2, 'c1:1:x')));
    const { send } = r1.takes({ type: 'truncate' });
    expect(send).toMatchObject([
      { type: 'truncated', last: 2, changes: [change] },
      { type: 'snapshot', last: 2, changes: [change] },
    ]);
    expect(r1.state.decided).toEqual([{ slot: 1, value: moved }]);
    const r2 = replica();
    for (const from of ['a4', 'a5']) r2.takes(receive(accepted(from, '1.p1 3 c3:1:z')));
    const installed = r2.takes(receive(send[1] as LogMessage));
    expect(installed.rule).toBe('install');
    expect(installed.send).toMatchObject([
      { type: 'truncated', last: 2, changes: [change] },
      decision('r1', ['p1'], 3, 'c3:1:z'),
    ]);
    expect(r2.state).toMatchObject({ applied: 3, machine: 'xz' });
    expect(votes(r2, '1.p1 5 c5:1:w', 'a1', 'a2', 'a4', 'a5')).toEqual(['count', 'count', 'count', 'learn']);
  });
});

describe('a system with reconfiguration', () => {
  const bounds = { leaders: 2, replicas: 1, commands: 1, learning: 'distinguished' };
  const parsed = (more: object) => MultiPaxosConfiguration.parse({ ...bounds, ...more });
  const atOnce = logMutants.find(({ name }) => name === 'change-at-once');

  test('has the same counts as in the reference checker', async () => {
    const system = multiPaxos(parsed({ acceptors: 1, slots: 2, window: 1, reconfigure: 'a2' }));
    const counts = await byEngine(system);
    expect(counts).toEqual(byOracle(system));
    expect(counts.distinctStates).toBe(195);
  });

  test.each([
    ['only one slot is open at a time', { acceptors: 1, window: 1, reconfigure: 'a2' }, 'holds'],
    ['one is added', { acceptors: 2, window: 2, reconfigure: 'a1,a2,a3' }, 'holds'],
    ['one is removed', { acceptors: 2, window: 2, reconfigure: 'a1' }, 'holds'],
    ['nobody stays', { acceptors: 1, window: 2, reconfigure: 'a2' }, 'violated'],
  ] as const)(
    'gives the expected verdict on agreement if a change takes effect at once and %s',
    async (_what, more, verdict) => {
      const system = logMutated(parsed({ ...more, slots: 2 }), atOnce as NonNullable<typeof atOnce>);
      const { properties, frontier } = await check(system, {
        properties: ['agreement'],
        enough: () => false,
      });
      expect(frontier).toBe(0);
      const agreement = properties.find(({ name }) => name === 'agreement');
      expect(agreement?.verdict).toBe(verdict);
    },
  );

  test('requires a replica and a valid list of new acceptors', () => {
    expect(() => parsed({ reconfigure: 'a2', learning: 'all', replicas: 0 })).toThrow(/at least 1 replica/);
    for (const reconfigure of ['', 'b1', 'a1,', 'a10', 'a1 a2'])
      expect(() => parsed({ reconfigure })).toThrow(/a2,a3,a4/);
    expect(multiPaxos(parsed({ acceptors: 1, reconfigure: 'a2', window: 2 })).covers.join()).toContain(
      'change the acceptors from {a1} to {a2}, with effect 2 slots later',
    );
  });
});
