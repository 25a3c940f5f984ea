/** Tries edits on worker threads, one for each core. */
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import type { SuiteEntry } from '../../src/suite/entry.ts';
import type { Edit } from './edits.ts';
import type { Judgement, Sound } from './judge.ts';

export type Task =
  { readonly kind: 'record'; readonly entry: SuiteEntry } | { readonly kind: 'judge'; readonly edit: Edit };

/** What each worker begins with: the configurations in which an edit is tried. */
export type Sounds = readonly Sound[];

async function onWorkers<T, R>(tasks: readonly T[], sounds: Sounds, done: (task: T, result: R) => void) {
  const queue = [...tasks];
  const thread = async () => {
    const worker = new Worker(new URL('./worker.ts', import.meta.url), { workerData: sounds });
    try {
      for (let task = queue.shift(); task; task = queue.shift()) {
        worker.postMessage(task);
        done(task, (await once(worker, 'message'))[0]);
      }
    } finally {
      await worker.terminate();
    }
  };
  await Promise.all(Array.from({ length: Math.min(availableParallelism(), tasks.length) }, thread));
}

/** Some configurations in which all is well, the smallest first. */
export async function soundConfigurations(entries: readonly SuiteEntry[]): Promise<Sounds> {
  const sounds: Sound[] = [];
  const tasks = entries.map((entry) => ({ kind: 'record' as const, entry }));
  await onWorkers<Task, Sound>(tasks, [], (_, sound) => sounds.push(sound));
  return sounds.sort((a, b) => a.states - b.states);
}

/** Judges edits, and passes on each as it is judged. */
export async function judgeAll(
  edits: readonly Edit[],
  sounds: Sounds,
  done: (edit: Edit, judgement: Judgement) => void,
): Promise<void> {
  const tasks = edits.map((edit) => ({ kind: 'judge' as const, edit }));
  await onWorkers<(typeof tasks)[number], Judgement>(tasks, sounds, ({ edit }, judgement) =>
    done(edit, judgement),
  );
}
