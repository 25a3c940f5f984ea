import { compareBallots } from '../../../../spec/ballot.ts';
import { entriesAfter } from '../../../../spec/multi-paxos/entry.ts';
import type { LogMessage } from '../../../../spec/multi-paxos/message.ts';
import type { NodeId } from '../contracts/interfaces.ts';
import { nodeOf } from './actors.ts';
import type { FlowControl } from './flow-control.ts';
import type { Membership } from './membership.ts';
import type { MessageRouter } from './message-router.ts';
import type { ReplicaDriver } from './replica-driver.ts';
import type { HostedRoles } from './roles.ts';

interface LivenessParts {
  readonly flow: FlowControl;
  readonly roles: HostedRoles;
  readonly router: MessageRouter;
  readonly membership: Membership;
  readonly replicaDriver: ReplicaDriver;
}

/** Tells the timers whether something that is overdue has failed, or is only slow. Safety depends on none of this. */
export class Liveness {
  private readonly parts: LivenessParts;

  constructor(parts: LivenessParts) {
    this.parts = parts;
  }

  /** Whether this node's leader role leads, but hears from no majority. */
  get isLeaderCutOff(): boolean {
    return this.parts.roles.leader.state.phase === 'lead' && !this.doesMajorityRun;
  }

  private get doesMajorityRun(): boolean {
    return this.holdsForMajority((id) => this.parts.flow.isInReach(id));
  }

  /** Whether this node is applying a long batch, or some node handles or transfers much data. */
  get isClusterSlow(): boolean {
    const { flow, router, replicaDriver } = this.parts;
    return replicaDriver.isApplying || router.actors.nodes.some((id) => flow.isSlow(id));
  }

  /** Whether a heartbeat, or a promise of the election in progress, may be waiting behind much data. */
  get isElectionPremature(): boolean {
    const { flow, roles, router } = this.parts;
    const { self, nodes } = router.actors;
    if (roles.leader.state.phase === 'prepare') return nodes.some((id) => id !== self && flow.isSlow(id));
    const { candidate } = this;
    if (candidate !== null && flow.isSlow(candidate)) return true;
    return router.leader !== null && router.leader !== self && flow.isBusy(router.leader);
  }

  /** The other node whose heartbeats this node is waiting for. */
  get awaitedLeader(): NodeId | null {
    const { roles, router } = this.parts;
    return roles.leader.state.phase === 'idle' ? (this.candidate ?? router.leader) : null;
  }

  /** The other node that has this node's promise, but has not yet sent a heartbeat in that ballot. */
  private get candidate(): NodeId | null {
    const { roles, router } = this.parts;
    const { promised } = roles.acceptor.state;
    const isNewBallot = promised && compareBallots(promised, roles.leader.state.following) > 0;
    const node = isNewBallot ? nodeOf(promised.proposer) : null;
    return node === router.actors.self ? null : node;
  }

  /** Returns whether a majority would have responded by now to the leader's requests of that time. */
  isResponseOverdue(sentAt: number): boolean {
    const { flow, replicaDriver } = this.parts;
    const { self } = this.parts.router.actors;
    const isOverdue = (id: NodeId) => flow.hasAnswered(id, sentAt) && (id === self || !flow.isBusy(id));
    return !replicaDriver.isApplying && this.holdsForMajority(isOverdue);
  }

  /** Returns whether a client's request or read may be lost, so that it should be sent again. */
  mayBeLost(message: LogMessage, sentAt: number): boolean {
    const { flow, roles, router, replicaDriver } = this.parts;
    if (router.leader === null || roles.replica.holdsMessageTo(message.from)) return false;
    if (message.type === 'request' ? this.isProposed(message.value) : replicaDriver.isApplying) return false;
    return router.leader === router.actors.self
      ? this.holdsForMajority((id) => flow.hasAnswered(id, sentAt))
      : flow.hasAnswered(router.leader, sentAt);
  }

  /** Returns whether the current leader has proposed a command, which that leader then repeats itself. */
  private isProposed(command: string): boolean {
    const { acceptor, replica } = this.parts.roles;
    const { accepted, promised } = acceptor.state;
    return entriesAfter(accepted, replica.state.applied).some(
      ({ ballot, value }) => value === command && compareBallots(ballot, promised) === 0,
    );
  }

  private holdsForMajority(holds: (id: NodeId) => boolean): boolean {
    const { voters } = this.parts.membership.members;
    return 2 * voters.filter(holds).length > voters.length;
  }
}
