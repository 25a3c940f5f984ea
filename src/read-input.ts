/**
 * Reads the files that users give: UTF-8 or UTF-16, with a byte-order mark or without, compressed by gzip or not, with line ends of any
 * system. `-` is standard input.
 */
import { isUtf8 } from 'node:buffer';
import { createReadStream, readFileSync } from 'node:fs';
import { pipeline, Readable } from 'node:stream';
import { createGunzip, gunzipSync } from 'node:zlib';
import { InputError, kindOf, preview } from './input-error.ts';
import { parseJson } from './json.ts';

/** Bytes in one line at most: a file with more does not consist of lines. */
const LONGEST = 2 ** 28;
const NEWLINE = 10;

/** A line of a file, without its end. */
export interface TextLine {
  /** Counted from 1. */
  readonly number: number;
  readonly text: string;
}

/** What a file is called in messages. */
export function nameOf(path: string): string {
  return path === '-' ? 'standard input' : path || '""';
}

/** Reads a JSON file. Of one that holds secrets no error quotes anything. */
export function readJson(path: string, expected = 'a JSON file', isSecret = false): unknown {
  return parseJson(readText(path, expected, isSecret ? kindOf : preview), nameOf(path), isSecret);
}

/** Reads a file of one JSON value, or of one on each line. Each comes with its place. */
export async function readJsonLines(
  path: string,
): Promise<{ readonly place: string; readonly value: unknown }[]> {
  const name = nameOf(path);
  const lines: TextLine[] = [];
  for await (const line of allLinesOf(path, 'a JSON file')) lines.push(line);
  const filled = lines.filter(isFilled);
  const areObjects = filled.every(({ text }) => /^\s*\{/.test(text) && text.trimEnd().endsWith('}'));
  if (filled.length < 2 || !areObjects)
    return [{ place: name, value: parseJson(lines.map(({ text }) => text).join('\n'), name) }];
  return filled.map(({ number, text }) => {
    const place = `${name}: line ${number}`;
    return { place, value: parseJson(text, place) };
  });
}

/** Reads a whole file, of up to some 500 million characters: no string is longer. */
export function readText(path: string, expected: string, show = preview): string {
  try {
    const file = readFileSync(path === '-' ? 0 : path);
    const bytes = isGzip(file) ? gunzipSync(file) : file;
    const encoding = utf16Of(bytes);
    if (encoding) return new TextDecoder(encoding, { fatal: true }).decode(bytes);
    refuseOtherEncodings(bytes, nameOf(path), show);
    return withoutMark(bytes.toString());
  } catch (error) {
    throw unreadable(path, expected, error);
  }
}

/** The lines of a file of any length, but for blank ones. */
export async function* linesOf(path: string, expected: string): AsyncGenerator<TextLine> {
  for await (const line of allLinesOf(path, expected)) if (isFilled(line)) yield line;
}

const isFilled = ({ text }: TextLine) => text.trim() !== '';

async function* allLinesOf(path: string, expected: string): AsyncGenerator<TextLine> {
  let number = 1;
  let parts: Buffer[] = [];
  let length = 0;
  const line = () => ({ number, text: lineIn(Buffer.concat(parts), `${nameOf(path)}: line ${number}`) });
  try {
    for await (const chunk of textOf(path)) {
      let from = 0;
      for (let end = chunk.indexOf(NEWLINE); end !== -1; end = chunk.indexOf(NEWLINE, from)) {
        parts.push(chunk.subarray(from, end));
        yield line();
        [from, parts, length] = [end + 1, [], 0];
        number += 1;
      }
      parts.push(chunk.subarray(from));
      length += chunk.length - from;
      if (length > LONGEST)
        throw new InputError(
          `${nameOf(path)}: line ${number}: longer than ${LONGEST} bytes: expected ${expected}`,
        );
    }
    yield line();
  } catch (error) {
    throw unreadable(path, expected, error);
  }
}

/** The text of a file as chunks of UTF-8. */
async function* textOf(path: string): AsyncGenerator<Buffer> {
  const file = await peek(path === '-' ? process.stdin : createReadStream(path));
  const { start, chunks } = isGzip(file.start)
    ? await peek(pipeline(Readable.from(file.chunks), createGunzip(), () => {}))
    : file;
  const encoding = utf16Of(start);
  if (!encoding) return yield* chunks;
  const decoder = new TextDecoder(encoding, { fatal: true });
  for await (const chunk of chunks) yield Buffer.from(decoder.decode(chunk, { stream: true }));
  yield Buffer.from(decoder.decode());
}

/** Reads at least two bytes of a stream without consuming them. */
async function peek(stream: AsyncIterable<Buffer>) {
  const rest = stream[Symbol.asyncIterator]();
  let start = Buffer.alloc(0);
  while (start.length < 2) {
    const { done, value } = await rest.next();
    if (done) break;
    start = Buffer.concat([start, value]);
  }
  async function* chunks(): AsyncGenerator<Buffer> {
    yield start;
    yield* { [Symbol.asyncIterator]: () => rest };
  }
  return { start, chunks: chunks() };
}

const isGzip = ([first, second]: Buffer) => first === 0x1f && second === 0x8b;

/** What is read here begins with a mark or an ASCII character. In UTF-16 one of its two bytes is zero, in UTF-8 none. */
function utf16Of([first, second]: Buffer): 'utf-16le' | 'utf-16be' | undefined {
  if (second === 0 || (first === 0xff && second === 0xfe)) return 'utf-16le';
  if (first === 0 || (first === 0xfe && second === 0xff)) return 'utf-16be';
  return undefined;
}

const withoutMark = (text: string) => text.replace(/^\uFEFF/, '');

function lineIn(bytes: Buffer, place: string, show = preview): string {
  if (!isUtf8(bytes))
    throw new InputError(`${place}: ${show(bytes.toString())}: expected text in UTF-8 or UTF-16`);
  return withoutMark(bytes.toString()).replace(/\r$/, '');
}

/** Names the line of a text where it is not UTF-8. */
function refuseOtherEncodings(bytes: Buffer, name: string, show: typeof preview): void {
  if (isUtf8(bytes)) return;
  for (let number = 1, from = 0; ; number++) {
    const end = bytes.indexOf(NEWLINE, from);
    lineIn(bytes.subarray(from, end === -1 ? undefined : end), `${name}: line ${number}`, show);
    from = end + 1;
  }
}

function unreadable(path: string, expected: string, error: unknown): InputError {
  if (error instanceof InputError) return error;
  const { code = '', message } = error as NodeJS.ErrnoException;
  const why = code.startsWith('Z_') ? `gzip: ${message}` : code;
  return new InputError(`${nameOf(path)}: cannot be read (${why}): expected ${expected}`);
}
