import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { budget } from '../../../../test/budget.ts';
import type { StoreCommand } from '../../../src/key-value/machine/commands.ts';
import { isQuery } from '../../../src/key-value/machine/commands.ts';
import { MemoryBudget, type MemoryHolder } from '../../../src/key-value/resp/memory.ts';
import { nextPortion } from '../../../src/key-value/resp/portion.ts';

describe('the portions of a pipeline', () => {
  const length = fc.oneof(fc.nat(100), fc.nat(100_000));
  /** The key says how long the reply is. */
  const command = fc.oneof<fc.Arbitrary<StoreCommand>[]>(
    length.map((key) => ({ op: 'get', key: `${key}` })),
    length.map((key) => ({ op: 'set', key: `${key}`, value: '', get: true })),
    length.map((key) => ({ op: 'put', key: `${key}`, value: '', get: true, lasts: 1 })),
    fc.constant({ op: 'set', key: '0', value: '' }),
  );
  const requests = fc.array(fc.array(command, { maxLength: 3 }), { minLength: 1, maxLength: 30 });
  const lengthsOf = (commands: readonly StoreCommand[]) =>
    commands.map((each) => ('key' in each ? Number(each.key) : 0));

  test('cover all requests in order, and a portion with writes has short replies or a single request', async () => {
    await fc.assert(
      fc.property(requests, (all) => {
        for (let rest = all; rest.length > 0;) {
          const { count, replyBytes: bytes, isLongWrite: long } = nextPortion(rest, lengthsOf);
          expect(count).toBeGreaterThan(0);
          const commands = rest.slice(0, count).flat();
          expect(bytes).toBe(lengthsOf(commands).reduce((sum, each) => sum + each, 0));
          if (long) expect(count).toBe(1);
          else if (!commands.every(isQuery)) expect(bytes).toBeLessThanOrEqual(32 * 1024);
          rest = rest.slice(count);
        }
      }),
      { numRuns: budget({ ci: 200, night: 1000 }) },
    );
  });

  test('take the whole pipeline if the replies are short or all commands are queries', () => {
    const [set, short, long]: StoreCommand[] = [
      { op: 'set', key: '0', value: '' },
      { op: 'get', key: '100' },
      { op: 'get', key: '1000000' },
    ];
    const portionOf = (...commands: (StoreCommand | undefined)[]) =>
      nextPortion(
        commands.map((each) => [each as StoreCommand]),
        lengthsOf,
      );
    expect(portionOf(set, short, set, short, short)).toEqual({
      count: 5,
      replyBytes: 300,
      isLongWrite: false,
    });
    expect(portionOf(long, long, long)).toEqual({ count: 3, replyBytes: 3_000_000, isLongWrite: false });
    expect(portionOf(long, long, set)).toEqual({ count: 2, replyBytes: 2_000_000, isLongWrite: false });
    expect(portionOf(set, set, long, set)).toEqual({ count: 2, replyBytes: 0, isLongWrite: false });
  });
});

describe('the memory of connections', () => {
  const MOST = 1_000_000;
  const SMALL = 16_384;
  const bytes = fc.oneof(fc.nat(20_000), fc.nat(400_000));
  const updates = fc.array(fc.record({ who: fc.nat(9), bytes, getsOn: fc.boolean(), asks: fc.boolean() }), {
    maxLength: 100,
  });

  test('stays within its limit by releasing the connection that has been stalled longest', async () => {
    await fc.assert(
      fc.property(updates, (all) => {
        let now = 0;
        /** For each holder: its bytes, and the time of its last progress. */
        const held = new Map<number, { bytes: number; since: number }>();
        const sum = () => [...held.values()].reduce((total, each) => total + each.bytes, 0);
        const holders = Array.from(
          { length: 10 },
          (_, at): MemoryHolder => ({
            release(size) {
              const gone = held.get(at);
              expect(size).toBe(gone?.bytes);
              expect(gone?.since).toBe(Math.min(...[...held.values()].map(({ since }) => since)));
              return held.delete(at);
            },
          }),
        );
        const memory = new MemoryBudget(MOST, () => now);
        for (const { who, bytes, getsOn, asks } of all) {
          now += 1000;
          if (asks) {
            const before = new Map(held);
            const hasRoom = memory.hasRoom(bytes);
            expect(hasRoom).toBe(bytes <= SMALL || sum() === 0 || sum() + bytes <= MOST / 2);
            for (const [gone, { since }] of before)
              if (!held.has(gone)) expect(now - since).toBeGreaterThanOrEqual(5000);
          } else {
            const since = getsOn ? now : (held.get(who)?.since ?? now);
            if (bytes > 2048) held.set(who, { bytes, since });
            else held.delete(who);
            memory.update(holders[who] as MemoryHolder, bytes, getsOn);
            expect(sum()).toBeLessThanOrEqual(MOST);
          }
        }
      }),
      { numRuns: budget({ ci: 400, night: 2000 }) },
    );
  });
});
