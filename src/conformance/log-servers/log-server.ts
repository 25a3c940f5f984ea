import { z } from 'zod';
import type { AnyMessage } from '../programs/local-state.ts';
import type { Call, SentMessage } from '../programs/protocol.ts';
import { type JsonLine, validateLine } from '../programs/protocol-client.ts';
import type { ProgramOptions } from '../programs/role.ts';
import { type AnyServerEvent, LiveServer } from '../servers/live-server.ts';
import { ADAPTED_PROTOCOL, Hello, type ObservedServer, observe, Response, UNSTARTED } from './protocol.ts';

const CompiledResponse = z.compile(Response);

/** A running Multi-Paxos server. */
export class LogServer extends LiveServer<ObservedServer> {
  observed = UNSTARTED;
  /** Whether the server reports its state when it starts, as a search needs. */
  reportsState = false;
  /** The slots in which the latest response has a new decision or a new vote. */
  changedSlots: number[] = [];
  private latestLine: JsonLine | undefined;

  constructor(id: string, servers: readonly string[], options: ProgramOptions) {
    super(id, servers, { ...options, adaptedProtocol: ADAPTED_PROTOCOL });
  }

  override async start(): Promise<void> {
    await super.start();
    this.reportsState = (this.reported ?? null) !== null;
  }

  override take(event: AnyServerEvent): Promise<readonly AnyMessage[]> {
    return event.type === 'start' ? this.sendUnsent() : super.take(event);
  }

  protected checkHello(line: JsonLine): void {
    validateLine(Hello, line, /* callIndex */ 0);
  }

  protected absorb(call: Call, line: JsonLine): readonly AnyMessage[] {
    validateLine(CompiledResponse, line, /* callIndex */ 0);
    this.latestLine = line;
    // The validated copy would lack keys that are named `__proto__`.
    const response = line.value as Response;
    const before = call.type === 'step' || call.type === 'restart' ? this.observed : UNSTARTED;
    this.observed = observe(before, call.type === 'step' ? call.event : undefined, response);
    this.changedSlots = listChangedSlots(before, this.observed, response);
    if (call.type !== 'step') return [];
    const send = before.unsent.length > 0 ? before.unsent.concat(response.send ?? []) : (response.send ?? []);
    return this.client.normalize(send as SentMessage[], { call, self: this.self }, line);
  }

  private async sendUnsent(): Promise<readonly AnyMessage[]> {
    const { answers: _, unsent, ...rest } = this.observed;
    this.observed = { ...rest, unsent: [] };
    this.changedSlots = [];
    const start = { call: { type: 'restart' } as const, self: this.self };
    return this.client.normalize(unsent as SentMessage[], start, this.latestLine!);
  }
}

function listChangedSlots(before: ObservedServer, after: ObservedServer, response: Response): number[] {
  const slots: number[] = [];
  if (after.decided !== before.decided)
    for (const [slot] of response.decided ?? []) if (!(slot in before.decided)) slots.push(slot);
  if (after.votes !== before.votes)
    for (const [slot] of response.votes ?? [])
      if (after.votes?.[slot] !== before.votes?.[slot]) slots.push(slot);
  return slots;
}
