/** Without any option, a test is not green by accident. */
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { design, inductive, simulate } from '../../model-check/index.ts';
import { logRoles } from '../../spec/index.ts';
import {
  assertFixed,
  assertHolds,
  check,
  learner,
  multiPaxos,
  mutants,
  mutated,
  PaxosConfiguration,
  paxos,
  paxosRoles,
  voting,
} from '../../src/index.ts';
import { linkPackage, root, start, temporaryFile, temporaryFolder } from '../cli/run.ts';
import { type Any, type AnyBehaviour, untypedProtocol } from '../model-check/untyped.ts';

async function runVitest(tests: string) {
  const project = temporaryFolder();
  linkPackage(project);
  symlinkSync(join(root, 'node_modules/vitest'), join(project, 'node_modules/vitest'), 'junction');
  writeFileSync(
    join(project, 'vitest.config.mjs'),
    "export default { cacheDir: '.cache', test: { testTimeout: 600000, server: { deps: { external: [/dist/] } } } };",
  );
  writeFileSync(
    join(project, 'await.test.mjs'),
    `import { assertHolds, assertRoles, acceptor, mutants, mutated, paxos, paxosRoles } from 'synod';
    import { beforeAll, describe, expect, test } from 'vitest';
    const broken = mutated({ acceptors: 1 }, mutants.find(({ name }) => name === 'own-value'));
    ${tests}`,
  );
  const vitest = join(root, 'node_modules/vitest/vitest.mjs');
  const report = join(project, 'report.json');
  const { status } = await start(
    [process.execPath, vitest, 'run', '--reporter=json', `--outputFile=${report}`],
    {
      cwd: project,
    },
  ).ended;
  const [{ assertionResults }] = JSON.parse(readFileSync(report, 'utf8')).testResults;
  return { status, tests: assertionResults.map(({ status }: Any) => status) };
}

test('Vitest fails a test that does not await a failing assertion, and only that test', async () => {
  const { tests } = await runVitest(`test('a wrong system', () => { assertHolds(broken); });
    test('a wrong role', () => { assertRoles('paxos', { acceptor: { ...acceptor, rules: {} } }, { quick: true }); });
    test('a right system', () => { assertHolds(paxos({ acceptors: 1 })); });
    test('an expected failure', () => expect(assertHolds(broken)).rejects.toThrow('violated'));`);
  expect(tests).toEqual(['failed', 'failed', 'passed', 'passed']);
});

test('Vitest fails a run whose test does not await the helper that awaits the assertion', async () => {
  const { status } = await runVitest(`const verify = async () => { await assertHolds(broken); };
    test('a wrong system', () => { verify(); });`);
  expect(status).toBe(1);
});

test.each([
  [1, "describe('a suite', () => { assertHolds(broken); test('a test', () => {}); });"],
  [1, "beforeAll(() => { assertHolds(broken); }); test('a test', () => {});"],
  [1, "test.concurrent('wrong', () => { assertHolds(broken); }); test.concurrent('other', () => {});"],
  [
    0,
    "beforeAll(() => assertHolds(paxos({ acceptors: 1 })).then(() => {})); test.concurrent('right', () => assertHolds(paxos({ acceptors: 1 })));",
  ],
])('Vitest exits with %i for %s', async (status, tests) => {
  expect((await runVitest(tests)).status).toBe(status);
});

test('a role that logs to the console of Vitest does not read the clock', async () => {
  const result = await runVitest(`const log = () => void console.log('step');
    const logging = { ...acceptor, rules: { log, ...acceptor.rules } };
    test('logs', () => assertHolds(paxos({ acceptors: 1 }, { ...paxosRoles, acceptor: logging })));`);
  expect(result).toEqual({ status: 0, tests: ['passed'] });
});

function counter(behaviour: Partial<AnyBehaviour>, options = {}) {
  const { actor, always, system } = untypedProtocol();
  const count = (self: Any) => {
    if (self.n < 2) self.n += 1;
  };
  const a = actor('a', { state: { n: 0 }, steps: { count }, ...behaviour });
  return system('counter', {
    actors: [a],
    properties: [always('small', [a], ({ n }: Any) => n <= 2)],
    ...options,
  });
}

describe('a design in the test file', () => {
  const later = Date.now() + 3_600_000;
  const temporalClocks: [string, () => boolean][] = [
    ['reads-clock', () => Temporal.Now.instant().epochMilliseconds < later],
    ['reads-clock', () => Temporal.Now.plainDateISO().year > 2000],
  ];
  test.each<[string, () => boolean]>([
    ['reads-clock', () => Date.now() < later],
    ['reads-clock', () => new Date().getFullYear() > 2000],
    ['reads-clock', () => performance.now() > 0],
    ['reads-clock', () => process.hrtime()[0] >= 0],
    ['reads-clock', () => process.hrtime.bigint() > 0n],
    ['reads-clock', () => process.uptime() > 0],
    ...('Temporal' in globalThis ? temporalClocks : []),
    ['uses-randomness', () => Math.random() > 1e-12],
    ['uses-randomness', () => !crypto.randomUUID().startsWith('00000000')],
    ['uses-randomness', () => crypto.getRandomValues(new Uint8Array(8)).some((byte) => byte > 0)],
  ])('gets the warning %s for %s', async (name, isEnabled) => {
    const globals = () => [
      Date,
      Date.now,
      Math.random,
      performance.now,
      globalThis.Temporal?.Now.instant,
      crypto.randomUUID,
      process.hrtime,
      process.hrtime.bigint,
    ];
    const before = globals();
    const count = (self: Any) => {
      if (self.n < 2 && isEnabled()) self.n += 1;
    };
    await expect(assertHolds(counter({ steps: { count } }))).rejects.toThrow(`[${name}]`);
    expect(await check(counter({ steps: { count } }))).toMatchObject({ verdict: 'incomplete' });
    expect(globals()).toEqual(before);
  });

  test('passes while the test has removed a function of crypto', async () => {
    vi.stubGlobal('crypto', { randomUUID: undefined });
    onTestFinished(() => void vi.unstubAllGlobals());
    expect((await assertHolds(counter({}))).verdict).toBe('holds');
  });

  test('passes if it only logs its duration', async () => {
    const log = vi.spyOn(console, 'log').mockReturnValue();
    onTestFinished(() => log.mockRestore());
    const count = (self: Any) => {
      console.time('count');
      if (self.n < 2) self.n += 1;
      console.timeLog('count');
      console.timeEnd('count');
    };
    expect((await assertHolds(counter({ steps: { count } }))).verdict).toBe('holds');
  });

  test('passes if it only computes with a given date', async () => {
    const count = (self: Any) => {
      if (self.n < 2 && new Date(0).getTime() === 0) self.n += 1;
    };
    expect((await assertHolds(counter({ steps: { count } }))).verdict).toBe('holds');
  });

  test.each([false, true])('is refused if it has hidden state, with reduce: %s', async (reduce) => {
    const { actor, always, system } = untypedProtocol();
    const seen = new Set();
    const client = actor('client', {
      state: { paid: 0 },
      steps: {
        pay(self, send) {
          if (self.paid < 1) send('bank', { type: 'charge', id: ++self.paid });
        },
      },
      receive: { receipt: (self: Any) => void Object.assign(self, { paid: 2 }) },
    });
    const bank = actor('bank', {
      state: { total: 0 },
      receive: {
        charge(self: Any, { id }: Any, send: Any) {
          if (!seen.has(id)) self.total += 10;
          seen.add(id);
          send('client', { type: 'receipt' });
        },
      },
    });
    const properties = [always('limit', [client, bank], (c: Any, b: Any) => b.total <= 5 * c.paid)];
    const payments = system('payments', { actors: [client, bank], properties });
    await expect(assertHolds(payments, { reduce })).rejects.toThrow(/must be pure|violated/);
  });
});

test('a constant invariant other than () => true gets a warning', async () => {
  const { actor, always, system } = untypedProtocol();
  const state = { n: 0 };
  const a = actor('a', { state, steps: { set: (self) => void Object.assign(self, { n: 1 }) } });
  const checkClaim = (holds: () => boolean) =>
    check(system('s', { actors: [a], properties: [always('zero', [a], holds)] }));
  expect((await checkClaim(() => state.n === 0)).namedWarnings).toMatchObject([
    { name: 'constant-property' },
  ]);
  for (const placeholder of [
    () => true,
    () => {
      return true;
    },
  ])
    expect((await checkClaim(placeholder)).verdict).toBe('holds');
});

describe('the reserved field isDown', () => {
  const options = { crashes: 1, restarts: 'sometimes' };
  const reset = (self: Any) => void Object.assign(self, { n: 0 });
  const goDown = (self: Any) => void Object.assign(self, { isDown: true });

  test.each<[string, Partial<AnyBehaviour>]>([
    ['the handler "goDown"', { steps: { goDown }, crash: reset }],
    ['the crash handler', { crash: goDown }],
    ['an initial state', { state: { n: 0, isDown: true }, crash: reset }],
  ])('cannot be set by %s', async (culprit, behaviour) => {
    await expect(async () => check(counter(behaviour, options))).rejects.toThrow(`${culprit} sets isDown`);
  });
});

test('a role that is misspelt or never runs is refused', async () => {
  expect(() => paxos({}, { ...paxosRoles, learners: learner } as Any)).toThrow('the role "learners"');
  expect(() => paxos({}, { ...paxosRoles, learner: { ...learner } })).toThrow('set learners');
  expect(() => multiPaxos({}, { ...logRoles, replica: { ...logRoles.replica } })).toThrow('set replicas');
  await assertHolds(paxos({ acceptors: 1, learners: 1 }, { ...paxosRoles, learner: { ...learner } }));
});

test.each([
  [{ faults: { budget: 1 } }, 'unknown field "faults"'],
  [{ crashes: { budget: 1, group: [['a1']] } }, 'group'],
])('a system with the unknown field in %o is refused', async (fields, message) => {
  const system: Any = { ...paxos({ acceptors: 1 }), ...fields };
  for (const run of [check, simulate, assertHolds]) await expect(run(system)).rejects.toThrow(message);
});

test('a misspelt list of properties is named before it is missed', async () => {
  const { properties, ...system }: Any = paxos({ acceptors: 1 });
  expect(() => inductive({ ...system, propertes: properties }, {}, [])).toThrow('unknown field "propertes"');
  await expect(assertHolds({ ...system, properties: [], invariants: properties })).rejects.toThrow(
    'unknown field "invariants"',
  );
});

test('assertFixed replays the run of a system, but refuses what a check refuses', async () => {
  const { actor, always, system } = untypedProtocol();
  const a = actor('a', { state: { n: 0 }, steps: { set: (self) => (self.n = 1) } });
  const broken = system('s', { actors: [a], properties: [always('zero', [a], ({ n }) => n === 0)] });
  const saved = temporaryFile('bug.json', await check(broken));
  await expect(assertFixed(saved, broken)).rejects.toThrow('zero is violated');
  await expect(assertFixed(saved, { ...broken, faults: 1 } as Any)).rejects.toThrow('unknown field "faults"');
  const instance = Object.assign(new (class Instance {})(), broken, { readings: [] });
  await expect(assertFixed(saved, instance)).rejects.toThrow('unknown field "readings"');
  const { clauses, ...property } = broken.properties[0]!;
  const misspelt = { ...broken, properties: [{ ...property, clause: clauses }] };
  await expect(assertFixed(saved, misspelt)).rejects.toThrow('did you mean "clauses"');
  const facts = [{ name: 'n', of: ['a'], view: ({ state }: Any) => state.count, combine: ([n]: Any) => n }];
  const refuseOne = (n: unknown) => (n === 1 ? 'it is 1' : undefined);
  const renamed = { ...broken, properties: [{ ...property, clauses: [{ facts, check: refuseOne }] }] };
  await expect(assertFixed(saved, renamed)).rejects.toThrow('not a JSON value: undefined');
});

test.each(Object.entries({ check, simulate }))(
  'assertFixed judges the properties after an exception in %s',
  async (_, run) => {
    const build = (next: number, isAsserted: boolean) => {
      const { actor, always, system } = untypedProtocol();
      const set = (self: Any) => {
        if (isAsserted) throw new Error('too far');
        self.n = next;
      };
      const a = actor('a', { state: { n: 0 }, steps: { set } });
      return system('s', { actors: [a], properties: [always('small', [a], ({ n }) => n < 2)] });
    };
    const saved = temporaryFile('bug.json', await run(build(2, true)));
    await expect(assertFixed(saved, build(2, true))).rejects.toThrow('no handler throws is violated');
    await expect(assertFixed(saved, build(2, false))).rejects.toThrow('small is violated');
    expect(await assertFixed(saved, build(1, false))).toMatchObject({ outcome: 'passed' });
  },
);

test('assertFixed replays a run whose check has not validated a later property', async () => {
  const { actor, always, eventually, system } = untypedProtocol();
  const a = actor('a', { state: { n: 0 }, steps: { set: (self) => (self.n = 1) } });
  const properties = [always('zero', [a], ({ n }) => n === 0), eventually('copied', [], () => true)];
  const broken = system('s', { actors: [a], fairness: { weak: ['set'] }, properties });
  const saved = temporaryFile('bug.json', await check(broken));
  await expect(assertFixed(saved, broken)).rejects.toThrow('zero is violated');
});

test('a failing assertion shows its run with the methods of an instance', async () => {
  const { actor, always, system } = untypedProtocol();
  const a = actor('a', { state: { n: 0 }, steps: { set: (self) => (self.n = 1) } });
  class Counter {
    #verb = 'counts';
    describe() {
      return this.#verb;
    }
  }
  const { describe: _, ...fields } = system('s', {
    actors: [a],
    properties: [always('zero', [a], ({ n }) => n === 0)],
  });
  await expect(assertHolds(Object.assign(new Counter(), fields))).rejects.toThrow('1  counts');
});

describe('the labels of a report', () => {
  const counters = design({
    parameters: { size: 1 },
    system: () => counter({}),
    variants: { large: { parameters: { size: 2 } } },
  });

  test.each<[string, Any, Any]>([
    ['configuration: crashes: 1: expected 0', paxos({}), { configuration: { crashes: 1 } }],
    ['configuration: crash: 1: expected a bound', paxos({}), { configuration: { crash: 1 } }],
    ['mutant: "own-value": expected null', paxos({}), { mutant: 'own-value' }],
    ['mutant: "large": expected null', counters, { mutant: 'large' }],
    ['configuration: size: 2: expected 1', counters, { configuration: { size: 2 } }],
  ])('are refused if the system lacks them: %s', async (message, system, labels) => {
    await expect(check(system, labels)).rejects.toThrow(message);
    await expect(simulate(system, labels)).rejects.toThrow(message);
  });

  test('are accepted if they match', async () => {
    const matching: [Any, Any][] = [
      [voting({ acceptors: 2 }), { configuration: { acceptors: 2 } }],
      [counters.with({ size: 2 }), { configuration: { size: 2 }, mutant: 'large' }],
      ...mutants.map((mutant): [Any, Any] => {
        const configuration = PaxosConfiguration.parse(mutant.smallest);
        return [mutated(configuration, mutant), { configuration, mutant: mutant.name }];
      }),
    ];
    for (const [system, labels] of matching)
      expect(await check(system, { ...labels, maxStates: 1 })).toMatchObject(labels);
  });
});

test('a selected property or a feature that goes unchecked makes the check incomplete', async () => {
  const unchecked = { verdict: 'incomplete', namedWarnings: [{ name: 'unchecked-property' }] };
  const properties = ['agreement', 'learned-is-chosen'];
  expect(await check(paxos({ acceptors: 1 }), { properties })).toMatchObject(unchecked);
  const skipped = paxos({ acceptors: 1, distinguishedProposer: true, learners: 0, ballots: 1 });
  expect(await check(skipped)).toMatchObject(unchecked);
  expect((await check(skipped, { acceptedWarnings: ['unchecked-property'] })).verdict).toBe('holds');
});

test('a window that no run uses up gets no warning', async () => {
  expect((await check(multiPaxos({ acceptors: 1, slots: 1, window: 1 }))).verdict).toBe('holds');
});
