import { readFileSync } from 'node:fs';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import type { LogMessage } from '../../../../spec/multi-paxos/message.ts';
import { Chance } from '../../../../src/simulation/chance.ts';
import { freePorts } from '../../../../test/ports.ts';
import type { PeerMessage } from '../../../src/node/contracts/interfaces.ts';
import { encodeFrame, FrameReader } from '../../../src/node/net/frames.ts';
import { PeerRecords } from '../../../src/node/net/peers.ts';
import { openTransport, type TcpTransport, type TransportOptions } from '../../../src/node/net/transport.ts';

const open: TcpTransport[] = [];
/** The records of a node, which are lost when it ends. */
const records = (folder = 'a'.repeat(32)) => new PeerRecords(folder, null);
afterEach(async () => {
  for (const transport of open.splice(0)) await transport.close();
});

const freePort = async () => (await freePorts(1))[0]!;

const progress = (last: number): LogMessage => ({ type: 'truncated', from: 'r1', to: ['a1'], last });

/** Two nodes, n1 and n2, each with some options of its own, the messages that it receives, and its log. */
async function pair(first: Partial<TransportOptions> = {}, second: Partial<TransportOptions> = {}) {
  const ports = { n1: await freePort(), n2: await freePort() };
  const host = '127.0.0.1';
  const peers = { n1: { host, port: ports.n1 }, n2: { host, port: ports.n2 } };
  const start = async (self: 'n1' | 'n2', own: Partial<TransportOptions>) => {
    const received: [string, readonly PeerMessage[]][] = [];
    const logged: string[] = [];
    const log = (what: string, details: object) => void logged.push(`${what} ${JSON.stringify(details)}`);
    const listen = { host, port: ports[self] };
    const transport = await openTransport({
      self,
      cluster: 'c',
      key: 'secret',
      listen,
      peers,
      records: records(),
      log,
      warn: log,
      ...own,
    });
    open.push(transport);
    transport.start((from, messages) => received.push([from, messages]));
    return { transport, received, logged, listen };
  };
  return { one: await start('n1', first), two: await start('n2', second) };
}

describe('two nodes on one machine', () => {
  test('deliver messages in both directions, with the name of the sender', async () => {
    const { one, two } = await pair();
    await vi.waitUntil(
      () => one.transport.connectedPeers().length + two.transport.connectedPeers().length === 2,
      20_000,
    );
    one.transport.send('n2', [progress(1), progress(2)]);
    two.transport.send('n1', [progress(3)]);
    await vi.waitUntil(() => one.received.length + two.received.length === 2, 20_000);
    expect(two.received).toEqual([['n1', [progress(1), progress(2)]]]);
    expect(one.received).toEqual([['n2', [progress(3)]]]);
  });

  test('report a peer as lost once no connection to or from it is left', async () => {
    const ports = { n1: await freePort(), n2: await freePort() };
    const host = '127.0.0.1';
    const peers = { n1: { host, port: ports.n1 }, n2: { host, port: ports.n2 } };
    const lost: string[] = [];
    const start = async (self: 'n1' | 'n2') => {
      const transport = await openTransport({
        self,
        cluster: 'c',
        key: 'secret',
        listen: peers[self],
        peers,
        records: records(),
      });
      open.push(transport);
      return transport;
    };
    const one = await start('n1');
    one.start(
      () => {},
      (peer) => lost.push(peer),
    );
    // This transport is never started, so it accepts a connection but opens none.
    const silent = await start('n2');
    await vi.waitUntil(() => one.runningPeers().length === 1, 20_000);
    expect(one.connectedPeers()).toEqual([]);
    await silent.close();
    await vi.waitUntil(() => lost.length === 1, 20_000);
    const two = await start('n2');
    two.start(() => {});
    await vi.waitUntil(() => one.connectedPeers().length + two.connectedPeers().length === 2, 20_000);
    await two.close();
    await vi.waitUntil(() => lost.length > 1, 20_000);
    expect(lost).toEqual(['n2', 'n2']);
  });

  test('reconnect after a restart, and drop the messages sent in between', async () => {
    const { one, two } = await pair();
    await vi.waitUntil(() => one.transport.connectedPeers().length === 1, 20_000);
    await two.transport.close();
    await vi.waitUntil(() => one.transport.connectedPeers().length === 0, 20_000);
    one.transport.send('n2', [progress(1)]);
    expect(one.transport.counts).toMatchObject({ sent: 0, lost: 1 });
    const peers = { n1: one.listen, n2: two.listen };
    const again = await openTransport({
      self: 'n2',
      cluster: 'c',
      key: 'secret',
      listen: two.listen,
      peers,
      records: records(),
    });
    open.push(again);
    const received: unknown[] = [];
    again.start((from, messages) => received.push([from, messages]));
    await vi.waitUntil(() => one.transport.connectedPeers().length === 1, 20_000);
    one.transport.send('n2', [progress(2)]);
    await vi.waitUntil(() => received.length === 1, 20_000);
    expect(received).toEqual([['n1', [progress(2)]]]);
  });

  test('connect back to a returning peer without waiting for a retry timer', async () => {
    // Freeze the timers, so that no retry timer can cause the reconnection.
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const connected = async (transport: TcpTransport, peers: readonly string[]) => {
      const end = performance.now() + 30_000;
      while (transport.connectedPeers().join() !== peers.join() && performance.now() < end)
        await new Promise(setImmediate);
      expect(transport.connectedPeers()).toEqual(peers);
    };
    const { one, two } = await pair();
    await connected(one.transport, ['n2']);
    await two.transport.close();
    await connected(one.transport, []);
    const peers = { n1: one.listen, n2: two.listen };
    const again = await openTransport({
      self: 'n2',
      cluster: 'c',
      key: 'secret',
      listen: two.listen,
      peers,
      records: records(),
    });
    open.push(again);
    again.start(() => {});
    await connected(again, ['n1']);
    await connected(one.transport, ['n2']);
  });

  test('log a second process that connects with the same name and data', async () => {
    const { one, two } = await pair();
    await vi.waitUntil(() => two.transport.connectedPeers().length === 1, 20_000);
    const peers = { n1: one.listen, n2: two.listen };
    const listen = { host: '127.0.0.1', port: await freePort() };
    const copy = await openTransport({
      ...{ self: 'n2', cluster: 'c', key: 'secret', listen, peers, records: records() },
    });
    open.push(copy);
    copy.start(() => {});
    await vi.waitUntil(
      () => one.logged.some((line) => /connected twice: .*"caller":"n2"/.test(line)),
      20_000,
    );
  });

  const pem = (name: string) => readFileSync(new URL(`../../fixtures/${name}`, import.meta.url), 'utf8');
  const tls = (name: string) => ({ cert: pem(`${name}.pem`), key: pem(`${name}.key`), ca: pem('ca.pem') });

  test('communicate over TLS with certificates from the same authority', async () => {
    const { one, two } = await pair({ tls: tls('node') }, { tls: tls('node') });
    await vi.waitUntil(() => one.transport.connectedPeers().length === 1, 20_000);
    one.transport.send('n2', [progress(1)]);
    await vi.waitUntil(() => two.received.length === 1, 20_000);
  });

  test.each([
    ['another key', { key: 'guessed' }, /does not know the key/],
    ['another cluster', { cluster: 'd' }, /cluster d; expected c/],
    ['a name that is taken', { self: 'n1' }, /node n1 is none of the cluster|node n2 is called; this is n1/],
    ['a name that is none of the cluster', { self: 'n3' }, /node n3 is none of the cluster/],
    [
      'a certificate of another authority',
      { tls: tls('stranger') },
      /cannot connect to a peer .*certificate/,
    ],
  ])('exchange no messages if one has %s', async (name, own, reason) => {
    const secure = name.includes('certificate') ? { tls: tls('node') } : {};
    const { one, two } = await pair(secure, own);
    await vi.waitUntil(() => [...one.logged, ...two.logged].some((line) => reason.test(line)), 20_000);
    for (const { transport } of [one, two]) {
      expect(transport.connectedPeers()).toEqual([]);
      transport.send('n1', [progress(1)]);
      transport.send('n2', [progress(1)]);
    }
    expect([one.received, two.received]).toEqual([[], []]);
  });
});

describe('frames', () => {
  test('are reassembled however the stream is split', () => {
    const chance = new Chance(3, 1);
    for (let round = 0; round < 200; round++) {
      const bodies = Array.from({ length: 5 }, () =>
        Buffer.alloc(chance.nextIntBelow(50), chance.nextIntBelow(256)),
      );
      const bytes = Buffer.concat(bodies.map(encodeFrame));
      const reader = new FrameReader(50);
      const found: Buffer[] = [];
      for (let at = 0; at < bytes.length;) {
        const end = at + 1 + chance.nextIntBelow(20);
        reader.push(bytes.subarray(at, end));
        for (let frame = reader.next(); frame; frame = reader.next()) found.push(frame);
        at = end;
      }
      expect(found.map(String)).toEqual(bodies.map(String));
    }
  });

  test('are rejected by their length prefix if they are too long', () => {
    const reader = new FrameReader(10);
    reader.push(Buffer.from([0, 0, 0, 11]));
    expect(() => reader.next()).toThrow('a frame of 11 bytes; expected at most 10');
  });
});
