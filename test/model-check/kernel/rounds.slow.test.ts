/** Several threads, each with a kernel, must find exactly what one thread finds. */

import * as fc from 'fast-check';
import { describe, expect, test, vi } from 'vitest';
import { check } from '../../../model-check/check.ts';
import { Blocks } from '../../../model-check/kernel/blocks.ts';
import type { ControlBlock } from '../../../model-check/kernel/control-block.ts';
import { RoundWorker } from '../../../model-check/kernel/round-worker.ts';
import { type KernelWorkers, Rounds } from '../../../model-check/kernel/rounds.ts';
import { TableAllocator } from '../../../model-check/kernel/space.ts';
import { BreadthFirstSearch } from '../../../model-check/search/breadth-first-search.ts';
import { ParallelSearch } from '../../../model-check/search/parallel-search.ts';
import type { StateQueue } from '../../../model-check/states/state-queue.ts';
import { Expansion } from '../../../model-check/steps/expansion.ts';
import type { Envelope, System } from '../../../model-check/system/system.ts';
import type { Tuning } from '../../../model-check/tables/tuning.ts';
import { PaxosConfiguration, paxos } from '../../../spec/index.ts';
import type { AnySystem } from '../../../src/systems/registry.ts';
import type { WorkerThreads } from '../../../src/workers/worker-pool.ts';
import { budget, everyNth } from '../../budget.ts';
import { checkTuned } from '../compare.ts';
import { alike, counters, expectedAlike } from '../counters.ts';
import { exploreOrbits } from '../symmetry/orbits.ts';
import { buildSymmetric, SymmetricSpec } from '../symmetry/symmetric-system.ts';
import {
  byPool,
  compareRandom,
  expectCounted,
  expectCounterexample,
  expectItsOwnWords,
  expectReport,
  isMiscounted,
  pools,
  readyPool,
  smallRandom,
} from '../worker-pools.ts';
import { again, everything, familiar, lamport, noKernel, roundWork, shared, withStripes } from './kernels.ts';

const started = pools(1, 2);

/** Explores a system to the end and returns all results of the search. */
function explored<S, M extends Envelope, E>(
  system: System<S, M, E>,
  pool: WorkerThreads | null,
  tuning: Partial<Tuning>,
  symmetric = false,
) {
  const search = pool
    ? new ParallelSearch(system, pool, { symmetry: symmetric, tuning })
    : new BreadthFirstSearch(system, { symmetry: symmetric, keepLevels: false, tuning });
  while (!search.done) search.run(1000);
  const all = everything(search);
  search.release();
  return all;
}

describe('random systems', () => {
  test.each([
    { maxBlockStates: 3, maxBlockSuccessors: 4096, share: 0.5 },
    // One thread expands the states whose successors overflow the buffer. Typically 20% to 50% of the states fit.
    { maxBlockStates: 2, maxBlockSuccessors: 4, share: 0.05 },
  ])(
    'have the reference checker’s counts with $maxBlockStates states per block and room for $maxBlockSuccessors successors',
    async ({ share, ...rounds }) => {
      const tuning = { ...shared, ...rounds };
      const work = roundWork();
      const compared = await compareRandom(
        { runs: budget({ ci: 4, night: 100 }), states: 200 },
        async ({ system, counted }) => {
          for (const pool of started()) expect(await byPool(system, pool, tuning)).toEqual(counted);
        },
      );
      expect(work.states).toBeGreaterThan(share * started().length * compared.states);
    },
  );

  test('have the results of one thread when the tables are complete and the workers expand every state', async () => {
    const tuning = { ...shared, maxBlockStates: 3 };
    const work = roundWork();
    // The main thread expands only the deferred states.
    vi.spyOn(RoundWorker.prototype, 'expandNext').mockReturnValue(false);
    const compared = await compareRandom(
      { runs: budget({ ci: 4, night: 100 }), states: 200 },
      async ({ system }) => {
        const alone = again(new BreadthFirstSearch(system, { tuning: noKernel }));
        for (const pool of started()) {
          const search = new ParallelSearch(system, pool, { tuning });
          expect(again(search)).toEqual(alone);
          search.release();
        }
      },
    );
    vi.restoreAllMocks();
    expect(work.states).toBeGreaterThan(0.5 * started().length * compared.states);
  });
});

test('with symmetries have the orbits that one thread and the reference canonicalizer find', async () => {
  const tuning = { ...shared, maxBlockStates: 3 };
  const work = roundWork();
  let compared = 0;
  await fc.assert(
    fc.property(SymmetricSpec, (spec) => {
      const system = buildSymmetric({ ...spec, reachable: [] });
      const reference = exploreOrbits(system, system.symmetry?.permutations ?? [], 200);
      if (!reference) return;
      const alone = explored(system, null, tuning, true);
      expect(alone).toMatchObject({ size: reference.orbits, represented: reference.states });
      for (const pool of started()) expect(explored(system, pool, tuning, true)).toEqual(alone);
      compared += reference.orbits;
    }),
    { seed: 1998, numRuns: budget({ ci: 6, night: 100 }) },
  );
  expect(work.states).toBeGreaterThan(0.5 * started().length * compared);
});

describe('several threads', () => {
  test.each(everyNth(familiar, 2))(
    '%s: produce exactly the state set and the log of one thread',
    (_name, symmetric, system) => {
      const alone = explored(system, null, shared, symmetric);
      const work = roundWork();
      for (const size of budget({ ci: [7], night: [7, 256] })) {
        work.states = 0;
        const tuning = { ...shared, maxBlockStates: size };
        for (const pool of started()) expect(explored(system, pool, tuning, symmetric)).toEqual(alone);
        expect(work.states).toBeGreaterThan(alone.size / 2);
      }
    },
  );

  test.each(everyNth(familiar, 3))(
    '%s: find the same states if deferred states end the rounds early',
    (_name, symmetric, system) => {
      const alone = explored(system, null, shared, symmetric);
      const work = roundWork();
      const countRounds = (maxDeferredStates: number) => {
        work.rounds = 0;
        const tuning = { ...shared, maxBlockStates: 7, maxDeferredStates };
        expect(explored(system, started()[0] as WorkerThreads, tuning, symmetric)).toEqual(alone);
        return work.rounds;
      };
      expect(countRounds(0)).toBeGreaterThan(countRounds(Infinity));
    },
  );
});

describe('the report', () => {
  test.each([
    [budget({ ci: 2, night: 30 }), 'lamport-paxos', lamport(2)],
    [
      budget({ ci: 1, night: 20 }),
      'crashes, learners and nacks',
      paxos(PaxosConfiguration.parse({ acceptors: 2, crashes: 2, learners: 1, nacks: true })),
    ],
  ])('is the same %i times, whatever the number of threads: %s', async (times, _name, system) => {
    const tuning = { ...shared, maxBlockStates: 16 };
    const work = roundWork();
    const { distinctStates } = await expectReport(system as AnySystem, started(), tuning, times);
    expect(work.states).toBeGreaterThan((times * distinctStates) / 2);
  });

  test.each([true, ...budget({ ci: [], night: [false] })])(
    'is the same with receive-only actors derived, symmetry: %s',
    async (symmetry) => {
      const tuning = { ...shared, maxBlockStates: 16 };
      const work = roundWork();
      const system = paxos(
        PaxosConfiguration.parse({ learners: 1, crashes: 1, ballots: [budget({ ci: 1, night: 2 }), 1] }),
      );
      const report = async (pool?: WorkerThreads) => {
        const { seconds, statesPerSecond, peakMemoryBytes, ...rest } = await checkTuned(system, tuning, {
          ...{ symmetry, passive: true },
          ...(pool ? { workers: pool } : {}),
        });
        return rest;
      };
      const alone = await report();
      expect(alone.passive?.actors).toEqual(['l1']);
      for (const pool of started()) expect(await report(pool)).toEqual(alone);
      expect(work.states).toBeGreaterThan(alone.distinctStates);
    },
  );

  test('of a mutant is the same, including the whole counterexample', async () => {
    await expectCounterexample('accepted-not-durable', started(), { ...shared, maxBlockStates: 5 });
  });

  test.each([
    { limits: [9, 9, 9, 9], inert: 46 },
    ...budget({
      ci: [],
      night: [
        { limits: [25, 25, 25], inert: 45 },
        { limits: [300, 20], inert: 50 },
      ],
    }),
  ])(
    'has the right counts for $limits counters whose fields are widened in mid-search',
    async ({ limits, inert }) => {
      const tuning = { ...shared, maxBlockStates: 16 };
      const work = roundWork();
      await expectCounted(limits, inert, started(), tuning);
      expect(work.states).toBeGreaterThan(2000);
    },
  );

  test('has the right counts for symmetric counters whose fields are widened in mid-search', () => {
    const tuning = { ...shared, maxBlockStates: 16 };
    const work = roundWork();
    const system = alike(3, 40, 40);
    const alone = explored(system, null, tuning, true);
    expect(alone).toMatchObject(expectedAlike(3, 40));
    for (const pool of started()) expect(explored(system, pool, tuning, true)).toEqual(alone);
    expect(work.states).toBeGreaterThan(2000);
  });

  test('has the right counts after a reported fallback to one thread when the kernel’s memory runs out', async () => {
    const system = lamport(3);
    const { distinctStates, transitions } = await check(system);
    withStripes(2 ** 12);
    const tuning = { ...shared, maxBlockStates: 2, maxBlockSuccessors: 8 };
    const work = roundWork();
    const onSingleThread = vi.fn();
    expect(
      await checkTuned(system, tuning, { workers: started()[1] as WorkerThreads, onSingleThread }),
    ).toMatchObject({
      distinctStates,
      transitions,
    });
    expect(work.states).toBeGreaterThan(1000);
    expect(onSingleThread.mock.calls).toEqual([["the visited states have outgrown the kernel's memory"]]);
  });
});

describe('errors with several threads', () => {
  test('a function that throws ends the check with its message, and the pool remains usable', async () => {
    const tuning = { ...shared, maxBlockStates: 16 };
    await expectItsOwnWords(started()[1] as WorkerThreads, tuning);
  });

  test('a worker that cannot instantiate the kernel fails the check', async () => {
    const pool = await readyPool(1, (message) =>
      message.kind === 'kernel' ? { ...message, setup: { ...message.setup, module: {} } } : message,
    );
    await expect(checkTuned(counters([40, 40], 2), shared, { workers: pool })).rejects.toThrow(
      /a worker thread failed: cannot instantiate/,
    );
    await pool.stop();
  });
});

describe('the comparison with planted faults', async () => {
  const systems = await smallRandom();

  async function isNoticed(): Promise<boolean> {
    const tuning = { ...shared, maxBlockStates: 4 };
    return await isMiscounted(systems, started()[0] as WorkerThreads, tuning);
  }

  test('finds no difference without a fault', async () => {
    expect(systems.length).toBeGreaterThan(15);
    expect(await isNoticed()).toBe(false);
  });

  test.each<[string, () => { mockRestore(): void }]>([
    [
      'no hole is filled',
      () => vi.spyOn(Expansion.prototype, 'expand').mockImplementation(() => new Int32Array(0)),
    ],
    [
      'a state with a hole is not known to have crashed',
      () => vi.spyOn(Expansion.prototype, 'visitMultiActorStep').mockImplementation(() => {}),
    ],
    [
      'the tables are not updated before states are checked',
      () => vi.spyOn(TableAllocator.prototype, 'updateCopies').mockImplementation(() => {}),
    ],
    [
      'records are said to lie ready before they do',
      () => {
        type Copying = {
          workers: KernelWorkers;
          copyIn(...of: [log: StateQueue, from: number, count: number]): void;
        };
        const inside = Rounds.prototype as unknown as Copying;
        const { copyIn } = inside;
        return vi.spyOn(inside, 'copyIn').mockImplementation(function (this: Copying, ...of) {
          this.workers.control.set('copiedStates', of[2]);
          const end = performance.now() + 2;
          while (performance.now() < end);
          copyIn.apply(this, of);
        });
      },
    ],
    [
      'the main thread does not add the successors that it owns',
      () =>
        vi.spyOn(RoundWorker.prototype, 'add').mockImplementation(function (this: RoundWorker) {
          const { blocks, control } = this as unknown as { blocks: Blocks; control: ControlBlock };
          for (let block = 0; block < control.get('blockLimit'); block++)
            blocks.signalAdded(block, this.thread, 0);
        }),
    ],
    [
      'or does not put down the states that it should',
      () =>
        vi.spyOn(RoundWorker.prototype, 'append').mockImplementation(function (this: RoundWorker) {
          (this as unknown as { control: ControlBlock }).control.claimBlock();
        }),
    ],
    [
      'or puts them down before the other has added what is its own',
      () => vi.spyOn(Blocks.prototype, 'hasAdded').mockReturnValue(true),
    ],
    [
      'the property checks that are due are skipped',
      () => vi.spyOn(Rounds.prototype, 'reportPending').mockImplementation(() => {}),
    ],
    [
      'a block seems to have led to one new state more',
      () => {
        const { countNewStates } = Blocks.prototype;
        return vi.spyOn(Blocks.prototype, 'countNewStates').mockImplementation(function (
          this: Blocks,
          block,
        ) {
          return countNewStates.call(this, block) + 1;
        });
      },
    ],
  ])('detects: %s', async (_name, plant) => {
    const fault = plant();
    const noticed = await isNoticed();
    fault.mockRestore();
    expect(noticed).toBe(true);
  });
});
