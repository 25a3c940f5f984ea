/** Clients that are slow, disconnect or use too much memory. The store behind the server is a stand-in. */
import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { freePorts } from '../../../../test/ports.ts';
import { isQuery, type StoreCommand } from '../../../src/key-value/machine/commands.ts';
import { decodeReplies, encodeCommands } from '../../../src/key-value/machine/encoding.ts';
import { replyLengths, store } from '../../../src/key-value/machine/machine.ts';
import type { RequestResult } from '../../../src/key-value/node/request-failure.ts';
import {
  type ClientServer,
  type ClientServerOptions,
  serveClients,
} from '../../../src/key-value/resp/server.ts';

const fixture = (name: string) =>
  readFileSync(fileURLToPath(new URL(`../../fixtures/${name}`, import.meta.url)), 'utf8');
const tls = { cert: fixture('node.pem'), key: fixture('node.key') };
const MIB = 2 ** 20;
const big = 'x'.repeat(MIB);

let server: ClientServer | undefined;
const sockets: Socket[] = [];
afterEach(async () => {
  vi.restoreAllMocks();
  for (const socket of sockets.splice(0)) socket.destroy();
  await server?.close();
});

/**
 * Starts a server over a local store that replies asynchronously. `executed` records each batch of commands.
 */
async function serve(options: Partial<ClientServerOptions> = {}) {
  const [port = 0] = await freePorts(1);
  let { state } = store.apply(null, encodeCommands([{ op: 'set', key: 'big', value: big }]));
  const executed: (readonly StoreCommand[])[] = [];
  const warnings: object[] = [];
  const execute = (commands: readonly StoreCommand[], done: (answer: RequestResult) => void) => {
    executed.push(commands);
    setImmediate(() => {
      if (commands.every(isQuery))
        return done({ replies: decodeReplies(store.query?.(state, encodeCommands(commands)) ?? '') });
      const effect = store.apply(state, encodeCommands(commands));
      state = effect.state;
      done({ replies: decodeReplies(effect.reply) });
    });
  };
  server = await serveClients({
    ...{
      listen: { host: '127.0.0.1', port },
      node: 'n1',
      version: '0',
      info: () => [],
      remainingLease: () => undefined,
      maxMemoryBytes: 256 * MIB,
      execute,
    },
    replyLengths: (commands) => replyLengths(state, commands),
    warn: (what, details) => warnings.push({ what, ...details }),
    ...options,
  });
  return { port, executed, warnings, server };
}

function open(port: number, secure = false): Socket {
  const options = { port, host: '127.0.0.1', allowHalfOpen: true };
  const socket = secure ? connectTls({ ...options, rejectUnauthorized: false }) : connect(options);
  sockets.push(socket);
  return socket.on('error', () => {});
}

/** Returns everything received until the connection closes. */
const allFrom = (socket: Socket) =>
  new Promise<string>((resolve) => {
    const chunks: Buffer[] = [];
    socket.on('data', (chunk: Buffer) => chunks.push(chunk));
    socket.on('close', () => resolve(Buffer.concat(chunks).toString('latin1')));
  });

/** Sends `text`, half-closes the connection, and returns the replies. */
function answerTo(port: number, text: string, secure = false): Promise<string> {
  const socket = open(port, secure);
  socket.end(text, 'latin1');
  return allFrom(socket);
}

const request = (...words: string[]) =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;

describe('a client that half-closes its connection', () => {
  test.each([false, true])('still receives its replies (TLS: %s)', async (secure) => {
    const { port } = await serve(secure ? { tls } : {});
    const replies = await answerTo(port, 'SET a 1\r\nGET a\r\nGET big\r\nGET', secure);
    expect(replies).toBe(`+OK\r\n$1\r\n1\r\n$${MIB}\r\n${big}\r\n`);
  });

  test('receives the error for an oversized request, although it keeps sending', async () => {
    const { port } = await serve();
    const replies = await answerTo(port, request('SET', 'a', 'x'.repeat(4 * MIB)));
    expect(replies).toBe('-ERR Protocol error: invalid bulk length: 4194304, at most 1048576\r\n');
  });
});

describe('a transaction', () => {
  test('is sent to the store in one batch', async () => {
    const { port, executed } = await serve();
    const text = 'MULTI\r\nSET a x\r\nINCR a\r\nPING\r\nMGET a b\r\nEXEC\r\nGET a\r\n';
    expect(await answerTo(port, text)).toBe(
      '+OK\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n' +
        '*4\r\n+OK\r\n-ERR value is not an integer or out of range\r\n+PONG\r\n*2\r\n$1\r\nx\r\n$-1\r\n$1\r\nx\r\n',
    );
    expect(executed.map((commands) => commands.map(({ op }) => op))).toEqual([
      ['set', 'incr', 'mget', 'get'],
    ]);
  });

  test('executes its other commands if one has an invalid argument', async () => {
    const { port } = await serve();
    const replies = await answerTo(port, 'MULTI\r\nSET a 1\r\nINCRBY a x\r\nWATCH a\r\nGET a\r\nEXEC\r\n');
    expect(replies.split('\r\n').slice(2)).toEqual([
      '+QUEUED',
      '-ERR WATCH inside MULTI is not allowed',
      '+QUEUED',
      '*3',
      '+OK',
      '-ERR value is not an integer or out of range',
      ...['$1', '1', ''],
    ]);
  });

  test('is not executed if a watched key has changed', async () => {
    const { port } = await serve();
    const run = async (text: string) => await answerTo(port, text.replaceAll(';', '\r\n'));
    const incremented = 'MULTI;INCR n;GET n;EXEC;';
    expect(await run(`SET n 1;WATCH n m;${incremented}`)).toContain('*2\r\n:2\r\n$1\r\n2\r\n');
    expect(await run(`WATCH n m;SET m x;${incremented}GET n;`)).toMatch(/\*-1\r\n\$1\r\n2\r\n$/);
    expect(await run(`HELLO 3;WATCH n;SET n 2;${incremented}`)).toMatch(/_\r\n$/);
    // Writing the same value counts as a change. Changes to keys that are no longer watched do not count.
    expect(await run(`WATCH n;SET n 2;UNWATCH;${incremented}`)).toContain(':3');
    expect(await run(`WATCH n;MULTI;DISCARD;SET n 3;${incremented}`)).toContain(':4');
    expect(await run(`WATCH n;SET n 4;MULTI;GET;EXEC;${incremented}`)).toContain(':5');
  });

  test.each([
    ['FLUSHALL', /^-ERR unknown command 'FLUSHALL'/],
    ['GET', /^-ERR wrong number of arguments/],
  ])('has no effect if one of its commands is refused: %s', async (refused, reason) => {
    const { port, executed } = await serve();
    const replies = await answerTo(port, `MULTI\r\nSET a 1\r\n${refused}\r\nSET c 1\r\nEXEC\r\nEXEC\r\n`);
    const [, , error, , end, after] = replies.split('\r\n');
    expect(error).toMatch(reason);
    expect(end).toBe('-EXECABORT Transaction discarded because of previous errors.');
    expect(after).toBe('-ERR EXEC without MULTI');
    expect(executed).toEqual([]);
  });

  test('has no effect if it is discarded or too long', async () => {
    const { port, executed } = await serve();
    expect(await answerTo(port, 'MULTI\r\nSET a 1\r\nDISCARD\r\n')).toBe('+OK\r\n+QUEUED\r\n+OK\r\n');
    const sets = request('SET', 'a', big).repeat(9);
    expect(await answerTo(port, `MULTI\r\n${sets}EXEC\r\n`)).toMatch(
      /^\+OK\r\n(\+QUEUED\r\n){7}-ERR a transaction of more than 8388608 bytes\r\n\+QUEUED\r\n-EXECABORT/,
    );
    expect(executed).toEqual([]);
  });

  test.each(['SET a 1', 'GET a'])('has no effect if its replies are too long: %s', async (other) => {
    const { port } = await serve();
    const gets = 'GET big\r\n'.repeat(17);
    const replies = await answerTo(port, `MULTI\r\n${other}\r\n${gets}EXEC\r\nGET a\r\n`);
    expect(replies.replaceAll('+QUEUED\r\n', '')).toBe(
      '+OK\r\n-EXECABORT Transaction discarded because its replies take more than 16777216 bytes\r\n$-1\r\n',
    );
  });
});

test('reads of long values bypass the log and keep their order in the pipeline', async () => {
  const { port, executed } = await serve();
  const text = 'SET a 1\r\nGET a\r\nGET big\r\nGET big\r\nSET big 2\r\nGET big\r\n';
  expect((await answerTo(port, text)).replaceAll(big, 'x')).toBe(
    `+OK\r\n$1\r\n1\r\n$${MIB}\r\nx\r\n$${MIB}\r\nx\r\n+OK\r\n$1\r\n2\r\n`,
  );
  expect(executed.map((commands) => commands.map(({ op }) => op))).toEqual([
    ['set', 'get'],
    ['get', 'get'],
    ['set', 'get'],
  ]);
});

test('clients that never read or never finish a request are disconnected to free memory', async () => {
  const { port, server, warnings } = await serve({ maxMemoryBytes: 16 * MIB });
  const slow = Array.from({ length: 40 }, (_, at) => {
    const socket = open(port).pause();
    if (at % 2 === 0) socket.write('GET big\r\n'.repeat(16));
    else socket.write(`*3\r\n$3\r\nSET\r\n$1\r\na\r\n$${MIB}\r\n${big.slice(1)}`);
    return socket;
  });
  await vi.waitUntil(() => server.counts.released > 0, 20_000);
  // A connection may stall for five seconds before it is closed: the clock runs faster.
  const now = performance.now.bind(performance);
  vi.spyOn(performance, 'now').mockImplementation(() => 20 * now());
  await vi.waitUntil(() => server.counts.released > 20, 20_000);
  expect(await answerTo(port, 'GET big\r\n')).toHaveLength(MIB + 12);
  expect(server.openConnections).toBeLessThan(slow.length - 20);
  expect(warnings[0]).toMatchObject({ what: expect.stringMatching(/^clients hold more/) });
});

test('a client that resets its connection before its replies does not affect other clients', async () => {
  const { port, server, executed } = await serve();
  for (let at = 0; at < 20; at++) {
    const socket = open(port);
    socket.write('SET a 1\r\nGET big\r\nSET a 2\r\n'.repeat(10));
    await vi.waitUntil(() => executed.length > 0, { interval: 1, timeout: 20_000 });
    socket.resetAndDestroy();
    executed.length = 0;
  }
  await vi.waitUntil(() => server.openConnections === 0, 20_000);
  expect(await answerTo(port, 'GET a\r\n')).toMatch(/^\$1\r\n[12]\r\n$/);
});

test('a connection beyond the limit receives an error and is closed', async () => {
  const { port } = await serve({ maxConnections: 1 });
  const first = open(port);
  first.write('PING\r\n');
  await new Promise((resolve) => first.once('data', resolve));
  expect(await answerTo(port, '')).toBe('-ERR max number of clients reached\r\n');
});
