/** Every way to expand states counts the same states without a successor. */

import { expect, test } from 'vitest';
import type { Checkpoint } from '../../../model-check/internal.ts';
import { searchSystem } from '../../../model-check/internal.ts';
import { checkTuned } from '../compare.ts';
import { kernelWork, little, noKernel, roundWork, shared } from '../kernel/kernels.ts';
import { type Copy, copyOf, savedRun } from '../saved.ts';
import type { Handler } from '../untyped.ts';
import { pools } from '../worker-pools.ts';
import { actor, always, choose, system } from './helpers.ts';

const started = pools(2);

/** Three players each score up to 3 points, and may stop at any time. The game ends when all have stopped. */
function game() {
  const play: Handler = (self) => {
    if (self.hasStopped) return;
    if (choose([true, false])) self.hasStopped = true;
    else self.points = Math.min(self.points + 1, 3);
  };
  const actors = ['a', 'b', 'c'].map((name) =>
    actor(name, { state: { points: 0, hasStopped: false }, steps: { play } }),
  );
  return system('game', { actors, properties: [always('p', [actors[0]!], ({ points }) => points <= 3)] });
}
const expected = { verdict: 'holds', distinctStates: 8 ** 3, deadEnds: { states: 4 ** 3, nearest: 3 } };

/** With room for only four successors, blocks are cut short at their deferred states. */
const blocks = [{ maxBlockStates: 16 }, { maxBlockStates: 2, maxBlockSuccessors: 4 }];

test('in TypeScript', async () => {
  expect(await checkTuned(game(), noKernel)).toMatchObject(expected);
});

test.each(blocks)('in the kernel, with %j', async (sizes) => {
  const work = kernelWork();
  expect(await checkTuned(game(), { ...little, ...sizes })).toMatchObject(expected);
  expect(work.states).toBeGreaterThan(0);
});

test.each(blocks)('with threads and %j', async (sizes) => {
  const work = roundWork();
  expect(await checkTuned(game(), { ...shared, ...sizes }, { workers: started()[0] })).toMatchObject(
    expected,
  );
  expect(work.states).toBeGreaterThan(0);
});

test('after a checkpoint, unless the checkpoint lacks the count', async () => {
  let saved!: Copy;
  const checkpoints = { every: 1000, save: (checkpoint: Checkpoint) => (saved = copyOf(checkpoint)) };
  const { verdict, deadEnds } = await searchSystem(game(), { maxStates: 250, checkpoints });
  expect(verdict).toBe('incomplete');
  expect(deadEnds?.states).toBeGreaterThan(0);
  expect(await searchSystem(game(), { resume: savedRun(saved) })).toMatchObject(expected);

  const { deadEnds: _, ...position } = saved.position;
  const resumed = await searchSystem(game(), { resume: savedRun({ ...saved, position }) });
  expect(resumed.distinctStates).toBe(expected.distinctStates);
  expect(resumed.deadEnds).toBeUndefined();
});
