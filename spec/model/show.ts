import { z } from 'zod';
import { Ballot, showBallot } from '../ballot.ts';
import { Message } from '../message.ts';
import { Proposal, showValue } from '../proposal.ts';

/** Formats a proposal: `(2.p1, v1)`. */
export function showProposal({ ballot, value }: Pick<Proposal, 'ballot' | 'value'>): string {
  return `(${showBallot(ballot)}, ${showValue(value)})`;
}

/** Formats a message briefly: `promise 2.p1, accepted (1.p2, v2)`. */
export function showMessage(message: Message): string {
  const ballotSuffix = 'ballot' in message ? ` ${showBallot(message.ballot)}` : '';
  switch (message.type) {
    case 'promise':
      return `promise${ballotSuffix}, ${message.accepted ? `accepted ${showProposal(message.accepted)}` : 'nothing accepted'}`;
    case 'nack':
      return `nack${ballotSuffix}, promised ${showBallot(message.promised)}`;
    case 'decision':
      return `decision ${showValue(message.value)}`;
    case 'accept':
    case 'accepted':
      return `${message.type} ${showProposal(message)}`;
    case 'prepare':
      return `prepare${ballotSuffix}`;
  }
}

/** Recognizes the values that have a notation of their own, and transforms them into that notation. */
const KnownValueText = z.union([
  Message.transform(showMessage),
  Proposal.transform(showProposal),
  Ballot.transform(showBallot),
  z.null().transform(() => 'none'),
  z.string().transform(showValue),
]);

/** Formats any value in a message or a state of Paxos. */
export function show(value: unknown): string {
  const parsed = KnownValueText.safeParse(value);
  if (parsed.success) return parsed.data;
  if (Array.isArray(value)) return `[${value.map(show).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const parts = Object.entries(value).map(([key, item]) => `${key}: ${show(item)}`);
  return parts.length === 0 ? 'none' : `{${parts.join(', ')}}`;
}
