/** Replaces an embedded node, while something goes wrong. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { freePorts } from '../../../../test/ports.ts';
import { MachineRuntime } from '../../../src/node/embedded/runtime.ts';
import { LevelStorage } from '../../../src/node/storage/level-storage.ts';
import { SETTINGS, startEmbedded } from './clusters.ts';
import { GATED_SETTINGS, startGate } from './gate.ts';
import { type Row, testRows } from './rows.ts';

/** Gives calls that must keep waiting the time to end by mistake. A slow machine cannot fail this check. */
async function expectPending(...calls: Promise<string>[]): Promise<void> {
  expect(await Promise.race([...calls, sleep(1000, 'pending')])).toBe('pending');
}

/** Returns a function that moves the clock of all nodes in this process ahead. */
function controlClock(): (seconds: number) => void {
  const now = performance.now.bind(performance);
  let skippedMs = 0;
  const spy = vi.spyOn(performance, 'now').mockImplementation(() => now() + skippedMs);
  onTestFinished(() => spy.mockRestore());
  return (seconds) => {
    skippedMs += 1000 * seconds;
  };
}

const ROWS: readonly Row[] = [
  {
    action: 'replace',
    trouble: 'another node is down',
    outcome: 'the call is refused before the new node joins, and the node that is down can be replaced',
    ci: [],
    async run(release) {
      const cluster = await startEmbedded(release);
      await cluster.stop(2);
      await cluster.start(4);
      expect(await cluster.replace(3, 4)).not.toBe('done');
      expect(cluster.node(1).status().connected).toEqual(['n3']);
      expect(await cluster.replace(2, 4)).toBe('done');
      expect(cluster.voters()).toBe('n1,n3,n4');
    },
  },
  {
    action: 'replace',
    trouble: 'the wrong node is named',
    outcome: 'a refused call does not cancel the right call, and a node is replaced only once',
    ci: ['today'],
    async run(release) {
      const cluster = await startEmbedded(release);
      await cluster.stop(2);
      const right = cluster.replace(2, 4);
      expect(await cluster.replace(3, 4)).toContain('would stop the cluster, because n1 cannot reach n2:');
      await cluster.start(4);
      expect(await right).toBe('done');
      expect(await cluster.replace(2, 5)).toContain('no place is free for n5');
      expect(cluster.voters()).toBe('n1,n3,n4');
    },
  },
  {
    action: 'replace',
    trouble: 'the new node dies',
    outcome: 'another replacement succeeds meanwhile, and the new node votes when it returns',
    ci: ['today'],
    async run(release) {
      const cluster = await startEmbedded(release, 5);
      for (const number of [4, 5]) await cluster.stop(number);
      const calls = [cluster.replace(5, 7)];
      await cluster.write();
      const gate = await cluster.startBehind(6);
      const interrupted = cluster.replace(4, 6);
      await expect.poll(cluster.voters).not.toContain('n4');
      await cluster.stop(6);
      calls.push(cluster.replace(5, 7));
      await cluster.start(7);
      expect(await Promise.all(calls)).toEqual(['done', 'done']);
      gate.open();
      await cluster.start(6, { listen: gate.listen });
      expect(await interrupted).toBe('done');
      expect(cluster.voters()).toBe('n1,n2,n3,n6,n7');
    },
  },
  {
    action: 'replace',
    trouble: 'the wrong node is named',
    outcome: 'a correction on another node wins, and an unrelated replacement succeeds',
    ci: [],
    async run(release) {
      const cluster = await startEmbedded(release, 5);
      await cluster.stop(5);
      const [gate, unrelatedGate] = [await cluster.startBehind(6), await cluster.startBehind(7)];
      const [mistaken, unrelated] = [cluster.replace(3, 6), cluster.replace(4, 7)];
      for (const number of [6, 7]) await cluster.reaches(number);
      void cluster.replace(5, 6, /* caller */ 2);
      await expect.poll(cluster.voters).not.toContain('n5');
      // Interrupting the correction gives the mistaken call every chance to remove n3.
      await cluster.stop(2);
      await cluster.start(2);
      gate.open();
      await expect.poll(() => cluster.node(6).status().voters).not.toContain('n5');
      expect(await mistaken).toContain('another call replaces n5 by n6');
      await expectPending(unrelated);
      expect(await cluster.replace(5, 6, /* caller */ 2)).toBe('done');
      unrelatedGate.open();
      expect(await unrelated).toBe('done');
      expect(cluster.voters()).toBe('n1,n2,n3,n6,n7');
    },
  },
  {
    action: 'replace',
    trouble: 'another node is down',
    outcome: 'two of five nodes can be replaced at the same time',
    ci: [],
    async run(release) {
      const cluster = await startEmbedded(release, 5);
      await cluster.stop(5);
      for (const number of [6, 7]) await cluster.start(number);
      expect(await Promise.all([cluster.replace(5, 6), cluster.replace(4, 7)])).toEqual(['done', 'done']);
      expect(cluster.node(1).status().voters.toSorted()).toEqual(['n1', 'n2', 'n3', 'n6', 'n7']);
    },
  },
  {
    action: 'replace',
    trouble: 'another node is far behind',
    outcome: 'a running node keeps its vote until that node has caught up',
    ci: ['today'],
    async run(release) {
      const cluster = await startEmbedded(release);
      await cluster.stop(3);
      const gate = await cluster.startBehind(3);
      await cluster.reaches(3);
      await cluster.start(4);
      const call = cluster.replace(2, 4);
      await cluster.reaches(4);
      await expectPending(call);
      expect(cluster.voters()).toBe('n1,n2,n3');
      gate.open();
      expect(await call).toBe('done');
      await cluster.stop(2);
    },
  },
  {
    action: 'replace',
    trouble: 'the new node dies',
    outcome: 'the call rejects after a minute, and another new node takes the place for good',
    ci: ['today'],
    async run(release) {
      const skipSeconds = controlClock();
      const cluster = await startEmbedded(release);
      await cluster.stop(2);
      await cluster.startBehind(4);
      const call = cluster.replace(2, 4);
      await expect.poll(cluster.voters).not.toContain('n2');
      await cluster.stop(4);
      await expect.poll(() => cluster.node(1).status().connected).toEqual(['n3']);
      skipSeconds(61);
      expect(await call).toMatch(/after 60 s; the nodes that cannot be reached are: n4$/);
      await cluster.start(5);
      expect(await cluster.replace(2, 5)).toBe('done');
      expect(await cluster.replace(2, 4)).toContain('no place is free for n4');
      expect(cluster.voters()).toBe('n1,n3,n5');
    },
  },
  {
    action: 'replace',
    trouble: 'the action is repeated',
    outcome: 'each call waits for a slow copy for ten minutes, and the new node votes only with the state',
    ci: ['previous'],
    async run(release) {
      const skipSeconds = controlClock();
      const cluster = await startEmbedded(release);
      await cluster.stop(2);
      const { applied } = cluster.node(1).status();
      const gate = await cluster.startBehind(4);
      const first = cluster.replace(2, 4);
      await expect.poll(cluster.voters).not.toContain('n2');
      await expectPending(first);
      skipSeconds(300);
      const second = cluster.replace(2, 4);
      await expectPending(first, second);
      skipSeconds(301);
      expect(await first).toMatch(/after 600 s.* have not caught up are: .*n4$/);
      expect(cluster.voters()).toBe('n1,n3');
      gate.open();
      expect(await second).toBe('done');
      expect(cluster.node(4).status().applied).toBeGreaterThan(applied);
      await cluster.stop(3);
      expect(await cluster.replace(2, 4)).toBe('done');
    },
  },
  {
    action: 'replace',
    trouble: 'the wrong node is named',
    outcome: 'a correction on the same node wins, even if both named nodes run',
    ci: ['today'],
    async run(release) {
      const cluster = await startEmbedded(release);
      const gate = await cluster.startBehind(4);
      const mistaken = cluster.replace(2, 4);
      await cluster.reaches(4);
      const corrected = cluster.replace(3, 4);
      expect(await mistaken).toContain('another call replaces n3 by n4');
      gate.open();
      expect(await corrected).toBe('done');
      expect(cluster.voters()).toBe('n1,n2,n4');
    },
  },
  {
    action: 'replace',
    trouble: 'the wrong node is named',
    outcome: 'a correction on another node removes only the lost one of five nodes',
    ci: ['today'],
    async run(release) {
      const cluster = await startEmbedded(release, 5);
      await cluster.stop(5);
      const gate = await cluster.startBehind(6);
      const mistaken = cluster.replace(4, 6);
      await cluster.reaches(6);
      const corrected = cluster.replace(5, 6, /* caller */ 2);
      expect(await mistaken).toContain('another call replaces n5 by n6');
      expect(await cluster.replace(4, 6)).toContain('another call replaces n5 by n6');
      gate.open();
      expect(await corrected).toBe('done');
      await cluster.write();
      expect(cluster.voters()).toBe('n1,n2,n3,n4,n6');
    },
  },
  {
    action: 'replace',
    trouble: 'the wrong node is named',
    outcome: 'a correction after the removal rejects, also next to a dead non-voter',
    ci: ['today'],
    async run(release) {
      const cluster = await startEmbedded(release, 5);
      for (const number of [4, 5]) await cluster.stop(number);
      await cluster.startBehind(7);
      void cluster.replace(5, 7);
      await expect.poll(cluster.voters).not.toContain('n5');
      await cluster.stop(7);
      await cluster.startBehind(6);
      void cluster.replace(5, 6);
      await cluster.reaches(6);
      expect(await cluster.replace(4, 6)).toContain('another call replaces n5 by n6');
      expect(cluster.voters()).toBe('n1,n2,n3,n4');
    },
  },
  {
    action: 'replace',
    trouble: 'the wrong node is named',
    outcome: 'a late correction on another node removes no second voter, next to a second non-voter',
    ci: ['previous'],
    async run(release) {
      const cluster = await startEmbedded(release, 5);
      for (const number of [4, 5]) await cluster.stop(number);
      const gate = await cluster.startBehind(6);
      const mistaken = cluster.replace(4, 6);
      await expect.poll(cluster.voters).not.toContain('n4');
      // This call makes n7 a member that never runs.
      void cluster.replace(4, 7);
      await expect.poll(() => cluster.node(2).status().voters).not.toContain('n4');
      await cluster.write();
      await cluster.write();
      expect(await cluster.replace(5, 6, /* caller */ 2)).toContain('another call replaces n4 by n6');
      gate.open();
      expect(await mistaken).toBe('done');
      expect(cluster.voters()).toBe('n1,n2,n3,n5,n6');
    },
  },
];

testRows(ROWS);

/** Returns a cluster that has removed n2, while its successor n4 still waits for the state. */
async function startWithUnfinishedReplacement() {
  const cluster = await startEmbedded();
  await cluster.stop(2);
  await cluster.write();
  await cluster.startBehind(4);
  void cluster.replace(2, 4);
  await expect.poll(cluster.voters).toBe('n1,n3');
  return cluster;
}

test('a new node that is lost after the removal of its predecessor can be replaced in turn', async () => {
  const cluster = await startWithUnfinishedReplacement();
  await cluster.stop(4);
  await cluster.start(5);
  expect(await cluster.replace(4, 5)).toBe('done');
  expect(cluster.voters()).toBe('n1,n3,n5');
});

test('two calls that replace running nodes never leave a single voter', async () => {
  const cluster = await startEmbedded();
  for (const number of [4, 5]) await cluster.start(number);
  const voterCounts = new Set<number>();
  const timer = setInterval(() => voterCounts.add(cluster.voters().split(',').length), 1);
  onTestFinished(() => clearInterval(timer));
  expect(await Promise.all([cluster.replace(2, 4), cluster.replace(3, 5)])).toEqual(['done', 'done']);
  expect(Math.min(...voterCounts)).toBe(2);
});

test('a call does not remove one of two voters while that voter is down', async () => {
  const cluster = await startWithUnfinishedReplacement();
  await cluster.start(5);
  const call = cluster.replace(3, 5);
  await cluster.reaches(5);
  await cluster.write();
  // Whether a submitted change survives until n3 returns depends on who leads, so the test watches the submissions.
  const reconfigure = vi.spyOn(MachineRuntime.prototype, 'reconfigure');
  onTestFinished(() => reconfigure.mockRestore());
  await cluster.node(3).stop();
  await expectPending(call);
  expect(reconfigure.mock.calls.filter(([{ voters }]) => voters.length === 1)).toEqual([]);
});

test('replace gives no vote to a new node that has applied the state, but has not stored it', async () => {
  const cluster = await startEmbedded();
  await cluster.stop(2);
  const { write } = LevelStorage.prototype;
  const heldWrites: (() => void)[] = [];
  let newStorage: LevelStorage | undefined;
  const spy = vi.spyOn(LevelStorage.prototype, 'write').mockImplementation(function (
    this: LevelStorage,
    ...args
  ) {
    // The first write is part of the node's start.
    if (this.isNew) newStorage = this;
    if (this === newStorage && !this.isNew) heldWrites.push(() => write.apply(this, args));
    else write.apply(this, args);
  });
  onTestFinished(() => spy.mockRestore());
  await cluster.start(4);
  const call = cluster.replace(2, 4);
  await expect.poll(() => cluster.node(4).status().voters).not.toContain('n2');
  await expectPending(call);
  expect(cluster.voters()).toBe('n1,n3');
  spy.mockRestore();
  for (const resume of heldWrites) resume();
  expect(await call).toBe('done');
});

test('replace refuses to leave two voters whose link works in one direction', async () => {
  const cluster = await startEmbedded();
  await cluster.stop(3);
  const [unused] = await freePorts(1);
  const { addressOf } = cluster;
  await cluster.start(3, { peers: { n1: `127.0.0.1:${unused}`, n2: addressOf(2), n3: addressOf(3) } });
  await expect.poll(() => cluster.node(3).status().connected).toEqual(['n2']);
  // The refusal names the link once n1 has dialed n3 again.
  await expect
    .poll(() => cluster.replace(2, 4))
    .toContain('n3 runs, but the link between n1 and n3 does not work');
  expect(cluster.voters()).toBe('n1,n2,n3');
});

test('replace refuses to leave two voters whose link stays open, but swallows one direction', async () => {
  const cluster = await startEmbedded();
  await cluster.stop(3);
  const { listen } = await startGate(cluster.addressOf(3));
  await cluster.start(3, { listen, settings: { ...SETTINGS, ...GATED_SETTINGS } });
  await cluster.reaches(3);
  await expect.poll(() => cluster.node(1).status().connected).toEqual(['n2']);
  expect(await cluster.replace(2, 4)).toContain('n3 runs, but the link between n1 and n3 does not work');
  expect(cluster.voters()).toBe('n1,n2,n3');
});
