/** A warning that the design itself refutes is not given, and a false alarm can be accepted for one subject. */
import { describe, expect, test, vi } from 'vitest';
import { assertVariants, check, design, protocol } from '../../src/index.ts';
import { formatWarnings } from '../../src/report/caveats.ts';
import type { Any } from '../model-check/untyped.ts';

const listEntries = ({ namedWarnings = [] }: Any) =>
  namedWarnings.map(({ name, subject }: Any) => `${name}:${subject}`);

/** Random changes never make `rare` false, because only the bug knows the number. */
function createOrder({ refunds = false, hasBug = false, hasTypo = false }) {
  const { actor, always, system } = protocol<never>();
  const order = actor('order', {
    state: { paid: 0 } as Any,
    steps: {
      pay(self) {
        if (self.paid === 0 && !self.refundedAt) self.paid = hasBug ? 4711 : 5;
      },
      refund(self) {
        if (refunds && self.paid > 0) Object.assign(self, { paid: 0, refundedAt: 1 });
      },
    },
  });
  const properties = [always("it's rare", [order], ({ paid }) => paid !== 4711)];
  if (hasTypo) properties.push(always('typo', [order], ({ paid }) => Number.isNaN(paid) === false));
  return system('order', { actors: [order], properties });
}

describe('with variants', () => {
  const refunds = { parameters: { refunds: true } };
  const bug = { parameters: { hasBug: true }, violates: "it's rare" };
  const checkVariants = (variants: Any, hasTypo = false) =>
    assertVariants(
      design({ parameters: { refunds: false, hasBug: false, hasTypo }, variants, system: createOrder }),
    );

  test('a property, a rule and a field get no warning if one variant uses them', async () => {
    await expect(checkVariants({ refunds, bug })).resolves.toBeUndefined();
  });

  test.each([
    ['never-false', { refunds }],
    ['unfired-rule', { bug }],
    ['unknown-field', { bug }],
  ])('the warning %s stays without that variant', async (name, variants) => {
    await expect(checkVariants(variants)).rejects.toThrow(`[${name}]`);
  });

  test.each([
    ['broken', true],
    ['brokn', false],
  ])('a comparison with "%s" passes only if a variant has that string', async (text, passes) => {
    const build = ({ failure }: { failure: string }) => {
      const { actor, always, system } = protocol<never>();
      const job = actor('job', { state: { phase: 'new' }, steps: { end: (self) => (self.phase = failure) } });
      const isFine =
        text === 'broken'
          ? ({ phase }: Any) => phase !== 'broken'
          : ({ phase }: Any) => phase !== 'brokn' && phase.length < 6;
      return system('job', { actors: [job], properties: [always('fine', [job], isFine)] });
    };
    const variants = { bug: { parameters: { failure: 'broken' }, violates: 'fine' } };
    const error = await assertVariants(
      design({ parameters: { failure: 'done' }, variants, system: build }),
    ).catch(String);
    expect(error).toEqual(passes ? undefined : expect.stringContaining('[unknown-value]'));
  });

  test('a refuted warning does not hide that another property is never false', async () => {
    await expect(checkVariants({ refunds, bug }, /* hasTypo */ true)).rejects.toThrow(
      /\(default\): warning: the function of "typo" is never false/,
    );
  });
});

test('a warning that is accepted for one subject stays for the others', async () => {
  const checkOrder = (hasTypo: boolean) =>
    check(createOrder({ refunds: true, hasTypo }), { acceptedWarnings: ["never-false:it's rare"] });
  expect(await checkOrder(false)).toMatchObject({ verdict: 'holds' });
  expect(listEntries(await checkOrder(true))).toEqual(['never-false:typo']);
});

test('the hint accepts only the subject, in a form that can be pasted', async () => {
  expect(formatWarnings(await check(createOrder({ refunds: true }))).at(-1)).toBe(
    String.raw`for a false alarm, add --accept-warning 'never-false:it'\''s rare', or acceptedWarnings: ['never-false:it\'s rare'] in code`,
  );
});

test.each([
  ['a guard after the choice', [true], []],
  ['a failure that does nothing', [true, false], ['forced-choice:run']],
])('a fair step with %s', async (_, outcomes, entries) => {
  const { actor, choose, eventually, system } = protocol<never>();
  const world = actor('world', {
    state: { a: 'ready', b: 'ready' },
    steps: {
      run(self) {
        const job = choose(['a', 'b'] as const);
        if (choose(outcomes) && self[job] === 'ready') self[job] = 'done';
      },
    },
  });
  const properties = [eventually('done', [world], ({ a, b }) => a === 'done' && b === 'done')];
  const report = await check(system('jobs', { actors: [world], fairness: { weak: ['run'] }, properties }));
  expect(listEntries(report)).toEqual(entries);
});

type Job = { id: number; isDone: boolean };

test.each([
  ['records', (jobs: Job[]) => jobs, []],
  ['entries', (jobs: Job[]) => Object.entries(jobs), []],
  [
    'outcomes that equal a record',
    (jobs: Job[]) => [jobs.find(({ isDone }) => !isDone) ?? jobs[0]!, { id: 0, isDone: true }],
    ['forced-choice:run'],
  ],
  ['records and a failure', (jobs: Job[]) => [...jobs, { id: -1, isDone: true }], ['forced-choice:run']],
])('a fair step with a guard after a choice among %s', async (_, listOptions, entries) => {
  const { actor, choose, eventually, system } = protocol<never>();
  const world = actor('world', {
    state: { jobs: [0, 1].map((id) => ({ id, isDone: false })) },
    steps: {
      run(self) {
        const { id, isDone } = [choose<unknown>(listOptions(self.jobs))].flat().at(-1) as Job;
        if (!isDone) self.jobs[id]!.isDone = true;
      },
    },
  });
  const properties = [eventually('done', [world], ({ jobs }) => jobs.every(({ isDone }) => isDone))];
  const report = await check(system('jobs', { actors: [world], fairness: { weak: ['run'] }, properties }));
  expect(listEntries(report)).toEqual(entries);
});

test('a fair step whose failure writes the same value again gets a warning', async () => {
  const { actor, choose, eventually, system } = protocol<never>();
  const client = actor('client', {
    state: { status: 'new' },
    steps: {
      upload(self) {
        if (self.status !== 'done') self.status = choose(['done', 'failed']);
      },
    },
  });
  const properties = [eventually('uploaded', [client], ({ status }) => status === 'done')];
  const report = await check(
    system('upload', { actors: [client], fairness: { weak: ['upload'] }, properties }),
  );
  expect(listEntries(report)).toEqual(['forced-choice:upload']);
});

test('a fair step that finds its chosen element by identity gets no warning', async () => {
  const { actor, choose, eventually, system } = protocol<never>();
  const queue = actor('queue', {
    state: { jobs: [{ id: 1 }, { id: 2 }] },
    steps: {
      take(self) {
        const job = choose(self.jobs);
        self.jobs = self.jobs.filter((other) => other !== job);
      },
    },
  });
  const properties = [eventually('empty', [queue], ({ jobs }) => jobs.length === 0)];
  const report = await check(system('jobs', { actors: [queue], fairness: { weak: ['take'] }, properties }));
  expect(listEntries(report)).toEqual([]);
});

test('a check passes under the fake timers of Vitest', async () => {
  vi.useFakeTimers();
  try {
    const report = await check(createOrder({ refunds: true }), { acceptedWarnings: ['never-false'] });
    expect(report.verdict).toBe('holds');
  } finally {
    vi.useRealTimers();
  }
});

describe('a correct predicate that loops in a state which no run reaches', () => {
  const reachesRoot = (parents: Any, node: string) => {
    while (node !== 'root') node = parents[node];
    return true;
  };

  test('passes if that state has random changes', async () => {
    const { actor, always, system } = protocol<never>();
    const tree = actor('tree', {
      state: { a: 'root', b: 'root' },
      steps: { hang: (self) => (self.b = 'a') },
    });
    const properties = [always('rooted', [tree], (parents) => reachesRoot(parents, 'b'))];
    expect(await check(system('tree', { actors: [tree], properties }))).toMatchObject({ verdict: 'holds' });
  });

  test('passes if that state combines the states of two actors', async () => {
    const { action, actor, always, system } = protocol<never>();
    const [a, b] = [actor('a', { state: { parent: 'root' } }), actor('b', { state: { parent: 'a' } })];
    const swap = action('swap', [a, b], (left, right) => {
      [left.parent, right.parent] = left.parent === 'root' ? ['b', 'root'] : ['root', 'a'];
    });
    const properties = [
      always('rooted', [a, b], (left, right) => reachesRoot({ a: left.parent, b: right.parent }, 'a')),
    ];
    const report = await check(system('pair', { actors: [a, b], actions: [swap], properties }));
    expect(report).toMatchObject({ verdict: 'holds' });
  });
});
