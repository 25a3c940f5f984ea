/** The plain roles of Multi-Paxos, next to the full roles that extend them. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { fire, logRoles, restart, step } from '../../../spec/index.ts';
import type { LogMessage } from '../../../spec/multi-paxos/message.ts';
import { plainRoles } from '../../../spec/multi-paxos/model/plain-multi-paxos.ts';
import { budget } from '../../budget.ts';
import type { Any } from '../../model-check/untyped.ts';
import { ACCEPTORS, QUORUMS } from '../paper.ts';
import { promise, receive, request, timeOut } from './log.ts';

const LEADERS = ['p1', 'p2'];
const REPLICAS = ['r1', 'r2'];

/** Two servers with a leader and a replica each, and three acceptors. */
function createCluster(roles: Any, window: number, { asksLeader = false } = {}) {
  const members = { acceptors: ACCEPTORS, quorums: QUORUMS };
  const entries = [
    ...ACCEPTORS.map((id) => [roles.acceptor, { id, tells: REPLICAS, nacks: true }]),
    ...LEADERS.map((id) => [roles.leader, { id, ...members, replicas: [], window }]),
    ...REPLICAS.map((id, index) => [
      roles.replica,
      {
        id,
        ...members,
        announcesTo: [LEADERS[index]],
        peers: [REPLICAS[1 - index], ...(asksLeader ? [LEADERS[index]] : [])],
        replies: true,
      },
    ]),
  ];
  const actors: Any = Object.fromEntries(
    entries.map(([role, context]) => [context.id, { role, context, state: role.initial }]),
  );
  function take(id: string, event: object): readonly LogMessage[] {
    const actor = actors[id];
    if (!actor) return [];
    const outcome = step(actor.role, actor.context, actor.state, event);
    actor.state = outcome.state;
    return outcome.send as LogMessage[];
  }
  function run(id: string, event: object, isLost = (_: LogMessage) => false) {
    const queue: [string, object][] = [[id, event]];
    const sent: LogMessage[] = [];
    for (const next of queue) {
      for (const message of take(...next)) {
        sent.push(message);
        if (!isLost(message)) for (const to of message.to) queue.push([to, receive(message)]);
      }
    }
    return sent;
  }
  const crash = (id: string) => {
    actors[id].state = restart(actors[id].role, actors[id].state);
  };
  return { actors, take, run, crash };
}

describe.each([
  ['plain', plainRoles],
  ['full', logRoles],
])('the %s roles', (_, roles) => {
  test.each([1, 2, 8])('apply a command after a restart of the leader, with a window of %d', (window) => {
    const { actors, run, crash } = createCluster(roles, window);
    run('p1', timeOut);
    for (let number = 1; number <= 20; number++) run('p1', request(`c1:${number}:x`));
    crash('p1');
    run('p1', timeOut);
    run('p1', request('c1:21:y'));
    expect(REPLICAS.map((id) => actors[id].state.machine)).toEqual(REPLICAS.map(() => `${'x'.repeat(20)}y`));
  });
});

test('a restarted leader passes the slots that its replica has truncated, but the acceptors have not', () => {
  const { actors, run, crash } = createCluster(logRoles, 1);
  run('p1', timeOut);
  run('p1', request('c1:1:x'));
  run('r1', { type: 'truncate' }, () => true);
  crash('p1');
  run('p1', timeOut);
  run('p1', request('c1:2:y'));
  expect(actors.r1.state).toMatchObject({ truncated: 1, machine: 'xy' });
});

test('a duplicate promise does not grow the state of a plain leader', () => {
  const { actors, take } = createCluster(plainRoles, 1);
  take('p1', timeOut);
  for (let copy = 0; copy < 3; copy++) take('p1', receive(promise('a1', '1.p1', 1, '1.p0 1 c1:1:x')));
  expect(actors.p1.state).toMatchObject({ phase: 'prepare', promisedBy: ['a1'], reported: [{ slot: 1 }] });
});

describe.each([
  ['hears', true, 0],
  ['does not hear', false, 20],
])("a plain leader that %s its replica's ask", (_, asksLeader, repeatedSlots) => {
  test.each(['restarted', 'missed the first decision'])(
    `runs phase 1 for ${repeatedSlots} of 20 applied slots after it has %s`,
    (fault) => {
      const { actors, run, crash } = createCluster(plainRoles, 2, { asksLeader });
      const isLost = ({ type, to }: LogMessage) =>
        fault !== 'restarted' && type === 'decision' && to.includes('p2');
      run('p1', timeOut);
      run('p1', request('c1:1:x'), isLost);
      for (let number = 2; number <= 20; number++) run('p1', request(`c1:${number}:x`));
      if (fault === 'restarted') crash('p2');

      run('r2', { type: 'catch-up' });
      const promise = run('p2', timeOut).find((message) => message.type === 'promise');
      expect(promise?.accepted).toHaveLength(repeatedSlots);
      run('p2', request('c1:21:y'));
      expect(actors.r2.state).toMatchObject({ applied: 21, machine: `${'x'.repeat(20)}y` });
    },
  );
});

test.each([
  ['its own replica', 'p1', 'r1', ['p1', 'r2'], 5],
  ['another replica, which its server hands to all roles', 'p1', 'r2', ['r1'], 0],
  ['its own server, whose roles share a name', 'a1', 'a1', ACCEPTORS, 5],
  ['another server, whose roles share a name', 'a1', 'a2', ACCEPTORS, 0],
])('a plain leader skips only what its server knows, given an ask of %s', (_, id, from, to, chosenUpTo) => {
  const { leader } = plainRoles;
  const context = { id, acceptors: ACCEPTORS, quorums: QUORUMS, window: 1 };
  const { state } = step(leader, context, leader.initial, receive({ type: 'ask', from, to, after: 5 }));
  expect(state.chosenUpTo).toBe(chosenUpTo);
});

test('a plain replica answers an ask with the next 1,000 slots', () => {
  const { actors, take } = createCluster(plainRoles, 1);
  const decided = Array.from({ length: 1100 }, (_, index) => ({ slot: index + 1, value: 'no-op' }));
  actors.r1.state = { ...actors.r1.state, decided, applied: 1100 };
  const answer = take('r1', receive({ type: 'ask', from: 'r2', to: ['r1'], after: 7 }));
  expect(answer).toMatchObject(decided.slice(7, 1007));
});

/** Plays the same random walk with both kinds of roles, and returns the types of the messages that were compared. */
async function compareRoles(plain: Any): Promise<Set<string>> {
  const compared = new Set<string>();
  const moves = fc.array(fc.tuple(fc.nat(39), fc.nat()), { minLength: 300, maxLength: 300 });
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 4 }), fc.noShrink(fc.noBias(moves)), (window, choices) => {
      const clusters = [createCluster(plain, window), createCluster(logRoles, window)];
      const inTransit: [string, object][] = [];
      const delivered: [string, object][] = [];
      const take = (id: string, event: object) => {
        const [sent, expected] = clusters.map((cluster) => cluster.take(id, event));
        expect(sent, 'the messages of the plain role').toEqual(expected);
        for (const message of sent!) compared.add(message.type);
        inTransit.push(
          ...sent!.flatMap((message) => message.to.map((to): [string, object] => [to, receive(message)])),
        );
      };
      take('p1', timeOut);
      for (const [index, [kind, choice]] of choices.entries()) {
        const pick = <T>(items: readonly T[]) => items[choice % items.length]!;
        if (kind === 0) take(pick(LEADERS), timeOut);
        else if (kind === 1) take(pick(REPLICAS), { type: 'catch-up' });
        else if (kind === 2)
          for (const cluster of clusters) cluster.crash(pick([...ACCEPTORS, ...LEADERS, ...REPLICAS]));
        else if (kind < 5 && delivered.length > 0) take(...pick(delivered));
        else if (kind < 8 || inTransit.length === 0) take(pick(LEADERS), request(`c1:${index + 1}:x`));
        else {
          const [next] = inTransit.splice(choice % inTransit.length, 1);
          delivered.push(next!);
          if (kind > 11) take(...next!);
        }
      }
    }),
    { numRuns: budget({ ci: 40, night: 2000 }) },
  );
  return compared;
}

test('without their features, the full roles send the same messages as the plain roles', async () => {
  expect([...(await compareRoles(plainRoles))].sort().join(' ')).toBe(
    'accept accepted ask decision nack prepare promise reply',
  );
});

test('that comparison notices a leader that ignores the reported votes', async () => {
  const { leader } = plainRoles;
  const forgetful = (context: Any, state: Any, event: Any) =>
    leader.rules['2a']?.(context, { ...state, reported: [] }, event);
  await expect(
    compareRoles({ ...plainRoles, leader: { ...leader, rules: { ...leader.rules, '2a': forgetful } } }),
  ).rejects.toThrow(
    expect.objectContaining({
      cause: expect.objectContaining({ message: expect.stringContaining('the messages of the plain role') }),
    }),
  );
});

test('a full replica keeps a change once if a snapshot ends at that change', () => {
  const { actors, take } = createCluster(logRoles, 1);
  const [envelope, change] = [
    { from: 'r2', to: ['r1'] },
    { slot: 2, value: 'acceptors=a1' },
  ];
  take('r1', receive({ type: 'decision', ...envelope, ...change }));
  take(
    'r1',
    receive({
      type: 'snapshot',
      ...envelope,
      last: 2,
      machine: '',
      sessions: {},
      changes: [{ slot: 2, acceptors: ['a1'] }],
    }),
  );
  expect(actors.r1.state.decided).toEqual([change]);
});

test('a vote in a new slot makes the plain replica read only the end of its log', () => {
  const entries = Array.from({ length: 1000 }, (_, index) => ({ slot: index + 1, value: 'no-op' }));
  let reads = 0;
  const decided = new Proxy(entries, {
    get(target, key) {
      reads++;
      return Reflect.get(target, key);
    },
  });
  const { replica } = plainRoles;
  const context = { id: 'r1', quorums: QUORUMS, announcesTo: ['p1'], peers: [], replies: true };
  const state = { ...replica.initial, decided, applied: entries.length };
  const ballot = { round: 1, proposer: 'p1' };
  const vote = receive({ type: 'accepted', from: 'a1', to: ['r1'], slot: 1001, ballot, value: 'x' });
  expect(fire(replica, context, state, vote).rule).toBe('learn');
  expect(reads).toBeLessThan(10);
});
