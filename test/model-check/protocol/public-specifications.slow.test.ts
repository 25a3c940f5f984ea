/** Checks the rewrites of public specifications against their published numbers of states and expected verdicts. */
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { check, type Design, unreached } from '../../../model-check/index.ts';
import { listWarnings } from '../../../model-check/internal.ts';
import type { Permutation } from '../../../model-check/system/system.ts';
import { withoutSlow } from '../../budget.ts';

const folder = new URL('../../../examples/protocols/public/', import.meta.url);

interface Specification {
  readonly file: string;
  /** The number of states of the default. examples/protocols/README.md names the sources. */
  readonly states: number;
  /** The known numbers of states of variants. */
  readonly variantStates?: Readonly<Record<string, number>>;
  /** Selects the variants that only the long suite checks. */
  readonly slowVariants?: RegExp;
}

const SPECIFICATIONS: readonly Specification[] = [
  {
    file: 'blocking-queue.ts',
    states: 1_600,
    variantStates: { deadlock: 10_524, 'deadlock-ignored': 10_524 },
    slowVariants: /ignored|unfair|weak-producer-wake-ups/,
  },
  { file: 'dining-philosophers.ts', states: 67 },
  { file: 'ping-pong-messages.ts', states: 12 },
  { file: 'ping-pong.ts', states: 11, variantStates: { duplicating: 11, lossy: 4_094, 'beyond-max': 11 } },
  { file: 'readers-writers.ts', states: 21_527, slowVariants: /^unfair/ },
  { file: 'simple-allocator.ts', states: 400 },
  { file: 'simplified-fast-paxos.ts', states: 3_043_684 },
  { file: 'token-ring.ts', states: 46_656, slowVariants: /^unfair$/ },
];

const loaded = await Promise.all(
  SPECIFICATIONS.map(async (specification) => {
    const module = (await import(new URL(specification.file, folder).href)) as { readonly default: Design };
    return { ...specification, design: module.default };
  }),
);

test('every specification in the folder is checked', () => {
  const files = readdirSync(folder).filter((name) => name.endsWith('.ts'));
  expect(files.sort()).toEqual(SPECIFICATIONS.map(({ file }) => file));
});

describe('simplified Fast Paxos', () => {
  const system = loaded.find(({ file }) => file === 'simplified-fast-paxos.ts')!.design.with({});

  test('has the published number of states, up to a renaming of replicas and values', async () => {
    const { permutations, rename } = system.symmetry!;
    const ofValues: Permutation[] = [
      { x: 'y', y: 'x' },
      { y: 'z', z: 'y' },
    ];
    const symmetry = { permutations: [...permutations, ...ofValues], rename };
    expect(await check({ ...system, symmetry }, { symmetry: true })).toMatchObject({
      verdict: 'holds',
      distinctStates: 25_617,
      symmetry: { order: 144, represented: 3_043_684 },
    });
  });

  test('has a table for each gathered type, so that nearly all states are expanded in the kernel', async () => {
    const { paths } = await check(system, { maxStates: 500_000, paths: true });
    expect(paths?.find(({ path }) => path === 'kernel')?.states).toBeGreaterThan(200_000);
  });
});

describe.each(loaded)('$file', ({ file, states, variantStates = {}, slowVariants, design }) => {
  const variants = Object.entries(design.variants).map(([name, variant]) => ({ name, ...variant }));

  test('the default holds, with the expected number of states', async () => {
    const report = await check(design);
    expect(report).toMatchObject({ verdict: 'holds', distinctStates: states });
    expect(unreached(report)).toEqual([]);
    expect(listWarnings(report)).toEqual([]);
  });

  test.each(withoutSlow(variants, ({ name }) => slowVariants?.test(name) === true))(
    'the variant $name gets its expected verdict',
    async ({ name, parameters, violates }) => {
      const report = await check(design.with(parameters));
      expect(report.verdict).toBe(violates ? 'violated' : 'holds');
      if (violates)
        expect(report.properties).toContainEqual(
          expect.objectContaining({ name: violates, verdict: 'violated' }),
        );
      if (name in variantStates) expect(report.distinctStates).toBe(variantStates[name]);
    },
  );

  test('the README has the number of states and the verdict of each variant', () => {
    const lines = readFileSync(new URL('../README.md', folder), 'utf8').split('\n');
    const cells =
      lines.find((line) => line.startsWith('|') && line.includes(`](public/${file})`))?.split(' | ') ?? [];
    expect(cells[2]).toBe(states.toLocaleString('en-US'));
    const [violated = '', holding = ''] = cells[4]?.split('Holds:') ?? [];
    for (const { name, violates } of variants) expect(violates ? violated : holding).toContain(`\`${name}\``);
  });
});
