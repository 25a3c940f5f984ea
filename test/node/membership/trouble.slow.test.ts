/** Crosses each change of the membership with each kind of trouble, with today's nodes and with nodes of 0.9.0. */
import { createServer } from 'node:http';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { postMembers } from '../../../src/cli/membership-client.ts';
import { parseHostAndPort } from '../../../src/node/ports/interfaces.ts';
import { LevelStorage } from '../../../src/node/storage/level-storage.ts';
import { readConfig } from '../../../src/store/node/config.ts';
import { mapValues } from '../../../src/support/collections.ts';
import { budget, everyNth } from '../../budget.ts';
import { folderForAll } from '../../cli/run.ts';
import { skipUnless } from '../../needs.ts';
import { freePorts } from '../../ports.ts';
import { buildRelease, hasHistory, RELEASES } from '../../store/node/releases.ts';
import { startEmbedded, startStore } from './clusters.ts';

type Version = 'today' | '0.9.0';

interface Row {
  readonly action: 'add' | 'remove' | 'replace';
  readonly trouble:
    | 'another node is down'
    | 'another node is far behind'
    | 'the new node dies'
    | 'the action is repeated'
    | 'the wrong node is named';
  readonly outcome: string;
  /** The versions with which CI runs the row. The long suite runs every row with both. */
  readonly ci: readonly Version[];
  readonly run: (release?: string) => Promise<void>;
}

const SUCCESS = /^0 /;
const INCOMPLETE = /^3 /;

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
    action: 'add',
    trouble: 'another node is down',
    outcome: 'the new node votes, and the dead node can be removed',
    ci: ['today'],
    async run(release) {
      const store = await startStore(release);
      await store.stop(3);
      await store.start(4);
      expect(await store.reconfigure('add n4')).toMatch(SUCCESS);
      expect(await store.reconfigure('remove n3')).toMatch(SUCCESS);
      await store.stop(2);
    },
  },
  {
    action: 'add',
    trouble: 'another node is far behind',
    outcome: 'the command does not wait for that node',
    ci: [],
    async run(release) {
      const store = await startStore(release);
      await store.stop(3);
      await store.startBehind(3);
      await store.start(4);
      expect(await store.reconfigure('add n4')).toMatch(SUCCESS);
      await store.write();
    },
  },
  {
    action: 'add',
    trouble: 'the new node dies',
    outcome: 'the node gets no vote, and can be removed',
    ci: [],
    async run(release) {
      const store = await startStore(release);
      await store.stop(3);
      await store.startBehind(4);
      expect(await store.reconfigure('add n4', 2)).toMatch(INCOMPLETE);
      await store.stop(4);
      expect(await store.reconfigure('add n4', 1)).toMatch(INCOMPLETE);
      expect((await store.status(1))?.members.voters).toEqual(['n1', 'n2', 'n3']);
      expect(await store.reconfigure('remove n4')).toMatch(SUCCESS);
    },
  },
  {
    action: 'add',
    trouble: 'the action is repeated',
    outcome: 'the command succeeds only once the new node has the state',
    ci: [],
    async run(release) {
      const store = await startStore(release);
      const gate = await store.startBehind(4);
      for (const _ of [1, 2]) expect(await store.reconfigure('add n4', 1)).toMatch(INCOMPLETE);
      gate.open();
      for (const _ of [1, 2]) expect(await store.reconfigure('add n4')).toMatch(SUCCESS);
      expect(await store.status(4)).toMatchObject({ part: 'votes', keys: 1 });
    },
  },
  {
    action: 'add',
    trouble: 'the wrong node is named',
    outcome: 'nothing changes',
    ci: [],
    async run(release) {
      const store = await startStore(release);
      await store.start(4);
      const { peer, client, http } = store.nodes['n4']!;
      for (const id of ['n2', 'n5'])
        expect(await store.reconfigure(`add ${id}=${peer},${client},${http}`)).toMatch(/^2 /);
      expect((await store.status(1))?.members.since).toBe(0);
    },
  },
  {
    action: 'remove',
    trouble: 'another node is down',
    outcome: 'the change is refused, and is not made when that node returns',
    ci: ['0.9.0'],
    async run(release) {
      const store = await startStore(release);
      await store.stop(3);
      expect(await store.reconfigure('remove n2')).toMatch(
        /^1 ✗ the change would stop the cluster, because n. cannot reach n3:/,
      );
      await store.start(3);
      await store.write();
      expect((await store.status(1))?.members.since).toBe(0);
      for (const _ of [1, 2]) expect(await store.reconfigure('remove n2')).toMatch(SUCCESS);
    },
  },
  {
    action: 'remove',
    trouble: 'another node is far behind',
    outcome: 'the store keeps its voters until that node has caught up',
    ci: ['today'],
    async run(release) {
      const store = await startStore(release);
      await store.stop(3);
      const gate = await store.startBehind(3);
      expect(await store.reconfigure('remove n2', 1)).toMatch(/^3 .*voters: n1, n2, n3$/);
      await store.write();
      gate.open();
      expect(await store.reconfigure('remove n2')).toMatch(SUCCESS);
      await store.stop(2);
    },
  },
  {
    action: 'remove',
    trouble: 'the new node dies',
    outcome: 'the new node can be removed, also twice, but an unknown node cannot',
    ci: ['today'],
    async run(release) {
      const store = await startStore(release);
      await store.stop(3);
      expect(await store.reconfigure('remove n3')).toMatch(SUCCESS);
      await store.start(4);
      expect(await store.reconfigure('add n4')).toMatch(SUCCESS);
      await store.stop(4);
      // Today's nodes know a former member that the file does not list.
      const { n4: _unlisted, ...nodes } = store.nodes;
      if (!release) store.configure(1, { nodes });
      for (const _ of [1, 2]) expect(await store.reconfigure('remove n4')).toMatch(SUCCESS);
      expect(await store.reconfigure('remove n7')).toMatch(/^2 .*n7: expected one of n1, n2; n7 /m);
      await store.write();
      expect((await store.status(1))?.members.voters).toEqual(['n1', 'n2']);
    },
  },
  {
    action: 'remove',
    trouble: 'the action is repeated',
    outcome: 'the command succeeds only once a majority has the log',
    ci: ['today'],
    async run(release) {
      const store = await startStore(release);
      await store.stop(3);
      const gate = await store.startBehind(3);
      // The command of 0.9.0 sends this request without waiting for n3.
      await vi.waitUntil(async () => {
        await requestRemovalOfN2(store);
        return (await store.status(1))?.members.since;
      }, 120_000);
      expect(await store.reconfigure('remove n2', 1)).toMatch(INCOMPLETE);
      gate.open();
      expect(await store.reconfigure('remove n2')).toMatch(SUCCESS);
      const { stored, members } = (await store.status(3))!;
      expect(members.voters).toEqual(['n1', 'n3']);
      expect(stored).toBeGreaterThanOrEqual(members.from - 1);
    },
  },
  {
    action: 'remove',
    trouble: 'the wrong node is named',
    outcome: 'the corrected command removes only the lost node',
    ci: [],
    async run(release) {
      const store = await startStore(release);
      await store.stop(3);
      for (const id of ['n1', 'n2']) expect(await store.reconfigure(`remove ${id}`)).toMatch(/^1 /);
      expect(await store.reconfigure('remove n3')).toMatch(SUCCESS);
      await store.write();
      expect((await store.status(1))?.members.voters).toEqual(['n1', 'n2']);
    },
  },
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
      for (const _ of [1, 2, 3]) await expectPending(mistaken, unrelated);
      expect(await cluster.replace(5, 6, /* caller */ 2)).toBe('done');
      expect(await mistaken).not.toBe('done');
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
    ci: ['0.9.0'],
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
];

const releases = folderForAll();
let release: string | undefined;

function getRelease(): string {
  release ??= dirname(dirname(buildRelease(RELEASES.uncheckedChanges, releases)));
  return release;
}

for (const { action, trouble, outcome, ci, run } of ROWS) {
  const name = `${action}, if ${trouble}: ${outcome}`;
  const versions = budget<readonly Version[]>({ ci, night: ['today', '0.9.0'] });
  if (versions.includes('today')) test(name, () => run());
  if (versions.includes('0.9.0')) {
    test(`with nodes of 0.9.0, ${name}`, skipUnless(hasHistory, 'the git history is missing'), () =>
      run(getRelease()),
    );
  }
}

function requestRemovalOfN2(store: Awaited<ReturnType<typeof startStore>>): Promise<Response | undefined> {
  const { n1, n3 } = store.nodes;
  const body = JSON.stringify({ voters: ['n1', 'n3'], nodes: { n1, n3 }, after: 0 });
  return postMembers(readConfig(store.configure(1)), n1?.http, body);
}

test('a node itself refuses a change that would stop the store, which protects the commands of earlier releases', async () => {
  const store = await startStore();
  await store.stop(3);
  const response = await requestRemovalOfN2(store);
  expect([response?.status, await response?.text()]).toEqual([
    409,
    expect.stringContaining('n1 cannot reach n3'),
  ]);
});

test('remove confirms nothing without the http addresses of a majority, and names the missing address', async () => {
  const store = await startStore();
  await store.stop(3);
  const n1 = store.nodes['n1']!;
  store.configure(1, { nodes: { ...mapValues(store.nodes, ({ peer, client }) => ({ peer, client })), n1 } });
  for (const _ of [1, 2])
    expect(await store.reconfigure('remove n3')).toMatch(
      /^3 … n3 is removed, but .* give n2 an http address/,
    );
  store.configure(1, { nodes: mapValues(store.nodes, (addresses) => ({ ...addresses, http: n1.http })) });
  expect(await store.reconfigure('remove n3', 1)).toMatch(/^3 .* waiting for n2 to store the log/);
  store.configure(1);
  expect(await store.reconfigure('remove n3')).toMatch(SUCCESS);
});

/** Returns an HTTP address that fails in the given way. */
async function createFailingAddress(failure: 'refuses' | 'ignores'): Promise<string> {
  const [port] = await freePorts(1);
  if (failure === 'ignores') {
    const server = createServer(() => {}).listen(port, '127.0.0.1');
    onTestFinished(() => void server.close());
  }
  return `127.0.0.1:${port}`;
}

test.each(everyNth(['refuses', 'ignores'] as const, 2))(
  'remove makes the change, but confirms nothing, if the http address of a running node %s requests',
  async (failure) => {
    const store = await startStore();
    const n2 = { ...store.nodes['n2']!, http: await createFailingAddress(failure) };
    store.configure(1, { nodes: { ...store.nodes, n2 } });
    expect(await store.reconfigure('remove n3', 40)).toMatch(INCOMPLETE);
    expect((await store.status(1))?.members.voters).toEqual(['n1', 'n2']);
  },
);

test(
  'remove does not take a node that has just gone silent for a wrong address',
  skipUnless(hasHistory, 'the git history is missing'),
  async () => {
    // Only the nodes of a release run in their own processes, which a test can pause.
    const store = await startStore(getRelease());
    const statuses = await Promise.all([2, 3].map(store.status));
    const follower = statuses.find((status) => !status!.leads)!;
    process.kill(follower.pid, 'SIGSTOP');
    expect(await store.reconfigure('remove n1')).toMatch(/^1 /);
    await store.write();
  },
);

test('a command asks a silent node that is no member only once', async () => {
  const store = await startStore();
  const onRequest = vi.fn();
  const server = createServer(onRequest).listen(parseHostAndPort(store.nodes['n4']!.http!));
  onTestFinished(() => void server.close());
  expect(await store.reconfigure('remove n3')).toMatch(SUCCESS);
  expect(onRequest).toHaveBeenCalledOnce();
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
