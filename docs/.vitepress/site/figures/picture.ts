/** The parts of a picture of the last seat, as plain data. */
import type { Message } from '../../../../spec/message.ts';
import type { Desk } from '../frame.ts';

/** The rules that have a switch, by the mutant that removes them. */
export const RULES = {
  'own-value': 'A latecomer backs the latest vote reported',
  'accepts-lower': 'Servers keep their promises',
} as const;
export type RuleName = keyof typeof RULES;

export interface ServerCard {
  readonly id: string;
  readonly note: string;
  readonly hue: string;
  /** The labels of the rows in which the server has promised not to vote any more. */
  readonly closedRows?: readonly string[];
}

/** The votes in one ballot. */
export interface VoteRow {
  readonly label: string;
  readonly hue: string;
  /** By server: a value, empty without a vote, or `?` if hidden from the reader. */
  readonly votes: readonly string[];
  readonly chosen?: string | undefined;
}

/** A message between a desk and a server. */
export interface Letter {
  readonly type: Message['type'];
  readonly desk: Desk;
  readonly server: string;
  readonly isRequest: boolean;
  readonly text: string;
  readonly value?: string | undefined;
  readonly isLost: boolean;
}

const TEXTS = { prepare: 'may I?', promise: 'promised', accept: 'vote', accepted: 'voted', nack: 'refused' };

/** One letter for each server that sends or is sent a message. */
export function lettersOf(messages: readonly Message[], unreachable: readonly string[] = []): Letter[] {
  return messages.flatMap((message) => {
    if (message.type === 'decision') return [];
    const { type, from, to, ballot } = message;
    const isRequest = from === ballot.proposer;
    const reported = type === 'promise' ? message.accepted?.value : undefined;
    return (isRequest ? to : [from]).map((server) => ({
      type,
      desk: ballot.proposer as Desk,
      server,
      isRequest,
      text: reported ? 'had voted' : TEXTS[type],
      value: 'value' in message ? message.value : reported,
      isLost: unreachable.includes(server),
    }));
  });
}
