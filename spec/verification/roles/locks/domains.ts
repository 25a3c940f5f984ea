/**
 * The bounds within which every step of a node and of a client is checked against its lemmas.
 *
 * Together, the lemmas imply that at most one client relies on the lock. A node applies a lease only after
 * the client has sent its request. The lock then keeps that client's value until the client releases the
 * lock, or until the whole duration has passed on the clock of a node. The client stops relying on the lock
 * before either happens.
 */

import { believesItHoldsLock, type LockRules, lockRules } from '../../../leases/locks/roles.ts';
import { buildLocks, LocksConfiguration, locks } from '../../../leases/locks/system.ts';
import { checkEach, type LemmaCheckResult } from '../open-actor.ts';
import { ScriptedRun } from '../scripted-run.ts';
import { type ClientDomain, openClient } from './client.ts';
import { CLIENT_PATTERNS, playLeases, playRequests } from './long-runs.ts';
import { type NodeDomain, openNode } from './node.ts';

/** The longest lease that the system `locks` accepts, in ticks. */
const MAX_LEASE_TICKS = 99;

const ALL_LEASE_DURATIONS = Array.from({ length: MAX_LEASE_TICKS }, (_, index) => index + 1);

/** The number of leases of a node, and of requests of a client, in a long run. */
const LONG_RUN_LEASES = 260;

/** The domains in which one log mixes leases of different durations. */
const mixedNodeDomains: readonly NodeDomain[] = [
  { entries: 4, leases: [3, 8] },
  { entries: 3, leases: [1, MAX_LEASE_TICKS] },
];

const nodeDomains: readonly NodeDomain[] = [
  ...mixedNodeDomains,
  ...ALL_LEASE_DURATIONS.map((lease) => ({ entries: 2, leases: [lease], values: ['c1.1'] })),
];

const clientDomains: readonly ClientDomain[] = [
  { lease: 6, requests: 4 },
  ...ALL_LEASE_DURATIONS.map((lease) => ({ lease, requests: 2 })),
];

// These three texts describe the bounds in the report of the default suite.
export const NODE_BOUNDS = mixedNodeDomains
  .map(({ entries, leases }) => `logs of ${entries} commands with leases of ${leases.join(' and ')} ticks`)
  .concat(`logs of 2 commands of one client with each lease from 1 to ${MAX_LEASE_TICKS} ticks`)
  .join('; ');

export const CLIENT_BOUNDS = `2 requests with each lease from 1 to ${MAX_LEASE_TICKS} ticks; 4 requests with a lease of 6 ticks`;

export const LONG_RUN_BOUNDS = `${LONG_RUN_LEASES} leases of a node; ${LONG_RUN_LEASES} requests of a client, all released, all renewed or all refused`;

/** Returns the nodes to check, one for each domain. */
export function openNodes(rules: LockRules = lockRules): ReturnType<typeof openNode>[] {
  return nodeDomains.map((domain) => openNode(locks({}, rules), domain));
}

function openClientIn(domain: ClientDomain, rules: LockRules): ReturnType<typeof openClient> {
  const { lease, requests } = domain;
  const system = buildLocks(
    { ...LocksConfiguration.parse({ lease }), attempts: [requests, requests] },
    rules,
  );
  return openClient(system, (state, now) => believesItHoldsLock(state, now, rules.holdFor(lease)), domain);
}

/** Returns the clients to check, one for each domain. */
export function openClients(rules: LockRules = lockRules): ReturnType<typeof openClient>[] {
  return clientDomains.map((domain) => openClientIn(domain, rules));
}

/** Takes a node through one long run, and a client through one long run for each pattern. */
export function runManyLeases(rules: LockRules = lockRules): LemmaCheckResult {
  // The script supplies the entries and the leases, so the node's domain is empty.
  const node = openNode(locks({}, rules), { entries: 0, leases: [] });
  const domain: ClientDomain = { lease: 6, requests: LONG_RUN_LEASES };
  const client = openClientIn(domain, rules);
  return checkEach(['node', ...CLIENT_PATTERNS] as const, (script) =>
    script === 'node'
      ? playLeases(new ScriptedRun(node), LONG_RUN_LEASES, MAX_LEASE_TICKS)
      : playRequests(new ScriptedRun(client), domain, script),
  );
}
