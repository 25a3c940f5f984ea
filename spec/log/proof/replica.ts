/**
 * The replica of the log in the most general environment: a log is chosen, and the replica finds out about it by votes, decisions and
 * snapshots, in any order and any number of times; it is asked for reads, and for what others lack.
 */
import type { ActorId, Ballot } from '../../ballot.ts';
import type { LogTopology } from '../configuration.ts';
import { replicaContext } from '../contexts.ts';
import { type Decided, NO_OP, type SlotProposal } from '../entry.ts';
import { READ } from '../journal.ts';
import type { LogMessage } from '../message.ts';
import { type LogRoles, logRoles } from '../multi-paxos.ts';
import { changesIn } from '../reconfiguration.ts';
import type { ReplicaEvent, ReplicaState } from '../states.ts';
import { type OpenActor, takingSteps } from './open-actor.ts';
import { acceptorsOfSlot, outcomeOf } from './outcome.ts';
import { type Learned, learning, replicaLemmas } from './replica-lemmas.ts';

/** The first replica of a configuration, which counts votes, or the last, which is informed, while this log is chosen. */
export function openReplica(
  topology: LogTopology,
  log: readonly Decided[],
  roles: LogRoles = logRoles,
  id: ActorId = topology.replicas[0] as ActorId,
  votes: readonly SlotVote[] = log.flatMap((entry) =>
    votesFor(topology, entry, acceptorsOfSlot(topology, log, entry.slot)),
  ),
): OpenActor<ReplicaState, Learned, ReplicaEvent> {
  const role = roles.replica;
  const context = replicaContext(topology, id);
  const messages = [
    ...(topology.voteRecipients.includes(id) ? votes : []).map(
      ({ acceptor: from, ...proposal }): LogMessage => ({
        ...{ type: 'accepted', from, to: [id] },
        ...proposal,
      }),
    ),
    ...decisionsAndSnapshots(topology, log, id),
    ...requests(topology, id),
  ];
  const events = [
    ...messages.map((message) => ({ type: 'receive' as const, message })),
    { type: 'truncate' as const },
    { type: 'catch-up' as const },
    { type: 'crash' as const, actors: [id] },
  ];
  return {
    name: id,
    role: role.name,
    initial: { state: role.initial, history: { known: [], votes: {} } },
    events: () => events,
    transition: takingSteps(role, context),
    remember: learning(topology, log),
    key: (current) => JSON.stringify(current),
    lemmas: replicaLemmas(topology, log, context),
  };
}

/** A vote that a replica may receive. */
export type SlotVote = SlotProposal & { readonly acceptor: ActorId };

/**
 * In each slot all acceptors vote for what is chosen in the highest ballot. Before, each may have voted for one other value, in a ballot of
 * its own: that value may have many votes, and was never chosen.
 */
function votesFor({ ballots, commands }: LogTopology, { slot, value }: Decided, members: readonly ActorId[]) {
  const other = value === NO_OP ? (commands.at(-1) as string) : NO_OP;
  const before = members.length > 1 ? ballots.slice(0, -1) : [];
  return members.flatMap((acceptor, at): SlotVote[] => [
    { acceptor, slot, ballot: ballots.at(-1) as Ballot, value },
    ...(before[at] ? [{ acceptor, slot, ballot: before[at], value: other }] : []),
  ]);
}

/** The messages of other replicas: decisions and snapshots. */
function decisionsAndSnapshots(
  { replicas }: LogTopology,
  log: readonly Decided[],
  id: ActorId,
): LogMessage[] {
  const from = replicas.find((other) => other !== id);
  if (!from) return [];
  const to = [id];
  return log.flatMap(({ slot, value }): LogMessage[] => {
    const { machine, sessions } = outcomeOf(log, slot);
    const changes = changesIn(log.filter((entry) => entry.slot <= slot));
    return [
      { type: 'decision', from, to, slot, value },
      {
        ...{ type: 'snapshot', from, to, last: slot, machine, sessions },
        ...(changes.length > 0 ? { changes } : {}),
      },
    ];
  });
}

/** Confirmed reads, and the catch-up requests of other replicas. */
function requests({ replicas, clients, leaders, slots }: LogTopology, id: ActorId): LogMessage[] {
  const to = [id];
  const [leader] = leaders as [ActorId];
  const peer = replicas.find((other) => other !== id);
  const reader = clients.find(({ asks }) => asks.some(({ kind }) => kind === 'query'));
  return [0, ...slots].flatMap((slot): LogMessage[] => [
    ...(peer ? [{ type: 'ask' as const, from: peer, to, after: slot }] : []),
    ...(reader
      ? [
          {
            ...{ type: 'read-index' as const, from: leader, to },
            ...{ client: reader.id, number: 1, query: READ, index: slot },
          },
        ]
      : []),
  ]);
}
