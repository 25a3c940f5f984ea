/** A thread of a `WalkPool`. */
import { parentPort, workerData } from 'node:worker_threads';
import type { WalkJob, WalkMessage } from './walk-pool.ts';
import { walkServers } from './walks.ts';

const { scenario, programs, options } = workerData as WalkJob;
const { index: firstWalk, of } = options.shard;
const post = (message: WalkMessage) => parentPort?.postMessage(message);
const stopping = new AbortController();
parentPort?.once('message', () => stopping.abort());

const { report } = await walkServers(
  scenario,
  programs,
  { ...options, shard: { index: firstWalk % of, of }, signal: stopping.signal },
  {
    firstWalk,
    // Stopping also skips the shrinking, which the main thread does.
    onWalk: (walk, hasFound) => (hasFound ? stopping.abort() : post(walk)),
  },
);
if (report.counterexample)
  post({ walk: firstWalk + (report.walked - 1) * of, facts: report.counterexample.facts });
parentPort?.close();
