/** Formats the commands, replies and violations of a history, for the terminal and for the HTML page. */
import type { HistoryCommand, HistoryReply, Operation, Violation } from './format.ts';

/**
 * Formats a key or a value. It is quoted unless it is a plain word other than `absent`, which stands for no
 * value.
 */
function showWord(text: string): string {
  return /^[\w.:/+-]+$/.test(text) && text !== 'absent' ? text : JSON.stringify(text);
}

const showValueOrAbsent = (value: string | null) => (value === null ? 'absent' : showWord(value));

/** Formats a command, such as `set x 1 if absent`. */
function showCommand(command: HistoryCommand): string {
  switch (command.op) {
    case 'all':
      return `all of [${command.operations.map(showCommand).join('; ')}]`;
    case 'set': {
      const ttl = 'ttl' in command && command.ttl !== undefined ? ` for ${command.ttl} ms` : '';
      const options = `${command.if ? ` if ${command.if}` : ''}${ttl}`;
      return `set ${showWord(command.key)} ${showWord(command.value)}${options}`;
    }
    case 'compare-and-set':
      return `compare-and-set ${showWord(command.key)} ${showValueOrAbsent(command.expected)} -> ${showWord(command.value)}`;
    case 'increment':
      return `increment ${showWord(command.key)} by ${command.by}`;
    case 'append':
      return `append ${showWord(command.key)} ${showWord(command.value)}`;
    default:
      return `${command.op} ${showWord(command.key)}`;
  }
}

/** Formats a reply. Null stands for an operation that got no reply. */
function showReply(reply: HistoryReply | null): string {
  if (reply === null) return 'no reply';
  if ('done' in reply) return 'done';
  if ('refused' in reply) return `refused (${reply.refused})`;
  if ('values' in reply) return `[${reply.values.map(showValueOrAbsent).join(', ')}]`;
  return showValueOrAbsent(reply.value);
}

/**
 * Formats an operation as it stood just before `line` of the history: a reply on that line or later is not
 * shown.
 */
export function showOperation({ command, returned, reply }: Operation, line: number): string {
  const isPending = returned !== null && returned >= line;
  return `${showCommand(command)} -> ${isPending ? 'no reply yet' : showReply(reply)}`;
}

/** Formats the contents of the store. */
export function showState(state: readonly (readonly [string, string])[]): string {
  return state.length === 0
    ? 'nothing'
    : state.map(([key, value]) => `${showWord(key)} = ${showWord(value)}`).join(', ');
}

/** Formats a timestamp. Returns the empty string unless the timestamp is a number or a string. */
export function showTime(time: unknown): string {
  if (typeof time === 'number') return `${time} ms`;
  return typeof time === 'string' ? time : '';
}

/** Formats the name of a client for a sentence. A bare number becomes "client 3". */
const showClient = (client: string) => (/^\d+$/.test(client) ? `client ${client}` : client);

/** Describes a violation, one sentence per element. */
export function explainViolation(violation: Violation): string[] {
  const { line, shortest, client, command, reply, fitting, all, failedWrite } = violation;
  const validReplies = fitting.map(showReply).join(' or ');
  const alternatives =
    fitting.length === 0
      ? 'the search did not find a valid reply'
      : `${validReplies}${all ? '' : ', for example,'} would have been valid`;
  return [
    `No order of the operations explains the reply on line ${line}: ${showClient(client)} got ${showReply(reply)} for ${showCommand(command)}; ${alternatives}.`,
    shortest
      ? 'Before that reply, the history is linearizable.'
      : 'An earlier reply may be wrong too: the search for one was cut short.',
    ...(failedWrite
      ? [
          `The value that was read comes from the write on line ${failedWrite.invoked}, which line ${failedWrite.reported} reported as failed.`,
        ]
      : []),
  ];
}
