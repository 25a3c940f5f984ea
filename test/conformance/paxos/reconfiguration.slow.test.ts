/** The random walks of `--reconfigure`, in which a candidate must wait until it knows about the truncated slots. */
import { describe, expect, test } from 'vitest';
import { fire, restart } from '../../../spec/index.ts';
import { logRoles } from '../../../spec/multi-paxos/model/multi-paxos.ts';
import { probePrograms } from '../../../src/conformance/paxos/large-runs.ts';
import type { ProbedProgram } from '../../../src/conformance/paxos/runs/features.ts';
import { NumberedRun } from '../../../src/conformance/paxos/runs/numbered-run.ts';
import type { Players } from '../../../src/conformance/paxos/runs/players.ts';
import { DEFAULT_CALL_LIMITS } from '../../../src/conformance/programs/limits.ts';
import { budget } from '../../budget.ts';
import { report } from '../../cli/run.ts';
import { fixturePath } from '../../fixtures.ts';

const RUNS = budget({ ci: 40, night: 300 });
const ROLES = { 'log-acceptor': logRoles.acceptor, leader: logRoles.leader, replica: logRoles.replica };
const PROGRAM = { command: '', hello: { restart: true }, lacks: [], failsOn: [] } as unknown as ProbedProgram;

/** Plays the full roles in this process, with further fields in their contexts. */
const createPlayers = (fields: object): Players => ({
  beginRun() {},
  createPlayer(_command, self) {
    const role = ROLES[self.role as 'replica'];
    const context = { ...self, nacks: true, ...fields };
    let state = role.initial;
    return (event) => {
      const outcome =
        event.type === 'crash'
          ? { state: restart(role, state), send: [] }
          : fire(role, context as never, state, event as never);
      state = outcome.state;
      return { send: outcome.send, log: self.role === 'replica' ? state : undefined };
    };
  },
});

describe.each([
  ['separate actors', {}],
  ['servers', { servers: { skips: false } }],
])('%s', (_, wiring) => {
  async function findBreach(roles: string[], players: Players, runs: number) {
    for (let number = 0; number < runs; number++) {
      const { violation } = await new NumberedRun(/* seed */ 1, number, {
        ...wiring,
        isLog: true,
        fixed: number % 2 === 0 ? { acceptors: 1 } : {},
        learners: 1,
        hasElection: number % 3 === 0,
        hasChangesAfter: true,
        properties: undefined,
        assignPrograms: ({ selves }) =>
          new Map(selves.filter(({ role }) => roles.includes(role)).map(({ id }) => [id, PROGRAM])),
      }).play(players);
      if (violation) return { number, ...violation.breach };
    }
    return undefined;
  }

  test.each([[['log-acceptor']], [['leader']], [['replica']], [Object.keys(ROLES)]])(
    'no run fails with the full roles %j as programs',
    async (roles) => {
      expect(await findBreach(roles, createPlayers({ snapshots: true }), RUNS)).toBeUndefined();
    },
  );

  test('a replica is blamed if it reports its applied slots only after its own truncation', async () => {
    expect(await findBreach(['leader', 'replica'], createPlayers({}), 1000)).toMatchObject({
      property: 'makes-progress',
      cause: { step: { event: { type: 'catch-up' } }, should: expect.stringContaining('snapshots: true') },
    });
  });
});

test('a leader that announces skips may turn that rule off only under reconfiguration', async () => {
  const leader = `node '${fixturePath('programs/variations/leader.mjs')}' announces-skips`;
  const programs = { commands: { leader }, callOptions: DEFAULT_CALL_LIMITS, checkOptions: {} };
  async function findFailedFeature(hasChangesAfter: boolean) {
    const options = { isLog: true, fixed: {}, learners: 1, hasElection: false, hasChangesAfter };
    const [probed] = await probePrograms(programs, options);
    return probed?.failedProbe?.feature;
  }
  expect([await findFailedFeature(false), await findFailedFeature(true)]).toEqual(['skips', undefined]);
});

test('the report says that only the first search changes the acceptors', async () => {
  const acceptor = `node '${fixturePath('programs/variations/acceptor.mjs')}'`;
  const { verdict, scope } = await report(
    ...['multi-paxos', '--acceptor', acceptor, '--quick', '--walks', '3', '--reconfigure', 'a2'],
    ...'--acceptors 1 --leaders 1 --replicas 1 --slots 2 --window 1 --learning distinguished'.split(' '),
  );
  expect(verdict).toBe('holds');
  expect(scope?.notChecked.join()).toContain('changes of the acceptors outside the first search');
});
