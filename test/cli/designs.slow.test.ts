/** Parameters and variants of designs, on the command line and in a test suite. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, test, vi } from 'vitest';
import { assertHolds, assertVariants, type Design, design } from '../../src/index.ts';
import { refusal, report, reportIn, root, synod, temporaryFile, temporaryFolder } from './run.ts';

const path = join(root, 'test/cli/fixtures/counter-design.mjs');
const { default: counter, build, parameters } = await import(pathToFileURL(path).href);
const withVariants = (variants: Design['variants']) => design({ parameters, system: build, variants });

describe('--param', () => {
  test('reads each value by the type of its default, and records all parameters', async () => {
    const assignments = ['limit=4', 'isIdempotent=false', 'label=7', 'steps=[5]'];
    const found = await report(path, ...assignments.flatMap((text) => ['--param', text]));
    expect(found).toMatchObject({ system: '7', verdict: 'violated', counterexample: { length: 2 } });
    expect(found.configuration['parameters']).toEqual({
      limit: 4,
      isIdempotent: false,
      label: '7',
      steps: [5],
    });
  });

  test.each([
    [['limit'], 'expected NAME=VALUE'],
    [['limt=1'], 'no such parameter'],
    [['limit='], 'expected a number'],
    [['limit=1e999'], 'expected a number'],
    [['isIdempotent=1'], 'expected true or false'],
    [['steps=1,2'], 'expected a list in JSON'],
    [['limit=1', 'limit=2'], 'limit is given twice'],
  ])('refuses %j', async (texts, message) => {
    expect(refusal(await synod('check', path, ...texts.flatMap((text) => ['--param', text])))).toContain(
      message,
    );
  });

  test.each([[['--param', 'a=1']], [['--variants']]])('%j needs a design', async (option) => {
    expect(refusal(await synod('check', 'paxos', ...option))).toContain('a module that exports a design');
    const plain = join(root, 'test/cli/fixtures/counter.mjs');
    expect(refusal(await synod('check', plain, ...option))).toContain('a module that exports design(');
  });

  test('a replay rebuilds the variant with its parameters', async () => {
    const found = await report(path, '--mutant', 'naive', '--param', 'limit=1', '--param', 'steps=[1]');
    expect((await synod('replay', temporaryFile('found.json', found))).status).toBe(1);
    const withDefaults = { ...found, configuration: { module: path } };
    expect((await synod('replay', temporaryFile('found.json', withDefaults))).stdout).toContain(
      'another run violates',
    );
  });

  test('a checkpoint keeps the parameters', async () => {
    const checkpoint = join(temporaryFolder(), 'run.checkpoint');
    const stopped = await report(path, '--param', 'limit=2', '--checkpoint', checkpoint, '--max-states', '1');
    expect(stopped.verdict).toBe('incomplete');
    const resumed = reportIn(await synod('check', '--resume', checkpoint, '--json'));
    expect(resumed).toMatchObject({ verdict: 'violated', configuration: { parameters: { limit: 2 } } });
  });

  test('merge refuses shards with different parameters', async () => {
    const shards: string[] = [];
    for (const index of [0, 1]) {
      const options = ['--random-walks', '--walks', '4', '--shard', `${index}/2`, '--json'];
      const { stdout } = await synod('check', path, '--param', `limit=${index}`, ...options);
      shards.push(temporaryFile('walks.json', stdout));
    }
    expect(refusal(await synod('merge', ...shards))).toContain('configuration');
  });
});

test.each([
  [[], 0, '✓ holds'],
  [['--mutant', 'negative', '--property', 'within the limit'], 1, '✗ violated: no handler throws'],
  [['--mutant', 'negative'], 1, '✗ violated: no handler throws'],
  [['--mutant', 'negative', '--random-walks'], 1, 'no handler throws'],
])('--property takes the property that an exception violates: %j', async (options, status, text) => {
  expect(await synod('check', path, '--property', 'no handler throws', ...options)).toMatchObject({
    status,
    stdout: expect.stringContaining(text),
  });
});

describe('--variants', () => {
  test('exits with 0 if every verdict is as expected', async () => {
    expect(await synod('check', path, '--variants')).toMatchObject({
      status: 0,
      stdout: `✓ (default)  holds in 7 states
✓ naive      violates "within the limit" in 4 steps
✓ negative   violates "no handler throws" in 2 steps
✓ small      holds in 3 states

4 of 4 as expected
`,
    });
  });

  test('exits with 1 and shows the run if a variant that must hold is violated', async () => {
    const junit = join(temporaryFolder(), 'junit.xml');
    const { status, stdout } = await synod(
      'check',
      path,
      '--variants',
      '--param',
      'limit=0',
      '--junit',
      junit,
    );
    expect(status).toBe(1);
    expect(stdout).toContain('  1  client: add\n');
    expect(stdout).toContain('✗ small      violates "within the limit" in 2 steps; expected to hold\n');
    expect(readFileSync(junit, 'utf8')).toContain('tests="4" failures="2"');
    expect(readFileSync(junit, 'utf8')).toMatch(
      /<failure [^>]*>violates [^\n]*expected to hold\n[^<]*1 {2}client: add\n/,
    );
  });

  test('puts the reason why a variant is incomplete into the body of its JUnit error', async () => {
    const junit = join(temporaryFolder(), 'junit.xml');
    expect((await synod('check', path, '--variants', '--max-states', '2', '--junit', junit)).status).toBe(3);
    expect(readFileSync(junit, 'utf8')).toMatch(/<error [^>]*>incomplete: stopped by /);
  });

  test('refuses the options of a single check', async () => {
    expect(refusal(await synod('check', path, '--variants', '--mutant', 'naive'))).toContain(
      '--mutant cannot',
    );
  });
});

describe('assertHolds', () => {
  test('resolves to the report', async () => {
    expect(await assertHolds(counter)).toMatchObject({ verdict: 'holds', distinctStates: 7 });
  });

  test('rejects with the text of the command line', async () => {
    const { stdout } = await synod('check', path, '--param', 'limit=2');
    const error = await assertHolds(counter.with({ limit: 2 })).catch((thrown) => thrown);
    // The first line names the module, and the third has the time.
    const stableLines = (text: string) =>
      text
        .trimEnd()
        .split('\n')
        .filter((_, index) => index !== 0 && index !== 2);
    expect(stableLines(error.message)).toEqual(stableLines(stdout));
  });

  test('rejects an incomplete check and a missed coverage goal', async () => {
    await expect(assertHolds(counter, { maxStates: 1 })).rejects.toThrow('? incomplete');
    await expect(assertHolds(counter.with({ steps: [0] }))).rejects.toThrow(
      '"something is added" is not reached',
    );
  });

  test.each([{ mutant: 'small' }, { configuration: { limit: 2 } }])(
    'refuses the option %j, which would only label the report',
    async (options) => {
      await expect(assertHolds(counter, options)).rejects.toThrow('would not change what is checked');
      await expect(assertVariants(counter, options)).rejects.toThrow('would not change what is checked');
    },
  );

  test.each([60, null, 'big'])('refuses %j in place of the options', async (options) => {
    await expect(assertVariants(counter, options as never)).rejects.toThrow('expected an object of options');
  });

  test('rejects for a warning, which it only prints for a draft', async () => {
    const idle = { ...counter, rules: [...counter.rules, 'reset'] };
    await expect(assertHolds(idle)).rejects.toThrow('[unfired-rule]');
    const write = vi.spyOn(process.stderr, 'write').mockImplementation(() => true);
    try {
      await assertHolds(idle, { strict: false });
      expect(write.mock.calls.join()).toContain(
        'counter: warning: possibly vacuous: rule "reset" never fires',
      );
    } finally {
      write.mockRestore();
    }
  });
});

describe('assertVariants', () => {
  test('resolves if every verdict is as expected', async () => {
    await expect(assertVariants(counter)).resolves.toBeUndefined();
  });

  test.each([
    [
      { parameters: {}, violates: 'within the limit' },
      'holds in 7 states; expected to violate "within the limit"',
    ],
    [
      { parameters: { steps: [-1] }, violates: 'within the limit' },
      'violates "no handler throws" in 2 steps; expected',
    ],
    [{ parameters: { limit: 0 }, violates: 'no handler throws' }, 'expected to violate "no handler throws"'],
    [
      { parameters: {}, violates: 'within limit' },
      'violates: "within limit": expected one of within the limit',
    ],
  ])('rejects the variant %j', async (variant, message) => {
    await expect(assertVariants(withVariants({ variant }))).rejects.toThrow(message);
  });

  test('rejects an incomplete check', async () => {
    await expect(assertVariants(counter, { maxStates: 1 })).rejects.toThrow('? (default)  incomplete');
  });
});

test('a mistake that is found while the module loads names its line', async () => {
  const source = `import { protocol } from '${pathToFileURL(join(root, 'model-check/index.ts'))}';

protocol().actor('a', { state: {}, receive() {} });`;
  const message = refusal(await synod('check', temporaryFile('bad.mjs', source)));
  expect(message).toMatch(/bad\.mjs: line 3: a: receive: /);
  expect(message).not.toContain('exports a system');
});
