/** The table of spec/mutants/README.md: each mixture breaks in the listed number of steps. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { budget } from '../budget.ts';
import { report } from '../cli/run.ts';

const page = readFileSync(new URL('../../spec/mutants/README.md', import.meta.url), 'utf8');
const rows = [...page.matchAll(/\| (\d+) \| `(--mutant [^`]+)` \|/g)].map(([, length, args]) => ({
  length: Number(length),
  args: args as string,
}));

test('spec/mutants/README.md lists several mixtures', () => expect(rows.length).toBeGreaterThan(1));

test.each(budget({ ci: rows.slice(-1), night: rows }))(
  '$args breaks agreement in $length steps',
  async ({ length, args }) => {
    const { counterexample } = await report(...args.split(' '), '--property', 'agreement');
    expect(counterexample?.length).toBe(length);
  },
);
