/**
 * Reads the user's input files. A file may be UTF-8 or UTF-16, with or without a byte-order mark. It may be
 * compressed with gzip, and may have LF or CRLF line endings. The path `-` means standard input.
 *
 * Several functions take a parameter `expected`, which describes the file for errors, such as "a JSON file".
 */
import { isUtf8 } from 'node:buffer';
import { createReadStream, readFileSync } from 'node:fs';
import { pipeline, Readable } from 'node:stream';
import { createGunzip, gunzipSync } from 'node:zlib';
import { describeValueType, InputError, previewValue } from './input-error.ts';
import { parseJson } from './json.ts';

/** A file with a longer line is assumed not to be line-oriented, and is rejected. */
const MAX_LINE_BYTES = 2 ** 28;
const NEWLINE = 10;

/** A line of a file, without its line ending. */
export interface TextLine {
  /** The line number, starting at 1. */
  readonly lineNumber: number;
  readonly text: string;
}

/** A lower limit on the length of a line, and what the error says is expected of a longer line. */
interface LineLimit {
  readonly bytes: number;
  readonly expected: string;
}

/** Returns the name by which messages refer to an input file. */
export function describeInputPath(path: string): string {
  return path === '-' ? 'standard input' : path || '""';
}

/** Reads a JSON file. If `isSecret` is true, errors do not quote the content of the file. */
export function readJson(path: string, expected = 'a JSON file', isSecret = false): unknown {
  return parseJson(
    readText(path, expected, isSecret ? describeValueType : previewValue),
    describeInputPath(path),
    isSecret,
  );
}

/**
 * Reads a file that holds either one JSON value, or one JSON object on each line. Returns each value with its
 * place (the file and line) for error messages.
 */
export async function readJsonLines(
  path: string,
): Promise<{ readonly place: string; readonly value: unknown }[]> {
  const name = describeInputPath(path);
  const lines: TextLine[] = [];
  for await (const line of readAllLines(path, 'a JSON file')) lines.push(line);
  const nonBlankLines = lines.filter(isNonBlank);
  const isEachLineAnObject = nonBlankLines.every(
    ({ text }) => /^\s*\{/.test(text) && text.trimEnd().endsWith('}'),
  );
  if (nonBlankLines.length < 2 || !isEachLineAnObject)
    return [{ place: name, value: parseJson(lines.map(({ text }) => text).join('\n'), name) }];
  return nonBlankLines.map(({ lineNumber, text }) => {
    const place = `${name}: line ${lineNumber}`;
    return { place, value: parseJson(text, place) };
  });
}

/**
 * Reads a whole file into a string. A file beyond V8's limit of about 500 million characters cannot be read
 * this way. `formatValue` formats a line of invalid UTF-8 for the error message.
 */
export function readText(path: string, expected: string, formatValue = previewValue): string {
  try {
    const file = readFileSync(path === '-' ? /* standard input */ 0 : path);
    const bytes = isGzip(file) ? gunzipSync(file) : file;
    const encoding = detectUtf16(bytes);
    if (encoding) return new TextDecoder(encoding, { fatal: true }).decode(bytes);
    assertValidUtf8(bytes, describeInputPath(path), formatValue);
    return stripByteOrderMark(bytes.toString());
  } catch (error) {
    throw toReadError(path, expected, error);
  }
}

/** Streams the lines of a file of any size, skipping blank lines. */
export async function* readNonBlankLines(
  path: string,
  expected: string,
  limit?: LineLimit,
): AsyncGenerator<TextLine> {
  for await (const line of readAllLines(path, expected, limit)) if (isNonBlank(line)) yield line;
}

const isNonBlank = ({ text }: TextLine) => text.trim() !== '';

/** Streams all lines of a file, including blank lines. */
async function* readAllLines(
  path: string,
  expected: string,
  lowerLimit?: LineLimit,
): AsyncGenerator<TextLine> {
  const limit =
    lowerLimit && lowerLimit.bytes < MAX_LINE_BYTES ? lowerLimit : { bytes: MAX_LINE_BYTES, expected };
  let lineNumber = 1;
  // A line can span several chunks. These are the parts of the current line so far, and their total size.
  let parts: Buffer[] = [];
  let pendingBytes = 0;
  const finishLine = () => ({
    lineNumber,
    text: decodeLine(Buffer.concat(parts), `${describeInputPath(path)}: line ${lineNumber}`),
  });
  try {
    for await (const chunk of readUtf8Chunks(path)) {
      let start = 0;
      for (let end = chunk.indexOf(NEWLINE); end !== -1; end = chunk.indexOf(NEWLINE, start)) {
        parts.push(chunk.subarray(start, end));
        yield finishLine();
        start = end + 1;
        parts = [];
        pendingBytes = 0;
        lineNumber += 1;
      }
      parts.push(chunk.subarray(start));
      pendingBytes += chunk.length - start;
      if (pendingBytes > limit.bytes)
        throw new InputError(
          `${describeInputPath(path)}: line ${lineNumber}: longer than ${limit.bytes} bytes: expected ${limit.expected}`,
        );
    }
    yield finishLine();
  } catch (error) {
    throw toReadError(path, expected, error);
  }
}

/** Streams the content of a file as chunks of UTF-8, decompressing and transcoding it if necessary. */
async function* readUtf8Chunks(path: string): AsyncGenerator<Buffer> {
  const file = await peek(path === '-' ? process.stdin : createReadStream(path));
  // The callback of `pipeline` can be empty, because errors also reach the reader of the stream.
  const { start, chunks } = isGzip(file.start)
    ? await peek(pipeline(Readable.from(file.chunks), createGunzip(), () => {}))
    : file;
  const encoding = detectUtf16(start);
  if (!encoding) return yield* chunks;
  const decoder = new TextDecoder(encoding, { fatal: true });
  for await (const chunk of chunks) yield Buffer.from(decoder.decode(chunk, { stream: true }));
  yield Buffer.from(decoder.decode());
}

/**
 * Looks at the first bytes of a stream. Returns `start`, which has at least two bytes unless the stream is
 * shorter, and `chunks`, which yields the whole stream including `start`.
 */
async function peek(stream: AsyncIterable<Buffer>) {
  const iterator = stream[Symbol.asyncIterator]();
  let start = Buffer.alloc(0);
  while (start.length < 2) {
    const { done, value } = await iterator.next();
    if (done) break;
    start = Buffer.concat([start, value]);
  }
  async function* chunks(): AsyncGenerator<Buffer> {
    yield start;
    yield* { [Symbol.asyncIterator]: () => iterator };
  }
  return { start, chunks: chunks() };
}

const isGzip = ([first, second]: Buffer) => first === 0x1f && second === 0x8b;

/**
 * Detects UTF-16 and its byte order from the first two bytes. Every file that Synod reads, such as JSON or
 * EDN, starts with a byte-order mark or an ASCII character. In UTF-16 an ASCII character has one NUL byte,
 * and in UTF-8 it has none.
 */
function detectUtf16([first, second]: Buffer): 'utf-16le' | 'utf-16be' | undefined {
  if (second === 0 || (first === 0xff && second === 0xfe)) return 'utf-16le';
  if (first === 0 || (first === 0xfe && second === 0xff)) return 'utf-16be';
  return undefined;
}

const stripByteOrderMark = (text: string) => text.replace(/^\uFEFF/, '');

/** Decodes one line of UTF-8, and strips a byte-order mark and a trailing carriage return. */
function decodeLine(bytes: Buffer, place: string, formatValue = previewValue): string {
  if (!isUtf8(bytes))
    throw new InputError(`${place}: ${formatValue(bytes.toString())}: expected text in UTF-8 or UTF-16`);
  return stripByteOrderMark(bytes.toString()).replace(/\r$/, '');
}

/** Throws an InputError that names the first invalid line, unless the bytes are valid UTF-8. */
function assertValidUtf8(bytes: Buffer, name: string, formatValue: typeof previewValue): void {
  if (isUtf8(bytes)) return;
  // Some line is invalid, so the loop ends when `decodeLine` throws.
  for (let lineNumber = 1, start = 0; ; lineNumber++) {
    const end = bytes.indexOf(NEWLINE, start);
    decodeLine(
      bytes.subarray(start, end === -1 ? undefined : end),
      `${name}: line ${lineNumber}`,
      formatValue,
    );
    start = end + 1;
  }
}

/** Converts any error into an InputError that names the file. An InputError passes unchanged. */
function toReadError(path: string, expected: string, error: unknown): InputError {
  if (error instanceof InputError) return error;
  const { code = '', message } = error as NodeJS.ErrnoException;
  // The error codes of zlib start with `Z_`, and say less than its messages.
  const cause = code.startsWith('Z_') ? `gzip: ${message}` : code;
  return new InputError(`cannot read ${describeInputPath(path)}: ${cause} (expected ${expected})`);
}
