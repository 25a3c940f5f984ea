/** Runs the check of a history in another process (history-worker.ts), and tells how that process ended. */
import { fork, type StdioOptions } from 'node:child_process';
import { once } from 'node:events';
import { InputError } from '../support/input-error.ts';
import { resolveWorkerScript } from '../workers/file.ts';
import type { HistoryMessage, HistoryResult, HistoryTask } from './history-worker.ts';

/** What V8 prints when the heap is full, or throws when a collection or a buffer cannot grow. */
const OUT_OF_MEMORY =
  /out of memory|allocation failed|invalid (size|table size|string length)|maximum size exceeded/i;

/**
 * Returns the result of the check, or the reason why there is none.
 *
 * @param onMessage called for each message of the process
 * @throws InputError if the file is not a valid history
 */
export async function checkInOtherProcess(
  task: HistoryTask,
  signal: AbortSignal,
  onMessage: (message: HistoryMessage) => void,
): Promise<HistoryResult | 'out-of-memory' | 'interrupted'> {
  const child = fork(resolveWorkerScript(import.meta.url, 'history-worker'), [JSON.stringify(task)], {
    stdio: createStdio(task.file),
    serialization: 'advanced',
  });
  signal.addEventListener('abort', () => child.kill());
  let stderr = '';
  child.stderr?.on('data', (text) => (stderr += text));
  let last = { progress: {} } as HistoryMessage;
  child.on('message', (message: HistoryMessage) => {
    last = message;
    onMessage(message);
  });
  const [status, endingSignal] = await once(child, 'close');

  if ('result' in last) return last.result;
  if ('inputError' in last) throw new InputError(last.inputError);
  if (signal.aborted || endingSignal === 'SIGINT' || endingSignal === 'SIGTERM') return 'interrupted';
  const error =
    'error' in last ? last.error : new Error(`the check ended with ${status ?? endingSignal}: ${stderr}`);
  // Linux kills the largest process when the machine has no memory left.
  if (endingSignal === 'SIGKILL' || OUT_OF_MEMORY.test(String(error))) return 'out-of-memory';
  throw error;
}

/** Passes on standard input, and the file descriptor behind a path such as a shell's `<(command)` creates. */
function createStdio(file: string): StdioOptions {
  const descriptor = Number(/^\/(?:dev|proc\/self)\/fd\/(\d{1,3})$/.exec(file)?.[1] ?? 0);
  const further = Array.from({ length: descriptor - 2 }, (_, index) =>
    index + 3 === descriptor ? descriptor : ('ignore' as const),
  );
  return ['inherit', 'ignore', 'pipe', ...further, 'ipc'];
}
