/**
 * Encodes replies in versions 2 and 3 of the Redis protocol (RESP). An encoded reply is a string with one
 * character per byte. The functions for arrays, sets and maps take elements that are already encoded.
 */
import type { StoreReply } from '../machine/reply.ts';

/** The version of RESP that a client has chosen with HELLO. */
export type RespVersion = 2 | 3;

const CRLF = '\r\n';

export const ENCODED_OK = `+OK${CRLF}`;

/** Encodes a simple string, which must not contain a line break. */
export const encodeSimpleString = (text: string): string => `+${text}${CRLF}`;

/**
 * Encodes an error. The first word of the text, in capitals, is the error code. Line breaks become spaces.
 */
export const encodeError = (text: string): string => `-${text.replaceAll(/[\r\n]+/g, ' ')}${CRLF}`;

export const encodeInteger = (value: number | string): string => `:${value}${CRLF}`;

/** Encodes a bulk string, which may contain any bytes. */
export const encodeBulkString = (bytes: string): string => `$${bytes.length}${CRLF}${bytes}${CRLF}`;

/** Encodes the absence of a value. */
export const encodeNull = (protocol: RespVersion): string => (protocol === 3 ? `_${CRLF}` : `$-1${CRLF}`);

/** Encodes the absence of an array. EXEC replies with this if it has not executed its transaction. */
export const encodeNullArray = (protocol: RespVersion): string =>
  protocol === 3 ? encodeNull(protocol) : `*-1${CRLF}`;

export const encodeArray = (replies: readonly string[]): string =>
  `*${replies.length}${CRLF}${replies.join('')}`;

/** Encodes a set. Version 2 has no sets, and gets an array instead. */
export const encodeSet = (protocol: RespVersion, replies: readonly string[]): string =>
  protocol === 3 ? `~${replies.length}${CRLF}${replies.join('')}` : encodeArray(replies);

/**
 * Encodes a map from names to replies. Version 2 has no maps, and gets an array of alternating names and
 * replies.
 */
export function encodeMap(protocol: RespVersion, entries: readonly (readonly [string, string])[]): string {
  const namesAndValues = entries.flatMap(([name, reply]) => [encodeBulkString(name), reply]);
  return protocol === 3 ? `%${entries.length}${CRLF}${namesAndValues.join('')}` : encodeArray(namesAndValues);
}

/** Encodes arbitrary Unicode text as a bulk string of its UTF-8 bytes. */
export const encodeUtf8Text = (content: string): string =>
  encodeBulkString(Buffer.from(content).toString('latin1'));

/**
 * Encodes a reply of the store as an integer. A number is kept, null (no effect) becomes 0, and any other
 * reply becomes 1.
 */
export function encodeReplyAsInteger(reply: StoreReply): string {
  return encodeInteger(typeof reply === 'number' ? reply : Number(reply !== null));
}
