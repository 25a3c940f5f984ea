/** Traces of any length, of a log that is truncated as it grows. */
import { encodeCommand } from '../../spec/multi-paxos/state-machine.ts';
import { TraceHeader, type TraceLine } from '../../src/systems/trace-format.ts';
import { type RoleEvent, toTraceLine } from '../../src/systems/trace-record.ts';
import {
  type AnyMessage,
  type AnyRoleEvent,
  type AnyRoleState,
  createParticipants,
  type Participant,
} from '../../src/traces/participants.ts';

export const header = TraceHeader.parse({
  format: 'synod-trace/1',
  system: 'multi-paxos',
  acceptors: ['a1', 'a2', 'a3'],
  leaders: ['p1', 'p2'],
  replicas: ['r1', 'r2'],
  tells: ['r1'],
  announcesTo: { r1: ['p1', 'p2', 'r2'] },
  window: 8,
});

/** Commands after which the replicas truncate the log, and after which another begins to lead. */
const TRUNCATE = 20;
const ELECT = 1000;

/**
 * The lines of a log of that many commands: a leader receives one after the other, and every message is delivered. Some 11 lines for
 * each command.
 *
 * @param length of the value that a command writes, in characters
 */
export function* longTrace(commands: number, length: number): Generator<TraceLine> {
  const { byName } = createParticipants(header);
  const states = new Map<string, AnyRoleState>([...byName].map(([id, { initial }]) => [id, { ...initial }]));
  const queue: [string, AnyRoleEvent][] = [];
  const take = function* (actor: string, event: AnyRoleEvent): Generator<TraceLine> {
    queue.push([actor, event]);
    for (let next = queue.shift(); next; next = queue.shift()) {
      const [id, due] = next;
      const { state, send } = (byName.get(id) as Participant).transition(states.get(id) as AnyRoleState, due);
      states.set(id, state);
      yield toTraceLine(id, due as RoleEvent, send);
      for (const message of send as readonly AnyMessage[])
        for (const to of message.to) if (byName.has(to)) queue.push([to, { type: 'receive', message }]);
    }
  };
  for (let k = 0; k < commands; k++) {
    const leader = `p${1 + (Math.floor(k / ELECT) % 2)}`;
    if (k % ELECT === 0) yield* take(leader, { type: 'time-out' });
    const operation = JSON.stringify({ op: 'set', key: `k${k % 10}`, value: `${k} `.padEnd(length, '.') });
    const value = encodeCommand({ client: `c${k % 5}`, number: Math.floor(k / 5) + 1, operation });
    yield* take(leader, { type: 'request', value });
    if (k % TRUNCATE === TRUNCATE - 1) for (const id of ['r1', 'r2']) yield* take(id, { type: 'truncate' });
  }
}
