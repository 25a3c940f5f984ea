/** Compares each data type's model with brute force on random histories, with and without a planted fault. */
import * as fc from 'fast-check';
import { afterEach, describe, expect, test, vi } from 'vitest';
import * as keyValue from '../../spec/multi-paxos/key-value.ts';
import * as models from '../../src/histories/append-model.ts';
import { checkHistory } from '../../src/histories/check.ts';
import type { HistoryCommand } from '../../src/histories/format.ts';
import { applyLockCommand } from '../../src/histories/mutex-model.ts';
import { pairOperations } from '../../src/histories/operations.ts';
import { budget } from '../budget.ts';
import { historiesOf, isLinearizable } from './histories.ts';

vi.mock('../../spec/multi-paxos/key-value.ts', { spy: true });
vi.mock('../../src/histories/append-model.ts', { spy: true });
vi.mock('../../src/histories/mutex-model.ts', { spy: true });
const { execute } = await vi.importActual<typeof keyValue>('../../spec/multi-paxos/key-value.ts');
afterEach(() => vi.resetAllMocks());

const key = fc.constantFrom('x', 'y');
const value = fc.constantFrom('1', '2');
const get = fc.record({ op: fc.constant('get' as const), key });
const set = fc.record({ op: fc.constant('set' as const), key, value });

const append = fc.record({ op: fc.constant('append' as const), key, value });
const increment = fc.record({ op: fc.constant('increment' as const), key, by: fc.constantFrom(1, 2) });
const change = fc.oneof(
  set,
  fc.record({ op: fc.constant('delete' as const), key }),
  fc.record({ op: fc.constant('compare-and-set' as const), key, expected: fc.option(value), value }),
  fc.record({ op: fc.constant('set' as const), key, value, if: fc.constantFrom('absent', 'present') }),
);
const readBoth = fc.constant({
  op: 'all' as const,
  operations: [
    { op: 'get' as const, key: 'x' },
    { op: 'get' as const, key: 'y' },
  ],
});

const forgetText = () =>
  vi.mocked(models.applyAppend).mockImplementation((state, command) => ({
    ...execute(state, { ...command, op: 'set' }),
    reply: { done: true },
  }));
const changeNothing = () =>
  vi.mocked(keyValue.execute).mockImplementation((state, command) => ({
    state,
    reply: execute(state, command).reply,
  }));

/** For each data type: a generator of commands, and a function that plants a fault in the model. */
const types: Readonly<Record<string, readonly [fc.Arbitrary<HistoryCommand>, () => void]>> = {
  'text that grows': [fc.oneof(get, append), forgetText],
  'several texts, read together': [fc.oneof(readBoth, append, append), forgetText],
  'text that is replaced': [fc.oneof(get, append, append, change), forgetText],
  'numbers that are added to': [fc.oneof(get, increment, increment), changeNothing],
  'numbers that are replaced and read together': [fc.oneof(readBoth, increment, change), changeNothing],
  registers: [fc.oneof(get, change), changeNothing],
  'a lock': [
    fc.record({ op: fc.constantFrom('acquire' as const, 'release' as const), key: fc.constant('x') }),
    () => vi.mocked(applyLockCommand).mockImplementation((state) => ({ state, reply: { done: true } })),
  ],
  'registers in transactions': [
    fc.record({
      op: fc.constant('all' as const),
      operations: fc.array(fc.oneof(get, set), { minLength: 1, maxLength: 3 }),
    }),
    () => {
      vi.mocked(keyValue.execute).mockImplementation((state, command) => {
        const { reply } = execute(state, command);
        const [first] = command.op === 'all' ? command.operations : [];
        return { state: first ? execute(state, first).state : state, reply };
      });
    },
  ],
};

const numRuns = budget({ ci: 150, night: 400 });

describe.each(Object.keys(types))('%s', async (type) => {
  const [command, plantFault] = types[type]!;
  const given = (await fc.sample(historiesOf(command, 5), { seed: 1993, numRuns })).map((lines) => {
    const history = pairOperations(lines);
    return { history, expected: isLinearizable(history.operations) ? 'holds' : 'violated' };
  });
  const mistakes = () =>
    given.filter(({ history, expected }) => checkHistory(history).verdict !== expected).length;

  test('a history holds if and only if some order explains its replies', () => {
    expect(mistakes()).toBe(0);
    expect(given.filter(({ expected }) => expected === 'violated').length).toBeGreaterThan(
      budget({ ci: 8, night: 30 }),
    );
  });

  test('a fault planted in the model causes a wrong verdict', () => {
    plantFault();
    expect(mistakes()).toBeGreaterThan(0);
  });
});
