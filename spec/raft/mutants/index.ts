import { elections } from './elections.ts';
import { membership } from './membership.ts';
import type { RaftMutant } from './mutant.ts';
import { preVotes } from './pre-vote.ts';
import { reads } from './reads.ts';
import { replication } from './replication.ts';
import { snapshots } from './snapshots.ts';

export { type RaftMutant, raftDemonstration, raftMutated } from './mutant.ts';

/** Raft with one rule broken, each after a known bug. */
export const raftMutants: readonly RaftMutant[] = [
  ...elections,
  ...replication,
  ...membership,
  ...snapshots,
  ...preVotes,
  ...reads,
];
