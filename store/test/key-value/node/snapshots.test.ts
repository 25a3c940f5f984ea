/** Snapshot transfer between two nodes, with a fake network and clock. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { nodeRoles } from '../../../src/key-value/node/runtime.ts';
import type { Clock, NodeId, PeerMessage } from '../../../src/node/contracts/interfaces.ts';
import { clock as realClock } from '../../../src/node/open.ts';
import { SnapshotTransport } from '../../../src/node/runtime/snapshots/transport.ts';

const { machine } = nodeRoles;
const rows = Array.from({ length: 100 }, (_, at): [string, string] => [`k${at}`, 'x'.repeat(50)]);
const state = machine.withChanges(machine.initial, rows);
const snapshot = { type: 'snapshot', from: 'r1', to: ['r2'], last: 9, machine: state, sessions: {} } as const;

/** A node, what it sends, and how it is sent something. */
function node(clock: Clock = { now: () => 0, after: () => () => {} }) {
  const recipients: NodeId[] = [];
  const sent: PeerMessage[] = [];
  const received: PeerMessage[] = [];
  let receive = (_from: NodeId, _messages: readonly PeerMessage[]) => {};
  const transport = {
    start: (take: typeof receive) => {
      receive = take;
    },
    send: (to: NodeId, messages: readonly PeerMessage[]) => {
      recipients.push(to);
      sent.push(...messages);
    },
    pieceBytes: 400,
    isInReach: () => true,
    isSlow: () => false,
    hasAnswered: () => true,
  };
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
    recipients,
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

/** Delivers pieces to a receiver, one every 200 ms. */
function transferPieces(count: number) {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const [source, receiver] = [node(), node(realClock)];
  source.snapshots.send('n2', [snapshot]);
  receiver.take('n1', source.sent.shift()!);
  for (let piece = 0; piece < count && receiver.snapshots.isReceiving; piece++) {
    vi.advanceTimersByTime(200);
    source.take('n2', receiver.sent.shift()!);
    receiver.take('n1', source.sent.shift()!);
  }
  return receiver;
}

test('a receiver waits for a silent source for as long as the transfer has taken', () => {
  const { snapshots } = transferPieces(20);
  vi.advanceTimersByTime(3900);
  expect(snapshots.isReceiving).toBe(true);
  vi.advanceTimersByTime(400);
  expect(snapshots.isReceiving).toBe(false);
});

test('after a snapshot, a receiver keeps asking its source for as long as the transfer has taken', () => {
  const { snapshots, recipients } = transferPieces(Number.POSITIVE_INFINITY);
  for (const waitMs of [0, 250, 4000, 4000]) {
    vi.advanceTimersByTime(waitMs);
    snapshots.send('n3', [{ type: 'ask', from: 'r2', to: ['r3'], after: 9 }]);
  }
  expect(recipients.slice(-4)).toEqual(['n1', 'n1', 'n1', 'n3']);
});
