/** Calls a server that is a function in this process. Calls and responses are copied, as a pipe would copy them. */

import { clearInterval, setInterval } from 'node:timers';
import { inspect } from 'node:util';
import { noteSystemCall } from '../../../model-check/internal.ts';
import type { CallOptions } from '../programs/limits.ts';
import { type Call, PROTOCOL_VERSION } from '../programs/protocol.ts';
import { type JsonLine, ProgramError, ResponseReader } from '../programs/protocol-client.ts';
import { copyJson, NotJsonError } from './copy-json.ts';

type CreateServer = NonNullable<CallOptions['createServer']>;

/** The timeout is counted in ticks and not by the clock, so that a pause in the debugger is only one tick. */
const TICKS_PER_TIMEOUT = 10;

class ReturnedValue implements JsonLine {
  readonly number = 0;
  readonly value: object;
  readonly readStderr = undefined;

  constructor(value: object) {
    this.value = value;
  }

  get text(): string {
    return JSON.stringify({ ...this.value, id: undefined });
  }
}

export class FunctionClient extends ResponseReader {
  /** Whether a `respond` is ready for calls. If not, the next call makes a new one. */
  isOpen = false;
  private readonly createServer: CreateServer;
  private readonly options: CallOptions;
  private respond: ReturnType<CreateServer> | undefined;
  private watchdog: NodeJS.Timeout | undefined;
  /** Rejects the call that is waiting for its promise. */
  private rejectPending: ((error: unknown) => void) | undefined;
  private pendingTicks = 0;
  /** The fields of the latest response that the next one is likely to repeat. */
  private reusable: object = {};

  constructor(servers: readonly string[], createServer: CreateServer, options: CallOptions) {
    super('server', servers);
    this.createServer = createServer;
    this.options = options;
  }

  async open(): Promise<JsonLine> {
    this.respond = undefined;
    const line = await this.exchange({ type: 'hello', protocol: PROTOCOL_VERSION, role: 'server' });
    this.acceptHello(line);
    this.isOpen = true;
    return line;
  }

  callOnce(call: Call): JsonLine | Promise<JsonLine> {
    const isUsable = this.isOpen && !(call.type === 'reset' && this.hello.freshProcess);
    return isUsable ? this.exchange(call) : this.open().then(() => this.exchange(call));
  }

  async stop(): Promise<void> {
    this.isOpen = false;
    clearInterval(this.watchdog);
    this.watchdog = undefined;
  }

  private exchange(call: Call): JsonLine | Promise<JsonLine> {
    let response: unknown;
    noteSystemCall();
    try {
      this.respond ??= this.createServer();
      if (typeof this.respond !== 'function')
        throw new ProgramError(
          'malformed',
          `returns ${inspect(this.respond)}: expected the function respond`,
        );
      response = this.respond(copyJson(call) as never);
    } catch (error) {
      this.fail(error);
    }
    if (typeof Object(response).then !== 'function') return this.toLine(response);
    return this.watch(response as Promise<unknown>).then(this.toLine, this.fail);
  }

  private readonly fail = (error: unknown): never => {
    this.isOpen = false;
    if (error instanceof ProgramError) throw error;
    this.options.onException?.(error);
    const text = Object(error).stack ? String(error) : inspect(error);
    throw new ProgramError('death', `throws ${text}`, /* callIndex */ 0, error);
  };

  private readonly toLine = (response: unknown): JsonLine => {
    if (typeof response !== 'object' || response === null || Array.isArray(response))
      throw new ProgramError('malformed', `returns ${inspect(response)}: expected a response object`);
    try {
      const copy = copyJson(response, this.reusable) as Record<string, unknown>;
      const { state, decided, timers } = copy;
      this.reusable = { state, decided, timers, id: 0 };
      // A function needs no ids, but the schemas of the responses have one.
      copy['id'] = 0;
      return new ReturnedValue(copy);
    } catch (error) {
      if (!(error instanceof NotJsonError)) throw error;
      throw new ProgramError('malformed', `returns a response that is not JSON: ${error.describe()}`);
    }
  };

  /** One interval watches all calls, because a timer for each would take longer than most calls. */
  private watch(response: Promise<unknown>): Promise<unknown> {
    const { timeout } = this.options;
    this.watchdog ??= setInterval(
      () => {
        // Rejecting a call that has ended has no effect.
        if (++this.pendingTicks === TICKS_PER_TIMEOUT + 1)
          this.rejectPending?.(new ProgramError('hang', `does not respond within ${timeout} s`));
      },
      (timeout * 1000) / TICKS_PER_TIMEOUT,
    );
    this.pendingTicks = 0;
    return new Promise((resolve, reject) => {
      this.rejectPending = reject;
      response.then(resolve, reject);
    });
  }
}
