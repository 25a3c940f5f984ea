/**
 * A cache in a user's module repeats its results even if they are wrong. Reloading the module empties the
 * cache, which exposes them.
 */

import { cpSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { built, linkPackage, spawnSynod, start, temporaryFile } from './run.ts';

const cache = `const known = new Map();
  export const cached = (key, make) => known.get(key) ?? known.set(key, make()).get(key);`;

/** A system that counts to 20. Each test replaces one of its functions by a cached one. */
const counting = ({ view = 'state.x', transition = 'x + 1', holds = 'x === 20' }) => `
  import { cached } from './cache.mjs';
  const x = { name: 'x', of: ['a'], view: ({ state }) => ${view}, combine: ([x]) => x };
  export default { name: 'memo', covers: ['x up to 20'],
    actors: [{ name: 'a', role: 'a', initial: { x: 0 }, internal: ({ x }) => (x < 20 ? [{ type: 'inc' }] : []),
      transition: ({ x }) => ({ rule: 'inc', state: { x: ${transition} }, send: [] }) }],
    properties: [
      { name: 'never-33', kind: 'requirement', statement: '', clauses: [{ facts: [x], check: (x) => (x === 33 ? 'it is' : undefined) }] },
      { name: 'comes-to-20', kind: 'requirement', statement: '', eventually: { facts: [x], holds: (x) => ${holds}, isDue: () => true } },
    ] };`;

async function checked(parts: Parameters<typeof counting>[0]) {
  const file = temporaryFile('memo.mjs', counting(parts));
  writeFileSync(join(dirname(file), 'cache.mjs'), cache);
  return await spawnSynod(['check', file]);
}

test('a cache with a correct key is accepted as pure', async () => {
  expect(await checked({ view: 'cached(state.x, () => state.x)' })).toMatchObject({ status: 0, stderr: '' });
});

test.each([
  ['a view', { view: 'cached(state.x % 10, () => state.x)' }, 'the view of the fact "x"'],
  ['a transition', { transition: 'cached(x % 7, () => x + 1)' }, 'a on {"type":"inc"}'],
  ['what happens eventually', { holds: 'cached(x >> 3, () => x === 20)' }, 'comes-to-20'],
])('a cache with colliding keys is refused: %s', async (_what, parts, place) => {
  const { status, stderr } = await checked(parts);
  expect(stderr).toContain(`: ${place}`);
  expect(stderr).toContain(
    'the result differs after the module is loaded again; the function must be pure and must not depend on earlier calls',
  );
  expect(status).toBe(2);
});

describe('a module that imports synod', () => {
  async function checkCounter(setUp: string, key: string) {
    const source = `import { protocol } from 'synod';
      ${setUp}
      const cached = (key, make) => known.get(key) ?? known.set(key, make()).get(key);
      const { actor, always, system } = protocol();
      const count = (self) => { if (self.x < 20) self.x = cached(${key}, () => self.x + 1); };
      const a = actor('a', { state: { x: 0 }, steps: { count } });
      export default system('memo', { actors: [a], properties: [always('small', [a], ({ x }) => x < 33)] });`;
    return await checkSource(source);
  }

  async function checkSource(source: string, ...options: string[]) {
    const file = temporaryFile('memo.mjs', source);
    linkPackage(dirname(file));
    return await spawnSynod(['check', file, ...options]);
  }

  test.each([
    ['its own variable', 'const known = new Map();'],
    ['the global object', 'const known = (globalThis.known ??= new Map());'],
    ['a function of synod', 'const known = (protocol.known ??= new Map());'],
    ['a variable, and changes the folder', "process.chdir('..'); const known = new Map();"],
    ['a built-in object', 'Math.known ??= new Map(); const { known } = Math;'],
  ])('is refused if it keeps a cache with colliding keys in %s', async (_, setUp) => {
    const { status, stderr } = await checkCounter(setUp, 'self.x % 7');
    expect([status, stderr]).toEqual([2, expect.stringContaining('after the module is loaded again')]);
  });

  test('holds with a correct cache', async () => {
    expect(await checkCounter('const known = new Map();', 'self.x')).toMatchObject({ status: 0, stderr: '' });
  });

  test('gets a warning if it cannot be loaded twice', async () => {
    const setUp =
      "import { mkdirSync } from 'node:fs'; mkdirSync(new URL('out', import.meta.url)); const known = new Map();";
    const { status, stdout } = await checkCounter(setUp, 'self.x');
    expect([status, stdout]).toEqual([
      3,
      expect.stringMatching(/warning: .*"known".* could not be tested .*EEXIST.*not-isolated/),
    ]);
  });

  test('is still tested for random numbers if that warning is accepted', async () => {
    const source = `import { mkdirSync } from 'node:fs';
      import { protocol } from 'synod';
      mkdirSync(new URL('out', import.meta.url));
      const { actor, always, system } = protocol();
      const a = actor('a', { state: { x: 0 }, steps: { go(self) { self.x = Math.random() < 1e-12 ? 2 : 1; } } });
      export default system('once', { actors: [a], properties: [always('small', [a], ({ x }) => x < 2)] });`;
    const { status, stdout } = await checkSource(source, '--accept-warning', 'not-isolated');
    expect([status, stdout]).toEqual([3, expect.stringContaining('[uses-randomness]')]);
  });

  const checkStep = (body: string) =>
    checkSource(`import { protocol } from 'synod';
      const { actor, always, system } = protocol();
      import { hrtime } from 'node:process';
      import { uptime } from 'node:os';
      import { getRandomValues, hash, randomBytes, randomFill, randomFillSync, randomInt, randomUUID, randomUUIDv7 } from 'node:crypto';
      const [started, { now }, startedPair] = [Date.now(), Date, hrtime()];
      const later = (task) => setTimeout(task, 1);
      const sleep = () => new Promise(later);
      const soon = setImmediate;
      const a = actor('a', { state: { x: 0 }, receive: { m() {} }, steps: { go(self, send) { self.x = 1; ${body} } } });
      export default system('host', { actors: [a], properties: [always('small', [a], ({ x }) => x < 2)] });`);

  test.each([
    ['if (now() - started > 60_000) self.x = 2;', 'reads the clock, and its result depends on that'],
    ['if (new Date().getFullYear() > 2100) self.x = 2;', 'reads the clock, and its result depends on that'],
    ['if (Math.random() < 1e-12) self.x = 2;', 'calls Math.random, and its result depends on that'],
    ['later(() => (self.x = 2));', 'changes a state after it has returned'],
    ["soon(() => send('a', { type: 'm' }));", 'calls send after it has returned'],
    ['process.nextTick(() => (self.x = 2));', 'changes a state after it has returned'],
    ['void (async () => { await sleep(); self.x = 2; })();', 'changes a state after it has returned'],
  ])('is refused for a handler that does %s', async (body, message) => {
    const { status, stderr } = await checkStep(body);
    expect([status, stderr]).toEqual([2, expect.stringContaining(message)]);
  });

  // `gather` caches the results of subsets. The search makes hundreds of calls, and the first ones are harmless.
  test.each([
    [2, 'Date.now() > 4e12', 'reads the clock'],
    [5, 'Date.now() > 4e12', 'reads the clock'],
    [5, 'Math.random() < 1e-12', 'calls Math.random'],
  ])('is refused for a handler that gathers %i messages and tests %s', async (count, condition, use) => {
    const { status, stderr } = await checkSource(`import { protocol } from 'synod';
      const { actor, always, system } = protocol();
      const voter = actor('voter', { state: { sent: 0 }, steps: {
        vote(self, send) { if (self.sent < ${count}) send('leader', { type: 'vote', id: ++self.sent }); } } });
      const leader = actor('leader', { state: { round: 0, isLate: false },
        steps: { retry(self) { if (self.round < 200) self.round += 1; } },
        gather: { vote: { from: [['voter']], handle(self, votes) {
          if (self.round === 100 && votes.length === ${count} && ${condition}) self.isLate = true;
        } } } });
      export default system('late', { actors: [voter, leader],
        properties: [always('never late', [leader], ({ isLate }) => !isLate)] });`);
    expect([status, stderr]).toEqual([2, expect.stringContaining(`${use}, and its result depends on that`)]);
  });

  const temporalClocks = [
    'Temporal.Now.instant().epochMilliseconds > 4e12',
    'Temporal.Now.plainDateISO().year > 2100',
  ];
  test.each([
    'process.hrtime.bigint() > 10n ** 18n',
    'hrtime(startedPair)[0] > 3600',
    'process.uptime() > 3600',
    "new Event('tick').timeStamp > 3.6e9",
    "new File([], 'a').lastModified > 4e12",
    'performance.nodeTiming.duration > 3.6e9',
    'uptime() > 1e9',
    'performance.now() > 3.6e6',
    'Date.parse(Date()) > 4e12',
    "new Intl.DateTimeFormat('en', { year: 'numeric' }).format() > 2100",
    ...('Temporal' in globalThis ? temporalClocks : []),
  ])('is refused for a handler that asks whether %s', async (condition) => {
    const { status, stderr } = await checkStep(`if (${condition}) self.x = 2;`);
    expect([status, stderr]).toEqual([2, expect.stringContaining('reads the clock, and its result depends')]);
  });

  test.each([
    ["if (randomUUIDv7() > '1') self.x = 2;", true],
    ['if (process.cpuUsage().user > 3.6e9) self.x = 2;', true],
    ["self.x = new Intl.DateTimeFormat('en', { day: 'numeric', timeZone: 'UTC' }).format(0).length;", false],
  ])('is told whether a handler reads a clock: %s', async (body, readsClock) => {
    const { status, stdout } = await checkStep(body);
    expect([status, stdout.includes('[reads-clock]')]).toEqual([readsClock ? 3 : 0, readsClock]);
  });

  test.each([
    ['randomInt(2 ** 47) === 0', true],
    ["randomUUID() === ''", true],
    ["crypto.randomUUID() === ''", true],
    ['randomBytes(8).every((byte) => byte === 0)', true],
    ['randomFillSync(new Uint8Array(8)).every((byte) => byte === 0)', true],
    ['getRandomValues(new Uint8Array(8)).every((byte) => byte === 0)', true],
    ['crypto.getRandomValues(new Uint8Array(8)).every((byte) => byte === 0)', true],
    ['randomFill(new Uint8Array(8), () => {})', true],
    ["hash('sha256', 'a') === ''", false],
  ])('is told whether a handler takes random values: %s', async (condition, isRandom) => {
    const { status, stdout } = await checkStep(`if (${condition}) self.x = 2;`);
    expect([status, stdout.includes('[uses-randomness]')]).toEqual([isRandom ? 3 : 0, isRandom]);
  });

  test('gets only a warning if a handler logs the time, now or later', async () => {
    const { status, stdout } = await checkStep('const time = Date.now(); later(() => console.error(time));');
    expect([status, stdout]).toEqual([3, expect.stringContaining('[reads-clock]')]);
  });

  const CACHES_LIMIT = `import { design, protocol } from 'synod';
      const { actor, always, system } = protocol();
      let cachedLimit;
      export default design({ parameters: { limit: 5 }, variants: { low: { parameters: { limit: 1 } } },
        system(parameters) {
          const limit = (cachedLimit ??= parameters.limit);
          const a = actor('a', { state: { x: 0 }, steps: { count(self) { if (self.x < 3) self.x++; } } });
          return system('memo', { actors: [a], properties: [always('small', [a], ({ x }) => x <= limit)] });
        } });`;

  test.each([
    ['--param', 'limit=1'],
    ['--mutant', 'low'],
  ])('is refused if a cache hides %s from the system', async (...options) => {
    const { status, stderr } = await checkSource(CACHES_LIMIT, ...options);
    expect([status, stderr]).toEqual([2, expect.stringContaining('after the module is loaded again')]);
  });

  test('is refused for such a cache if it imports another copy of synod than the command', async () => {
    const file = temporaryFile('memo.mjs', CACHES_LIMIT);
    cpSync(built, join(dirname(file), 'node_modules/synod'), { recursive: true });
    const { status, stderr } = await spawnSynod(['check', file, '--param', 'limit=1']);
    expect([status, stderr]).toEqual([2, expect.stringContaining('after the module is loaded again')]);
  });

  test('prints only once while it is loaded', async () => {
    const { stdout } = await checkCounter("const known = new Map(); console.log('loading');", 'self.x');
    expect(stdout.match(/loading/g)).toHaveLength(1);
  });
});

test('the fresh realm builds a design with the same variant and parameters', async () => {
  const source = `import { cached } from './cache.mjs';
    const build = ({ step, keys }) => ({ name: 'memo', covers: [],
      actors: [{ name: 'a', role: 'a', initial: { x: 0 }, internal: ({ x }) => (x < 20 ? [{ type: 'inc' }] : []),
        transition: ({ x }) => ({ rule: 'inc', state: { x: cached(x % keys, () => x + step) }, send: [] }) }],
      properties: [{ name: 'any', kind: 'requirement', statement: '', step: () => undefined }] });
    const parameters = { step: 1, keys: 100 };
    export default { ...build(parameters), parameters, variants: { fast: { parameters: { step: 2 } } }, with: build };`;
  const file = temporaryFile('memo.mjs', source);
  writeFileSync(join(dirname(file), 'cache.mjs'), cache);
  for (const options of [
    ['--mutant', 'fast'],
    ['--param', 'step=3'],
  ])
    expect(await spawnSynod(['check', file, ...options])).toMatchObject({ status: 0, stderr: '' });
  const { stderr } = await spawnSynod(['check', file, '--param', 'keys=7']);
  expect(stderr).toContain('the result differs after the module is loaded again');
});

test('the command ends after refusing a module that has left a timer running', async () => {
  const file = temporaryFile('timer.mjs', 'setInterval(() => {}, 100); export default {};');
  expect((await spawnSynod(['check', file])).status).toBe(2);
});

test('a syntax error in a module is reported with its line', async () => {
  const { status, stderr } = await spawnSynod(['check', temporaryFile('brace.mjs', '// one\n// two\n}\n')]);
  expect([status, stderr]).toEqual([
    2,
    expect.stringContaining('brace.mjs: line 3: cannot be loaded: Unexpected token'),
  ]);
});

test.each([
  [['--input-type=module', '-e']],
  [['--input-type', 'module', '--eval']],
  [['--inspect=127.0.0.1:0', '--input-type=module', '-e']],
])('the second process starts although the first has the flags %j', async (flags) => {
  const file = temporaryFile(
    'design.mjs',
    `import { protocol } from 'synod';
    const { actor, always, system } = protocol();
    const a = actor('a', { state: { n: 0 }, steps: { go(self) { self.n = globalThis.one; } } });
    export default system('one', { actors: [a], properties: [always('small', [a], ({ n }) => n < 2)] });`,
  );
  const cwd = dirname(file);
  linkPackage(cwd);
  // The design needs this module in both processes, as another design needs its loader.
  writeFileSync(join(cwd, 'one.mjs'), 'globalThis.one = 1;');
  const code = `import { assertHolds } from 'synod';
    import design from './design.mjs';
    await assertHolds(design, { strict: true });`;
  const ended = await start([process.execPath, '--import', './one.mjs', ...flags, code], { cwd }).ended;
  expect(ended.status, ended.stderr).toBe(0);
});
