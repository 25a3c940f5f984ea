/** The context of each actor of a configuration: its name, its peers, and the recipients of its messages. */
import type { ActorId } from '../ballot.ts';
import type { LogTopology } from './configuration.ts';
import type { ClientContext, LeaderContext, LogAcceptorContext, ReplicaContext } from './states.ts';

const others = (all: readonly ActorId[], id: ActorId) => all.filter((other) => other !== id);

/** The number of slots after which a reconfiguration takes effect, if there is one. */
export function changesAfter({
  changed,
  window,
}: Pick<LogTopology, 'changed' | 'window'>): number | undefined {
  return changed && window;
}

/** The recipients of a replica's decisions. If several replicas count votes, r1 informs p1, r2 informs p2, and so on. */
export function announcesTo(
  { voteRecipients, decisionRecipients }: Pick<LogTopology, 'voteRecipients' | 'decisionRecipients'>,
  id: ActorId,
): ActorId[] {
  return decisionRecipients.filter((_, at) => voteRecipients[at % voteRecipients.length] === id);
}

export function acceptorContext(topology: LogTopology, nacks: boolean, id: ActorId): LogAcceptorContext {
  return { id, tells: topology.voteRecipients, nacks };
}

export function leaderContext(topology: LogTopology, id: ActorId): LeaderContext {
  const { first: acceptors, quorums, replicas, window, leaders } = topology;
  const election = topology.election === undefined ? undefined : { peers: others(leaders, id), backOff: 0 };
  return { id, acceptors, quorums, replicas, window, election, changesAfter: changesAfter(topology) };
}

export function replicaContext(topology: LogTopology, id: ActorId): ReplicaContext {
  const { acceptors, quorums, replicas, clients } = topology;
  return {
    id,
    quorums,
    announcesTo: announcesTo(topology, id),
    replies: clients.length > 0,
    peers: others(replicas, id),
    acceptors,
    changesAfter: changesAfter(topology),
  };
}

export function clientContext({ leaders }: LogTopology, id: ActorId): ClientContext {
  return { id, leaders };
}
