/**
 * Checks the replica of the log by itself, in the most general environment (see spec/verification/roles/open-actor.ts). The
 * chosen log is fixed in advance. The replica learns that log from votes, decisions and snapshots, which
 * arrive in any order and any number of times. It also receives reads, and catch-up requests from other
 * replicas. The lemmas are in replica-lemmas.ts.
 */
import type { ActorId, Ballot } from '../../../ballot.ts';
import { type Decided, NO_OP, type SlotProposal } from '../../../log/entry.ts';
import type { LogMessage } from '../../../log/message.ts';
import type { LogTopology } from '../../../log/model/configuration.ts';
import { replicaContext } from '../../../log/model/contexts.ts';
import { READ } from '../../../log/model/journal.ts';
import { type LogRoles, logRoles } from '../../../log/model/multi-paxos.ts';
import { changesIn } from '../../../log/reconfiguration.ts';
import type { ReplicaEvent, ReplicaState } from '../../../log/states.ts';
import { createRoleTransition, type OpenActor } from './open-actor.ts';
import { acceptorsOfSlot, applyLogUpTo } from './outcome.ts';
import { createReplicaHistoryUpdater, type ReplicaHistory, replicaLemmas } from './replica-lemmas.ts';

/**
 * Returns the replica `id` together with its environment and its lemmas, given the chosen log. The replica
 * receives `votes` only if the configuration sends votes to it; otherwise it learns from another replica.
 */
export function openReplica(
  topology: LogTopology,
  log: readonly Decided[],
  roles: LogRoles = logRoles,
  id: ActorId = topology.replicas[0] as ActorId,
  votes: readonly SlotVote[] = log.flatMap((entry) =>
    possibleVotes(topology, entry, acceptorsOfSlot(topology, log, entry.slot)),
  ),
): OpenActor<ReplicaState, ReplicaHistory, ReplicaEvent> {
  const role = roles.replica;
  const context = replicaContext(topology, id);
  const messages = [
    ...(topology.voteRecipients.includes(id) ? votes : []).map(
      ({ acceptor: from, ...proposal }): LogMessage => ({
        type: 'accepted',
        from,
        to: [id],
        ...proposal,
      }),
    ),
    ...decisionsAndSnapshots(topology, log, id),
    ...readsAndCatchUpRequests(topology, id),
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
    transition: createRoleTransition(role, context),
    remember: createReplicaHistoryUpdater(topology, log),
    key: (current) => JSON.stringify(current),
    lemmas: replicaLemmas(topology, log, context),
  };
}

/** A vote that a replica may receive. */
export type SlotVote = SlotProposal & { readonly acceptor: ActorId };

/**
 * Returns the votes that a replica may receive in one slot. All acceptors vote for the chosen value in the
 * highest ballot. Each acceptor may also have voted for another value in a lower ballot that no other
 * acceptor used. So that value can have many votes without ever being chosen.
 */
function possibleVotes(
  { ballots, commands }: LogTopology,
  { slot, value }: Decided,
  members: readonly ActorId[],
) {
  const losingValue = value === NO_OP ? (commands.at(-1) as string) : NO_OP;
  const lowerBallots = members.length > 1 ? ballots.slice(0, -1) : [];
  return members.flatMap((acceptor, index): SlotVote[] => [
    { acceptor, slot, ballot: ballots.at(-1) as Ballot, value },
    ...(lowerBallots[index] ? [{ acceptor, slot, ballot: lowerBallots[index], value: losingValue }] : []),
  ]);
}

/** Returns the decisions and snapshots that another replica can send. */
function decisionsAndSnapshots(
  { replicas }: LogTopology,
  log: readonly Decided[],
  id: ActorId,
): LogMessage[] {
  const from = replicas.find((replica) => replica !== id);
  if (!from) return [];
  const to = [id];
  return log.flatMap(({ slot, value }): LogMessage[] => {
    const { machine, sessions } = applyLogUpTo(log, slot);
    const changes = changesIn(log.filter((entry) => entry.slot <= slot));
    return [
      { type: 'decision', from, to, slot, value },
      {
        type: 'snapshot',
        from,
        to,
        last: slot,
        machine,
        sessions,
        ...(changes.length > 0 ? { changes } : {}),
      },
    ];
  });
}

/** Returns a confirmed read for each read index, and another replica's catch-up request for each slot. */
function readsAndCatchUpRequests(
  { replicas, clients, leaders, slots }: LogTopology,
  id: ActorId,
): LogMessage[] {
  const to = [id];
  const [leader] = leaders as [ActorId];
  const peer = replicas.find((replica) => replica !== id);
  const reader = clients.find(({ asks }) => asks.some(({ kind }) => kind === 'query'));
  return [0, ...slots].flatMap((slot): LogMessage[] => [
    ...(peer ? [{ type: 'ask' as const, from: peer, to, after: slot }] : []),
    ...(reader
      ? [
          {
            type: 'read-index' as const,
            from: leader,
            to,
            client: reader.id,
            number: 1,
            query: READ,
            index: slot,
          },
        ]
      : []),
  ]);
}
