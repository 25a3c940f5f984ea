/** The timestamps of a history, which decide when a key may expire. */
import { z } from 'zod';
import type { Operation } from './format.ts';
import { endpointsOf } from './operations.ts';

/** A larger number is in a smaller unit: as milliseconds since 1970, this is the year 5138. */
const MAX_MILLISECONDS = 1e14;

const DATE = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(\.\d+)?(?:Z|([+-]\d\d):?(\d\d))$/;
const IsoDateTime = z.iso.datetime({ offset: true });

interface Timestamp {
  readonly kind: 'number' | 'date';
  readonly milliseconds: number;
}

/** Reads a number of milliseconds, also as text, or an ISO 8601 date and time with a zone. */
export function parseTime(time: unknown): Timestamp | undefined {
  if (typeof time === 'number' || (typeof time === 'string' && /^-?\d+(\.\d+)?$/.test(time))) {
    const milliseconds = Number(time);
    return Math.abs(milliseconds) < MAX_MILLISECONDS ? { kind: 'number', milliseconds } : undefined;
  }
  const match = typeof time === 'string' ? DATE.exec(time) : null;
  if (!match) return undefined;
  const [, day, clock, fraction = '0', zoneHours = '+00', zoneMinutes = '00'] = match;
  const wholeSeconds = `${day}T${clock}${zoneHours}:${zoneMinutes}`;
  // Date.parse accepts days such as February 30, and drops fractions of a millisecond.
  if (!IsoDateTime.safeParse(wholeSeconds).success) return undefined;
  return { kind: 'date', milliseconds: Date.parse(wholeSeconds) + Number(`${fraction}e3`) };
}

export interface TimedLine {
  readonly line: number;
  /** The `time` as the line has it. */
  readonly given: unknown;
  /** Undefined if the time is missing, cannot be read, or contradicts the order of the lines. */
  readonly milliseconds: number | undefined;
  /** A later line with an earlier time, or an earlier line with a later time. */
  readonly contradicts?: number;
}

/** The invocations and responses in order. A number cannot be compared with a date, so only the first kind is read. */
export function timedLinesOf(operations: readonly Operation[]): TimedLine[] {
  let kind: Timestamp['kind'] | undefined;
  const lines = endpointsOf(operations).map(({ line, time }) => {
    const parsed = parseTime(time);
    kind ??= parsed?.kind;
    return { line, given: time, milliseconds: parsed?.kind === kind ? parsed?.milliseconds : undefined };
  });
  const contradictions = new Map([...findReversals(lines, 1), ...findReversals(lines.toReversed(), -1)]);
  return lines.map((timed) => {
    const contradicts = contradictions.get(timed.line);
    // Either line of such a pair may be the wrong one, so neither time is used.
    return contradicts === undefined ? timed : { ...timed, milliseconds: undefined, contradicts };
  });
}

/** Pairs each line whose time moves against `direction` with the preceding line whose time has gone furthest. */
function* findReversals(lines: readonly TimedLine[], direction: 1 | -1): Generator<[number, number]> {
  let furthest = { line: 0, time: Number.NEGATIVE_INFINITY };
  for (const { line, milliseconds } of lines) {
    if (milliseconds === undefined) continue;
    const time = direction * milliseconds;
    if (time < furthest.time) yield [line, furthest.line];
    else furthest = { line, time };
  }
}
