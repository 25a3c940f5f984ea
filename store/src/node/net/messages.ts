/**
 * The wire format of the messages between nodes. The body of a frame is a JSON array of messages.
 *
 * Long Latin-1 strings are moved out of the JSON, where escaping would
 * inflate them. They follow the JSON and a newline as raw bytes, in their order of appearance. A placeholder
 * takes the place of each string: `{ short: n }` stands for n bytes in which each escape such as \u0000 is
 * packed into one byte (texts.ts), and `{ plain: n }` for n bytes of Latin-1.
 */
import { z } from 'zod';
import { LogMessage, LogSnapshot } from '../../../../spec/multi-paxos/message.ts';
import type { PeerMessage } from '../contracts/interfaces.ts';
import { getPayloadStrings } from '../contracts/payload.ts';
import { Probe } from '../contracts/probe.ts';
import { Pulse } from '../contracts/pulse.ts';
import { SnapshotFetch, SnapshotOffer, SnapshotPiece } from '../contracts/snapshot-messages.ts';
import { isLatin1, packEscapes, unpackEscapes } from './texts.ts';

const MAX_MESSAGES_PER_FRAME = 100_000;
const nonSnapshotMessages = LogMessage.options.filter((option) => option !== LogSnapshot);

/** Decodes and validates the messages in the body of a frame. Throws if the bytes are invalid. */
export type MessageDecoder = (bytes: Buffer) => PeerMessage[];

export function createMessageDecoder(serviceMessages: readonly z.ZodObject[] = []): MessageDecoder {
  const message = z.discriminatedUnion('type', [
    SnapshotOffer,
    SnapshotFetch,
    SnapshotPiece,
    Pulse,
    Probe,
    ...serviceMessages,
    ...nonSnapshotMessages,
  ]);
  const frame = z.array(message).max(MAX_MESSAGES_PER_FRAME);
  return (bytes) => frame.parse(parseBody(bytes)) as PeerMessage[];
}

/** A string of up to this many characters stays inside the JSON. */
const MAX_INLINE_STRING_LENGTH = 256;

/** Encodes messages as the body of a frame. */
export function encodeMessages(messages: readonly PeerMessage[]): Buffer {
  const fitsInline = messages.every((message) =>
    getPayloadStrings(message).every(({ length }) => length <= MAX_INLINE_STRING_LENGTH),
  );
  if (fitsInline) return Buffer.from(JSON.stringify(messages));

  const attachments: Buffer[] = [];
  const json = JSON.stringify(messages, (_, value) => {
    if (typeof value !== 'string' || value.length <= MAX_INLINE_STRING_LENGTH || !isLatin1(value))
      return value;
    const packed = packEscapes(value);
    attachments.push(packed ?? Buffer.from(value, 'latin1'));
    return packed ? { short: packed.length } : { plain: value.length };
  });
  return Buffer.concat([Buffer.from(`${json}\n`), ...attachments]);
}

function parseBody(bytes: Buffer): unknown {
  // `JSON.stringify` never writes a raw newline, so the first newline marks the end of the JSON.
  const jsonEnd = bytes.indexOf('\n');
  if (jsonEnd < 0) return JSON.parse(bytes.toString());

  let offset = jsonEnd + 1;
  const readAttachment = (length: unknown): Buffer => {
    const attachment = bytes.subarray(offset, offset + Number(length));
    if (attachment.length !== length)
      throw new Error(
        `a frame announces a string of ${length} bytes, but contains only ${attachment.length}`,
      );
    offset += length;
    return attachment;
  };

  const messages = JSON.parse(bytes.toString('utf8', 0, jsonEnd), (_, value) => {
    if (typeof value !== 'object' || value === null) return value;
    if ('short' in value) return unpackEscapes(readAttachment(value.short));
    return 'plain' in value ? readAttachment(value.plain).toString('latin1') : value;
  });
  if (offset < bytes.length)
    throw new Error(`a frame has ${bytes.length - offset} extra bytes after its last string`);
  return messages;
}
