/** A worker thread of the suite: one task at a time. */
import { parentPort } from 'node:worker_threads';
import { check, type Report } from '../../../model-check/index.ts';
import { buildEntry } from './controls.ts';
import { LIMITS, type SuiteEntry } from './entries.ts';
import type { Answer, Task } from './pool.ts';
import { statements } from './statements.ts';

const say = (answer: Answer) => parentPort?.postMessage(answer);

async function checkEntry(entry: SuiteEntry): Promise<Report> {
  const { system, configuration } = buildEntry(entry);
  return await check(system, {
    configuration: configuration as Report['configuration'],
    mutant: entry.mutant,
    symmetry: entry.symmetry ?? false,
    ...LIMITS,
    onProgress: (progress) => say({ kind: 'progress', progress }),
  });
}

async function decide(name: string): Promise<Answer> {
  const statement = statements.find((each) => each.name === name);
  if (!statement) throw new Error(`no statement "${name}"`);
  const started = performance.now();
  const decided = await statement.decide();
  return { kind: 'decided', ...decided, seconds: (performance.now() - started) / 1000 };
}

async function answerTo(task: Task): Promise<Answer> {
  if ('statement' in task) return await decide(task.statement);
  return { kind: 'report', report: await checkEntry(task) };
}

parentPort?.on('message', (task: Task) => {
  answerTo(task)
    .then(say)
    .catch((error: Error) => say({ kind: 'error', message: error.message }));
});
