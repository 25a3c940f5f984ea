import { expect, test } from 'vitest';
import type { SuiteEntry } from '../../src/suite/entry.ts';
import { type SuiteTask, TaskQueue } from '../../src/suite/task-queue.ts';

const entry = (system: string, expected: SuiteEntry['expected']): SuiteTask => ({
  system,
  configuration: {},
  mutant: null,
  expected,
});

/** Returns the indexes of the tasks that the workers get when they ask in the given order. */
function listTaken(tasks: readonly SuiteTask[], workers: readonly number[]): number[] {
  const queue = new TaskQueue(tasks);
  return workers.map((worker) => tasks.indexOf(queue.take(worker)!));
}

test('a family stays with its worker, until another worker would be idle', () => {
  const tasks = ['paxos', 'paxos', 'paxos', 'raft', 'raft'].map((system) => entry(system, 'holds'));
  expect(listTaken(tasks, [0, 1, 1, 0, 1, 0])).toEqual([0, 3, 4, 1, 2, -1]);
});

test("a worker helps with another family's long tasks before it takes its own quick ones", () => {
  const tasks = [entry('paxos', 'holds'), { statement: 'a' }, { statement: 'b' }, entry('paxos', 'caught')];
  expect(listTaken(tasks, [0, 1, 0, 1])).toEqual([0, 1, 2, 3]);
});
