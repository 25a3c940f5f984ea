/** A leader's history of messages and its consequences in each slot, independent of the leader's own state. */
import type { Crash, Outcome } from '../../../model-check/index.ts';
import { type ActorId, type Ballot, compareBallots } from '../../ballot.ts';
import type { Proposal, Value } from '../../proposal.ts';
import type { LogTopology } from '../configuration.ts';
import type { Decided, Slot } from '../entry.ts';
import type { LogMessage } from '../message.ts';
import type { LeaderEvent, LeaderState, Reported } from '../states.ts';
import { type Instance, instanceOf } from './instance.ts';
import type { OpenState, OpenStep } from './open-actor.ts';
import { acceptorsOfSlot } from './outcome.ts';

/** A read for which a leader has requested confirmations. */
export interface ReadHistory {
  /** The slots in which nothing could be chosen yet when it asked. */
  readonly free: readonly Slot[];
  /** The acceptors asked, and those that have since confirmed its leadership. */
  readonly asked: readonly ActorId[];
  readonly confirmed: readonly ActorId[];
}

export interface LeaderHistory {
  /** The highest ballot that it has ever begun. */
  readonly ballot: Ballot | null;
  /** The slots ever announced to it as decided. */
  readonly known: readonly Slot[];
  // All else is about that ballot, and forgotten in a crash.
  /** The first slot of its prepare request, and the recipients. */
  readonly first: Slot;
  readonly asked: readonly ActorId[];
  readonly promises: Readonly<Record<ActorId, Reported>>;
  readonly proposed: Readonly<Record<Slot, Value>>;
  /** By client and number. */
  readonly reads: Readonly<Record<string, ReadHistory>>;
}

export const nothingYet: LeaderHistory = {
  ballot: null,
  known: [],
  first: 1,
  asked: [],
  promises: {},
  proposed: {},
  reads: {},
};

export type LeaderStep = OpenStep<LeaderState, LeaderHistory, LeaderEvent>;

export const readKey = ({ client, number }: { client: ActorId; number: number }) => `${client} ${number}`;

/** The final log, and its consequences for a leader with a given history. */
export interface World {
  readonly members: (slot: Slot) => readonly ActorId[];
  /** The values that Phase 2a of Lamport's Paxos allows in a slot; none without the promises of a quorum of its acceptors. */
  allowed(history: LeaderHistory, slot: Slot): readonly Value[];
  /** The slots in which no value can be chosen yet in its ballot, or in a lower one. */
  free(history: LeaderHistory): readonly Slot[];
}

export function worldOf(topology: LogTopology, log: readonly Decided[]): World {
  const last = topology.slots.length;
  const members = [...topology.slots, last + 1].map((slot) => acceptorsOfSlot(topology, log, slot));
  const instances = new Map<string, Instance>();
  for (const each of members)
    if (!instances.has(each.join())) instances.set(each.join(), instanceOf(topology, each));
  const membersOf = (slot: Slot) => members[slot - 1] ?? topology.first;
  const known = new WeakMap<LeaderHistory['promises'], Map<Slot, readonly Value[]>>();

  function allowed({ ballot, first, promises }: LeaderHistory, slot: Slot): readonly Value[] {
    if (ballot === null || slot < first) return [];
    const bySlot = known.get(promises) ?? new Map<Slot, readonly Value[]>();
    known.set(promises, bySlot);
    const values =
      bySlot.get(slot) ??
      (instances.get(membersOf(slot).join()) as Instance).phase2a(ballot, reportsIn(promises, slot));
    bySlot.set(slot, values);
    return values;
  }

  return {
    members: membersOf,
    allowed,
    free: (history) =>
      [...topology.slots, last + 1].filter(
        (slot) =>
          !(slot in history.proposed) && allowed(history, slot).length === topology.commands.length + 1,
      ),
  };
}

/** The acceptors' reports for a slot. An acceptor that has truncated it has no report, not even an empty one. */
function reportsIn(promises: LeaderHistory['promises'], slot: Slot): Map<ActorId, Proposal | null> {
  const reports = Object.entries(promises).filter(([, { truncated }]) => truncated < slot);
  return new Map(
    reports.map(([id, { accepted }]) => {
      const last = accepted.find((each) => each.slot === slot);
      return [id, last ? { ballot: last.ballot, value: last.value } : null];
    }),
  );
}

/** Whether it was informed that a slot is decided: by a replica, or by an acceptor that has forgotten the slot. */
export function isKnown({ known }: LeaderHistory, slot: Slot): boolean {
  return known.includes(slot);
}

/** The first slot not announced to it as decided. */
export function firstUnknown(history: LeaderHistory): Slot {
  let slot = 1;
  while (isKnown(history, slot)) slot += 1;
  return slot;
}

/** The history after a step. */
export const remembering =
  (world: World) =>
  (
    { state: before, history }: OpenState<LeaderState, LeaderHistory>,
    event: LeaderEvent | Crash,
    { state, send }: Outcome<LeaderState, LogMessage>,
  ): LeaderHistory => {
    if (event.type === 'crash') {
      const { ballot } = history;
      return { ...nothingYet, ballot, known: upTo(firstUnknown(history) - 1) };
    }
    const received = event.type === 'receive' ? withReceived(history, event.message, before.phase) : history;
    // What an acceptor has forgotten is decided. A leader takes that from the promises with which it leads.
    const forgotten = Object.values(received.promises).map(({ truncated }) => truncated);
    const isElected = before.phase === 'prepare' && state.phase === 'lead';
    const elected = isElected ? knowing(received, upTo(Math.max(...forgotten))) : received;
    return send.reduce((after, message) => withSent(world, after, message), elected);
  };

const upTo = (last: number): Slot[] => Array.from({ length: last }, (_, at) => at + 1);

function knowing(history: LeaderHistory, slots: readonly Slot[]): LeaderHistory {
  const { known } = history;
  if (slots.every((slot) => known.includes(slot))) return history;
  return { ...history, known: [...new Set([...known, ...slots])].sort((a, b) => a - b) };
}

function withReceived(
  history: LeaderHistory,
  message: LogMessage,
  phase: LeaderState['phase'],
): LeaderHistory {
  const { ballot, promises, reads } = history;
  if (message.type === 'decision') return knowing(history, [message.slot]);
  if (message.type === 'truncated') return knowing(history, upTo(message.last));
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

function withSent(world: World, history: LeaderHistory, message: LogMessage): LeaderHistory {
  if (message.type === 'prepare') {
    const { ballot, first, to } = message;
    if (compareBallots(ballot, history.ballot) === 0)
      return { ...history, asked: [...new Set([...history.asked, ...to])].sort() };
    return { ...nothingYet, known: history.known, ballot, first, asked: to };
  }
  if (message.type === 'accept' && !(message.slot in history.proposed))
    return { ...history, proposed: { ...history.proposed, [message.slot]: message.value } };
  if (message.type === 'confirm' && !(readKey(message) in history.reads)) {
    const read = { free: world.free(history), asked: message.to, confirmed: [] };
    return { ...history, reads: { ...history.reads, [readKey(message)]: read } };
  }
  return history;
}
