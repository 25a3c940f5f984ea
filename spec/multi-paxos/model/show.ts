/** Formats the messages and values of Multi-Paxos for reports and diagrams. */
import { z } from 'zod';
import { showBallot } from '../../ballot.ts';
import { show } from '../../model/show.ts';
import { showValue } from '../../proposal.ts';
import { SlotProposal, showSlotProposal } from '../entry.ts';
import { Reported } from '../full/states.ts';
import { LogMessage } from '../message.ts';
import type { Change } from '../reconfiguration.ts';
import { READ } from './journal.ts';

/** Formats a message as a short label: `promise 2.p1, accepted (1.p2, c1:1:x) in slot 1`. */
export function showLogMessage(message: LogMessage): string {
  switch (message.type) {
    case 'prepare':
      return `prepare ${showBallot(message.ballot)} from slot ${message.first} on`;
    case 'promise':
      return `promise ${showBallot(message.ballot)}, ${showReport(message)}`;
    case 'accept':
    case 'accepted':
      return `${message.type} ${showSlotProposal(message)}`;
    case 'nack':
      return `nack ${showBallot(message.ballot)}, promised ${showBallot(message.promised)}`;
    case 'decision':
      return `decision ${showValue(message.value)} in slot ${message.slot}`;
    case 'reply':
      return `reply ${showReply(message.reply)} to ${message.to.join(', ')}'s request #${message.number}`;
    case 'request':
      return `request for ${showValue(message.value)}`;
    case 'read':
      return `read #${message.number}${showQuery(message.query)}`;
    case 'confirm':
    case 'confirmed':
      return `${message.type} ${showBallot(message.ballot)} for ${showRead(message.client, message.number)}`;
    case 'truncated':
      return `truncated up to slot ${message.last}${showChanges(message.changes)}`;
    case 'heartbeat':
      return `heartbeat ${showBallot(message.ballot)}`;
    case 'ask':
      return `catch-up request for the slots after ${message.after}`;
    case 'snapshot':
      return `snapshot up to slot ${message.last}${showChanges(message.changes)}`;
    case 'read-index':
      return `${showRead(message.client, message.number)}${showQuery(message.query)} with read index ${message.index}`;
  }
}

/** Formats the changes that a message lists as a suffix. `encodeChange` would hide a name that is listed twice. */
function showChanges(changes: readonly Change[] = []): string {
  const texts = changes.map(({ slot, acceptors, after, about }) => {
    const details = `${after ? ` after ${after}` : ''}${about ? `: ${about}` : ''}`;
    return `acceptors=${acceptors.join(',')}${details} in slot ${slot}`;
  });
  return texts.length === 0 ? '' : ` (changes: ${texts.join(' and ')})`;
}

/** Names a read by its client and its sequence number: `c2's read #1`. */
export function showRead(client: string, sequenceNumber: number): string {
  return `${client}'s read #${sequenceNumber}`;
}

/** Formats the query of a read as a suffix. The checker's state machine has only one query, which is omitted. */
function showQuery(query: string): string {
  return query === READ ? '' : ` (query ${query})`;
}

/** Formats the state machine's reply to a request: `"xy"`, or `"" (empty)`. */
export function showReply(reply: string): string {
  return reply === '' ? '"" (empty)' : `"${reply}"`;
}

/** Formats what a promise reports: the accepted proposals, and how far the log is truncated. */
export function showReport({ accepted, truncated }: Reported): string {
  const proposals = accepted.map(showSlotProposal).join(' and ');
  const votes = accepted.length === 0 ? 'nothing accepted' : `accepted ${proposals}`;
  return truncated === 0 ? votes : `the log truncated up to slot ${truncated}, and ${votes} after it`;
}

/** Recognizes the values that are specific to Multi-Paxos, and transforms each into its text. */
const FormattedLogValue = z.union([
  LogMessage.transform(showLogMessage),
  SlotProposal.transform(showSlotProposal),
  Reported.transform(showReport),
]);

/** Formats any value in a message or a state of Multi-Paxos. */
export function showLog(value: unknown): string {
  const formatted = FormattedLogValue.safeParse(value);
  if (formatted.success) return formatted.data;
  if (Array.isArray(value)) return `[${value.map(showLog).join(', ')}]`;
  return show(value);
}
