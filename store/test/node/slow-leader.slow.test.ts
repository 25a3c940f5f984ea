/** Both sides of a follower's patience: a leader is replaced if only its links are slow, and stays otherwise. */
import { expect, test } from 'vitest';
import { startCluster } from './simulated-cluster.ts';

const PACKET_CHARS = 1400;
const HUGE = 'x'.repeat(800_000);
const counter = { initial: 0, apply: (count: number) => ({ state: count + 1, reply: '' }) };

async function startWithSlowLinks(
  slow: 'leader' | 'follower' | 'all',
  { size = 3, direction = 'both', charsPerMs = 10 },
) {
  const cluster = await startCluster({ size, machine: counter });
  const { network, hosts, leader, followers } = cluster;
  network.partChars = PACKET_CHARS;
  for (const node of { leader: [leader], follower: [followers[1]], all: hosts }[slow]) {
    for (const peer of hosts) {
      if (direction !== 'incoming') network.limitBandwidth(node.id, peer.id, charsPerMs);
      if (direction !== 'outgoing') network.limitBandwidth(peer.id, node.id, charsPerMs);
    }
  }
  const ballotsBefore = cluster.countBallots();
  /** Returns how long a follower takes for the commands, one after the other. */
  const measure = async (commands: readonly string[]) => {
    const startedAt = cluster.scheduler.now;
    for (const text of commands)
      expect(await cluster.settle(cluster.send(followers[0], text))).toEqual(['ok']);
    return cluster.scheduler.now - startedAt;
  };
  return { ...cluster, measure, countNewBallots: () => cluster.countBallots() - ballotsBefore };
}

const links = [
  { direction: 'outgoing' },
  { direction: 'incoming' },
  { direction: 'both', charsPerMs: 100 },
  { direction: 'outgoing', size: 5 },
];

test.each(links)('one large command replaces a leader with slow links: %j', async (given) => {
  const { measure, advance, followers, countNewBallots } = await startWithSlowLinks('leader', given);
  expect(await measure([HUGE, 'small'])).toBeLessThan(3000);
  const ballots = countNewBallots();
  advance(10_000);
  expect(followers.filter(({ runtime }) => runtime?.status().leads)).toHaveLength(1);
  expect(countNewBallots()).toBe(ballots);
});

test.each([8000, 60_000])('a stream of commands of %i characters replaces a slow leader', async (chars) => {
  const { measure } = await startWithSlowLinks('leader', { direction: 'outgoing' });
  expect(await measure(Array(20).fill('x'.repeat(chars)))).toBeLessThan(6000);
});

test('a majority with a long round trip also replaces a slow leader', async () => {
  const { network, measure } = await startWithSlowLinks('leader', { direction: 'outgoing' });
  network.delay = 200;
  expect(await measure([HUGE, 'small'])).toBeLessThan(30_000);
});

test.each([{ chars: HUGE.length }, { chars: HUGE.length, size: 5 }, { chars: HUGE.length, charsPerMs: 4 }])(
  'followers without clients replace a slow leader if the log stands still: %j',
  async ({ chars, ...given }) => {
    const cluster = await startWithSlowLinks('leader', { direction: 'outgoing', ...given });
    const { leader, followers, send, settle, advance, scheduler } = cluster;
    const startedAt = scheduler.now;
    while (scheduler.now - startedAt < 59_000) await settle(send(leader, 'x'.repeat(chars)));
    void send(leader, 'x'.repeat(chars));
    advance(5000);
    expect(followers.filter(({ runtime }) => runtime?.status().leads)).toHaveLength(1);
  },
);

test.each([
  { direction: 'outgoing', chars: 8000 },
  { direction: 'outgoing', chars: HUGE.length, charsPerMs: 40 },
  { direction: 'incoming', chars: 60_000 },
])('a slow leader stays while it serves the only clients: %j', async ({ chars, ...given }) => {
  const { leader, send, settle, scheduler, countNewBallots } = await startWithSlowLinks('leader', given);
  const startedAt = scheduler.now;
  while (scheduler.now - startedAt < 130_000)
    expect(await settle(send(leader, 'x'.repeat(chars)))).toEqual(['ok']);
  expect(countNewBallots()).toBe(0);
});

test('a slow leader stays for a minute while only its own clients wait', async () => {
  const cluster = await startWithSlowLinks('leader', { direction: 'outgoing', charsPerMs: 40 });
  const { leader, send, settle, countNewBallots } = cluster;
  for (const text of [HUGE, 'small']) expect(await settle(send(leader, text))).toEqual(['ok']);
  expect(countNewBallots()).toBe(0);
});

test.each([
  { direction: 'outgoing', crossings: 1 },
  { direction: 'both', crossings: 2 },
])(
  "an election neither delays nor repeats the slow leader's own large command: %j",
  async ({ direction, crossings }) => {
    const charsPerMs = 40;
    const cluster = await startWithSlowLinks('leader', { direction, charsPerMs });
    const { leader, send, settle, advance, measure, scheduler, statuses } = cluster;
    const startedAt = scheduler.now;
    const large = send(leader, HUGE);
    advance(300);
    expect(await measure(['small'])).toBeLessThan(3000);
    expect(await settle(large)).toEqual(['ok']);
    expect(scheduler.now - startedAt).toBeLessThan((1.1 * crossings * HUGE.length) / charsPerMs);
    advance(70_000);
    expect(statuses().map((status) => status?.applied)).toEqual([2, 2, 2]);
  },
);

test.each([{ charsPerMs: 50 }, { charsPerMs: 400 }, { charsPerMs: 200, size: 5 }])(
  'if all links are slow, a large command and a stream get through, and the leader stays: %j',
  async (given) => {
    const { measure, countNewBallots } = await startWithSlowLinks('all', given);
    // The request, the proposal and the votes cross one link each.
    expect(await measure([HUGE])).toBeLessThan((3.2 * HUGE.length) / given.charsPerMs);
    await measure(Array(4).fill('x'.repeat(60_000)));
    expect(countNewBallots()).toBe(0);
  },
);

test.each(['all', 'follower'] as const)(
  'idle followers keep a leader if no other is faster: %s',
  async (slow) => {
    const { leader, send, advance, countNewBallots } = await startWithSlowLinks(slow, {});
    void send(leader, HUGE);
    advance(100_000);
    expect(countNewBallots()).toBe(0);
  },
);

test.each(['outgoing', 'incoming'])('a follower with slow %s links starts no ballot', async (direction) => {
  const cluster = await startWithSlowLinks('follower', { direction, charsPerMs: 100 });
  expect(await cluster.measure([HUGE, 'small'])).toBeLessThan(500);
  cluster.advance(20_000);
  expect(cluster.countNewBallots()).toBe(0);
});

test('a leader stays if only one of its links is slow, and the cluster works', async () => {
  const { network, leader, followers, send, settle, advance, countBallots } = await startCluster({
    machine: counter,
  });
  network.partChars = PACKET_CHARS;
  network.limitBandwidth(leader.id, followers[0].id, 40);
  network.limitBandwidth(followers[0].id, leader.id, 40);
  const ballots = countBallots();
  expect(await settle(send(followers[1], HUGE))).toEqual(['ok']);
  advance(20_000);
  expect(countBallots() - ballots).toBe(0);
});
