import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from 'node:worker_threads';
import { killGroup } from '../../kill-group.ts';
import { workerFile } from '../../workers/file.ts';

/** A line of the child's output, numbered from 1 in each run of it. */
export interface Line {
  readonly number: number;
  readonly text: string;
}

/** One line for each line of a request, or fewer and the problem, after which the child has been killed. */
export interface LineResponse {
  readonly lines: readonly Line[];
  readonly problem?: { readonly kind: 'death' | 'hang' | 'garbage'; readonly text: string } | undefined;
}

/** Lines for the child. */
export interface LineRequest {
  readonly lines: readonly string[];
  /** Whether to start a new process first. */
  readonly fresh: boolean;
}

/** The initial data of the worker thread. */
export interface WorkerOptions {
  readonly command: string;
  /** Seconds in which an answer must come. */
  readonly timeout: number;
  readonly port: MessagePort;
  /** The responses so far; the process group of the child, 0 if none; the lines received so far. */
  readonly counters: Int32Array<SharedArrayBuffer>;
}

/** Milliseconds beyond the timeout in which the worker thread responds, or at least receives a line. */
const GRACE = 30_000;

/**
 * A program that answers lines with lines. Its answers are awaited synchronously, since transition functions are synchronous. It runs
 * in a shell, in a process group of its own, and is killed with this process.
 */
export class Child {
  private readonly worker: Worker;
  private readonly port: MessagePort;
  private readonly counters = new Int32Array(new SharedArrayBuffer(12));
  private readonly timeout: number;
  private readonly kill = () => {
    const group = Atomics.exchange(this.counters, 1, 0);
    if (group !== 0) killGroup(group);
  };

  /** @param timeout seconds in which each answer must come */
  constructor(command: string, timeout: number) {
    const { port1, port2 } = new MessageChannel();
    this.port = port1;
    this.timeout = timeout;
    const options: WorkerOptions = { command, timeout, port: port2, counters: this.counters };
    this.worker = new Worker(workerFile(import.meta.url, 'child-worker'), {
      workerData: options,
      transferList: [port2],
    });
    this.worker.unref();
    this.worker.on('error', () => {});
    process.on('exit', this.kill);
  }

  /** Sends lines, and waits for one line in answer to each. After a problem, only a new process can answer. */
  exchange(lines: readonly string[], fresh = false): LineResponse {
    const responses = Atomics.load(this.counters, 0);
    this.port.postMessage({ lines, fresh } satisfies LineRequest);
    for (let seen = -1; Atomics.load(this.counters, 0) === responses; ) {
      const limit = this.timeout * 1000 + GRACE;
      if (Atomics.wait(this.counters, 0, responses, limit) !== 'timed-out') continue;
      const now = Atomics.load(this.counters, 2);
      if (now === seen) throw new Error('the thread of an external program does not answer');
      seen = now;
    }
    return receiveMessageOnPort(this.port)?.message as LineResponse;
  }

  /** Ends the child and its thread. */
  async stop(): Promise<void> {
    this.kill();
    process.off('exit', this.kill);
    this.port.close();
    await this.worker.terminate();
  }
}
