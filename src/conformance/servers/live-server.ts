import { ChildProgram } from '../programs/child.ts';
import type { CallOptions } from '../programs/limits.ts';
import type { AnyMessage } from '../programs/local-state.ts';
import type { Call, HelloResponse, Self } from '../programs/protocol.ts';
import { type JsonLine, ProtocolClient } from '../programs/protocol-client.ts';
import type { ProgramOptions } from '../programs/role.ts';
import { explainFailedStart, startUseAndStop } from '../programs/startup.ts';
import { assignServers, refuseMixedLinks } from './assignment.ts';
import { FunctionClient } from './function-client.ts';

export interface AnyServerEvent {
  readonly type: string;
}

/**
 * One server in a process or a function of its own, which goes on from step to step. Walks seldom meet a state twice,
 * so no response is recorded for later. The methods reject with a `ProgramError` if the program misbehaves.
 */
export abstract class LiveServer<State> {
  readonly name = 'server';
  readonly options: ProgramOptions;
  readonly self: Extract<Self, { role: 'server' }>;
  /** What the checker knows about the server after its latest response. */
  abstract observed: State;
  /** The state in the latest response, which a stateless program gets back. */
  reported: unknown;
  protected readonly client: ProtocolClient | FunctionClient;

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

  async start(): Promise<void> {
    this.checkHello(await this.client.open());
    await this.reset();
  }

  stop(): Promise<void> {
    return this.client.stop();
  }

  /** Starts the server with an empty disk. */
  async reset(needsNewProcess = false): Promise<void> {
    if (needsNewProcess) this.client.isOpen = false;
    await this.respond({ type: this.hello.kind === 'stateless' ? 'init' : 'reset', self: this.self });
  }

  /** Gives the server an event or a crash, and returns the messages that leave it. */
  take(event: AnyServerEvent): Promise<readonly AnyMessage[]> {
    const translated = this.options.adaptedProtocol?.translateInput(event as never) ?? event;
    const fields = this.hello.kind === 'stateless' && { self: this.self, state: this.reported ?? null };
    const call =
      event.type === 'crash'
        ? { type: 'restart', ...fields }
        : { type: 'step', ...fields, event: translated };
    return this.respond(call as Call);
  }

  /** Validates what the kind of server demands of the response to `hello`. */
  protected abstract checkHello(line: JsonLine): void;

  /** Validates a response, updates `observed`, and returns the messages that leave the server. */
  protected abstract absorb(call: Call, line: JsonLine): readonly AnyMessage[];

  private async respond(call: Call): Promise<readonly AnyMessage[]> {
    const line = await this.client.callOnce(call);
    const sent = this.absorb(call, line);
    this.reported = (line.value as { readonly state?: unknown }).state;
    return sent;
  }
}

/** Starts a program for each server, calls `use`, and stops the programs. */
export function withLiveServers<Server extends LiveServer<unknown>, T>(
  Kind: new (id: string, servers: readonly string[], options: ProgramOptions) => Server,
  names: readonly string[],
  programs: { readonly commands: readonly string[]; readonly callOptions: CallOptions },
  use: (servers: readonly Server[]) => Promise<T>,
): Promise<T> {
  const commands = [...assignServers(programs.commands, names)];
  function* createServers() {
    for (const id of names) {
      const [command] = commands.find(([, ids]) => ids.includes(id))!;
      yield new Kind(id, names, { ...programs.callOptions, command });
    }
  }
  const start = (server: Server) =>
    server.start().catch((error) => {
      throw explainFailedStart(server, /* origin, for errors */ '--server', error);
    });
  return startUseAndStop(createServers(), start, (servers) => {
    refuseMixedLinks(servers);
    return use(servers);
  });
}
