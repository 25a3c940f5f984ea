/** A thread of a `WalkPool` for Multi-Paxos servers. */
import { serveWalkPool } from '../servers/walk-pool.ts';
import { walkCluster } from './walks.ts';

await serveWalkPool(walkCluster);
