/**
 * The lemmas about the form of messages. A server is checked only against the messages that the environment
 * offers, so a server must not send a message of any other form: nothing would check how that message is handled.
 */
import type { RaftMessage } from '../../../raft/message.ts';
import type { Cluster } from './definitions.ts';
import type { ServerLemma } from './history.ts';

const ENVELOPE_FIELDS = ['type', 'from', 'to', 'term'];

const BODY_FIELDS: Readonly<Record<string, readonly string[]>> = {
  'request-vote': ['lastIndex', 'lastTerm'],
  vote: [],
  append: ['prevIndex', 'prevTerm', 'entries', 'commit'],
  appended: ['success', 'index'],
  reply: ['index', 'entry'],
  snapshot: ['applied'],
  'request-pre-vote': ['lastIndex', 'lastTerm'],
  'pre-vote': [],
  ping: ['query'],
  pong: ['query'],
  result: ['query', 'index'],
};

const ENTRY_FIELDS = ['term', 'command', 'members'];

/** Names a type or field in a message that the environment never offers, if there is one. */
function findUnknownPart(message: RaftMessage): string | undefined {
  const bodyFields = BODY_FIELDS[message.type];
  if (!bodyFields) return `the type ${message.type}`;
  for (const field in message)
    if (!ENVELOPE_FIELDS.includes(field) && !bodyFields.includes(field)) return `the field ${field}`;
  if (message.type !== 'append') return undefined;
  const entryField = message.entries.flatMap(Object.keys).find((field) => !ENTRY_FIELDS.includes(field));
  return entryField && `the field ${entryField} in an entry`;
}

export function messageLemmas({ id }: Cluster): ServerLemma[] {
  return [
    {
      name: 'sender-is-named',
      statement: 'A server sends messages in its own name, and only to other servers.',
      wrong({ sent }) {
        for (const { type, from, to } of sent)
          if (from !== id || to.includes(id)) return `${id} sends a ${type} from ${from} to {${to}}`;
        return undefined;
      },
    },
    {
      name: 'message-is-known',
      statement:
        'A server sends only the types of messages, and only the fields, that the environment offers.',
      wrong({ sent }) {
        for (const message of sent) {
          const part = findUnknownPart(message);
          if (part) return `${id} sends a ${message.type} with ${part}, which the lemmas do not cover`;
        }
        return undefined;
      },
    },
  ];
}
