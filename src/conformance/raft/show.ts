/** Formats the logs, messages, inputs and responses of external Raft servers as short texts for reports. */
import { canonical } from '../../../model-check/internal.ts';
import type { Input } from '../programs/local-state.ts';
import type { ExternalServerEvent, ServerMessage } from './cluster.ts';
import { parseStandardMessages } from './messages.ts';

/** Formats a log as `[x1@1 y2@3]`, where each entry is written as `command@term`. */
export const showLog = (log: readonly { readonly term: number; readonly command?: unknown }[]) =>
  `[${log.map(({ term, command }) => `${typeof command === 'string' ? command : JSON.stringify(command)}@${term}`).join(' ')}]`;

/**
 * Formats a message without its sender and recipients. A message that lacks the standard fields, which are
 * those of Figure 2 of the Raft paper (see messages.ts), is shown as JSON. A position in the log is written
 * as `index@term`.
 */
export function showMessage(rawMessage: ServerMessage): string {
  const [message] = parseStandardMessages([rawMessage]);
  switch (message?.type) {
    case 'request-vote':
      return `request-vote (term ${message.term}, last entry ${message.lastIndex}@${message.lastTerm})`;
    case 'vote':
      return `vote (term ${message.term}${message.granted ? '' : ', refused'})`;
    case 'append':
      return `append (term ${message.term}, ${showLog(message.entries)} after ${message.prevIndex}@${message.prevTerm}, commit ${message.commit})`;
    case 'appended':
      return `appended (term ${message.term}, index ${message.index}${message.success ? '' : ', refused'})`;
    case 'install-snapshot':
      return `install-snapshot (term ${message.term}, up to ${message.lastIndex}@${message.lastTerm})`;
    default:
      return canonical({ ...rawMessage, from: undefined, to: undefined });
  }
}

/** Formats an input of a server: `restart`, `time-out`, `command x1`, or a message with its sender. */
export function showInput(input: Input | ExternalServerEvent): string {
  if (input === 'restart') return input;
  if (input.type === 'receive') return `${showMessage(input.message)} from ${input.message.from}`;
  if (input.type === 'timer') return `timer ${input.name}`;
  if (input.type === 'fail') return `fail ${input.call}`;
  if (input.type === 'compact') return `compact ${input.index}`;
  return input.type === 'command' ? `command ${input.command}` : input.type;
}
