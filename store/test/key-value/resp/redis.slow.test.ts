/**
 * The replies of Redis 8.8 to the commands that the store shares with it. `REDIS_PORT=6379 npm run test:slow -- store/test/key-value/resp/redis` sends them
 * to another server on this machine, to check or extend the list; its database 0 has to be empty.
 */
import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { nodes } from '../node/running.ts';

/** Lines: `client> request` and its reply; `client closes` its connection; or `expires key`, which waits for that. */
const lines = readFileSync(new URL('../../fixtures/redis-8.8.txt', import.meta.url), 'utf8')
  .trimEnd()
  .split('\n');

/** Seconds that the commands before TTL may have taken. */
const SLOW = 60;

async function portOfNode(): Promise<number> {
  const cluster = await nodes(1);
  await cluster.start('n1', true);
  await cluster.agree('n1');
  return Number(cluster.configOf('n1').nodes['n1']?.client.split(':')[1]);
}

/** The position after a reply; beyond the text if it is incomplete. */
function endOf(text: string, from = 0): number {
  const end = text.indexOf('\r\n', from) + 2;
  if (end === 1) return Number.POSITIVE_INFINITY;
  const length = Number(text.slice(from + 1, end - 2));
  if (text[from] === '$') return length < 0 ? end : end + length + 2;
  let next = end;
  if (text[from] === '*') for (let at = 0; at < length; at++) next = endOf(text, next);
  return next;
}

/**
 * Formats a reply as in the fixture: on one line, with hex escapes for bytes that are not printable ASCII.
 */
const shown = (reply: string) =>
  reply
    .slice(0, -2)
    .replaceAll('\r\n', ' ')
    .replaceAll(/[^ -~]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);

function ask(socket: Socket, request: string): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = '';
    const take = (chunk: string) => {
      text += chunk;
      if (endOf(text) > text.length) return;
      socket.off('data', take).off('close', reject);
      resolve(shown(text));
    };
    socket.on('data', take).once('close', reject).write(`${request}\r\n`);
  });
}

test('the store gives the recorded replies of Redis 8.8', async () => {
  const port = Number(process.env['REDIS_PORT']) || (await portOfNode());
  const clients = new Map<string, Socket>();
  onTestFinished(() => {
    for (const socket of clients.values()) socket.destroy();
  });
  const clientOf = (name: string) => {
    const socket = clients.get(name) ?? connect(port, '127.0.0.1').setEncoding('latin1');
    clients.set(name, socket);
    return socket;
  };
  for (let at = 0; at < lines.length; at++) {
    const line = lines[at] as string;
    const [, name = '', request] = /^(\w+)> (.*)$/.exec(line) ?? [];
    if (request !== undefined) {
      const reply = await ask(clientOf(name), request);
      const expected = lines[++at] as string;
      const [left, most] = [reply, expected].map((text) => Number(text.slice(1))) as [number, number];
      const isCloseTo = request.startsWith('TTL') && left > 0 && left <= most && left > most - SLOW;
      if (!isCloseTo) expect(`${line}\n${reply}`).toBe(`${line}\n${expected}`);
    } else if (line.startsWith('expires ')) {
      while ((await ask(clientOf('other'), `EXISTS ${line.slice(8)}`)) !== ':0') await sleep(50);
    } else {
      const [closing = ''] = line.split(' ');
      clients.get(closing)?.destroy();
      clients.delete(closing);
    }
  }
}, 60_000);
