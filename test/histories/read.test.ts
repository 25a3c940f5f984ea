/** Histories as programs and Jepsen write them. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkHistory } from '../../src/histories/check.ts';
import { explainViolation } from '../../src/histories/describe.ts';
import { EdnReader, type EdnValue } from '../../src/histories/edn.ts';
import { readHistory } from '../../src/histories/read.ts';
import { InputError } from '../../src/support/input-error.ts';
import { budget } from '../budget.ts';
import { temporaryFile } from '../cli/run.ts';

const read = (text: string, initial?: string) => readHistory(temporaryFile('history', text), { initial });
const reportOn = async (text: string) => checkHistory(await read(text));

describe('a history in JSON lines', () => {
  const invoke = (client: unknown, command: object, rest = {}) =>
    JSON.stringify({ type: 'invoke', client, command, ...rest });
  const answer = (client: unknown, reply?: object, rest = {}) =>
    JSON.stringify({ type: 'return', client, reply, ...rest });

  test('refuses a read whose reply has another name', async () => {
    const withResult = (command: object) =>
      [invoke(0, command), answer(0, undefined, { result: '7' })].join('\n');
    await expect(read(withResult({ op: 'get', key: 'x' }))).rejects.toThrow('line 2: the field "result"');
  });

  test('refuses an array that is cut off between two objects', async () => {
    await expect(read(`[${invoke(0, { op: 'get', key: 'x' })},\n${answer(0)}`)).rejects.toThrow(
      'the array does not end',
    );
  });

  test('reads numbers as strings and tolerates any format of time', async () => {
    const { operations } = await read(
      [
        invoke(0, { op: 'set', key: 7, value: 1 }, { time: '2026-12-18T10:00:00Z' }),
        answer(0, { value: 1 }, { time: { seconds: 1 } }),
        '{"type":"invoke","client":0,"command":{"op":"set","key":7,"value":12345678901234567891}}',
      ].join('\n'),
    );
    expect(operations).toMatchObject([
      { client: '0', command: { key: '7', value: '1' }, reply: { value: '1' } },
      { command: { value: '12345678901234567891' } },
    ]);
  });

  test('does not order operations by equal or decreasing times', async () => {
    const { verdict } = await reportOn(
      [
        invoke('a', { op: 'set', key: 'x', value: 1 }, { time: 9 }),
        invoke('b', { op: 'get', key: 'x' }, { time: 8 }),
        answer('a', { value: 1 }, { time: 8 }),
        answer('b', { value: null }, { time: 8 }),
      ].join('\n'),
    );
    expect(verdict).toBe('holds');
  });

  test('treats a return line without a reply as success', async () => {
    const lines = [invoke(1, { op: 'delete', key: 'x' }), answer(1), invoke(1, { op: 'get', key: 'x' })];
    expect(await reportOn([...lines, answer(1, { value: null })].join('\n'))).toMatchObject({
      verdict: 'holds',
    });
  });

  test('points to the failed write when a read returns its value', async () => {
    const lines = [
      invoke('n1', { op: 'set', key: 'x', value: 638 }),
      '{"type":"fail","client":"n1"}',
      invoke('n2', { op: 'get', key: 'x' }),
      answer('n2', { value: 638 }),
    ];
    const { violation } = await reportOn(lines.join('\n'));
    expect(violation).toMatchObject({ line: 4, failedWrite: { invoked: 1, reported: 2 } });
    expect(explainViolation(violation!).at(-1)).toContain('line 2 reported');
  });
});

describe('a Jepsen history', () => {
  const stale = [
    [0, 'invoke', 'write', '1'],
    [0, 'ok', 'write', '1'],
    [1, 'invoke', 'read', 'nil'],
    [':nemesis', 'info', 'start', 'nil'],
    [1, 'ok', 'read', 'nil'],
  ] as const;
  const maps = stale.map(
    ([process, type, f, value]) =>
      `{:process ${process}, :type :${type}, :f :${f}, :value ${value}, :time 1}`,
  );
  const objects = stale.map(([process, type, f, value]) =>
    JSON.stringify({ process, type, f, value: value === 'nil' ? null : Number(value) }),
  );
  const logged = stale.map(([process, type, f, value]) => `${process}\t:${type}\t:${f}\t${value}`);

  test.each([
    ['history.edn', maps.join('\n'), 5],
    ['a vector', `[${maps.join('\n')}]`, 5],
    ['a list, after a comment', `; of a test\n(${maps.join('\n')})`, 6],
    [
      'records over several lines',
      maps.map((map) => `#jepsen.history.Op${map.replaceAll(', ', ',\n')}`).join('\n'),
      21,
    ],
    ['one line', `[${maps.join(' ')}]`, 4],
    ['history.txt', logged.join('\n'), 5],
    ['a log', logged.map((line) => `2026-12-18 10:00:00 INFO [worker] jepsen.util: ${line}`).join('\n'), 5],
    ['JSON lines', objects.join('\n'), 5],
    ['a JSON array', `[${objects.join(',\n')}]`, 5],
    ['a JSON array on one line', `[${objects.join()}]`, 5],
    ['an indented JSON array', JSON.stringify(JSON.parse(`[${objects.join()}]`), null, 2), 26],
    [
      'indented JSON objects',
      objects.map((text) => JSON.stringify(JSON.parse(text), null, 2)).join('\r\n'),
      25,
    ],
  ])('is read with the right line numbers from %s', async (_, text, line) => {
    expect((await reportOn(text)).violation).toMatchObject({ line, client: '1', command: { op: 'get' } });
  });

  test('may contain [key value] pairs, locks and transactions', async () => {
    const [mine, next] = [
      '{:process 0 :type :invoke :f :cas :value [x [1 2]]} {:process 0 :type :ok :f :cas :value [x [1 2]]}',
      '{:process 0 :type :invoke :f :txn :value [[:r :x nil] [:w :y 2]]} {:process 0 :type :ok :f :txn :value [[:r :x 2] [:w :y 2]]}',
    ];
    const { operations } = await read(`${mine}${next} {:process 0 :type :invoke :f :acquire :value nil}`);
    expect(operations.map(({ command }) => command)).toEqual([
      { op: 'compare-and-set', key: 'x', expected: '1', value: '2' },
      {
        op: 'all',
        operations: [
          { op: 'get', key: 'x' },
          { op: 'set', key: 'y', value: '2' },
        ],
      },
      { op: 'acquire', key: 'lock' },
    ]);
    expect(operations[1]?.reply).toEqual({ values: ['2', '2'] });
  });

  test.each([
    ['{:type :invoke :process 0 :f :enqueue :value 1}', 'line 1: f: "enqueue": expected read, write, cas'],
    ['{:type :invoke :process 0 :f :cas :value 1}', 'line 1: value: "1": expected [old new]'],
    ['{:type :odd :process 0}', 'line 1: type: "odd": expected invoke, ok, fail or info'],
    ['[{:type :invoke\n :f :read', 'line 1: "{" is never closed: expected "}"'],
    ['[{:type :invoke]', 'line 1: "]": expected "}" to close the bracket on line 1'],
    ['\nnothing of the kind\n', 'line 2: "nothing of the kind": expected a history'],
    ['// exported\n{"type":"invoke"}', 'line 1: "// exported": expected a history as JSON lines'],
    ['; exported\n{"type":"invoke"}', 'line 1: "; exported": expected a JSON object'],
    ['[\n{"type":"invoke",\n"client":"}', 'line 3: not JSON: a string does not end'],
    ['[\n{"type":"invoke",\n"client":"}"', 'line 2: not JSON: the object does not end'],
    ['[\n{"type":"fail",\n"client":[]}]', 'line 2: client: []'],
    ['[]', 'line 1: "[]": expected a history'],
  ])('%j is refused', async (text, expected) => {
    await expect(read(text)).rejects.toThrow(expected);
  });
});

describe('the EDN reader', () => {
  const parsed = (text: string) => {
    const reader = new EdnReader('here');
    const forms = text
      .split('\n')
      .flatMap((line, at) => [...reader.read({ lineNumber: at + 1, text: line })]);
    reader.end();
    return forms.map(({ data }) => data);
  };

  test('reads scalars, tags and collections, and skips discarded forms', () => {
    expect(
      parsed('nil true :a/b "x\\ty\\u0041" \\newline \\z 12N -1.5M #inst "2026" #_ #_ 1 2 {a #{1}} [] ##Inf'),
    ).toEqual([null, 'true', 'a/b', 'x\tyA', '\n', 'z', '12', '-1.5', '2026', { a: ['1'] }, 'Inf']);
  });

  test('reads back any value, whatever whitespace and comments separate its parts', async () => {
    // Without `size: 'max'`, fast-check leaves many of the nested collections empty.
    const { data } = fc.letrec<{ data: EdnValue }>((tie) => ({
      data: fc.oneof(
        { depthSize: 'small' },
        fc.constant(null),
        fc.string({ unit: 'binary' }).filter((text) => !text.includes('\r')),
        fc.array(tie('data'), { maxLength: 3, size: 'max' }),
        fc.dictionary(fc.string(), tie('data'), { maxKeys: 3, size: 'max', noNullPrototype: false }),
      ),
    }));
    const space = fc.constantFrom(' ', '\n', ', ', ' ; a comment " [\n', ' #_ (1 [2]) ');
    const written = (value: EdnValue, gap: string): string => {
      if (value === null) return 'nil';
      if (typeof value === 'string') return `"${value.replaceAll(/[\\"]/g, '\\$&')}"`;
      if (Array.isArray(value)) return `[${value.map((each) => written(each, gap)).join(gap)}]`;
      return `{${Object.entries(value)
        .flatMap(([name, each]) => [written(name, gap), written(each, gap)])
        .join(gap)}}`;
    };
    await fc.assert(
      fc.property(data, space, (value, gap) => {
        expect(parsed(`#{${written(value, gap)}}`)).toEqual([[value]]);
      }),
      { numRuns: budget({ ci: 40, night: 500 }), seed: 2012 },
    );
  });

  test('either parses random input or throws an InputError that says what is wrong', async () => {
    const piece = fc.constantFrom(
      '{',
      '}',
      '[',
      ']',
      '(',
      ')',
      '#{',
      '#_',
      '"',
      '\\',
      ':a',
      '1',
      ' ',
      '\n',
      ';',
      '#',
    );
    const seen = { read: 0, refused: 0 };
    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 12 }), (pieces) => {
        try {
          parsed(pieces.join(''));
          seen.read += 1;
        } catch (error) {
          expect(error).toBeInstanceOf(InputError);
          expect((error as Error).message).toMatch(
            /^here: (.*expected|line \d+: duplicate key .+ in a map$)/,
          );
          seen.refused += 1;
        }
      }),
      { numRuns: 1000, seed: 2012 },
    );
    expect(Math.min(...Object.values(seen))).toBeGreaterThan(50);
  });
});
