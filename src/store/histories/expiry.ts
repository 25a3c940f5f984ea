/**
 * Keys that expire. Whether and when a key has expired is no answer of any client, so it is an operation of its own, without an answer: it may
 * take effect at any time after the duration has passed, or never.
 */

import type { Operation } from './format.ts';
import { firstIndex } from './places.ts';

/** The operations, with the expiry of each key that was written with a `ttl`. */
export function withExpiries(operations: readonly Operation[]): readonly Operation[] {
  const leased = operations.filter(({ command }) => command.op === 'set' && command.ttl !== undefined);
  if (leased.length === 0) return operations;
  const moments = momentsOf(operations);
  const expiries = leased.flatMap(({ command, invoked, times }): Operation[] => {
    if (command.op !== 'set') return [];
    const { key, ttl = 0 } = command;
    const [begun] = times ?? [];
    // Without times it may have expired at once.
    const line = typeof begun === 'number' ? firstFrom(moments, begun + ttl) : invoked + 1;
    if (line === undefined) return [];
    const expiry = { op: 'expire' as const, key, lease: invoked };
    const client = `expiry of line ${invoked}`;
    return [{ client, command: expiry, invoked: line - 0.5, returned: null, reply: null }];
  });
  const named = operations.map((each) =>
    leased.includes(each)
      ? { ...each, command: { ...each.command, lease: each.invoked } as Operation['command'] }
      : each,
  );
  return [...named, ...expiries].sort((a, b) => a.invoked - b.invoked);
}

/** The first write of a key that expires without a time in milliseconds: that key may expire at once. */
export function firstUntimed(operations: readonly Operation[]): Operation | undefined {
  return operations.find(
    ({ command, times }) =>
      command.op === 'set' && command.ttl !== undefined && typeof times?.[0] !== 'number',
  );
}

/** A line of the history, and the latest time up to there. */
interface Moment {
  readonly line: number;
  readonly time: number;
}

function momentsOf(operations: readonly Operation[]): Moment[] {
  const known = operations.flatMap(({ invoked, returned, times }) => [
    { line: invoked, time: times?.[0] },
    ...(returned === null ? [] : [{ line: returned, time: times?.[1] }]),
  ]);
  let latest = Number.NEGATIVE_INFINITY;
  return known
    .filter((moment): moment is Moment => typeof moment.time === 'number')
    .sort((a, b) => a.line - b.line)
    .map(({ line, time }) => {
      latest = Math.max(latest, time);
      return { line, time: latest };
    });
}

/** The first line at a time, or later. */
const firstFrom = (moments: readonly Moment[], time: number) =>
  moments[firstIndex(moments, (moment) => moment.time >= time)]?.line;
