/** Requests are counted in the form in which a node holds them, and refused before they exhaust its heap. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { StoreCommand } from '../../../src/key-value/machine/commands.ts';
import {
  decodeReplies,
  encodeCommands,
  encodeRepliesUnescaped,
} from '../../../src/key-value/machine/encoding.ts';
import { createStore, store } from '../../../src/key-value/machine/machine.ts';
import { countEncodedReplyBytes } from '../../../src/key-value/machine/sizes.ts';
import type { RequestResult } from '../../../src/key-value/node/request-failure.ts';
import { nodeRoles } from '../../../src/key-value/node/runtime.ts';
import { serveNode } from '../resp/simulated-server.ts';
import { Cluster, get, set } from './cluster.ts';

const MIB = 2 ** 20;
const ZEROS = '\0'.repeat(MIB);
const range = <T>(length: number, create: (index: number) => T) =>
  Array.from({ length }, (_, index) => create(index));

async function startNodes(size: number, limits: Partial<Pick<Cluster, 'heapBytes' | 'room'>>) {
  const cluster = Object.assign(new Cluster(size, {}, 1, nodeRoles), limits);
  await cluster.startAll();
  return { cluster, client: (await serveNode(cluster, 'n1')).connect() };
}

describe('escaped bytes', () => {
  const bytes = fc.string({ unit: fc.nat(255).map((byte) => String.fromCharCode(byte)) });
  const reply = fc.oneof(
    bytes,
    fc.constant(null),
    fc.array(fc.option(bytes)),
    fc.nat(),
    fc.record({ error: bytes }, { noNullPrototype: true }),
  );

  test('are counted as JSON writes them', async () => {
    await fc.assert(
      fc.property(
        bytes,
        (value) => countEncodedReplyBytes([value, null]) === JSON.stringify(value).length - 2,
      ),
    );
  });

  test('are avoided in the long replies to a query', async () => {
    await fc.assert(
      fc.property(fc.array(reply), (replies) => {
        expect(decodeReplies(encodeRepliesUnescaped(replies))).toEqual(replies);
      }),
    );
    const { state } = store.apply(null, encodeCommands([set('k', ZEROS)]));
    expect(createStore(MIB).query?.(state, encodeCommands([get('k')]))?.length).toBeLessThan(MIB + 100);
  });

  test.each([
    ['request', 368, [['MSET', 'a', ZEROS, 'b', ZEROS, 'c', ZEROS, 'n', '1']]],
    ['reply', 368, [['MULTI'], ['MGET', 'k', 'k', 'k'], ['INCR', 'n'], ['EXEC']]],
  ])(
    'in a %s are refused with the heap that is needed, and fit into that heap',
    async (part, heapMib, requests) => {
      const send = async (mib: number) => {
        const { client } = await startNodes(1, { heapBytes: mib * MIB });
        expect(await client.send('SET', 'k', ZEROS)).toBe('+OK');
        return { reply: (await client.pipeline(requests)).at(-1), counter: await client.send('GET', 'n') };
      };
      expect(await send(256)).toEqual({
        reply: expect.stringMatching(`^-OOM nothing was done: the ${part} takes 19 MB .*size=${heapMib}\\)$`),
        counter: 'nil$',
      });
      expect((await send(heapMib)).counter).toBe('$1');
    },
  );

  test('in a reply that has grown since its request are left out, and all replicas reach the same state', () => {
    const operation = encodeCommands([set('k', ZEROS), get('k'), get('k'), { op: 'incr', key: 'n' }]);
    const limited = createStore(8 * MIB).apply(null, operation);
    expect(decodeReplies(limited.reply)).toEqual([
      { ok: true },
      ZEROS,
      { error: expect.stringContaining('left out') },
      '1',
    ]);
    expect(limited.state).toEqual(store.apply(null, operation).state);
  });
});

describe('a full store', () => {
  const ROOM = 30_000;
  const keys = range(200, (index) => `k${index}`);
  async function fill() {
    const started = await startNodes(1, { room: ROOM });
    await started.client.send('MSET', ...keys.flatMap((key) => [key, '1']));
    expect(await started.client.send('SET', 'more', '1')).toMatch(/^-OOM /);
    return started;
  }

  test.each([
    ['EXPIRE', (key: string) => ['EXPIRE', key, '9000']],
    ['SET IFEQ', (key: string) => ['SET', key, '1', 'IFEQ', '1', 'EX', '9000']],
    ['WATCH', (key: string) => ['WATCH', key]],
  ])('lets %s add only an eighth to its limit', async (_name, request) => {
    const { cluster, client } = await fill();
    const replies = [];
    for (const key of keys.slice(0, 30)) replies.push(await client.send(...request(key)));
    expect(replies[0]).toMatch(/^(:1|\+OK)$/);
    expect(replies.at(-1)).toMatch(/^-OOM .*--max-old-space-size=/);
    expect(cluster.node('n1').status().bytes).toBeLessThan(1.125 * ROOM + 700);
    // The first key already has its expiry or its watch.
    expect(await client.pipeline([request('k0'), ['EXPIRE', 'none', '1']])).toEqual([replies[0], ':0']);
  });

  test('does not execute a transaction whose WATCH it has refused', async () => {
    const { client } = await fill();
    await client.send('WATCH', ...keys);
    const replies = await client.pipeline([['WATCH', 'other'], ['MULTI'], ['DEL', 'k0'], ['EXEC']]);
    expect([replies[0], replies[3]]).toEqual([expect.stringMatching(/^-OOM /), 'nil*']);
    expect(await client.send('DEL', 'k0')).toBe(':1');
  });

  test('refuses requests that were queued while it still had room', async () => {
    const { cluster } = await startNodes(1, { heapBytes: 256 * MIB, room: MIB });
    const results: RequestResult[] = [];
    for (const key of keys.slice(0, 30))
      cluster.node('n1').execute([set(key, 'x'.repeat(MIB))], (result) => results.push(result));
    cluster.until(() => results.length === 30);
    expect(cluster.node('n1').status().keys).toBeLessThanOrEqual(2);
  });
});

test('a node that is behind holds only a share of its heap in later slots, and still catches up', async () => {
  const heapBytes = 2 * MIB;
  const cluster = Object.assign(new Cluster(3, { resend: 5000 }, 1, nodeRoles), { heapBytes });
  await cluster.startAll();
  const write = (index: number): StoreCommand => set(`k${index}`, 'x'.repeat(20_000));
  cluster.ask('n1', write(0));
  const leader = cluster.leader()?.id as string;
  const behind = cluster.nodes.find((id) => id !== leader) as string;
  cluster.separate(behind);
  cluster.ask(leader, write(1));
  cluster.advance(100);
  cluster.join(behind);
  for (let index = 2; index < 40; index++) cluster.ask(leader, write(index));
  cluster.advance(100);

  const { acceptor, replica } = cluster.node(behind).states();
  expect(cluster.node(behind).status().keys).toBe(1);
  for (const entries of [
    acceptor.accepted,
    [...replica.decided, ...replica.votes.map(({ proposal }) => proposal)],
  ])
    expect(entries.reduce((sum, { value }) => sum + value.length, 0)).toBeLessThan(heapBytes / 8);
  cluster.until(() => cluster.node(behind).status().keys === 40, 30_000);
});

test('a transaction is refused if the replies that need no store are too long', async () => {
  const { client } = await startNodes(1, {});
  const replies = await client.pipeline([
    ['MULTI'],
    ['INCR', 'n'],
    ...range(10_000, () => ['COMMAND']),
    ['EXEC'],
  ]);
  expect(replies.at(-1)).toMatch(/^-EXECABORT .* more than 16777216 bytes$/);
  expect(await client.send('GET', 'n')).toBe('nil$');
});

test.each([
  ['empty words in a transaction', [['MULTI'], ...range(3, () => ['MGET', ...range(10_000, () => '')])]],
  ['watched keys', range(3, (at) => ['WATCH', ...range(30, (index) => `${at}:${index}`.padEnd(16_000))])],
  ['its name', [['CLIENT', 'SETNAME', 'n'.repeat(600_000)], ['MULTI'], ['ECHO', 'e'.repeat(600_000)]]],
])('a connection is closed if it holds too much memory in %s', async (_name, requests) => {
  const { cluster } = await startNodes(1, {});
  const server = await serveNode(cluster, 'n1', { maxMemoryBytes: MIB });
  const client = server.connect();
  const sendAll = async () => {
    for (const request of [...requests, ['PING']]) await client.send(...request);
  };
  await expect(sendAll()).rejects.toThrow(/the connection is closed|ECONNRESET|EPIPE/);
  expect(server.warnings).toEqual([expect.stringMatching(/^clients hold more memory/)]);
});
