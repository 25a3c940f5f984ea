/** Every mutant of the galleries gets the same verdict with all reductions as without. */
import { expect, test } from 'vitest';
import { check, type Report } from '../../../model-check/index.ts';
import { buildSystem, systems } from '../../../src/systems/registry.ts';
import { everyNth } from '../../budget.ts';

const rows = systems.flatMap(({ name: system, mutants }) =>
  mutants.map(({ name: mutant, smallest: configuration }) => ({ system, mutant, configuration })),
);

const summarize = ({ verdict, counterexample, properties }: Report) => ({
  verdict,
  shown: [counterexample?.property, counterexample?.length],
  violated: properties
    .filter(({ verdict }) => verdict === 'violated')
    .map(({ name, length }) => [name, length]),
});

test.each(everyNth(rows, 20))('$system with $mutant', async (recipe) => {
  const { system } = buildSystem({ ...recipe, demonstration: true }, String);
  expect(summarize(await check(system, { reduce: true }))).toEqual(summarize(await check(system)));
});
