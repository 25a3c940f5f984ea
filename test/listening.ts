import { setTimeout } from 'node:timers/promises';
import type { WorkerPool } from '../model-check/internal.ts';
import { ControlBlock } from '../model-check/kernel/control-block.ts';

/** Starts a worker pool, and waits until all of its threads listen. */
export async function listening(pool: WorkerPool): Promise<void> {
  const { words, errorBuffers: errors } = pool;
  pool.start?.();
  const control = new ControlBlock(words, errors);
  while (control.get('startedWorkers') < errors.length) await setTimeout(5);
}
