/** The statements of `synod suite` that are checked by random walks, at sizes beyond any exhaustive search. */
import { clientCheck } from '../../spec/verification/random/client.ts';
import { keyValueCheck } from '../../spec/verification/random/key-value.ts';
import { createLeaderCheck } from '../../spec/verification/random/leader.ts';
import { leaseClockCheck } from '../../spec/verification/random/lease-clock.ts';
import { lockCheck } from '../../spec/verification/random/lock.ts';
import { createLogAcceptorCheck } from '../../spec/verification/random/log-acceptor.ts';
import { createLogRunsCheck } from '../../spec/verification/random/log-runs.ts';
import { raftRunsCheck } from '../../spec/verification/random/raft-runs.ts';
import { createReplicaCheck } from '../../spec/verification/random/replica.ts';
import type { RandomCheck } from '../../spec/verification/random/run.ts';
import {
  acceptorCheck,
  learnerCheck,
  proposerCheck,
} from '../../spec/verification/random/single-decree-roles.ts';
import { paxosRunsCheck } from '../../spec/verification/random/single-decree-runs.ts';
import { stateMachineCheck } from '../../spec/verification/random/state-machine.ts';
import { checkRandomRuns, type Sample } from './random-runs.ts';
import type { Statement, StatementVerdict } from './statement.ts';

export interface RandomStatement extends Statement {
  readonly check: RandomCheck;
  readonly sample: Sample;
  /** Checks the statement with another sample. */
  decideSample(changes: Partial<Sample>): Promise<StatementVerdict>;
}

const SEED = 1;
const ONE_TO_NINE = [1, 2, 3, 4, 5, 6, 7, 8, 9];

function createStatement(
  name: string,
  check: RandomCheck,
  runs: number,
  maxMoves: number,
  acceptors: readonly number[] = [1],
): RandomStatement {
  const sample = { runs, maxMoves, acceptors, seed: SEED, maxShrinkingSteps: 300_000 };
  const sizes =
    acceptors.length > 1
      ? `, with ${acceptors.join(', ')} ${check === raftRunsCheck ? 'servers' : 'acceptors'}`
      : '';
  return {
    name,
    bounds: [
      `${runs} random walks from seed ${SEED}${sizes}`,
      `some run reaches each of: ${check.goals.join('; ')}`,
    ],
    check,
    sample,
    decide: () => checkRandomRuns(check, sample),
    decideSample: (changes) => checkRandomRuns(check, { ...sample, ...changes }),
  };
}

const keepsLemmas = (actor: string) => `${actor} keeps its lemmas on large random inputs`;

export const randomStatements = {
  acceptor: createStatement(keepsLemmas('an acceptor'), acceptorCheck, 300, 60),
  proposer: createStatement(keepsLemmas('a proposer'), proposerCheck, 500, 40, ONE_TO_NINE),
  learner: createStatement(keepsLemmas('a learner'), learnerCheck, 600, 30, ONE_TO_NINE),
  logAcceptor: createStatement(
    keepsLemmas('an acceptor of the log'),
    createLogAcceptorCheck('full'),
    100,
    80,
  ),
  leader: createStatement(keepsLemmas('a leader'), createLeaderCheck('full'), 300, 80, ONE_TO_NINE),
  replica: createStatement(keepsLemmas('a replica'), createReplicaCheck('full'), 150, 40, ONE_TO_NINE),
  stateMachine: createStatement(
    'a replica keeps its lemmas with random state machines',
    stateMachineCheck,
    150,
    50,
  ),
  client: createStatement(keepsLemmas('a client'), clientCheck, 40, 30),
  leaseClock: createStatement(keepsLemmas('the lease clock'), leaseClockCheck, 100, 60),
  lock: createStatement(keepsLemmas('a lock with leases'), lockCheck, 100, 40),
  keyValue: createStatement(keepsLemmas('the key-value machine'), keyValueCheck, 60, 40),
  raftRuns: createStatement(
    'Raft acts with large terms and commands as with small ones',
    raftRunsCheck,
    80,
    60,
    [3, 5],
  ),
  paxosRuns: createStatement(
    'Paxos keeps its requirements in random walks of five and seven acceptors',
    paxosRunsCheck,
    400,
    24,
    [5, 7],
  ),
  logRuns: createStatement(
    'the log keeps its requirements in long random walks of five and seven acceptors',
    createLogRunsCheck('full'),
    50,
    80,
    [5, 7],
  ),
  plainAcceptor: createStatement(keepsLemmas('a plain acceptor'), createLogAcceptorCheck('plain'), 50, 40),
  plainLeader: createStatement(
    keepsLemmas('a plain leader'),
    createLeaderCheck('plain'),
    200,
    50,
    ONE_TO_NINE,
  ),
  plainReplica: createStatement(
    keepsLemmas('a plain replica'),
    createReplicaCheck('plain'),
    60,
    30,
    ONE_TO_NINE,
  ),
  plainLogRuns: createStatement(
    'the plain log keeps its requirements in long random walks of five and seven acceptors',
    createLogRunsCheck('plain'),
    25,
    60,
    [5, 7],
  ),
};
