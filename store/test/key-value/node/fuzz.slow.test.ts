/**
 * Malformed messages and requests must not crash a node, hang it or leak memory. The long suite sends far
 * more.
 */
import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { Chance } from '../../../../src/simulation/chance.ts';
import { budget } from '../../../../test/budget.ts';
import type { NodeStatus } from '../../../src/key-value/http/status.ts';
import { decodeMessages } from '../../../src/key-value/node/formats.ts';
import { type RunningNode, runNode } from '../../../src/key-value/server.ts';
import { type PeerMessage, parseHostAndPort } from '../../../src/node/contracts/interfaces.ts';
import { PROTOCOL } from '../../../src/node/contracts/node-protocol.ts';
import { encodeFrame, FrameReader } from '../../../src/node/net/frames.ts';
import {
  computeKeyProof,
  createNonce,
  FrameAuthenticator,
  type Hello,
  Welcome,
} from '../../../src/node/net/handshake.ts';
import { encodeMessages } from '../../../src/node/net/messages.ts';
import { type Place, place } from './machine.ts';
import { Line } from './processes.ts';

const TIMES = budget({ ci: 160, night: 10_000 });
/** Concurrent connections. */
const AT_ONCE = 16;
/** Milliseconds after which an open connection counts as hung. */
const PATIENCE = 60_000;
/** Allowed memory growth in bytes after the first tenth of the rounds. */
const GROWTH = 16 * 2 ** 20;

let where: Place;
let nodes: RunningNode[];
let folderOfN3: string;

beforeAll(async () => {
  where = await place(3);
  // The third node stops once the cluster has formed, and the tests then impersonate that node.
  nodes = await Promise.all(where.configs.map((config) => runNode(config, { firstStart: true })));
  await vi.waitUntil(() => nodes.every(({ runtime }) => runtime.status().leader !== null), 20_000);
  await nodes.pop()?.stop();
  folderOfN3 = JSON.parse(readFileSync(join(config().data, 'peers.json'), 'utf8')).n3.folder;
  await vi.waitUntil(() => nodes.every(({ runtime }) => runtime.status().leader !== null), 20_000);
});

afterAll(async () => {
  for (const node of nodes ?? []) await node.stop();
  where?.remove();
});

const config = () => where.configs[0] as Place['configs'][0];
const addresses = () => config().nodes['n1'] as Place['configs'][0]['nodes'][string];
const status = async () => (await (await fetch(`http://${addresses().http}/status`)).json()) as NodeStatus;

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

/**
 * Calls `act` repeatedly, and returns the growth of retained memory in bytes after the first tenth of the
 * calls.
 */
async function growthOf(times: number, act: (round: number) => Promise<void>): Promise<number> {
  let round = 0;
  const kept = async (until: number) => {
    const worker = async () => {
      while (round < until) await act(round++);
    };
    await Promise.all(Array.from({ length: AT_ONCE }, worker));
    collect();
    // After one collection, `external` can still count dead buffers, which would fake or hide a leak.
    collect();
    const { heapUsed, external } = process.memoryUsage();
    return heapUsed + external;
  };
  const before = await kept(times / 10);
  return (await kept(times)) - before;
}

/**
 * Connects, calls `act` on connection and for each chunk, and returns all received text once the socket
 * closes.
 */
function whenClosed(address: string, act: (socket: Socket, came: Buffer) => void): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = '';
    const socket = connect(parseHostAndPort(address));
    const hangs = setTimeout(() => reject(new Error('a connection hangs')), PATIENCE);
    socket
      .on('connect', () => act(socket, Buffer.alloc(0)))
      .on('error', () => {})
      .on('data', (chunk: Buffer) => {
        text += chunk.toString('latin1');
        act(socket, chunk);
      })
      .on('close', () => {
        clearTimeout(hangs);
        resolve(text);
      });
  });
}

/** Changes a few bytes, or leaves out or repeats a part. */
function damaged(bytes: Buffer, chance: Chance): Buffer {
  const [from, to] = [chance.nextIntBelow(bytes.length + 1), chance.nextIntBelow(bytes.length + 1)].sort(
    (a, b) => a - b,
  );
  if (chance.happens(0.2)) return Buffer.concat([bytes.subarray(0, from), bytes.subarray(to)]);
  if (chance.happens(0.2)) return Buffer.concat([bytes.subarray(0, to), bytes.subarray(from)]);
  const changed = Buffer.from(bytes);
  for (let change = 0; change <= chance.nextIntBelow(4); change++)
    if (bytes.length > 0) changed[chance.nextIntBelow(bytes.length)] = chance.nextIntBelow(256);
  return changed;
}

const anyBytes = (chance: Chance) =>
  Buffer.from(Array.from({ length: chance.nextIntBelow(200) }, () => chance.nextIntBelow(256)));
const json = (value: unknown) => Buffer.from(JSON.stringify(value));

async function stillServes(): Promise<void> {
  const line = new Line(addresses().client);
  expect(await line.ask('SET after all')).toBe('+OK\r\n');
  expect(await line.ask('GET after')).toBe('$3\r\nall\r\n');
  line.end();
  await vi.waitUntil(async () => (await status()).clients.open === 0, 20_000);
}

test('the memory measurement detects a planted leak', async () => {
  const kept: unknown[] = [];
  const leak = (round: number) => (round % 2 === 0 ? Buffer.alloc(100_000) : Array(12_500).fill(round));
  const growth = await growthOf(2000, async (round) => void kept.push(leak(round)));
  expect(growth).toBeGreaterThan(GROWTH);
});

describe('a malformed peer message', () => {
  const hello = (): Hello => {
    return {
      protocol: PROTOCOL,
      cluster: `${config().cluster} of n1, n2, n3`,
      from: 'n3',
      to: 'n1',
      nonce: createNonce(folderOfN3),
    };
  };

  test(`from a stranger ends the connection and leaks no memory, ${TIMES} times`, async () => {
    const growth = await growthOf(TIMES, async (round) => {
      const chance = new Chance(1, round);
      const first = chance.happens(0.7) ? damaged(json(hello()), chance) : anyBytes(chance);
      const second = chance.happens(0.5) ? json({ proof: '0'.repeat(64) }) : anyBytes(chance);
      const bytes = Buffer.concat([encodeFrame(first), encodeFrame(second)]);
      await whenClosed(addresses().peer, (socket, came) => {
        if (came.length === 0) socket.end(chance.happens(0.3) ? damaged(bytes, chance) : bytes);
      });
    });
    expect(growth).toBeLessThan(GROWTH);
    expect((await status()).connected).toEqual(['n2']);
    await stillServes();
  });

  /** Connects as n3 with the right key, and sends one frame after the handshake. */
  async function asPeer(make: (seal: FrameAuthenticator) => Buffer): Promise<void> {
    const asked = hello();
    const { key } = config();
    const reader = new FrameReader(4096);
    await whenClosed(addresses().peer, (socket, came) => {
      if (came.length === 0) socket.write(encodeFrame(json(asked)));
      reader.push(came);
      const frame = reader.next();
      if (!frame || frame.length === 0) return;
      const welcome = Welcome.parse(JSON.parse(frame.toString()));
      if ('refused' in welcome) throw new Error(welcome.refused);
      const agreed = { hello: asked, nonce: welcome.nonce };
      socket.write(encodeFrame(json({ proof: computeKeyProof(key, 'caller', agreed) })));
      const seal = new FrameAuthenticator(key, agreed);
      // The sender's records of other nodes.
      socket.write(encodeFrame(seal.sign(json({}))));
      socket.write(make(seal));
    });
  }

  const ballot = { round: 3, proposer: 'p3' };
  const value = JSON.stringify('\0"\xff\n'.repeat(100));
  const messages: PeerMessage[] = [
    { type: 'prepare', from: 'p3', to: ['a1', 'a2'], ballot, first: 1 },
    { type: 'accepted', from: 'a3', to: ['p1', 'r1'], ballot, slot: 7, value: 'x' },
    { type: 'truncated', from: 'r3', to: ['a3'], last: 5 },
    { type: 'accept', from: 'p3', to: ['a1'], ballot, slot: 8, value },
    { type: 'snapshot-offer', from: 'r3', to: ['r1'], last: 9 },
    { type: 'snapshot-fetch', last: 9, piece: 0, base: 0 },
    {
      ...{ type: 'snapshot-piece', last: 9, piece: 0, base: 0, sessions: {}, more: true },
      rows: [
        ['k', value],
        [value, null],
      ],
    },
  ];

  /** Either a correctly sealed frame with a malformed body, or a frame that is damaged after sealing. */
  function noFrame(seal: FrameAuthenticator, chance: Chance): Buffer {
    if (chance.happens(0.2)) return encodeFrame(damaged(seal.sign(encodeMessages(messages)), chance));
    for (;;) {
      const some = encodeMessages([chance.oneOf(messages), chance.oneOf(messages)]);
      const body = chance.happens(0.1) ? anyBytes(chance) : damaged(some, chance);
      try {
        decodeMessages(body);
      } catch {
        return encodeFrame(seal.sign(body));
      }
    }
  }

  test(`from an authenticated peer ends the connection and leaks no memory, ${TIMES} times`, async () => {
    const growth = await growthOf(TIMES, (round) =>
      asPeer((seal) => noFrame(seal, new Chance(1 + PROTOCOL, round))),
    );
    expect(growth).toBeLessThan(GROWTH);
    await stillServes();
  });
});

test(`a fuzzed client request gets a reply or a closed connection, and leaks no memory, ${TIMES} times`, async () => {
  const words = (...all: readonly string[]) =>
    Buffer.from(`*${all.length}\r\n${all.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`);
  const requests = [
    ...[words('GET', 'k'), words('SET', 'k', 'v', 'NX'), words('INCR', 'n'), words('MGET', 'k', 'n', 'k')],
    ...[
      words('MSET', 'k', 'v', 'l', 'w'),
      words('DEL', 'k'),
      words('PING'),
      words('HELLO', '2'),
      words('CLIENT', 'SETNAME', 'x'),
    ],
    ...[
      Buffer.from('GET k\r\n'),
      Buffer.from('*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$99999999\r\n'),
      Buffer.from('*-1\r\n'),
    ],
  ];
  const answered = { error: 0, reply: 0, end: 0 };
  const growth = await growthOf(TIMES, async (round) => {
    const chance = new Chance(3, round);
    const some = Buffer.concat(
      Array.from({ length: 1 + chance.nextIntBelow(4) }, () => chance.oneOf(requests)),
    );
    const bytes = chance.oneOf([some, anyBytes(chance), ...Array(4).fill(damaged(some, chance))]);
    let waits: NodeJS.Timeout | undefined;
    const text = await whenClosed(addresses().client, (socket, came) => {
      clearTimeout(waits);
      // An incomplete request gets no reply and swallows the QUIT, so close after a pause.
      waits = setTimeout(() => socket.end(), 200);
      if (came.length === 0) socket.write(Buffer.concat([bytes, words('QUIT')]));
    });
    clearTimeout(waits);
    expect(text, `round ${round}`).toMatch(/^([+\-:$*%_][\s\S]*\r\n)?$/);
    answered[text === '' ? 'end' : text.includes('-ERR') ? 'error' : 'reply'] += 1;
  });
  expect(growth).toBeLessThan(GROWTH);
  expect(answered.error).toBeGreaterThan(TIMES / 10);
  expect(answered.reply).toBeGreaterThan(TIMES / 10);
  await stillServes();
});
