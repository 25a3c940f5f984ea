/** `synod history check`: verdicts, the HTML page, and invalid input. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type HistoryLine, HistoryReport } from '../../src/histories/format.ts';
import { budget } from '../budget.ts';
import { command, refusal, start, synod, temporaryFile, temporaryFolder } from './run.ts';

const jsonLines = (lines: readonly unknown[]) => lines.map((line) => `${JSON.stringify(line)}\n`).join('');
const invoke = (client: string, command: (HistoryLine & { type: 'invoke' })['command']): HistoryLine => ({
  type: 'invoke',
  client,
  command,
});
const answer = (client: string, value: string | null): HistoryLine => ({
  type: 'return',
  client,
  reply: { value },
});

/** A value is read, and then an older one. */
const stale = [
  invoke('ann', { op: 'set', key: 'x', value: '1' }),
  answer('ann', '1'),
  invoke('ann', { op: 'set', key: 'x', value: '2' }),
  { type: 'unknown', client: 'ann' },
  invoke('bob', { op: 'get', key: 'x' }),
  answer('bob', '2'),
  invoke('bob', { op: 'get', key: 'x' }),
  answer('bob', '1'),
] as const;

describe('synod history check', () => {
  test('holds for a linearizable history and writes no page', async () => {
    const file = temporaryFile('history.jsonl', jsonLines(stale.slice(0, -2)));
    const page = join(temporaryFolder(), 'page.html');
    const told = await synod('history', 'check', file, '--html', page);
    expect(told).toEqual({
      status: 0,
      stderr: `${page}: not written, since there is no violation to draw\n`,
      stdout: `${file}: 3 operations of 2 clients, 1 without a reply; checked as 1 independent part, by a search of 2 states\n✓ holds: the history is linearizable\n`,
    });
    expect(existsSync(page)).toBe(false);
  });

  const jepsen = (...endings: string[]) =>
    endings
      .flatMap((ending, process) =>
        ['invoke', ending].map((type) => `{:type :${type} :f :write :value 1 :process ${process}}\n`),
      )
      .join('');

  test.each([
    ['has timed out', jepsen('info', 'info')],
    ['has failed', jepsen('fail', 'fail')],
    ['has failed or timed out', jepsen('fail', 'info')],
    [
      'is pending, with a TTL and no time',
      jsonLines([invoke('ann', { op: 'set', key: 'x', value: '1', ttl: 5 })]),
    ],
  ])('is incomplete if every operation %s', async (_name, text) => {
    expect(await synod('history', 'check', temporaryFile('history', text))).toMatchObject({
      status: 3,
      stdout: expect.stringMatching(
        / incomplete: no reply depends on the state of the store, so there is nothing to check\n$/,
      ),
      stderr: '',
    });
  });

  test('holds as soon as one read has succeeded', async () => {
    const check = async (text: string) =>
      HistoryReport.parse(
        JSON.parse((await synod('history', 'check', temporaryFile('history', text), '--json')).stdout),
      );
    expect(await check(jepsen('fail', 'info', 'ok'))).toMatchObject({ verdict: 'incomplete', vacuous: true });
    const answered = await check(
      `${jepsen('fail', 'info', 'ok')}${jepsen('ok').replaceAll(':write', ':read')}`,
    );
    expect([answered.verdict, answered.vacuous]).toEqual(['holds', undefined]);
  });

  const transaction = (steps: string) =>
    ['invoke', 'ok'].map((type) => `{:type :${type} :f :txn :value [${steps}] :process 0}\n`).join('');

  test.each([
    { read: '[:r :y 7]', options: [], status: 1, hasHint: true },
    { read: '[:r :y 7]', options: ['--initial', '7'], status: 0, hasHint: false },
    { read: '[:r :y 0]', options: [], status: 3, hasHint: true },
    { read: '[:r :y ""]', options: [], status: 3, hasHint: true },
    { read: '[:r :y 0] [:r :x 8]', options: [], status: 1, hasHint: false },
  ])(
    'after a write of 7 to x, $read with $options has status $status',
    async ({ read, options, ...expected }) => {
      const file = temporaryFile('history.edn', transaction('[:w :x 7]') + transaction(read));
      const { status, stdout } = await synod('history', 'check', file, ...options);
      expect({ status, hasHint: stdout.includes('--initial') }).toEqual(expected);
    },
  );

  test('reports a history that is not linearizable and writes a page', async () => {
    const file = temporaryFile('history.jsonl', jsonLines(stale));
    const page = join(temporaryFolder(), 'page.html');
    const told = await synod('history', 'check', file, '--html', page);
    expect(told).toMatchObject({ status: 1, stderr: '' });
    expect(told.stdout).toContain(
      'No order of the operations explains the reply on line 8: bob got 1 for get x; 2 would have been valid.\n  Before that reply, the history is linearizable.\n',
    );
    expect(told.stdout).toContain(
      '    1  line 1  ann  set x 1 -> 1\n      2  line 3  ann  set x 2 -> no reply\n',
    );
    const html = readFileSync(page, 'utf8');
    expect(html.match(/<g class="offends">/g)).toHaveLength(1);
    expect(html.match(/<g class="in/g)).toHaveLength(3);
    const report = HistoryReport.parse(JSON.parse((await synod('history', 'check', file, '--json')).stdout));
    expect(report).toMatchObject({ verdict: 'violated', violation: { line: 8, order: [1, 3, 5] } });
  });

  test('omits a reply that comes after the first violation', async () => {
    const lines = [
      invoke('ann', { op: 'increment', key: 'x', by: 1 }),
      invoke('bob', { op: 'get', key: 'x' }),
      answer('bob', '5'),
      answer('ann', '7'),
    ];
    const { stdout } = await synod('history', 'check', temporaryFile('history.jsonl', jsonLines(lines)));
    expect(stdout).toContain('    1  line 1  ann  increment x by 1 -> no reply yet\n');
    expect(stdout).not.toContain('-> 7');
  });

  test('is incomplete if a key has a TTL and the times are missing or invalid', async () => {
    const lock = { op: 'set', key: 'lock', value: 'ann', if: 'absent', ttl: 1000 } as const;
    const check = (time: unknown) => {
      const lines = [invoke('ann', lock), answer('ann', 'ann')].map((line) => ({ ...line, time }));
      return synod('history', 'check', temporaryFile('history.jsonl', jsonLines(lines)));
    };
    expect(await check(5)).toMatchObject({ status: 0, stderr: '' });
    expect(await check('2026-01-02T10:00:00Z')).toMatchObject({ status: 0, stderr: '' });
    expect(await check('12:00')).toMatchObject({
      status: 3,
      stderr: expect.stringContaining('line 1: time: "12:00": '),
    });
    expect(await check(undefined)).toMatchObject({
      status: 3,
      stderr: expect.stringContaining('line 1: has no time'),
    });
  });

  test('names the lines whose times run backwards, only if a key has a TTL', async () => {
    const check = (expiry: { ttl?: number }) => {
      const lines = [
        { ...invoke('ann', { op: 'set', key: 'x', value: '1', if: 'absent', ...expiry }), time: 9000 },
        { ...answer('ann', '1'), time: 10 },
      ];
      return synod('history', 'check', temporaryFile('history.jsonl', jsonLines(lines)));
    };
    expect(await check({})).toMatchObject({ status: 0, stderr: '' });
    expect(await check({ ttl: 1000 })).toMatchObject({
      status: 3,
      stderr: expect.stringContaining('the times of lines 1 and 2 run backwards'),
    });
  });

  test('is incomplete if --max-configurations is reached', async () => {
    const file = temporaryFile('history.jsonl', jsonLines(stale.slice(0, -2)));
    const told = await synod('history', 'check', file, '--max-configurations', '0.001k');
    expect(told).toMatchObject({ status: 3, stderr: '' });
    expect(told.stdout).toContain('? incomplete: ');
  });

  test('escapes names and values in the page', async () => {
    const nasty = `"'<script>&\u0000\ud800</svg>`;
    const lines = [
      invoke(nasty, { op: 'set', key: nasty, value: nasty }),
      answer(nasty, nasty),
      invoke(nasty, { op: 'get', key: nasty }),
      answer(nasty, null),
    ];
    const page = join(temporaryFolder(), 'page.html');
    const file = temporaryFile('history.jsonl', jsonLines(lines));
    expect(await synod('history', 'check', file, '--html', page)).toMatchObject({ status: 1 });
    const html = readFileSync(page, 'utf8');
    expect(html).toContain('&lt;script&gt;');
    expect(html).not.toContain('<script');
    expect(html.match(/<\/svg>/g)).toHaveLength(1);
    expect(html.replaceAll('\n', ' ')).not.toMatch(/[\p{Cc}\p{Cs}]/u);
  });
});

describe('invalid input to synod history check', () => {
  const [line] = stale;
  test.each([
    [
      'nothing',
      '',
      'history.jsonl: is empty: expected a history as JSON lines, or a history.edn or a log of Jepsen',
    ],
    ['no JSON', `${jsonLines([line])}{"type":`, 'history.jsonl: line 2: not JSON: '],
    ['no JSON after a blank line', `\n${jsonLines([line])}{`, 'history.jsonl: line 3: not JSON: '],
    ['another type', jsonLines([{ ...line, type: 'ok' }]), 'history.jsonl: line 1: type: "ok": '],
    ['no client', jsonLines([{ ...line, client: '' }]), 'line 1: client: "": expected the name of a client'],
    ['no command', jsonLines([{ ...line, command: { op: 'pop', key: 'x' } }]), 'line 1: command.op: "pop": '],
    [
      'a reply without an invocation',
      jsonLines([answer('ann', null)]),
      'line 1: "return" of client "ann": expected an "invoke" of this client first',
    ],
    [
      'two invocations at once',
      jsonLines([line, line]),
      `line 2: "invoke" of client "ann": expected the client's operation on line 1 to end first`,
    ],
  ])('refuses: %s', async (_what, text, expected) => {
    expect(refusal(await synod('history', 'check', temporaryFile('history.jsonl', text)))).toContain(
      expected,
    );
  });

  test('refuses an unknown field of a command, unless --ignore-fields names it', async () => {
    const lines = [{ ...line, command: { op: 'get', key: 'x', colour: 1, size: 2 } }, answer('ann', null)];
    const file = temporaryFile('history.jsonl', jsonLines(lines));
    expect(refusal(await synod('history', 'check', file))).toContain('line 1: the field "colour"');
    expect(await synod('history', 'check', file, '--ignore-fields', 'colour,size')).toMatchObject({
      status: 0,
    });
  });

  test('refuses invalid options and paths', async () => {
    const file = temporaryFile('history.jsonl', jsonLines(stale));
    for (const count of ['0', 'many', '1.5', '-1'])
      expect(refusal(await synod('history', 'check', file, '--max-configurations', count))).toContain(
        `--max-configurations: "${count}": expected a whole number from 1 to 1000000000000`,
      );
    expect(refusal(await synod('history', 'check', file, '--html', '/nowhere/page.html'))).toContain(
      'ENOENT',
    );
    expect(refusal(await synod('history', 'check', join(temporaryFolder(), 'none')))).toContain('ENOENT');
  });

  test('gives a one-line error or a verdict for random lines', async () => {
    const good = stale.map((each) => JSON.stringify(each));
    const odd = fc.oneof(
      fc.json({ depthSize: 'large' }),
      fc.string({ unit: 'binary' }).map((text) => text.replaceAll('\n', '')),
      fc.tuple(fc.constantFrom(...good), fc.nat(), fc.string({ maxLength: 3 })).map(([text, at, other]) => {
        const cut = at % text.length;
        return `${text.slice(0, cut)}${other}${text.slice(cut + other.length)}`.replaceAll('\n', '');
      }),
      fc
        .tuple(
          fc.constantFrom(...stale),
          fc.constantFrom('type', 'client', 'command', 'reply', '__proto__'),
          fc.jsonValue({ depthSize: 'large' }),
        )
        .map(([each, name, value]) =>
          JSON.stringify(Object.fromEntries([...Object.entries(each), [name, value]])),
        ),
    );
    const statuses = new Map<number | null, number>();
    // A history without a reply would be incomplete.
    const answered = jsonLines([invoke('cyd', { op: 'get', key: 'y' }), answer('cyd', null)]);
    const check = async (before: readonly string[], line: string) => {
      const file = temporaryFile('history.jsonl', [...before, line, answered].join('\n'));
      const told = await synod('history', 'check', file);
      statuses.set(told.status, (statuses.get(told.status) ?? 0) + 1);
      if (told.status === 2) expect(refusal(told)).toMatch(/history\.jsonl: line \d+: /);
      else expect(told).toMatchObject({ stderr: '' });
    };
    const numRuns = budget({ ci: 8, night: 200 });
    await fc.assert(fc.property(fc.subarray(good), odd, check), { numRuns, seed: 6 });
    expect(statuses.get(2)).toBeGreaterThan(numRuns / 2);
    expect([...statuses.keys()].filter((status) => ![0, 1, 2].includes(status ?? -1))).toEqual([]);
  });
});

test.each([
  [
    'its lines',
    Array.from({ length: 60_000 }, (_, at) => invoke(`c${at}`, { op: 'set', key: 'x', value: `${at}` })),
  ],
  [
    'its search',
    [
      ...Array.from({ length: 30 }, (_, at) =>
        invoke(`c${at}`, { op: 'increment', key: 'x', by: 2 * 3 ** at }),
      ),
      invoke('bob', { op: 'get', key: 'x' }),
      answer('bob', '1'),
    ],
  ],
])('a history is incomplete if the heap is too small for %s', async (_name, lines) => {
  const file = temporaryFile('history.jsonl', jsonLines(lines));
  const [node, main = ''] = command;
  const { status, stdout, stderr } = await start([
    node,
    '--max-old-space-size=16',
    main,
    'history',
    'check',
    file,
    '--json',
  ]).ended;
  expect({ status, stderr }).toEqual({
    status: 3,
    stderr: expect.stringMatching(/^\S+: the check ran out of memory with a heap of 16 MiB: .*\n$/),
  });
  expect(HistoryReport.parse(JSON.parse(stdout)).verdict).toBe('incomplete');
});

test('a history is read from a file descriptor of the shell', async () => {
  const file = temporaryFile('history.jsonl', jsonLines(stale));
  const script = '"$0" "$1" history check <(cat "$2")';
  expect(await start(['bash', '-c', script, ...command, file]).ended).toMatchObject({ status: 1 });
});
