import type { PeerMessage } from './interfaces.ts';

/** A smaller message costs so little that a second copy does no harm. */
export const LARGE_MESSAGE_CHARS = 16 * 1024;

/** Returns the strings of a message that may be long, because they hold client data. */
export function getPayloadStrings(message: PeerMessage): readonly string[] {
  switch (message.type) {
    case 'promise':
      return message.accepted.map(({ value }) => value);
    case 'snapshot-piece':
      return [
        ...message.rows.map(([, value]) => value ?? ''),
        ...Object.values(message.sessions).map(({ reply }) => reply),
      ];
    default:
      if ('value' in message) return [message.value];
      return 'query' in message ? [message.query] : [];
  }
}

export const countPayloadChars = (message: PeerMessage): number =>
  getPayloadStrings(message).reduce((sum, { length }) => sum + length, 0);
