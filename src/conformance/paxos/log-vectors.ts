/**
 * Generates the test vectors of `synod vectors multi-paxos` (see docs/vectors.md). Each vector is what one of Synod's
 * actors does in a random walk of the check, so the vectors have the same faults, and only inputs that are possible.
 */
import type { LogMessage } from '../../../spec/multi-paxos/message.ts';
import { Feature, HelloResponse, PROTOCOL_VERSION } from '../programs/protocol.ts';
import type { LogVector } from './vectors/log-format.ts';
import type { ProbedProgram } from './walks/features.ts';
import { NumberedRun } from './walks/numbered-run.ts';
import type { Players } from './walks/players.ts';
import { type Recorder, startRecorder } from './walks/recorders.ts';

interface Sample {
  readonly runs: number;
  readonly features: readonly Feature[];
  readonly roles: readonly string[];
}

/** Plain Multi-Paxos, and each feature that can be added to it, with the roles that the feature changes. */
const SAMPLES: Readonly<Record<string, Sample>> = {
  plain: { runs: 100, features: [], roles: ['acceptor', 'leader', 'replica'] },
  nacks: { runs: 40, features: ['nacks'], roles: ['leader'] },
  reads: { runs: 40, features: ['reads'], roles: ['acceptor', 'leader', 'replica'] },
  snapshots: { runs: 110, features: ['snapshots'], roles: ['acceptor', 'leader', 'replica'] },
  election: { runs: 70, features: ['heartbeats', 'resends'], roles: ['leader'] },
  // Catch-up is part of plain Multi-Paxos, but released runners know these files by name.
  'catch-up': { runs: 20, features: [], roles: ['replica'] },
};
const PLAIN_FEATURES: readonly Feature[] = ['replies', 'catch-up'];
const ACCEPTOR_COUNTS = [3, 4, 5, 3, 1, 7];
const HELLO = HelloResponse.parse({ id: 0, protocol: PROTOCOL_VERSION, kind: 'stateful', restart: true });

/** Returns the vectors of each feature and role, by names such as `plain-leader`. */
export function generateLogVectors(): Map<string, LogVector[]> {
  return new Map(
    Object.entries(SAMPLES).flatMap(([name, { runs, features, roles }], index) => {
      const recorded = Array.from({ length: runs }, (_, number) => recordRun(features, index + 1, number));
      return roles.map((role) => [`${name}-${role}`, recorded.flatMap((run) => pickLongest(run, role))]);
    }),
  );
}

/** Both replicas are kept, because the one that falls behind takes few steps. */
const pickLongest = (vectors: readonly LogVector[], role: string) =>
  vectors
    .filter(({ self, steps }) => self.role.endsWith(role) && steps.length > 0)
    .sort((a, b) => b.steps.length - a.steps.length)
    .slice(0, role === 'replica' ? 2 : 1);

function recordRun(features: readonly Feature[], seed: number, number: number): LogVector[] {
  const recorders = new Map<string, Recorder>();
  const players: Players = {
    beginRun() {},
    createPlayer: (_command, self) => recorders.set(self.id, startRecorder(self)).get(self.id)!.take,
    withholds: (message, recipient) => !!recorders.get(recipient)?.isAmbiguous(message as LogMessage),
  };
  const lacks = Feature.options.filter((each) => ![...PLAIN_FEATURES, ...features].includes(each));
  const program = { command: '', hello: HELLO, lacks, failsOn: lacks, warnings: [] };
  // Half of an even number of acceptors can confirm a read, but a correct leader may wait for a majority.
  const counts = ACCEPTOR_COUNTS.filter((count) => !features.includes('reads') || count % 2 === 1);
  new NumberedRun(seed, number, {
    isLog: true,
    fixed: { acceptors: counts[number % counts.length]! },
    learners: 2,
    hasElection: features.includes('heartbeats'),
    hasChangesAfter: false,
    properties: [],
    assignPrograms: ({ selves }) =>
      new Map(selves.map(({ id, role }) => [id, { ...program, role } as ProbedProgram])),
  }).playWithoutRecovery(players);
  return [...recorders.values()].map(({ vector }) => vector);
}
