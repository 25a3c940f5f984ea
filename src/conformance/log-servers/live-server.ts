import { ChildProgram } from '../programs/child.ts';
import type { CallOptions } from '../programs/limits.ts';
import type { AnyMessage } from '../programs/local-state.ts';
import type { Call, HelloResponse, Self, SentMessage } from '../programs/protocol.ts';
import { type JsonLine, ProtocolClient, validateLine } from '../programs/protocol-client.ts';
import type { ProgramOptions } from '../programs/role.ts';
import {
  ADAPTED_PROTOCOL,
  Hello,
  type ObservedServer,
  observe,
  Response,
  toProtocolEvent,
  UNSTARTED,
} from './protocol.ts';

/**
 * One Multi-Paxos server in a process of its own, which goes on from step to step. Walks seldom meet a state twice,
 * so no response is recorded for later. The methods throw a `ProgramError` if the program misbehaves.
 */
export class LiveServer {
  readonly name = 'server';
  readonly options: ProgramOptions;
  readonly self: Self;
  observed: ObservedServer = UNSTARTED;
  /** Whether the server reports its state when it starts, as a search needs. */
  reportsState = false;
  /** The state in the latest response, which a stateless program gets back. */
  private reported: unknown;
  private readonly client: ProtocolClient;
  private latestLine: JsonLine | undefined;

  constructor(command: string, id: string, servers: readonly string[], options: CallOptions) {
    this.options = { ...options, command, adaptedProtocol: ADAPTED_PROTOCOL };
    this.self = { role: 'server', id, servers };
    this.client = new ProtocolClient(
      'server',
      servers,
      new ChildProgram(command, options.timeout, options.onStderr),
    );
  }

  get hello(): HelloResponse {
    return this.client.hello;
  }

  start(): void {
    validateLine(Hello, this.client.open(), /* callIndex */ 0);
    this.reset();
    this.reportsState = (this.reported ?? null) !== null;
  }

  stop(): Promise<void> {
    return this.client.stop();
  }

  /** Starts the server with an empty disk. */
  reset(needsNewProcess = false): void {
    if (needsNewProcess) this.client.isOpen = false;
    const call: Call = { type: this.hello.kind === 'stateless' ? 'init' : 'reset', self: this.self };
    this.observed = observe(UNSTARTED, undefined, this.respond(call));
  }

  /** Gives the server an event or a crash, and returns the messages that leave it. */
  take(event: { readonly type: string }): AnyMessage[] {
    const { self, observed: before } = this;
    const fields = this.hello.kind === 'stateless' ? { self, state: this.reported ?? null } : undefined;
    if (event.type === 'crash') {
      this.observed = observe(before, undefined, this.respond({ type: 'restart', ...fields }));
      return [];
    }
    const call = { type: 'step', ...fields, event: toProtocolEvent(event) } as Call;
    const response = event.type === 'start' ? undefined : this.respond(call);
    this.observed = response ? observe(before, event, response) : { ...before, unsent: [] };
    const send = [...before.unsent, ...(response?.send ?? [])] as SentMessage[];
    return this.client.normalize(send, { call, self }, this.latestLine as JsonLine);
  }

  private respond(call: Call): Response {
    const [line] = this.client.callUnvalidated([call]) as [JsonLine];
    validateLine(Response, line, /* callIndex */ 0);
    this.latestLine = line;
    // The validated copy would lack keys that are named `__proto__`.
    const response = line.value as Response;
    this.reported = response.state;
    return response;
  }
}
