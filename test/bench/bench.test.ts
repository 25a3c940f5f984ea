/** How the benchmark presents the figures of one run: the tables, the chart and the page in the docs. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { InputError } from '../../src/support/input-error.ts';
import { countedBySpin } from './native.ts';
import { picture } from './picture.ts';
import {
  expectAnswer,
  planSearches,
  type Question,
  questions,
  selectSafetyRequirements,
} from './questions.ts';
import { type Row, type Run, readRun, type Timing } from './results.ts';
import { expectCounts } from './run.ts';
import { selectMeasurements } from './select.ts';
import { spaces } from './spaces.ts';
import { document, filled, formatFigure } from './table.ts';
import { expectTlcCount, readPaxosModel } from './tlc.ts';
import { walkSamples } from './walks.ts';

const MIB = 2 ** 20;
const LARGE = "Lamport's level: <large> & more";

/** A row with one process for each given CPU time in seconds. The wall time is 10% higher. */
function row(tool: Row['tool'], cpu: readonly number[], more: Partial<Row> = {}): Row {
  const costs = cpu.map((cpuSeconds, at) => ({
    cpuSeconds,
    wallSeconds: cpuSeconds * 1.1,
    peakBytes: 100 * (1 + at) * MIB,
  }));
  const size = { states: 8_000_000, transitions: 24_000_000, represented: 8_000_000 };
  const of = {
    run: 'one',
    space: LARGE,
    arguments: 'paxos --ballots 2',
    level: 'lamport',
    compared: true,
  } as const;
  const synod = tool === 'synod' ? { workers: 1, symmetry: false } : {};
  return { ...of, tool, ...synod, ...size, costs, ...more };
}

const small = { space: 'small', compared: false, states: 1_000, represented: 1_000, transitions: 2_000 };
const run: Run = {
  format: 'synod-bench/2',
  id: 'one',
  date: '2026-01-02',
  machine: { system: 'Linux x64', processors: '2 x Some', memory: '8 GiB', node: 'v20.19.0', spin: 'Spin 6' },
  load: { before: 0.1, after: 1.2 },
  skipped: ['Spin: not installed'],
  rows: [
    row('synod', [0.1], small),
    row('spin', [0.001], small),
    row('synod', [5, 3.5, 4]),
    row('synod', [4.4], {
      workers: 2,
      costs: [{ cpuSeconds: 4.4, wallSeconds: 2.2, peakBytes: 200 * MIB }],
    }),
    row('synod', [2], { symmetry: true, states: 800_000, transitions: 2_400_000 }),
    row('spin', [7, 9], { compileSeconds: 2 }),
    row('search', [1]),
    row('limit', [0.5]),
  ],
};
const inFile = (path: string, content: unknown) => ({ path, text: JSON.stringify(content) });

describe('the report of a benchmark run', () => {
  const line = (begin: string, text: string) =>
    text
      .split('\n')
      .filter((each) => each.startsWith(`| ${begin} `))
      .map((each) => each.replaceAll(/ +/g, ' '));

  test('shows the median time and the highest peak memory', () => {
    const text = document(run);
    const cellsOf = (name: string) => line(name, text).map((each) => each.replace(`| ${name} `, ''));
    expect(cellsOf('state space')).toEqual([
      '| Synod | Spin | Spin with compiling | C++ search | hash table alone |',
      '| Spin | C++ search |',
      '| Synod | Spin | C++ search |',
      '| 1 worker | 2 workers |',
    ]);
    expect(cellsOf(LARGE)).toEqual([
      '| 4.0 | 8.0 | 10 | 1.0 | 0.50 |',
      '| 2.0 | 0.25 |',
      '| 300 | 200 | 100 |',
      '| 4.4 | 2.2 |',
    ]);
    expect(cellsOf('states')[0]).toBe('| Synod, 1 worker | Spin | Synod, 2 workers | C++ search |');
    expect(cellsOf('1,000')).toEqual(['| 0.10 | 0.0010 | | |', '| 100 | 100 | | |']);
    expect(text).toContain('with 8,000,000 states.');
    expect(text).toContain(`Its processor time in seconds is then 2.0 on ${LARGE}.`);
    expect(text).toContain('The slowest repetition took up to 25 % more processor time than the median.\n');
  });

  test('rounds to two significant digits', () => {
    expect([0.001_88, 9.96, 99.7, 1234].map(formatFigure)).toEqual(['0.0019', '10', '100', '1,200']);
  });

  test('divides the median time of the bare loop by that of the walks', () => {
    const seconds = { synodSeconds: [12, 5, 6], bareSeconds: [2, 3, 1] };
    const walks = [{ run: 'one', name: 'a', file: 'a.py', walks: 9, calls: 2_000, ...seconds }];
    expect(line('`a.py`', document({ ...run, walks }))).toEqual([
      '| `a.py` | 9 | 2,000 | 6.0 | 2.0 | 0.33 |',
    ]);
  });

  test('names the machine and the skipped programs, and warns of other work', () => {
    const text = document(run);
    expect(text).toContain('2026-01-02 used Linux x64, 2 x Some, 8 GiB, Node v20.19.0, Spin 6.\n');
    expect(text).not.toContain('not idle');
    expect(text).toContain('- SKIPPED: Spin: not installed\n');
    expect(document({ ...run, load: { before: 0.6, after: 1 } })).toContain('not idle');
    expect(document({ ...run, load: { before: 0, after: 2.6 } })).toContain('not idle');
  });

  test('rejects input that mixes several runs or is malformed', () => {
    expect(readRun([inFile('a.json', run)])).toEqual(run);
    expect(readRun([inFile('a.json', run), inFile('a.json', run)])).toEqual(run);
    const two = { ...run, id: 'two', rows: run.rows.map((each) => ({ ...each, run: 'two' })) };
    expect(() => readRun([inFile('a.json', run), inFile('b.json', two)])).toThrow(
      new InputError(
        'a.json, b.json: figures of 2 runs: expected those of one, since runs differ in machine and load, and a ratio across them says nothing',
      ),
    );
    expect(() => readRun([inFile('a.json', { ...run, id: 'two' })])).toThrow(/a\.json: figures of 2 runs/);
    expect(() => readRun([{ path: 'a.json', text: '{' }])).toThrow(/^a\.json: not JSON: expected/);
    expect(() => readRun([inFile('a.json', { ...run, date: 3 })])).toThrow(/^a\.json: date: 3: expected/);
  });
});

describe('counts', () => {
  test('rejects a measurement whose counts differ from the expected counts', () => {
    const measurement = { states: 8_000_000, transitions: 24_000_000 };
    const { costs, ...expected } = row('search', [1]);
    const cost = costs[0] as Row['costs'][number];
    expect(() => expectCounts(expected, { ...measurement, cost })).not.toThrow();
    for (const wrong of [{ states: 7_999_999 }, { transitions: 24_000_001 }]) {
      expect(() => expectCounts(expected, { ...measurement, ...wrong, cost })).toThrow(
        /C\+\+ search counts \d+ states and \d+ transitions: expected 8000000 and 24000000/,
      );
    }
  });

  test.each([
    ['synod', -1, 1],
    ['spin', 7, 0],
    ['search', 0, -1],
  ] as const)('at a depth limit, %s may count %i more transitions, but not %i', (tool, right, wrong) => {
    const expected = row(tool, [1], { depth: 3, frontier: 7 });
    const cost = expected.costs[0] as Row['costs'][number];
    const counting = (states: number, more: number) => () =>
      expectCounts(expected, { states, transitions: expected.transitions + more, cost });
    expect(counting(8_000_000, right)).not.toThrow();
    expect(counting(8_000_000, wrong)).toThrow(/expected 8000000/);
    expect(counting(7_999_999, right)).toThrow(/expected 8000000/);
  });

  test('are parsed from Spin’s output, unless its search failed or was incomplete', () => {
    const output = [
      'State-vector 60 byte, depth reached 32, errors: 0',
      '  8220065 states, stored',
      ' 23340613 transitions (= stored+matched)',
    ].join('\n');
    expect(countedBySpin(output)).toEqual({ states: 8_220_065, transitions: 23_340_612 });
    for (const wrong of [
      output.replace('errors: 0', 'errors: 1'),
      `Warning: Search not completed\n${output}`,
      `error: max search depth too small\n${output}`,
      output.replace('stored', ''),
    ]) {
      expect(() => countedBySpin(wrong)).toThrow(/^spin: /);
    }
  });

  test('the state spaces have distinct names and grow to 10^8 states', () => {
    expect(new Set(spaces.map(({ name }) => name)).size).toBe(spaces.length);
    const curve = spaces.flatMap((space) => (space.level === 'lamport' ? [space.size.states] : []));
    expect(curve.map((states) => Math.round(Math.log10(states)))).toEqual([3, 4, 5, 6, 7, 8]);
  });
});

describe('the time to a verdict', () => {
  const timing = (name: string, reduce: boolean, states: number, cpu: readonly number[]): Timing => ({
    run: 'one',
    part: 'same-question',
    name,
    arguments: `paxos --ballots ${name}`,
    reduce,
    states,
    costs: row('synod', cpu).costs,
  });
  const timings: Timing[] = [
    timing('2', false, 8_000_000, [40]),
    timing('2', true, 9_000, [2.5, 1.5]),
    timing('3', true, 70_000, [30]),
    { ...timing('queue', false, 21_527, [1.5]), part: 'large-records', arguments: 'queue.ts' },
  ];
  const withTimings = { ...run, timings };
  const squeeze = (text: string) => text.replaceAll(/ +/g, ' ');
  const questionNamed = (name: string) => questions.find((question) => question.name === name) as Question;

  test('is compared with the full search, and with Spin on the same arguments', () => {
    const text = squeeze(document(withTimings));
    expect(text).toContain('| 2 | 40 | 2.0 | 20 |\n| 3 | | 30 | |');
    expect(text).toContain('| 2 | 8,000,000 | 9,000 |\n| 3 | | 70,000 |');
    expect(text).toContain('| 2 | 100 | 200 |\n| 3 | | 100 |');
    expect(text).toContain('| `queue.ts` | 21,527 | 1.5 | 100 |');
    const rows = run.rows.filter(({ compared }) => compared);
    expect(squeeze(document({ ...withTimings, rows }))).toContain(
      'On 2, Spin takes 8.0 s (4.0 times as long as the reduced search) for its search alone, and 10 s (5.0 times as long as the reduced search) with compiling.',
    );
  });

  test('is compared with TLC, which must count the same states', () => {
    const queue = { ...(timings[3] as Timing), tlcCosts: row('synod', [6]).costs };
    expect(squeeze(document({ ...run, timings: [queue] }))).toContain('| 1.5 | 100 | 6.0 | 100 | 4.0 |');
    expect(filled('<!-- summary -->\n<!-- end -->', { ...run, timings: [queue] })).toMatch(
      /large records +\| +4.0 \|/,
    );
    const counted = '9 states generated, 15 distinct states found, 0 states left on queue.';
    expect(() => expectTlcCount('M', `No error has been found.\n${counted}`, 15)).not.toThrow();
    expect(() => expectTlcCount('M', `No error has been found.\n${counted}`, 5)).toThrow('expected 5 states');
    expect(() => expectTlcCount('M', counted, 15)).toThrow('and no error');
  });

  test('is compared with everystate', () => {
    const queue = { ...(timings[3] as Timing), everystateCosts: row('synod', [3]).costs };
    expect(squeeze(document({ ...run, timings: [queue] }))).toContain(
      '| 1.5 | 100 | | | | 3.0 | 100 | 2.0 |',
    );
    expect(filled('<!-- summary -->\n<!-- end -->', { ...run, timings: [queue] })).toMatch(
      /everystate.* 2.0 \|/,
    );
  });

  test('of Paxos is compared with TLC separately, and both tools check only agreement', () => {
    const paxos: Timing = {
      ...timing('2', false, 9, [1]),
      part: 'paxos-in-tlc',
      tlcCosts: row('synod', [5]).costs,
    };
    const summary = filled('<!-- summary -->\n<!-- end -->', { ...run, timings: [paxos] });
    expect(squeeze(summary).match(/against TLC.*/g)).toEqual([
      'against TLC, on a model of Paxos that is not tuned for TLC | 5.0 |',
    ]);
    expect(readPaxosModel('MC21').configuration.match(/^INVARIANT.*/gm)).toEqual(['INVARIANT Agreement']);
    expect(selectSafetyRequirements(questionNamed('paxos-agreement'))).toEqual(['agreement']);
  });

  test('of Fast Paxos with symmetry is compared with TLC', () => {
    const fastPaxos: Timing[] = [
      { ...timing('fast-paxos', false, 90, [4]), part: 'gather' },
      { ...timing('fast-paxos-symmetry', false, 9, [3]), part: 'gather', tlcCosts: row('synod', [30]).costs },
    ];
    const summary = filled('<!-- summary -->\n<!-- end -->', { ...run, timings: fastPaxos });
    expect(squeeze(summary)).toContain('against TLC, on Fast Paxos with symmetry | 10 |');
  });

  test('can be reported without the other parts', () => {
    const text = document({ ...withTimings, rows: [] });
    expect(text.match(/^## .*/gm)).toEqual(['## The same question', '## Large records']);
    expect(text).not.toMatch(/NaN|undefined|Infinity/);
  });

  test('is in the table of a page if TLC has measured it too', () => {
    const page = '<!-- checker -->\nold\n<!-- end -->';
    const queue: Timing = { ...(timings[3] as Timing), part: 'gather', tlcCosts: row('synod', [6]).costs };
    const text = squeeze(filled(page, { ...run, timings: [queue] }));
    expect(text).toContain('| 8,000,000 | 4.0 | 300 | Spin | 8.0 | 200 |');
    expect(text).toContain('| `queue.ts` | 21,527 | 1.5 | 100 | TLC | 6.0 | 100 |');
    expect(filled(page, withTimings)).not.toContain('queue.ts');
    expect(() => filled(page.replace('checker', 'chess'), run)).toThrow('unknown region chess');
  });

  test('is on the page for a reduced search, even if the full search is out of reach', () => {
    const text = squeeze(filled('<!-- reductions -->\n<!-- end -->', withTimings));
    expect(text).toContain('| `paxos --ballots 2` | 8,000,000 | 40 | 9,000 | 2.0 | 200 |');
    expect(text).toContain('| `paxos --ballots 3` | | | 70,000 | 30 | 100 |');
  });

  test('must come from the same run', () => {
    expect(readRun([inFile('a.json', withTimings)])).toEqual(withTimings);
    const mixed = { ...run, timings: [{ ...timings[0], run: 'two' }] };
    expect(() => readRun([inFile('a.json', mixed)])).toThrow(/figures of 2 runs/);
  });

  test('is rejected if the verdict or the count of the full search is wrong', () => {
    const raft = questionNamed('raft-crash');
    expect(() => expectAnswer(raft, false, { verdict: 'holds', distinctStates: 2_797_406 })).not.toThrow();
    expect(() => expectAnswer(raft, true, { verdict: 'holds', distinctStates: 5 })).not.toThrow();
    expect(() => expectAnswer(raft, false, { verdict: 'holds', distinctStates: 5 })).toThrow(
      'expected 2797406',
    );
    expect(() => expectAnswer(raft, true, { verdict: 'incomplete', distinctStates: 5 })).toThrow(
      'expected holds',
    );
  });

  test('is measured once for a large full search, and not at all for one that is out of reach', () => {
    const plan = (name: string) =>
      planSearches(questionNamed(name), 3).map(
        ({ reduce, times }) => `${reduce ? 'reduced' : 'full'} ${times}`,
      );
    expect(['raft-entries', 'paxos-ballots', 'paxos-proposers', 'readers-writers'].map(plan)).toEqual([
      ['full 3', 'reduced 3'],
      ['full 1', 'reduced 3'],
      ['reduced 1'],
      ['full 3'],
    ]);
  });

  test('covers safety requirements in every system', () => {
    expect(selectSafetyRequirements(questionNamed('paxos-ballots'))).toContain('agreement');
    for (const question of questions) expect(selectSafetyRequirements(question)).not.toEqual([]);
  });
});

test('--only selects parts and single systems, and --full adds the largest searches', () => {
  const select = (only: readonly string[], full = false) => {
    const selected = selectMeasurements({ spaces, questions, walkSamples }, { full, only });
    return [...selected.spaces, ...selected.questions, ...selected.walkSamples].map(({ name }) => name);
  };
  expect(select(['large-records'])).toEqual([
    'scheduler',
    'large-scheduler',
    'scheduler-with-rows',
    'readers-writers',
    'blocking-queue',
    'large-blocking-queue',
  ]);
  expect(select(['paxos-in-tlc', 'walks'])).toEqual([
    'paxos-agreement',
    'node-server',
    'python-server',
    'multi-paxos-server',
  ]);
  expect(select(['raft', 'raft-crash'])).toEqual(['raft', 'raft-crash']);
  expect(select(['same-space'], true)).toEqual(spaces.map(({ name }) => name));
  expect(select(['same-question'], true)).toEqual([...select(['same-question']), 'paxos-proposers']);
  expect(() => select(['zab'])).toThrow(InputError);
});

describe('the chart', () => {
  const svg = picture(run);
  const all = (pattern: RegExp) => [...svg.matchAll(pattern)].map((match) => match.slice(1));

  test('is well-formed and supports dark mode', () => {
    const open: string[] = [];
    for (const [, end, name, self] of svg.matchAll(/<(\/?)([a-z]+)[^>]*?(\/?)>/g)) {
      if (self) continue;
      if (end) expect(open.pop()).toBe(name);
      else open.push(name as string);
    }
    expect(open).toEqual([]);
    expect(svg).toContain('&lt;large> &amp; more');
    expect(svg).toContain('@media (prefers-color-scheme: dark)');
    expect(svg).not.toMatch(/NaN|undefined|Infinity/);
  });

  test('draws one line per tool that explores all states, on logarithmic axes', () => {
    const lines = all(/<polyline class="curve ([^"]+)" points="([^"]+)"/g);
    expect(lines.map(([kind, points]) => [kind, points?.split(' ').length])).toEqual([
      ['synod', 2],
      ['spin', 2],
      ['synod many', 1],
      ['search', 1],
    ]);
    const points = (lines[0]?.[1] ?? '').split(' ').map((point) => point.split(',').map(Number));
    const spin = (lines[1]?.[1] ?? '').split(' ').map((point) => point.split(',').map(Number));
    // 10^3 and 8 * 10^6 states on an axis from 10^3 to 10^7; 10^-1 s on one from 10^-3 to 10^1 s.
    expect(points[0]?.[0]).toBe(64);
    expect(points[1]?.[0]).toBeCloseTo(64 + (640 * Math.log10(8_000)) / 4, 0);
    expect(points[0]?.[1]).toBeCloseTo(84 + 300 / 2, 0);
    expect(spin[0]?.[1]).toBeCloseTo(84 + 300, 0);
  });

  test('draws one bar per compared row, with a length proportional to its figure', () => {
    const bars = all(/<rect class="([^"]+)"[^>]* width="([^"]+)"/g);
    const widths = bars.map(([, width]) => Number(width));
    expect(bars.map(([kind]) => kind)).toEqual(
      [1, 2].flatMap(() => ['synod', 'synod', 'synod', 'spin', 'search', 'limit']),
    );
    // States of the space a second: 2, 1.8, 4, 1, 8 and 16 million.
    expect(widths.slice(0, 6).map((width) => (width / 180) * 16)).toEqual(
      [2, 8 / 4.4, 4, 1, 8, 16].map((value) => expect.closeTo(value, 1)),
    );
  });
});

describe('docs/benchmark.md', () => {
  const text = (name: string) =>
    readFileSync(new URL(`../../docs/benchmark.${name}`, import.meta.url), 'utf8');

  test('matches the runs that are stored next to it', () => {
    const kept = readRun([{ path: 'docs/benchmark.json', text: text('json') }]);
    const path = new URL('../../docs/benchmark-records.json', import.meta.url);
    const records = readRun([{ path: path.pathname, text: readFileSync(path, 'utf8') }]);
    expect(filled(text('md'), kept, records)).toBe(text('md'));
    expect(kept.rows.some(({ bits = 0 }) => bits > 64)).toBe(true);
    expect(picture(kept)).toBe(text('svg'));
  });

  test('states the range of the speed-ups of that run', () => {
    const kept = readRun([{ path: 'docs/benchmark.json', text: text('json') }]);
    const speedUpTable = document(kept).split('speed-up |')[1]?.split('\n\n')[0] ?? '';
    const speedUps = [...speedUpTable.matchAll(/([\d.]+) \|$/gm)].map(([, cell]) => Number(cell));
    const range = [Math.min(...speedUps), Math.max(...speedUps)].map(formatFigure).join(' to ');
    expect(text('md')).toMatch(new RegExp(`a search without reductions +\\| +${range} \\|`));
  });
});
