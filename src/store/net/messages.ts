/** The encoding of messages between nodes. It is JSON; from protocol 2 on, long texts follow after the JSON (texts.ts). */
import { z } from 'zod';
import { LogMessage, LogSnapshot } from '../../../spec/log/message.ts';
import { isState } from '../../systems/store/state.ts';
import type { PeerMessage } from '../node/interfaces.ts';
import { LeaseQuery, LeaseReport } from '../node/lease-messages.ts';
import { SnapshotFetch, SnapshotOffer, SnapshotPiece } from '../node/snapshots/messages.ts';
import { FIRST_PROTOCOL } from './handshake.ts';
import { isBytes, lengthen, shorten } from './texts.ts';

type Machine = z.infer<typeof LogSnapshot>['machine'];

/** Zod takes a second to validate some megabytes of arbitrary JSON, in which the node could do nothing else. */
const StoreSnapshot = LogSnapshot.extend({
  machine: z.custom<Machine>(isState, { error: 'expected a state of the store' }),
});
const others = LogMessage.options.filter((option) => option !== LogSnapshot);
const MOST = 100_000;
const FirstMessages = z.array(z.discriminatedUnion('type', [StoreSnapshot, ...others])).max(MOST);
const transfer = [SnapshotOffer, SnapshotFetch, SnapshotPiece] as const;
const Messages = z
  .array(z.discriminatedUnion('type', [...transfer, LeaseQuery, LeaseReport, ...others]))
  .max(MOST);

/** The longest text within the JSON, in characters. */
const SHORT = 256;

/** The texts of a message that may be long. */
function textsOf(message: PeerMessage): readonly string[] {
  switch (message.type) {
    case 'promise':
      return message.accepted.map(({ value }) => value);
    case 'snapshot-piece':
      return [
        ...message.rows.map(([, value]) => value ?? ''),
        ...Object.values(message.sessions).map(({ reply }) => reply),
      ];
    default:
      return 'value' in message ? [message.value] : 'query' in message ? [message.query] : [];
  }
}

export function encodeMessages(protocol: number, messages: readonly PeerMessage[]): Buffer {
  const isShort = messages.every((message) => textsOf(message).every(({ length }) => length <= SHORT));
  if (protocol === FIRST_PROTOCOL || isShort) return Buffer.from(JSON.stringify(messages));
  const texts: Buffer[] = [];
  const json = JSON.stringify(messages, (_, value) => {
    if (typeof value !== 'string' || value.length <= SHORT || !isBytes(value)) return value;
    const short = shorten(value);
    texts.push(short ?? Buffer.from(value, 'latin1'));
    return short ? { short: short.length } : { plain: value.length };
  });
  return Buffer.concat([Buffer.from(`${json}\n`), ...texts]);
}

/**
 * Decodes messages.
 *
 * @throws Error if the bytes are invalid
 */
export function decodeMessages(protocol: number, bytes: Buffer): PeerMessage[] {
  if (protocol === FIRST_PROTOCOL) return FirstMessages.parse(JSON.parse(bytes.toString()));
  const end = bytes.indexOf('\n');
  if (end < 0) return Messages.parse(JSON.parse(bytes.toString()));
  let at = end + 1;
  const next = (length: unknown): Buffer => {
    const text = bytes.subarray(at, at + Number(length));
    if (text.length !== length) throw new Error(`a text of ${length} bytes; there are ${text.length}`);
    at += length;
    return text;
  };
  const messages = JSON.parse(bytes.toString('utf8', 0, end), (_, value) => {
    if (typeof value !== 'object' || value === null) return value;
    if ('short' in value) return lengthen(next(value.short));
    return 'plain' in value ? next(value.plain).toString('latin1') : value;
  });
  if (at < bytes.length) throw new Error(`${bytes.length - at} bytes that belong to no text`);
  return Messages.parse(messages);
}
