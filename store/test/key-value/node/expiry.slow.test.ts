/** Expiry in a cluster on a virtual clock: what PTTL promises, how much faults delay a key's end, and batching. */
import { describe, expect, test } from 'vitest';
import type { StoreCommand } from '../../../src/key-value/machine/commands.ts';
import { hashKey } from '../../../src/key-value/machine/map.ts';
import { leaseClockOf, type StoreState } from '../../../src/key-value/machine/state.ts';
import { streamBackup } from '../../../src/key-value/node/backup.ts';
import type { RequestResult } from '../../../src/key-value/node/request-failure.ts';
import { nodeRoles } from '../../../src/key-value/node/runtime.ts';
import type { NodeId } from '../../../src/node/contracts/interfaces.ts';
import { Settings } from '../../../src/node/runtime/settings.ts';
import { Cluster, get, set } from './cluster.ts';

const { election: CHECKPOINT_MS, batchBytes: BATCH_BYTES } = Settings.parse({});
const HORIZON_MS = 3 * CHECKPOINT_MS;
/** The time that ticks and round trips may add to any measurement. */
const SLACK_MS = 150;

const lease = (key: string, lasts: number): StoreCommand => ({ op: 'put', key, value: 'v', lasts });
const ttl = (key: string): StoreCommand => ({ op: 'lease-of', key });
const timeLeftIn = (reply: unknown): number => Number((reply as string[])[2]);

const leaderOf = (cluster: Cluster): NodeId => cluster.leader()?.id as NodeId;
const followerOf = (cluster: Cluster): NodeId =>
  cluster.nodes.find((id) => id !== leaderOf(cluster)) as NodeId;
const stateOf = (cluster: Cluster, id: NodeId): StoreState =>
  cluster.node(id).states().replica.machine as StoreState;

/** Three nodes with a timekeeper. Passing the roles skips the check of the trace, which is slow for long runs. */
async function startCluster(settings: Partial<Settings> = {}): Promise<Cluster> {
  const cluster = new Cluster(3, settings, 1, nodeRoles);
  await cluster.startAll();
  cluster.until(() => cluster.leader() !== undefined);
  cluster.ask('n1', ttl('absent'));
  return cluster;
}

async function restart(cluster: Cluster, ...ids: NodeId[]): Promise<void> {
  for (const id of ids) cluster.crash(id);
  for (const id of ids) await cluster.start(id);
  cluster.until(() => cluster.leader() !== undefined);
}

/** Advances time until some replica has removed the only key, and returns that time. */
function timeOfExpiry(cluster: Cluster): number {
  cluster.until(() => cluster.nodes.some((id) => cluster.node(id).status().keys === 0), 60_000);
  return cluster.scheduler.now;
}

/** Each fault returns the node to ask for the time to live afterwards. */
const FAULTS: Readonly<Record<string, (cluster: Cluster) => Promise<NodeId>>> = {
  async 'a follower restarts'(cluster) {
    const id = followerOf(cluster);
    await restart(cluster, id);
    return id;
  },
  async 'the leader restarts'(cluster) {
    const id = leaderOf(cluster);
    await restart(cluster, id);
    return id;
  },
  async 'all nodes restart'(cluster) {
    await restart(cluster, ...cluster.nodes);
    return followerOf(cluster);
  },
  async 'the leader is cut off and returns'(cluster) {
    const id = leaderOf(cluster);
    cluster.separate(id);
    cluster.advance(1500);
    cluster.join(id);
    return id;
  },
  async 'the leader is suspended'(cluster) {
    const id = leaderOf(cluster);
    cluster.host(id).pause(cluster.scheduler.now + 1500);
    cluster.advance(1501);
    return id;
  },
};

describe('a key lasts at least as long as PTTL says', () => {
  const pairs = Object.keys(FAULTS).flatMap((before) =>
    ['a follower restarts', 'the leader restarts'].map((after) => ({ before, after })),
  );

  test.each(pairs)('if $before before the request, and $after after it', async ({ before, after }) => {
    const cluster = await startCluster();
    const grantedAt = cluster.scheduler.now;
    cluster.ask('n1', lease('k', 9000));
    cluster.advance(4000);
    const asked = (await FAULTS[before]?.(cluster)) as NodeId;
    const askedAt = cluster.scheduler.now;
    const promised = timeLeftIn(cluster.ask(asked, ttl('k'))[0]);
    // The promise is not trivially small, and the fault has not started the lease again.
    expect(promised).toBeGreaterThanOrEqual(grantedAt + 9000 - cluster.scheduler.now);
    expect(promised).toBeLessThanOrEqual(5000 + HORIZON_MS + CHECKPOINT_MS + SLACK_MS);
    await FAULTS[after]?.(cluster);
    expect(timeOfExpiry(cluster) - askedAt).toBeGreaterThanOrEqual(promised);
  });

  test.each([
    { way: 'the log', keptSlots: 1000 },
    { way: 'a snapshot', keptSlots: 4 },
  ])('at a node that learns of the lease late, from $way', async ({ keptSlots }) => {
    const cluster = await startCluster({ keptSlots });
    const late = followerOf(cluster);
    cluster.crash(late);
    cluster.ask(leaderOf(cluster), lease('k', 6000));
    cluster.advance(4000);
    await cluster.start(late);
    const askedAt = cluster.scheduler.now;
    const promised = timeLeftIn(cluster.ask(late, ttl('k'))[0]);
    expect(promised).toBeGreaterThan(1000);
    expect(timeOfExpiry(cluster) - askedAt).toBeGreaterThanOrEqual(promised);
    expect(cluster.sent.some(({ type }) => type === 'snapshot-piece')).toBe(keptSlots === 4);
  });

  test('in a request that also changes the key', async () => {
    const cluster = await startCluster();
    cluster.ask('n1', lease('k', 5000));
    cluster.advance(2000);
    const commands = [ttl('k'), lease('k', 700), ttl('k'), { op: 'del', keys: ['k'] } as const, ttl('k')];
    const [old, , renewed, , deleted] = cluster.ask(followerOf(cluster), ...commands);
    expect(Math.abs(timeLeftIn(old) - 3000)).toBeLessThan(SLACK_MS);
    expect([timeLeftIn(renewed), deleted]).toEqual([700, null]);
  });

  test.each([
    { kind: 'a read asks again', more: [], isPromised: true },
    { kind: 'a write promises nothing', more: [set('other', 'v')], isPromised: false },
  ])('if the remaining time comes from a deposed leader: $kind', async ({ more, isPromised }) => {
    const cluster = await startCluster();
    cluster.ask('n1', lease('k', 8000));
    const deposed = leaderOf(cluster);
    cluster.separate(deposed);
    cluster.advance(4000);
    // The deposed leader still believes that it leads, and its lease clock has stopped at the horizon.
    let answer: RequestResult | undefined;
    const askedAt = cluster.scheduler.now;
    cluster.node(deposed).execute([ttl('k'), ...more], (given) => {
      answer = given;
    });
    cluster.join(deposed);
    cluster.until(() => answer !== undefined);
    const promised = timeLeftIn((answer as Extract<RequestResult, { replies: unknown }>).replies[0]);
    expect(promised > 0).toBe(isPromised);
    cluster.until(() => cluster.ask(deposed, get('k'))[0] === null, 20_000);
    expect(cluster.scheduler.now - askedAt).toBeGreaterThanOrEqual(promised);
  });

  test('unless PTTL is refused because there is no leader or the node is stopping', async () => {
    const cluster = await startCluster();
    const alone = followerOf(cluster);
    cluster.separate(alone);
    expect(() => cluster.ask(alone, ttl('k'))).toThrow('"refused":{"kind":"no-leader"}');
    const answers: RequestResult[] = [];
    cluster.node(alone).execute([ttl('k')], (answer) => answers.push(answer));
    cluster.node(alone).stop();
    expect(answers).toEqual([{ refused: { kind: 'stopping' } }]);
  });
});

describe("the delay of a key's expiry is bounded", () => {
  test.each([
    {
      who: 'each node in turn',
      pick: (cluster: Cluster, round: number) => [cluster.nodes[round % 3] as NodeId],
    },
    { who: 'the leader', pick: (cluster: Cluster) => [leaderOf(cluster)] },
    { who: 'all nodes at once', pick: (cluster: Cluster) => [...cluster.nodes] },
  ])('during repeated restarts of $who', async ({ pick }) => {
    const cluster = await startCluster();
    const grantedAt = cluster.scheduler.now;
    const firstEpoch = leaseClockOf(stateOf(cluster, leaderOf(cluster))).epoch;
    cluster.ask('n1', lease('k', 10_000));
    let leaderlessMs = 0;
    let rounds = 0;
    for (; cluster.ask('n1', get('k'))[0] !== null; rounds++) {
      expect(rounds).toBeLessThan(20);
      const restartedAt = cluster.scheduler.now;
      await restart(cluster, ...pick(cluster, rounds));
      leaderlessMs += cluster.scheduler.now - restartedAt;
      const end = cluster.scheduler.now + 2000;
      cluster.advance(SLACK_MS);
      cluster.until(() => cluster.scheduler.now >= end || cluster.leader()?.status().keys === 0);
    }
    const takeovers = leaseClockOf(stateOf(cluster, leaderOf(cluster))).epoch - firstEpoch;
    const lateMs = cluster.scheduler.now - grantedAt - 10_000;
    expect(takeovers).toBeGreaterThan(0);
    expect(lateMs).toBeGreaterThanOrEqual(0);
    expect(lateMs).toBeLessThan(HORIZON_MS + leaderlessMs + takeovers * (CHECKPOINT_MS + SLACK_MS));
  });

  test('while clients fill the queue of the leader', async () => {
    const cluster = await startCluster({ queueCommands: 20, batchCommands: 1, sessions: 1 });
    const leader = cluster.node(leaderOf(cluster));
    cluster.ask(leader.id, lease('k', 500));
    const grantedAt = cluster.scheduler.now;
    let refused = 0;
    const write = () =>
      leader.execute([set('load', 'v')], (answer) => {
        if ('refused' in answer) refused++;
        else write();
      });
    cluster.ask(leader.id, set('load', 'v'));
    for (let client = 0; client < 21; client++) write();
    expect(refused).toBe(1);
    cluster.until(() => leader.status().keys === 1);
    expect(cluster.scheduler.now - grantedAt).toBeLessThan(500 + SLACK_MS);
  });

  test('in a backup, which records the remaining time of the lease', async () => {
    const cluster = await startCluster();
    cluster.ask('n1', lease('k', 10_000));
    cluster.advance(6000);
    let text = '';
    for await (const chunk of streamBackup('c', cluster.node('n1').states().replica)) text += chunk;
    const [, , left] = JSON.parse(text.split('\n')[1] as string);
    expect(left).toBeGreaterThanOrEqual(4000);
    expect(left).toBeLessThan(4000 + HORIZON_MS + CHECKPOINT_MS + SLACK_MS);
  });
});

test('the log gets one checkpoint per interval however many leases run, and none without a lease', async () => {
  const cluster = await startCluster();
  const slotsDuring = (milliseconds: number) => {
    const { applied } = cluster.node('n1').status();
    cluster.advance(milliseconds);
    return cluster.node('n1').status().applied - applied;
  };
  expect(slotsDuring(3000)).toBe(0);
  cluster.ask('n1', ...Array.from({ length: 200 }, (_, index) => lease(`k${index}`, 60_000)));
  expect(Math.abs(slotsDuring(10 * CHECKPOINT_MS) - 10)).toBeLessThanOrEqual(1);
});

test.each([
  { kind: 'short keys', count: 2500, suffix: '' },
  { kind: 'long keys', count: 60, suffix: 'x'.repeat(16_000) },
  { kind: 'long keys that JSON escapes', count: 20, suffix: '\0'.repeat(16_000) },
])(
  '$kind that expire together are removed by several commands of limited size',
  async ({ count, suffix }) => {
    const cluster = await startCluster();
    const keys = Array.from({ length: count }, (_, index) => `${index}${suffix}`);
    cluster.ask('n1', ...keys.map((key) => lease(key, 1000)));
    cluster.until(() => cluster.node('n1').status().keys === 0);
    const batches = cluster
      .node('n1')
      .states()
      .replica.decided.filter(({ value }) => value.includes('"op":"expire"'))
      .map(({ value }) => ({ keys: value.split('"keyHash"').length - 1, bytes: value.length }));
    expect(batches.length).toBeGreaterThan(2);
    for (const batch of batches) {
      expect(batch.keys * JSON.stringify(suffix).length).toBeLessThanOrEqual(BATCH_BYTES);
      // The log does not repeat the keys.
      expect(batch.bytes).toBeLessThan(300 + 70 * batch.keys);
    }
  },
);

test('of two keys with the same hash, only the one whose lease is over expires', async () => {
  const [first, second] = ['costarring', 'liquid'] as const;
  expect(hashKey(first)).toBe(hashKey(second));
  const cluster = await startCluster();
  cluster.ask('n1', lease(first, 60_000), lease(second, 100));
  cluster.until(() => cluster.node('n1').status().keys === 1);
  expect(cluster.ask('n1', get(first), get(second))).toEqual(['v', null]);
});
