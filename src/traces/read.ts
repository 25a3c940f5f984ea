/**
 * Reads the files of a trace as a stream: parses and validates each line, and merges several files into a
 * single sequence of numbered lines.
 */
import { isDeepStrictEqual } from 'node:util';
import type { z } from 'zod';
import { canonical } from '../../model-check/internal.ts';
import type { ActorId } from '../../spec/index.ts';
import { InputError, parseInput, placeWithinLine, previewValue } from '../support/input-error.ts';
import { parseJson } from '../support/json.ts';
import { describeInputPath, type TextLine } from '../support/read-input.ts';
import {
  LogTraceLine,
  PaxosTraceLine,
  TRACE_FORMAT,
  TraceHeader,
  type TraceLine,
} from '../systems/trace-format.ts';
import { readTraceLines } from './lines.ts';
import { applyMapping, type TraceMapping } from './mapping.ts';
import { createParticipants, type Participants } from './participants.ts';
import type { NumberedLine } from './run.ts';

/**
 * Validates a JSON value as a line of a Paxos or Multi-Paxos trace.
 *
 * @throws InputError if the value is malformed, or is not a possible line of one of the participants
 */
export function parseTraceLine(value: unknown, place: string, participants: Participants): TraceLine {
  // `LogTraceLine` is the schema for Multi-Paxos, which replicates a log.
  const schema = participants.header.system === 'paxos' ? PaxosTraceLine : LogTraceLine;
  return checkLineFitsRole(parseInput(schema, value, placeWithinLine(place)), place, participants);
}

/** The roles whose lines may have each event. Events that are not listed are allowed for all roles. */
const ROLES_BY_EVENT: Readonly<Record<string, readonly string[]>> = {
  'timed-out': ['proposer', 'leader'],
  requested: ['leader'],
  heartbeat: ['leader'],
  resent: ['leader'],
  truncated: ['replica'],
  asked: ['replica'],
  learned: ['learner', 'replica'],
  applied: ['replica'],
};

/**
 * Checks that the actor of a line exists, and that its role has the line's event and fields. Returns the
 * line.
 *
 * @throws InputError otherwise
 */
function checkLineFitsRole(line: TraceLine, place: string, { byName }: Participants): TraceLine {
  const role = byName.get(line.actor)?.role;
  const fieldError = (field: string, expectation: string) =>
    new InputError(`${place}: ${field}: ${previewValue(line[field as keyof TraceLine])}: ${expectation}`);
  if (role === undefined) throw fieldError('actor', `expected one of ${[...byName.keys()].join(', ')}`);

  const allowedRoles = ROLES_BY_EVENT[line.event];
  if (allowedRoles && !allowedRoles.includes(role))
    throw fieldError(
      'event',
      `${line.actor} is ${withArticle(role)}: expected ${allowedRoles.map(withArticle).join(' or ')}`,
    );

  if (line.event === 'timed-out' && (role === 'proposer') !== (line.value !== undefined))
    throw fieldError(
      'value',
      role === 'proposer' ? 'expected the value to propose' : 'expected no value for a leader',
    );
  if (line.event === 'learned' && (role === 'replica') !== (line.slot !== undefined))
    throw fieldError('slot', role === 'replica' ? 'expected a slot' : 'expected no slot for a learner');
  return line;
}

const withArticle = (role: string) => (role === 'acceptor' ? `an ${role}` : `a ${role}`);

/** A line that has been parsed as JSON, but not validated yet. */
interface JsonLine {
  readonly place: string;
  readonly value: unknown;
}

/** An open file of a trace, whose first line has been read. */
export interface OpenTraceFile {
  /** The name of the file in error messages. */
  readonly place: string;
  /** The first line, which is the header. */
  readonly first: JsonLine;
  /** The remaining lines, which are read on demand. */
  readonly rest: AsyncGenerator<JsonLine>;
}

/** An open file whose lines have not been parsed yet. */
export interface TextFile {
  readonly path: string;
  /** The name of the file in error messages. */
  readonly place: string;
  /** The number of lines that precede `lines` and have been left out. */
  readonly skipped: number;
  readonly lines: AsyncIterable<TextLine>;
}

export const openTextFile = (path: string): TextFile => ({
  path,
  place: describeInputPath(path),
  skipped: 0,
  lines: readTraceLines(path),
});

export const isHeader = (value: unknown): boolean =>
  (value as { format?: unknown } | null | undefined)?.format === TRACE_FORMAT;

/**
 * Opens the files of a trace, and reads the first line of each.
 *
 * @throws InputError if a file is empty
 */
export async function openTraceFiles(
  inputs: readonly TextFile[],
  mapping?: TraceMapping,
): Promise<OpenTraceFile[]> {
  const files: OpenTraceFile[] = [];
  for (const file of inputs) {
    const { place } = file;
    const rest = readJsonLines(file, mapping);
    const first = await rest.next();
    if (first.done) throw new InputError(`${place}: is empty: expected the header of a trace`);
    files.push({ place, first: first.value, rest });
  }
  return files;
}

/**
 * Yields the lines of one file as JSON. A mapping, if given, supplies the header and translates every line.
 * Repetitions of the header are skipped, because a process that restarts is likely to print it again.
 */
async function* readJsonLines({ place: fileName, lines }: TextFile, mapping: TraceMapping | undefined) {
  let header: unknown = mapping?.header;
  if (mapping) yield { place: `${fileName}: header of the mapping`, value: header };

  for await (const { lineNumber, text } of lines) {
    const place = `${fileName}: line ${lineNumber}`;
    const value = parseJson(text, place);
    const translated = mapping ? applyMapping(mapping, value) : value;
    if (translated === undefined)
      throw new InputError(
        `${place}: ${previewValue(value)}: expected a line that the mapping has a rule for`,
      );
    // The mapping ignores a line by translating it to null.
    if (mapping && translated === null) continue;
    if (header === undefined) header = translated;
    else if (isHeader(translated)) {
      if (isDeepStrictEqual(translated, header)) continue;
      throw new InputError(`${place}: a second header: expected the same header as at the start of the file`);
    }
    yield { place, value: translated };
  }
}

/**
 * Returns the participants and the merged lines of a Paxos or Multi-Paxos trace, which consists of a single
 * file or of one file for each process.
 *
 * @throws InputError if a header is invalid. Iterating over the lines throws an InputError at an invalid
 * line.
 */
export function openTrace(files: readonly OpenTraceFile[]) {
  const participants = createParticipants(parseCommonHeader(files, TraceHeader));
  const lines = mergeTraceFiles(files, ({ place, value }) => parseTraceLine(value, place, participants));
  return { participants, lines };
}

/**
 * Parses the first line of each file as a header, and returns that header.
 *
 * @throws InputError if a header is invalid, or differs from the header of the first file
 */
export function parseCommonHeader<H>(files: readonly OpenTraceFile[], schema: z.ZodType<H>): H {
  const [header, ...otherHeaders] = files.map(({ first }) =>
    parseInput(schema, first.value, placeWithinLine(first.place)),
  );
  const mismatchIndex = otherHeaders.findIndex((otherHeader) => canonical(otherHeader) !== canonical(header));
  if (mismatchIndex >= 0)
    throw new InputError(
      `${files[mismatchIndex + 1]?.first.place}: expected the same header as in ${files[0]?.place}`,
    );
  return header as H;
}

/**
 * Merges the remaining lines of the files, and numbers them consecutively. Each line also gets an `ordinal`,
 * its index among the lines of its actor, and its parsed contents become its `content`. The files are merged
 * by timestamp whenever the next line of every file has one, and round-robin otherwise.
 */
export async function* mergeTraceFiles<
  E extends { readonly actor: ActorId; readonly time?: number | undefined },
>(files: readonly OpenTraceFile[], parseLine: (jsonLine: JsonLine) => E): AsyncGenerator<NumberedLine<E>> {
  const lineCountByActor = new Map<ActorId, number>();
  // `heads` has the next line of each file that is not exhausted yet.
  const heads: { file: OpenTraceFile; place: string; content: E; indexInFile: number }[] = [];
  const readNextHead = async (file: OpenTraceFile, indexInFile: number) => {
    const next = await file.rest.next();
    if (!next.done)
      heads.push({ file, place: next.value.place, content: parseLine(next.value), indexInFile });
  };
  for (const file of files) await readNextHead(file, 0);

  // The common header counts as line 1 of the merged trace.
  for (let lineNumber = 2; heads.length > 0; lineNumber++) {
    const allHaveTimestamps = heads.every(({ content }) => content.time !== undefined);
    heads.sort((a, b) =>
      allHaveTimestamps
        ? (a.content.time as number) - (b.content.time as number)
        : a.indexInFile - b.indexInFile,
    );
    const { file, place, content, indexInFile } = heads.shift() as (typeof heads)[number];

    const ordinal = lineCountByActor.get(content.actor) ?? 0;
    lineCountByActor.set(content.actor, ordinal + 1);
    yield { number: lineNumber, place, ordinal, content };
    await readNextHead(file, indexInFile + 1);
  }
}
