/** Three simulated nodes with the default settings, behind links of limited bandwidth. */
import { expect, test } from 'vitest';
import { LARGE, startCluster } from './simulated-cluster.ts';

// The leader sends a proposal to each follower, and each node sends its vote to every other node.
test.each([
  { size: 3, through: 'leader', charsPerMs: 200, copies: 8 },
  { size: 3, through: 'follower', charsPerMs: 200, copies: 9 },
  { size: 3, through: 'follower', charsPerMs: 40, copies: 9 },
  { size: 5, through: 'leader', charsPerMs: 200, copies: 24 },
])('a large command crosses no link more often than it must, and the leader stays: %j', async (given) => {
  const { network, leader, followers, send, settle, advance, countBallots, countCopies } =
    await startCluster(given);
  const ballots = countBallots();
  network.charsPerMs = given.charsPerMs;
  const client = given.through === 'leader' ? leader : followers[0];
  const outcomes = await settle(send(client, LARGE), send(followers[1], 'small'), send(client, '', 'query'));
  expect(outcomes).toEqual(['ok', 'ok', 'ok']);
  advance(5000);
  expect(countCopies()).toBeGreaterThan(given.copies);
  expect(countCopies()).toBeLessThan(given.copies + 1.5);
  expect(countBallots()).toBe(ballots);
});

test('a new leader is elected although the promises are large', async () => {
  const { network, leader, followers, send, settle, advance, countBallots } = await startCluster();
  network.charsPerMs = 100;
  void send(leader, LARGE);
  advance(2100);
  leader.crash(0);
  const ballots = countBallots();
  expect(await settle(...followers.map((host) => send(host, 'small')))).toEqual(['ok', 'ok']);
  expect(countBallots() - ballots).toBeLessThanOrEqual(2);
});

test('a snapshot arrives once, although a piece takes longer than all attempts to fetch it', async () => {
  const cluster = await startCluster({ settings: { keptSlots: 2 } });
  const { network, leader, followers, send, settle, advance, statuses, countCopies } = cluster;
  followers[0].crash(0);
  for (let count = 0; count < 4; count++) await settle(send(leader, LARGE));
  advance(1000);
  const before = countCopies();
  network.charsPerMs = 100;
  await cluster.start(followers[0]);
  advance(12_000);
  expect(statuses().map((status) => status?.applied)).toEqual([4, 4, 4]);
  expect(countCopies() - before).toBeLessThan(5.5);
});

test('an overloaded node refuses new commands, and finishes those that it has taken', async () => {
  const { network, leader, send, settle, advance } = await startCluster();
  network.charsPerMs = 500;
  const taken = Array.from({ length: 12 }, () => send(leader, LARGE));
  advance(5100);
  expect(await settle(send(leader, 'late'), ...taken)).toEqual(['queue-full', ...taken.map(() => 'ok')]);
});

test('a leader that hears nobody stops calling itself the leader, and lets the others elect one', async () => {
  const { network, leader, followers, send, settle, advance } = await startCluster();
  network.cut(followers.map(({ id }) => [id, leader.id]));
  advance(2100);
  expect(leader.runtime?.status()).toMatchObject({ leader: null, leads: false });
  advance(2000);
  expect(await settle(send(followers[0], 'small'))).toEqual(['ok']);
});

test('neither end counts a link that swallows one direction, until the link works again', async () => {
  const { network, followers, advance } = await startCluster();
  const [first, second] = followers;
  const listLinks = () =>
    [first.runtime?.selectEchoing([second.id]), second.runtime?.selectEchoing([first.id])].flat();
  advance(10_000);
  expect(listLinks()).toHaveLength(2);
  network.cut([[first.id, second.id]]);
  advance(3000);
  expect(listLinks()).toEqual([]);
  network.heal();
  advance(1000);
  expect(listLinks()).toHaveLength(2);
});
