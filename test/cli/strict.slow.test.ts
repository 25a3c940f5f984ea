/** Warnings, on the command line and in the assertions: mistakes fail, and Synod's own examples pass. */

import { readdirSync, readFileSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import ts from 'typescript';
import { describe, expect, test } from 'vitest';
import { type CheckOptions, check } from '../../model-check/index.ts';
import { listWarnings } from '../../model-check/internal.ts';
import { normalised } from '../docs/documents.ts';
import { fixturePath } from '../fixtures.ts';
import { folderForAll, linkPackage, reportIn, root, spawnSynod, start } from './run.ts';

const project = folderForAll();
linkPackage(project);
symlinkSync(join(root, 'node_modules/vitest'), join(project, 'node_modules/vitest'), 'junction');

function save(name: string, source: string): string {
  writeFileSync(join(project, name), source);
  return name;
}

const runScript = (name: string, source: string) =>
  start([process.execPath, save(name, source)], { cwd: project }).ended;

const lock = (server: string) => `import { design, protocol } from 'synod';
  const { actor, always, system } = protocol();
  let owner = null;
  export const configuration = { limit: 1 };
  export default design({ parameters: { names: ['a', 'b'] }, system({ names }) {
    const server = actor('server', { state: { owner: null }, receive: { acquire(self, { from }, send) { ${server} } } });
    const clients = names.map((name) => actor(name, { state: { holds: 0 },
      steps: { ask: (_, send) => send('server', { type: 'acquire' }) }, receive: { grant(self) { self.holds = configuration.limit; } } }));
    return system('lock', { actors: [server, ...clients], properties: [always('one', clients, (...all) => all.filter((c) => c.holds).length < 2)] });
  } });`;
const GRANT = "if ((self.owner ??= from) === from) send(from, { type: 'grant' });";
const CORRECT = lock(GRANT);
/** The variable `owner` never shows in a result, but it gets the design a test in another process. */
const HARMLESS_STATE = lock(`owner = 'used'; ${GRANT}`);
const HIDDEN_STATE = lock("if ((owner ??= from) === from) send(from, { type: 'grant' });");

const run = (options: string) => spawnSynod(['check', ...options.split(' ')], { cwd: project });

test('a warning makes a check incomplete, and the report says how to accept it', async () => {
  const file = save('idle.mjs', lock(''));
  expect(await run(file)).toMatchObject({
    status: 3,
    stdout: expect.stringMatching(/the check has warnings.*\[unfired-rule\].*add --accept-warning/s),
  });
  expect(reportIn(await run(`${file} --json`))).toMatchObject({
    verdict: 'incomplete',
    failedByWarnings: true,
  });
  expect((await run(`${file} --variants`)).status).toBe(3);
});

test.each([
  [3, '--accept-warning unfired-rule'],
  [0, '--accept-warning unfired-rule --accept-warning trivial-property'],
  [0, '--variants --accept-warning unfired-rule --accept-warning trivial-property'],
  [2, '--accept-warning unfired'],
  [0, '--no-strict'],
  [0, '--config draft.json'],
  [3, '--config draft.json --strict'],
])('the status is %i with %s', async (status, options) => {
  save('draft.json', '{"strict":false}');
  expect((await run(`${save('idle.mjs', lock(''))} ${options}`)).status).toBe(status);
});

test('a resumed check is strict too, and JUnit names the warning that fails it', async () => {
  await run(`${save('resumed.mjs', lock(''))} --max-states 1 --checkpoint draft --no-strict`);
  expect((await run('--resume draft --no-strict')).status).toBe(0);
  expect((await run('--resume draft --junit resumed.xml')).status).toBe(3);
  expect(readFileSync(join(project, 'resumed.xml'), 'utf8')).toMatch(/<error message="[^"]*\[unfired-rule\]/);
});

describe('assertHolds', () => {
  test('tests a design in another process, also with other parameters', async () => {
    const { stdout } = await runScript(
      'designs.mjs',
      `import { assertHolds } from 'synod';
      import correct, { configuration } from './${save('correct.mjs', HARMLESS_STATE)}';
      import hidden from './${save('hidden.mjs', HIDDEN_STATE)}';
      const outcome = (system) => assertHolds(system).then(() => 'holds', ({ message }) => message.slice(-400));
      const outcomes = [await outcome(correct), await outcome(hidden.with({ names: ['c', 'd'] }))];
      configuration.limit = 2;
      console.log(JSON.stringify([...outcomes, await outcome(correct)]));`,
    );
    expect(JSON.parse(stdout)).toEqual([
      'holds',
      expect.stringContaining('the result differs after the module is loaded again'),
      expect.stringContaining('[not-isolated]'),
    ]);
  });

  test('does not run the script again that defines the design and checks it', async () => {
    const source = `import { appendFileSync } from 'node:fs';
      import { assertHolds } from 'synod';
      appendFileSync('runs', 'x');
      ${CORRECT.replace('export default', 'const lock =')}
      await assertHolds(lock);`;
    expect(await runScript('inline.mjs', source)).toMatchObject({ status: 0, stderr: '' });
    expect(readFileSync(join(project, 'runs'), 'utf8')).toBe('x');
  });

  test('tests a design in TypeScript under Vitest, also if its path has parentheses', async () => {
    // Node itself loads none of these imports.
    save('rules.ts', 'export enum Kind { Lock }');
    const imports = "export { Kind } from './rules.js'; import './rules'; import '@/rules'; import 'rules';";
    const alias = { '@': project, rules: join(project, 'rules.ts') };
    const typed = (name: string, source: string) => save(name, `${imports}\n${source}`);
    const file = save(
      'lock.test.mts',
      `import { assertHolds } from 'synod';
      import { expect, test } from 'vitest';
      import correct from './${typed('correct.mts', HARMLESS_STATE)}';
      import hidden from './${typed('hidden (1).mts', HIDDEN_STATE)}';
      test('locks', { timeout: 600_000 }, async () => {
        await assertHolds(correct);
        await expect(assertHolds(hidden)).rejects.toThrow('after the module is loaded again');
      });`,
    );
    save(
      'vitest.config.mjs',
      `export default { cacheDir: '.cache', test: { alias: ${JSON.stringify(alias)}, server: { deps: { external: [/dist/] } } } };`,
    );
    const vitest = join(root, 'node_modules/vitest/vitest.mjs');
    const { status, stderr } = await start([process.execPath, vitest, 'run', file], { cwd: project }).ended;
    expect(status, stderr).toBe(0);
  });
});

describe('the sample of', () => {
  const listSamples = (folder: string, extension: string) =>
    readdirSync(fixturePath(folder)).filter((name) => name.endsWith(extension));

  test('mistakes fails every check, each for its own reason', async () => {
    const files = listSamples('designs/mistakes', '.ts').map((name) => {
      const source = readFileSync(fixturePath('designs/mistakes', name), 'utf8');
      const { outputText } = ts.transpileModule(source, {
        compilerOptions: { module: ts.ModuleKind.ESNext, target: ts.ScriptTarget.ESNext },
      });
      return save(name.replace(/\.ts$/, '.mjs'), outputText);
    });
    expect(files.length).toBeGreaterThanOrEqual(16);
    const { stdout } = await runScript(
      'mistakes.mjs',
      `import { assertHolds } from 'synod';
      for (const file of ${JSON.stringify(files)})
        await assertHolds((await import('./' + file)).default).then(() => console.log('passes:', file), (error) => console.log('#', file + '\\n' + error.message + '\\n'));`,
    );
    expect(stdout).not.toContain('passes:');
    const lines = normalised(stdout.replaceAll(`${realpathSync(project)}/`, '').split('\n'));
    await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('reports/mistakes.txt');
  });

  test.each<[string, string | number, CheckOptions?]>([
    ['always-reachable-with-a-constraint', 'incomplete'],
    ['choose-in-crash', 2],
    ['count-beyond-constraint', 'holds', { maxStates: 1000 }],
    ['initial-state-beyond-the-constraint', 'incomplete'],
    ['linearizable-depends-on-actor-order', 'holds'],
    ['liveness-holds-because-no-run-is-fair', 3],
    ['nested-empty-choose', 3],
    ['possible-with-a-printed-step', 'holds'],
    ['possible-with-gather', 'holds'],
    ['reduce-misses-asymmetric-send', 3, { reduce: true }],
    ['send-in-action', 2],
    ['send-to-nobody', 2],
    ['symmetry-and-actions', 'holds', { symmetry: true }],
  ])('designs has %s, whose result is %s', async (name, expected, options = {}) => {
    const { default: design } = await import(pathToFileURL(fixturePath('designs', `${name}.mjs`)).href);
    const { verdict, counterexample } = await check(design, options);
    expect(counterexample?.length ?? verdict).toBe(expected);
  });
});

describe('no example has a warning', () => {
  // The tests that search the other examples assert the same.
  const files = [
    'examples/protocols/lock.ts',
    ...readdirSync(join(root, 'docs/examples'))
      .filter((name) => /\.(ts|mjs)$/.test(name))
      .map((name) => `docs/examples/${name}`),
  ];
  test.each(files.filter((file) => /protocol(<.*>)?\(\)/.test(readFileSync(join(root, file), 'utf8'))))(
    '%s',
    async (file) => {
      const { default: design } = await import(pathToFileURL(join(root, file)).href);
      const report = await check(design, { reduce: true });
      expect([report.verdict === 'incomplete', listWarnings(report)]).toEqual([false, []]);
    },
  );
});
