import type { HistoryCommand, HistoryReply, Operation, Violation } from './format.ts';

/** A key or a value, quoted unless it is one plain word. */
function word(text: string): string {
  return /^[\w.:/+-]+$/.test(text) && text !== 'absent' ? text : JSON.stringify(text);
}

const valueOrAbsent = (value: string | null) => (value === null ? 'absent' : word(value));

/** Formats a command. */
export function showCommand(command: HistoryCommand): string {
  switch (command.op) {
    case 'all':
      return `all of [${command.operations.map(showCommand).join('; ')}]`;
    case 'set': {
      const ttl = 'ttl' in command && command.ttl !== undefined ? ` for ${command.ttl} ms` : '';
      const ifAny = `${command.if ? ` if ${command.if}` : ''}${ttl}`;
      return `set ${word(command.key)} ${word(command.value)}${ifAny}`;
    }
    case 'compare-and-set':
      return `compare-and-set ${word(command.key)} ${valueOrAbsent(command.expected)} -> ${word(command.value)}`;
    case 'increment':
      return `increment ${word(command.key)} by ${command.by}`;
    case 'append':
      return `append ${word(command.key)} ${word(command.value)}`;
    default:
      return `${command.op} ${word(command.key)}`;
  }
}

/** Formats a response; null means that there is none. */
export function showReply(reply: HistoryReply | null): string {
  if (reply === null) return 'no answer';
  if ('done' in reply) return 'done';
  if ('refused' in reply) return `refused (${reply.refused})`;
  if ('values' in reply) return `[${reply.values.map(valueOrAbsent).join(', ')}]`;
  return valueOrAbsent(reply.value);
}

/** Formats an operation, with its response if that comes before `line`. */
export function showOperation({ command, returned, reply }: Operation, line: number): string {
  const isLater = returned !== null && returned >= line;
  return `${showCommand(command)} -> ${isLater ? 'not answered yet' : showReply(reply)}`;
}

/** Formats the contents of the store. */
export function showState(state: readonly (readonly [string, string])[]): string {
  return state.length === 0
    ? 'nothing'
    : state.map(([key, value]) => `${word(key)} = ${word(value)}`).join(', ');
}

/** Formats a timestamp; empty unless it is a number or a string. */
export function showTime(time: unknown): string {
  if (typeof time === 'number') return `${time} ms`;
  return typeof time === 'string' ? time : '';
}

/** The name of a client in a sentence. */
const who = (client: string) => (/^\d+$/.test(client) ? `client ${client}` : client);

/** Describes a violation, one sentence per element. */
export function explain(violation: Violation): string[] {
  const { line, shortest, client, command, reply, fitting, all, failedWrite } = violation;
  const other = fitting.map(showReply).join(' or ');
  const fitted =
    fitting.length === 0
      ? 'what would have fitted was not found'
      : `${other}${all ? '' : ', say,'} would have fitted`;
  return [
    `No order of the operations explains the answer of line ${line}: ${who(client)} is answered ${showReply(reply)} to ${showCommand(command)}; ${fitted}.`,
    shortest
      ? 'Every shorter prefix of the history is linearizable.'
      : 'A shorter prefix may be non-linearizable too: the search for one was cut short.',
    ...(failedWrite
      ? [
          `That is what the operation of line ${failedWrite.invoked} was to write, and line ${failedWrite.reported} reported that operation as failed.`,
        ]
      : []),
  ];
}
