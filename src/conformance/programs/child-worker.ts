/** A worker thread that owns a child process, so that the calling thread can block until the answer arrives. */
import { isUtf8 } from 'node:buffer';
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { workerData } from 'node:worker_threads';
import { killGroup } from '../../kill-group.ts';
import type { Line, LineRequest, LineResponse, WorkerOptions } from './child.ts';

/** Bytes in a line at most: more is not read. */
const LONGEST = 1 << 20;
/** Characters of its last standard error that are kept, for the report of its end. */
const STDERR_TAIL = 500;
/** The first answer may take at least this many seconds: its time includes the start of the process. */
const STARTUP = 10;
/** Stack frames of Node and Java after the first, and stacks of Go: they follow the error message, and would displace it. */
const FRAMES = /(\n[ \t]+at .*)(?:\n[ \t]+at .*)+|\ngoroutine \d+ \[[\s\S]*/g;

const { command, timeout, port, counters } = workerData as WorkerOptions;

/** One run of the child. */
class Run {
  private readonly child: ChildProcessWithoutNullStreams;
  private rest: Buffer[] = [];
  private restBytes = 0;
  private lines = 0;
  private stderrTail = '';
  private waiting = 0;
  private received: Line[] = [];
  private timer: NodeJS.Timeout | undefined;
  /** A line without a call: a problem of the next call. */
  private stray: Line | undefined;
  ended: LineResponse['problem'];

  constructor() {
    // A process group of its own, so that what it starts ends with it.
    this.child = spawn(command, { shell: true, detached: process.platform !== 'win32' });
    counters[1] = this.child.pid ?? 0;
    this.child.stdin.on('error', () => {});
    this.child.stdout.on('data', (chunk: Buffer) => this.receive(chunk));
    this.child.stderr.setEncoding('utf8').on('data', (text: string) => {
      this.stderrTail = (this.stderrTail + text).slice(-20 * STDERR_TAIL);
    });
    this.child.on('error', (error) => this.end('death', `cannot be started: ${error.message}`));
    this.child.on('close', (status, signal) => {
      const how = signal === null ? `exit status ${status}` : signal;
      const tail = this.stderrTail.replace(FRAMES, '$1').slice(-STDERR_TAIL).trim();
      this.end('death', `ends (${how})${tail === '' ? '' : `; stderr: ${tail}`}`);
    });
  }

  exchange(lines: readonly string[]): void {
    this.received = [];
    this.waiting = lines.length;
    if (this.stray) this.end('garbage', `writes output line ${this.stray.number} without a call`);
    else if (this.ended) this.answer();
    else {
      this.child.stdin.write(lines.map((line) => `${line}\n`).join(''));
      this.wait();
    }
  }

  kill(): void {
    clearTimeout(this.timer);
    const { pid } = this.child;
    if (pid !== undefined && this.child.exitCode === null) killGroup(pid);
  }

  private wait(): void {
    clearTimeout(this.timer);
    const seconds = this.lines === 0 ? Math.max(timeout, STARTUP) : timeout;
    this.timer = setTimeout(
      () => this.end('hang', `gives no answer within ${seconds} s (does it flush its output?)`),
      seconds * 1000,
    );
  }

  private receive(chunk: Buffer): void {
    let from = 0;
    for (let at = chunk.indexOf(10); at !== -1 && !this.ended; at = chunk.indexOf(10, from)) {
      this.receiveLine(Buffer.concat([...this.rest, chunk.subarray(from, at)]));
      this.rest = [];
      this.restBytes = 0;
      from = at + 1;
    }
    if (this.ended) return;
    this.rest.push(chunk.subarray(from));
    this.restBytes += chunk.length - from;
    if (this.restBytes > LONGEST) this.endTooLong(this.lines + 1);
  }

  private endTooLong(number: number): void {
    this.end('garbage', `writes output line ${number}, which has more than ${LONGEST} bytes`);
  }

  private receiveLine(bytes: Buffer): void {
    this.lines += 1;
    if (bytes.length > LONGEST) this.endTooLong(this.lines);
    else if (!isUtf8(bytes)) this.end('garbage', `writes output line ${this.lines}, which is not UTF-8`);
    else this.accept({ number: this.lines, text: bytes.toString() });
  }

  private accept(line: Line): void {
    if (this.waiting === this.received.length) {
      this.stray ??= line;
      return;
    }
    this.received.push(line);
    Atomics.add(counters, 2, 1);
    if (this.received.length < this.waiting) {
      this.wait();
    } else {
      clearTimeout(this.timer);
      this.answer();
    }
  }

  /** Only the first thing that goes wrong is reported. */
  private end(kind: 'death' | 'hang' | 'garbage', text: string): void {
    if (this.ended) return;
    this.ended = { kind, text };
    this.kill();
    if (this.waiting > this.received.length) this.answer();
  }

  private answer(): void {
    const problem = this.received.length < this.waiting ? this.ended : undefined;
    port.postMessage({ lines: this.received, ...(problem ? { problem } : {}) } satisfies LineResponse);
    this.waiting = 0;
    this.received = [];
    Atomics.add(counters, 0, 1);
    Atomics.notify(counters, 0);
  }
}

let run: Run | undefined;

port.on('message', ({ lines, fresh }: LineRequest) => {
  if (fresh || !run) {
    run?.kill();
    run = new Run();
  }
  run.exchange(lines);
});
