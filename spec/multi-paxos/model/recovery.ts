/** The property `recovers` (../../shared/recovery.ts) of the plain and the full roles of Multi-Paxos. */
import { type ActorId, type Ballot, compareBallots } from '../../ballot.ts';
import { plural } from '../../model/configuration.ts';
import type { Role } from '../../role.ts';
import {
  type ConnectedActors,
  listWorkingSets,
  memberOf,
  recoveryClause,
  recoveryProperty,
} from '../../shared/recovery.ts';
import { needsNewBallot } from '../full/leader.ts';
import type {
  LeaderContext,
  LeaderState,
  LogAcceptorContext,
  LogAcceptorState,
  ReplicaContext,
  ReplicaState,
} from '../full/states.ts';
import type { LogMessage } from '../message.ts';
import { encodeCommand } from '../state-machine.ts';
import type { LogTopology } from './configuration.ts';
import {
  acceptorContext,
  leaderContext,
  recipientsOfDecisionsFrom,
  reconfigurationDelayOf,
  replicaContext,
} from './contexts.ts';
import type { LogProperty } from './facts.ts';
import { READ } from './journal.ts';

/** A client that the configuration does not have, so that its commands are new. */
const CLIENT = 'new';

// biome-ignore lint/suspicious/noExplicitAny: the plain and the full roles have different states and events
type AnyRole<Context extends { id: ActorId }> = Role<Context, any, any, LogMessage>;

interface ServerRoles {
  readonly acceptor: AnyRole<LogAcceptorContext>;
  readonly leader: AnyRole<LeaderContext>;
  readonly replica: AnyRole<ReplicaContext>;
}

export function logRecovery(topology: LogTopology, roles: ServerRoles): LogProperty {
  const { leaders, replicas, snapshots, nacks = false } = topology;
  const acceptorSets = topology.changed ? [topology.acceptors] : listWorkingSets(topology.quorums);
  const clauses = leaders.flatMap((leader) => {
    const own = replicas.filter((id) => recipientsOfDecisionsFrom(topology, id).includes(leader));
    // The model lets a replica truncate slots that no other replica has, so with snapshots all replicas are needed.
    const replicaSets = snapshots || replicas.length === 1 ? [replicas] : [replicas, own];
    return acceptorSets.flatMap((acceptors) =>
      replicaSets.map((connected) =>
        recoveryClause<never, LogMessage>(
          [
            memberOf(roles.leader, leaderContext(topology, leader)),
            ...acceptors.map((id) => memberOf(roles.acceptor, acceptorContext(topology, nacks, id))),
            ...connected.map((id) => memberOf(roles.replica, { ...replicaContext(topology, id), snapshots })),
          ],
          (actors) => new Recovery(topology, actors, leader, connected).findStall(),
        ),
      ),
    );
  });
  return recoveryProperty(
    `the timers of one leader and of the replicas, which all fire at least once, bring a new command to every connected replica, with ${topology.changed ? 'all' : 'any quorum of'} acceptors and ${snapshots ? 'all replicas' : "at least the leader's own replica"}. Later commands need no timer${topology.changed ? ', except to start a ballot with the new acceptors, and to exceed the ballots that were promised before the loss' : ''}.`,
    clauses as NonNullable<LogProperty['clauses']>,
  );
}

/** One attempt to recover, by one leader and the actors that are connected to it. */
class Recovery {
  private readonly topology: LogTopology;
  private readonly actors: ConnectedActors<LogMessage>;
  private readonly leader: ActorId;
  private readonly replicas: readonly ActorId[];
  /**
   * The promises that excuse a timeout after the first command. If the acceptors can change, all old and new acceptors
   * are connected, so the first command can succeed without exceeding each promise. With fixed acceptors, that command
   * needs every connected acceptor, and the list is empty. A promise made during the recovery excuses nothing, because
   * no rival is connected.
   */
  private readonly earlierPromises: readonly (Ballot | null)[];

  constructor(
    topology: LogTopology,
    actors: ConnectedActors<LogMessage>,
    leader: ActorId,
    replicas: readonly ActorId[],
  ) {
    this.topology = topology;
    this.actors = actors;
    this.leader = leader;
    this.replicas = replicas;
    this.earlierPromises = topology.changed
      ? topology.acceptors.map((id) => actors.stateOf<LogAcceptorState>(id).promised)
      : [];
  }

  findStall(): string | undefined {
    const { bounds, slots, window, clients } = this.topology;
    // A leader may have to count past the rounds of the others, and then needs a ballot for each window of slots.
    const maxRounds = Math.max(...Object.values(bounds)) + slots.length + 2;
    let behind: ActorId | undefined;
    for (let round = 0; round < maxRounds && (round === 0 || behind); round++) {
      this.fireTimers();
      behind = this.request(1);
    }
    if (behind) return `${behind} does not apply a new command, although all timers fire ${maxRounds} times`;

    // The window fills up unless the leader hears of each decision.
    for (let number = 2; number <= window + 2; number++) {
      if (this.hasNewAcceptors()) this.actors.trigger(this.leader, { type: 'time-out' });
      behind = this.request(number);
      for (let round = 0; round < maxRounds && behind && this.isBelowEarlierPromise(); round++) {
        this.actors.trigger(this.leader, { type: 'time-out' });
        behind = this.request(number);
      }
      if (behind)
        return `${behind} applies only ${plural(number - 1, 'new command')} before ${this.leader} needs a timer again`;
    }
    const hasReads = clients.some(({ asks }) => asks.some(({ kind }) => kind === 'query'));
    return hasReads && !this.isReadServed() ? 'a new read gets no reply' : undefined;
  }

  private fireTimers(): void {
    const { actors, leader, topology } = this;
    for (const id of this.replicas) actors.trigger(id, { type: 'catch-up' });
    // A leader with heartbeats has no election time-out. It resends its requests, and a nack tells it if it is deposed.
    const keepsBallot =
      topology.election &&
      topology.nacks &&
      actors.stateOf<LeaderState>(leader).phase === 'lead' &&
      !this.hasNewAcceptors();
    actors.trigger(leader, { type: keepsBallot ? 'resend' : 'time-out' });
  }

  private hasNewAcceptors(): boolean {
    const changesAfter = reconfigurationDelayOf(this.topology);
    return changesAfter !== undefined && needsNewBallot({ changesAfter }, this.actors.stateOf(this.leader));
  }

  private isBelowEarlierPromise(): boolean {
    const { ballot } = this.actors.stateOf<LeaderState>(this.leader);
    return this.earlierPromises.some((promised) => compareBallots(promised, ballot) > 0);
  }

  /** Requests a command, and returns a replica that has not applied the command afterwards. */
  private request(number: number): ActorId | undefined {
    const { actors } = this;
    actors.trigger(this.leader, {
      type: 'request',
      value: encodeCommand({ client: CLIENT, number, operation: 'n' }),
    });
    return this.replicas.find((id) => actors.stateOf<ReplicaState>(id).sessions[CLIENT]?.number !== number);
  }

  private isReadServed(): boolean {
    const from = 'reader';
    const message: LogMessage = { type: 'read', from, to: [this.leader], number: 1, query: READ };
    this.actors.trigger(this.leader, { type: 'receive', message });
    return this.actors.sent.some(({ type, to }) => type === 'reply' && to.includes(from));
  }
}
