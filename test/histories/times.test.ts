import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { checkHistory } from '../../src/histories/check.ts';
import type { HistoryLine } from '../../src/histories/format.ts';
import { pairOperations } from '../../src/histories/operations.ts';
import { parseTime } from '../../src/histories/times.ts';
import { budget } from '../budget.ts';

/** The verdict for two clients that acquire a lock of three seconds in turn, with the times of the four lines. */
function verdictFor(times: readonly unknown[]): string {
  const lines = ['ann', 'bob'].flatMap((client): HistoryLine[] => [
    { type: 'invoke', client, command: { op: 'set', key: 'lock', value: client, if: 'absent', ttl: 3000 } },
    { type: 'return', client, reply: { value: client } },
  ]);
  return checkHistory(pairOperations(lines.map((line, index) => ({ ...line, time: times[index] })))).verdict;
}

const iso = (milliseconds: number) => new Date(Date.UTC(2026, 0, 2) + milliseconds).toISOString();
const TOO_EARLY = [0, 5, 1500, 1505];
const IN_TIME = [0, 5, 2995, 3000];

test.each<[string, (milliseconds: number) => unknown]>([
  ['numbers', (milliseconds) => milliseconds],
  ['numbers as text', String],
  ['ISO 8601', iso],
  ['ISO 8601 with an offset', (milliseconds) => iso(milliseconds).replace('T', ' ').replace('Z', '+0530')],
])('times as %s decide whether a lock has expired', (_form, format) => {
  expect(verdictFor(TOO_EARLY.map(format))).toBe('violated');
  expect(verdictFor(IN_TIME.map(format))).toBe('holds');
});

test.each([
  ['12:00'],
  [''],
  ['2026-01-02T00:00:03'],
  ['2026-02-30T00:00:00Z'],
  ['2026-01-02T25:00:00Z'],
  [1.7e15],
  [null],
  [{ seconds: 3 }],
])('the verdict is incomplete if any line has the invalid time %j', (time) => {
  for (const index of IN_TIME.keys())
    expect(verdictFor((IN_TIME as unknown[]).with(index, time))).toBe('incomplete');
});

test.each([[[0, 9000, 10, 11]], [[5000, 5001, 9000, 2]], [[9000, 5, 3500, 3505]], [[0, 5, 3500, 3499]]])(
  'the verdict is incomplete for the times %j, which run backwards',
  (times) => {
    expect(verdictFor(times)).toBe('incomplete');
    expect(verdictFor(times.map(iso))).toBe('incomplete');
  },
);

test('equal times do not count as running backwards', () => {
  expect(verdictFor([0, 0, 3000, 3000])).toBe('holds');
});

test('a violation that does not depend on the times that run backwards is reported', () => {
  expect(verdictFor([0, 1501, 1500, 1505])).toBe('violated');
});

test('numbers and dates are not compared with each other', () => {
  expect(verdictFor([0, 5, iso(1500), iso(1505)])).toBe('incomplete');
});

test('a missing time makes the verdict incomplete only if the verdict depends on it', () => {
  expect(verdictFor([0, undefined, 3500, undefined])).toBe('holds');
  expect(verdictFor([0, undefined, 1500, 1505])).toBe('violated');
  expect(verdictFor([0, 5, 1500, undefined])).toBe('incomplete');
});

test('a date is read to a fraction of a millisecond, in any zone', () => {
  expect(parseTime('1970-01-01T01:00:01.00025+01:00')?.milliseconds).toBe(1000.25);
});

test('a damaged date is refused, or read as Date.parse reads it', async () => {
  const damage = fc.tuple(fc.nat(23), fc.constantFrom(...'0139-:.TZ+ '));
  await fc.assert(
    fc.property(fc.nat(), damage, (offset, [index, character]) => {
      expect(parseTime(iso(offset))?.milliseconds).toBe(Date.parse(iso(offset)));
      const text = [...iso(offset)].with(index, character).join('');
      const milliseconds = parseTime(text)?.milliseconds;
      if (milliseconds !== undefined) expect(milliseconds).toBe(Date.parse(text.replace(' ', 'T')));
    }),
    { numRuns: budget({ ci: 500, night: 100_000 }) },
  );
});
