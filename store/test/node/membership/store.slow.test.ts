/** Adds and removes nodes of the store with `synod reconfigure`, while something goes wrong. */
import { createServer } from 'node:http';
import { expect, onTestFinished, test, vi } from 'vitest';
import { mapValues } from '../../../../src/support/collections.ts';
import { everyNth } from '../../../../test/budget.ts';
import { synod } from '../../../../test/cli/run.ts';
import { skipUnless } from '../../../../test/needs.ts';
import { freePorts } from '../../../../test/ports.ts';
import { postMembers } from '../../../src/cli/survey.ts';
import { readConfig } from '../../../src/key-value/node/config.ts';
import { parseHostAndPort } from '../../../src/node/contracts/interfaces.ts';
import { hasHistory } from '../../key-value/node/releases.ts';
import { startStore } from './clusters.ts';
import { getRelease, type Row, testRows } from './rows.ts';

const SUCCESS = /^0 /;
const INCOMPLETE = /^3 /;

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
    ci: ['previous'],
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
      // Unlike the command, this request does not wait for n3.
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
];

testRows(ROWS);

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
  expect(await store.reconfigure('remove n3')).toMatch(/^3 .* give n2 an http address/);
  store.configure(1);
  expect(await store.reconfigure('remove n3')).toMatch(SUCCESS);
});

test('remove refuses to leave two voters whose link works in one direction, and status names that link', async () => {
  const store = await startStore();
  await store.stop(3);
  const [unused] = await freePorts(1);
  await store.start(3, {
    nodes: { ...store.nodes, n2: { ...store.nodes['n2']!, peer: `127.0.0.1:${unused}` } },
  });
  await expect
    .poll(() => synod('status', '--config', store.configure(1)))
    .toMatchObject({
      status: 1,
      stdout: expect.stringContaining(
        '! serving, no further failure is tolerated: the link between n2 and n3 does not work',
      ),
    });
  expect(await store.reconfigure('remove n1')).toMatch(
    /^1 .* n. runs, but the link between (n2 and n3|n3 and n2) does not work in both directions/,
  );
  expect(await store.reconfigure('remove n3')).toMatch(SUCCESS);
  await store.write();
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
