/** Every part of an operation is understood, or the file is refused with its line. */
import { describe, expect, test } from 'vitest';
import { judgeHistory } from '../../src/histories/judge.ts';
import { type ReadOptions, readHistory } from '../../src/histories/read.ts';
import { temporaryFile } from '../cli/run.ts';

async function judge(lines: readonly string[], options?: ReadOptions) {
  const history = await readHistory(temporaryFile('history', lines.join('\n')), options);
  const steps = judgeHistory(history, { left: 1e6 });
  for (;;) {
    const { done, value } = steps.next();
    if (done) return value.report;
  }
}

const verdictOn = async (...lines: string[]) => (await judge(lines)).verdict;

/** The two lines of an operation of Jepsen. */
const op = (f: string, invoked: string, completed = invoked, { type = 'ok', process = '0' } = {}) =>
  `{:type :invoke :process ${process} :f :${f} :value ${invoked}}\n{:type :${type} :process ${process} :f :${f} :value ${completed}}`;

/** The two lines of an operation in Synod's format. */
const json = (command: object, ending: object = {}, invocation: object = {}) =>
  [
    { type: 'invoke', client: 'ann', command, ...invocation },
    { type: 'return', client: 'ann', ...ending },
  ]
    .map((line) => JSON.stringify(line))
    .join('\n');
const set = { op: 'set', key: 'x', value: 1 };
const get = { op: 'get', key: 'x' };
const cas = { op: 'compare-and-set', key: 'x', expected: null, value: 1 };

describe('the operations of Jepsen', () => {
  const info = { type: 'info', process: '1' };
  test.each<[string, (read: number) => string[]]>([
    [
      'a value that only the completion has',
      (read) => [op('write', 'nil', '5'), op('read', 'nil', `${read}`)],
    ],
    ['a completion without a value', (read) => [op('write', '5', 'nil'), op('read', 'nil', `${read}`)]],
    ['a named process', (read) => [op('write', '5'), op('read', 'nil', `${read}`, { process: ':final' })]],
    ['a set as a value', (read) => [op('write', '[0 #{1 5}]'), op('read', '[0 nil]', `[0 #{${read} 1}]`)]],
    ['a map as a value', (read) => [op('write', '{:a 1 :b 5}'), op('read', 'nil', `{:b ${read} :a 1}`)]],
    [
      'the value of a versioned register',
      (read) => [
        op('read', '[0 [nil nil]]'),
        op('read', '[0 [nil nil]]', '[0 [0 nil]]'),
        op('write', '[0 [nil 3]]', '[0 [1 3]]'),
        op('cas', '[0 [nil [3 5]]]', '[0 [nil [3 5]]]'),
        op('read', '[0 [nil nil]]', `[0 [2 ${read}]]`),
      ],
    ],
    [
      'the version of a register',
      (read) => [
        op('write', '[nil 3]', '[nil 3]', info),
        ...[2, 3, 4, 5].map((version) => op('write', '[nil 3]', `[${version} 3]`)),
        op('read', '[nil nil]', `[${read} 3]`),
      ],
    ],
    [
      'steps with a key',
      (read) => [
        op('write', '[0 [[:w 1 5] [:w 2 5]]]'),
        op('write', '[1 [[:w 1 4]]]'),
        op('read', '[0 [[:r 1 nil] [:r 2 nil]]]', `[0 [[:r 1 ${read}] [:r 2 5]]]`),
      ],
    ],
    [
      'steps without a key',
      (read) => [
        op('write', '[[:w 1 5]]'),
        op('read', '[[:r 1 nil] [:r 2 nil]]', `[[:r 1 ${read}] [:r 2 nil]]`),
      ],
    ],
    [
      'a log with a named process',
      (read) => [
        '0\t:invoke\t:write\t5\n0\t:ok\t:write\t5',
        ':nemesis\t:info\t:start\t"cut off {:n1',
        '1  :invoke  :write  6\n1  :fail  :write  6  no leader (yet',
        `:final\t:invoke\t:read\tnil\n:final\t:ok\t:read\t${read}`,
        '{:op {:process 0 :type :ok :f :read :value 1}}',
      ],
    ],
  ])('tell a right read from a wrong one with %s', async (_name, create) => {
    expect([await verdictOn(...create(5)), await verdictOn(...create(4))]).toEqual(['holds', 'violated']);
  });

  test('keep the versions at 0 with an initial value', async () => {
    const lines = [op('cas', '[0 [nil [7 3]]]', '[0 [1 [7 3]]]')];
    expect((await judge(lines, { initial: '7' })).verdict).toBe('holds');
  });

  test.each([
    ['line 4: value: ["1"]: expected the value of a register', op('write', '1'), op('read', 'nil', '#{1}')],
    ['line 4: value: []: expected the value of a register', op('append', '1'), op('read', 'nil', '[]')],
    ['line 3: value: null: expected the same form', op('write', '[1 2]'), op('read', 'nil', '[1 2]')],
    ['line 1: value: "7": expected nil or [key nil]', op('read', '7', '[7 ["7_0"]]')],
    ['line 2: value: ["1","2"]: expected the key of the invocation', op('write', '[0 2]', '[1 2]')],
    ['line 2: value: "17": expected nil or [key nil]: owners', op('acquire', 'nil', '17')],
    [
      'line 2: value: [["r","2","1"]]: expected the same reads and writes',
      op('txn', '[[:r 1 nil]]', '[[:r 2 1]]'),
    ],
    ['line 1: value: ["append","1","2"]: expected a list of reads', op('txn', '[[:append 1 2]]')],
    [
      'line 3: value: null: expected the value to write',
      op('write', 'nil', '5'),
      op('write', 'nil', 'nil', info),
    ],
    ['line 1: value: null: expected the value to write', op('write', 'nil', '5', info)],
    ['line 1: the field "ttl"', op('write', '1 :ttl 5')],
    ['line 1: the field "doc-id"', op('write', '1 :doc-id 5')],
    ['line 2: the field "result"', op('read', '[1 nil]', '[1 nil] :result 5')],
    ['line 2: the field "result"', op('txn', '[[:r 1 nil]]', '[[:r 1 nil]] :result [[:r 1 5]]')],
    ['line 2: the field "succeeded?"', op('cas', '[1 2]', '[1 2] :succeeded? false')],
    [
      'line 2: the field "succeeded?"',
      op('txn', '[[:r 1 nil] [:w 1 2]]', '[[:r 1 1] [:w 1 2]] :succeeded? false'),
    ],
    ['line 2: the field "error"', op('cas', '[1 2]', '[1 2] :error :cas-failed')],
    ['expected the same reads and writes', op('txn', '[[:w 1 2]]', '[[:r 1 1]]')],
    ['line 1: the field "table"', op('write', '1 :table 5')],
    ['line 2: the field "result"', op('read', 'nil', 'nil :result 5')],
    ['line 2: f: "read": expected write', op('write', '1').replace(/:write(?=[^\n]*$)/, ':read')],
    ['line 1: has no process', '{:type :invoke :f :read}'],
    ['line 1: type: "constructor"', '{:type :constructor :process 0 :f :read}'],
    ['has only the nemesis', '{:type :info :process :nemesis :f :start}'],
    ['line 2: "0\\t:ok\\t:re": expected a process', '0\t:invoke\t:read\tnil', '0\t:ok\t:re'],
    ['line 2: "0 :ok :read 1 2": expected a process', '0 :invoke :read nil', '0 :ok :read 1 2'],
  ])('are refused: %s', async (expected, ...lines) => {
    await expect(judge(lines)).rejects.toThrow(expected);
  });

  test("may have Jepsen's own keys, but no others", async () => {
    const failed = op('write', '2 :index 0', '2 :error :timeout :exception {}', { type: 'fail' });
    expect(await verdictOn(failed, op('read', 'nil :node "n1"', 'nil'))).toBe('holds');
    await expect(judge([op('read', 'nil :final? true', 'nil :error :timeout')])).rejects.toThrow(
      "--ignore-fields 'final?,error'",
    );
  });
});

describe('the unknown fields of JSON lines', () => {
  test.each([
    ['line 1: the field "nx"', json({ ...set, nx: true })],
    ['line 1: the field "createOnly"', json({ ...set, createOnly: true })],
    ['line 1: the field "leaseId"', json({ ...set, leaseId: 7 })],
    ['line 1: the field "lease"', json({ ...set, lease: 7 })],
    ['line 1: the field "prevIndex"', json({ ...set, prevIndex: 7 })],
    ['line 1: the field "constructor"', json({ ...set, constructor: 7 })],
    ['line 1: the field "expected"', json({ op: 'delete', key: 'x', expected: 1 })],
    ['line 1: the field "ttl"', json({ op: 'all', operations: [{ ...set, ttl: 5 }] })],
    ['line 1: the field "if"', json(set, {}, { if: 'absent' })],
    ['line 1: command.op: "expire"', json({ op: 'expire', key: 'x', lease: 1 })],
    ['line 1: the field "lifetime_ms"', json({ ...set, lifetime_ms: 5 })],
    ['line 2: the field "value"', json(get, { reply: { done: true }, value: 2 })],
    ['line 2: the field "status"', json(set, { status: 'failed' })],
    ['line 2: the field "exception"', json({ op: 'acquire', key: 'x' }, { exception: 'LockHeld' })],
    ['line 2: the field "error_message"', json({ op: 'acquire', key: 'x' }, { error_message: 'LockHeld' })],
    ['line 2: the field "got"', json(get, { got: 1 })],
    ['line 2: the field "success"', json(cas, { success: false })],
    ['line 2: the field "swapped"', json(cas, { reply: { value: 1, swapped: false } })],
    ['line 2: the field "refused"', json(cas, { reply: { value: 1, refused: 'differs' } })],
    ['line 2: the field "command"', json(set, { command: { ...set, value: 2 } })],
    ['line 2: the field "reply"', json(get, { type: 'unknown', reply: { value: 1 } })],
    ['line 2: the field "error"', json(set, { error: 'timeout' })],
    ['line 2: the field "error"', json(get, { reply: { value: null }, error: 'timeout' })],
    ['line 2: the field "err"', json(get, { reply: { value: null, err: 'timeout' } })],
    [
      'line 2: the field "error"',
      json(get, { reply: { value: null }, error: 'get key x: leader not found' }),
    ],
    ['line 2: the field "error"', json(get, { reply: { value: null }, error: 'host: not found' })],
    ['line 2: the field "commitError"', json(set, { commitError: 'not leader' })],
    ['line 2: reply: {"value":"false"}', json({ op: 'acquire', key: 'x' }, { reply: { value: false } })],
    ['line 2: reply: {"value":"1"}', json({ ...set, op: 'append' }, { reply: { value: 1 } })],
  ])('are refused: %s', async (expected, text) => {
    await expect(judge([text])).rejects.toThrow(expected);
  });

  test('are refused whatever their text says', async () => {
    const absent = json(get, { reply: { value: null }, error: 'key not found' });
    await expect(judge([absent])).rejects.toThrow('line 2: the field "error"');
  });

  test('are all listed in an option that can be pasted', async () => {
    const lines = [
      json({ ...set, colour: 'red' }, { app: 'shop' }),
      json(get, { reply: { value: 1, 'ok?': true } }),
    ];
    await expect(judge(lines, { ignoredFields: ['app'] })).rejects.toThrow(
      /line 1: .* --ignore-fields 'app,colour,ok\?'$/,
    );
    expect((await judge(lines, { ignoredFields: ['app', 'colour', 'ok?'] })).verdict).toBe('holds');
  });

  test('do not include an id, a node, a repeated command, or the error of a failed operation', async () => {
    const write = json({ ...set, id: 1 }, { command: set }, { node: 'n1' });
    const failure = json(cas, { type: 'fail', error: 'no leader' });
    expect(await verdictOn(write, failure, json(get, { reply: { value: 1 } }))).toBe('holds');
  });
});

describe('a verdict needs evidence', () => {
  test.each([
    ['writes', json(set, { reply: { value: 1 } })],
    ['a read without a result', json(set), json(get)],
    ['an increment without a result', json({ op: 'increment', key: 'x', by: 1 })],
    ["a read of a transaction's own write", op('txn', '[[:w 1 5] [:r 1 nil]]', '[[:w 1 5] [:r 1 5]]')],
  ])('a history of %s is incomplete', async (_name, ...lines) => {
    expect(await judge(lines)).toMatchObject({ verdict: 'incomplete', vacuous: true });
  });

  test.each([
    ['a read', op('read', 'nil', '0')],
    ['a cas', op('cas', '[0 3]')],
    [
      'a cas without a reply',
      op('cas', '[0 3]', '[0 3]', { type: 'info', process: '1' }),
      op('read', 'nil', '3'),
    ],
  ])('%s that needs a register to start at 0 holds only with that initial value', async (_name, ...lines) => {
    expect(await judge(lines)).toMatchObject({ verdict: 'incomplete', guessed: true, violation: null });
    expect((await judge(lines, { initial: '0' })).verdict).toBe('holds');
  });

  test('a history that needs no guess holds', async () => {
    const concurrentWrite = op('write', '0', '0', { type: 'info', process: '1' });
    expect(await verdictOn(concurrentWrite, op('read', 'nil', '0'))).toBe('holds');
  });

  test('a violation that no guess explains is reported at its own line', async () => {
    const zero = op('read', 'nil', '0');
    expect(await judge([zero, op('write', '1'), zero])).toMatchObject({
      violation: { line: 6 },
      guessed: true,
    });
    expect((await judge([op('read', 'nil'), zero])).violation).toMatchObject({ line: 4 });
    expect((await judge([op('read', 'nil', '7')])).violation).toMatchObject({ line: 2 });
  });

  test('a report lists five initial values, and first that of the wrong reply', async () => {
    const reads = Array.from({ length: 50 }, (_, key) =>
      op('read', `[${key} nil]`, `[${key} ${key < 49 ? 0 : 1}]`),
    );
    const { initial, initialKeys } = await judge(reads, { initial: '0' });
    expect([initial?.map(([key]) => key), initialKeys]).toEqual([['49', '0', '1', '2', '3'], 50]);
  });
});
