/** Random walks through the gallery of broken variants. */
import { expect, test } from 'vitest';
import { simulate } from '../../../model-check/walks/simulate.ts';
import { demonstration, type Mutant, mutants } from '../../../spec/mutants/index.ts';
import { budget } from '../../budget.ts';
import { flaw } from '../shortest.ts';

/** Whether walks from seed 1 catch a mutant: a requirement is violated, and the walk that is shown says so. */
async function caught(mutant: Mutant, walks: number): Promise<boolean> {
  const system = demonstration(mutant);
  const { properties, counterexample } = await simulate(system, { walks });
  if (counterexample) expect(flaw(system, counterexample)).toBeUndefined();
  return properties.some(({ kind, first }) => kind === 'requirement' && first);
}

const few = { walks: 300, caughtCount: 17 };
const many = { walks: 3_000, caughtCount: 22 };

test.each(budget({ ci: [few], night: [few, many] }))(
  '$walks walks catch $caughtCount unsafe variants, and none that is harmless',
  async ({ walks, caughtCount }) => {
    const found: Mutant[] = [];
    for (const mutant of mutants) if (await caught(mutant, walks)) found.push(mutant);
    expect(found.filter(({ harmless }) => harmless)).toEqual([]);
    expect(found).toHaveLength(caughtCount);
  },
);
