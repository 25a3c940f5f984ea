/** The invariants of the log. Each function describes a violation, or returns undefined if its invariant holds. */

import { showProposal } from '../../model/show.ts';
import type { Proposal, Value } from '../../proposal.ts';
import { NO_OP, type Slot, showSlotProposal } from '../entry.ts';
import { decodeCommand } from '../state-machine.ts';
import type { ReplicaView } from './facts.ts';
import { READ } from './journal.ts';

/** Only a client's command, or the no-op, may be chosen in a slot. */
export function checkValidity(
  slot: Slot,
  chosen: Proposal[],
  commands: readonly Value[],
): string | undefined {
  const invalid = chosen.find(({ value }) => value !== NO_OP && !commands.includes(value));
  if (!invalid) return undefined;
  return `${showSlotProposal({ slot, ...invalid })} is chosen, but the only commands are ${commands.join(', ')}`;
}

/** Only a single value is chosen in a slot. */
export function checkAgreement(slot: Slot, chosen: Proposal[]): string | undefined {
  const conflicting = chosen.find(({ value }) => value !== chosen[0]!.value);
  if (!conflicting) return undefined;
  return `${showProposal(chosen[0]!)} and ${showProposal(conflicting)} are both chosen in slot ${slot}`;
}

/** A replica never learns that a value has been chosen in a slot unless it actually has been. */
export function checkLearnedIsChosen(
  slot: Slot,
  learned: { replica: string; value: Value | null }[],
  chosen: Proposal[],
): string | undefined {
  const mistaken = learned.find(
    ({ value }) => value !== null && !chosen.some((proposal) => proposal.value === value),
  );
  if (!mistaken) return undefined;
  const actual =
    chosen.length === 0
      ? 'no value is chosen there'
      : `what is chosen there is ${chosen.map(showProposal).join(', ')}`;
  return `${mistaken.replica} has learned ${mistaken.value} in slot ${slot}, but ${actual}`;
}

/** For any two replicas, the commands that one has applied are a prefix of those that the other has applied. */
export function checkPrefix(a: ReplicaView, b: ReplicaView): string | undefined {
  if (a.journal.startsWith(b.journal) || b.journal.startsWith(a.journal)) return undefined;
  return `${a.replica} has applied ${a.journal}, but ${b.replica} has applied ${b.journal}`;
}

/** A replica applies a slot only if it knows the values chosen in all earlier slots. */
export function checkNoGap({ replica, applied, decided, truncated }: ReplicaView): string | undefined {
  const slots = Array.from({ length: applied }, (_, index) => index + 1);
  const missing = slots.find((slot) => slot > truncated && !decided.some((entry) => entry.slot === slot));
  if (missing === undefined) return undefined;
  return `${replica} has applied slot ${applied} without knowing the value chosen in slot ${missing}`;
}

/**
 * A replica has applied exactly the commands of a prefix of the log, in slot order. Repeated writes are ignored here,
 * because `at-most-once` reports them.
 */
export function checkInOrder({ replica, applied, decided, journal }: ReplicaView): string | undefined {
  const operations = decided
    .filter(({ slot }) => slot <= applied)
    .flatMap(({ value }) => decodeCommand(value)?.operation ?? [])
    .filter((operation) => operation !== READ);
  const expectedWrites = [...new Set(operations)].join('');
  const appliedWrites = [...new Set(journal)].join('');
  if (expectedWrites === appliedWrites) return undefined;
  return `${replica} has applied ${journal || 'nothing'}, but the log up to slot ${applied} contains ${expectedWrites || 'no command'}`;
}

/** A command takes effect at most once, even if it is chosen in several slots. */
export function checkAtMostOnce({ replica, journal }: ReplicaView): string | undefined {
  const duplicate = [...journal].find((operation, index) => journal.indexOf(operation) !== index);
  return duplicate && `${replica} has applied ${journal}: ${duplicate} took effect twice`;
}

/** All replicas compute the same reply to a command. */
export function checkSameReplies(a: ReplicaView, b: ReplicaView): string | undefined {
  const client = Object.keys(a.sessions).find((name) => {
    const sessionA = a.sessions[name];
    const sessionB = b.sessions[name];
    return sessionA?.number === sessionB?.number && sessionA?.reply !== sessionB?.reply;
  });
  if (!client) return undefined;
  return `the reply to ${client} is "${a.sessions[client]?.reply}" at ${a.replica}, but "${b.sessions[client]?.reply}" at ${b.replica}`;
}
