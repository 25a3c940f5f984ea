/** The acceptor of the log in the most general environment: any request of leaders, in any order, and truncation by replicas. */

import type { Crash, Outcome } from '../../../model-check/index.ts';
import { type ActorId, type Ballot, compareBallots, showBallot } from '../../ballot.ts';
import { isSameProposal } from '../../facts.ts';
import type { Value } from '../../proposal.ts';
import { showProposal } from '../../show.ts';
import type { LogTopology } from '../configuration.ts';
import { acceptorContext } from '../contexts.ts';
import { type Slot, type SlotProposal, showSlotProposal, withEntry } from '../entry.ts';
import type { LogMessage, LogReceive } from '../message.ts';
import { type LogRoles, logRoles } from '../multi-paxos.ts';
import type { LogAcceptorState } from '../states.ts';
import { type Instance, instanceOf } from './instance.ts';
import { type Lemma, type OpenActor, type OpenState, takingSteps } from './open-actor.ts';

/** An acceptor's commitments, according to its messages; they survive crashes. */
interface Bound {
  /** The highest ballot of its promises and votes. */
  readonly promised: Ballot | null;
  /** By slot: its last accepted proposal. */
  readonly accepted: readonly SlotProposal[];
  /** The last slot that a replica has allowed it to truncate. */
  readonly chosenUpTo: number;
}

type AcceptorLemma = Lemma<LogAcceptorState, Bound, LogReceive>;

/** The value that the leader of a ballot proposes in a slot: one only, and the same as that of some other ballots. */
export type Proposed = (ballot: Ballot, slot: Slot) => readonly Value[];

export function openAcceptor(
  topology: LogTopology,
  proposed: Proposed,
  roles: LogRoles = logRoles,
  id: ActorId = topology.first[0] as ActorId,
): OpenActor<LogAcceptorState, Bound, LogReceive> {
  const role = roles.acceptor;
  const context = acceptorContext(topology, true, id);
  const events = requests(topology, id, proposed);
  return {
    name: id,
    role: role.name,
    initial: { state: role.initial, history: { promised: null, accepted: [], chosenUpTo: 0 } },
    events: () => events,
    transition: takingSteps(role, context),
    remember,
    key: (current) => JSON.stringify(current),
    lemmas: lemmasOf(instanceOf(topology, topology.first)),
  };
}

/** All possible requests of leaders and replicas to an acceptor. */
function requests({ ballots, slots, replicas, clients }: LogTopology, id: ActorId, proposed: Proposed) {
  const to = [id];
  const messages = ballots.flatMap((ballot): LogMessage[] => [
    ...slots.map((first) => ({ type: 'prepare' as const, from: ballot.proposer, to, ballot, first })),
    ...slots.flatMap((slot) =>
      proposed(ballot, slot).map((value) => ({
        ...{ type: 'accept' as const, from: ballot.proposer, to },
        ...{ ballot, slot, value },
      })),
    ),
    ...clients.map((client) => ({
      ...{ type: 'confirm' as const, from: ballot.proposer, to, ballot, client: client.id, number: 1 },
    })),
  ]);
  const truncations = replicas
    .slice(0, 1)
    .flatMap((from) => slots.map((last): LogMessage => ({ type: 'truncated', from, to, last })));
  const crash: Crash = { type: 'crash', actors: to };
  return [...[...messages, ...truncations].map((message) => ({ type: 'receive' as const, message })), crash];
}

const higher = (a: Ballot | null, b: Ballot | null) => (compareBallots(a, b) > 0 ? a : b);

function remember(
  { history }: OpenState<LogAcceptorState, Bound>,
  event: LogReceive | Crash,
  { send }: Outcome<LogAcceptorState, LogMessage>,
): Bound {
  const truncated = event.type === 'receive' && event.message.type === 'truncated' ? event.message.last : 0;
  let { promised, accepted } = history;
  for (const message of send) {
    if (message.type !== 'promise' && message.type !== 'accepted') continue;
    promised = higher(message.ballot, promised);
    if (message.type === 'promise') continue;
    const { slot, ballot, value } = message;
    accepted = withEntry(accepted, { slot, ballot, value });
  }
  return { promised, accepted, chosenUpTo: Math.max(history.chosenUpTo, truncated) };
}

/** Its promise and its last accepted proposal in one slot. */
function inSlot({ promised, accepted }: Bound, slot: Slot) {
  const last = accepted.find((each) => each.slot === slot);
  return { promised, accepted: last ? { ballot: last.ballot, value: last.value } : null };
}

const lemmasOf = (instance: Instance): AcceptorLemma[] => [
  {
    name: 'promise-is-phase-1b',
    statement:
      "A promise is, in each slot that it covers, Phase 1b of Lamport's Paxos: of a higher ballot than any before, with the last proposal accepted there.",
    wrong({ event, sent, before: { history } }) {
      const promise = sent.find((message) => message.type === 'promise');
      if (!promise) return undefined;
      const { from, ballot, first, accepted, truncated } = promise;
      if (event.type !== 'receive' || event.message.type !== 'prepare')
        return `${from} promises ${showBallot(ballot)} without a request`;
      const asked = event.message;
      if (compareBallots(asked.ballot, ballot) !== 0 || first > asked.first)
        return `${from} is asked to promise ${showBallot(asked.ballot)} from slot ${asked.first} on, and promises ${showBallot(ballot)} from slot ${first} on`;
      if (truncated > history.chosenUpTo)
        return `${from} reports slot ${truncated} to be decided, and knows that only of slots 1 to ${history.chosenUpTo}`;
      for (let slot = Math.max(first, truncated + 1); slot <= slotsOf(history, accepted); slot++) {
        // The same promise may be given again: the one before may be lost.
        const isAgain = compareBallots(ballot, history.promised) === 0;
        const state = inSlot(isAgain ? { ...history, promised: null } : history, slot);
        const promised = instance.phase1b(state, ballot);
        if (!promised) return `${from} promises ${showBallot(ballot)} after ${showBallot(history.promised)}`;
        const reported = accepted.filter((each) => each.slot === slot);
        if (reported.length > 1 || !isSameProposal(reported[0] ?? null, promised.accepted))
          return `${from} reports ${reported.map(showProposal).join(' and ') || 'nothing'} in slot ${slot}, and has last accepted ${promised.accepted ? showProposal(promised.accepted) : 'nothing'} there`;
      }
      return undefined;
    },
  },
  {
    name: 'vote-is-phase-2b',
    statement:
      "A vote is Phase 2b of Lamport's Paxos in its slot: for what a leader proposes there, in a ballot not lower than any promised for any slot.",
    wrong({ event, sent, before: { history } }) {
      const vote = sent.find((message) => message.type === 'accepted');
      if (!vote) return undefined;
      const { from, slot } = vote;
      const proposal = { ballot: vote.ballot, value: vote.value };
      const accept = event.type === 'receive' && event.message.type === 'accept' ? event.message : undefined;
      if (!accept || accept.slot !== slot || !isSameProposal(accept, proposal))
        return `${from} accepts ${showSlotProposal(vote)} without a request`;
      return instance.phase2b(inSlot(history, slot), proposal)
        ? undefined
        : `${from} accepts ${showSlotProposal(vote)} though it has promised ${showBallot(history.promised)}`;
    },
  },
  {
    name: 'confirms-no-deposed-leader',
    statement:
      'An acceptor confirms a leader of a read only if it has promised no higher ballot, and that read only.',
    wrong({ event, sent, before: { history } }) {
      const confirmed = sent.find((message) => message.type === 'confirmed');
      if (!confirmed) return undefined;
      const { from, ballot, client, number } = confirmed;
      const asked = event.type === 'receive' && event.message.type === 'confirm' ? event.message : undefined;
      if (asked?.client !== client || asked.number !== number || compareBallots(asked.ballot, ballot) !== 0)
        return `${from} confirms ${showBallot(ballot)} for read ${number} of ${client} without a request`;
      return compareBallots(ballot, history.promised) < 0
        ? `${from} confirms the leader of ${showBallot(ballot)}, and has promised ${showBallot(history.promised)}`
        : undefined;
    },
  },
  {
    name: 'refuses-lower-ballots-only',
    statement: 'An acceptor refuses a ballot only if it has promised a higher one, which it names.',
    wrong({ sent, before: { history } }) {
      const nack = sent.find((message) => message.type === 'nack');
      return nack &&
        (compareBallots(nack.promised, nack.ballot) <= 0 ||
          compareBallots(nack.promised, history.promised) !== 0)
        ? `${nack.from} refuses ${showBallot(nack.ballot)} because of ${showBallot(nack.promised)}, and has promised ${showBallot(history.promised)}`
        : undefined;
    },
  },
  {
    name: 'acceptor-answers',
    statement:
      'An acceptor answers each request that no promise forbids, however often it comes: the answer before may be lost.',
    wrong({ event, sent, before: { history } }) {
      if (event.type !== 'receive' || sent.length > 0) return undefined;
      const { message } = event;
      const isDue =
        (message.type === 'prepare' && compareBallots(message.ballot, history.promised) > 0) ||
        (message.type === 'confirm' && compareBallots(message.ballot, history.promised) >= 0) ||
        (message.type === 'accept' &&
          message.slot > history.chosenUpTo &&
          compareBallots(message.ballot, history.promised) >= 0);
      return isDue
        ? `${message.to[0]} does not answer the ${message.type} request of ${message.from}`
        : undefined;
    },
  },
];

const slotsOf = ({ accepted }: Bound, reported: readonly SlotProposal[]) =>
  Math.max(0, ...accepted.map(({ slot }) => slot), ...reported.map(({ slot }) => slot));
