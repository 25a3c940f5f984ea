/** Reads the timestamps of a history, which decide when a key may expire (see expiry.ts). */
import { z } from 'zod';
import type { Operation } from './format.ts';
import { listEndpoints } from './operations.ts';

/**
 * The limit on numeric times. As milliseconds since 1970 this is the year 5138, so a larger number must be in
 * a smaller unit, such as microseconds.
 */
const MAX_MILLISECONDS = 1e14;

/** Captures the day, the time of day, the fraction of a second, and the hours and minutes of the zone. */
const DATE_TIME_PATTERN = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(\.\d+)?(?:Z|([+-]\d\d):?(\d\d))$/;
const IsoDateTime = z.iso.datetime({ offset: true });

interface Timestamp {
  readonly kind: 'number' | 'date';
  readonly milliseconds: number;
}

/**
 * Parses a number of milliseconds, which may be given as a string, or an ISO 8601 date and time with a zone.
 * Returns undefined for anything else.
 */
export function parseTime(time: unknown): Timestamp | undefined {
  if (typeof time === 'number' || (typeof time === 'string' && /^-?\d+(\.\d+)?$/.test(time))) {
    const milliseconds = Number(time);
    return Math.abs(milliseconds) < MAX_MILLISECONDS ? { kind: 'number', milliseconds } : undefined;
  }

  const match = typeof time === 'string' ? DATE_TIME_PATTERN.exec(time) : null;
  if (!match) return undefined;
  const [, day, clock, fraction = '0', zoneHours = '+00', zoneMinutes = '00'] = match;
  const wholeSeconds = `${day}T${clock}${zoneHours}:${zoneMinutes}`;
  // Date.parse accepts days such as February 30, so validate the date first. It also drops fractions of a
  // millisecond, so add the fraction separately.
  if (!IsoDateTime.safeParse(wholeSeconds).success) return undefined;
  return { kind: 'date', milliseconds: Date.parse(wholeSeconds) + Number(`${fraction}e3`) };
}

/** An invocation or a reply, with its line number and its time. */
export interface TimedLine {
  readonly line: number;
  /** The `time` field as the line has it. */
  readonly given: unknown;
  /** The time; undefined if it is missing, cannot be read, or contradicts the order of the lines. */
  readonly milliseconds: number | undefined;
  /**
   * The line that this time contradicts: a later line with an earlier time, or an earlier line with a later
   * time.
   */
  readonly contradicts?: number;
}

/**
 * Returns the invocations and replies in line order, with their times. A number cannot be compared with a
 * date, so only times of the kind that occurs first are read.
 */
export function readLineTimes(operations: readonly Operation[]): TimedLine[] {
  let kind: Timestamp['kind'] | undefined;
  const lines = listEndpoints(operations).map(({ line, time }) => {
    const parsed = parseTime(time);
    kind ??= parsed?.kind;
    return { line, given: time, milliseconds: parsed?.kind === kind ? parsed?.milliseconds : undefined };
  });
  // Scan in both directions, so that both lines of an out-of-order pair are found.
  const contradictions = new Map([
    ...findReversals(lines, /* direction */ 1),
    ...findReversals(lines.toReversed(), /* direction */ -1),
  ]);
  return lines.map((timed) => {
    const contradicts = contradictions.get(timed.line);
    // Either line of such a pair may be the wrong one, so neither time is used.
    return contradicts === undefined ? timed : { ...timed, milliseconds: undefined, contradicts };
  });
}

/**
 * Finds the times that are out of order. With `direction` 1, yields each line whose time is below the maximum
 * so far, together with the line of that maximum. With -1, for lines in reverse order, yields each line whose
 * time is above the minimum so far, together with the line of that minimum.
 */
function* findReversals(lines: readonly TimedLine[], direction: 1 | -1): Generator<[number, number]> {
  let furthest = { line: 0, time: Number.NEGATIVE_INFINITY };
  for (const { line, milliseconds } of lines) {
    if (milliseconds === undefined) continue;
    const time = direction * milliseconds;
    if (time < furthest.time) yield [line, furthest.line];
    else furthest = { line, time };
  }
}
