/** The roles that a node hosts, and their contexts. */

import { logAcceptor } from '../../../spec/log/acceptor.ts';
import { leader } from '../../../spec/log/leader.ts';
import type { LogMessage, LogReceive } from '../../../spec/log/message.ts';
import type { LogRoles } from '../../../spec/log/multi-paxos.ts';
import { replicaOf } from '../../../spec/log/replica.ts';
import type { StateMachine } from '../../../spec/log/state-machine.ts';
import type {
  LeaderContext,
  LeaderEvent,
  LeaderState,
  LogAcceptorContext,
  LogAcceptorState,
  ReplicaContext,
  ReplicaEvent,
  ReplicaState,
} from '../../../spec/log/states.ts';
import { type StoredMachine, store } from '../../systems/store/machine.ts';
import type { Durable } from '../storage/rows.ts';
import { actorOf, type ClusterActors, clusterActors } from './actors.ts';
import { Hosted } from './hosted.ts';
import type { NodeId } from './interfaces.ts';
import type { Observe } from './observe.ts';
import { BACK_OFF, type Settings } from './settings.ts';

/** The roles of a node; mutants put others in their place. */
export interface NodeRoles extends Omit<LogRoles, 'client'> {
  /** The replicated state machine. */
  readonly machine: StoredMachine<StateMachine['initial']>;
}

/** The roles of the specification, with the store as the machine. */
export const nodeRoles: NodeRoles = {
  acceptor: logAcceptor,
  leader,
  replica: replicaOf(store),
  machine: store as unknown as NodeRoles['machine'],
};

export type HostedAcceptor = Hosted<LogAcceptorContext, LogAcceptorState, LogReceive>;
export type HostedLeader = Hosted<LeaderContext, LeaderState, LeaderEvent>;
export type HostedReplica = Hosted<ReplicaContext, ReplicaState, ReplicaEvent>;

/** The node of the roles, and the initial nodes of its cluster. */
interface Beginning {
  readonly id: NodeId;
  readonly nodes: readonly NodeId[];
  readonly settings: Pick<Settings, 'window' | 'changesAfter'>;
}

/** The roles of one node, each with its state. */
export class HostedRoles {
  readonly acceptor: HostedAcceptor;
  readonly leader: HostedLeader;
  readonly replica: HostedReplica;
  private readonly beginning: Beginning;

  /** @param stored their durable states; null at the first start */
  constructor(
    roles: NodeRoles,
    beginning: Beginning,
    actors: ClusterActors,
    stored: Durable | null,
    observe: Observe,
  ) {
    const { acceptor, leader, replica } = roles;
    const contexts = contextsOf(beginning, actors);
    const restored = <S>({ initial }: { initial: S }, durable?: Partial<S>) => ({ ...initial, ...durable });
    this.beginning = beginning;
    this.acceptor = new Hosted(acceptor, contexts.acceptor, restored(acceptor, stored?.acceptor), observe);
    this.leader = new Hosted(leader, contexts.leader, restored(leader, stored?.leader), observe);
    const known = restored(replica, stored?.replica);
    this.replica = new Hosted(replica, contexts.replica, known, observe, isReliedOn);
  }

  get all() {
    return [this.acceptor, this.leader, this.replica];
  }

  /** Updates the contexts to the present members. */
  updateMembers(actors: ClusterActors): void {
    const contexts = contextsOf(this.beginning, actors);
    this.acceptor.context = contexts.acceptor;
    this.leader.context = contexts.leader;
    this.replica.context = contexts.replica;
  }

  /** The durable parts of their states. */
  durable(starts: number): Durable {
    const [acceptor, leader, replica] = this.all.map(({ durable }) => durable);
    return { acceptor, leader, replica, starts } as Durable;
  }
}

/** Whether others may rely on a message of a replica after its crash: see docs/decisions/0016-node.md. */
function isReliedOn({ type }: LogMessage): boolean {
  return type === 'truncated' || type === 'snapshot';
}

/** The contexts of a node's roles. Changes of the acceptors since the beginning are in the log. */
function contextsOf({ id, nodes, settings }: Beginning, { leaders, replicas }: ClusterActors) {
  const { acceptors, quorums } = clusterActors(id, nodes);
  const { changesAfter, window } = settings;
  const own = { acceptor: actorOf('a', id), leader: actorOf('p', id), replica: actorOf('r', id) };
  const peers = leaders.filter((peer) => peer !== own.leader);
  const acceptor: LogAcceptorContext = { id: own.acceptor, tells: replicas, nacks: true };
  const leader: LeaderContext = {
    ...{ id: own.leader, acceptors, quorums, replicas, window, changesAfter },
    election: { peers, backOff: BACK_OFF },
  };
  const replica: ReplicaContext = {
    ...{ id: own.replica, quorums, changesAfter, replies: true },
    announcesTo: [own.leader],
    peers: replicas.filter((peer) => peer !== own.replica),
    // Each acceptor truncates only slots that the replica of its node has on disk, so that no copy is lost.
    acceptors: [own.acceptor],
  };
  return { acceptor, leader, replica };
}
