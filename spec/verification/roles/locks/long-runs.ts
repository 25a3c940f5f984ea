/** Scripts that take a node and a client through many leases, so that names, values and tokens become large. */

import type { LockCommand } from '../../../leases/locks/machine.ts';
import type { ScriptedRun } from '../scripted-run.ts';
import type { ClientDomain, ClientEvent, ClientHistory } from './client.ts';
import type { LocksMessage, LocksState } from './harness.ts';
import type { NodeEvent, NodeHistory } from './node.ts';

type NodeRun = ScriptedRun<LocksState, NodeHistory, NodeEvent, LocksMessage>;
type ClientRun = ScriptedRun<LocksState, ClientHistory, ClientEvent, LocksMessage>;

/**
 * How many leases back a delayed `end` or `release` command refers. If tokens wrapped around at one of these
 * distances, the node would mistake the old lease for the current lease.
 */
const LATE_END_DISTANCES = [1, 8, 10, 16, 64, 100, 256];

/**
 * Takes a node through `leaseCount` leases. Each lease is granted, survives delayed commands for earlier
 * leases and another client's attempt to acquire the lock, and then expires.
 */
export function playLeases(run: NodeRun, leaseCount: number, maxLeaseTicks: number): NodeRun {
  const apply = (command: LockCommand): void => {
    const { applied, now } = run.current.history;
    run.take({ type: 'apply', command, applied, now });
  };
  let now = 0;
  for (let token = 1; token <= leaseCount; token++) {
    const lasts = 1 + (token % maxLeaseTicks);
    const { applied } = run.current.history;
    run.take({ type: 'apply', command: { op: 'acquire', by: `c1.${token}`, lasts }, applied, now });
    for (const distance of LATE_END_DISTANCES.filter((candidate) => candidate < token)) {
      apply({ op: 'end', number: token - distance, passed: maxLeaseTicks });
      apply({ op: 'release', by: `c1.${token - distance}` });
    }
    apply({ op: 'acquire', by: `c2.${token}`, lasts });
    now += lasts;
    run.probe([{ type: 'look-at-clock', now: now - 1 }]);
    run.take({ type: 'look-at-clock', now });
    const end: LockCommand = { op: 'end', number: token, passed: lasts };
    run.take({ type: 'apply', command: end, applied: run.current.history.applied, now });
  }
  return run;
}

/** What follows each request: the lease is granted and then released or renewed, or the lease is refused. */
export const CLIENT_PATTERNS = ['release', 'renew', 'refuse'] as const;
export type ClientPattern = (typeof CLIENT_PATTERNS)[number];

/**
 * Takes a client through all of its requests. While the client waits for a reply, the script also tries a
 * stale grant for each earlier request.
 */
export function playRequests(run: ClientRun, { requests }: ClientDomain, pattern: ClientPattern): ClientRun {
  for (let index = 0; index < requests; index++) {
    const now = 2 * index;
    run.take({ type: pattern === 'renew' && index > 0 ? 'renew' : 'ask', now });
    const names = run.current.history.requests.map(({ name }) => name);
    const name = names.pop() ?? '';
    run.probe(names.map((earlier, position) => ({ type: 'reply', name: earlier, token: position + 1, now })));
    run.take({ type: 'reply', name, token: pattern === 'refuse' ? null : index + 1, now });
    if (pattern === 'release') run.take({ type: 'release', now: now + 1 });
  }
  return run;
}
