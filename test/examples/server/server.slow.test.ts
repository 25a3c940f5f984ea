/** The server in examples/server. Its demo runs as a transcript of spec/README.md. */
import { constants } from 'node:buffer';
import { execFileSync } from 'node:child_process';
import { appendFileSync, readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { LogMessage } from '../../../spec/index.ts';
import { root } from '../../cli/run.ts';
import { fixturePath } from '../../fixtures.ts';
import { type Cluster, createCluster, type Mistake } from './cluster.ts';

const SERVERS = [1, 2, 3];
const range = (count: number) => Array.from({ length: count }, (_, index) => index + 1);
const deposits = (count: number) => range(count).map(() => '+1');
const toLines = (...values: unknown[]) => values.map((value) => `${JSON.stringify(value)}\n`).join('');
const request = (value: string): LogMessage => ({ type: 'request', from: 'ann', to: ['p1'], value });
const forgets = (change: string): Mistake => ['server.ts', `disk.append({ ${change}:`, `void ({ ${change}:`];

test('the example imports only synod/spec and Node', () => {
  const folder = join(root, 'examples/server');
  const code = readdirSync(folder).map((file) => readFileSync(join(folder, file), 'utf8'));
  expect(new Set(code.join().match(/(?<= from ')(?!node:|\.\/)[^']+/g))).toEqual(new Set(['synod/spec']));
});

test('no acknowledged command is lost or repeated when the leader and then all servers are killed under load', async () => {
  const cluster = await createCluster(3);
  const servers = await Promise.all(SERVERS.map(cluster.startServer));
  const outputs: string[][] = [];
  let isLoaded = true;
  const load = range(3).map(async () => {
    while (isLoaded) {
      const client = cluster.spawnClient(deposits(200));
      outputs.push(client.lines);
      expect(await client.ended).toMatchObject({ status: 0 });
    }
  });
  const countReplies = () => outputs.flat().length;
  const waitForReplies = () => expect.poll(countReplies).toBeGreaterThan(countReplies() + 50);

  await waitForReplies();
  const lastVote = servers
    .flatMap(({ listSent }) => listSent())
    .findLast((message) => message.type === 'accepted');
  const leader = Number(lastVote?.ballot.proposer.slice(1));
  await servers[leader - 1]!.kill();
  await waitForReplies();
  servers[leader - 1] = await cluster.startServer(leader);
  await waitForReplies();
  await Promise.all(servers.map(({ kill }) => kill()));
  await Promise.all(SERVERS.map(cluster.startServer));
  await waitForReplies();
  isLoaded = false;
  await Promise.all(load);

  const total = 200 * outputs.length;
  const balances = outputs.flat().map((line) => Number(line.split(' ').at(-1)));
  expect(balances.sort((a, b) => a - b)).toEqual(range(total));
  expect(await cluster.submit('+0')).toBe(`+0: balance ${total}`);
});

test.each([
  ['survives', undefined, '+0: balance 100'],
  ['is lost by a server that does not save its votes', forgets('voted'), '+0: balance 0'],
])('an acknowledged command of which only one vote is left %s', async (_, mistake, reply) => {
  const cluster = await createCluster(3, mistake);
  const voters = await Promise.all([1, 2].map(cluster.startServer));
  expect(await cluster.submit('+100')).toBe('+100: balance 100');
  await Promise.all(voters.map(({ kill }) => kill()));
  // This is the file of a server that has died before it heard the other vote.
  writeFileSync(
    cluster.fileOf(2),
    readFileSync(cluster.fileOf(2), 'utf8').replaceAll(/^\{"decided".*\n/gm, ''),
  );
  await Promise.all([2, 3].map(cluster.startServer));
  expect(await cluster.submit('+0')).toBe(reply);
});

describe('after a power failure at the moment of sending', () => {
  const fromP2 = (round: number) => ({ from: 'p2', to: ['a1'], ballot: { round, proposer: 'p2' } });
  const prepare = (round: number) => toLines({ type: 'prepare', ...fromP2(round), first: 1 });
  const accept = toLines({ type: 'accept', ...fromP2(5), slot: 1, value: 'x' });
  const retry = toLines(request('ann:1:+1'), request('ann:1:+1'));

  /** Starts server 1, and returns its response. The file then loses all that was not synced before that response. */
  async function respondAndFail(cluster: Cluster, input: string) {
    const server = await cluster.startServer(1);
    await cluster.sendToFirst(input);
    const index = await server.waitFor('"ballot"');
    await server.kill();
    const lastSync = server.lines.slice(0, index).findLast((line) => line.startsWith('synced '));
    truncateSync(cluster.fileOf(1), Number(lastSync?.split(' ')[1]));
    return server.listSent().find((message) => 'ballot' in message);
  }

  const noSync: Mistake = ['disk.ts', /(appendFileSync\(.*)\s+fsyncSync\(file\);/, '$1'];
  const lateSync: Mistake = ['server.ts', 'disk.sync();\n', 'queueMicrotask(disk.sync);\n'];
  const noPromiseInVote: Mistake = ['disk.ts', 'acceptor.promised = vote.ballot;', ''];

  test.each<[string, string, string, object, Mistake[]]>([
    ['promise', prepare(5), prepare(4), { type: 'nack' }, [forgets('promised')]],
    ['vote', accept, prepare(6), { accepted: [{ value: 'x' }] }, [noSync, lateSync]],
    ['vote as a promise', accept, prepare(4), { type: 'nack' }, [noPromiseInVote]],
    ['ballot', retry, retry, { ballot: { round: 2 } }, [forgets('started')]],
  ])(
    'the server remembers its %s, and a faulty server does not',
    async (_, before, after, expected, mistakes) => {
      const respondAfterFailure = async (mistake?: Mistake) => {
        const cluster = await createCluster(3, mistake);
        await respondAndFail(cluster, before);
        return await respondAndFail(cluster, after);
      };
      expect(await respondAfterFailure()).toMatchObject(expected);
      for (const mistake of mistakes) expect(await respondAfterFailure(mistake)).not.toMatchObject(expected);
    },
  );
});

test('malformed messages and operations neither end the server nor change the account', async () => {
  const cluster = await createCluster(1);
  await cluster.startServer(1);
  await cluster.submit('+1');
  for (const data of [
    'GET / HTTP/1.1\r\n\r\n',
    '{"type":"accept"',
    Buffer.from([0xff, 0xfe, 0, 10]),
    Buffer.alloc(65_000_000, 'x'),
    ...[null, [], { type: 'accept', to: ['a1'] }, { ...request('ann:1:+1'), to: 'p1' }].map((value) =>
      toLines(value),
    ),
    toLines(...['no command', '__proto__:1:+1', 'acceptors=a9', 'ann:1:1e999'].map(request)),
    toLines(request(`ann:2:+1${' '.repeat(10_000)}`)),
  ])
    await cluster.sendToFirst(data);
  expect(await cluster.submit('ten', '0x10', '+1')).toBe('+1: balance 2');
});

test('a flood of malformed lines is reported once', async () => {
  const cluster = await createCluster(1);
  const server = await cluster.startServer(1);
  await cluster.sendToFirst('\n'.repeat(100_000));
  await server.kill();
  expect((await server.ended).stderr.match(/malformed/g)).toHaveLength(1);
});

test('the client submits nothing if one of its operations is too long', async () => {
  const cluster = await createCluster(1);
  await cluster.startServer(1);
  expect(await cluster.spawnClient(['+1', 'x'.repeat(10_000)]).ended).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('longer than 10000 characters'),
  });
  expect(await cluster.submit('+0')).toBe('+0: balance 0');
});

test('a torn last line loses nothing, and other damage stops the server', async () => {
  const cluster = await createCluster(1);
  const file = cluster.fileOf(1);
  for (const balance of range(3)) {
    const server = await cluster.startServer(1);
    expect(await cluster.submit('zwölf €', '+1')).toBe(`+1: balance ${balance}`);
    await server.kill();
    appendFileSync(file, '{"voted":{"slot":');
  }
  const damaged = readFileSync(file, 'utf8').replace('"promised"', '"promisee"');
  writeFileSync(file, damaged);
  expect(await cluster.spawnServer(1).ended).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('1.jsonl: line 3 is damaged'),
  });
  expect(readFileSync(file, 'utf8')).toBe(damaged);
});

test('a server restarts from states and replies that are not JSON', async () => {
  const machine = `const account = {
    initial: { values: {}, history: null },
    apply({ values, history }, key) {
      const value = { none: undefined, nan: NaN, set: new Set(), big: 1n }[key];
      for (let depth = 0; depth < 20_000; depth++) history = { history };
      const state = { values: { ...values, [key]: value }, history };
      return { state, reply: key === 'silent' ? undefined : Object.keys(values).join() };
    },
  };`;
  const cluster = await createCluster(1, ['server.ts', /const account[\s\S]*?\n};/, machine]);
  const server = await cluster.startServer(1);
  await cluster.submit('none', 'nan', 'set', 'big');
  await cluster.sendToFirst(toLines(request('ann:1:silent')));
  expect(await cluster.submit('last')).toBe('last: none,nan,set,big');
  await server.kill();
  await cluster.startServer(1);
  expect(await cluster.submit('last')).toBe('last: none,nan,set,big,last');
});

test('a command whose apply throws ends no server, neither at once nor after a restart', async () => {
  const cluster = await createCluster(3, ['server.ts', 'Number(amount)', 'Number(BigInt(amount))']);
  for (const balance of [1, 2]) {
    const servers = await Promise.all(SERVERS.map(cluster.startServer));
    expect(await cluster.submit('ten')).toMatch(/^ten: failed: SyntaxError/);
    expect(await cluster.submit('+1')).toBe(`+1: balance ${balance}`);
    await Promise.all(servers.map(({ kill }) => kill()));
  }
});

test('a server survives an async apply that rejects', async () => {
  const cluster = await createCluster(1, [
    'server.ts',
    'apply(balance, amount) {',
    'async $& BigInt(amount);',
  ]);
  const server = await cluster.startServer(1);
  expect(await Promise.race([cluster.submit('ten', '+1'), server.ended])).toMatch(
    /^\+1: failed: .*synchronously/,
  );
});

test('a server refuses the file of a cluster of another size, and leaves it intact', async () => {
  const [single, triple] = [await createCluster(1), await createCluster(3)];
  // The lines of 0.6.0 have no size.
  writeFileSync(single.fileOf(1), toLines({ decided: { slot: 1, value: 'ann:1:+100' } }));
  await single.startServer(1);
  expect(await single.submit('+1')).toBe('+1: balance 101');
  const saved = readFileSync(single.fileOf(1), 'utf8');
  writeFileSync(triple.fileOf(1), saved);
  expect(await triple.spawnServer(1).ended).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('1.jsonl is from a cluster of 1, not 3'),
  });
  expect(readFileSync(triple.fileOf(1), 'utf8')).toBe(saved);
});

test('a server of a cluster needs --first-start for a missing or empty file, and only then', async () => {
  const cluster = await createCluster(3);
  const expectRefusal = async (flags: string[], text: string) =>
    expect(await cluster.spawnServer(1, flags).ended).toMatchObject({
      status: 2,
      stderr: expect.stringContaining(text),
    });
  for (const _ of [1, 2]) await expectRefusal([], 'has no data: use --first-start');
  await (await cluster.startServer(1)).kill();
  await expectRefusal(['--first-start'], 'already has data');
  writeFileSync(cluster.fileOf(1), '');
  await expectRefusal([], 'has no data');
});

test.each(['new', 'upgraded'])('the %s logs of 0.12.0 open whole', async (name) => {
  const cluster = await createCluster(3);
  const archive = fixturePath('released', 'example-server-e20fe9d.tar.gz');
  for (const id of SERVERS)
    writeFileSync(cluster.fileOf(id), execFileSync('tar', ['-xzOf', archive, `s/${name}/${id}.jsonl`]));
  await Promise.all(SERVERS.map(cluster.startServer));
  expect(await cluster.submit('+0')).toBe('+0: balance 75');
});

test('a server starts under the rules that Windows has for files', async () => {
  const importWindows = `import ${JSON.stringify(join(root, 'test/examples/server/windows.mjs'))};`;
  const cluster = await createCluster(1, ['server.ts', /^/, importWindows]);
  writeFileSync(cluster.fileOf(1), '{"voted":');
  await cluster.startServer(1);
  expect(await cluster.submit('+1')).toBe('+1: balance 1');
});

test('a server restarts from a file that is too long for a string', async () => {
  const cluster = await createCluster(1);
  const padding = Buffer.alloc(constants.MAX_STRING_LENGTH / 8, ' ');
  for (const slot of range(8)) {
    appendFileSync(cluster.fileOf(1), padding);
    appendFileSync(cluster.fileOf(1), toLines({ decided: { slot, value: `ann:${slot}:+1` } }));
  }
  await (await cluster.startServer(1)).waitFor('with 8 slots applied');
});

describe('after a restart with a long log', () => {
  /** Counts per vote, because the number of retries depends on the speed of the machine. */
  async function measure(commands: number, mistake?: Mistake) {
    const cluster = await createCluster(3, mistake);
    const ballot = { round: 1, proposer: 'p1' };
    const entries = range(commands).map((slot) => ({ slot, value: `ann:${slot}:+1` }));
    const changes = entries.map((entry) => toLines({ voted: { ...entry, ballot } }, { decided: entry }));
    const saved = toLines({ promised: ballot }) + changes.join('');
    writeFileSync(cluster.fileOf(2), saved);
    writeFileSync(cluster.fileOf(3), saved);
    const servers = await Promise.all([2, 3].map(cluster.startServer));
    expect(await cluster.submit(...deposits(20))).toBe(`+1: balance ${commands + 20}`);
    const sent = servers.flatMap(({ listSent }) => listSent());
    const file = readFileSync(cluster.fileOf(2), 'utf8');
    const appended = file.slice(saved.length);
    return {
      messagesAboutOldSlots: sent.filter((message) => JSON.stringify(message).includes('ann:')).length,
      bytesPerVote: appended.length / appended.match(/"voted"/g)!.length,
    };
  }

  test.each([1000, 10_000])('none of %d old commands is sent or written again', async (commands) => {
    const { messagesAboutOldSlots, bytesPerVote } = await measure(commands);
    expect(messagesAboutOldSlots).toBe(0);
    expect(bytesPerVote).toBeLessThan(250);
  });

  test("a leader that is not among its replica's peers sends the old commands again", async () => {
    const { messagesAboutOldSlots } = await measure(100, ['server.ts', 'peers: [leader.id, ', 'peers: [']);
    expect(messagesAboutOldSlots).toBeGreaterThan(100);
  });
});
