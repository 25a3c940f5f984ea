/** A thread of a `WalkPool`. */
import { serveWalkPool } from '../programs/walk-pool.ts';
import { walkServers } from './walks.ts';

await serveWalkPool(walkServers);
