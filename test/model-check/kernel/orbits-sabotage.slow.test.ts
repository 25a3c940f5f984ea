/** Plants faults in the kernel's symmetry reduction. The comparison must detect each fault. */

import * as fc from 'fast-check';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { Kernel } from '../../../model-check/kernel/kernel.ts';
import { Rounds } from '../../../model-check/kernel/rounds.ts';
import { BreadthFirstSearch } from '../../../model-check/search/breadth-first-search.ts';
import { Symmetry } from '../../../model-check/symmetry/symmetry.ts';
import type { Envelope } from '../../../model-check/system/system.ts';
import { DEFAULT_TUNING, type Tuning } from '../../../model-check/tables/tuning.ts';
import { compileKernel, readKernelSource } from '../../../scripts/assembly.ts';
import { everyNth } from '../../budget.ts';
import { buildSymmetric, SymmetricSpec, type SymmetricSystem } from '../symmetry/symmetric-system.ts';
import { again, everything, kernelWork, little, noKernel } from './kernels.ts';
import { differs, type Fault, planted } from './planted.ts';

/** Random systems with symmetries, and their orbits as found without the kernel. */
const symmetric = (await fc.sample(SymmetricSpec, { seed: 1998, numRuns: 120 })).flatMap((spec) => {
  const system = buildSymmetric({ ...spec, reachable: [] });
  const without = orbitsOf(system, noKernel);
  return without.size <= 300 ? [{ system, without }] : [];
});

/** Explores a system twice: with tables that are already complete, and while the tables fill. */
function orbitsOf(system: SymmetricSystem, tuning: Partial<Tuning>) {
  const known = again(new BreadthFirstSearch(system, { symmetry: true, tuning }), 300);
  const search = new BreadthFirstSearch(system, { symmetry: true, tuning });
  while (!search.done && search.size <= 300) search.run(1000);
  return { ...known, news: everything(search) };
}

/** Whether the kernel's results differ from those without the kernel for some system. */
function isSeenInOrbits(change: Partial<Tuning> = {}): boolean {
  // The systems are small, so use blocks of one state: each block can use the entries of the previous ones.
  const tuning = { ...little, maxBlockStates: 1, ...change };
  // Their groups are small too, so lower the limit above which the tables of candidates are used.
  return [DEFAULT_TUNING.maxScannedCandidates, 1].some((maxScannedCandidates) =>
    symmetric.some(({ system, without }) =>
      differs(without, () => orbitsOf(system, { ...tuning, maxScannedCandidates })),
    ),
  );
}

/** Faults in the symmetry reduction. */
const inOrbits: Record<string, Fault> = {
  'a part that has lost stays in the race': ['      tiedCount = 0;', ''],
  'only the first of the tied parts remains': ['index < tiedCount;', 'index < 1;'],
  'a candidate that has lost is still counted': ['winnerCount = 1;', 'winnerCount += 1;'],
  'the last field does not matter': [
    'firstField; field < renamedFieldCount;',
    'firstField; field < renamedFieldCount - 1;',
  ],
  'a value is looked for in another field': ['origins + end * symmetry', 'origins'],
  'an orbit has one state too few': ['groupOrder / winnerCount);', 'groupOrder / winnerCount - 1);'],
  'each state represents itself': ['if (image != 0 && image - 1 != value) replace', 'if (false) replace'],
  'any last candidate is taken for the identity': [
    ' && wordAt(records, set + 1) == 0) return 1;',
    ') return 1;',
  ],
  'a state with an unknown image loses its successors': [
    'if (!canonicalize(successor)) return MISSING;',
    'if (!canonicalize(successor)) return from;',
  ],
  'the size of an orbit is taken for a sleep set': [
    'groupOrder == 0 ? load<u32>(record + stateSize) : 0',
    'load<u32>(record + stateSize)',
  ],
  'a representative is checked instead of the state itself': ['groupOrder == 0 ? 0 : size + WORD', '0'],
};

describe('the comparison of orbits with and without the kernel', () => {
  test('finds no difference without a fault', async () => {
    const kernelCode = await compileKernel(readKernelSource());
    const work = kernelWork();
    expect(isSeenInOrbits({ kernelCode })).toBe(false);
    expect(work.states).toBeGreaterThan(1000);
  });

  test.each(everyNth(Object.entries(inOrbits), 12))('detects: %s', async (_name, fault) => {
    const kernelCode = await compileKernel(planted(...fault));
    expect(isSeenInOrbits({ kernelCode })).toBe(true);
  });

  test('detects images that are taken from the wrong symmetry', () => {
    const { known } = Symmetry.prototype;
    const spy = vi.spyOn(Symmetry.prototype, 'known').mockImplementation(function (
      this: Symmetry<unknown, Envelope, unknown>,
      _symmetry,
      actor,
      local,
    ) {
      return known.call(this, 0, actor, local);
    });
    onTestFinished(() => spy.mockRestore());
    expect(isSeenInOrbits()).toBe(true);
  });

  test('detects successors of a fallback expansion that are checked before the tables are complete', () => {
    const inside = Kernel.prototype as unknown as { syncTables(): boolean };
    const { syncTables } = inside;
    const { expand, add } = Rounds.prototype;
    let isBetween = false;
    onTestFinished(() => {
      Object.assign(inside, { syncTables });
      Object.assign(Rounds.prototype, { expand, add });
    });
    Rounds.prototype.expand = function (...given) {
      const successors = expand.apply(this, given);
      isBetween = successors !== null;
      return successors;
    };
    inside.syncTables = function () {
      return isBetween || syncTables.call(this);
    };
    Rounds.prototype.add = function () {
      isBetween = false;
      return add.call(this);
    };
    expect(isSeenInOrbits()).toBe(true);
  });
});
