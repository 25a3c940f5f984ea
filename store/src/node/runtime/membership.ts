import type { ReplicaState } from '../../../../spec/multi-paxos/full/states.ts';
import { cachedChangesIn, effectiveChanges } from '../../../../spec/multi-paxos/reconfiguration.ts';
import type { NodeId } from '../contracts/interfaces.ts';
import { type ClusterActors, clusterActors } from './actors.ts';
import { type ClusterOptions, computeMembers, type Members } from './members.ts';

/** The part of a replica's state that determines the membership: the last applied slot and the decisions. */
type ReplicaLog = Pick<ReplicaState, 'applied' | 'decided'>;

/** Tracks a node's view of the membership, from its configuration and from the applied part of the log. */
export class Membership {
  /** The membership according to the log alone. */
  members: Members;
  private readonly options: ClusterOptions;

  constructor(options: ClusterOptions, log: ReplicaLog) {
    this.options = options;
    this.members = this.membersInLog(log);
  }

  /**
   * Recomputes `members` if a change has been applied or has come into force, which happens `changesAfter`
   * slots later. Returns whether `members` was recomputed.
   */
  update(log: ReplicaLog): boolean {
    // `since` is the slot of the last applied change, and `from` the first slot that its voters decide.
    const { since, inForce, from } = this.members;
    const lastChangeSlot =
      effectiveChanges(cachedChangesIn(log.decided)).findLast(({ slot }) => slot <= log.applied)?.slot ?? 0;
    if (lastChangeSlot === since && (inForce || log.applied + 1 < from)) return false;
    this.members = this.membersInLog(log);
    return true;
  }

  /**
   * The nodes to communicate with, each with its addresses, or null if the log does not have them. The
   * applied log may be behind, so this includes the nodes that only the configuration lists, unless the log
   * shows that they were removed.
   */
  get known(): Members['known'] {
    const others = (this.options.others ?? []).filter((node) => !this.isRemoved(node));
    return new Map([...others.map((node) => [node, null] as const), ...this.members.known]);
  }

  /** The actors of the known nodes and of this node. */
  get actors(): ClusterActors {
    const { id } = this.options;
    return clusterActors(id, [...new Set([id, ...this.known.keys()])]);
  }

  /**
   * How this node takes part: as a voter, whose acceptor counts towards quorums (`votes`), as a non-voter,
   * which only learns decisions (`listens`), or no longer (`removed`).
   */
  get participation(): 'votes' | 'listens' | 'removed' {
    const { id } = this.options;
    if (this.members.voters.includes(id)) return 'votes';
    return this.isRemoved(id) ? 'removed' : 'listens';
  }

  /** Returns whether a node was removed. Removal is permanent, because no name is used twice. */
  private isRemoved(id: NodeId): boolean {
    const { usedNames, nodes } = this.members;
    return usedNames.has(id) && !nodes.has(id);
  }

  private membersInLog({ applied, decided }: ReplicaLog): Members {
    return computeMembers(this.options, cachedChangesIn(decided), applied);
  }
}
