/**
 * Decides which commands a cluster of mixed versions can execute, and which versions may still take part.
 * "Protocol n" means version n of the protocol between nodes. A version may add commands, which older nodes
 * cannot execute. `COMMAND_PROTOCOL` is the latest version that has done so.
 *
 * Until the replicated log records a protocol version, the cluster's version is derived from the version that
 * each member spoke last. When every member speaks protocol 4 and a client uses a command of protocol 3 or
 * later, the log records protocol 4. From then on no peer can lower the version, as with etcd's cluster
 * version.
 */

import type { NodeId } from '../../node/contracts/interfaces.ts';
import { COMMAND_PROTOCOL, FIRST_PROTOCOL } from '../../node/contracts/node-protocol.ts';
import type { Membership } from '../../node/runtime/membership.ts';
import { getRequiredProtocol, type StoreCommand } from '../machine/commands.ts';
import { recordedProtocolOf, requiredProtocolOf, type StoreState } from '../machine/state.ts';
import type { StoreBatcher } from './request-failure.ts';

/** The last protocol that the log cannot record, because its nodes lack the `require-protocol` command. */
const LAST_UNRECORDED_PROTOCOL = 3;

/** A member that keeps the cluster from using the latest commands. */
export interface OutdatedMember {
  readonly id: NodeId;
  /** The protocol that the member spoke last; null if it has never connected. */
  readonly protocol: number | null;
}

/** The parts of a node that `ClusterVersion` uses. */
interface VersionParts {
  readonly id: NodeId;
  readonly batcher: Pick<StoreBatcher, 'executeUrgently'>;
  /** Returns the current state of the local replica's store. */
  readonly state: () => StoreState;
  readonly membership: Pick<Membership, 'members' | 'known'>;
  /** Returns the protocol that a peer spoke last, or undefined if the peer has never connected. */
  readonly protocolOf: (peer: NodeId) => number | undefined;
}

export class ClusterVersion {
  private readonly parts: VersionParts;
  /**
   * Whether a client of this node has used a command of protocol 3 or later, which rules out a downgrade to a
   * release without that command.
   */
  private hasUsedNewCommand = false;
  /** Whether this node has proposed a `require-protocol` command that has no result yet. */
  private isProposing = false;
  /**
   * The cluster's version: the latest protocol whose commands the cluster executes. Every request reads this
   * value, so `tick` caches it.
   */
  level: number;

  constructor(parts: VersionParts) {
    this.parts = parts;
    this.level = this.computeLevel();
  }

  /**
   * The earliest protocol with which a peer may take part. It follows `level` up to protocol 3, and rises
   * further only once the log has recorded a later protocol.
   */
  get minProtocol(): number {
    return Math.max(recordedProtocolOf(this.parts.state()), Math.min(this.level, LAST_UNRECORDED_PROTOCOL));
  }

  /**
   * The other members that last spoke an older protocol, and the voters (nodes whose acceptors count towards
   * quorums) that have never connected. A non-voter that has never connected does not count: its connection
   * is refused if it turns out to be too old.
   */
  get outdatedMembers(): OutdatedMember[] {
    const { id: self, membership, protocolOf } = this.parts;
    // `nodes` are the current members, and `usedNames` all nodes that have ever been members.
    const { nodes, usedNames, voters, inForce } = membership.members;
    // A node that is being removed votes until the change is in force.
    const hasLeft = (id: NodeId) => inForce && usedNames.has(id) && !nodes.has(id);
    // Nodes that only the configuration lists count too, since the local log may be behind.
    return [...membership.known.keys()]
      .filter((id) => id !== self && !hasLeft(id))
      .map((id) => ({ id, protocol: protocolOf(id) ?? null }))
      .filter(({ id, protocol }) => (protocol === null ? voters.includes(id) : protocol < COMMAND_PROTOCOL));
  }

  /** Remembers whether any of a client's commands needs protocol 3 or later. */
  noteCommands(commands: readonly StoreCommand[]): void {
    this.hasUsedNewCommand ||= commands.some(
      (command) => getRequiredProtocol(command) >= LAST_UNRECORDED_PROTOCOL,
    );
  }

  /**
   * Updates `level`, and proposes to record the current protocol in the log once all members speak that
   * protocol and commands of protocol 3 or later are in use: a client of this node has sent one, or this node
   * leads and the store's state shows the effect of one.
   */
  tick(isLeader: boolean): void {
    this.level = this.computeLevel();
    const state = this.parts.state();
    if (this.isProposing || recordedProtocolOf(state) === COMMAND_PROTOCOL) return;
    const isInUse = this.hasUsedNewCommand || (isLeader && requiredProtocolOf(state) > FIRST_PROTOCOL);
    if (!isInUse || this.level < COMMAND_PROTOCOL) return;
    this.isProposing = true;
    this.parts.batcher.executeUrgently({ op: 'require-protocol', protocol: COMMAND_PROTOCOL }, () => {
      this.isProposing = false;
    });
  }

  private computeLevel(): number {
    // The level never falls below the oldest protocol whose nodes understand the store's current state.
    const required = requiredProtocolOf(this.parts.state());
    if (required === COMMAND_PROTOCOL) return required;
    const protocols = this.outdatedMembers.map(({ protocol }) => protocol ?? FIRST_PROTOCOL);
    return Math.max(required, Math.min(COMMAND_PROTOCOL, ...protocols));
  }
}
