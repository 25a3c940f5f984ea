/** A thread of a `WalkPool`. */
import { walkCluster } from '../log-servers/walks.ts';
import { walkServers } from '../raft/walks.ts';
import { serveWalkPool } from './walk-pool.ts';

await serveWalkPool({ raft: walkServers, 'multi-paxos': walkCluster });
