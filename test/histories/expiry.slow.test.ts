/** Histories with keys that expire, against a plain search through all orders, in which a key expires between any two operations. */
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { checkHistory } from '../../src/histories/check.ts';
import { EventList } from '../../src/histories/event-list.ts';
import type { HistoryLine, HistoryReply, Operation } from '../../src/histories/format.ts';
import { pairOperations } from '../../src/histories/operations.ts';
import { PendingExpiries } from '../../src/histories/pending-expiries.ts';
import { Chance } from '../../src/simulation/chance.ts';
import { budget } from '../budget.ts';

/** The value of the key x, and the earliest time at which the key may expire. */
interface Held {
  readonly value: string;
  readonly until: number;
}

const timeOf = (operation: Operation, end: 0 | 1) =>
  (operation.times?.[end] as number | undefined) ?? Infinity;

/** The reply of an operation on x, as JSON, and what x holds then. */
function effectOf(held: Held | null, { command, times }: Operation): [Held | null, HistoryReply] {
  if (command.op === 'get') return [held, { value: held?.value ?? null }];
  if (command.op === 'increment') {
    const value = String(Number(held?.value ?? '0') + 1);
    return [{ value, until: held?.until ?? Infinity }, { value }];
  }
  if (command.op !== 'set') throw new TypeError(command.op);
  if (command.if === 'absent' && held) return [held, { refused: 'exists' }];
  const until = command.ttl === undefined ? Infinity : (times?.[0] as number) + command.ttl;
  return [{ value: command.value, until }, { value: command.value }];
}

/** Whether some order explains the operations that are left, none of which ends before `now`. */
function isExplained(left: readonly Operation[], held: Held | null, now: number): boolean {
  if (left.every(({ returned }) => returned === null)) return true;
  if (held && held.until < Infinity && isExplained(left, null, Math.max(now, held.until))) return true;
  return left.some((next) => {
    const isLate = left.some(
      (other) => other !== next && other.returned !== null && other.returned < next.invoked,
    );
    if (isLate || timeOf(next, 1) < now) return false;
    const [after, reply] = effectOf(held, next);
    if (next.reply !== null && JSON.stringify(next.reply) !== JSON.stringify(reply)) return false;
    const others = left.filter((other) => other !== next);
    return isExplained(others, after, now);
  });
}

const value = fc.constantFrom('1', '2');
const command = fc.oneof(
  { weight: 3, arbitrary: fc.constant({ op: 'get' as const, key: 'x' }) },
  {
    weight: 4,
    arbitrary: fc.record(
      {
        op: fc.constant('set' as const),
        key: fc.constant('x'),
        value,
        ttl: fc.constantFrom(0, 15, 25, 45),
        if: fc.constant('absent' as const),
      },
      { requiredKeys: ['op', 'key', 'value'] },
    ),
  },
  fc.constant({ op: 'increment' as const, key: 'x', by: 1 }),
);
const reply: fc.Arbitrary<HistoryReply> = fc.oneof(
  fc.record({ value: fc.constantFrom(null, '1', '2', '3') }),
  fc.constant({ refused: 'exists' as const }),
);

/** Two clients, each with one operation after another; a line every 10 ms. */
const histories = fc
  .array(fc.record({ client: fc.constantFrom('a', 'b'), command, reply, isLost: fc.nat(9) }), {
    maxLength: 12,
  })
  .map((moves) => {
    const open = new Map<string, string>();
    return moves.map(({ client, command: asked, reply: told, isLost }, at): HistoryLine => {
      const line = { client, time: 10 * at };
      const op = open.get(client);
      if (op === undefined) {
        open.set(client, asked.op);
        return { type: 'invoke', ...line, command: asked };
      }
      open.delete(client);
      if (isLost === 0) return { type: 'unknown', ...line };
      return { type: 'return', ...line, reply: op === 'get' && 'refused' in told ? { value: null } : told };
    });
  });

test('a history holds if and only if some order explains it, with keys that expire late or never', async () => {
  const numRuns = budget({ ci: 1000, night: 3000 });
  const verdicts = { holds: 0, violated: 0, byExpiry: 0 };
  for (const lines of await fc.sample(histories, { seed: 7, numRuns })) {
    const history = pairOperations(lines);
    const expected = isExplained(history.operations, null, 0) ? 'holds' : 'violated';
    expect({ lines, verdict: checkHistory(history).verdict }).toEqual({ lines, verdict: expected });
    verdicts[expected]++;
    const permanent = history.operations.map((each) =>
      each.command.op === 'set' ? { ...each, command: { ...each.command, ttl: undefined } } : each,
    );
    if (expected === 'holds' && !isExplained(permanent, null, 0)) verdicts.byExpiry++;
  }
  expect(Math.min(...Object.values(verdicts))).toBeGreaterThan(numRuns / 200);
});

test('reports a violation if a lock is acquired again before it can have expired', () => {
  const acquire = (client: string, time: number): HistoryLine[] => [
    {
      type: 'invoke',
      client,
      time,
      command: { op: 'set', key: 'lock', value: client, if: 'absent', ttl: 3000 },
    },
    { type: 'return', client, time: time + 1, reply: { value: client } },
  ];
  const verdictOf = (lines: HistoryLine[]) => checkHistory(pairOperations(lines)).verdict;
  expect(verdictOf([...acquire('c1', 0), ...acquire('c2', 2998)])).toBe('violated');
  expect(verdictOf([...acquire('c1', 0), ...acquire('c2', 2999)])).toBe('holds');
});

/** Several writes with a TTL get no reply. One client then observes the key, as it appears and expires. */
const historiesWithLostWrites = fc
  .tuple(
    fc.array(
      fc.record({
        value,
        ttl: fc.constantFrom(0, 25, 75),
        if: fc.constantFrom(undefined, 'absent' as const),
      }),
      { minLength: 2, maxLength: 4 },
    ),
    fc.array(fc.constantFrom('taken', 'taken', null, null, '1'), { minLength: 2, maxLength: 8, size: 'max' }),
  )
  .map(([writes, observations]) => {
    const lines = [
      ...writes.map((write, at) => ({
        type: 'invoke',
        client: `w${at}`,
        command: { op: 'set', key: 'x', ...write },
      })),
      ...observations.flatMap((seen) => [
        {
          type: 'invoke',
          client: 'r',
          command:
            seen === 'taken' ? { op: 'set', key: 'x', value: '3', if: 'absent' } : { op: 'get', key: 'x' },
        },
        { type: 'return', client: 'r', reply: seen === 'taken' ? { refused: 'exists' } : { value: seen } },
      ]),
    ];
    const history = pairOperations(lines.map((line, at) => ({ ...line, time: 10 * at }) as HistoryLine));
    return { history, expected: isExplained(history.operations, null, 0) ? 'holds' : 'violated' };
  });

test('each write without a reply can take effect and expire once, and a planted fault changes a verdict', async () => {
  const cases = await fc.sample(historiesWithLostWrites, {
    seed: 7,
    numRuns: budget({ ci: 400, night: 10_000 }),
  });
  const findMistakes = () =>
    cases.filter(({ history, expected }) => checkHistory(history).verdict !== expected);
  expect(findMistakes()).toEqual([]);
  for (const verdict of ['holds', 'violated'])
    expect(cases.filter(({ expected }) => expected === verdict).length).toBeGreaterThan(cases.length / 10);

  // In an empty state, the expiry of a write counts as void as soon as the write is linearized.
  const { update } = PendingExpiries.prototype;
  const fault = vi.spyOn(PendingExpiries.prototype, 'update').mockImplementation(function (
    this: PendingExpiries,
    _state,
    length,
  ) {
    update.call(this, () => [], length);
  });
  onTestFinished(() => fault.mockRestore());
  expect(findMistakes().length).toBeGreaterThan(0);
});

/** A correct history of writes with a TTL, reads and locks. Some writes get no reply, and half of those no effect. */
function createLongHistory(length: number, ttl: number): HistoryLine[] {
  const chance = new Chance(1, 1);
  let held: Held | null = null;
  return Array.from({ length }, (_, at): HistoryLine[] => {
    const [time, client] = [10 * at, 'c'];
    const write = { op: 'set', key: 'x', value: `v${at}`, ttl } as const;
    const command = chance.oneOf([
      { op: 'get', key: 'x' } as const,
      write,
      { ...write, if: 'absent' } as const,
    ]);
    if (held && held.until < time) held = null;
    const [after, reply] = effectOf(held, { command, times: [time, time] } as unknown as Operation);
    const isLost = command.op === 'set' && chance.happens(0.05);
    if (!isLost || chance.happens(0.5)) held = after;
    return [
      { type: 'invoke', client, time, command },
      isLost ? { type: 'unknown', client } : { type: 'return', client, time, reply },
    ];
  }).flat();
}

test.each([15, 300, 1e9])('the work grows in proportion to a history with a TTL of %i ms', (ttl) => {
  const { window } = EventList.prototype;
  let work = 0;
  EventList.prototype.window = function () {
    const result = window.call(this);
    work += result.pending.length;
    return result;
  };
  onTestFinished(() => {
    EventList.prototype.window = window;
  });
  const [short = 0, long] = [400, 4000].map((length) => {
    work = 0;
    expect(checkHistory(pairOperations(createLongHistory(length, ttl))).verdict).toBe('holds');
    return work;
  });
  expect(long).toBeLessThan(20 * short);
});
