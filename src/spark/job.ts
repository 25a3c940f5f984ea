import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { InputError } from '../support/input-error.ts';
import { tryParseJson } from '../support/json.ts';
import { killProcessGroup } from '../support/kill-group.ts';

/** This path works from this file and from the bundled CLI: both are two folders below the package's root. */
const SCRIPT_PATH = fileURLToPath(new URL('../../src/spark/search.py', import.meta.url));

/** How long the job may take to delete the search's stored states and stop, before it is killed. */
const SHUTDOWN_TIMEOUT_MS = 60_000;
/** The maximum number of characters that are shown of Spark's error message. */
const MAX_CAUSE_LENGTH = 300;

/** One line of JSON from the job. It has exactly one of these fields. */
interface JobMessage {
  /** A chunk of a result that is a list. More lines follow. */
  readonly rows?: unknown[];
  /** Completes the oldest pending request. If `rows` came before, they are the result instead. */
  readonly result?: unknown;
  /** Says why a request has failed. */
  readonly error?: string;
  /**
   * Says that a Spark query has had no executor (a worker process of Spark) for some time. This line may come
   * at any time.
   */
  readonly waiting?: 'executors';
}

/**
 * A running Spark job: starts search.py with spark-submit, and exchanges lines of JSON with it. The job
 * responds to requests in order. Requests and responses go over a Unix socket in a private temporary folder,
 * because spark-submit does not forward its standard input.
 */
export class SparkJob {
  private readonly folder = createPrivateFolder();
  private readonly logPath = join(this.folder, 'spark.log');
  private readonly server = createServer();
  private readonly child: ChildProcess;
  private readonly onWaiting: (logPath: string) => void;
  /** Resolves when spark-submit has exited, or has failed to start. */
  private readonly exited: Promise<void>;
  /** Resolves when the job has connected to the socket. */
  private readonly connected: Promise<Socket>;
  private socket: Socket | undefined;
  /** The requests that have no result yet, oldest first. */
  private readonly pendingRequests: { resolve(result: unknown): void; reject(error: Error): void }[] = [];
  /** The chunks of rows received so far for the oldest pending request. */
  private rowChunks: unknown[][] = [];
  /** The first failure. All pending and later requests are rejected with it. */
  private failure: InputError | undefined;
  /**
   * Whether `close` must leave the folder in place, because an error message refers to Spark's log file in
   * it.
   */
  private keepsLog = false;
  private isClosed = false;

  /** @param onWaiting is called with the path of Spark's log when a query has no executor to run on */
  constructor(onWaiting: (logPath: string) => void) {
    this.onWaiting = onWaiting;

    const socketPath = join(this.folder, 'socket');
    this.connected = new Promise((resolve) =>
      this.server.once('connection', (socket) => {
        this.socket = socket;
        // Ignore a broken connection here. The handler of the process's exit reports the cause.
        socket.on('error', () => {});
        createInterface({ input: socket })
          .on('line', (line) =>
            this.handleMessage((tryParseJson(line) ?? { error: 'its response was truncated' }) as JobMessage),
          )
          .on('error', () => {});
        resolve(socket);
      }),
    );
    this.server.on('error', (error) => this.fail(createSocketError(error))).listen(socketPath);

    const sparkHome = process.env['SPARK_HOME'];
    const command = sparkHome ? join(sparkHome, 'bin', 'spark-submit') : 'spark-submit';
    const logFd = openSync(this.logPath, 'w');
    // The job gets its own process group, so that Ctrl-C does not kill it before it has cleaned up.
    this.child = spawn(command, ['--deploy-mode', 'client', SCRIPT_PATH, socketPath], {
      stdio: ['ignore', logFd, logFd],
      detached: true,
    });
    closeSync(logFd);

    this.exited = new Promise((resolve) => {
      this.child.on('error', ({ code }: NodeJS.ErrnoException) => {
        const remedy = 'install Apache Spark, and set SPARK_HOME or put spark-submit on the PATH';
        this.fail(new InputError(`--engine spark: cannot start ${command}: ${code}; ${remedy}`));
        resolve();
      });
      this.child.on('exit', (status, signal) => {
        this.failWithCause(
          signal ? `it was killed by ${signal}` : (findCauseInLog(this.logPath) ?? `exit status ${status}`),
        );
        // Kill any processes that spark-submit has left behind.
        this.kill('SIGKILL');
        resolve();
      });
    });
  }

  /**
   * Calls a method of the class `Search` in search.py, and returns its result.
   *
   * @throws InputError if Spark is missing or fails
   */
  request<T>(method: string, ...args: readonly unknown[]): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      if (this.failure) throw this.failure;
      const line = `${JSON.stringify([method, ...args])}\n`;
      this.pendingRequests.push({ resolve, reject });
      void this.connected.then((socket) => socket.write(line));
    });
  }

  /**
   * Cancels the running query, waits for the job to exit, and removes the temporary folder, unless an error
   * message has referred to Spark's log file in it.
   */
  async close(): Promise<void> {
    this.isClosed = true;
    this.server.close();
    // Closing the socket tells the job to clean up and exit. A job that has not connected needs a signal.
    if (this.socket) this.socket.destroy();
    else if (this.child.exitCode === null) this.kill('SIGTERM');
    const timer = setTimeout(() => this.kill('SIGKILL'), SHUTDOWN_TIMEOUT_MS);
    await this.exited;
    clearTimeout(timer);
    if (!this.keepsLog) rmSync(this.folder, { recursive: true, force: true });
  }

  private handleMessage({ rows, result, error, waiting }: JobMessage): void {
    if (waiting) this.onWaiting(this.logPath);
    else if (rows) this.rowChunks.push(rows);
    else if (error !== undefined) this.failWithCause(error);
    else {
      this.pendingRequests.shift()?.resolve(this.rowChunks.length > 0 ? this.rowChunks.flat() : result);
      this.rowChunks = [];
    }
  }

  /** Reports that the job has failed, unless it is being closed or has failed before. */
  private failWithCause(cause: string): void {
    if (this.isClosed || this.failure) return;
    this.keepsLog = true;
    const summary = summarizeError(cause).slice(0, MAX_CAUSE_LENGTH);
    this.fail(new InputError(`--engine spark: the job failed (${summary}); see ${this.logPath}`));
  }

  /** Rejects all pending and future requests. */
  private fail(error: InputError): void {
    this.failure ??= error;
    for (const { reject } of this.pendingRequests.splice(0)) reject(this.failure);
  }

  /** Sends a signal to the job's whole process group. */
  private kill(signal: NodeJS.Signals): void {
    if (this.child.pid !== undefined) killProcessGroup(this.child.pid, signal);
  }
}

/**
 * Returns the most telling line of an error message. That is the last line of the form "SomeError: ...", as
 * at the end of a Python traceback, or else the first line.
 */
function summarizeError(error: string): string {
  const lines = error.trim().split('\n');
  return lines.findLast((line) => /^[\w.]*Error: /.test(line)) ?? lines[0] ?? '';
}

function createPrivateFolder(): string {
  try {
    return mkdtempSync(join(tmpdir(), 'synod-'));
  } catch (error) {
    throw createSocketError(error as Error);
  }
}

const createSocketError = ({ code }: NodeJS.ErrnoException) =>
  new InputError(
    `cannot create a socket for Spark in ${tmpdir()}: ${code}; set TMPDIR to a writable folder with a short path`,
  );

/**
 * Returns the line of Spark's log that most likely explains a failure: the last line that names an error, or
 * else the very last line, unless that is empty or an INFO message.
 */
function findCauseInLog(logPath: string): string | undefined {
  try {
    const linesFromEnd = readFileSync(logPath, 'utf8').trim().split('\n').reverse();
    const errorLine = linesFromEnd.find((line) => /(Error|Exception): /.test(line));
    return errorLine ?? (/^$| INFO /.test(linesFromEnd[0] ?? '') ? undefined : linesFromEnd[0]);
  } catch {
    return undefined;
  }
}
