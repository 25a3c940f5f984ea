/** Lock libraries against a real node. */
import { text } from 'node:stream/consumers';
import { Redis } from 'ioredis';
import { Mutex } from 'redis-semaphore';
import { expect, onTestFinished, test } from 'vitest';
import { BackupEntry, streamBackup } from '../../../src/key-value/node/backup.ts';
import { Cluster } from '../node/cluster.ts';
import { nodes } from '../node/running.ts';
import { EXTEND } from './lock-scripts.ts';
import { serveNode } from './simulated-server.ts';

test("redis-semaphore's Mutex has one holder, who renews it, releases it, and notices its loss", async () => {
  const cluster = await nodes(1);
  await cluster.start('n1', true);
  await cluster.agree('n1');
  const redis = new Redis(`redis://${cluster.configOf('n1').nodes['n1']?.client}`);
  onTestFinished(() => redis.disconnect());
  const lost: string[] = [];
  const createMutex = (name: string) => {
    const options = {
      lockTimeout: 9_000_000,
      refreshInterval: 20,
      acquireAttemptsLimit: 1,
      acquireTimeout: 600_000,
    };
    const mutex = new Mutex(redis, 'job', { ...options, onLockLost: () => lost.push(name) });
    onTestFinished(() => mutex.stopRefresh());
    return mutex;
  };
  const ann = createMutex('ann');
  const bob = createMutex('bob');
  await ann.acquire();
  expect(await bob.tryAcquire()).toBe(false);

  await redis.pexpire('mutex:job', 1_000_000);
  await expect.poll(() => redis.pttl('mutex:job')).toBeGreaterThan(1_000_000);

  await ann.release();
  expect(await bob.tryAcquire()).toBe(true);
  await redis.set('mutex:job', 'another holder');
  await expect.poll(() => lost).toContain('bob');
  expect(bob.isAcquired).toBe(false);
  expect(await redis.get('mutex:job')).toBe('another holder');
});

const HUGE_MS = 9e15;
const ACQUIRE = ['SET', 'lock', 'v', 'PX', String(HUGE_MS)];
const ADD_TIME = ['EVAL', EXTEND, '1', 'lock', 'v', String(HUGE_MS), '0'];
const TOO_LONG = expect.stringMatching(/^-ERR invalid expire time/);

test("redis-py's extension beyond 2^53 ms is refused", async () => {
  const cluster = new Cluster(1);
  await cluster.startAll();
  const client = (await serveNode(cluster, 'n1')).connect();
  await client.send(...ACQUIRE);
  expect(await client.send(...ADD_TIME)).toEqual(TOO_LONG);
});

test("redis-py's extension beyond 2^53 ms is refused even if the node has not seen the lease yet", async () => {
  const cluster = new Cluster(1);
  await cluster.startAll();
  const client = (await serveNode(cluster, 'n1')).connect();
  expect(await client.pipeline([ACQUIRE, ADD_TIME])).toEqual(['+OK', TOO_LONG]);
});

test('a backup caps a lease that version 3 has extended beyond 2^53 ms', async () => {
  const cluster = new Cluster(1);
  await cluster.startAll();
  cluster.ask(
    'n1',
    { op: 'put', key: 'lock', value: 'v', lasts: HUGE_MS },
    { op: 'lease', key: 'lock', lasts: HUGE_MS, rest: { number: 0, left: 0 } },
  );
  const [, line = ''] = (await text(streamBackup('test', cluster.node('n1').states().replica))).split('\n');
  expect(BackupEntry.parse(JSON.parse(line))).toEqual(['lock', 'v', Number.MAX_SAFE_INTEGER]);
});
