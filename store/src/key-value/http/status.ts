import type { NodeId } from '../../node/contracts/interfaces.ts';
import { PROTOCOL } from '../../node/contracts/node-protocol.ts';
import type { TcpTransport } from '../../node/net/transport.ts';
import { initialNodesOf, type NodeConfig } from '../node/config.ts';
import type { Runtime, RuntimeStatus } from '../node/runtime.ts';
import type { ClientServer } from '../resp/server.ts';

/** The parts of a node that its HTTP server uses. */
export interface NodeParts {
  readonly runtime: Runtime;
  readonly transport: TcpTransport;
  readonly clients: ClientServer;
  readonly config: NodeConfig;
  readonly listWarnings: () => string[];
}

/** Collects the body of the response to `/status`, which operators and `synod status` read. */
export function collectNodeStatus({ runtime, transport, clients, config, listWarnings }: NodeParts) {
  const connected = runtime.selectEchoing(transport.connectedPeers());
  const status = { cluster: config.cluster, ...runtime.status(), connected };
  return {
    ...status,
    pid: process.pid,
    serving: isServing(status),
    /** The version of the peer protocol that this node speaks. */
    protocol: PROTOCOL,
    /** The initial nodes. Two nodes connect only if they agree on this list and on `changesAfter`. */
    first: initialNodesOf(config),
    /** The names of all nodes that have ever been members. */
    usedNames: [...runtime.members.usedNames],
    /** The number of slots after which a membership change is in force. */
    changesAfter: config.settings.changesAfter,
    /** The size of the store above which the node refuses commands that add data. */
    maxBytes: runtime.limits.storeBytes,
    /** Whether backups and restores need TLS. */
    encryptsBackups: Boolean(config.tls.peers),
    refusals: runtime.refusals(),
    /** What an operator should repair before it stops the node, such as a certificate that expires. */
    warnings: listWarnings(),
    messages: transport.counts,
    clients: { open: clients.openConnections, ...clients.counts },
  };
}
export type NodeStatus = ReturnType<typeof collectNodeStatus>;

/** The part of a node's status that shows whether the node can reach a leader and a majority. */
type Connectivity = Pick<RuntimeStatus, 'id' | 'leader' | 'members'> & {
  readonly connected: readonly NodeId[];
};

/**
 * Returns the voters (the nodes that count towards quorums) that a node can reach: itself if it votes, and
 * the voters to which it is connected.
 */
export function reachableVoters({ id, members, connected }: Connectivity): NodeId[] {
  return members.voters.filter((voter) => voter === id || connected.includes(voter));
}

/**
 * Returns whether a node can execute commands, which requires a known leader and a reachable majority.
 * Knowing a leader is not enough, because a follower does not notice that its leader has failed until the
 * election timeout.
 */
export function isServing(status: Connectivity): boolean {
  return status.leader !== null && 2 * reachableVoters(status).length > status.members.voters.length;
}
