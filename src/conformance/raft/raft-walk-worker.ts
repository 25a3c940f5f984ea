/** A thread of a `WalkPool` for Raft servers. */
import { serveWalkPool } from '../servers/walk-pool.ts';
import { walkWithinBounds } from './bounded-walks.ts';
import type { ServerScenario } from './scenarios.ts';
import { walkServers } from './walks.ts';

await serveWalkPool((scenario: ServerScenario, ...rest) =>
  (scenario.isUnbounded ? walkServers : walkWithinBounds)(scenario, ...rest),
);
