/** Connections that never become a client's or a peer's: health checks, port scans, and handshakes that fail. */
import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { afterEach, expect, test, vi } from 'vitest';
import { freePorts } from '../../../../test/ports.ts';
import { Listener } from '../../../src/node/net/listener.ts';

const pem = (name: string) => readFileSync(new URL(`../../fixtures/${name}`, import.meta.url), 'utf8');
const tls = { cert: pem('node.pem'), key: pem('node.key') };
const host = '127.0.0.1';

let listener: Listener | undefined;
const sockets: Socket[] = [];
afterEach(async () => {
  listener?.destroy();
  await listener?.close();
  for (const socket of sockets.splice(0)) socket.destroy();
});

async function listen(handshakeTimeout: number) {
  const [port = 0] = await freePorts(1);
  const accepted: Socket[] = [];
  listener = new Listener({ ...tls, handshakeTimeout }, (socket) =>
    accepted.push(socket.on('error', () => {})),
  );
  await listener.listen({ host, port }, () => {});
  return { port, accepted, listener };
}

/** Connects, and does something then; resolves when the server has ended the connection. */
function ended(port: number, then: (socket: Socket) => void): Promise<void> {
  const socket = connect({ host, port, allowHalfOpen: true }, () => then(socket));
  sockets.push(socket);
  return new Promise((resolve) =>
    socket
      .on('error', () => {})
      .resume()
      .on('end', resolve)
      .on('close', () => resolve()),
  );
}

test.each([
  ['says nothing', () => {}],
  [
    'begins a handshake, byte by byte',
    (socket: Socket) => {
      socket.write(Buffer.from([22, 3, 1, 16, 0]));
      const dripping = setInterval(() => socket.write('x'), 20);
      socket.on('close', () => clearInterval(dripping)).on('end', () => clearInterval(dripping));
    },
  ],
])('a connection that %s is closed after the handshake timeout', async (_, then) => {
  const { port, accepted } = await listen(200);
  await ended(port, then);
  expect(accepted).toEqual([]);
});

test.each([
  ['is closed at once', (socket: Socket) => void socket.end()],
  ['is reset', (socket: Socket) => void socket.resetAndDestroy()],
  ['does not speak TLS', (socket: Socket) => void socket.write('PING\r\n')],
])('a connection that %s ends without waiting for the handshake timeout', async (_, then) => {
  const { port, accepted } = await listen(2 ** 30);
  await ended(port, then);
  expect(accepted).toEqual([]);
  // close() would hang if the connection were still open.
  await listener?.close();
  listener = undefined;
});

test('a server that is closed ends connections with and without a complete handshake', async () => {
  const { port, accepted, listener: own } = await listen(2 ** 30);
  const silent = ended(port, () => {});
  const complete = connectTls({ host, port, rejectUnauthorized: false }).on('error', () => {});
  const gone = new Promise((resolve) => complete.resume().on('close', resolve));
  await vi.waitUntil(() => accepted.length === 1, 20_000);
  const closed = own.close();
  own.destroy();
  await Promise.all([silent, gone, closed]);
  listener = undefined;
});
