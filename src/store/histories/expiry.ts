/**
 * Keys that expire. No client sees an expiry, so it is modelled as an operation without a response: it may take effect at
 * any time after the duration has passed, or never.
 */

import type { Operation } from './format.ts';
import { endpointsOf } from './operations.ts';
import { firstIndex } from './places.ts';

/** The operations, with the expiry of each key that was written with a `ttl`. */
export function withExpiries(operations: readonly Operation[]): readonly Operation[] {
  const leased = operations.filter(({ command }) => command.op === 'set' && command.ttl !== undefined);
  if (leased.length === 0) return operations;
  const firstLineAt = lineFinder(operations);
  const expiries = leased.flatMap(({ command, invoked, times }): Operation[] => {
    if (command.op !== 'set') return [];
    const { key, ttl = 0 } = command;
    const [begun] = times ?? [];
    // Without timestamps the key may expire at once.
    const line = typeof begun === 'number' ? firstLineAt(begun + ttl) : invoked + 1;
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

/** The first write with a `ttl` but no timestamp in milliseconds: its key may expire at once. */
export function firstUntimed(operations: readonly Operation[]): Operation | undefined {
  return operations.find(
    ({ command, times }) =>
      command.op === 'set' && command.ttl !== undefined && typeof times?.[0] !== 'number',
  );
}

/** Returns a function that finds the first line with at least a given time. The times of a history need not increase. */
function lineFinder(operations: readonly Operation[]): (time: number) => number | undefined {
  const latest: { line: number; time: number }[] = [];
  for (const { line, time } of endpointsOf(operations))
    if (typeof time === 'number') latest.push({ line, time: Math.max(time, latest.at(-1)?.time ?? time) });
  return (time) => latest[firstIndex(latest, (each) => each.time >= time)]?.line;
}
