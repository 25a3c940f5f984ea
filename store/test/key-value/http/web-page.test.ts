/** Requests that a web page can make a browser send to a node must have no effect. */
import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { connect } from 'node:net';
import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, test } from 'vitest';
import { freePorts } from '../../../../test/ports.ts';
import { type ClientServer, serveClients } from '../../../src/key-value/resp/server.ts';

const fixture = (name: string) =>
  readFileSync(fileURLToPath(new URL(`../../fixtures/${name}`, import.meta.url)), 'utf8');
const tls = { cert: fixture('node.pem'), key: fixture('node.key') };
const body = 'SET from-a-web-page yes\r\n*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\nb\r\n';
/** The client sees a reset if the server closes the connection before it has read the whole request. */
const CLOSED_BY_SERVER = { code: expect.stringMatching(/^(UND_ERR_SOCKET|ECONNRESET|EPIPE)$/) };

let server: ClientServer | undefined;
afterEach(() => server?.close());

/** Starts a server whose store records the commands that it receives. */
async function serve(secure = false) {
  const [port = 0] = await freePorts(1);
  const executed: unknown[] = [];
  const warnings: string[] = [];
  server = await serveClients({
    listen: { host: '127.0.0.1', port },
    version: '0',
    info: () => [],
    remainingLease: () => undefined,
    maxMemoryBytes: 2 ** 20,
    node: 'n1',
    replyLengths: (commands) => commands.map(() => 0),
    execute: (commands, done) => {
      executed.push(...commands);
      done({ replies: commands.map(() => ({ ok: true })) });
    },
    warn: (what) => warnings.push(what),
    ...(secure ? { tls } : {}),
  });
  return { port, executed, warnings };
}

/** Sends `bytes`, and returns everything received until the connection closes. */
const answerTo = (port: number, bytes: string) =>
  new Promise<string>((resolve) => {
    let answer = '';
    connect(port, '127.0.0.1', function (this: import('node:net').Socket) {
      this.write(bytes, 'latin1');
    })
      .on('error', () => {})
      .on('data', (chunk) => {
        answer += chunk;
      })
      .on('close', () => resolve(answer));
  });

describe('an HTTP request with commands in its body', () => {
  test.each(['POST', 'PUT', 'DELETE', 'OPTIONS', 'SET'])(
    'executes nothing and logs one warning if the method is %s',
    async (method) => {
      const { port, executed, warnings } = await serve();
      const send = () => fetch(`http://127.0.0.1:${port}/a`, { method, body });
      await expect(send()).rejects.toMatchObject({ cause: CLOSED_BY_SERVER });
      await expect(send()).rejects.toMatchObject({ cause: CLOSED_BY_SERVER });
      expect(executed).toEqual([]);
      expect(warnings).toEqual([expect.stringMatching(/^closed a connection that sent an HTTP request/)]);
    },
  );

  test('executes nothing and logs one warning over TLS', async () => {
    const { port, executed, warnings } = await serve(true);
    const failure = await new Promise((resolve) => {
      const options = { port, method: 'POST', rejectUnauthorized: false };
      request(options, resolve).on('error', resolve).end(body);
    });
    expect(failure).toMatchObject(CLOSED_BY_SERVER);
    expect([executed, warnings.length]).toEqual([[], 1]);
  });

  test.each([
    `post / http/1.1\r\n\r\n${body}`,
    `Host: 127.0.0.1\r\n${body}`,
    `GET http://127.0.0.1/ HTTP/1.0\r\n${body}`,
    `PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n${body}`,
    `\x16\x03\x01\x02\r\n${body}`,
  ])('executes nothing if its bytes are %j', async (bytes) => {
    const { port, executed } = await serve();
    expect(await answerTo(port, bytes)).not.toContain('OK');
    expect(executed).toEqual([]);
  });
});

test('commands before an HTTP request are executed, even if their values look like HTTP', async () => {
  const { port, executed } = await serve();
  const value = '*3\r\n$3\r\nSET\r\n$2\r\n/a\r\n$8\r\nHTTP/1.1\r\n';
  expect(await answerTo(port, `SET a HTTP/1.1\r\n${value}POST / HTTP/1.1\r\n${body}`)).toBe('+OK\r\n+OK\r\n');
  expect(executed).toHaveLength(2);
});
