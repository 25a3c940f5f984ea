/**
 * Parses the byte stream of a Redis client into requests. A request is a list of words: the command's name
 * and its arguments. It arrives either as an array of bulk strings (`*2\r\n$3\r\nGET\r\n$1\r\nx\r\n`) or as
 * an inline line of text (`GET x\r\n`). Words are decoded as Latin-1, so each byte becomes one character.
 */

import { STRING_OVERHEAD_BYTES } from '../machine/sizes.ts';
import { splitInlineRequest } from './inline.ts';

export const REQUEST_LIMITS = {
  /** The number of words in one request, including the command's name. */
  maxWords: 16_384,
  /** The size of one word. */
  maxWordBytes: 2 ** 20,
  /** The total size of the words of one request. */
  maxRequestBytes: 8 * 2 ** 20,
};

/** The size limit of a line, which is an inline request or the header of an array or a bulk string. */
const MAX_LINE_BYTES = 16_384;
const CR = 13;
const LF = 10;

/** Thrown for a malformed request. The rest of the stream cannot be parsed, so the connection has to end. */
export class ProtocolError extends Error {
  override name = 'ProtocolError';
}

/**
 * Thrown if the client speaks HTTP. Any web page can make a browser send an HTTP request with Redis commands
 * in its body, even to localhost. Redis closes such a connection, too.
 */
export class HttpRequestError extends ProtocolError {
  override name = 'HttpRequestError';
}

/** Matches a line that starts with `POST` or `Host:`, or an HTTP request line with any method. */
const HTTP_LINE = /^(?:post|host:)(?:\s|$)|^\S+\s+(?:\/|\*|[a-z][a-z\d+.-]*:\/\/)\S*\s+http\/\d/i;
/** The first byte that a TLS client sends: the record type of a handshake. */
const TLS_HANDSHAKE_BYTE = 22;

/**
 * An incremental parser of requests. Feed it with `push`, and call `read` until that returns undefined. The
 * size of the incomplete request that it holds is bounded by `REQUEST_LIMITS`.
 */
export class RequestReader {
  /** The chunks that have arrived and are not part of `buffer` yet. */
  private newChunks: Buffer[] = [];
  private newChunkBytes = 0;
  /** The number of unparsed bytes without which parsing cannot advance. It avoids joining chunks in vain. */
  private neededBytes = 1;
  /** The bytes that are being parsed. Everything before `offset` has been consumed. */
  private buffer: Buffer = Buffer.alloc(0);
  private offset = 0;

  /** The number of words that the current request still lacks. */
  private missingWords = 0;
  /** The words of the current request that have been parsed. */
  private words: string[] = [];
  /** The total size of `words`, plus `bulkLength` if that is known. */
  private requestBytes = 0;
  /** The length of the next bulk string, or null if its header has not been parsed yet. */
  private bulkLength: number | null = null;

  push(chunk: Buffer): void {
    this.newChunks.push(chunk);
    this.newChunkBytes += chunk.length;
  }

  /** The memory that the reader holds: the unparsed bytes and the parsed words of an incomplete request. */
  get heldBytes(): number {
    const wordBytes = this.requestBytes - (this.bulkLength ?? 0) + STRING_OVERHEAD_BYTES * this.words.length;
    return this.unparsedBytes + wordBytes;
  }

  /** The number of bytes that have arrived and have not been parsed. */
  get unparsedBytes(): number {
    return this.newChunkBytes + this.buffer.length - this.offset;
  }

  /**
   * Returns the words of the next request, or undefined if that request has not arrived completely.
   *
   * @throws ProtocolError if the request is malformed
   */
  read(): string[] | undefined {
    if (this.unparsedBytes >= this.neededBytes) {
      this.joinChunks();
      const words = this.parseRequest();
      if (words !== undefined) return words;
    }
    // Copy the unparsed rest, so that the parsed bytes can be garbage-collected while the reader waits for
    // more.
    if (this.offset > 0) this.buffer = Buffer.from(this.buffer.subarray(this.offset));
    this.offset = 0;
    return undefined;
  }

  private parseRequest(): string[] | undefined {
    if (this.missingWords === 0 && !this.parseRequestStart()) return undefined;
    while (this.missingWords > 0) if (!this.parseBulkString()) return undefined;
    const { words } = this;
    this.words = [];
    this.requestBytes = 0;
    return words;
  }

  /** Appends the new chunks to the unparsed rest of the buffer. */
  private joinChunks(): void {
    if (this.newChunks.length === 0) return;
    const rest = this.buffer.subarray(this.offset);
    this.buffer =
      rest.length === 0 && this.newChunks.length === 1
        ? this.newChunks[0]!
        : Buffer.concat([rest, ...this.newChunks]);
    this.offset = 0;
    this.newChunks = [];
    this.newChunkBytes = 0;
  }

  /**
   * Parses the first line of a request, which is an array header or a whole inline request. Empty requests
   * are skipped. Returns false if more input is needed.
   */
  private parseRequestStart(): boolean {
    if (this.buffer[this.offset] === TLS_HANDSHAKE_BYTE)
      throw new ProtocolError('TLS is not enabled on this port');
    for (let line = this.readLine(); line !== undefined; line = this.readLine()) {
      if (line.startsWith('*')) {
        // `*-1` is the null array, which counts as an empty request.
        this.missingWords =
          line === '*-1' ? 0 : parseLength(line, 'multibulk length', REQUEST_LIMITS.maxWords);
        if (this.missingWords > 0) return true;
      } else {
        if (HTTP_LINE.test(line)) throw new HttpRequestError('HTTP is not supported on this port');
        const words = splitInlineRequest(line);
        if (!words) throw new ProtocolError('unbalanced quotes in request');
        this.words = words;
        if (this.words.length > 0) return true;
      }
    }
    return false;
  }

  /** Parses the next bulk string into `words`. Returns false if more input is needed. */
  private parseBulkString(): boolean {
    if (this.bulkLength === null) {
      const line = this.readLine();
      if (line === undefined) return false;
      if (!line.startsWith('$')) throw new ProtocolError(`expected '$', got '${line.slice(0, 1)}'`);
      this.bulkLength = parseLength(line, 'bulk length', REQUEST_LIMITS.maxWordBytes);
      this.requestBytes += this.bulkLength;
      if (this.requestBytes > REQUEST_LIMITS.maxRequestBytes)
        throw new ProtocolError(`a request of more than ${REQUEST_LIMITS.maxRequestBytes} bytes`);
    }

    const end = this.offset + this.bulkLength;
    // The two extra bytes are the CR LF after the string.
    if (this.buffer.length < end + 2) {
      this.neededBytes = this.bulkLength + 2;
      return false;
    }
    if (this.buffer[end] !== CR || this.buffer[end + 1] !== LF)
      throw new ProtocolError('expected a line to end after a bulk string');
    this.words.push(this.buffer.toString('latin1', this.offset, end));
    this.offset = end + 2;
    this.bulkLength = null;
    this.neededBytes = 1;
    this.missingWords--;
    return true;
  }

  /**
   * Consumes the next line and returns it without its line ending, or returns undefined if the line is
   * incomplete.
   */
  private readLine(): string | undefined {
    const end = this.buffer.indexOf(LF, this.offset);
    if ((end < 0 ? this.buffer.length : end) - this.offset > MAX_LINE_BYTES)
      throw new ProtocolError('too big inline request');
    if (end < 0) {
      this.neededBytes = this.buffer.length - this.offset + 1;
      return undefined;
    }
    const endsWithCr = end > this.offset && this.buffer[end - 1] === CR;
    const line = this.buffer.toString('latin1', this.offset, endsWithCr ? end - 1 : end);
    this.offset = end + 1;
    this.neededBytes = 1;
    return line;
  }
}

/** Parses the length in a header such as `*3` or `$5`. `description` names the length in error messages. */
function parseLength(line: string, description: string, maxLength: number): number {
  const text = line.slice(1);
  if (!/^\d{1,15}$/.test(text)) throw new ProtocolError(`invalid ${description}`);
  if (Number(text) > maxLength)
    throw new ProtocolError(`invalid ${description}: ${text}, at most ${maxLength}`);
  return Number(text);
}
