/** The rules by which a lagging replica catches up from a peer. */
import { describe, expect, test } from 'vitest';
import { replicaOf } from '../../../spec/multi-paxos/full/replica.ts';
import type { LogMessage } from '../../../spec/multi-paxos/message.ts';
import { journal } from '../../../spec/multi-paxos/model/journal.ts';
import { ACCEPTORS, actor, QUORUMS } from '../paper.ts';
import { accepted, decision, receive } from './log.ts';

const catchUp = { type: 'catch-up' as const };
const truncate = { type: 'truncate' as const };
const ask = (from: string, after: number): LogMessage => ({ type: 'ask', from, to: ['r1'], after });
const named = (id: string, announcesTo: string[] = []) =>
  actor(replicaOf(journal), {
    id,
    quorums: QUORUMS,
    announcesTo,
    replies: false,
    peers: ['r1', 'r2'].filter((other) => other !== id),
    acceptors: ACCEPTORS,
  });
/** r1, after it has learned commands with these letters in these slots. */
const having = (...entries: [number, string][]) => {
  const r1 = named('r1', ['p1', 'r2']);
  for (const [slot, letter] of entries)
    r1.takes(receive(decision('r2', ['r1'], slot, `c${slot}:1:${letter}`)));
  return r1;
};

describe('a replica', () => {
  test('asks for the slots after its last applied slot', () => {
    const r2 = named('r2');
    expect(r2.takes(catchUp)).toEqual({ rule: 'ask', send: [ask('r2', 0)] });
    r2.takes(receive(decision('r1', ['r2'], 1, 'c1:1:x')));
    r2.takes(receive(decision('r1', ['r2'], 3, 'c3:1:z')));
    expect(r2.takes(catchUp).send).toEqual([ask('r2', 1)]);
  });

  test('sends a peer only the decided slots after the requested one', () => {
    const r1 = having([1, 'x'], [2, 'y'], [4, 'z']);
    r1.takes(receive(accepted('a1', '1.p1 3 c3:1:w')));
    expect(r1.takes(receive(ask('r2', 1)))).toEqual({
      rule: 'supply',
      send: [decision('r1', ['r2'], 2, 'c2:1:y'), decision('r1', ['r2'], 4, 'c4:1:z')],
    });
    r1.ignores(receive(ask('r2', 4)));
  });

  test('sends at most 64 decisions at a time', () => {
    const r1 = having(...Array.from({ length: 100 }, (_, at): [number, string] => [at + 1, 'x']));
    const { send } = r1.takes(receive(ask('r2', 0)));
    expect(send).toHaveLength(64);
    const r2 = named('r2');
    for (const message of send) r2.takes(receive(message));
    expect(r2.takes(catchUp).send).toEqual([ask('r2', 64)]);
    expect(r1.takes(receive(ask('r2', 64))).send).toHaveLength(36);
  });

  test('sends a snapshot and the later decisions when asked for truncated slots', () => {
    const r1 = having([1, 'x'], [2, 'y'], [4, 'z']);
    r1.takes(truncate);
    r1.takes(receive(decision('r2', ['r1'], 3, 'c3:1:w')));
    r1.takes(receive(decision('r2', ['r1'], 6, 'c6:1:v')));
    const { send } = r1.takes(receive(ask('r2', 1)));
    expect(send).toMatchObject([
      { type: 'snapshot', from: 'r1', to: ['r2'], last: 4, machine: 'xywz' },
      decision('r1', ['r2'], 6, 'c6:1:v'),
    ]);
    const r2 = named('r2', ['p2']);
    const installed = r2.takes(receive(send[0] as LogMessage));
    // The recipients of its decisions learn how much of the log is decided.
    expect(installed).toEqual({
      rule: 'install',
      send: [{ type: 'truncated', from: 'r2', to: ['p2'], last: 4 }],
    });
    r2.takes(receive(send[1] as LogMessage));
    expect(r2.state).toMatchObject({ applied: 4, machine: 'xywz', decided: [{ slot: 6 }] });
    // Slots that are not truncated are sent as decisions.
    expect(r1.takes(receive(ask('r2', 4))).send).toEqual([decision('r1', ['r2'], 6, 'c6:1:v')]);
  });

  test('announces a truncation to the acceptors and the recipients of its decisions', () => {
    expect(having([1, 'x']).takes(truncate).send[0]).toEqual({
      type: 'truncated',
      from: 'r1',
      to: [...ACCEPTORS, 'p1', 'r2'],
      last: 1,
    });
  });
});
