/**
 * Reads the log files of an application of etcd's Raft library, and merges their events into one sequence.
 * The files may be those of several servers, the rotated parts of a log, or several logs joined with `cat`.
 */
import { statSync } from 'node:fs';
import { InputError, parseInput, placeWithinLine } from '../../support/input-error.ts';
import { tryParseJson } from '../../support/json.ts';
import type { TextLine } from '../../support/read-input.ts';
import { readTraceLines } from '../lines.ts';
import { isHeader, type TextFile } from '../read.ts';
import type { NumberedLine } from '../run.ts';
import { createLoadingFilter, EtcdLine, toEtcdFactLine } from './etcd.ts';
import type { FactLine } from './facts.ts';
import { createUnreadableError, findEvent, isStartOf } from './log-lines.ts';

/** What the reader has left out, or could not establish. The reader updates this object as it goes. */
export interface Omissions {
  /** The number of lines that are not events. */
  ignored: number;
  /** The location of a last line that is cut off, if a file has one. */
  cutAt?: string;
  /** Whether the times are missing or have proved wrong, so that the merged order may not be the real one. */
  isOrderUncertain: boolean;
}

interface PlacedEvent {
  readonly place: string;
  readonly content: FactLine;
}

/** The first field of that name in an event is the id of the server. */
const SERVER_ID = /"nid\\*": ?\\*"([^"\\]+)/;

/** An unreadable line that names one of the library's roles shows that the file is such a log. */
const ETCD_ROLE = /\bState(?:Follower|Leader|(?:Pre)?Candidate)\b/;

/** An `unreadable` line might be an event, and an `other` line is certainly none. */
function classifyLine(text: string): 'event' | 'unreadable' | 'other' {
  try {
    return findEvent(text, '') ? 'event' : 'other';
  } catch (error) {
    if (error instanceof InputError) return ETCD_ROLE.test(text) ? 'event' : 'unreadable';
    throw error;
  }
}

/**
 * Looks for the first event in a file that does not start with a header. Of the lines before that event, the
 * returned file keeps those that an error message may need: the first line, and the first unreadable line.
 */
export async function seekFirstEvent(
  file: TextFile,
): Promise<{ readonly file: TextFile; readonly hasEvents: boolean; readonly hasHeader: boolean }> {
  const iterator = file.lines[Symbol.asyncIterator]();
  const kept: TextLine[] = [];
  let skipped = 0;
  let hasHeader = false;
  let hasEvents = false;
  let hasUnreadable = false;
  while (!hasHeader && !hasEvents) {
    const { done, value: line } = await iterator.next();
    if (done) break;
    hasHeader = kept.length === 0 && isHeader(tryParseJson(line.text));
    const kind = hasHeader ? 'other' : classifyLine(line.text);
    hasEvents = kind === 'event';
    if (kept.length === 0 || hasEvents || (kind === 'unreadable' && !hasUnreadable)) kept.push(line);
    else skipped += 1;
    hasUnreadable ||= kind === 'unreadable';
  }
  const rest: AsyncIterable<TextLine> = {
    [Symbol.asyncIterator]: () => ({
      next: () => (kept.length > 0 ? Promise.resolve({ value: kept.shift()! }) : iterator.next()),
    }),
  };
  return { file: { ...file, skipped, lines: rest }, hasEvents, hasHeader };
}

/**
 * Splits a file that consists of the logs of several servers, one after another, into those logs. Any other
 * file is returned whole, and so is a pipe, which cannot be read twice.
 */
export async function splitConcatenatedLogs(file: TextFile): Promise<TextFile[]> {
  const { path, place } = file;
  if (path === '-' || !statSync(path).isFile()) return [file];
  const firstLineByServer = new Map<string, number>();
  let current: string | undefined;
  for await (const { lineNumber, text } of readTraceLines(path)) {
    const server = SERVER_ID.exec(text)?.[1];
    if (server === undefined || server === current || classifyLine(text) !== 'event') continue;
    if (firstLineByServer.has(server)) return [file];
    firstLineByServer.set(server, current === undefined ? 1 : lineNumber);
    current = server;
  }
  if (firstLineByServer.size < 2) return [file];
  const starts = [...firstLineByServer.values()];
  return starts.map((start, index) => ({
    path,
    place,
    skipped: 0,
    lines: readLineRange(path, start, starts[index + 1] ?? Number.POSITIVE_INFINITY),
  }));
}

async function* readLineRange(path: string, start: number, end: number): AsyncGenerator<TextLine> {
  for await (const line of readTraceLines(path)) {
    if (line.lineNumber >= end) return;
    if (line.lineNumber >= start) yield line;
  }
}

/**
 * Yields the events of one file. A crash or a copy of a live log may cut off the last line, so an unreadable
 * line is an error only if another line follows.
 */
async function* readEvents(file: TextFile, omissions: Omissions): AsyncGenerator<PlacedEvent> {
  omissions.ignored += file.skipped;
  let unreadable: { place: string; error: InputError } | undefined;
  let lastEventLine = '';
  for await (const { lineNumber, text } of file.lines) {
    if (unreadable) throw unreadable.error;
    const place = `${file.place}: line ${lineNumber}`;
    let found: ReturnType<typeof findEvent>;
    try {
      found = findEvent(text, place);
      if (!found && isStartOf(text, lastEventLine)) throw createUnreadableError(text, place);
    } catch (error) {
      if (!(error instanceof InputError) || lastEventLine === '') throw error;
      unreadable = { place, error };
      continue;
    }
    if (!found) {
      omissions.ignored += 1;
      continue;
    }
    lastEventLine = text;
    const line = parseInput(EtcdLine, { event: found.event, ts: found.time }, placeWithinLine(place));
    yield { place, content: toEtcdFactLine(line) };
  }
  if (unreadable) omissions.cutAt ??= unreadable.place;
}

interface Cursor {
  readonly events: AsyncGenerator<PlacedEvent>;
  head: PlacedEvent;
  /** The number of events taken from the file. */
  taken: number;
  /** The servers that have appeared in the file, including its head. */
  readonly servers: Set<string>;
}

const compareTimes = (a: Cursor, b: Cursor) =>
  (a.head.content.time ?? Number.NaN) - (b.head.content.time ?? Number.NaN) || 0;
const isStarting = ({ head }: Cursor) => Number(head.content.event === 'InitState');

/**
 * Merges the events of the files by time, or in turn if they have none. Clocks differ, so an event that is
 * not ready lets the events of the other files go first.
 *
 * @param isReady says whether all that an event depends on has been yielded
 */
export async function* mergeLogFiles(
  files: readonly TextFile[],
  omissions: Omissions,
  isReady: (content: FactLine) => boolean,
): AsyncGenerator<NumberedLine<FactLine>> {
  const cursors: Cursor[] = [];
  for (const file of files) {
    const events = readEvents(file, omissions);
    const { done, value: head } = await events.next();
    if (!done) cursors.push({ events, head, taken: 0, servers: new Set([head.content.actor]) });
  }
  // This order says which of the rotated parts of a log is the earlier one.
  cursors.sort((a, b) => compareTimes(a, b) || isStarting(b) - isStarting(a));

  const withoutUnloadedState = createLoadingFilter();
  const countByServer = new Map<string, number>();
  for (let number = 1; cursors.length > 0; number++) {
    const candidates = cursors
      .filter(
        ({ head }, index) => cursors.findIndex(({ servers }) => servers.has(head.content.actor)) === index,
      )
      .sort((a, b) => compareTimes(a, b) || a.taken - b.taken);
    const cursor =
      (candidates.length > 1 && candidates.find(({ head }) => isReady(head.content))) || candidates[0]!;
    const { place, content } = cursor.head;
    if (cursor !== candidates[0] || content.time === undefined) omissions.isOrderUncertain = true;
    const ordinal = countByServer.get(content.actor) ?? 0;
    countByServer.set(content.actor, ordinal + 1);
    yield { number, place, ordinal, content: withoutUnloadedState(content) };

    const { done, value } = await cursor.events.next();
    if (done) cursors.splice(cursors.indexOf(cursor), 1);
    else {
      cursor.head = value;
      cursor.taken += 1;
      cursor.servers.add(value.content.actor);
    }
  }
}
