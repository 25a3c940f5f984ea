/** Instantiates the acceptor, the leader and the replica of the specification (spec/multi-paxos/) for one node. */

import { entriesAfter } from '../../../../spec/multi-paxos/entry.ts';
import { logAcceptor } from '../../../../spec/multi-paxos/full/acceptor.ts';
import { leader } from '../../../../spec/multi-paxos/full/leader.ts';
import { replicaOf } from '../../../../spec/multi-paxos/full/replica.ts';
import type {
  LeaderContext,
  LeaderEvent,
  LeaderState,
  LogAcceptorContext,
  LogAcceptorState,
  ReplicaContext,
  ReplicaEvent,
  ReplicaState,
} from '../../../../spec/multi-paxos/full/states.ts';
import type { LogMessage, LogReceive } from '../../../../spec/multi-paxos/message.ts';
import type { LogRoles } from '../../../../spec/multi-paxos/model/multi-paxos.ts';
import type { StoredMachine } from '../contracts/stored-machine.ts';
import type { DurableState } from '../storage/rows.ts';
import { actorOf, type ClusterActors, clusterActors, isReadingClient } from './actors.ts';
import { HostedRole } from './hosted-role.ts';
import type { ClusterOptions } from './members.ts';
import type { RoleTransitionListener } from './observe.ts';
import { MAX_ELECTION_BACKOFFS } from './settings.ts';
import type { UserMachine } from './user-machine.ts';

/** The roles that a node runs. A mutant replaces some of them. */
export interface NodeRoles extends Omit<LogRoles, 'client'> {
  /** The replicated state machine. */
  readonly machine: StoredMachine;
  /** Set if the state machine runs a user's code. */
  readonly userMachine?: UserMachine;
}

/** Returns the roles of the specification for a state machine. */
export function rolesFor<State>(ownMachine: StoredMachine<State>): NodeRoles {
  // The runtime never looks into a state.
  const machine = ownMachine as unknown as StoredMachine;
  return { acceptor: logAcceptor, leader, replica: replicaOf(machine), machine };
}

export type HostedAcceptor = HostedRole<LogAcceptorContext, LogAcceptorState, LogReceive>;
export type HostedLeader = HostedRole<LeaderContext, LeaderState, LeaderEvent>;
export type HostedReplica = HostedRole<ReplicaContext, ReplicaState, ReplicaEvent>;

/** The roles of one node, each with its state. */
export class HostedRoles {
  readonly acceptor: HostedAcceptor;
  readonly leader: HostedLeader;
  readonly replica: HostedReplica;
  private readonly options: ClusterOptions;

  /** @param stored the durable states of the roles, or null at the node's first start */
  constructor(
    roles: NodeRoles,
    options: ClusterOptions,
    actors: ClusterActors,
    stored: DurableState | null,
    observe: RoleTransitionListener,
  ) {
    const { acceptor, leader, replica } = roles;
    const contexts = createContexts(options, actors);
    const restore = <S>({ initial }: { initial: S }, durable?: Partial<S>) => ({ ...initial, ...durable });
    this.options = options;
    this.acceptor = new HostedRole(acceptor, contexts.acceptor, restore(acceptor, stored?.acceptor), observe);
    this.leader = new HostedRole(leader, contexts.leader, restore(leader, stored?.leader), observe);
    const replicaState = restore(replica, stored?.replica);
    this.replica = new HostedRole(
      replica,
      contexts.replica,
      replicaState,
      observe,
      // A user's code may change between two starts, and the node can notice a different outcome of a command only if
      // it has stored the first outcome.
      (message) => needsSync(message) || (roles.userMachine !== undefined && isReplyToCommand(message)),
    );
  }

  get all() {
    return [this.acceptor, this.leader, this.replica];
  }

  /** Rebuilds the roles' contexts after a membership change. */
  updateMembers(actors: ClusterActors): void {
    const contexts = createContexts(this.options, actors);
    this.acceptor.context = contexts.acceptor;
    this.leader.context = contexts.leader;
    this.replica.context = contexts.replica;
  }

  /**
   * Returns whether a message must be dropped because the roles already hold `maxBytes` for slots that the
   * replica has not applied. These values pile up while the replica catches up. The next slot always has
   * room, so the log keeps advancing, and whatever is dropped is sent again or fetched later.
   */
  hasNoRoomFor(message: LogMessage, maxBytes: number): boolean {
    const { applied, decided, votes } = this.replica.state;
    if (!('slot' in message) || message.slot <= applied + 1) return false;
    // The replica's announcement to the leader role frees memory.
    if (message.from === this.replica.id && message.type === 'decision') return false;
    const entries =
      message.type === 'accept'
        ? entriesAfter(this.acceptor.state.accepted, applied)
        : [...votes.map(({ proposal }) => proposal), ...entriesAfter(decided, applied)];
    return entries.reduce((sum, { value }) => sum + value.length, 0) >= maxBytes;
  }

  /** Returns everything that the node must store: the roles' durable states and the number of starts. */
  durableState(starts: number): DurableState {
    const [acceptor, leader, replica] = this.all.map(({ durableState }) => durableState);
    return { acceptor, leader, replica, starts } as DurableState;
  }
}

/**
 * Returns whether a replica's message must wait for the disk, because others rely on the message even after
 * the replica has crashed. Replies need not wait, because the command is already on the disks of a quorum of
 * acceptors (store/docs/design.md).
 */
function needsSync({ type }: LogMessage): boolean {
  // `truncated` tells an acceptor that it may drop its votes up to a slot.
  return type === 'truncated' || type === 'snapshot';
}

const isReplyToCommand = ({ type, to }: LogMessage): boolean =>
  type === 'reply' && !to.every(isReadingClient);

/**
 * Builds the contexts of a node's roles. A *context* holds an actor's parameters, such as its id and its peers. The
 * contexts list the current leaders and replicas, but the initial acceptors, because the roles read all later changes of
 * the acceptors from the log.
 */
function createContexts({ id, nodes, settings }: ClusterOptions, { leaders, replicas }: ClusterActors) {
  const { acceptors, quorums } = clusterActors(id, nodes);
  const { changesAfter, window } = settings;
  const ids = { acceptor: actorOf('a', id), leader: actorOf('p', id), replica: actorOf('r', id) };
  const peers = leaders.filter((peer) => peer !== ids.leader);
  // The acceptor sends its votes to all replicas (`tells`), and responds to a refused request with a nack.
  const acceptor: LogAcceptorContext = { id: ids.acceptor, tells: replicas, nacks: true };
  const leader: LeaderContext = {
    id: ids.leader,
    acceptors,
    quorums,
    replicas,
    window,
    changesAfter,
    election: { peers, backOff: MAX_ELECTION_BACKOFFS },
  };
  const replica: ReplicaContext = {
    id: ids.replica,
    quorums,
    changesAfter,
    replies: true,
    snapshots: true,
    // The replica passes the decisions that it learns from votes to the leader role of its own node.
    announcesTo: [ids.leader],
    peers: replicas.filter((peer) => peer !== ids.replica),
    // Each acceptor truncates only slots that the replica of its node has on disk, so that no copy is lost.
    acceptors: [ids.acceptor],
  };
  return { acceptor, leader, replica };
}
