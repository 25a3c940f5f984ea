import type { Chance } from './corrupt.ts';

const JUNK: readonly unknown[] = [
  null,
  -1,
  0,
  1.5,
  1e300,
  '',
  'a1',
  '__proto__',
  'constructor',
  [],
  {},
  [[]],
  true,
  { round: 0 },
  { to: 'a1' },
  '\u0000',
  'x'.repeat(5000),
];

/** A line with one thing that should not be there, or should be and is not. */
export function malformed(line: unknown, pick: Chance): unknown {
  const copy = JSON.parse(JSON.stringify(line)) as Record<string, unknown>;
  let at: Record<string, unknown> = copy;
  for (;;) {
    const keys = Object.keys(at);
    const key = keys[pick(keys.length)];
    const inner = key === undefined ? undefined : at[key];
    if (key !== undefined && typeof inner === 'object' && inner !== null && pick(3) > 0) {
      at = inner as Record<string, unknown>;
      continue;
    }
    const what = pick(3);
    if (key !== undefined && what === 0) delete at[key];
    else if (key !== undefined && what === 1) at[key] = JUNK[pick(JUNK.length)];
    else at[['extra', '__proto__', 'event', 'actor', 'type'][pick(5)] as string] = JUNK[pick(JUNK.length)];
    return copy;
  }
}
