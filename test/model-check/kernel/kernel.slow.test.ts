import * as fc from 'fast-check';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { check } from '../../../model-check/check.ts';
import { NoRoomError } from '../../../model-check/kernel/space.ts';
import { KernelTables } from '../../../model-check/kernel/tables.ts';
import { Tally } from '../../../model-check/properties/tally.ts';
import { BreadthFirstSearch } from '../../../model-check/search/breadth-first-search.ts';
import { createRecordedSearch } from '../../../model-check/search/checkpoint.ts';
import type { Envelope, System } from '../../../model-check/system/system.ts';
import { DEFAULT_TUNING, type Tuning } from '../../../model-check/tables/tuning.ts';
import { PaxosConfiguration, paxos } from '../../../spec/index.ts';
import type { AnySystem } from '../../../src/systems/registry.ts';
import { budget } from '../../budget.ts';
import { byEngine, byOracleWithin, withSymmetry } from '../compare.ts';
import { alike, counters, expected, expectedAlike, reversed } from '../counters.ts';
import { build, most, Spec } from '../random-system.ts';
import { compareApart, countsApart } from '../receive-only/receive-only-system.ts';
import { exploreOrbits } from '../symmetry/orbits.ts';
import { buildSymmetric, SymmetricSpec } from '../symmetry/symmetric-system.ts';
import {
  again,
  everything,
  familiar,
  kernelWork,
  lamport,
  little,
  noKernel,
  withStripes,
} from './kernels.ts';

/** A system explored to the end, with or without the kernel, in slices of `slice` states. */
function explored<S, M extends Envelope, E>(
  system: System<S, M, E>,
  tuning: Partial<Tuning>,
  { slice = 1000, states = Infinity, symmetric = false } = {},
) {
  const search = createRecordedSearch(system, { symmetry: symmetric, tuning });
  while (!search.done && search.size < states) search.run(slice);
  return search;
}

describe('the kernel', () => {
  test('agrees with the reference checker on random systems', async () => {
    const tuning = { ...little, maxBlockStates: 3 };
    const work = kernelWork();
    let compared = 0;
    await fc.assert(
      fc.property(Spec, async (spec) => {
        const system = build(spec);
        const expected = byOracleWithin(system, most(spec, 120));
        if (!expected) return;
        expect(await byEngine(system, tuning)).toEqual(expected);
        const known = again(new BreadthFirstSearch(system, { tuning }));
        expect(known).toEqual(again(new BreadthFirstSearch(system, { tuning: noKernel })));
        expect(known).toMatchObject({ size: expected.distinctStates, transitions: expected.transitions });
        compared += expected.distinctStates;
      }),
      { seed: 1998, numRuns: budget({ ci: 12, night: 100 }) },
    );
    expect(work.states).toBeGreaterThan(0.7 * compared);
  });

  test('agrees with the reference canonicalizer on random systems with symmetries', async () => {
    const tuning = { ...little, maxBlockStates: 3 };
    const work = kernelWork();
    let compared = 0;
    await fc.assert(
      fc.property(SymmetricSpec, async (spec) => {
        const system = buildSymmetric({ ...spec, reachable: [] });
        const reference = exploreOrbits(system, system.symmetry?.permutations ?? [], 150);
        if (!reference) return;
        const { largest: _, ...expected } = reference;
        expect(await withSymmetry(system, tuning)).toEqual(expected);
        const known = again(new BreadthFirstSearch(system, { symmetry: true, tuning }));
        expect(known).toEqual(again(new BreadthFirstSearch(system, { symmetry: true, tuning: noKernel })));
        expect(known).toMatchObject({ size: reference.orbits, represented: reference.states });
        compared += reference.orbits;
      }),
      { seed: 1998, numRuns: budget({ ci: 15, night: 100 }) },
    );
    expect(compared).toBeGreaterThan(50);
    expect(work.states).toBeGreaterThan(0.7 * compared);
  });

  test('agrees with the reference checker when receive-only actors are derived', async () => {
    const work = kernelWork();
    const { explored } = await compareApart(budget({ ci: 14, night: 100 }), 150, little);
    expect(work.states).toBeGreaterThan(0.1 * explored);
  });

  test('gives different counts if the tally of derived states is disabled', async () => {
    const system = paxos(PaxosConfiguration.parse({ acceptors: 2, learners: 1 }));
    const { counts } = await countsApart(system, little);
    expect(counts.distinctStates).toBe((await check(system)).distinctStates);
    const count = vi.spyOn(Tally.prototype, 'add');
    count.mockImplementation(() => {});
    expect((await countsApart(system, little)).counts).not.toEqual(counts);
    count.mockRestore();
  });

  test.each<[string, boolean, AnySystem]>([
    ...familiar,
    ['paxos with five acceptors and symmetry', true, paxos(PaxosConfiguration.parse({ acceptors: 5 }))],
    ['paxos with symmetry', true, paxos(PaxosConfiguration.parse({ learners: 1 }))],
    [
      'paxos with quorums that leave one symmetry',
      true,
      paxos(
        PaxosConfiguration.parse({ quorums: { phase1: [['a1', 'a2']], phase2: [['a1'], ['a2', 'a3']] } }),
      ),
    ],
  ])('%s: gives exactly the same results as a search without the kernel', (_name, symmetric, system) => {
    const tuning = { ...little, checkCacheEntries: DEFAULT_TUNING.checkCacheEntries };
    const work = kernelWork();
    for (const slice of budget({ ci: [97], night: [97, 5000] })) {
      const before = work.states;
      const without = everything(explored(system, noKernel, { slice, symmetric }));
      expect(work.states).toBe(before);
      expect(everything(explored(system, tuning, { slice, symmetric }))).toEqual(without);
      expect(work.states).toBeGreaterThan(before + without.size / 2);
    }
  });

  test('starts in mid-search and hands back to TypeScript when its memory runs out', () => {
    withStripes(6 * 2 ** 10);
    const work = kernelWork();
    const system = lamport(3);
    const whole = 70_000;
    const without = everything(explored(system, noKernel, { states: whole }));
    const search = explored(
      system,
      { ...little, minKernelStates: 5000, maxBlockSuccessors: 64 },
      { states: whole },
    );
    expect(everything(search)).toEqual(without);
    expect(search.paths.counts[0]?.reason).toMatch(/visited states have outgrown/);
    expect(work.states).toBeGreaterThan(1000);
    expect(work.states).toBeLessThan(whole / 2);
  });

  test.each([
    { limits: [600, 20], inert: 50 },
    { limits: [600, 20], inert: 30 },
    { limits: [25, 25, 25], inert: 45 },
  ])('$limits counters and $inert inert actors: continues when states gain bits', ({ limits, inert }) => {
    const work = kernelWork();
    const { states, transitions, depth } = explored(counters(limits, inert), little);
    expect({ distinctStates: states.size, transitions, diameter: depth }).toEqual(expected(limits));
    expect(work.states).toBeGreaterThan(2000);
  });

  test('handles more than 64 step sources', () => {
    const work = kernelWork();
    const { states, transitions, depth } = explored(reversed(counters([9, 9, 9], 63)), little);
    expect({ distinctStates: states.size, transitions, diameter: depth }).toEqual(expected([9, 9, 9]));
    expect(work.states).toBeGreaterThan(500);
  });

  test.each([
    { count: 2, limit: 60, inert: 55 },
    { count: 3, limit: 40, inert: 50 },
    { count: 4, limit: 20, inert: 40 },
  ])(
    '$count symmetric counters: counts the orbits correctly when fields must be widened',
    ({ count, limit, inert }) => {
      const work = kernelWork();
      const system = alike(count, limit, inert);
      const { size, represented } = explored(system, little, { symmetric: true });
      expect({ size, represented }).toEqual(expectedAlike(count, limit));
      expect(work.states).toBeGreaterThan(size / 2);
    },
  );

  const refusing = class {
    constructor() {
      throw new Error('refused by a content security policy');
    }
  };
  const platform = (globalThis as { WebAssembly?: Record<'Memory' | 'Instance' | 'Module', unknown> })
    .WebAssembly;

  test.each([
    ['there is no WebAssembly', undefined],
    ['no memory may be shared', { Memory: refusing, Instance: platform?.Instance, Module: platform?.Module }],
    [
      'compiling is not allowed',
      { Memory: platform?.Memory, Instance: platform?.Instance, Module: refusing },
    ],
  ])('is not used if %s', (_name, platform) => {
    const work = kernelWork();
    const without = everything(explored(lamport(2), noKernel));
    vi.stubGlobal('WebAssembly', platform);
    expect(everything(explored(lamport(2), little))).toEqual(without);
    vi.unstubAllGlobals();
    expect(work.states).toBe(0);
  });

  test.each(familiar)(
    '%s: hands back to TypeScript in mid-search when the tables run out of memory',
    (_name, symmetric, system) => {
      const { update } = KernelTables.prototype;
      const full = vi.spyOn(KernelTables.prototype, 'update').mockImplementation(function (
        this: KernelTables,
        states,
      ) {
        if (work.states > 100) throw new NoRoomError();
        update.call(this, states);
      });
      onTestFinished(() => full.mockRestore());
      const work = kernelWork();
      const without = everything(explored(system, noKernel, { symmetric }));
      expect(everything(explored(system, little, { symmetric }))).toEqual(without);
      expect(work.states).toBeGreaterThan(0);
      expect(work.states).toBeLessThan(without.size / 2);
    },
  );

  test('is not used if the tables do not fit in its memory', () => {
    const work = kernelWork();
    const without = everything(explored(lamport(2), noKernel));
    expect(everything(explored(lamport(2), { ...little, maxKernelBytes: 2 ** 20 }))).toEqual(without);
    expect(work.states).toBe(0);
  });
});
