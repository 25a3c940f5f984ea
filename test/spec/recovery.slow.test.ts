/** The property `recovers` notices each missing rule of recovery. The suite checks it for the correct roles. */
import { describe, expect, test } from 'vitest';
import { check } from '../../model-check/index.ts';
import { logRoles, multiPaxos, paxos, paxosRoles, plainMultiPaxos, raft } from '../../spec/index.ts';
import { plainRoles } from '../../spec/multi-paxos/model/plain-multi-paxos.ts';
import { server } from '../../spec/raft/server.ts';
import type { ServerState } from '../../spec/raft/states.ts';
import { memberOf, recoveryClause, recoveryProperty } from '../../spec/shared/recovery.ts';
import { refusal, synod } from '../cli/run.ts';
import type { Any } from '../model-check/untyped.ts';

const withRule = (roles: Any, role: string, name: string, rule: Any = () => undefined) => ({
  ...roles,
  [role]: { ...roles[role], rules: { ...roles[role].rules, [name]: rule } },
});

async function findStall(system: Any) {
  const { counterexample } = await check({
    ...system,
    properties: system.properties.filter(({ name }: Any) => name === 'recovers'),
  });
  return counterexample?.facts;
}

const ignoresLateVotes = (...args: [Any, Any, Any]) =>
  plainRoles.replica.rules['remind']?.(...args) && { state: args[1], send: [] };
const small = { acceptors: 1, leaders: 1, slots: 1 };

test.each([
  [
    'a plain replica that does not remind',
    () => plainMultiPaxos(small, withRule(plainRoles, 'replica', 'remind', ignoresLateVotes)),
    'p1, a1, r1 stay connected, r1 does not apply a new command',
  ],
  [
    'a plain replica that does not ask',
    () => plainMultiPaxos({ ...small, replicas: 2 }, withRule(plainRoles, 'replica', 'ask')),
    'r2 does not apply a new command',
  ],
  [
    'a leader that needs a new ballot to move its window',
    () => {
      const decided = (context: Any, state: Any, event: Any) => {
        const effect = plainRoles.leader.rules['decided']?.(context, state, event);
        return effect && state.reported.length === 0
          ? { state: { ...effect.state, phase: 'idle' }, send: [] }
          : effect;
      };
      return plainMultiPaxos(small, withRule(plainRoles, 'leader', 'decided', decided));
    },
    'before p1 needs a timer again',
  ],
  [
    'a leader with heartbeats that does not resend',
    () =>
      multiPaxos(
        { ...small, replicas: 1, nacks: true, election: 'asynchronous', recovery: true },
        withRule(logRoles, 'leader', 'resend'),
      ),
    'r1 does not apply a new command',
  ],
  [
    'a replica that serves no read',
    () =>
      multiPaxos(
        { ...small, replicas: 1, clients: 'r', recovery: true },
        withRule(logRoles, 'replica', 'answer'),
      ),
    'a new read gets no reply',
  ],
  [
    'a distinguished learner that announces only once',
    () =>
      paxos(
        { acceptors: 1, proposers: 1, learners: 2, learning: 'distinguished', recovery: true },
        withRule(paxosRoles, 'learner', 'remind'),
      ),
    'l2 learns nothing in 2 further ballots',
  ],
])('%s stalls', async (_, build, stall) => {
  expect(await findStall(build())).toContain(stall);
});

describe.each([
  ['a new acceptor', { reconfigure: 'a2', window: 2, ballots: [1, 2] }],
  ['a minority of the new acceptors', { reconfigure: 'a1,a2,a3', window: 1, ballots: 2 }],
  ['a minority of the old acceptors', { acceptors: 3, reconfigure: 'a1', window: 1 }],
])('if %s has promised a higher ballot', (_, bounds) => {
  const withHeartbeats = { leaders: 2, replicas: 1, commands: 1, nacks: true, election: 'asynchronous' };
  const build = (roles?: Any) =>
    multiPaxos(
      { ...small, ...withHeartbeats, ...bounds, learning: 'distinguished', recovery: true } as Any,
      roles,
    );

  test('the deposed leader may time out', async () => {
    const { counterexample } = await check(build(), { properties: ['recovers'], maxStates: 20_000 });
    expect(counterexample?.facts).toBeUndefined();
  });

  test('a leader that does not resend still stalls', async () => {
    expect(await findStall(build(withRule(logRoles, 'leader', 'resend')))).toContain('does not apply');
  });

  test('a leader that steps down without a nack still stalls', async () => {
    const decided = (...args: [Any, Any, Any]) => {
      const effect = logRoles.leader.rules['decided']?.(...args);
      return effect && { ...effect, state: { ...effect.state, phase: 'idle' } };
    };
    expect(await findStall(build(withRule(logRoles, 'leader', 'decided', decided)))).toContain(
      'needs a timer again',
    );
  });
});

describe('with a change of the acceptors', () => {
  const bounds = { ...small, replicas: 1, commands: 1, reconfigure: 'a2', window: 2, recovery: true };

  test('a leader without nacks may count past the round that a new acceptor has promised', async () => {
    expect((await check(multiPaxos({ ...bounds, leaders: 2, ballots: [1, 3] }))).verdict).toBe('holds');
  });

  test('an acceptor that raises its promise with each vote stalls', async () => {
    const vote = (...args: [Any, Any, Any]) => {
      const effect: Any = logRoles.acceptor.rules['2b']?.(...args);
      if (!effect) return undefined;
      const { promised } = effect.state;
      return { ...effect, state: { ...effect.state, promised: { ...promised, round: promised.round + 1 } } };
    };
    const system = multiPaxos({ ...bounds, nacks: true }, withRule(logRoles, 'acceptor', '2b', vote));
    expect(await findStall(system)).toContain('needs a timer again');
  });
});

test('a cluster with several versions refuses --recovery', async () => {
  const args = ['multi-paxos', '--replicas', '1', '--recovery', '--mutant', 'r1=decision-announced-once'];
  expect(refusal(await synod('check', ...args))).toContain(
    '--recovery cannot be checked in a cluster with several versions',
  );
});

test('a check of programs refuses --recovery, which it would not check', async () => {
  expect(refusal(await synod('check', 'multi-paxos', '--recovery', '--replica', 'true'))).toContain(
    '--recovery is for the built-in roles',
  );
});

describe('Raft, whose model has no heartbeat timer', () => {
  /** A follower learns of a commit from the next entry, so each attempt has two commands. */
  function withRecovery(timesOut: (states: ServerState[]) => boolean) {
    const ids = ['s1', 's2', 's3'];
    const clauses = ids.map((down) => {
      const connected = ids.filter((id) => id !== down);
      const members = connected.map((id) =>
        memberOf(server, { id, others: ids.filter((other) => other !== id) }),
      );
      return recoveryClause(members, (actors) => {
        const states = () => connected.map((id) => actors.stateOf<ServerState>(id));
        for (const id of [...connected, ...connected, ...connected]) {
          if (timesOut(states())) actors.trigger(id, { type: 'time-out' });
          for (const command of ['new', 'next']) actors.trigger(id, { type: 'command', command });
          if (
            states().every(({ log, commit }) => log.slice(0, commit).some((entry) => entry.command === 'new'))
          )
            return undefined;
        }
        return 'a server does not commit a new command';
      });
    });
    return {
      ...raft({ campaigns: [1, 1, 0], crashes: 1 }),
      properties: [recoveryProperty('it recovers.', clauses)],
    };
  }

  test('recovers through new elections', async () => {
    expect(await check(withRecovery(() => true) as Any)).toMatchObject({ verdict: 'holds' });
  });

  test('does not resend a lost entry while its leader stays, as the manual says', async () => {
    const system = withRecovery((states) => states.every(({ role }) => role !== 'leader'));
    expect(await findStall(system)).toContain('a server does not commit a new command');
  });
});
