/**
 * Checks the leader of the log by itself, in the most general environment (see spec/verification/roles/open-actor.ts). Acceptors
 * may have accepted anything in lower ballots, and may have truncated any prefix of the log. Replicas
 * announce decisions in any order, and clients send commands and reads. The lemmas are in leader-lemmas.ts.
 */
import { type ActorId, type Ballot, compareBallots } from '../../../ballot.ts';
import type { Decided, Slot, SlotProposal } from '../../../log/entry.ts';
import { nextLeaderRound } from '../../../log/leader.ts';
import type { LogMessage } from '../../../log/message.ts';
import type { LogTopology } from '../../../log/model/configuration.ts';
import { leaderContext, reconfigurationDelayOf } from '../../../log/model/contexts.ts';
import { type LogRoles, logRoles } from '../../../log/model/multi-paxos.ts';
import { changesIn } from '../../../log/reconfiguration.ts';
import type { LeaderEvent, LeaderState, Reported } from '../../../log/states.ts';
import type { Proposal } from '../../../proposal.ts';
import {
  createLeaderHistoryUpdater,
  createLeaderReference,
  EMPTY_LEADER_HISTORY,
  type LeaderHistory,
  type LeaderReference,
} from './leader-history.ts';
import { leaderLemmas } from './leader-lemmas.ts';
import { createRoleTransition, type OpenActor } from './open-actor.ts';

/** The possible inputs of a leader. */
export interface LeaderDomain {
  /** The log that is chosen in the end, from which replicas announce decisions. */
  readonly log: readonly Decided[];
  /**
   * Returns the proposals that an acceptor may have accepted last in a slot, before this leader's phase 1.
   */
  accepted(acceptor: ActorId, slot: Slot): readonly Proposal[];
}

const EMPTY_REPORT: Reported = { accepted: [], truncated: 0 };

/** Returns the leader `id` together with its environment and its lemmas. */
export function openLeader(
  topology: LogTopology,
  domain: LeaderDomain,
  roles: LogRoles = logRoles,
  id: ActorId = topology.leaders.at(-1) as ActorId,
): OpenActor<LeaderState, LeaderHistory, LeaderEvent> {
  const role = roles.leader;
  const context = leaderContext(topology, id);
  const reference = createLeaderReference(topology, domain.log);
  const receive = (message: LogMessage) => ({ type: 'receive' as const, message });
  const decisionsAndReads = [
    ...replicaAnnouncements(topology, domain.log, id),
    ...clientReads(topology, id),
  ].map(receive);
  const commands = topology.commands.map((value) => ({ type: 'request' as const, value }));
  const reports = tabulateReports(topology, domain, reference);
  const isFull = ({ next }: LeaderState) => next > topology.slots.length;

  return {
    name: id,
    role: role.name,
    initial: { state: role.initial, history: EMPTY_LEADER_HISTORY },
    events: ({ state, history }) => [
      { type: 'crash', actors: [id] },
      { type: 'resend' },
      ...(nextLeaderRound(state) <= (topology.bounds[id] ?? 0) ? [{ type: 'time-out' as const }] : []),
      ...(isFull(state) ? [] : commands),
      ...decisionsAndReads,
      ...acceptorResponses(topology, history, id, reports).map(receive),
    ],
    transition: createRoleTransition(role, context),
    remember: createLeaderHistoryUpdater(reference),
    key: ({ state, history }) =>
      JSON.stringify([state, relevantHistory(topology, reference, state, history)]),
    lemmas: leaderLemmas(topology, reference, reconfigurationDelayOf(topology)),
  };
}

/**
 * Returns the part of a leader's history on which its later steps depend, so that equivalent states are
 * merged. After phase 1, the promises matter only through the values that they allow.
 */
function relevantHistory(
  { slots }: LogTopology,
  reference: LeaderReference,
  { phase }: LeaderState,
  history: LeaderHistory,
): unknown {
  const { ballot, known, first, asked, proposed, reads } = history;
  if (phase === 'idle') return [ballot, known];
  return phase === 'prepare'
    ? history
    : [
        ballot,
        known,
        first,
        asked,
        proposed,
        reads,
        slots.map((slot) => reference.allowedValues(history, slot)),
      ];
}

/** Returns every decision and every truncation that a replica can announce to the leader. */
function replicaAnnouncements(
  { slots, replicas }: LogTopology,
  log: readonly Decided[],
  id: ActorId,
): LogMessage[] {
  const [from = 'r1'] = replicas;
  const to = [id];
  return slots.flatMap((last): LogMessage[] => {
    const changes = changesIn(log.filter(({ slot }) => slot <= last));
    const { value } = log.find(({ slot }) => slot === last) as Decided;
    return [
      { type: 'decision', from, to, slot: last, value },
      { type: 'truncated', from, to, last, ...(changes.length > 0 ? { changes } : {}) },
    ];
  });
}

/** Returns the read requests that the clients can send to the leader. */
function clientReads({ clients }: LogTopology, id: ActorId): LogMessage[] {
  return clients.flatMap(({ id: from, asks }) =>
    asks.flatMap(({ kind, operation: query }, index) =>
      kind === 'query' ? [{ type: 'read' as const, from, to: [id], number: index + 1, query }] : [],
    ),
  );
}

/**
 * Returns a function that lists every report that an acceptor can make in a promise from a given first slot
 * on. A report combines any truncation point with any choice of proposals in the later slots. An acceptor has
 * no proposals in slots that belong to other acceptors, because it gets no accept requests for them.
 */
function tabulateReports(
  { slots, acceptors }: LogTopology,
  domain: LeaderDomain,
  { acceptorsOf }: LeaderReference,
) {
  const lastSlot = slots.length;
  const accepted = (id: ActorId, slot: Slot) =>
    acceptorsOf(slot).includes(id) ? domain.accepted(id, slot) : [];
  const reports = (id: ActorId, first: Slot): Reported[] =>
    [0, ...slots.filter((slot) => slot >= first)].flatMap((truncated) =>
      slots
        .filter((slot) => slot >= first && slot > truncated)
        .reduce<SlotProposal[][]>(
          (combinations, slot) =>
            combinations.flatMap((proposals) => [
              proposals,
              ...accepted(id, slot).map((proposal) => [...proposals, { slot, ...proposal }]),
            ]),
          [[]],
        )
        .map((proposals) => ({ accepted: proposals, truncated })),
    );
  const reportsByAcceptor = new Map(
    acceptors.map((id) => [id, Array.from({ length: lastSlot + 1 }, (_, index) => reports(id, index + 1))]),
  );
  return (id: ActorId, first: Slot) => reportsByAcceptor.get(id)?.[first - 1] ?? [EMPTY_REPORT];
}

/**
 * Returns the responses that acceptors can send to the leader: promises, nacks and confirmations for its
 * current ballot, and delayed promises and confirmations for its previous ballot.
 */
function acceptorResponses(
  { ballots, first: initialAcceptors }: LogTopology,
  { ballot, first, asked, promises, reads }: LeaderHistory,
  id: ActorId,
  reports: (acceptor: ActorId, first: Slot) => readonly Reported[],
): LogMessage[] {
  if (ballot === null) return [];
  const to = [id];
  const previousBallot = ballots.findLast(
    (candidate) => candidate.proposer === id && compareBallots(candidate, ballot) < 0,
  );
  const higherBallot = ballots.find(
    (candidate) => candidate.proposer !== id && compareBallots(candidate, ballot) > 0,
  );
  const promise = (
    from: ActorId,
    ballot: Ballot,
    first: Slot,
    { accepted, truncated }: Reported,
  ): LogMessage => ({ type: 'promise', from, to, ballot, first, accepted, truncated });
  const confirmations = (confirmedBallot: Ballot): LogMessage[] =>
    Object.entries(reads).flatMap(([key, read]) => {
      const [client = '', number] = key.split(' ');
      return read.asked.map((from) => ({
        type: 'confirmed',
        from,
        to,
        ballot: confirmedBallot,
        client,
        number: Number(number),
      }));
    });

  return [
    ...asked.flatMap((from): LogMessage[] => [
      // An acceptor that has already promised repeats the same report.
      ...(promises[from] ? [promises[from]] : reports(from, first)).map((report) =>
        promise(from, ballot, first, report),
      ),
      ...(higherBallot ? [{ type: 'nack' as const, from, to, ballot, promised: higherBallot }] : []),
    ]),
    ...confirmations(ballot),
    ...(previousBallot
      ? [
          ...initialAcceptors.map((from) => promise(from, previousBallot, 1, EMPTY_REPORT)),
          ...confirmations(previousBallot),
        ]
      : []),
  ];
}
