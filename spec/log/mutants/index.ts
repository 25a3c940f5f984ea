import { election } from './election.ts';
import { leading } from './leading.ts';
import type { LogMutant } from './mutant.ts';
import { phases } from './phases.ts';
import { reads } from './reads.ts';
import { reconfiguration } from './reconfiguration.ts';
import { snapshots } from './snapshots.ts';

export { type LogMutant, logMutated } from './mutant.ts';

/** Multi-Paxos with one rule broken, each after a common bug. */
export const logMutants: readonly LogMutant[] = [
  ...phases,
  ...reads,
  ...snapshots,
  ...leading,
  ...election,
  ...reconfiguration,
];
