/** WATCH when the store's answers fail or come late. The comparison with Redis covers a healthy store. */
import { expect, test } from 'vitest';
import type { StoreCommand } from '../../../src/key-value/machine/commands.ts';
import { Cluster, get, set } from '../node/cluster.ts';
import { executeOn, serveNode } from './simulated-server.ts';

const COMMIT = [['MULTI'], ['SET', 'balance', '90'], ['EXEC']];

test.each([
  ['is repeated', []],
  ['is repeated after UNWATCH', [['UNWATCH']]],
])('a WATCH that takes effect late does not hide a change if it %s', async (_name, between) => {
  const cluster = new Cluster(1);
  await cluster.startAll();
  let delayed: readonly StoreCommand[] | undefined;
  const server = await serveNode(cluster, 'n1', {
    execute(commands, done) {
      if (delayed) return executeOn(cluster, 'n1', commands, done);
      delayed = commands;
      done({ unknown: { kind: 'no-response' } });
    },
  });
  const client = server.connect();
  expect(await client.send('WATCH', 'balance')).toMatch(/^-UNKNOWN /);
  expect((await client.pipeline([...between, ['WATCH', 'balance']])).at(-1)).toBe('+OK');
  cluster.ask('n1', set('balance', '150'), ...(delayed ?? []));
  expect((await client.pipeline(COMMIT)).at(-1)).toBe('nil*');
  expect(cluster.ask('n1', get('balance'))).toEqual(['150']);
  expect((await client.pipeline([['WATCH', 'balance'], ...COMMIT])).at(-1)).toEqual(['+OK']);
});

test('a repeated WATCH aborts the transaction only if the key changed after the first WATCH', async () => {
  const cluster = new Cluster(1);
  await cluster.startAll();
  const client = (await serveNode(cluster, 'n1')).connect();
  await client.send('WATCH', 'balance');
  cluster.ask('n1', set('balance', '150'));
  expect((await client.pipeline([['WATCH', 'balance', 'target'], ...COMMIT])).at(-1)).toBe('nil*');
  const twice = [
    ['WATCH', 'balance'],
    ['WATCH', 'balance'],
  ];
  expect((await client.pipeline([...twice, ...COMMIT])).at(-1)).toEqual(['+OK']);
});

test('a SET with an expiry in the past changes a watched key only if the key exists', async () => {
  const cluster = new Cluster(1);
  await cluster.startAll();
  const client = (await serveNode(cluster, 'n1')).connect();
  const requests = [['WATCH', 'balance'], ['SET', 'balance', '1', 'PXAT', '1'], ...COMMIT];
  expect((await client.pipeline(requests)).at(-1)).toEqual(['+OK']);
  expect((await client.pipeline(requests)).at(-1)).toBe('nil*');
});
