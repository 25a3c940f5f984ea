/**
 * Builds the context of each actor from a topology. A context is the constant input of a role's rules: the
 * actor's name, its peers, and the recipients of its messages.
 */
import type { ActorId } from '../../ballot.ts';
import type { ClientContext, LeaderContext, LogAcceptorContext, ReplicaContext } from '../full/states.ts';
import type { LogTopology } from './configuration.ts';

const allExcept = (actors: readonly ActorId[], id: ActorId) => actors.filter((actor) => actor !== id);

/**
 * Returns the number of slots after which a reconfiguration takes effect, or undefined without
 * reconfiguration.
 */
export function reconfigurationDelayOf({
  changed,
  window,
}: Pick<LogTopology, 'changed' | 'window'>): number | undefined {
  return changed && window;
}

/**
 * Returns the recipients of a replica's decisions. If several replicas count votes, r1 informs p1, r2 informs
 * p2, and so on.
 */
export function recipientsOfDecisionsFrom(
  { voteRecipients, decisionRecipients }: Pick<LogTopology, 'voteRecipients' | 'decisionRecipients'>,
  id: ActorId,
): ActorId[] {
  return decisionRecipients.filter((_, index) => voteRecipients[index % voteRecipients.length] === id);
}

export function acceptorContext(topology: LogTopology, nacks: boolean, id: ActorId): LogAcceptorContext {
  return { id, tells: topology.voteRecipients, nacks };
}

export function leaderContext(topology: LogTopology, id: ActorId): LeaderContext {
  const { first: acceptors, quorums, replicas, window, leaders } = topology;
  // The checker does not model how long a time-out is, so back-off would only add states.
  const election =
    topology.election === undefined ? undefined : { peers: allExcept(leaders, id), backOff: 0 };
  return {
    id,
    acceptors,
    quorums,
    replicas,
    window,
    election,
    changesAfter: reconfigurationDelayOf(topology),
  };
}

export function replicaContext(topology: LogTopology, id: ActorId): ReplicaContext {
  const { acceptors, quorums, leaders, replicas, clients } = topology;
  const announcesTo = recipientsOfDecisionsFrom(topology, id);
  const askedLeaders = topology.skip ? leaders.filter((leader) => announcesTo.includes(leader)) : [];
  return {
    id,
    quorums,
    announcesTo,
    replies: clients.length > 0,
    peers: [...askedLeaders, ...allExcept(replicas, id)],
    acceptors,
    changesAfter: reconfigurationDelayOf(topology),
  };
}

export function clientContext({ leaders }: LogTopology, id: ActorId): ClientContext {
  return { id, leaders };
}
