/** The properties that the judges of a run test, and what the judges report. */
import { showBallot } from '../../../../spec/ballot.ts';
import { type Proposal, showValue } from '../../../../spec/proposal.ts';
import type { Cause } from './step.ts';

export const STATEMENTS = {
  validity: 'Only a value that has been requested may be chosen.',
  agreement: 'Only a single value is chosen.',
  'learned-is-chosen': 'A process never learns that a value has been chosen unless it actually has been.',
  'in-order': "A replica's state results from the chosen commands, in slot order, each applied at most once.",
  linearizable:
    'A reply follows from the chosen log, and a read sees every write that was applied before it.',
  'keeps-promises': 'An acceptor neither votes in nor confirms a ballot below one that it has promised.',
  'votes-as-asked': 'An acceptor votes only for a proposal that was made.',
  'reports-votes': "A promise reports the acceptor's vote with the highest ballot.",
  'proposes-safely':
    'A value is proposed only if no other value is chosen, or can still be chosen, in the same or a lower ballot.',
  'confirms-reads':
    'A leader serves a read only after a quorum has shown, since the read began, that it is not deposed.',
  'has-features': 'A program implements every feature that it announces.',
};

export interface Breach {
  readonly property: string;
  /** What is wrong at the end of the run. */
  readonly facts: string;
  readonly cause?: Cause | undefined;
}

/** A breach by the message or the log that is being judged. */
export interface Fault extends Partial<Cause> {
  readonly property: keyof typeof STATEMENTS;
  readonly facts: string;
}

export const showProposal = ({ ballot, value }: Proposal) => `(${showBallot(ballot)}, ${showValue(value)})`;
export const quote = (text: unknown) => JSON.stringify(text);
