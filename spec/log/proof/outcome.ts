/** The result of a log, by definition: the reference for leaders and replicas, which learn it in any order. */
import type { ActorId } from '../../ballot.ts';
import type { LogTopology } from '../configuration.ts';
import { type Decided, NO_OP, type Slot } from '../entry.ts';
import { journal, READ } from '../journal.ts';
import type { Replicated } from '../state-machine.ts';

export interface Outcome extends Pick<Replicated, 'machine' | 'sessions'> {
  /** By client and number, the reply to each command that has taken effect. */
  readonly replies: Readonly<Record<string, string>>;
}

/** A command takes effect in the first slot in which it is chosen, unless a later one of its client has. */
export function outcomeOf(log: readonly Decided[], last: Slot | 0): Outcome {
  let machine = journal.initial;
  const sessions: Record<string, { number: number; reply: string }> = {};
  const replies: Record<string, string> = {};
  for (const { slot, value } of log) {
    if (slot > last || value === NO_OP || value.startsWith('acceptors=')) continue;
    const [client = '', count, operation = ''] = value.split(':');
    const number = Number(count);
    if (number <= (sessions[client]?.number ?? 0)) continue;
    if (operation !== READ) machine += operation;
    sessions[client] = { number, reply: machine };
    replies[`${client} ${number}`] = machine;
  }
  return { machine, sessions, replies };
}

/** The acceptors of a slot: a change is in force a window after its own slot, if it names the one in whose place it comes. */
export function acceptorsOfSlot(
  { first, window }: Pick<LogTopology, 'first' | 'window'>,
  log: readonly Decided[],
  of: Slot,
): readonly ActorId[] {
  let [members, since]: [readonly ActorId[], number] = [first, 0];
  for (const { slot, value } of log) {
    const [, list, after = '0'] = /^acceptors=([^ ]+)(?: after (\d+))?$/.exec(value) ?? [];
    if (list && slot + window <= of && Number(after) === since) [members, since] = [list.split(','), slot];
  }
  return members;
}
