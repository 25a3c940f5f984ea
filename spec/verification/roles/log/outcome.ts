/**
 * Defines what a chosen log means: the state after applying it, and the acceptors of each slot. Leaders and
 * replicas learn the log in any order, and their lemmas compare them with these definitions.
 */
import type { ActorId } from '../../../ballot.ts';
import { type Decided, NO_OP, type Slot } from '../../../log/entry.ts';
import type { LogTopology } from '../../../log/model/configuration.ts';
import { journal, READ } from '../../../log/model/journal.ts';
import type { Replicated } from '../../../log/state-machine.ts';

/**
 * The state of the state machine and the client sessions after a prefix of the log, and the replies so far.
 */
export interface AppliedLog extends Pick<Replicated, 'machine' | 'sessions'> {
  /** The reply to each command that has taken effect, keyed by client and sequence number ("c1 2"). */
  readonly replies: Readonly<Record<string, string>>;
}

/**
 * Applies the log up to and including `lastSlot`. A command takes effect in the first slot in which it is
 * chosen, unless a later command of the same client has already taken effect.
 */
export function applyLogUpTo(log: readonly Decided[], lastSlot: Slot | 0): AppliedLog {
  let machine = journal.initial;
  const sessions: Record<string, { number: number; reply: string }> = {};
  const replies: Record<string, string> = {};
  for (const { slot, value } of log) {
    if (slot > lastSlot || value === NO_OP || value.startsWith('acceptors=')) continue;
    const [client = '', numberText, operation = ''] = value.split(':');
    const number = Number(numberText);
    if (number <= (sessions[client]?.number ?? 0)) continue;
    // The checker's state machine appends each write to a string, and replies with the whole string.
    if (operation !== READ) machine += operation;
    sessions[client] = { number, reply: machine };
    replies[`${client} ${number}`] = machine;
  }
  return { machine, sessions, replies };
}

/**
 * Returns the acceptors of `targetSlot`. A reconfiguration takes effect one window after its own slot. It
 * counts only if it names the slot of the reconfiguration that it replaces ("after 3"); without that suffix,
 * it replaces the initial acceptors.
 */
export function acceptorsOfSlot(
  { first, window }: Pick<LogTopology, 'first' | 'window'>,
  log: readonly Decided[],
  targetSlot: Slot,
): readonly ActorId[] {
  let members: readonly ActorId[] = first;
  // The slot of the reconfiguration that is in force, or 0 for the initial acceptors.
  let since = 0;
  for (const { slot, value } of log) {
    const [, list, after = '0'] = /^acceptors=([^ ]+)(?: after (\d+))?$/.exec(value) ?? [];
    if (list && slot + window <= targetSlot && Number(after) === since) {
      members = list.split(',');
      since = slot;
    }
  }
  return members;
}
