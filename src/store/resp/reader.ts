/** Requests of the Redis protocol: arrays of bulk strings, or lines. Each byte becomes a character. */

import { wordsOf } from './inline.ts';

export const LIMITS = {
  /** Arguments of one request, including its name. */
  arguments: 16_384,
  /** Bytes of one argument. */
  argument: 2 ** 20,
  /** Bytes of all arguments of a request. */
  request: 8 * 2 ** 20,
};

/** The longest line: a request as text, or a length. */
const LINE = 16_384;
const CR = 13;
const LF = 10;

/** An invalid request, after which nothing more can be parsed. */
export class ProtocolError extends Error {
  override name = 'ProtocolError';
}

/**
 * An HTTP request. Any web page can make a browser send one, also to this machine, with commands in its body; Redis closes such a
 * connection, too.
 */
export class HttpRequest extends ProtocolError {
  override name = 'HttpRequest';
}

/** The first line of an HTTP request, by any method; or one that begins as only HTTP does. */
const HTTP = /^(?:post|host:)(?:\s|$)|^\S+\s+(?:\/|\*|[a-z][a-z\d+.-]*:\/\/)\S*\s+http\/\d/i;
/** The first byte of a TLS connection. */
const TLS = 22;

/** Parses a stream of bytes into requests. Its memory is bounded by the limits. */
export class RequestReader {
  private chunks: Buffer[] = [];
  private length = 0;
  /** The bytes needed to continue. */
  private needed = 1;
  private bytes: Buffer = Buffer.alloc(0);
  private at = 0;
  /** The incomplete request: the number of missing arguments, those already read, their bytes, and the length of the next, if it is known. */
  private missing = 0;
  private found: string[] = [];
  private size = 0;
  private expected: number | null = null;

  push(chunk: Buffer): void {
    this.chunks.push(chunk);
    this.length += chunk.length;
  }

  /** The bytes of the incomplete request. */
  get held(): number {
    return this.waiting + this.size - (this.expected ?? 0);
  }

  /** The received bytes after the last complete request. */
  get waiting(): number {
    return this.length + this.bytes.length - this.at;
  }

  /**
   * The next request, if it is complete: its name and its arguments.
   *
   * @throws ProtocolError if it is invalid
   */
  read(): string[] | undefined {
    if (this.waiting >= this.needed) {
      this.join();
      const words = this.next();
      if (words !== undefined) return words;
    }
    // Release the parsed bytes while waiting for more.
    if (this.at > 0) this.bytes = Buffer.from(this.bytes.subarray(this.at));
    this.at = 0;
    return undefined;
  }

  private next(): string[] | undefined {
    if (this.missing === 0 && !this.begin()) return undefined;
    while (this.missing > 0) if (!this.argument()) return undefined;
    const { found } = this;
    this.found = [];
    this.size = 0;
    return found;
  }

  private join(): void {
    if (this.chunks.length === 0) return;
    const rest = this.bytes.subarray(this.at);
    this.bytes =
      rest.length === 0 && this.chunks.length === 1
        ? (this.chunks[0] as Buffer)
        : Buffer.concat([rest, ...this.chunks]);
    this.at = 0;
    this.chunks = [];
    this.length = 0;
  }

  /** Parses the first line of a request; false if it is incomplete. Skips empty lines. */
  private begin(): boolean {
    if (this.bytes[this.at] === TLS) throw new ProtocolError('TLS is not enabled on this port');
    for (let line = this.line(); line !== undefined; line = this.line()) {
      if (line.startsWith('*')) {
        this.missing = line === '*-1' ? 0 : lengthIn(line, 'multibulk length', LIMITS.arguments);
        if (this.missing > 0) return true;
      } else {
        if (HTTP.test(line)) throw new HttpRequest('HTTP is not supported on this port');
        const words = wordsOf(line);
        if (!words) throw new ProtocolError('unbalanced quotes in request');
        this.found = words;
        if (this.found.length > 0) return true;
      }
    }
    return false;
  }

  private argument(): boolean {
    if (this.expected === null) {
      const line = this.line();
      if (line === undefined) return false;
      if (!line.startsWith('$')) throw new ProtocolError(`expected '$', got '${line.slice(0, 1)}'`);
      this.expected = lengthIn(line, 'bulk length', LIMITS.argument);
      this.size += this.expected;
      if (this.size > LIMITS.request)
        throw new ProtocolError(`a request of more than ${LIMITS.request} bytes`);
    }
    const end = this.at + this.expected;
    if (this.bytes.length < end + 2) {
      this.needed = this.expected + 2;
      return false;
    }
    if (this.bytes[end] !== CR || this.bytes[end + 1] !== LF)
      throw new ProtocolError('expected a line to end after a bulk string');
    this.found.push(this.bytes.toString('latin1', this.at, end));
    this.at = end + 2;
    this.expected = null;
    this.needed = 1;
    this.missing--;
    return true;
  }

  /** The next line, without its end; undefined if it is incomplete. */
  private line(): string | undefined {
    const end = this.bytes.indexOf(LF, this.at);
    if ((end < 0 ? this.bytes.length : end) - this.at > LINE)
      throw new ProtocolError('too big inline request');
    if (end < 0) {
      this.needed = this.bytes.length - this.at + 1;
      return undefined;
    }
    const hasReturn = end > this.at && this.bytes[end - 1] === CR;
    const line = this.bytes.toString('latin1', this.at, hasReturn ? end - 1 : end);
    this.at = end + 1;
    this.needed = 1;
    return line;
  }
}

/** The number after the type character of a line. */
function lengthIn(line: string, what: string, most: number): number {
  const text = line.slice(1);
  if (!/^\d{1,15}$/.test(text)) throw new ProtocolError(`invalid ${what}`);
  if (Number(text) > most) throw new ProtocolError(`invalid ${what}: ${text}, at most ${most}`);
  return Number(text);
}
