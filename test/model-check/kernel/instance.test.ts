import { setImmediate } from 'node:timers/promises';
import { GCProfiler } from 'node:v8';
import { expect, test } from 'vitest';
import { searchSystem } from '../../../model-check/check.ts';
import { needsLinux } from '../../needs.ts';
import { kernelWork, lamport } from './kernels.ts';

// Another system may refuse the memories of so many kernels, although few pages are written.
test.for([
  [{}, false],
  [{ maxMemory: 2 ** 40 }, true],
] as const)(
  'the start of the kernel makes V8 collect the heap only under a memory limit: %j',
  needsLinux,
  async ([limit, collects]) => {
    const searchCount = 10;
    const work = kernelWork();
    const profiler = new GCProfiler();
    profiler.start();
    for (let index = 0; index < searchCount; index++) {
      await searchSystem(lamport(1), { ...limit, tuning: { minKernelStates: 1 } });
      await setImmediate();
    }
    const collections = profiler.stop().statistics.filter(({ gcType }) => gcType === 'MarkSweepCompact');
    expect(work.states).toBeGreaterThan(0);
    expect(collections.length >= searchCount / 2).toBe(collects);
  },
);
