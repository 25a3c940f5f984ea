import { Command, ControlBlock } from './control-block.ts';
import { RoundWorker } from './round-worker.ts';
import type { PoolMemory, WorkerMessage } from './worker-pool.ts';

export type { WorkerMessage } from './worker-pool.ts';

/** The data that a worker thread starts with: the shared memory, and the worker's index, counted from 0. */
export interface WorkerData extends PoolMemory {
  readonly worker: number;
}

/**
 * Runs the main loop of a worker thread, which carries out the commands of the main thread. Returns only
 * after an error, which it reports through the shared memory.
 *
 * @param receive returns the next message without blocking, or undefined if none has arrived
 */
export function work(
  { worker, words, errorBuffers: errors }: WorkerData,
  receive: () => WorkerMessage | undefined,
): void {
  const control = new ControlBlock(words, errors);
  // Does this thread's share of the search. It is null while the thread takes part in no search.
  let roundWorker: RoundWorker | null = null;
  let receivedCount = control.messageCount(worker);
  let commandCount = control.registerWorker();
  try {
    for (;;) {
      commandCount = control.awaitCommand(commandCount);
      // A message may be counted before it arrives, so poll until all counted messages have been read.
      while (receivedCount < control.messageCount(worker)) {
        const message = receive();
        if (message === undefined) continue;
        receivedCount += 1;
        // Thread 0 is the main thread. The other kind of message, `over`, ends the search.
        roundWorker =
          message.kind === 'kernel' ? RoundWorker.create(message.setup, control, 1 + worker) : null;
      }
      if (roundWorker) execute(roundWorker, control.get('command') as Command);
      control.finishCommand();
    }
  } catch (error) {
    control.fail(worker, error instanceof Error ? error.message : String(error));
  }
}

function execute(roundWorker: RoundWorker, command: Command): void {
  // `Command.none` only wakes the worker so that it reads its messages.
  if (command === Command.none) return;
  // The addresses and sizes of the kernel's tables may have changed since the last command.
  roundWorker.loadSettings();
  if (command === Command.expand) roundWorker.expand();
  else roundWorker.addAndAppend();
}
