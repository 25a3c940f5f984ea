/**
 * The leader of the log in the most general environment: acceptors that may have accepted anything in lower ballots, and have forgotten any
 * slots; replicas that announce decisions in any order; clients that ask for commands and reads.
 */
import { type ActorId, type Ballot, compareBallots } from '../../ballot.ts';
import type { Proposal } from '../../proposal.ts';
import type { LogTopology } from '../configuration.ts';
import { changesAfter, leaderContext } from '../contexts.ts';
import type { Decided, Slot, SlotProposal } from '../entry.ts';
import { nextLeaderRound } from '../leader.ts';
import type { LogMessage } from '../message.ts';
import { type LogRoles, logRoles } from '../multi-paxos.ts';
import { changesIn } from '../reconfiguration.ts';
import type { LeaderEvent, LeaderState, Reported } from '../states.ts';
import { type LeaderHistory, nothingYet, remembering, type World, worldOf } from './leader-history.ts';
import { leaderLemmas } from './leader-lemmas.ts';
import { type OpenActor, takingSteps } from './open-actor.ts';

/** The possible inputs of a leader. */
export interface LeaderDomain {
  /** The final log. */
  readonly log: readonly Decided[];
  /** An acceptor's possible last proposals in a slot, before this leader's phase 1. */
  accepted(acceptor: ActorId, slot: Slot): readonly Proposal[];
}

const NOTHING: Reported = { accepted: [], truncated: 0 };

export function openLeader(
  topology: LogTopology,
  domain: LeaderDomain,
  roles: LogRoles = logRoles,
  id: ActorId = topology.leaders.at(-1) as ActorId,
): OpenActor<LeaderState, LeaderHistory, LeaderEvent> {
  const role = roles.leader;
  const context = leaderContext(topology, id);
  const world = worldOf(topology, domain.log);
  const receive = (message: LogMessage) => ({ type: 'receive' as const, message });
  const others = [...decisions(topology, domain.log, id), ...readsOf(topology, id)].map(receive);
  const commands = topology.commands.map((value) => ({ type: 'request' as const, value }));
  const reports = reportsOf(topology, domain, world);
  const isFull = ({ next }: LeaderState) => next > topology.slots.length;
  return {
    name: id,
    role: role.name,
    initial: { state: role.initial, history: nothingYet },
    events: ({ state, history }) => [
      { type: 'crash', actors: [id] },
      { type: 'resend' },
      ...(nextLeaderRound(state) <= (topology.bounds[id] ?? 0) ? [{ type: 'time-out' as const }] : []),
      ...(isFull(state) ? [] : commands),
      ...others,
      ...answers(topology, history, id, reports).map(receive),
    ],
    transition: takingSteps(role, context),
    remember: remembering(world),
    key: ({ state, history }) => JSON.stringify([state, digest(topology, world, state, history)]),
    lemmas: leaderLemmas(topology, world, changesAfter(topology)),
  };
}

/** The part of a leader's history that its later steps depend on: after phase 1, only the values that the promises allow. */
function digest(
  { slots }: LogTopology,
  world: World,
  { phase }: LeaderState,
  history: LeaderHistory,
): unknown {
  const { ballot, known, first, asked, proposed, reads } = history;
  if (phase === 'idle') return [ballot, known];
  return phase === 'prepare'
    ? history
    : [ballot, known, first, asked, proposed, reads, slots.map((slot) => world.allowed(history, slot))];
}

/** The replicas' announcements to a leader. */
function decisions({ slots, replicas }: LogTopology, log: readonly Decided[], id: ActorId): LogMessage[] {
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

function readsOf({ clients }: LogTopology, id: ActorId): LogMessage[] {
  return clients.flatMap(({ id: from, asks }) =>
    asks.flatMap(({ kind, operation: query }, at) =>
      kind === 'query' ? [{ type: 'read' as const, from, to: [id], number: at + 1, query }] : [],
    ),
  );
}

/** By acceptor and first slot: the possible reports of a promise. An acceptor gets no accept request for the slots of others. */
function reportsOf({ slots, acceptors }: LogTopology, domain: LeaderDomain, { members }: World) {
  const last = slots.length;
  const accepted = (id: ActorId, slot: Slot) => (members(slot).includes(id) ? domain.accepted(id, slot) : []);
  const reports = (id: ActorId, first: Slot): Reported[] =>
    [0, ...slots.filter((slot) => slot >= first)].flatMap((truncated) =>
      slots
        .filter((slot) => slot >= first && slot > truncated)
        .reduce<SlotProposal[][]>(
          (all, slot) =>
            all.flatMap((some) => [some, ...accepted(id, slot).map((each) => [...some, { slot, ...each }])]),
          [[]],
        )
        .map((some) => ({ accepted: some, truncated })),
    );
  const all = new Map(
    acceptors.map((id) => [id, Array.from({ length: last + 1 }, (_, at) => reports(id, at + 1))]),
  );
  return (id: ActorId, first: Slot) => all.get(id)?.[first - 1] ?? [NOTHING];
}

/** The acceptors' possible replies to a leader: to its present ballot and, late, to the one before. */
function answers(
  { ballots, first: original }: LogTopology,
  { ballot, first, asked, promises, reads }: LeaderHistory,
  id: ActorId,
  reports: (acceptor: ActorId, first: Slot) => readonly Reported[],
): LogMessage[] {
  if (ballot === null) return [];
  const to = [id];
  const before = ballots.findLast((each) => each.proposer === id && compareBallots(each, ballot) < 0);
  const higher = ballots.find((each) => each.proposer !== id && compareBallots(each, ballot) > 0);
  const promise = (
    from: ActorId,
    ballot: Ballot,
    first: Slot,
    { accepted, truncated }: Reported,
  ): LogMessage => ({ type: 'promise', from, to, ballot, first, accepted, truncated });
  const confirmed = (at: Ballot): LogMessage[] =>
    Object.entries(reads).flatMap(([key, read]) => {
      const [client = '', number] = key.split(' ');
      return read.asked.map((from) => ({
        type: 'confirmed',
        from,
        to,
        ballot: at,
        client,
        number: Number(number),
      }));
    });
  return [
    ...asked.flatMap((from): LogMessage[] => [
      ...(promises[from] ? [promises[from]] : reports(from, first)).map((report) =>
        promise(from, ballot, first, report),
      ),
      ...(higher ? [{ type: 'nack' as const, from, to, ballot, promised: higher }] : []),
    ]),
    ...confirmed(ballot),
    ...(before ? [...original.map((from) => promise(from, before, 1, NOTHING)), ...confirmed(before)] : []),
  ];
}
