/**
 * Checks the acceptor of the log by itself, in the most general environment (see spec/verification/roles/open-actor.ts). The
 * environment sends every request that a leader could send, in any order, lets a replica announce any
 * truncation, and crashes the acceptor.
 */

import type { Crash, Outcome } from '../../../../model-check/index.ts';
import { type ActorId, type Ballot, compareBallots, showBallot } from '../../../ballot.ts';
import { type Slot, type SlotProposal, showSlotProposal, withEntry } from '../../../log/entry.ts';
import type { LogMessage, LogReceive } from '../../../log/message.ts';
import type { LogTopology } from '../../../log/model/configuration.ts';
import { acceptorContext } from '../../../log/model/contexts.ts';
import { type LogRoles, logRoles } from '../../../log/model/multi-paxos.ts';
import type { LogAcceptorState } from '../../../log/states.ts';
import type { Value } from '../../../proposal.ts';
import { isSameProposal } from '../../../single-decree/facts.ts';
import { showProposal } from '../../../single-decree/show.ts';
import { createPaxosInstance, type PaxosInstance } from './instance.ts';
import { createRoleTransition, type Lemma, type OpenActor, type OpenState } from './open-actor.ts';

/** The commitments that an acceptor has made in its messages. They bind the acceptor even after a crash. */
interface AcceptorHistory {
  /** The highest ballot in which the acceptor has promised or voted. */
  readonly promised: Ballot | null;
  /** The last proposal that the acceptor has accepted in each slot. */
  readonly accepted: readonly SlotProposal[];
  /** The last slot that a replica has allowed the acceptor to truncate, or 0. */
  readonly chosenUpTo: number;
}

type AcceptorLemma = Lemma<LogAcceptorState, AcceptorHistory, LogReceive>;

/**
 * Returns the values that the environment proposes in a ballot and a slot. A correct leader proposes only one
 * value there, but different ballots may propose the same value.
 */
export type ProposedValues = (ballot: Ballot, slot: Slot) => readonly Value[];

/** Returns the acceptor `id` together with its environment and its lemmas. */
export function openAcceptor(
  topology: LogTopology,
  proposed: ProposedValues,
  roles: LogRoles = logRoles,
  id: ActorId = topology.first[0] as ActorId,
): OpenActor<LogAcceptorState, AcceptorHistory, LogReceive> {
  const role = roles.acceptor;
  const context = acceptorContext(topology, true, id);
  const events = possibleEvents(topology, id, proposed);
  return {
    name: id,
    role: role.name,
    initial: { state: role.initial, history: { promised: null, accepted: [], chosenUpTo: 0 } },
    events: () => events,
    transition: createRoleTransition(role, context),
    remember,
    key: (current) => JSON.stringify(current),
    lemmas: acceptorLemmas(createPaxosInstance(topology, topology.first)),
  };
}

/**
 * Returns all events of the environment: the requests of leaders, the truncations of a replica, and a crash.
 */
function possibleEvents(
  { ballots, slots, replicas, clients }: LogTopology,
  id: ActorId,
  proposed: ProposedValues,
) {
  const to = [id];
  const messages = ballots.flatMap((ballot): LogMessage[] => [
    ...slots.map((first) => ({ type: 'prepare' as const, from: ballot.proposer, to, ballot, first })),
    ...slots.flatMap((slot) =>
      proposed(ballot, slot).map((value) => ({
        type: 'accept' as const,
        from: ballot.proposer,
        to,
        ballot,
        slot,
        value,
      })),
    ),
    ...clients.map((client) => ({
      type: 'confirm' as const,
      from: ballot.proposer,
      to,
      ballot,
      client: client.id,
      number: 1,
    })),
  ]);
  const truncations = replicas
    .slice(0, 1)
    .flatMap((from) => slots.map((last): LogMessage => ({ type: 'truncated', from, to, last })));
  const crash: Crash = { type: 'crash', actors: to };
  return [...[...messages, ...truncations].map((message) => ({ type: 'receive' as const, message })), crash];
}

const maxBallot = (a: Ballot | null, b: Ballot | null) => (compareBallots(a, b) > 0 ? a : b);

/** Returns the history after a step. */
function remember(
  { history }: OpenState<LogAcceptorState, AcceptorHistory>,
  event: LogReceive | Crash,
  { send }: Outcome<LogAcceptorState, LogMessage>,
): AcceptorHistory {
  const truncated = event.type === 'receive' && event.message.type === 'truncated' ? event.message.last : 0;
  let { promised, accepted } = history;
  for (const message of send) {
    if (message.type !== 'promise' && message.type !== 'accepted') continue;
    promised = maxBallot(message.ballot, promised);
    if (message.type === 'promise') continue;
    const { slot, ballot, value } = message;
    accepted = withEntry(accepted, { slot, ballot, value });
  }
  return { promised, accepted, chosenUpTo: Math.max(history.chosenUpTo, truncated) };
}

/**
 * Returns the promise and the last accepted proposal in one slot, as a single-decree acceptor would hold
 * them.
 */
function stateInSlot({ promised, accepted }: AcceptorHistory, slot: Slot) {
  const last = accepted.find((proposal) => proposal.slot === slot);
  return { promised, accepted: last ? { ballot: last.ballot, value: last.value } : null };
}

const acceptorLemmas = (instance: PaxosInstance): AcceptorLemma[] => [
  {
    name: 'promise-is-phase-1b',
    statement:
      "In each slot that it covers, a promise is a Phase 1b step of Lamport's Paxos: its ballot is higher than any other ballot promised so far, and it reports the last proposal accepted in that slot.",
    wrong({ event, sent, before: { history } }) {
      const promise = sent.find((message) => message.type === 'promise');
      if (!promise) return undefined;
      const { from, ballot, first, accepted, truncated } = promise;
      if (event.type !== 'receive' || event.message.type !== 'prepare')
        return `${from} promises ${showBallot(ballot)} without a request`;

      const prepare = event.message;
      if (compareBallots(prepare.ballot, ballot) !== 0 || first > prepare.first)
        return `${from} is asked to promise ${showBallot(prepare.ballot)} from slot ${prepare.first} on, but promises ${showBallot(ballot)} from slot ${first} on`;
      if (truncated > history.chosenUpTo)
        return `${from} reports slot ${truncated} as decided, but was only told of decisions up to slot ${history.chosenUpTo}`;

      for (let slot = Math.max(first, truncated + 1); slot <= lastSlotOf(history, accepted); slot++) {
        // An acceptor may repeat its current promise, because the earlier message may have been lost.
        const isRepeated = compareBallots(ballot, history.promised) === 0;
        const state = stateInSlot(isRepeated ? { ...history, promised: null } : history, slot);
        const promised = instance.phase1b(state, ballot);
        if (!promised) return `${from} promises ${showBallot(ballot)} after ${showBallot(history.promised)}`;
        const reported = accepted.filter((proposal) => proposal.slot === slot);
        if (reported.length > 1 || !isSameProposal(reported[0] ?? null, promised.accepted))
          return `${from} reports ${reported.map(showProposal).join(' and ') || 'nothing'} in slot ${slot}, but last accepted ${promised.accepted ? showProposal(promised.accepted) : 'nothing'} there`;
      }
      return undefined;
    },
  },
  {
    name: 'vote-is-phase-2b',
    statement:
      "A vote is a Phase 2b step of Lamport's Paxos in its slot: it is for a proposal that a leader made in that slot, and its ballot is at least as high as any ballot promised for any slot.",
    wrong({ event, sent, before: { history } }) {
      const vote = sent.find((message) => message.type === 'accepted');
      if (!vote) return undefined;
      const { from, slot } = vote;
      const proposal = { ballot: vote.ballot, value: vote.value };
      const accept = event.type === 'receive' && event.message.type === 'accept' ? event.message : undefined;
      if (!accept || accept.slot !== slot || !isSameProposal(accept, proposal))
        return `${from} accepts ${showSlotProposal(vote)} without a request`;
      return instance.phase2b(stateInSlot(history, slot), proposal)
        ? undefined
        : `${from} accepts ${showSlotProposal(vote)} though it has promised ${showBallot(history.promised)}`;
    },
  },
  {
    name: 'confirms-no-deposed-leader',
    statement:
      'An acceptor confirms a leader only for the read that the leader asked about, and only if it has promised no higher ballot.',
    wrong({ event, sent, before: { history } }) {
      const confirmed = sent.find((message) => message.type === 'confirmed');
      if (!confirmed) return undefined;
      const { from, ballot, client, number } = confirmed;
      const request =
        event.type === 'receive' && event.message.type === 'confirm' ? event.message : undefined;
      if (
        request?.client !== client ||
        request.number !== number ||
        compareBallots(request.ballot, ballot) !== 0
      )
        return `${from} confirms ${showBallot(ballot)} for read ${number} of ${client} without a request`;
      return compareBallots(ballot, history.promised) < 0
        ? `${from} confirms the leader of ${showBallot(ballot)}, but has promised ${showBallot(history.promised)}`
        : undefined;
    },
  },
  {
    name: 'refuses-lower-ballots-only',
    statement:
      'An acceptor refuses a ballot only if it has promised a higher ballot, and its nack names that ballot.',
    wrong({ sent, before: { history } }) {
      const nack = sent.find((message) => message.type === 'nack');
      return nack &&
        (compareBallots(nack.promised, nack.ballot) <= 0 ||
          compareBallots(nack.promised, history.promised) !== 0)
        ? `${nack.from} refuses ${showBallot(nack.ballot)} because of ${showBallot(nack.promised)}, while its highest promise is ${showBallot(history.promised)}`
        : undefined;
    },
  },
  {
    name: 'acceptor-answers',
    statement:
      'An acceptor responds to every request that its promises allow, even to a repeated request, because the earlier response may have been lost.',
    wrong({ event, sent, before: { history } }) {
      if (event.type !== 'receive' || sent.length > 0) return undefined;
      const { message } = event;
      const mustRespond =
        (message.type === 'prepare' && compareBallots(message.ballot, history.promised) > 0) ||
        (message.type === 'confirm' && compareBallots(message.ballot, history.promised) >= 0) ||
        (message.type === 'accept' &&
          message.slot > history.chosenUpTo &&
          compareBallots(message.ballot, history.promised) >= 0);
      return mustRespond
        ? `${message.to[0]} does not respond to the ${message.type} request of ${message.from}`
        : undefined;
    },
  },
];

/** Returns the last slot that has an accepted or a reported proposal, or 0. */
const lastSlotOf = ({ accepted }: AcceptorHistory, reported: readonly SlotProposal[]) =>
  Math.max(0, ...accepted.map(({ slot }) => slot), ...reported.map(({ slot }) => slot));
