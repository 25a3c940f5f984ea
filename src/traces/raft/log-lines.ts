/**
 * Finds the events of etcd's Raft library in the lines of an application's log. An event may be wrapped by
 * any logger that writes it as JSON, and again by a container runtime or by journald. A line that might be
 * an event but cannot be read is an error, because skipping it could hide a violation.
 */
import { InputError, previewValue } from '../../support/input-error.ts';
import { assertShallow, hasDuplicateKeys, parseJson, tryParseJson } from '../../support/json.ts';

/** An event that has not been validated yet, with the time of its line in milliseconds. */
export interface LoggedEvent {
  readonly event: unknown;
  readonly time: number | undefined;
}

/** Matches a part of an event: as JSON, as JSON within a string, or as Go's `fmt` prints a struct. */
const EVENT_PART =
  /"(?:nid|rejectHint|logTerm|newconf)\\*":|"tag\\*": ?\\*"trace\b|\btag=trace\b|\ttrace(?:\t|$)|\b(?:InitState|Ready|Commit|Replicate|Become[A-Z]\w+|\w*Conf(?:Change)?|(?:Send|Receive)[A-Z]\w+)\b.{0,99}\{.{0,99}\bState(?:Follower|Leader|(?:Pre)?Candidate)\b/;
const OBJECT_START = /\{\s*(?:"|$)/;
const MAX_NESTING_DEPTH = 100;
const EVENT_FIELDS = ['name', 'nid', 'state', 'role', 'log', 'conf'];
/** An object with this many of the fields is taken for an event, so that a damaged event is an error. */
const MIN_EVENT_FIELDS = 4;
/** The fields in which Docker, journald and log collectors wrap a whole line. */
const WRAPPER_FIELDS = ['log', 'MESSAGE', 'message'];

/** The names under which zap, slog, zerolog, logrus and log collectors write the time. */
const TIME_FIELDS = ['ts', 'T', 'time', 'timestamp', '@timestamp', '__REALTIME_TIMESTAMP'];
const DATE_TIME = /(\d{4})[-/](\d\d)[-/](\d\d)[T ](\d\d:\d\d:\d\d)(?:[.,](\d+))?(Z|[+-]\d\d:?\d\d)?/g;
const EPOCH_TIME = /(?:^|\s)(\d{10,19}(?:\.\d+)?|\d\.\d+e\+\d+)(?:\s|$)/;

/** Returns the time in milliseconds. Times only merge files, so an unknown form is no error. */
function readTime(value: unknown): number | undefined {
  if (typeof value === 'number') {
    // zap's encoders count seconds, milliseconds or nanoseconds, and journald counts microseconds.
    let milliseconds = value * 1000;
    while (milliseconds >= 1e14 && Number.isFinite(milliseconds)) milliseconds /= 1000;
    return milliseconds;
  }
  if (typeof value !== 'string') return undefined;
  // The last time in a prefix is the application's own, which is closest to the event.
  const match = [...value.matchAll(DATE_TIME)].at(-1);
  if (!match) {
    const epoch = EPOCH_TIME.exec(value);
    return epoch ? readTime(Number(epoch[1])) : undefined;
  }
  const [, year, month, day, clock, fraction = '0', zone = 'Z'] = match;
  const milliseconds = Date.parse(`${year}-${month}-${day}T${clock}${zone}`) + Number(`0.${fraction}e3`);
  return Number.isNaN(milliseconds) ? undefined : milliseconds;
}

const hasUnbalancedBraces = (text: string) => text.split('{').length !== text.split('}').length;

/**
 * Returns the event in a line, or undefined if the line is certainly something else.
 *
 * @throws InputError if the line might be an event, but cannot be read
 */
export function findEvent(text: string, place: string, depth = 0): LoggedEvent | undefined {
  const start = text.search(OBJECT_START);
  const json = start < 0 ? '' : text.slice(start, text.lastIndexOf('}') + 1);
  const value = json === '' ? undefined : tryParseJson(json);
  const prefix = value === undefined ? text : text.slice(0, start);
  const surroundings = value === undefined ? text : `${prefix}…${text.slice(start + json.length)}`;
  const isCutJson = (start >= 0 || text.includes('":')) && hasUnbalancedBraces(surroundings);
  const found = value === undefined ? undefined : findEventInValue(value, place, depth);
  // zap's console encoder writes the message "trace" in front of an event.
  const leftover = found ? surroundings.replace('\ttrace\t', ' ') : surroundings;
  if (isCutJson || EVENT_PART.test(leftover)) throw createUnreadableError(text, place);
  if (found) assertShallow(found.event, place);
  // A repeated key could hide an event, or a field of one. `parseJson` reports the key.
  if (value !== undefined && EVENT_PART.test(json) && hasDuplicateKeys(json, value)) parseJson(json, place);
  return found && { event: found.event, time: found.time ?? readTime(prefix) };
}

function findEventInValue(value: unknown, place: string, depth: number): LoggedEvent | undefined {
  if (depth > MAX_NESTING_DEPTH) {
    if (typeof value === 'object' || EVENT_PART.test(String(value)))
      throw new InputError(`${place}: nested too deeply: expected a line of a log`);
    return undefined;
  }
  if (typeof value === 'string')
    return EVENT_PART.test(value) ? findEvent(value, place, depth + 1) : undefined;
  // journald writes a message with control characters, such as colors, as an array of bytes.
  if (Array.isArray(value) && value.length > 0 && value.every(Number.isInteger))
    return findEventInValue(Buffer.from(value).toString(), place, depth);
  if (typeof value !== 'object' || value === null) return undefined;

  const fields = value as Record<string, unknown>;
  const time = readTime(fields[TIME_FIELDS.find((name) => name in fields) ?? 'ts']);
  if (EVENT_FIELDS.filter((name) => name in fields).length >= MIN_EVENT_FIELDS) return { event: value, time };
  if (fields['tag'] === 'trace' && 'event' in fields) return { event: fields['event'], time };

  const [found, second] = Object.entries(fields).flatMap(([name, field]) => {
    const isWrapped = typeof field === 'string' && WRAPPER_FIELDS.includes(name);
    return (
      (isWrapped
        ? findEvent(field.trimEnd(), place, depth + 1)
        : findEventInValue(field, place, depth + 1)) ?? []
    );
  });
  if (second) throw new InputError(`${place}: several events: expected one event on each line`);
  if (found) return { event: found.event, time: found.time ?? time };
  return fields['tag'] === 'trace' ? { event: undefined, time } : undefined;
}

export const createUnreadableError = (text: string, place: string): InputError =>
  new InputError(
    `${place}: ${previewValue(text)}: expected a complete JSON object, since this line might be an event of etcd's Raft library`,
  );

/** Returns whether a line starts as a line with an event does, apart from digits, and then breaks off. */
export function isStartOf(text: string, eventLine: string): boolean {
  const withoutDigits = (line: string) => line.replaceAll(/\d+/g, '0');
  return text.length < eventLine.length && withoutDigits(eventLine).startsWith(withoutDigits(text));
}
