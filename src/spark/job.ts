import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { InputError } from '../input-error.ts';
import { tryParseJson } from '../json.ts';
import { killGroup } from '../kill-group.ts';

/** This file and the bundled command line are both two levels below the root of the package. */
const SCRIPT = fileURLToPath(new URL('../../src/spark/search.py', import.meta.url));

/** Milliseconds in which the job may delete its states and stop, before it is killed. */
const GRACE = 60_000;
/** Characters of Spark's message that are shown. */
const MAX_CAUSE_LENGTH = 300;

interface Reply {
  readonly rows?: unknown[];
  readonly result?: unknown;
  readonly error?: string;
  readonly waiting?: 'executors';
}

/** A run of search.py. Requests go over a socket in a private folder, since spark-submit does not pass on its input. */
export class SparkJob {
  private readonly folder = privateFolder();
  private readonly log = join(this.folder, 'spark.log');
  private readonly server = createServer();
  private readonly child: ChildProcess;
  private readonly onWaiting: (log: string) => void;
  /** Resolves when spark-submit has ended. */
  private readonly ended: Promise<void>;
  private readonly connected: Promise<Socket>;
  private socket: Socket | undefined;
  private readonly waiting: { resolve(result: unknown): void; reject(error: Error): void }[] = [];
  private rows: unknown[][] = [];
  private failure: InputError | undefined;
  private keepsLog = false;
  private isClosed = false;

  /** @param onWaiting called with the path of Spark's log when a query has no executor to run on */
  constructor(onWaiting: (log: string) => void) {
    this.onWaiting = onWaiting;
    const path = join(this.folder, 'socket');
    this.connected = new Promise((resolve) =>
      this.server.once('connection', (socket) => {
        this.socket = socket;
        // If the connection breaks, the end of the process says why.
        socket.on('error', () => {});
        createInterface({ input: socket })
          .on('line', (line) =>
            this.receive((tryParseJson(line) ?? { error: 'a reply was cut short' }) as Reply),
          )
          .on('error', () => {});
        resolve(socket);
      }),
    );
    this.server.on('error', (error) => this.fail(unusable(error))).listen(path);
    const home = process.env['SPARK_HOME'];
    const command = home ? join(home, 'bin', 'spark-submit') : 'spark-submit';
    const log = openSync(this.log, 'w');
    // In its own process group, Ctrl-C does not reach it before it has cleaned up.
    this.child = spawn(command, ['--deploy-mode', 'client', SCRIPT, path], {
      stdio: ['ignore', log, log],
      detached: true,
    });
    closeSync(log);
    this.ended = new Promise((resolve) => {
      this.child.on('error', ({ code }: NodeJS.ErrnoException) => {
        const expected = 'expected Apache Spark, in SPARK_HOME or else on the PATH';
        this.fail(new InputError(`--engine spark: ${command} cannot be started (${code}): ${expected}`));
        resolve();
      });
      this.child.on('exit', (status, signal) => {
        this.failWith(signal ? `it was killed by ${signal}` : (causeIn(this.log) ?? `exit status ${status}`));
        this.kill('SIGKILL');
        resolve();
      });
    });
  }

  /** @throws InputError if Spark is missing or fails */
  request<T>(method: string, ...args: readonly unknown[]): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      if (this.failure) throw this.failure;
      const line = `${JSON.stringify([method, ...args])}\n`;
      this.waiting.push({ resolve, reject });
      void this.connected.then((socket) => socket.write(line));
    });
  }

  /** Cancels the running query, and waits for the end of the job. */
  async close(): Promise<void> {
    this.isClosed = true;
    this.server.close();
    if (this.socket) this.socket.destroy();
    else if (this.child.exitCode === null) this.kill('SIGTERM');
    const timer = setTimeout(() => this.kill('SIGKILL'), GRACE);
    await this.ended;
    clearTimeout(timer);
    if (!this.keepsLog) rmSync(this.folder, { recursive: true, force: true });
  }

  private receive({ rows, result, error, waiting }: Reply): void {
    if (waiting) this.onWaiting(this.log);
    else if (rows) this.rows.push(rows);
    else if (error !== undefined) this.failWith(error);
    else {
      this.waiting.shift()?.resolve(this.rows.length > 0 ? this.rows.flat() : result);
      this.rows = [];
    }
  }

  private failWith(cause: string): void {
    if (this.isClosed || this.failure) return;
    this.keepsLog = true;
    const line = summarize(cause).slice(0, MAX_CAUSE_LENGTH);
    this.fail(new InputError(`--engine spark: the job failed (${line}): see ${this.log}`));
  }

  private fail(error: InputError): void {
    this.failure ??= error;
    for (const { reject } of this.waiting.splice(0)) reject(this.failure);
  }

  private kill(signal: NodeJS.Signals): void {
    if (this.child.pid !== undefined) killGroup(this.child.pid, signal);
  }
}

/** One line of an error. If a Python worker has failed, the cause is at the end of its traceback. */
function summarize(error: string): string {
  const lines = error.trim().split('\n');
  return lines.findLast((line) => /^[\w.]*Error: /.test(line)) ?? lines[0] ?? '';
}

function privateFolder(): string {
  try {
    return mkdtempSync(join(tmpdir(), 'synod-'));
  } catch (error) {
    throw unusable(error as Error);
  }
}

const unusable = ({ code }: NodeJS.ErrnoException) =>
  new InputError(
    `${tmpdir()}: no socket for Spark can be created there (${code}): expected a writable folder with a short path (set TMPDIR)`,
  );

/** The last line of a log that names an error; else its last line, unless that is routine. */
function causeIn(log: string): string | undefined {
  try {
    const lines = readFileSync(log, 'utf8').trim().split('\n').reverse();
    const named = lines.find((line) => /(Error|Exception): /.test(line));
    return named ?? (/^$| INFO /.test(lines[0] ?? '') ? undefined : lines[0]);
  } catch {
    return undefined;
  }
}
