import { isSameJson } from '../../../model-check/internal.ts';
import type { AnyMessage } from '../programs/local-state.ts';
import type { Call } from '../programs/protocol.ts';
import { type JsonLine, ProgramError } from '../programs/protocol-client.ts';
import type { RaftServerState } from '../programs/server-state.ts';
import { LiveServer } from '../servers/live-server.ts';
import { type ObservedProgram, type ObservedTransition, refuseShiftedStart } from './recorded-responses.ts';

/** The warnings about a wrapper read only the first steps of each server. */
const MAX_KEPT_TRANSITIONS = 2000;

/** A running Raft server that is a function. */
export class RaftServer extends LiveServer<RaftServerState> implements ObservedProgram {
  observed: RaftServerState = { role: 'follower', term: 0, log: [], commit: 0 };
  readonly transitions: ObservedTransition[] = [];
  private isInitial = true;
  private readCount = 0;

  protected checkHello(): void {
    if (this.hello.writeBehind)
      throw new ProgramError(
        'malformed',
        'announces writeBehind, which needs a process: for a function, list a timer that finishes the write',
      );
  }

  protected absorb(call: Call, line: JsonLine): readonly AnyMessage[] {
    const { state, send } = this.client.parseResponse({ call, self: this.self }, line);
    const [before, after] = [this.observed, state as RaftServerState];
    // The properties skip a log that is the same object as before.
    if (isSameJson(after.log, before.log)) after.log = before.log;
    if (after['snapshot'] && isSameJson(after['snapshot'], before['snapshot']))
      after['snapshot'] = before['snapshot'];
    const type: string = call.type === 'step' ? call.event.type : call.type;
    const isStart = type === 'init' || type === 'reset';
    if (isStart) refuseShiftedStart(this.options.command, after, []);
    else if (this.isInitial && type === 'time-out') refuseShiftedStart(this.options.command, before, send);
    this.isInitial = isStart;
    this.readCount = isStart ? 0 : this.readCount + Number(type === 'read');
    // The system names a read by this count, as it does for a process.
    if (this.hello.reads) after['taken'] = { read: this.readCount };
    this.observed = after;
    if (!isStart && this.transitions.length < MAX_KEPT_TRANSITIONS)
      this.transitions.push({ before, after, isRestart: type === 'restart' });
    return send;
  }
}
