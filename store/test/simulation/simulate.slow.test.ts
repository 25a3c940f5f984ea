/** More seeds than the fast test has, and the mutants of the node. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { budget, everyNth } from '../../../test/budget.ts';
import { root, synod } from '../../../test/cli/run.ts';
import { runtimeMutants } from '../../src/simulation/mutants.ts';
import { generatePlan } from '../../src/simulation/plan.ts';
import { shrinkPlan } from '../../src/simulation/shrink.ts';
import { simulatePlan } from '../../src/simulation/simulate.ts';
import { catchingSeed, cleanSeeds } from './seeds.ts';

const COMMAND = /CI runs `synod (simulate .*?)`/.exec(
  readFileSync(join(root, 'docs/verified.md'), 'utf8'),
)![1]!;

test(`synod ${COMMAND}, the command of the manual, finds no violation`, async () => {
  const { status, stdout } = await synod(
    ...COMMAND.split(' '),
    ...budget({ ci: [], night: ['--seeds', '100'] }),
  );
  expect(status, stdout).toBe(0);
});

// The history of seed 183 has 41 operations with an unknown outcome.
test.each([183, 313])(
  'the history of seed %i, which was once too long to check, is checked',
  async (seed) => {
    expect((await cleanSeeds([seed])).wrong).toEqual([]);
  },
);

describe('the simulation catches the mutant', () => {
  test.each(everyNth(runtimeMutants, 4))('$name', async (mutant) => {
    expect(await catchingSeed(mutant)).not.toBeNull();
  });
});

test('a failing plan is shrunk to a smaller one that fails in the same way', async () => {
  const mutant = runtimeMutants.find(({ name }) => name === 'forget-sessions')!;
  const seed = (await catchingSeed(mutant))!;
  const plan = generatePlan(seed, { operations: 100 });
  const { what } = (await simulatePlan(plan, mutant)).failure!;
  const same = async (smaller: typeof plan) => (await simulatePlan(smaller, mutant)).failure?.what === what;
  const shrunk = await shrinkPlan(plan, same, 25);
  const sizeOf = ({ requests, faults }: typeof plan) => requests.length + faults.length;
  expect(sizeOf(shrunk.plan)).toBeLessThan(sizeOf(plan));
  expect(await same(shrunk.plan)).toBe(true);
  expect((await simulatePlan(shrunk.plan)).failure).toBeNull();
});
