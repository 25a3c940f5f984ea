/**
 * The leader of plain Multi-Paxos, from section 3 of Lamport's *Paxos Made Simple*. A leader runs phase 1 once for all
 * slots, proposes the reported values again, and then proposes each new command with phase 2 alone.
 */
import { z } from 'zod';
import { ActorId, Ballot, compareBallots } from '../../ballot.ts';
import { highest, Value } from '../../proposal.ts';
import { includesQuorum, type QuorumSystem } from '../../quorum.ts';
import type { Effect, Role, Rule } from '../../role.ts';
import { NO_OP, Slot, SlotProposal } from '../entry.ts';
import { LogMessage, LogReceive } from '../message.ts';

/** The state of a plain leader. Only `ballot` is durable, so that a restarted leader never uses a ballot twice. */
export const PlainLeaderState = z.strictObject({
  /** The highest ballot that this leader has started. */
  ballot: Ballot.nullable(),
  /** The phase of that ballot. */
  phase: z.enum(['idle', 'prepare', 'lead']),
  /** The next slot to propose in. */
  next: Slot,
  /** The acceptors that have promised during phase 1. */
  promisedBy: z.array(ActorId),
  /** The votes that the promises have reported in the slots from `next` on. */
  reported: z.array(SlotProposal),
  /** The leader knows that all slots up to this one are decided. */
  chosenUpTo: z.int().min(0),
  /** The later slots that the leader knows to be decided. */
  chosen: z.array(Slot),
  /** The promised round in the nack that preempted the ballot, or 0. */
  seenRound: z.int().min(0),
});
export type PlainLeaderState = z.infer<typeof PlainLeaderState>;
type State = PlainLeaderState;

/** The leader's timer. It must fire on one server, again and again, for as long as a client gets no reply. */
export const TimeOut = z.strictObject({ type: z.literal('time-out') });
export type TimeOut = z.infer<typeof TimeOut>;

/** A command from outside the system. The leader handles it like a client's `request` message. */
export const Request = z.strictObject({ type: z.literal('request'), value: Value });
export type Request = z.infer<typeof Request>;

/** The events of the plain leader: a timeout, a request, or a message. */
export const PlainLeaderEvent = z.discriminatedUnion('type', [TimeOut, Request, LogReceive]);
export type PlainLeaderEvent = z.infer<typeof PlainLeaderEvent>;

export interface PlainLeaderContext {
  readonly id: ActorId;
  readonly acceptors: readonly ActorId[];
  readonly quorums: QuorumSystem;
  /** The paper's α: how far the leader may get ahead of the decided prefix of the log. See the rule `decided`. */
  readonly window: number;
}

type LeaderRule = Rule<PlainLeaderContext, State, PlainLeaderEvent, LogMessage>;

/**
 * Phase 1a (section 3): "A newly chosen leader executes phase 1 for infinitely many instances of the consensus
 * algorithm [...]." One prepare request covers all slots from the first one that the leader does not know to be
 * decided.
 */
const phase1a: LeaderRule = ({ id, acceptors }, state, event) => {
  if (event.type !== 'time-out') return undefined;
  const ballot = { round: Math.max(state.ballot?.round ?? 0, state.seenRound) + 1, proposer: id };
  const first = state.chosenUpTo + 1;
  return {
    state: { ...state, ballot, phase: 'prepare', next: first, promisedBy: [], reported: [], seenRound: 0 },
    send: [{ type: 'prepare', from: id, to: acceptors, ballot, first }],
  };
};

/**
 * Returns the state with the promise in `event` added, if the leader is still in phase 1, and that is a new promise
 * for its current ballot. The promise must report the votes of all slots from `next` on.
 */
function withPromise(state: State, event: PlainLeaderEvent): State | undefined {
  if (event.type !== 'receive' || event.message.type !== 'promise') return undefined;
  const { from, ballot, first, accepted, truncated } = event.message;
  if (state.phase !== 'prepare' || compareBallots(ballot, state.ballot) !== 0) return undefined;
  // A promise that leaves out a slot from `next` on could hide a chosen value.
  if (first > state.next || truncated >= state.next) return undefined;
  if (state.promisedBy.includes(from)) return undefined;
  return { ...state, promisedBy: [...state.promisedBy, from], reported: [...state.reported, ...accepted] };
}

/**
 * Phase 2a (section 3): "Recall that, after completing phase 1 of the proposer's algorithm, either the value to be
 * proposed is determined or else the proposer is free to propose any value." The promise that completes a quorum ends
 * phase 1 for every slot.
 */
const phase2a: LeaderRule = (context, state, event) => {
  const after = withPromise(state, event);
  if (!after || !includesQuorum(context.quorums.phase1, after.promisedBy)) return undefined;
  return proposeReported(context, { ...after, phase: 'lead', promisedBy: [] });
};

/** The paper leaves open how promises are counted. The leader notes each promise, until a quorum has promised. */
const collect: LeaderRule = (_context, state, event) => {
  const after = withPromise(state, event);
  return after && { state: after, send: [] };
};

/**
 * Proposes the value of the highest-numbered reported vote in each slot, and fills the gaps before the last reported
 * slot with "a special no-op command that leaves the state unchanged" (section 3). Slots beyond the window follow when
 * the window moves.
 */
function proposeReported(context: PlainLeaderContext, state: State): Effect<State, LogMessage> {
  const { ballot, reported, chosenUpTo } = state;
  if (state.phase !== 'lead' || ballot === null || reported.length === 0) return { state, send: [] };
  const lastReported = reported.reduce((last, { slot }) => Math.max(last, slot), 0);
  const first = Math.max(state.next, chosenUpTo + 1);
  const next = Math.max(first, Math.min(lastReported, chosenUpTo + context.window) + 1);
  const send = Array.from({ length: next - first }, (_, offset) => first + offset).map((slot) => {
    const vote = highest(reported.filter((report) => report.slot === slot));
    return accept(context, ballot, slot, vote?.value ?? NO_OP);
  });
  return { state: { ...state, next, reported: reported.filter(({ slot }) => slot >= next) }, send };
}

function accept({ id, acceptors }: PlainLeaderContext, ballot: Ballot, slot: Slot, value: Value): LogMessage {
  return { type: 'accept', from: id, to: acceptors, ballot, slot, value };
}

/**
 * Section 3: "Clients send commands to the leader, who decides where in the sequence each command should appear."
 * This is phase 2a for a new command, once all reported slots are proposed. A request that comes earlier, or while
 * the next slot is beyond the window, is dropped, and the client retries.
 */
const propose: LeaderRule = (context, state, event) => {
  const request = event.type === 'receive' ? event.message : event;
  const { ballot, next } = state;
  if (request.type !== 'request' || state.phase !== 'lead' || ballot === null) return undefined;
  if (state.reported.length > 0 || next > state.chosenUpTo + context.window) return undefined;
  return { state: { ...state, next: next + 1 }, send: [accept(context, ballot, next, request.value)] };
};

/**
 * Section 3: "In general, suppose a leader can get α commands ahead—that is, it can propose commands i + 1 through
 * i + α after commands 1 through i are chosen." Here, α is `window`. A leader proposes in a slot s only if it knows
 * that all slots up to s − `window` are decided. This applies to new commands, reported values and no-ops.
 *
 * Counting the open slots is not enough: with a window of 2, slot 143 waits for slot 141, even if slot 142 is
 * decided. `chosenUpTo` therefore stops before the first slot that the leader does not know to be decided.
 */
const decided: LeaderRule = (context, state, event) => {
  if (event.type !== 'receive' || event.message.type !== 'decision') return undefined;
  if (event.message.slot <= state.chosenUpTo || state.chosen.includes(event.message.slot)) return undefined;
  const known = [...state.chosen, event.message.slot].sort((a, b) => a - b);
  return moveWindow(context, { ...state, chosen: known });
};

/**
 * Section 3: "The new leader, being a learner in all instances of the consensus algorithm, should know most of the
 * commands that have already been chosen." The `ask` of its own replica tells the leader how far the log is applied.
 * Without this rule, a leader that has restarted, or has missed one decision, would propose all later slots again.
 */
const skip: LeaderRule = (context, state, event) => {
  if (event.type !== 'receive' || event.message.type !== 'ask') return undefined;
  // Another server could fail as the only one that knows these slots. If a server has one name for all its roles,
  // its `ask` reaches the other leaders too, under the name of its acceptor.
  const { from, to } = event.message;
  const isFromOtherServer = from !== context.id && context.acceptors.includes(from);
  if (isFromOtherServer || !to.includes(context.id)) return undefined;
  if (event.message.after <= state.chosenUpTo) return undefined;
  return moveWindow(context, { ...state, chosenUpTo: event.message.after });
};

/** Moves the window over all slots that are now decided without a gap. */
function moveWindow(context: PlainLeaderContext, state: State): Effect<State, LogMessage> {
  const chosenUpTo = state.chosen.reduce((upTo, slot) => (slot === upTo + 1 ? slot : upTo), state.chosenUpTo);
  const chosen = state.chosen.filter((slot) => slot > chosenUpTo);
  return proposeReported(context, { ...state, chosenUpTo, chosen });
}

const IDLE = { phase: 'idle' as const, next: 1, promisedBy: [], reported: [] };

/**
 * Section 2.2: "It is probably a good idea to abandon a proposal if some proposer has begun trying to issue a
 * higher-numbered one." A nack for the current ballot shows that an acceptor has promised a higher one, so the
 * leader steps down, and notes that round. It ignores other nacks.
 */
const preempted: LeaderRule = (_context, state, event) => {
  if (event.type !== 'receive' || event.message.type !== 'nack' || state.phase === 'idle') return undefined;
  if (compareBallots(event.message.ballot, state.ballot) !== 0) return undefined;
  return { state: { ...state, ...IDLE, seenRound: event.message.promised.round }, send: [] };
};

/** The leader is the distinguished proposer of all slots. Safety does not depend on there being only one. */
export const plainLeader: Role<PlainLeaderContext, State, PlainLeaderEvent, LogMessage> = {
  name: 'leader',
  state: PlainLeaderState,
  event: PlainLeaderEvent,
  message: LogMessage,
  initial: { ballot: null, ...IDLE, chosenUpTo: 0, chosen: [], seenRound: 0 },
  durable: PlainLeaderState.pick({ ballot: true }),
  rules: { '1a': phase1a, '2a': phase2a, collect, propose, decided, skip, preempted },
};
