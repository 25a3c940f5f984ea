/**
 * The full replica: the plain replica (../plain/replica.ts), with quorums that depend on the slot. It has
 * further rules in reads.ts, snapshots.ts and catch-up.ts.
 */
import { compareBallots } from '../../ballot.ts';
import { includesQuorum, type QuorumSystem } from '../../quorum.ts';
import type { Effect, Role } from '../../role.ts';
import { compareSlotProposals, type Decided, type Slot, type SlotProposal } from '../entry.ts';
import { LogMessage } from '../message.ts';
import { decisions } from '../plain/replica.ts';
import { cachedChangesIn, membersAt } from '../reconfiguration.ts';
import { decide, isDecided, type StateMachine } from '../state-machine.ts';
import { ask, remind, supply } from './catch-up.ts';
import { answer } from './reads.ts';
import { install, replyMessages, truncate } from './snapshots.ts';
import { type ReplicaContext, ReplicaEvent, type ReplicaRule, ReplicaState, type Vote } from './states.ts';

/**
 * Returns the votes received so far, including the one in `event`. Returns undefined if the event is not a
 * vote, or the slot's value is already known.
 */
export function logVotesWith(state: ReplicaState, event: ReplicaEvent): readonly Vote[] | undefined {
  if (event.type !== 'receive' || event.message.type !== 'accepted') return undefined;
  const { from, slot, ballot, value } = event.message;
  if (isDecided(state, slot)) return undefined;
  const vote: Vote = { acceptor: from, proposal: { slot, ballot, value } };
  const otherVotes = state.votes.filter(
    ({ acceptor, proposal }) => acceptor !== vote.acceptor || !isSameSlotProposal(proposal, vote.proposal),
  );
  return [...otherVotes, vote].sort(compareLogVotes);
}

/**
 * Records the value of a slot: drops the slot's votes, applies as many slots as possible, and replies to
 * clients.
 */
function recordDecision(
  machine: StateMachine,
  context: ReplicaContext,
  state: ReplicaState,
  entry: Decided,
): Effect<ReplicaState, LogMessage> {
  const { votes, ...replicated } = state;
  const { state: after, answers } = decide(machine, replicated, entry);
  const undecided = votes.filter(({ proposal }) => proposal.slot !== entry.slot);
  return { state: { votes: undecided, ...after }, send: replyMessages(context, answers) };
}

/**
 * A replica learns a value from votes only if a phase 2 quorum of that slot's acceptors has voted in one ballot.
 * For a slot s, the replica knows those acceptors once it has applied slot s − `changesAfter`. Until then, it only
 * keeps the votes.
 */
function quorumsAt(
  { quorums, changesAfter }: ReplicaContext,
  { applied, decided }: ReplicaState,
  slot: Slot,
): QuorumSystem | undefined {
  if (changesAfter === undefined) return quorums;
  if (slot > applied + changesAfter) return undefined;
  return membersAt({ acceptors: [], quorums, changesAfter }, cachedChangesIn(decided), slot).quorums;
}

/** Returns whether a phase 2 quorum has voted for a proposal. */
function isVotedFor(context: ReplicaContext, state: ReplicaState, proposal: SlotProposal): boolean {
  const quorums = quorumsAt(context, state, proposal.slot);
  const voters = state.votes
    .filter((vote) => isSameSlotProposal(vote.proposal, proposal))
    .map(({ acceptor }) => acceptor);
  return quorums !== undefined && includesQuorum(quorums.phase2, voters);
}

/**
 * With reconfiguration, applying a slot reveals the acceptors of a later slot, whose votes may already be
 * waiting. Extends `effect` by learning every such slot that has the votes of a quorum.
 */
function learnPendingSlots(
  machine: StateMachine,
  context: ReplicaContext,
  effect: Effect<ReplicaState, LogMessage>,
): Effect<ReplicaState, LogMessage> {
  if (context.changesAfter === undefined) return effect;
  const decisiveVote = effect.state.votes.find(({ proposal }) => isVotedFor(context, effect.state, proposal));
  if (!decisiveVote) return effect;
  const { slot, value } = decisiveVote.proposal;
  const next = recordDecision(machine, context, effect.state, { slot, value });
  const send = [...effect.send, ...announcement(context, { slot, value }), ...next.send];
  return learnPendingSlots(machine, context, { state: next.state, send });
}

function announcement({ id, announcesTo }: ReplicaContext, entry: Decided): LogMessage[] {
  return decisions(id, announcesTo, [entry]);
}

/**
 * The replica learns a slot's value when a phase 2 quorum has accepted one proposal (section 2.3 of "Paxos
 * Made Simple"). Votes are counted separately for each slot.
 */
const learn =
  (machine: StateMachine): ReplicaRule =>
  (context, state, event) => {
    const votes = logVotesWith(state, event);
    if (!votes || event.type !== 'receive' || event.message.type !== 'accepted') return undefined;
    const { slot, ballot, value } = event.message;
    if (!isVotedFor(context, { ...state, votes }, { slot, ballot, value })) return undefined;
    const effect = recordDecision(machine, context, { ...state, votes }, { slot, value });
    const send = [...announcement(context, { slot, value }), ...effect.send];
    return learnPendingSlots(machine, context, { ...effect, send });
  };

/** Records a vote that does not yet complete a quorum. */
const count: ReplicaRule = (_context, state, event) => {
  const votes = logVotesWith(state, event);
  return votes && { state: { ...state, votes }, send: [] };
};

/** The replica learns a slot's value from another replica's decision. */
const learnFromDecision =
  (machine: StateMachine): ReplicaRule =>
  (context, state, event) => {
    if (event.type !== 'receive' || event.message.type !== 'decision') return undefined;
    const { slot, value } = event.message;
    return isDecided(state, slot)
      ? undefined
      : learnPendingSlots(machine, context, recordDecision(machine, context, state, { slot, value }));
  };

function isSameSlotProposal(a: SlotProposal, b: SlotProposal): boolean {
  return a.slot === b.slot && compareBallots(a.ballot, b.ballot) === 0 && a.value === b.value;
}

/** Orders votes by proposal and then by acceptor, so that equal sets of votes are equal lists. */
export function compareLogVotes(a: Vote, b: Vote): number {
  return isSameSlotProposal(a.proposal, b.proposal)
    ? a.acceptor < b.acceptor
      ? -1
      : 1
    : compareSlotProposals(a.proposal, b.proposal);
}

/** The type of the replica role. */
export type ReplicaRole<S extends object = ReplicaState> = Role<ReplicaContext, S, ReplicaEvent, LogMessage>;

/**
 * Returns the replica role for a state machine. A replica learns and applies the log, and has no part in
 * choosing values.
 */
export function replicaOf<State = StateMachine['initial']>(
  machine: StateMachine<State>,
): ReplicaRole<ReplicaState & { machine: State }> & ReplicaRole;
export function replicaOf(machine: StateMachine): ReplicaRole {
  return {
    name: 'replica',
    state: ReplicaState,
    event: ReplicaEvent,
    message: LogMessage,
    initial: { votes: [], decided: [], applied: 0, truncated: 0, machine: machine.initial, sessions: {} },
    durable: ReplicaState.pick({
      decided: true,
      applied: true,
      truncated: true,
      machine: true,
      sessions: true,
    }),
    rules: {
      learn: learn(machine),
      count,
      remind,
      'learn-decision': learnFromDecision(machine),
      answer: answer(machine),
      truncate,
      install: (context, state, event) => {
        const effect = install(machine)(context, state, event);
        return effect && learnPendingSlots(machine, context, effect);
      },
      ask,
      supply,
    },
  };
}
