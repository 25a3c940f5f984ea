/** What a caller of another protocol version is told. */

import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { freePorts } from '../../../../test/ports.ts';
import { encodeJsonFrame } from '../../../src/node/net/frames.ts';
import {
  createNonce,
  encodeUnsupportedProtocol,
  parseUnsupportedProtocol,
} from '../../../src/node/net/handshake.ts';
import { PeerRecords } from '../../../src/node/net/peers.ts';
import { openTransport } from '../../../src/node/net/transport.ts';

test.each([
  [5, expect.stringMatching(/^n2 runs .* stop all nodes, and upgrade them together$/)],
  [7, 'protocol 7; expected 6'],
])('a caller of protocol %i is refused, without the proof that would stop it', async (protocol, refused) => {
  const listen = { host: '127.0.0.1', port: (await freePorts(1))[0]! };
  const records = new PeerRecords('a'.repeat(32), null);
  const transport = await openTransport({
    self: 'n1',
    cluster: 'c',
    key: 'secret',
    listen,
    peers: {},
    records,
  });
  onTestFinished(() => transport.close());
  const socket = connect(listen);
  socket.write(encodeJsonFrame({ protocol, cluster: 'c', from: 'n2', to: 'n1', nonce: createNonce() }));
  const [frame] = await once(socket, 'data');
  expect(JSON.parse(frame.subarray(4))).toEqual({ refused });
});

test('the refusal of a protocol version keeps its released encoding, and no other refusal parses as one', () => {
  expect(encodeUnsupportedProtocol(4, 3)).toBe('protocol 4; expected 3');
  expect(parseUnsupportedProtocol('protocol 4; expected 3')).toBe(3);
  expect(parseUnsupportedProtocol('cluster protocol 4; expected 3')).toBeNull();
  expect(parseUnsupportedProtocol('this node is starting')).toBeNull();
});
