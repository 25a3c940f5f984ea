/** Synod's own roles pass the runs of servers. Without processes, there is time for many more runs than a check takes. */
import { expect, test } from 'vitest';
import { fire, plainAcceptor, plainLeader, plainReplicaOf, restart } from '../../../spec/index.ts';
import { journal } from '../../../spec/log/model/journal.ts';
import type { FixedBounds } from '../../../src/conformance/paxos/runs/cluster.ts';
import type { ProbedProgram } from '../../../src/conformance/paxos/runs/features.ts';
import { NumberedRun } from '../../../src/conformance/paxos/runs/numbered-run.ts';
import type { Players } from '../../../src/conformance/paxos/runs/players.ts';
import { budget } from '../../budget.ts';

const RUNS = budget({ ci: 25, night: 600 });
const PLAIN_ROLES = { 'log-acceptor': plainAcceptor, leader: plainLeader, replica: plainReplicaOf(journal) };
const lacks = ['reads', 'snapshots', 'heartbeats', 'resends'];
const PLAIN_PROGRAM = {
  command: '',
  hello: { restart: true },
  lacks,
  failsOn: lacks,
} as unknown as ProbedProgram;
const BOUNDS: FixedBounds[] = [
  {},
  {},
  { acceptors: 1 },
  { acceptors: 4, leaders: 1 },
  { acceptors: 5, leaders: 4 },
];

const plainPlayers: Players = {
  beginRun() {},
  createPlayer(_command, self) {
    const role = PLAIN_ROLES[self.role as 'replica'];
    let state = role.initial;
    return (event) => {
      const outcome =
        event.type === 'crash'
          ? { state: restart(role, state), send: [] }
          : fire(role, { ...self, nacks: true } as never, state, event as never);
      state = outcome.state;
      return { send: outcome.send, log: self.role === 'replica' ? state : undefined };
    };
  },
};

test.each([[[]], [['log-acceptor']], [['leader']], [['replica']], [Object.keys(PLAIN_ROLES)]])(
  'no run fails with the plain roles %j among the full ones',
  (roles: string[]) => {
    for (let number = 0; number < RUNS; number++) {
      const { run, violation } = new NumberedRun(/* seed */ 1, number, {
        isLog: true,
        servers: { skips: roles.includes('leader') && number % 2 === 1 },
        fixed: BOUNDS[number % BOUNDS.length] as FixedBounds,
        learners: 1,
        hasElection: number % 3 === 0,
        hasChangesAfter: false,
        properties: undefined,
        assignPrograms: ({ selves }) =>
          new Map(selves.filter(({ role }) => roles.includes(role)).map(({ id }) => [id, PLAIN_PROGRAM])),
      }).play(plainPlayers);
      expect.soft(violation?.message, `run ${number}`).toBeUndefined();
      expect(run.ledger.chosenUpTo).toBeGreaterThan(2);
    }
  },
);
