/**
 * The history of a leader: a record of the messages that it has sent and received. The lemmas in
 * leader-lemmas.ts judge each step against this record, instead of trusting the leader's own bookkeeping.
 */
import type { Crash, Outcome } from '../../../../model-check/index.ts';
import { type ActorId, type Ballot, compareBallots } from '../../../ballot.ts';
import type { Decided, Slot } from '../../../log/entry.ts';
import type { LogMessage } from '../../../log/message.ts';
import type { LogTopology } from '../../../log/model/configuration.ts';
import type { LeaderEvent, LeaderState, Reported } from '../../../log/states.ts';
import type { Proposal, Value } from '../../../proposal.ts';
import { createPaxosInstance, type PaxosInstance } from './instance.ts';
import type { OpenState, OpenStep } from './open-actor.ts';
import { acceptorsOfSlot } from './outcome.ts';

/** A read for which a leader has requested confirmations. */
export interface ReadHistory {
  /** The slots in which no value could have been chosen yet when the leader requested the confirmations. */
  readonly free: readonly Slot[];
  /** The acceptors that the leader has asked to confirm its leadership. */
  readonly asked: readonly ActorId[];
  /** The acceptors that have confirmed since then. */
  readonly confirmed: readonly ActorId[];
}

export interface LeaderHistory {
  /** The highest ballot that the leader has ever started. */
  readonly ballot: Ballot | null;
  /**
   * The slots that the leader has been told are decided. A crash keeps only the slots before the first gap.
   */
  readonly known: readonly Slot[];

  // The remaining fields describe the current ballot, and are reset by a crash.
  /** The first slot that the prepare request covers. */
  readonly first: Slot;
  /** The recipients of the prepare request. */
  readonly asked: readonly ActorId[];
  /** The first promise of each acceptor that arrived during phase 1. */
  readonly promises: Readonly<Record<ActorId, Reported>>;
  /** The first value that the leader proposed in each slot. */
  readonly proposed: Readonly<Record<Slot, Value>>;
  /** The reads for which the leader has requested confirmations, keyed by `readKey`. */
  readonly reads: Readonly<Record<string, ReadHistory>>;
}

export const EMPTY_LEADER_HISTORY: LeaderHistory = {
  ballot: null,
  known: [],
  first: 1,
  asked: [],
  promises: {},
  proposed: {},
  reads: {},
};

export type LeaderStep = OpenStep<LeaderState, LeaderHistory, LeaderEvent>;

/** Identifies a read by its client and its sequence number. */
export const readKey = ({ client, number }: { client: ActorId; number: number }) => `${client} ${number}`;

/** What a leader may do after a given history, according to Lamport's Paxos and the final log. */
export interface LeaderReference {
  /** Returns the acceptors of a slot. */
  readonly acceptorsOf: (slot: Slot) => readonly ActorId[];
  /**
   * Returns the values that Phase 2a of Lamport's Paxos allows in a slot. The result is empty unless a quorum
   * of the slot's acceptors has promised.
   */
  allowedValues(history: LeaderHistory, slot: Slot): readonly Value[];
  /**
   * Returns the slots in which no value can have been chosen yet, in the leader's ballot or in a lower
   * ballot.
   */
  findFreeSlots(history: LeaderHistory): readonly Slot[];
}

/** Creates the reference for a leader, given the log that is chosen in the end. */
export function createLeaderReference(topology: LogTopology, log: readonly Decided[]): LeaderReference {
  const lastSlot = topology.slots.length;
  // A read may depend on the slot after the last one, so that slot is included.
  const members = [...topology.slots, lastSlot + 1].map((slot) => acceptorsOfSlot(topology, log, slot));
  const instances = new Map<string, PaxosInstance>();
  for (const acceptors of members)
    if (!instances.has(acceptors.join()))
      instances.set(acceptors.join(), createPaxosInstance(topology, acceptors));
  const membersOf = (slot: Slot) => members[slot - 1] ?? topology.first;
  // Histories share their `promises` object until a promise arrives, which makes that object a good cache
  // key.
  const allowedCache = new WeakMap<LeaderHistory['promises'], Map<Slot, readonly Value[]>>();

  function allowed({ ballot, first, promises }: LeaderHistory, slot: Slot): readonly Value[] {
    if (ballot === null || slot < first) return [];
    const bySlot = allowedCache.get(promises) ?? new Map<Slot, readonly Value[]>();
    allowedCache.set(promises, bySlot);
    const values =
      bySlot.get(slot) ??
      (instances.get(membersOf(slot).join()) as PaxosInstance).phase2a(ballot, reportsIn(promises, slot));
    bySlot.set(slot, values);
    return values;
  }

  return {
    acceptorsOf: membersOf,
    allowedValues: allowed,
    // A slot is free if the leader has not proposed in it, and every command and the no-op are still allowed.
    findFreeSlots: (history) =>
      [...topology.slots, lastSlot + 1].filter(
        (slot) =>
          !(slot in history.proposed) && allowed(history, slot).length === topology.commands.length + 1,
      ),
  };
}

/**
 * Returns each acceptor's report for a slot: a proposal, or null if it has accepted nothing. An acceptor that
 * has truncated the slot is left out, because its promise says nothing about that slot.
 */
function reportsIn(promises: LeaderHistory['promises'], slot: Slot): Map<ActorId, Proposal | null> {
  const reports = Object.entries(promises).filter(([, { truncated }]) => truncated < slot);
  return new Map(
    reports.map(([id, { accepted }]) => {
      const last = accepted.find((proposal) => proposal.slot === slot);
      return [id, last ? { ballot: last.ballot, value: last.value } : null];
    }),
  );
}

/**
 * Returns whether the leader has been told that a slot is decided, either by a replica or by an acceptor that
 * has truncated the slot.
 */
export function isKnownDecided({ known }: LeaderHistory, slot: Slot): boolean {
  return known.includes(slot);
}

/** Returns the first slot that the leader has not been told is decided. */
export function firstUnknownSlot(history: LeaderHistory): Slot {
  let slot = 1;
  while (isKnownDecided(history, slot)) slot += 1;
  return slot;
}

/** Creates the function that computes a leader's history after a step. */
export const createLeaderHistoryUpdater =
  (reference: LeaderReference) =>
  (
    { state: before, history }: OpenState<LeaderState, LeaderHistory>,
    event: LeaderEvent | Crash,
    { state, send }: Outcome<LeaderState, LogMessage>,
  ): LeaderHistory => {
    if (event.type === 'crash') {
      const { ballot } = history;
      return { ...EMPTY_LEADER_HISTORY, ballot, known: slotsUpTo(firstUnknownSlot(history) - 1) };
    }
    const received = event.type === 'receive' ? withReceived(history, event.message, before.phase) : history;
    // Truncated slots are decided. A leader learns of them from the promises at the moment it ends phase 1.
    const truncationPoints = Object.values(received.promises).map(({ truncated }) => truncated);
    const isElected = before.phase === 'prepare' && state.phase === 'lead';
    const elected = isElected ? withKnownSlots(received, slotsUpTo(Math.max(...truncationPoints))) : received;
    return send.reduce((after, message) => withSent(reference, after, message), elected);
  };

const slotsUpTo = (last: number): Slot[] => Array.from({ length: last }, (_, index) => index + 1);

function withKnownSlots(history: LeaderHistory, slots: readonly Slot[]): LeaderHistory {
  const { known } = history;
  if (slots.every((slot) => known.includes(slot))) return history;
  return { ...history, known: [...new Set([...known, ...slots])].sort((a, b) => a - b) };
}

/** Records a received message. `phase` is the leader's phase before the step. */
function withReceived(
  history: LeaderHistory,
  message: LogMessage,
  phase: LeaderState['phase'],
): LeaderHistory {
  const { ballot, promises, reads } = history;
  if (message.type === 'decision') return withKnownSlots(history, [message.slot]);
  if (message.type === 'truncated') return withKnownSlots(history, slotsUpTo(message.last));

  if (!('ballot' in message) || compareBallots(message.ballot, ballot) !== 0) return history;
  if (message.type === 'promise' && phase === 'prepare' && !(message.from in promises)) {
    const { from, accepted, truncated } = message;
    return { ...history, promises: { ...promises, [from]: { accepted, truncated } } };
  }

  const read = message.type === 'confirmed' ? reads[readKey(message)] : undefined;
  if (message.type !== 'confirmed' || !read || read.confirmed.includes(message.from)) return history;
  const confirmed = [...read.confirmed, message.from].sort();
  return { ...history, reads: { ...reads, [readKey(message)]: { ...read, confirmed } } };
}

/** Records a sent message. A prepare request with a new ballot resets everything except the known slots. */
function withSent(reference: LeaderReference, history: LeaderHistory, message: LogMessage): LeaderHistory {
  if (message.type === 'prepare') {
    const { ballot, first, to } = message;
    if (compareBallots(ballot, history.ballot) === 0)
      return { ...history, asked: [...new Set([...history.asked, ...to])].sort() };
    return { ...EMPTY_LEADER_HISTORY, known: history.known, ballot, first, asked: to };
  }
  if (message.type === 'accept' && !(message.slot in history.proposed))
    return { ...history, proposed: { ...history.proposed, [message.slot]: message.value } };
  if (message.type === 'confirm' && !(readKey(message) in history.reads)) {
    const read = { free: reference.findFreeSlots(history), asked: message.to, confirmed: [] };
    return { ...history, reads: { ...history.reads, [readKey(message)]: read } };
  }
  return history;
}
