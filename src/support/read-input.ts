/**
 * Reads the user's input files. A file is UTF-8, unless a byte-order mark says that it is UTF-16, and it may be
 * compressed with gzip. The path `-` means standard input.
 *
 * Several functions take a parameter `expected`, which describes the file for errors, such as "a JSON file".
 */
import { createReadStream, readFileSync } from 'node:fs';
import { pipeline, Readable } from 'node:stream';
import { createGunzip, gunzipSync } from 'node:zlib';
import { getBOMEncoding, TextDecoder } from '@exodus/bytes/encoding-lite.js';
import { describeValueType, InputError, previewValue } from './input-error.ts';
import { parseJson } from './json.ts';

/** A file with a longer line is assumed not to be line-oriented, and is rejected. */
const MAX_LINE_CHARACTERS = 2 ** 28;
const LINE_ENDING = /\r\n?|\n/;
const MAX_BYTE_ORDER_MARK_BYTES = 3;
/** Such text is valid UTF-8, so a log would lose the lines that PowerShell's `>>` has appended without any error. */
const ASCII_IN_UTF16 = /\0[ -~]\0[ -~]\0/;

/** A line of a file, without its line ending. */
export interface TextLine {
  /** The line number, starting at 1. */
  readonly lineNumber: number;
  readonly text: string;
}

/** A lower limit on the length of a line, and what the error says is expected of a longer line. */
interface LineLimit {
  readonly characters: number;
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
  for await (const line of readNonBlankLines(path, 'a JSON file')) lines.push(line);
  const isEachLineAnObject = lines.every(({ text }) => /^\s*\{/.test(text) && text.trimEnd().endsWith('}'));
  if (lines.length < 2 || !isEachLineAnObject) {
    // The blank lines are put back, so that an error names the right line.
    const padded = lines.map(
      ({ lineNumber, text }, index) => '\n'.repeat(lineNumber - (lines[index - 1]?.lineNumber ?? 1)) + text,
    );
    return [{ place: name, value: parseJson(padded.join(''), name) }];
  }
  return lines.map(({ lineNumber, text }) => {
    const place = `${name}: line ${lineNumber}`;
    return { place, value: parseJson(text, place) };
  });
}

/**
 * Reads a whole file into a string. A file beyond V8's limit of about 500 million characters cannot be read
 * this way. `formatValue` formats a line with invalid bytes for the error message.
 */
export function readText(path: string, expected: string, formatValue = previewValue): string {
  try {
    const file = readFileSync(path === '-' ? /* standard input */ 0 : path);
    const bytes = isGzip(file) ? gunzipSync(file) : file;
    return createDecoder(path, bytes, formatValue)(bytes, { stream: false, lineNumber: 1 });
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
  for await (const lines of readLineBatches(path, expected, limit)) for (const line of lines) yield line;
}

/**
 * Streams the lines that are not blank in batches, which saves a promise for each line. `node:readline` is not
 * used because it has no limit on the length of a line.
 */
export async function* readLineBatches(
  path: string,
  expected: string,
  limit: LineLimit = { characters: MAX_LINE_CHARACTERS, expected },
): AsyncGenerator<readonly TextLine[]> {
  const maxCharacters = Math.min(limit.characters, MAX_LINE_CHARACTERS);
  let lineNumber = 1;
  let unfinishedLine = '';
  const finishLines = (text: string): TextLine[] => {
    const texts = text.split(LINE_ENDING);
    texts[0] = unfinishedLine + texts[0];
    unfinishedLine = texts.pop()!;
    // Files that were concatenated have a byte-order mark at the start of each part.
    const lines = texts.map((line) => ({
      lineNumber: lineNumber++,
      text: line.startsWith('\uFEFF') ? line.slice(1) : line,
    }));
    return lines.filter((line) => line.text.trim() !== '');
  };

  try {
    const file = await peek(path === '-' ? process.stdin : createReadStream(path));
    // The callback of `pipeline` can be empty, because errors also reach the reader of the stream.
    const { start, chunks } = isGzip(file.start)
      ? await peek(pipeline(Readable.from(file.chunks), createGunzip(), () => {}))
      : file;
    const decode = createDecoder(path, start);
    for await (const chunk of chunks) {
      yield finishLines(decode(chunk, { stream: true, lineNumber }));
      if (unfinishedLine.length > maxCharacters)
        throw new InputError(
          `${describeInputPath(path)}: line ${lineNumber}: longer than ${maxCharacters} characters: expected ${limit.expected}`,
        );
    }
    yield finishLines(`${decode(Buffer.alloc(0), { stream: false, lineNumber })}\n`);
  } catch (error) {
    throw toReadError(path, expected, error);
  }
}

/**
 * Returns a function that decodes the chunks of a file that begins with `start`. Invalid bytes are refused,
 * because replacing them could make different values equal. `lineNumber` is the line on which a chunk starts.
 */
function createDecoder(path: string, start: Buffer, formatValue = previewValue) {
  const encoding = getBOMEncoding(start) ?? 'utf-8';
  const strict = new TextDecoder(encoding, { fatal: true });
  // The error of the strict decoder has no position, but this decoder marks the place with U+FFFD.
  const lenient = new TextDecoder(encoding);
  let endsWithCarriageReturn = false;
  return (chunk: Buffer, { stream, lineNumber }: { stream: boolean; lineNumber: number }): string => {
    const decoded = lenient.decode(chunk, { stream });
    // A line ending that two chunks share must count only once.
    const text = endsWithCarriageReturn && decoded.startsWith('\n') ? decoded.slice(1) : decoded;
    if (decoded !== '') endsWithCarriageReturn = decoded.endsWith('\r');
    try {
      strict.decode(chunk, { stream });
    } catch {
      const lines = text.split(LINE_ENDING);
      const index = lines.findIndex((line) => line.includes('\uFFFD'));
      throw new InputError(
        `${describeInputPath(path)}: line ${lineNumber + index}: ${formatValue(lines[index])}: expected text in UTF-8 or UTF-16`,
      );
    }
    const unmarkedAt = text.search(ASCII_IN_UTF16);
    if (unmarkedAt >= 0) {
      const line = lineNumber + text.slice(0, unmarkedAt).split(LINE_ENDING).length - 1;
      throw new InputError(
        `${describeInputPath(path)}: line ${line}: UTF-16 without a byte-order mark at the start of the file: expected UTF-8`,
      );
    }
    return text;
  };
}

/** Returns the first bytes of a stream as `start`, and the whole stream, including those bytes, as `chunks`. */
async function peek(stream: AsyncIterable<Buffer>) {
  const iterator = stream[Symbol.asyncIterator]();
  let start = Buffer.alloc(0);
  while (start.length < MAX_BYTE_ORDER_MARK_BYTES) {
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

/** Converts any error into an InputError that names the file. An InputError passes unchanged. */
function toReadError(path: string, expected: string, error: unknown): InputError {
  if (error instanceof InputError) return error;
  const { code = '', message } = error as NodeJS.ErrnoException;
  // The error codes of zlib start with `Z_`, and say less than its messages.
  const cause = code.startsWith('Z_') ? `gzip: ${message}` : code;
  return new InputError(`cannot read ${describeInputPath(path)}: ${cause} (expected ${expected})`);
}
