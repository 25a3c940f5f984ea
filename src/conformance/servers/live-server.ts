import { isSameJson } from '../../../model-check/internal.ts';
import { ChildProgram } from '../programs/child.ts';
import { restoreOwnSender } from '../programs/forwarding.ts';
import type { CallOptions } from '../programs/limits.ts';
import type { AnyMessage, Finding } from '../programs/local-state.ts';
import type { Call, HelloResponse, Self } from '../programs/protocol.ts';
import { type JsonLine, ProtocolClient } from '../programs/protocol-client.ts';
import type { ProgramOptions } from '../programs/role.ts';
import type { ReadAnswers } from '../programs/server-state.ts';
import { explainFailedStart, startUseAndStop } from '../programs/startup.ts';
import { assignServers, nameServerOption, refuseMixedLinks } from './assignment.ts';
import { FunctionClient } from './function-client.ts';

export interface AnyServerEvent {
  readonly type: string;
}

/** What leaves a server in one step. */
export interface Output {
  readonly sent: readonly AnyMessage[];
  readonly answers: ReadAnswers;
}

export const NO_OUTPUT: Output = { sent: [], answers: [] };

/** Returns an event as the server gets it. Walks draw events by their type, so the timer `election` has a type of its own. */
export const toProtocolEvent = (event: AnyServerEvent): AnyServerEvent =>
  event.type === 'election' ? { ...event, type: 'timer' } : restoreOwnSender(event);

/**
 * One server in a process or a function of its own, which goes on from step to step. Walks seldom meet a state twice,
 * so no response is recorded for later. The methods throw or reject with a `ProgramError` if the program misbehaves.
 */
export abstract class LiveServer<State> {
  readonly name = 'server';
  /** The page of the manual that describes the protocol. */
  readonly guide?: string;
  readonly options: ProgramOptions;
  readonly self: Extract<Self, { role: 'server' }>;
  /** What the checker knows about the server after its latest response. */
  abstract observed: State;
  /** The state in the latest response, which a stateless program gets back. */
  reported: unknown;
  readonly findings: Finding[] = [];
  callCount = 0;
  protected readonly client: ProtocolClient | FunctionClient;
  /** The events since the last reset. They are kept only if a crash may undo the last write. */
  private readonly history: AnyServerEvent[] = [];
  /** The position in `history` of the last event that has changed the state, unless a crash has followed. */
  private lastWrite: number | undefined;

  constructor(id: string, servers: readonly string[], options: ProgramOptions) {
    const { command, timeout, onStderr, createServer } = options;
    this.options = options;
    this.self = { role: 'server', id, servers };
    this.client = createServer
      ? new FunctionClient(servers, createServer, options)
      : new ProtocolClient('server', servers, new ChildProgram(command, timeout, onStderr));
  }

  get hello(): HelloResponse {
    return this.client.hello;
  }

  get mayLoseWrite(): boolean {
    return this.lastWrite !== undefined;
  }

  async start(): Promise<void> {
    const line = await this.client.open();
    this.checkHello?.(line);
    await this.reset();
  }

  stop(): Promise<void> {
    return this.client.stop();
  }

  /** Starts the server with an empty disk. */
  async reset(needsNewProcess = false): Promise<void> {
    if (needsNewProcess) this.client.isOpen = false;
    this.history.length = 0;
    this.lastWrite = undefined;
    await this.respond({ type: this.hello.kind === 'stateless' ? 'init' : 'reset', self: this.self });
  }

  /** Gives the server an event or a crash. */
  take(event: AnyServerEvent): Output | Promise<Output> {
    return this.hello.writeBehind ? this.takeWithWriteBehind(event) : this.respondTo(event);
  }

  /** Validates what the kind of server demands of the response to `hello`. */
  protected checkHello?(line: JsonLine): void;

  /** Validates a response, and updates `observed`. */
  protected abstract absorb(call: Call, line: JsonLine): Output;

  /** To lose the last write, a crash first takes the server back to the state before that write. */
  private async takeWithWriteBehind(event: AnyServerEvent & { readonly lost?: true }): Promise<Output> {
    if (event.lost) {
      const kept = this.history.slice(0, this.lastWrite);
      await this.reset();
      for (const earlier of kept) await this.takeWithWriteBehind(earlier);
    }
    const before = this.reported;
    const output = await this.respondTo(event);
    if (event.type === 'crash') this.lastWrite = undefined;
    else if (!isSameJson(before, this.reported)) this.lastWrite = this.history.length;
    this.history.push(event.lost ? { type: 'crash' } : event);
    return output;
  }

  private respondTo(event: AnyServerEvent): Output | Promise<Output> {
    const call =
      event.type === 'crash' ? { type: 'restart' } : { type: 'step', event: toProtocolEvent(event) };
    const isStateless = this.hello.kind === 'stateless';
    return this.respond(
      (isStateless ? { ...call, self: this.self, state: this.reported ?? null } : call) as Call,
    );
  }

  private respond(call: Call): Output | Promise<Output> {
    this.callCount += 1;
    const line = this.client.callOnce(call);
    return line instanceof Promise
      ? line.then((arrived) => this.accept(call, arrived))
      : this.accept(call, line);
  }

  private accept(call: Call, line: JsonLine): Output {
    const output = this.absorb(call, line);
    this.reported = (line.value as { readonly state?: unknown }).state;
    return output;
  }
}

/** Starts a program for each server, calls `use`, and stops the programs. */
export function withLiveServers<Server extends LiveServer<unknown>, T>(
  Kind: new (id: string, servers: readonly string[], options: ProgramOptions) => Server,
  names: readonly string[],
  programs: { readonly commands: readonly string[]; readonly callOptions: CallOptions },
  use: (servers: readonly Server[]) => Promise<T>,
): Promise<T> {
  const option = nameServerOption(programs.callOptions);
  const commands = [...assignServers(programs.commands, names, option)];
  function* createServers() {
    for (const id of names) {
      const [command] = commands.find(([, ids]) => ids.includes(id))!;
      yield new Kind(id, names, { ...programs.callOptions, command });
    }
  }
  const start = (server: Server) =>
    server.start().catch((error) => {
      throw explainFailedStart(server, option, error);
    });
  return startUseAndStop(createServers(), start, (servers) => {
    refuseMixedLinks(servers);
    return use(servers);
  });
}
