import { WELL_BEHAVED } from '../programs/well-behaved.ts';
import { FRESH_READS } from '../servers/reads.ts';
import { RECOVERS } from '../servers/recovery.ts';
import { createCluster } from './cluster.ts';
import { createServerProperties } from './properties.ts';

/** The properties of Raft servers that a user can select or skip. Their names do not depend on the cluster. */
export const RAFT_PROPERTIES = [
  WELL_BEHAVED,
  ...createServerProperties(createCluster([], [])),
  FRESH_READS,
  RECOVERS,
].map(({ name, kind }) => ({ name, kind }));
