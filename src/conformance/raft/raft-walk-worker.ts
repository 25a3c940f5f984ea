/** A thread of a `WalkPool` for Raft servers. */
import { serveWalkPool } from '../servers/walk-pool.ts';
import { walkServers } from './walks.ts';

await serveWalkPool(walkServers);
