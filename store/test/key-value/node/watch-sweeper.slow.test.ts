/** Watches whose client is gone leave the store, and all other watches stay. */
import { expect, onTestFinished, test } from 'vitest';
import { listWatches, type StoreState } from '../../../src/key-value/machine/state.ts';
import { nodeRoles } from '../../../src/key-value/node/runtime.ts';
import { createWatcherName, WatchSweeper } from '../../../src/key-value/node/watch-sweeper.ts';
import { Cluster } from './cluster.ts';
import { connectTo } from './heavy-load.ts';
import { nodes } from './running.ts';

test('a node ends the watches of its own closed connections, and the leader those of unreachable nodes', async () => {
  const cluster = new Cluster(1, {}, 1, nodeRoles);
  await cluster.startAll();
  const node = cluster.node('n1');
  const state = () => node.states().replica.machine as StoreState;
  const watchers = {
    open: createWatcherName('n1'),
    closed: createWatcherName('n1'),
    onPeer: createWatcherName('n2'),
    onLostPeer: createWatcherName('n3'),
    ofEarlierRelease: crypto.randomUUID(),
  };
  // These keys need several requests.
  const keys = Array.from({ length: 40 }, (_, index) => `${index}`.padEnd(16_000));
  for (const client of Object.values(watchers)) cluster.ask('n1', { op: 'watch', client, keys });
  const { scheduler } = cluster;
  new WatchSweeper({
    id: 'n1',
    clock: {
      now: () => scheduler.now,
      after(milliseconds, callback) {
        scheduler.scheduleAt(scheduler.now + milliseconds, callback);
        return () => {};
      },
    },
    state,
    isLeader: () => true,
    connectedPeers: () => ['n2'],
    listWatchers: () => new Set([watchers.open]),
    execute: (commands, done) => node.execute(commands, done),
  });
  const countWatches = () => {
    const watches = [...listWatches(state())];
    return Object.values(watchers).map((name) => watches.filter(({ client }) => client === name).length);
  };
  cluster.advance(5000);
  expect(countWatches()).toEqual([40, 0, 40, 40, 40]);
  cluster.advance(10_000);
  expect(countWatches()).toEqual([40, 0, 40, 0, 0]);
});

test('a restarted node ends the watches of its former clients, and keeps those of its new clients', async () => {
  const { start, stop, agree, configOf } = await nodes(1);
  const watch = async (key: string) => {
    await agree('n1');
    const client = connectTo(configOf('n1').nodes['n1']?.client as string);
    onTestFinished(() => client.close());
    expect(await client.send('WATCH', key)).toBe('+OK');
    return client;
  };
  await start('n1', true);
  await watch('old');
  await stop('n1');
  const { runtime } = await start('n1');
  const client = await watch('new');
  const watchedKeys = () =>
    [...listWatches(runtime.states().replica.machine as StoreState)].map(({ key }) => key);
  await expect.poll(watchedKeys).toEqual(['new']);
  expect((await client.pipeline([['MULTI'], ['SET', 'new', '1'], ['EXEC']])).at(-1)).toEqual(['+OK']);
});
