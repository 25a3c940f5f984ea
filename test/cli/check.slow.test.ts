/** `synod check`: reports, a user's own system, what is printed, help. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { z } from 'zod';
import { exploreByReferenceUnvalidated, Report } from '../../model-check/internal.ts';
import { createProgressLine, describeProgress } from '../../src/report/progress.ts';
import { buildSystem } from '../../src/systems/registry.ts';
import { report, reportIn, root, spawnSynod, synod, timeless } from './run.ts';

/** The report's JSON Schema as it is published, read by Zod's own reader of JSON Schema. */
const published = z.fromJSONSchema(
  JSON.parse(readFileSync(join(root, 'docs/schemas/report.schema.json'), 'utf8')),
);

const small = ['paxos', '--acceptors', '2', '--proposers', '2', '--ballots', '1'];
/** Some hundred thousand states: long enough to be stopped. */
const large = ['paxos', '--acceptors', '3', '--proposers', '2', '--ballots', '2', '--crashes', '1'];

describe('the report', () => {
  type Counted = [args: string[], states: number, transitions: number];
  test.each<Counted>([
    // TLC's count of the module of the same name.
    [['lamport-paxos', '--acceptors', '3', '--values', '2', '--ballots', '2'], 3921, 9442],
    [['consensus', '--values', '3'], 4, 3],
    [['voting', '--acceptors', '3', '--values', '2', '--ballots', '3'], 6752, 26_904],
    [['paxos', '--acceptors', '3', '--proposers', '2', '--ballots', '1', '--crashes', '2'], 19_275, 101_968],
    ['paxos --acceptors 3 --proposers 2 --learners 1 --ballots 1 --crashes 1'.split(' '), 45_634, 242_836],
  ])('%j has the known counts', async (args, distinctStates, transitions) => {
    expect(await report(...args)).toMatchObject({
      system: args[0],
      verdict: 'holds',
      stopped: null,
      mutant: null,
      frontier: 0,
      distinctStates,
      transitions,
    });
  });

  test('has the counts and lengths of the reference checker', async () => {
    const configuration = { acceptors: 1, proposers: 2, ballots: 1, crashes: 1 };
    const { system } = buildSystem({ system: 'paxos', configuration, mutant: null }, String);
    const { found, distinctStates, transitions, diameter } = exploreByReferenceUnvalidated(system);
    const told = await report('--acceptors', '1', '--crashes', '1');
    expect(told).toMatchObject({ distinctStates, transitions, diameter });
    expect(
      Object.fromEntries(
        told.reached.flatMap(({ name, length }) => (length === undefined ? [] : [[name, length]])),
      ),
    ).toEqual(found);
    expect(told.reached.some(({ reached }) => reached)).toBe(true);
  });

  test.each([
    ['holds', [...small, '--json']],
    ['violated', ['--mutant', 'own-value', '--json']],
    ['incomplete', [...large, '--max-states', '1000', '--json']],
    ['holds', [join(root, 'test/cli/fixtures/token.ts'), '--json']],
  ])(
    'with the verdict %s is one JSON object that matches the Zod schema and the published JSON Schema',
    async (verdict, args) => {
      const ended = await synod('check', ...args);
      expect(ended.stderr).toBe('');
      expect(reportIn(ended)).toMatchObject({ format: 'synod-report/1', verdict });
      const parsed = published.safeParse(JSON.parse(ended.stdout));
      expect(parsed.error?.issues ?? []).toEqual([]);
    },
  );

  test('is rejected by both the Zod schema and the published JSON Schema when malformed', async () => {
    const good = await report('--mutant', 'own-value');
    const [first, ...others] = good.counterexample?.steps ?? [];
    const spoiled: Record<string, unknown> = {
      ...Object.fromEntries(
        Object.keys(good)
          .filter((key) => !['counterexample', 'guiltyAnswers', 'paths', 'deadEnds'].includes(key))
          .map((key) => [`without ${key}`, { ...good, [key]: undefined }]),
      ),
      'another format': { ...good, format: 'synod-report/2' },
      'a stranger': { ...good, colour: 'red' },
      'a verdict of no kind': { ...good, verdict: 'maybe' },
      'half a state': { ...good, distinctStates: 1.5 },
      'less than no time': { ...good, seconds: -1 },
      'a mutant that is a number': { ...good, mutant: 1 },
      'a property without verdict': { ...good, properties: [{ ...good.properties[0], verdict: undefined }] },
      'a situation that is perhaps reached': {
        ...good,
        reached: [{ ...good.reached[0], reached: 'perhaps' }],
      },
      'a rule with a text for its count': { ...good, rules: [{ ...good.rules[0], tabulated: '3' }] },
      'a step without event': {
        ...good,
        counterexample: { ...good.counterexample, steps: [{ ...first, event: undefined }, ...others] },
      },
      'a wrong response without a test': {
        ...good,
        guiltyAnswers: {
          ...good.guiltyAnswers,
          answers: [{ ...good.guiltyAnswers?.answers[0], vector: undefined }],
        },
      },
      'a step with a stranger': {
        ...good,
        counterexample: { ...good.counterexample, steps: [{ ...first, mood: 'glad' }, ...others] },
      },
    };
    for (const [what, value] of Object.entries(spoiled)) {
      const json = JSON.parse(JSON.stringify(value));
      expect({ what, zod: Report.safeParse(json).success }).toEqual({ what, zod: false });
      expect({ what, schema: published.safeParse(json).success }).toEqual({ what, schema: false });
    }
  });

  test('describes the bounds and faults that the verdict covers', async () => {
    const { covers } = await report(...small, '--crashes', '1', '--learners', '1', '--nacks');
    const words = covers.join('\n');
    for (const fact of [/2 acceptors/, /1 learner/, /majorities/, /loss/, /1 crash/, /nacks/]) {
      expect(words).toMatch(fact);
    }
  });

  test('is deterministic except for time and memory', async () => {
    const args = ['--mutant', 'half-is-a-quorum'];
    expect(timeless(await report(...args))).toEqual(timeless(await report(...args)));
  });
});

describe('a user-defined system', () => {
  test('is loaded from a relative path and holds', async () => {
    const ended = await spawnSynod(['check', './token.ts', '--json'], {
      cwd: join(root, 'test/cli/fixtures'),
    });
    expect(ended).toMatchObject({ status: 0, stderr: '' });
    expect(reportIn(ended)).toMatchObject({
      system: 'token',
      configuration: { module: './token.ts' },
      verdict: 'holds',
      covers: ['a ring of 3, 5 turns'],
      // The token is held by one of the ring or on its way to the next: 6 turns with a holder, 5 without.
      distinctStates: 11,
      reached: [{ name: 'back', reached: true, length: 6 }],
    });
  });

  test('is loaded from a named export, and its counterexample is printed', async () => {
    const ended = await synod(
      'check',
      join(root, 'test/cli/fixtures/token-kept.ts'),
      '--property',
      'one-holder',
    );
    expect(ended).toMatchObject({ status: 1, stderr: '' });
    expect(ended.stdout).toMatch(/one-holder is violated in 2 steps/);
    expect(ended.stdout).toMatch(
      / {2}1 {2}member north: pass on "pass"\n {2}2 {2}member east: take on .*\n {7}east\.holds: false -> true/,
    );
    expect(ended.stdout).toMatch(/=> north and east hold it/);
  });
});

describe('terminal output', () => {
  const code = '\u001b';

  type Coloring = [name: string, env: Record<string, string>, colored: boolean];
  test.each<Coloring>([
    ['piped', {}, false],
    ['piped, with NO_COLOR set', { NO_COLOR: '1', FORCE_COLOR: '1' }, false],
    ['piped, with CI set', { CI: 'true' }, false],
    ['with FORCE_COLOR set', { FORCE_COLOR: '1' }, true],
  ])('%s, with the environment %o, prints color codes: %s', async (_, env, colored) => {
    const [good, bad] = await Promise.all([
      spawnSynod(['check', '--mutant', 'default-value'], { env }),
      spawnSynod(['check', 'no-such-system'], { env }),
    ]);
    expect([good.status, bad.status]).toEqual([1, 2]);
    expect(good.stdout.includes(code)).toBe(colored);
    expect(bad.stderr.includes(code)).toBe(colored);
    // Ignore Node's own warning about these variables.
    expect(
      good.stderr.replace(/^\(node:\d+\) Warning: The 'NO_COLOR'.*\n\(Use `node --trace-warnings.*\n/, ''),
    ).toBe('');
  });

  test('shows progress on one line, only on a terminal and without --quiet', () => {
    const written: string[] = [];
    const spy = vi
      .spyOn(process.stderr, 'write')
      .mockImplementation((text) => written.push(String(text)) > 0);
    const terminal = Object.getOwnPropertyDescriptor(process.stderr, 'isTTY');
    const told = {
      states: 12_345,
      transitions: 1,
      depth: 7,
      frontier: 99,
      seconds: 3.2,
      statesPerSecond: 4000,
    };
    const tell = (quiet: boolean, isTTY: boolean) => {
      Object.defineProperty(process.stderr, 'isTTY', { value: isTTY, configurable: true });
      const line = createProgressLine(quiet);
      line.show(told);
      line.end();
      return written.splice(0).join('');
    };
    try {
      expect(tell(false, true)).toBe(
        '\r\x1b[2K12,345 states, depth 7, frontier 99, 3 s, 4,000 states/s\r\x1b[2K',
      );
      expect(tell(true, true)).toBe('');
      expect(tell(false, false)).toBe('');
    } finally {
      spy.mockRestore();
      if (terminal) Object.defineProperty(process.stderr, 'isTTY', terminal);
      else Reflect.deleteProperty(process.stderr, 'isTTY');
    }
  });
});

test.each([
  [undefined, 60, '2,000 states, depth 7, frontier 1,000, 60 s, 33 states/s'],
  [
    { least: 2000, most: 2400 },
    60,
    '2,000 states, depth 7, frontier 1,000, 60 s, perhaps 60 to 84 s left, 33 states/s',
  ],
  [
    { least: 3000, most: 4500 },
    60,
    '2,000 states, depth 7, frontier 1,000, 60 s, perhaps 2 to 4 min left, 33 states/s',
  ],
  [
    { least: 3000, most: 9000 },
    3600,
    '2,000 states, depth 7, frontier 1,000, 3600 s, perhaps 2 to 8 h left, 1 states/s',
  ],
] as const)('the progress line shows the time left for the estimate %j', (expected, seconds, line) => {
  const progress = { states: 2000, transitions: 1, depth: 7, frontier: 1000, seconds };
  const statesPerSecond = Math.round(2000 / seconds);
  expect(describeProgress({ ...progress, statesPerSecond, ...(expected ? { expected } : {}) })).toBe(line);
});

describe('help', () => {
  test.each([
    [[], ['check', 'suite', 'replay', 'list']],
    [['check'], ['--acceptor', '--server', '--accept-warning', '--json']],
    [['suite'], ['--json', '--quiet']],
    [['replay'], ['<file>', '--json']],
    [['list'], ['--json']],
  ])('synod %j --help lists the commands or options', async (args, names) => {
    const ended = await synod(...args, '--help');
    expect(ended).toMatchObject({ status: 0, stderr: '' });
    for (const name of names) expect(ended.stdout).toContain(name);
  });

  test('--version prints the version of the package', async () => {
    const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
    expect(await synod('--version')).toEqual({ status: 0, stdout: `${version}\n`, stderr: '' });
  });
});
