/**
 * Checks the claim in search.ts that the search is correct for any state machine, not only a key-value store.
 */
import * as fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import type { Operation } from '../../src/histories/format.ts';
import { searchLinearization } from '../../src/histories/key-value-search.ts';
import { TabulatedMachine } from '../../src/histories/tabulated.ts';
import { budget } from '../budget.ts';

/** By state, then by command. State 0 is the initial one. */
type Table = readonly (readonly { readonly state: number; readonly reply: number }[])[];

const STATES = 5;
const COMMANDS = 4;
const REPLIES = 3;
const upTo = (count: number) => fc.nat({ max: count - 1 });

const tables: fc.Arbitrary<Table> = fc.array(
  fc.array(fc.record({ state: upTo(STATES), reply: upTo(REPLIES) }), {
    minLength: COMMANDS,
    maxLength: COMMANDS,
  }),
  { minLength: STATES, maxLength: STATES },
);

/** Concurrent operations, some without a reply, followed by one operation that starts after all replies. */
const histories = fc
  .tuple(
    fc.array(
      fc.record({
        command: upTo(COMMANDS),
        reply: fc.option(upTo(REPLIES), { freq: 1 }),
      }),
      { minLength: 2, maxLength: 6 },
    ),
    upTo(COMMANDS),
    upTo(REPLIES),
  )
  .map(([open, command, reply]) => {
    const count = open.length;
    const early = open.map((each, at) =>
      operationBy({ ...each, invoked: at + 1, returned: each.reply === null ? null : count + 1 + at }),
    );
    return [...early, operationBy({ command, reply, invoked: 2 * count + 1, returned: 2 * count + 2 })];
  });

interface Made {
  readonly command: number;
  readonly reply: number | null;
  readonly invoked: number;
  readonly returned: number | null;
}

/** An operation whose command and reply are numbers, written as those of a store. */
function operationBy({ command, reply, invoked, returned }: Made): Operation {
  return {
    client: `c${invoked}`,
    command: { op: 'compare-and-set', key: 'x', expected: null, value: String(command) },
    invoked,
    returned,
    reply: reply === null ? null : { value: String(reply) },
  };
}

/** Makes every search use `table` as its state machine. */
function takeFor(table: Table): void {
  vi.restoreAllMocks();
  const numberOf = (of: unknown) => Number((of as { value: string }).value);
  vi.spyOn(TabulatedMachine.prototype, 'internCommand').mockImplementation(numberOf);
  vi.spyOn(TabulatedMachine.prototype, 'internReply').mockImplementation(numberOf);
  vi.spyOn(TabulatedMachine.prototype, 'replyOf').mockImplementation((value) => ({ value: String(value) }));
  vi.spyOn(TabulatedMachine.prototype, 'stateOf').mockReturnValue([]);
  vi.spyOn(TabulatedMachine.prototype, 'apply').mockImplementation(
    (state, command) => table[state]![command]!,
  );
}

/** Brute force: whatever may come next is tried, and nothing is remembered. */
function hasOrder(table: Table, left: readonly Operation[], state = 0): boolean {
  const first = Math.min(...left.map(({ returned }) => returned ?? Infinity));
  if (first === Infinity) return true;
  return left.some(({ command, reply, invoked }, at) => {
    const effect = table[state]![Number((command as { value: string }).value)]!;
    const fits = reply === null || (reply as { value: string }).value === String(effect.reply);
    return invoked < first && fits && hasOrder(table, left.toSpliced(at, 1), effect.state);
  });
}

afterEach(() => vi.restoreAllMocks());

test('the search agrees with brute force on random state machines and histories with few replies', async () => {
  const seen = { true: 0, false: 0 };
  const numRuns = budget({ ci: 50, night: 400 });
  await fc.assert(
    fc.property(tables, fc.array(histories, { minLength: 10, maxLength: 10 }), (table, given) => {
      takeFor(table);
      for (const operations of given) {
        const found = searchLinearization(operations, { left: Infinity }).next().value!;
        expect(found.linearizable).toBe(hasOrder(table, operations));
        seen[`${found.linearizable}`] += 1;
      }
    }),
    { numRuns, seed: 1987 },
  );
  expect(Math.min(...Object.values(seen))).toBeGreaterThan(budget({ ci: 100, night: 400 }));
});
