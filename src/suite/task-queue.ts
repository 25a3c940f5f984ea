import type { SuiteEntry } from './entry.ts';

/** One unit of work for a worker: an entry to check, or the name of a statement to check. */
export type SuiteTask = SuiteEntry | { readonly statement: string };

/** Tasks of one family run mostly the same code. */
const familyOf = (task: SuiteTask) => ('statement' in task ? 'statements' : task.system);

/** Controls and mutants are quick. They come last, so that no core is idle while a long task finishes. */
const isQuick = (task: SuiteTask) => !('statement' in task) && task.expected !== 'holds';

/**
 * Hands out the tasks of the suite. Each worker thread compiles and optimizes the code that it runs, which takes a large
 * part of the suite's time. A family therefore stays with the worker that began it, unless another worker would be idle.
 */
export class TaskQueue<T extends SuiteTask> {
  private readonly waiting: T[];
  private readonly workerByFamily = new Map<string, number>();

  constructor(tasks: readonly T[]) {
    this.waiting = [...tasks];
  }

  /** Removes and returns the next task for the worker with this index, if a task is left. */
  take(worker: number): T | undefined {
    const { waiting, workerByFamily } = this;
    const [first] = waiting;
    if (!first) return undefined;
    const isOwn = (task: T) => (workerByFamily.get(familyOf(task)) ?? worker) === worker;
    const task = waiting.find((next) => isOwn(next) && (isQuick(first) || !isQuick(next))) ?? first;
    if (isOwn(task)) workerByFamily.set(familyOf(task), worker);
    waiting.splice(waiting.indexOf(task), 1);
    return task;
  }
}
