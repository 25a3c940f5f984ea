/**
 * Plants faults in the kernel's multi-threaded code. The comparison with one thread must detect each fault.
 */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { canonical } from '../../../model-check/json/canonical.ts';
import { BreadthFirstSearch } from '../../../model-check/search/breadth-first-search.ts';
import { ParallelSearch } from '../../../model-check/search/parallel-search.ts';
import type { Tuning } from '../../../model-check/tables/tuning.ts';
import { compileKernel } from '../../../scripts/assembly.ts';
import type { WorkerThreads } from '../../../src/workers/worker-pool.ts';
import { budget, everyNth } from '../../budget.ts';
import { build, type Event, type Msg, type RandomSystem, Spec, type State } from '../random-system.ts';
import { pools } from '../worker-pools.ts';
import { again, everything, noKernel, roundWork, shared } from './kernels.ts';
import { differs, type Fault, planted } from './planted.ts';

/** Faults in what several threads do. CI's sample must include one of the last two, which affect property checks. */
const several: Record<string, Fault> = {
  'nobody owns the last of the segments': [
    '- firstSegment < segmentCount',
    '- firstSegment < segmentCount - 1',
  ],
  'a hash is that of another successor': ['hashOf(successor)', 'hashOf(region.successors)'],
  'only the marks of one owner count': ['bits |= load<u32>', 'bits = load<u32>'],
  'marks are those of a round before': ['store<u32>(marks + (k >>> 3), 0)', ''],
  'a deferred state is lost': ['  region.deferredCount += 1;\n', ''],
  'a state without room counts as expanded': ['if (end == FULL) break;', 'if (end == FULL) continue;'],
  'transitions of sleeping sources are not counted': ['    skippedTotal += skippedSteps;\n', ''],
  'other states are checked': ['dueCount, <u32>successor)', 'dueCount, <u32>region.successors)'],
  'the last check of a block is lost': [
    'collectNewChecks(waiting, dueCount,',
    'collectNewChecks(waiting, dueCount - u32(dueCount != 0),',
  ],
};

describe('the comparison of several threads with one thread', async () => {
  const started = pools(1);
  const smallBlocks = { ...shared, maxBlockStates: 6, maxBlockSuccessors: 12 };

  const few = (await fc.sample(Spec, { seed: 1998, numRuns: budget({ ci: 60, night: 150 }) }))
    .map((spec) => build(spec))
    .flatMap((system) => {
      // The one thread uses the kernel too. Without it, states may be widened at another time. The state that is
      // then expanded again has a few more step sources, which show in the sleep sets of its successors.
      const alone = toTheEnd(new BreadthFirstSearch(system, { keepLevels: false, tuning: smallBlocks }), 300);
      return alone.size <= 300 ? [{ system, alone }] : [];
    });

  function toTheEnd(search: BreadthFirstSearch<State, Msg, Event>, states = Infinity) {
    while (!search.done && search.size <= states) search.run(1000);
    const all = everything(search);
    search.release();
    return all;
  }

  /** Whether several threads differ from one thread on some system, with empty or with complete tables. */
  function isSeenBySeveral(change: Partial<Tuning> = {}): boolean {
    const tuning = { ...smallBlocks, ...change };
    const byThreads = (system: RandomSystem) =>
      new ParallelSearch(system, started()[0] as WorkerThreads, { tuning });
    return few.some(({ system, alone }) => {
      if (differs(alone, () => toTheEnd(byThreads(system), 300))) return true;
      const search = byThreads(system);
      const known = again(search, 300);
      search.release();
      return canonical(known) !== canonical(again(new BreadthFirstSearch(system, { tuning: noKernel })));
    });
  }

  test('finds no difference without a fault', () => {
    const work = roundWork();
    expect(isSeenBySeveral()).toBe(false);
    expect(work.states).toBeGreaterThan(1000);
  });

  test.each(everyNth(Object.entries(several), 4))('detects: %s', async (_name, fault) => {
    const kernelCode = await compileKernel(planted(...fault));
    expect(isSeenBySeveral({ kernelCode })).toBe(true);
  });
});
