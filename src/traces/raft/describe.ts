/**
 * Describes the lines and messages of a Raft trace in words, for the report on a line that Raft does not
 * allow.
 */
import type { Refused } from '../explanation.ts';
import type { TraceReport } from '../report.ts';
import type { NumberedLine } from '../run.ts';
import type { Fact, FactLine, Message } from './facts.ts';

/** Describes a message as a noun phrase, without its sender and recipient. */
export function showMessage(message: Message): string {
  const { term } = message;
  switch (message.type) {
    case 'request-vote':
      return `a vote request of term ${term} (last entry: ${message.lastIndex} of term ${message.lastTerm})`;
    case 'vote':
      return message.granted ? `a vote in term ${term}` : `the refusal of a vote in term ${term}`;
    case 'append': {
      const { prevIndex, prevTerm, entries, commit } = message;
      const entryCount = entries === 0 ? 'no entries' : `${entries} ${entries === 1 ? 'entry' : 'entries'}`;
      return `an append request of term ${term} (${entryCount} after entry ${prevIndex} of term ${prevTerm}, ${commit} committed)`;
    }
    case 'appended':
      return message.success
        ? `an append response of term ${term} (has the log up to ${message.index})`
        : `an append response of term ${term} (refuses the entries)`;
  }
}

/** Returns the report on a refused line: what the line records, why it is refused, and what was allowed. */
export function describeRefusal(
  { place, number, content }: NumberedLine<FactLine>,
  { because, instead }: Refused,
): NonNullable<TraceReport['refusal']> {
  const allowed = instead === undefined ? [] : [instead];
  return { place, line: number, actor: content.actor, told: describeFactLine(content), because, allowed };
}

/** Describes a line of a trace: the server, followed by each of the line's facts. */
function describeFactLine({ actor, event, facts }: FactLine): string {
  const name = event === undefined ? actor : `${actor} (${event})`;
  return `server ${name} ${facts.map(describeFact).join(', ')}`;
}

function describeFact(fact: Fact): string {
  switch (fact.type) {
    case 'start':
      return 'starts';
    case 'state': {
      const { role, term, vote, log, commit } = fact.state;
      const voted = vote === null ? 'no vote' : `vote for ${vote}`;
      return `is a ${role} in term ${term} (${voted}, ${log} entries, ${commit} committed)`;
    }
    case 'receive':
      return `receives ${showMessage(fact.message)} from ${fact.message.from}`;
    case 'send':
      return `sends ${showMessage(fact.message)} to ${fact.message.to}`;
    case 'append':
      return 'appends an entry';
    case 'change':
      return `proposes to ${fact.changes.map(({ server, votes }) => `${votes ? 'add' : 'remove'} ${server}`).join(' and ')}`;
    case 'configure':
      return `switches to the servers ${fact.servers.join(', ')}`;
  }
}
