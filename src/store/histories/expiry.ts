/**
 * Keys that expire. No client sees an expiry, so it is modelled as an operation without a response: it may take effect at
 * any time after the duration has passed, or never.
 */

import type { Operation } from './format.ts';
import { firstIndex } from './places.ts';
import { type TimedLine, timedLinesOf } from './times.ts';

/**
 * How to treat a line without a time. With `lenient` a key may have expired there, so a violation is certain. With
 * `strict` it has not, so a linearization is certain. If all lines have times, the two are the same.
 */
export type MissingTimes = 'lenient' | 'strict';

const hasTtl = ({ command }: Operation): boolean => command.op === 'set' && command.ttl !== undefined;

/** The operations, with the expiry of each key that was written with a `ttl`. */
export function withExpiries(
  operations: readonly Operation[],
  missingTimes: MissingTimes,
): readonly Operation[] {
  const leased = operations.filter(hasTtl);
  if (leased.length === 0) return operations;
  const lines = timedLinesOf(operations);
  const timeOfLine = new Map(lines.map(({ line, milliseconds }) => [line, milliseconds]));
  const firstLineAt = lineFinder(lines, missingTimes);
  const expiries = leased.flatMap(({ command, invoked }): Operation[] => {
    if (command.op !== 'set') return [];
    const { key, ttl = 0 } = command;
    const start = timeOfLine.get(invoked);
    // Without a time the key may expire at once. `findUnusableTime` then rules out the verdict `holds`.
    const line = start === undefined ? invoked + 1 : firstLineAt(start + ttl);
    if (line === undefined) return [];
    const expiry = { op: 'expire' as const, key, lease: invoked };
    const client = `expiry of line ${invoked}`;
    return [{ client, command: expiry, invoked: line - 0.5, returned: null, reply: null }];
  });
  const named = operations.map((each) =>
    hasTtl(each)
      ? { ...each, command: { ...each.command, lease: each.invoked } as Operation['command'] }
      : each,
  );
  return [...named, ...expiries].sort((a, b) => a.invoked - b.invoked);
}

/** The lines without a usable time. Times matter only to expiry, so a history without a `ttl` has none. */
export function untimedLinesOf(operations: readonly Operation[]): TimedLine[] {
  if (!operations.some(hasTtl)) return [];
  return timedLinesOf(operations).filter(({ milliseconds }) => milliseconds === undefined);
}

/** The first line whose time is needed but unknown: the time is unreadable or out of order, or a write with a `ttl` has none. */
export function findUnusableTime(operations: readonly Operation[]): TimedLine | undefined {
  const leaseLines = new Set(operations.filter(hasTtl).map(({ invoked }) => invoked));
  return untimedLinesOf(operations).find(({ line, given }) => given !== undefined || leaseLines.has(line));
}

/** Returns a function that finds the first line with at least a given time. */
function lineFinder(
  lines: readonly TimedLine[],
  missingTimes: MissingTimes,
): (time: number) => number | undefined {
  const latest: { line: number; time: number }[] = [];
  /** The first of the lines without a time since the last line with one. */
  let gapStart: number | undefined;
  for (const { line, milliseconds } of lines) {
    if (milliseconds !== undefined) {
      latest.push({ line: gapStart ?? line, time: milliseconds });
      gapStart = undefined;
    } else if (missingTimes === 'lenient') gapStart ??= line;
  }
  return (time) => latest[firstIndex(latest, (each) => each.time >= time)]?.line ?? gapStart;
}
