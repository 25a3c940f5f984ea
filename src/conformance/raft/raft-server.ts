import type { Call } from '../programs/protocol.ts';
import type { JsonLine } from '../programs/protocol-client.ts';
import type { RaftServerState } from '../programs/server-state.ts';
import { copyJson } from '../servers/copy-json.ts';
import { LiveServer, type Output } from '../servers/live-server.ts';
import { type ObservedProgram, type ObservedTransition, refuseShiftedStart } from './recorded-responses.ts';

/** The warnings about a wrapper read only the first steps of each server. */
const MAX_KEPT_TRANSITIONS = 2000;

/** A running Raft server. */
export class RaftServer extends LiveServer<RaftServerState> implements ObservedProgram {
  observed: RaftServerState = { role: 'follower', term: 0, log: [], commit: 0 };
  initial = this.observed;
  readonly transitions: ObservedTransition[] = [];

  protected absorb(call: Call, line: JsonLine): Output {
    const { state, send, reads = [] } = this.client.parseResponse({ call, self: this.self }, line);
    const before = this.observed;
    // The properties and the recovery take a part of the state for unchanged if it is the same object as before.
    // The client of a function has already reused those parts.
    const after = (this.options.createServer ? state : copyJson(state, before)) as RaftServerState;
    this.observed = after;
    const type: string = call.type === 'step' ? call.event.type : call.type;
    if (type === 'init' || type === 'reset') {
      this.initial = after;
      refuseShiftedStart(this.options, after, []);
    } else if (this.transitions.length < MAX_KEPT_TRANSITIONS) {
      this.transitions.push({ before, after, isRestart: type === 'restart' });
      if (type === 'time-out' && before === this.initial) refuseShiftedStart(this.options, before, send);
    }
    return { sent: send, answers: reads };
  }
}
