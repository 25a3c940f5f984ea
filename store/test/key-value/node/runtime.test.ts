import { describe, expect, test } from 'vitest';
import { NO_OP } from '../../../../spec/multi-paxos/entry.ts';
import type { StoreCommand } from '../../../src/key-value/machine/commands.ts';
import type { RequestResult } from '../../../src/key-value/node/request-failure.ts';
import { nodeRoles } from '../../../src/key-value/node/runtime.ts';
import { Cluster, get, set } from './cluster.ts';

describe('three nodes in memory', () => {
  test('elect a leader, accept commands at any node, and apply them everywhere', async () => {
    const cluster = new Cluster(3);
    await cluster.startAll();
    cluster.until(() => cluster.leader() !== undefined);
    expect(cluster.ask('n1', set('x', '1'))).toEqual([{ ok: true }]);
    expect(cluster.ask('n2', get('x'))).toEqual(['1']);
    expect(cluster.ask('n3', get('x'), set('x', '2'), get('x'))).toEqual(['1', { ok: true }, '2']);
    cluster.advance(500);
    expect(cluster.nodes.map((id) => cluster.node(id).status().applied)).toEqual([2, 2, 2]);
  });

  test('a crashed leader is replaced without losing acknowledged writes, and catches up after a restart', async () => {
    const cluster = new Cluster(3);
    await cluster.startAll();
    cluster.until(() => cluster.leader() !== undefined);
    for (let at = 0; at < 20; at++) cluster.ask('n2', set(`k${at}`, `${at}`));
    const first = cluster.leader()?.status().id as string;
    const other = cluster.nodes.find((id) => id !== first) as string;
    cluster.crash(first);
    cluster.until(() => cluster.leader() !== undefined);
    for (let at = 0; at < 20; at++) expect(cluster.ask(other, get(`k${at}`))).toEqual([`${at}`]);
    cluster.ask(other, set('late', 'yes'));
    await cluster.start(first);
    expect(cluster.ask(first, get('late'), get('k7'))).toEqual(['yes', '7']);
  });

  test('a restarted node with a truncated log sends a snapshot at once to a peer that is behind', async () => {
    const cluster = new Cluster(3, { keptSlots: 6 });
    await cluster.startAll();
    cluster.until(() => cluster.leader() !== undefined);
    cluster.crash('n3');
    for (let at = 0; at < 20; at++) cluster.ask('n2', set(`k${at}`, `${at}`));
    cluster.until(() => cluster.node('n1').status().stored === 20);
    expect(cluster.node('n1').status().truncated).toBeGreaterThan(6);
    for (const id of ['n1', 'n2']) cluster.crash(id);
    await cluster.start('n1');
    const began = cluster.scheduler.now;
    await cluster.start('n3');
    cluster.until(() => cluster.node('n3').status().applied === 20);
    expect(cluster.scheduler.now - began).toBeLessThan(20);
    // n1 also reports its truncated slots, so the new leader does not fill them with other values.
    expect(cluster.ask('n3', get('k0'), get('k19'), set('late', 'yes'))).toEqual(['0', '19', { ok: true }]);
    expect(cluster.node('n3').status().applied).toBe(21);
  });

  test('a leader whose connections close is replaced without waiting for the election timeout', async () => {
    const cluster = new Cluster(3);
    await cluster.startAll();
    cluster.until(() => cluster.leader() !== undefined);
    cluster.advance(100);
    const first = cluster.leader()?.status().id as string;
    const began = cluster.scheduler.now;
    cluster.crash(first);
    cluster.disconnect(first);
    cluster.until(() => cluster.leader() !== undefined);
    expect(cluster.scheduler.now - began).toBeLessThan(25);
    const next = cluster.nodes[(cluster.nodes.indexOf(first) + 1) % 3];
    expect(cluster.leader()?.status().id).toBe(next);
  });

  test("if the leader's successor is down too, the node after it takes over", async () => {
    const cluster = new Cluster(5);
    await cluster.startAll();
    cluster.until(() => cluster.leader() !== undefined);
    cluster.advance(100);
    const first = cluster.nodes.indexOf(cluster.leader()?.status().id as string);
    const began = cluster.scheduler.now;
    for (const id of [cluster.nodes[first], cluster.nodes[(first + 1) % 5]] as string[]) {
      cluster.crash(id);
      cluster.disconnect(id);
    }
    cluster.until(() => cluster.leader() !== undefined);
    expect(cluster.scheduler.now - began).toBeLessThan(130);
    expect(cluster.leader()?.status().id).toBe(cluster.nodes[(first + 2) % 5]);
  });

  test('a leader that lacks slots which others have truncated starts a new ballot once it has caught up', async () => {
    // The peers' messages are forged here, so the trace would not conform to the specification.
    const cluster = new Cluster(3, {}, 1, nodeRoles);
    await cluster.start('n1');
    const now = () => cluster.node('n1').states().leader;
    cluster.until(() => now().phase === 'prepare');
    const { ballot } = now();
    const promise = { type: 'promise', from: 'a2', to: ['p1'], ballot, first: 1, accepted: [], truncated: 3 };
    cluster.host('n1').deliver('n2', JSON.stringify([promise]));
    cluster.advance(10);
    expect(Object.keys(now().promises).sort()).toEqual(['a1', 'a2']);
    expect(now().phase).toBe('prepare');
    const decisions = [1, 2, 3].map((slot) => ({
      type: 'decision',
      from: 'r2',
      to: ['r1'],
      slot,
      value: NO_OP,
    }));
    cluster.host('n1').deliver('n2', JSON.stringify(decisions));
    cluster.advance(60);
    expect(now()).toMatchObject({
      chosenUpTo: 3,
      phase: 'prepare',
      ballot: { round: (ballot?.round ?? 0) + 1 },
    });
  });

  test('closed connections between live nodes cost few ballots and lose no command', async () => {
    const cluster = new Cluster(3);
    await cluster.startAll();
    cluster.until(() => cluster.leader() !== undefined);
    cluster.advance(100);
    const first = cluster.leader()?.status().id as string;
    cluster.disconnect(first);
    let answered = 0;
    for (let at = 0; at < 10; at++) {
      for (const id of cluster.nodes)
        cluster.node(id).execute([{ op: 'incr', key: 'n' }], (answer) => 'replies' in answer && answered++);
      cluster.advance(5);
    }
    cluster.until(() => answered === 30);
    expect(cluster.ask(first, get('n'))).toEqual(['30']);
    expect(cluster.transitions.filter(({ rule }) => rule === '1a').length).toBeLessThanOrEqual(3);
  });

  test('a node without a majority reports one request as refused and one as unknown', async () => {
    const cluster = new Cluster(3, { timeout: 300 });
    await cluster.startAll();
    cluster.until(() => cluster.leader() !== undefined);
    cluster.crash('n2');
    cluster.crash('n3');
    const answers: RequestResult[] = [];
    cluster.node('n1').execute([set('x', '1')], (answer) => answers.push(answer));
    cluster.node('n1').execute([get('x')], (answer) => answers.push(answer));
    cluster.until(() => answers.length === 2);
    expect(answers.map((answer) => Object.keys(answer)[0]).sort()).toEqual(['refused', 'unknown']);
  });

  test('a node that missed truncated slots catches up from a snapshot', async () => {
    const cluster = new Cluster(3, { keptSlots: 10 });
    await cluster.startAll();
    cluster.until(() => cluster.leader() !== undefined);
    cluster.crash('n3');
    for (let at = 0; at < 35; at++) cluster.ask('n1', set(`k${at % 7}`, `${at}`));
    expect(cluster.node('n1').status().truncated).toBeGreaterThanOrEqual(20);
    expect(cluster.node('n1').states().acceptor.accepted.length).toBeLessThan(20);
    await cluster.start('n3');
    cluster.until(() => cluster.node('n3').status().applied === cluster.node('n1').status().applied);
    expect(cluster.transitions.some(({ actor, rule }) => actor === 'r3' && rule === 'install')).toBe(true);
    expect(cluster.sent.some((message) => message.type === 'snapshot-piece' && message.piece > 0)).toBe(true);
    expect(cluster.ask('n3', get('k6'), get('k0'))).toEqual(['34', '28']);
  });

  test('a node that missed many slots catches up quickly without a snapshot', async () => {
    const cluster = new Cluster(3);
    await cluster.startAll();
    cluster.until(() => cluster.leader() !== undefined);
    cluster.crash('n3');
    for (let at = 0; at < 130; at++) cluster.ask('n1', set('k', `${at}`));
    await cluster.start('n3');
    const began = cluster.scheduler.now;
    cluster.until(() => cluster.node('n3').status().applied === 130);
    expect(cluster.scheduler.now - began).toBeLessThan(100);
    expect(cluster.transitions.some(({ rule }) => rule === 'install')).toBe(false);
  });

  test.each([2, 3])(
    'in a cluster of %i nodes, no node is sent a snapshot that it has not requested',
    async (size) => {
      const cluster = new Cluster(size, { keptSlots: 6 });
      await cluster.startAll();
      cluster.until(() => cluster.leader() !== undefined);
      for (let at = 0; at < 20; at++) cluster.ask('n1', set(`k${at}`, `${at}`));
      cluster.until(() => cluster.node('n2').status().stored === 20);
      cluster.crash('n2');
      await cluster.start('n2');
      cluster.ask('n1', set('late', 'yes'));
      cluster.until(() => cluster.node('n2').status().applied === 21);
      expect(cluster.transitions.filter(({ rule }) => rule === 'truncate').length).toBeGreaterThan(3);
      expect(cluster.sent.filter(({ type }) => type === 'snapshot')).toEqual([]);
    },
  );

  test('one write to disk serves many commands', async () => {
    const cluster = new Cluster(3);
    await cluster.startAll();
    cluster.until(() => cluster.leader() !== undefined);
    const before = cluster.node('n1').status().writes;
    let answered = 0;
    for (let at = 0; at < 500; at++) cluster.node('n1').execute([{ op: 'incr', key: 'n' }], () => answered++);
    cluster.until(() => answered === 500);
    expect(cluster.ask('n2', get('n'))).toEqual(['500']);
    expect(cluster.node('n1').status().writes - before).toBeLessThan(20);
  });

  test('only a quorum votes at once, and the other nodes vote shortly after', async () => {
    const cluster = new Cluster(5);
    await cluster.startAll();
    cluster.until(() => cluster.leader() !== undefined);
    const leader = cluster.leader()?.status().id as string;
    cluster.advance(100);
    const voters = () => {
      const { applied } = cluster.node(leader).states().replica;
      const hasVoted = (id: string) =>
        cluster
          .node(id)
          .states()
          .acceptor.accepted.some(({ slot }) => slot === applied);
      return cluster.nodes.filter(hasVoted);
    };
    cluster.ask(leader, set('x', '1'));
    expect(voters()).toHaveLength(5);
    cluster.ask(leader, set('x', '2'));
    expect(voters()).toHaveLength(3);
    expect(voters()).toContain(leader);
    cluster.advance(50);
    expect(voters()).toHaveLength(5);
  });

  test.each([
    ['whose connections end', 8],
    ['that hangs', 30],
  ])('a node of the preferred quorum %s delays a write by less than %i ms', async (how, limit) => {
    const cluster = new Cluster(3);
    await cluster.startAll();
    cluster.until(() => cluster.leader() !== undefined);
    const leader = cluster.leader()?.status().id as string;
    cluster.advance(100);
    cluster.ask(leader, set('x', '1'));
    cluster.ask(leader, set('x', '2'));
    const newest = (id: string) => cluster.node(id).states().acceptor.accepted.at(-1)?.slot ?? 0;
    const [first = ''] = cluster.nodes.filter((id) => id !== leader).sort((a, b) => newest(b) - newest(a));
    cluster.separate(first);
    if (how === 'whose connections end') cluster.disconnect(first);
    const began = cluster.scheduler.now;
    cluster.ask(leader, set('x', '3'));
    expect(cluster.scheduler.now - began).toBeLessThan(limit);
  });

  test('a command is refused at once and has no effect if the queue is full', async () => {
    const cluster = new Cluster(3, { queueCommands: 5 });
    await cluster.startAll();
    const answers: RequestResult[] = [];
    for (let at = 0; at < 7; at++)
      cluster.node('n1').execute([{ op: 'incr', key: 'n' }], (answer) => answers.push(answer));
    expect(answers).toEqual(Array(2).fill({ refused: { kind: 'queue-full' } }));
    cluster.until(() => answers.length === 7);
    expect(cluster.ask('n1', get('n'))).toEqual(['5']);
  });

  test('a full store refuses to grow, but serves reads and deletions that free space', async () => {
    const cluster = new Cluster(3);
    cluster.room = 20_000;
    await cluster.startAll();
    const big = (key: string) => set(key, 'x'.repeat(7000));
    for (const key of ['a', 'b', 'c']) expect(cluster.ask('n1', big(key))).toEqual([{ ok: true }]);
    cluster.until(() => cluster.node('n2').status().keys === 3);
    const answers: RequestResult[] = [];
    const execute = (...commands: StoreCommand[]) =>
      cluster.node('n2').execute(commands, (answer) => answers.push(answer));
    execute(get('a'), { op: 'incr', key: 'n' }, { op: 'del', keys: ['a'] });
    execute({ op: 'put', key: 'lock', value: 'v', lasts: 1000 });
    const full = {
      refused: { kind: 'store-full', bytes: cluster.node('n2').status().bytes, maxBytes: 20_000 },
    };
    expect(answers).toMatchObject([full, full]);
    expect(cluster.ask('n2', get('n'), { op: 'exists', keys: ['a', 'b'] })).toEqual([null, 2]);
    expect(cluster.ask('n2', { op: 'del', keys: ['a'] })).toEqual([1]);
    expect(cluster.ask('n2', big('d'))).toEqual([{ ok: true }]);
  });

  test('a write completes even if its first messages are lost', async () => {
    const cluster = new Cluster(3, { resend: 100 });
    await cluster.startAll();
    cluster.until(() => cluster.leader() !== undefined);
    const leading = cluster.leader()?.status().id as string;
    const others = cluster.nodes.filter((id) => id !== leading);
    for (const id of others) cluster.separate(id);
    let answer: RequestResult | undefined;
    cluster.node(leading).execute([set('x', '1')], (given) => {
      answer = given;
    });
    cluster.advance(50);
    for (const id of others) cluster.join(id);
    cluster.until(() => answer !== undefined);
    expect(answer).toEqual({ replies: [{ ok: true }] });
  });

  test('a vote is not sent, even to its own node, before it is on disk', async () => {
    const cluster = new Cluster(1);
    await cluster.startAll();
    cluster.until(() => cluster.leader() !== undefined);
    let answered = false;
    cluster.host('n1').disk.latency = 1e6;
    cluster.node('n1').execute([set('x', '1')], () => {
      answered = true;
    });
    cluster.advance(1000);
    expect(answered).toBe(false);
    cluster.crash('n1');
    await cluster.start('n1');
    cluster.until(() => cluster.leader() !== undefined);
    expect(cluster.ask('n1', get('x'))).toEqual([null]);
  });
});

test('a cluster goes on after all its nodes have restarted, without truncating its log', async () => {
  const cluster = new Cluster(3, { window: 2 });
  await cluster.startAll();
  for (const value of ['a', 'b', 'c', 'd']) cluster.ask('n1', set('k', value));
  cluster.advance(100);
  for (const id of cluster.nodes) cluster.crash(id);
  await cluster.startAll();
  cluster.ask('n2', set('k', 'e'));
  expect(cluster.ask('n3', get('k'))).toEqual(['e']);
  expect(cluster.nodes.map((id) => cluster.node(id).status().truncated)).toEqual([0, 0, 0]);
});
