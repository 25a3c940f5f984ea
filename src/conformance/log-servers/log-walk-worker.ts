/** A thread of a `WalkPool`. */
import { serveWalkPool } from '../programs/walk-pool.ts';
import { walkCluster } from './walks.ts';

await serveWalkPool(walkCluster);
