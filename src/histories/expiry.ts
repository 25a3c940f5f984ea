/**
 * Models keys that expire. No client sees an expiry, so it is added to the history as an operation without a
 * reply: it may take effect at any time after the key's TTL has passed, or never.
 */

import type { Operation } from './format.ts';
import { findFirstIndex } from './positions.ts';
import { readLineTimes, type TimedLine } from './times.ts';

/**
 * How to treat a line without a time. With `lenient`, a key may already have expired on that line. This
 * allows every order that the real times could allow, so a violation that is found is certain. With `strict`,
 * the key has not expired there, so a history that passes is certainly linearizable. If all lines have times,
 * the two treatments agree.
 */
export type MissingTimes = 'lenient' | 'strict';

const hasTtl = ({ command }: Operation): boolean => command.op === 'set' && command.ttl !== undefined;

/**
 * Returns the operations with an `expire` operation added for each write whose `ttl` may pass before the
 * history ends. A write and its expiry both carry the write's line number in the field `lease`, so that the
 * expiry cannot remove the value of a later write.
 */
export function withExpiries(
  operations: readonly Operation[],
  missingTimes: MissingTimes,
): readonly Operation[] {
  const expiringWrites = operations.filter(hasTtl);
  if (expiringWrites.length === 0) return operations;

  // One element for each invocation and reply. `milliseconds` is undefined if the line has no usable time.
  const lines = readLineTimes(operations);
  const timeOfLine = new Map(lines.map(({ line, milliseconds }) => [line, milliseconds]));
  const findFirstLineAt = createLineFinder(lines, missingTimes);
  const expiries = expiringWrites.flatMap(({ command, invoked }): Operation[] => {
    if (command.op !== 'set') return [];
    const { key, ttl = 0 } = command;
    const start = timeOfLine.get(invoked);
    // Without a time the key may expire at once. `findUnusableTime` then rules out the verdict `holds`.
    const line = start === undefined ? invoked + 1 : findFirstLineAt(start + ttl);
    if (line === undefined) return [];
    const expiry = { op: 'expire' as const, key, lease: invoked };
    const client = `expiry of line ${invoked}`;
    // `invoked` is a line number. Subtracting 0.5 puts the invocation just before the first line on which the
    // key may have expired.
    // With a TTL of 0, earlier lines can have the same time, but an expiry never precedes its write.
    return [
      { client, command: expiry, invoked: Math.max(line, invoked + 1) - 0.5, returned: null, reply: null },
    ];
  });

  // A write whose TTL outlasts the history needs no lease, and so stays equal to other such writes.
  const leases = new Set(expiries.map(({ command }) => command.op === 'expire' && command.lease));
  const withLeases = operations.map((operation) =>
    leases.has(operation.invoked)
      ? { ...operation, command: { ...operation.command, lease: operation.invoked } as Operation['command'] }
      : operation,
  );
  return [...withLeases, ...expiries].sort((a, b) => a.invoked - b.invoked);
}

/**
 * Returns the lines without a usable time. Times matter only for expiry, so the result is empty if no command
 * has a `ttl`.
 */
export function findUntimedLines(operations: readonly Operation[]): TimedLine[] {
  if (!operations.some(hasTtl)) return [];
  return readLineTimes(operations).filter(({ milliseconds }) => milliseconds === undefined);
}

/**
 * Returns the first line whose time rules out the verdict `holds`: the time is unreadable or out of order, or
 * the line invokes a write with a `ttl` and has no time.
 */
export function findUnusableTime(operations: readonly Operation[]): TimedLine | undefined {
  // `given` is the raw time of a line. If an untimed line has one, it is unreadable or out of order.
  const leaseLines = new Set(operations.filter(hasTtl).map(({ invoked }) => invoked));
  return findUntimedLines(operations).find(({ line, given }) => given !== undefined || leaseLines.has(line));
}

/**
 * Returns a function that finds the first line on which a given time may have been reached. With `lenient`,
 * that may be a line without a time. The function returns undefined if the history ends earlier.
 */
function createLineFinder(
  lines: readonly TimedLine[],
  missingTimes: MissingTimes,
): (time: number) => number | undefined {
  // For each line with a time: that time, and the first line on which the time may have been reached.
  const timeline: { line: number; time: number }[] = [];
  // The first line of the current stretch of lines without a time. It is set only with `lenient`.
  let gapStart: number | undefined;
  for (const { line, milliseconds } of lines) {
    if (milliseconds !== undefined) {
      timeline.push({ line: gapStart ?? line, time: milliseconds });
      gapStart = undefined;
    } else if (missingTimes === 'lenient') gapStart ??= line;
  }
  return (time) => timeline[findFirstIndex(timeline, (point) => point.time >= time)]?.line ?? gapStart;
}
