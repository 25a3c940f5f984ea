/** A peer whose protocol is older than the cluster requires gets no message through, in either direction. */

import { expect, onTestFinished, test } from 'vitest';
import type { LogMessage } from '../../../spec/multi-paxos/message.ts';
import type { PeerMessage } from '../../../src/node/contracts/interfaces.ts';
import { encodeUnsupportedProtocol, parseUnsupportedProtocol } from '../../../src/node/net/handshake.ts';
import { Link } from '../../../src/node/net/link.ts';
import { PeerRecords } from '../../../src/node/net/peers.ts';
import { openTransport, type TransportOptions } from '../../../src/node/net/transport.ts';
import { freePorts } from '../../ports.ts';

const MESSAGE: LogMessage = { type: 'truncated', from: 'r2', to: ['a1'], last: 1 };

/** The transport of n1, and a link from n2 that starts with protocol 3. */
async function connectWithProtocol3(minProtocols: { n1: number; n2: number }) {
  const [port1, port2] = (await freePorts(2)) as [number, number];
  const peers = { n1: { host: '127.0.0.1', port: port1 }, n2: { host: '127.0.0.1', port: port2 } };
  const refusals: string[] = [];
  const optionsOf = (self: 'n1' | 'n2'): TransportOptions => ({
    self,
    cluster: 'c',
    key: 'secret',
    listen: peers[self],
    peers,
    records: new PeerRecords('a'.repeat(32), null),
    minProtocol: () => minProtocols[self],
    onRefused: (_peer, reason) => refusals.push(reason),
  });
  const options = optionsOf('n1');
  const transport = await openTransport(options);
  const received: PeerMessage[] = [];
  transport.start((_from, messages) => received.push(...messages));
  const counts = { sent: 0, received: 0, lost: 0, ended: 0 };
  const link = new Link(optionsOf('n2'), 'n1', peers.n1, counts, () => {
    counts.ended++;
    link.close();
  });
  link.protocol = 3;
  link.connect();
  onTestFinished(async () => {
    link.close();
    await transport.close();
  });
  return { link, received, refusals, counts, records: options.records };
}

test('a peer with an outdated protocol is refused with the reason, and its protocol is not recorded', async () => {
  const { refusals, records } = await connectWithProtocol3({ n1: 4, n2: 1 });
  await expect.poll(() => refusals[0]).toMatch(/^n2 speaks protocol 3, but the cluster requires protocol 4/);
  expect(records.protocolOf('n2')).not.toBe(3);
});

test.each([
  { side: 'receiver', node: 'n1', sent: 2 },
  { side: 'sender', node: 'n2', sent: 1 },
] as const)('an open connection ends when the $side requires a later protocol', async ({ node, sent }) => {
  const minProtocols = { n1: 3, n2: 3 };
  const { link, received, counts } = await connectWithProtocol3(minProtocols);
  await expect.poll(() => link.isOpen).toBe(true);
  link.send([MESSAGE]);
  await expect.poll(() => received).toHaveLength(1);
  minProtocols[node] = 4;
  link.send([MESSAGE]);
  await expect.poll(() => counts.ended).toBe(1);
  expect([counts.sent, received.length]).toEqual([sent, 1]);
});

test('the refusal of a protocol version keeps its released encoding, and no other refusal parses as one', () => {
  expect(encodeUnsupportedProtocol(4, 3)).toBe('protocol 4; expected 3');
  expect(parseUnsupportedProtocol('protocol 4; expected 3')).toBe(3);
  expect(parseUnsupportedProtocol('cluster protocol 4; expected 3')).toBeNull();
  expect(parseUnsupportedProtocol('this node is starting')).toBeNull();
});
