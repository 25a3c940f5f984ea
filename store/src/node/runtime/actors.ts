/**
 * Maps between nodes and the actors that they host. Node n2 hosts the acceptor a2, the leader p2, the replica
 * r2, and the clients of the log c2-w0, c2-w1, ... (for writes) and c2-r0, c2-r1, ... (for reads).
 *
 * A client of the log is not a user. It is an actor (spec/multi-paxos/full/client.ts) through which a node sends
 * the requests of many users to the leader.
 */
import type { ActorId } from '../../../../spec/ballot.ts';
import type { LogMessage } from '../../../../spec/multi-paxos/message.ts';
import { majorities } from '../../../../spec/quorum.ts';
import type { NodeId } from '../contracts/interfaces.ts';

/** The first letter of an actor's id: `a` for the acceptor, `p` for the leader, `r` for the replica. */
type RolePrefix = 'a' | 'p' | 'r';

/** Returns the id of the acceptor, the leader or the replica that a node hosts. */
export function actorOf(prefix: RolePrefix, node: NodeId): ActorId {
  return `${prefix}${node.slice(1)}`;
}

/** Returns the id of a client of the log that a node hosts, such as c2-w0 for node n2 and the name w0. */
export function clientOf(node: NodeId, name: string): ActorId {
  return `c${node.slice(1)}-${name}`;
}

export const isReadingClient = (client: ActorId): boolean => /-r\d+$/.test(client);

/** Returns the node that hosts an actor, or null if the id does not follow the naming scheme above. */
export function nodeOf(actor: ActorId): NodeId | null {
  // The first group captures the node's digits in the id of a role, and the second in the id of a client.
  const [, roleDigits, digits = roleDigits] =
    /^(?:[apr]([1-9]\d{0,5})|c([1-9]\d{0,5})-\w+)$/.exec(actor) ?? [];
  return digits === undefined ? null : `n${digits}`;
}

/** The nodes of a cluster, their actors by role, and the majorities of their acceptors. */
export type ClusterActors = Readonly<ReturnType<typeof clusterActors>>;

/** Lists the actors that `nodes` host. `self` is the local node. */
export function clusterActors(self: NodeId, nodes: readonly NodeId[]) {
  const acceptors = nodes.map((node) => actorOf('a', node)).sort();
  const leaders = nodes.map((node) => actorOf('p', node)).sort();
  const replicas = nodes.map((node) => actorOf('r', node)).sort();
  return { self, nodes, acceptors, leaders, replicas, quorums: majorities(acceptors) };
}

/** Returns the nodes that host the recipients of a message. */
export function recipientNodes({ to }: LogMessage): Set<NodeId> {
  return new Set(to.map(nodeOf).filter((node) => node !== null));
}
