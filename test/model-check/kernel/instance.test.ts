import { setImmediate } from 'node:timers/promises';
import { GCProfiler } from 'node:v8';
import { expect, test } from 'vitest';
import { allocateMemory } from '../../../model-check/kernel/instance.ts';
import { needsLinux } from '../../needs.ts';

// Another system may refuse so much memory, although no page is written.
test.for([false, true])(
  "the kernel's memory makes V8 collect the heap only on request: %s",
  needsLinux,
  async (collectsGarbage) => {
    const [count, bytes] = [10, 3 * 2 ** 30];
    const profiler = new GCProfiler();
    profiler.start();
    for (let index = 0; index < count; index++) {
      expect(allocateMemory(bytes, bytes, collectsGarbage)?.buffer.byteLength).toBe(bytes);
      await setImmediate();
    }
    const collections = profiler.stop().statistics.filter(({ gcType }) => gcType === 'MarkSweepCompact');
    expect(collections.length >= count / 2).toBe(collectsGarbage);
  },
);
