/**
 * The bounds within which every step of a node and of a client is checked.
 *
 * The lemmas imply that at most one client relies on the lock. A node applies a lease after the client has sent
 * its request. The lock stays with that client's value until the client releases the lock, or until the whole
 * duration has passed on the clock of a node. The client has stopped relying on the lock before either happens.
 */
import { holds, type LockRules, lockRules } from '../roles.ts';
import { locks } from '../system.ts';
import { type ClientDomain, openClient } from './client.ts';
import { type NodeDomain, openNode } from './node.ts';

/** The longest lease that the system `locks` accepts, in ticks. */
const MAX_LEASE_TICKS = 99;

const nodeDomains: readonly NodeDomain[] = [
  { entries: 4, leases: [3, 8] },
  { entries: 3, leases: [1, MAX_LEASE_TICKS] },
];

const clientDomains: readonly ClientDomain[] = [
  { lease: 6, requests: 4 },
  ...Array.from({ length: MAX_LEASE_TICKS }, (_, index) => ({ lease: index + 1, requests: 2 })),
];

export const NODE_BOUNDS = nodeDomains
  .map(({ entries, leases }) => `logs of ${entries} commands with leases of ${leases.join(' and ')} ticks`)
  .join('; ');

export const CLIENT_BOUNDS = `2 requests with each lease from 1 to ${MAX_LEASE_TICKS} ticks; 4 requests with a lease of 6 ticks`;

export function openNodes(rules: LockRules = lockRules): ReturnType<typeof openNode>[] {
  return nodeDomains.map((domain) => openNode(locks({}, rules), domain));
}

export function openClients(rules: LockRules = lockRules): ReturnType<typeof openClient>[] {
  return clientDomains.map((domain) => {
    const { lease, requests } = domain;
    const system = locks({ lease, attempts: [requests, requests] }, rules);
    return openClient(system, (state, now) => holds(state, now, rules.holdFor(lease)), domain);
  });
}
