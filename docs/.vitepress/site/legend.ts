/** The legend under a run's diagram, which explains the notation with examples from that run. */
import type { CounterexampleStep } from '../../../model-check/index.ts';
import { type Ballot, showBallot } from '../../../spec/ballot.ts';
import { READ } from '../../../spec/multi-paxos/model/journal.ts';
import { decodeCommand } from '../../../spec/multi-paxos/state-machine.ts';
import { listed } from './words.ts';

interface NamedActor {
  readonly name: string;
  readonly role: string;
}

/** The marks of Raft's common messages in a diagram, by type. Other messages are marked with their term. */
const RAFT_LABELS: Readonly<Record<string, { label: string; meaning: string }>> = {
  'request-vote': { label: 'ask', meaning: 'a request for votes' },
  vote: { label: 'vote', meaning: 'a vote' },
  append: { label: 'app', meaning: 'an append' },
  appended: { label: 'ack', meaning: 'the confirmation of an append' },
  reply: { label: 'done', meaning: 'the reply for a committed entry' },
};

export interface MessageFields {
  readonly type?: string;
  readonly ballot?: Ballot | null;
  readonly term?: number;
  readonly value?: unknown;
  readonly success?: boolean;
}

const REFUSAL_LABEL = { label: 'no', meaning: 'the refusal of an append' };

export const findRaftLabel = ({ type = '', success }: MessageFields) =>
  success === false ? REFUSAL_LABEL : RAFT_LABELS[type];

export function describeNotation(
  steps: readonly CounterexampleStep[],
  actors: readonly NamedActor[],
): string {
  if (steps.length === 0) return '';
  const messages = steps.flatMap(({ sent }) => sent as MessageFields[]);
  return [describeColumns(actors), describeBallots(messages), describeCommands(messages)]
    .filter((text) => text !== undefined)
    .join(' ');
}

function describeColumns(actors: readonly NamedActor[]): string {
  const groups = [...new Set(actors.map(({ role }) => role))].map((role) => {
    const names = actors.filter((actor) => actor.role === role).map(({ name }) => name);
    return names.join() === role ? role : `${role}${names.length > 1 ? 's' : ''} ${names.join(', ')}`;
  });
  return `Time runs down, and an arrow is a message. The columns show ${listed(groups)}.`;
}

function describeBallots(messages: readonly MessageFields[]): string | undefined {
  const ballot = messages.find((message) => message.ballot?.proposer)?.ballot;
  if (ballot) return `The ballot ${showBallot(ballot)} is round ${ballot.round} of ${ballot.proposer}.`;
  const term = messages.find((message) => message.term)?.term;
  if (!term) return undefined;
  const marks = messages.flatMap((message) => {
    if (message.term === undefined) return [];
    const { label, meaning } = findRaftLabel(message) ?? {
      label: `T${term}`,
      meaning: `another message of term ${term}`,
    };
    return `“${label}” is ${meaning}`;
  });
  return `The marks show what a step sends: ${listed([...new Set(marks)])}. The color changes with the term, and x@${term} is an entry x of term ${term}.`;
}

function describeCommands(messages: readonly MessageFields[]): string | undefined {
  for (const { value } of messages) {
    const command = typeof value === 'string' && decodeCommand(value);
    if (!command) continue;
    const request = command.operation === READ ? 'a read' : `the command ${command.operation}`;
    return `The value ${value} is request ${command.number} of client ${command.client}: ${request}.`;
  }
  return undefined;
}
