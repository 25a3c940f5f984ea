import { z } from 'zod';
import type { Call, SentMessage } from '../programs/protocol.ts';
import { type JsonLine, validateInPlace, validateLine } from '../programs/protocol-client.ts';
import { type AnyServerEvent, LiveServer, NO_OUTPUT, type Output } from '../servers/live-server.ts';
import { Hello, type ObservedServer, observe, Response, UNSTARTED } from './protocol.ts';

const CompiledResponse = z.compile(Response);

/** A running Multi-Paxos server. */
export class LogServer extends LiveServer<ObservedServer> {
  override readonly guide = 'multi-paxos-server.md';
  observed = UNSTARTED;
  /** The slots in which the latest response has a new decision or a new vote. */
  changedSlots: number[] = [];
  private latestLine: JsonLine | undefined;

  override take(event: AnyServerEvent): Output | Promise<Output> {
    return event.type === 'start' ? this.sendUnsent() : super.take(event);
  }

  protected override checkHello(line: JsonLine): void {
    validateLine(Hello, line, /* callIndex */ 0);
  }

  protected absorb(call: Call, line: JsonLine): Output {
    const response = validateInPlace(CompiledResponse, line, /* callIndex */ 0);
    this.latestLine = line;
    const before = call.type === 'step' || call.type === 'restart' ? this.observed : UNSTARTED;
    this.observed = observe(before, call.type === 'step' ? call.event : undefined, response);
    this.changedSlots = listChangedSlots(before, this.observed, response);
    if (call.type !== 'step') return NO_OUTPUT;
    const send = before.unsent.length > 0 ? before.unsent.concat(response.send ?? []) : (response.send ?? []);
    const sent = this.client.normalize(send as SentMessage[], { call, self: this.self }, line);
    return { sent, answers: response.reads ?? [] };
  }

  private sendUnsent(): Output {
    const { unsent, ...rest } = this.observed;
    this.observed = { ...rest, unsent: [] };
    this.changedSlots = [];
    const start = { call: { type: 'restart' } as const, self: this.self };
    return { sent: this.client.normalize(unsent as SentMessage[], start, this.latestLine!), answers: [] };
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
