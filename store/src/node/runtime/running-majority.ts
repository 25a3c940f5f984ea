/**
 * Voters of which no majority runs decide nothing, not even a change that would undo the mistake. A change to such
 * voters is refused instead of delayed, because a mistaken change would otherwise be made when the missing node returns.
 */
import type { NodeId } from '../contracts/interfaces.ts';

/** A node that has just started gets this long to connect before a change is refused because of that node. */
export const CONNECT_GRACE_MS = 1000;

/** A node, and the peers to which it is connected in both directions. */
interface Connections {
  readonly id: NodeId;
  readonly connected: readonly NodeId[];
}

/** Returns no nodes if a majority of the voters is ready, and otherwise all voters that are not ready. */
export function listMissingForMajority(
  voters: readonly NodeId[],
  isReady: (voter: NodeId) => boolean,
): NodeId[] {
  const missing = voters.filter((voter) => !isReady(voter));
  return 2 * missing.length < voters.length ? [] : missing;
}

/**
 * Returns the reason to refuse a change to these voters, or null if the node reaches a majority of them.
 *
 * @param knownToRun the nodes that it would not help to start
 */
export function findMajorityRefusal(
  voters: readonly NodeId[],
  { id, connected }: Connections,
  knownToRun: readonly NodeId[] = [],
): string | null {
  const unreachable = listMissingForMajority(voters, (voter) => voter === id || connected.includes(voter));
  if (unreachable.length === 0) return null;
  const peer = unreachable.find((voter) => knownToRun.includes(voter));
  const advice = peer
    ? `${peer} runs, but the link between ${id} and ${peer} does not work in both directions, so first check the peer address that each has for the other, and the network`
    : 'first start or replace the nodes that are down, or correct their addresses';
  return `the change would stop the cluster, because ${id} cannot reach ${unreachable.join(', ')}: ${advice}`;
}
