/** Worker threads for tests, and what is compared with them. */
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect } from 'vitest';
import type { Report } from '../../model-check/report/report.ts';
import type { Envelope, System } from '../../model-check/system/system.ts';
import type { Tuning } from '../../model-check/tables/tuning.ts';
import { PaxosConfiguration } from '../../spec/index.ts';
import { findMutant, mutated } from '../../spec/mutants/index.ts';
import { createWorkerThreads, type WorkerThreads } from '../../src/workers/worker-pool.ts';
import { listening } from '../listening.ts';
import { byOracleWithin, type Counts, checkTuned, countsIn } from './compare.ts';
import { counters, expected } from './counters.ts';
import { build, most, type RandomSystem, Spec } from './random-system.ts';

/** Worker pools of these sizes, started before the tests of a file and stopped after them. */
export function pools(...sizes: readonly number[]): () => readonly WorkerThreads[] {
  let started: WorkerThreads[] = [];
  beforeAll(async () => {
    started = await Promise.all(sizes.map((size) => readyPool(size)));
  });
  afterAll(async () => {
    await Promise.all(started.map((pool) => pool.stop()));
  });
  return () => started;
}

type WorkerMessage = Parameters<WorkerThreads['post']>[1];

/** A worker pool whose threads have started. Messages to them may be changed. */
export async function readyPool(
  size: number,
  change = (message: WorkerMessage) => message,
): Promise<WorkerThreads> {
  const pool = createWorkerThreads(size);
  await listening(pool);
  return { ...pool, post: (worker, message) => pool.post(worker, change(message)) };
}

/** The counts of a complete run with a worker pool, within a time limit. */
export async function byPool<S, M extends Envelope, E>(
  system: System<S, M, E>,
  pool: WorkerThreads,
  tuning: Partial<Tuning>,
  timeLimit = 10,
): Promise<Counts> {
  return countsIn(await checkTuned(system, tuning, { workers: pool, enough: () => false, timeLimit }));
}

/** A report without what depends on the clock, or on how memory is laid out. */
export async function timeless<S, M extends Envelope, E>(
  system: System<S, M, E>,
  pool: WorkerThreads | null,
  tuning?: Partial<Tuning>,
) {
  const report: Report = await checkTuned(system, tuning, pool ? { workers: pool } : {});
  return { ...report, seconds: 0, statesPerSecond: 0, peakMemoryBytes: 0 };
}

/** A random system, with what the reference checker counts in it. */
interface Counted {
  readonly system: RandomSystem;
  readonly counted: Counts;
}

/** Undefined if it has too many states. */
function countedWithin(spec: Spec, states: number): Counted | undefined {
  const system = build(spec);
  const counted = byOracleWithin(system, most(spec, states));
  return counted && { system, counted };
}

/** Compares something with what the reference checker counts in random systems up to a number of states. Returns how many systems and states were compared. */
export async function compareRandom(
  { runs, states }: { readonly runs: number; readonly states: number },
  compare: (of: Counted) => Promise<void>,
): Promise<{ readonly systems: number; readonly states: number }> {
  const compared = { systems: 0, states: 0 };
  await fc.assert(
    fc.property(Spec, async (spec) => {
      const of = countedWithin(spec, states);
      if (!of) return;
      compared.systems += 1;
      compared.states += of.counted.distinctStates;
      await compare(of);
    }),
    { numRuns: runs },
  );
  return compared;
}

/** Small random systems, in which faults are to be noticed. */
export async function smallRandom(): Promise<readonly Counted[]> {
  return (await fc.sample(Spec, { seed: 2001, numRuns: 60 }))
    .flatMap((spec) => countedWithin(spec, 120) ?? [])
    .filter(({ counted }) => counted.distinctStates > 8);
}

/** Whether some system is counted otherwise than the reference checker counts it. With a fault a run may never end; without, it takes a fiftieth of a second. */
export async function isMiscounted(
  systems: readonly Counted[],
  pool: WorkerThreads,
  tuning: Partial<Tuning>,
): Promise<boolean> {
  for (const { system, counted } of systems) {
    const counts = await byPool(system, pool, tuning, 3).catch(() => undefined);
    if (JSON.stringify(counts) !== JSON.stringify(counted)) return true;
  }
  return false;
}

/** Expects the report of one thread, `times` times, with one worker pool after the other. Only the pools use `tuning`. */
export async function expectReport<S, M extends Envelope, E>(
  system: System<S, M, E>,
  pools: readonly WorkerThreads[],
  tuning: Partial<Tuning>,
  times = pools.length,
) {
  const alone = await timeless(system, null);
  for (let run = 0; run < times; run++)
    expect(await timeless(system, pools[run % pools.length] as WorkerThreads, tuning)).toEqual(alone);
  return alone;
}

/** Expects the report of one thread on a mutant's smallest configuration, to the last word of the counterexample. */
export async function expectCounterexample(
  name: string,
  pools: readonly WorkerThreads[],
  tuning: Partial<Tuning>,
) {
  const mutant = findMutant(name);
  if (!mutant) throw new Error(`no mutant ${name}`);
  const system = mutated(PaxosConfiguration.parse(mutant.smallest), mutant);
  const { verdict } = await expectReport(system, pools, tuning);
  expect(verdict).toBe('violated');
}

/** Expects the counts of counters by formula; their states outgrow their fields in mid-run. */
export async function expectCounted(
  limits: readonly number[],
  inert: number,
  pools: readonly WorkerThreads[],
  tuning?: Partial<Tuning>,
) {
  for (const pool of pools)
    expect(
      await checkTuned(counters(limits, inert), tuning, { workers: pool, enough: () => false }),
    ).toMatchObject(expected(limits));
}

/** Expects a run to end with the words of a function that throws, and the worker pool to help with the next. */
export async function expectItsOwnWords(pool: WorkerThreads, tuning: Partial<Tuning>) {
  const system = counters([40, 40], 2);
  const actors = system.actors.map((actor) => ({
    ...actor,
    internal: (count: number) => {
      if (count === 30) throw new Error('thirty is too much');
      return actor.internal?.(count) ?? [];
    },
  }));
  await expect(checkTuned({ ...system, actors }, tuning, { workers: pool })).rejects.toThrow(
    /thirty is too much/,
  );
  await expectCounted([40, 40], 2, [pool], tuning);
}
