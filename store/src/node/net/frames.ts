/**
 * The framing of connections between nodes. A frame is the length of its body (four bytes, big-endian),
 * followed by the body.
 */

const HEADER_BYTES = 4;

/** Returns the body with a length header in front. */
export function encodeFrame(body: Buffer): Buffer {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt32BE(body.length);
  return Buffer.concat([header, body]);
}

/** Encodes a value as a frame of JSON, the format of the handshake. */
export const encodeJsonFrame = (value: object): Buffer => encodeFrame(Buffer.from(JSON.stringify(value)));

/**
 * Splits a stream of bytes into frames. After each `push`, call `next` until it returns undefined; the reader
 * then holds at most one incomplete frame.
 */
export class FrameReader {
  /** The size limit of a frame's body. The owner may change the limit at any time. */
  maxFrameBytes: number;
  private chunks: Buffer[] = [];
  private bufferedBytes = 0;

  constructor(maxFrameBytes: number) {
    this.maxFrameBytes = maxFrameBytes;
  }

  /** Whether a part of a frame is buffered. */
  get hasPartialFrame(): boolean {
    return this.bufferedBytes > 0;
  }

  push(chunk: Buffer): void {
    this.chunks.push(chunk);
    this.bufferedBytes += chunk.length;
  }

  /**
   * Returns the body of the next frame, or undefined if that frame has not arrived completely.
   *
   * @throws Error if the frame exceeds the limit, after which the stream cannot be read any further
   */
  next(): Buffer | undefined {
    if (this.bufferedBytes < HEADER_BYTES) return undefined;
    if (this.chunks[0]!.length < HEADER_BYTES) this.joinChunks();
    const bodyBytes = this.chunks[0]!.readUInt32BE();
    if (bodyBytes > this.maxFrameBytes)
      throw new Error(`a frame of ${bodyBytes} bytes; expected at most ${this.maxFrameBytes}`);
    if (this.bufferedBytes < HEADER_BYTES + bodyBytes) return undefined;

    const buffer = this.joinChunks();
    const rest = buffer.subarray(HEADER_BYTES + bodyBytes);
    this.chunks = rest.length > 0 ? [rest] : [];
    this.bufferedBytes = rest.length;
    return buffer.subarray(HEADER_BYTES, HEADER_BYTES + bodyBytes);
  }

  /** Merges the buffered chunks into one buffer, and returns that buffer. */
  private joinChunks(): Buffer {
    const buffer = this.chunks.length === 1 ? this.chunks[0]! : Buffer.concat(this.chunks);
    this.chunks = [buffer];
    return buffer;
  }
}
