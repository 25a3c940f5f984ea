/** Snapshot transfer between two nodes, with a fake network and clock. */
import { expect, test } from 'vitest';
import { nodeRoles } from '../../../src/key-value/node/runtime.ts';
import type { NodeId, PeerMessage } from '../../../src/node/contracts/interfaces.ts';
import { SnapshotTransport } from '../../../src/node/runtime/snapshots/transport.ts';

const { machine } = nodeRoles;
const rows = Array.from({ length: 100 }, (_, at): [string, string] => [`k${at}`, 'x'.repeat(50)]);
const state = machine.withChanges(machine.initial, rows);
const snapshot = { type: 'snapshot', from: 'r1', to: ['r2'], last: 9, machine: state, sessions: {} } as const;

/** A node, what it sends, and how it is sent something. */
function node() {
  const sent: PeerMessage[] = [];
  const received: PeerMessage[] = [];
  let receive = (_from: NodeId, _messages: readonly PeerMessage[]) => {};
  const transport = {
    start: (take: typeof receive) => {
      receive = take;
    },
    send: (_to: NodeId, messages: readonly PeerMessage[]) => {
      sent.push(...messages);
    },
    pieceBytes: 400,
    isInReach: () => true,
    isSlow: () => false,
    hasAnswered: () => true,
  };
  const clock = { now: () => 0, after: () => () => {} };
  const snapshots = new SnapshotTransport({
    transport,
    machine,
    clock,
    resend: 250,
    isOutvoted: () => false,
  });
  snapshots.start(
    (_, messages) => received.push(...messages),
    () => {},
  );
  return {
    snapshots,
    sent,
    received,
    take: (from: NodeId, each: PeerMessage) => receive(from, [each]),
  };
}

test('a snapshot arrives intact in pieces, and the receiver reports being far behind during a long transfer', () => {
  const [one, two] = [node(), node()];
  one.snapshots.send('n2', [snapshot]);
  const behind: boolean[] = [];
  while (one.sent.length > 0) {
    two.take('n1', one.sent.shift() as PeerMessage);
    behind.push(two.snapshots.isReceivingLargeSnapshot);
    for (const message of two.sent.splice(0)) one.take('n2', message);
  }
  expect(two.received).toEqual([snapshot]);
  expect(behind.slice(0, 16)).toEqual(Array(16).fill(false));
  expect(behind.slice(16)).toEqual([...Array(behind.length - 17).fill(true), false]);
  expect(behind.length).toBeGreaterThan(20);
});
