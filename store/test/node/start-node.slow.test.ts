import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, cpSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { Server } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { built, root, temporaryFolder } from '../../../test/cli/run.ts';
import { needsPosix, needsTool } from '../../../test/needs.ts';
import { freePorts } from '../../../test/ports.ts';
import { has } from '../../../test/programs.ts';
import { clusterOf, key, start } from './cluster.ts';
import { journal } from './journal.ts';

test('a single node survives a bad command and a restart, and refuses another machine', async () => {
  const folder = temporaryFolder();
  const node = await start({ folder });
  const results = await Promise.allSettled(
    ['a', 'bad', 7 as never, 'x'.repeat(2 ** 20 + 1), 'b'].map(node.submit),
  );
  const refused = (reason: string) => ({ reason: { reason, mayHaveBeenApplied: false } });
  expect(results).toMatchObject([
    { value: '0' },
    refused('machine-failed'),
    refused('invalid'),
    refused('invalid'),
    { value: '1' },
  ]);
  expect(node.status().warnings).toEqual([expect.stringContaining('has skipped a command')]);
  await node.stop();
  await expect(node.submit('c')).rejects.toMatchObject(refused('stopping').reason);

  for (const change of [{ name: 'other' }, { version: 2 }, { initial: { lines: ['x'] } }])
    await expect(start({ folder, machine: { ...journal, ...change } })).rejects.toThrow(
      /data of cluster \(machine "", version 1/,
    );
  const restarted = await start({ folder });
  expect(await restarted.submit('a')).toBe('2');
  expect(await restarted.read('')).toBe('a,b,a');
});

test('a node starts after the keys of its initial state were reordered', async () => {
  const folder = temporaryFolder();
  const startWith = (initial: object) => start({ folder, machine: { ...journal, initial } });
  await (await startWith({ lines: [], a: 1 })).stop();
  await expect(startWith({ a: 2, lines: [] })).rejects.toThrow('initial-state.json');
  expect(await (await startWith({ a: 1, lines: [] })).submit('a')).toBe('0');
});

test('a listener for warnings that throws does not end the node', async () => {
  const printed = vi.spyOn(console, 'warn').mockImplementation(() => {});
  onTestFinished(() => printed.mockRestore());
  const node = await start({ folder: temporaryFolder(), onWarning: expect.unreachable });
  await Promise.allSettled([node.submit('bad')]);
  expect(await node.submit('a')).toBe('0');
  expect(printed.mock.calls.join()).toContain('has skipped a command');
});

test('new code that throws for the last acknowledged command does not lose it', async () => {
  const folder = temporaryFolder();
  const node = await start({ folder });
  await node.submit('a');
  await node.stop();
  const machine = { ...journal, apply: () => expect.unreachable() };
  expect(await (await start({ folder, machine })).read('')).toBe('a');
});

test.each([
  [{ peer: {} }, /peer/],
  [{ key }, /peers: missing/],
  [{ key: 'secret' }, /^startNode: key: (?!.*secret).*16 characters/],
  [{ id: 'n1', peers: { n1: '127.0.0.1:1' } }, /key: missing/],
  [{ id: 'n2', key, peers: { n1: '127.0.0.1:1' } }, /id: n2: expected one of/],
  [{ id: 'n1', key, peers: { n1: '127.0.0.1:1' } }, /use the option firstStart/],
  [{ machine: { ...journal, initial: { lines: new Set() } } }, /machine.initial.lines: an instance of Set/],
])('refuses the options %j', async (options, message) => {
  await expect(start({ folder: temporaryFolder(), ...options })).rejects.toThrow(message);
});

test.each([
  [{ machine: { ...journal, version: 2 } }, 'version 2'],
  [{ key: `another ${key}` }, 'does not know the key'],
])(
  'a peer with %j is refused, and a command without a majority has an unknown outcome',
  async (change, text) => {
    const { startPeer } = await clusterOf(2);
    const node = await startPeer('n1', { settings: { timeout: 300 } });
    const peer = await startPeer('n2');
    await peer.submit('a');
    await peer.stop();
    await startPeer('n2', { ...change, folder: temporaryFolder() });
    await expect.poll(() => node.logged.join()).toContain(text);
    await expect(node.submit('a')).rejects.toMatchObject({ reason: 'no-response', mayHaveBeenApplied: true });
    await expect(node.read('')).rejects.toMatchObject({ reason: 'no-leader', mayHaveBeenApplied: false });
  },
);

test('a lost node is replaced, after which another node may fail', async () => {
  const { peers, spare, startPeer } = await clusterOf(3);
  const [n1, n2, n3] = [await startPeer('n1'), await startPeer('n2'), await startPeer('n3')];
  const lines = Array.from({ length: 30 }, (_, index) => `${index}`.repeat(100));
  for (const [index, line] of lines.entries()) await [n1, n2, n3][index % 3]?.submit(line);
  await n2.stop();

  const n4 = await startPeer('n4', {
    peers: { n1: peers['n1'], n3: peers['n3'], n4: spare },
    first: Object.keys(peers),
  });
  await expect(n1.replace('n2', { id: 'n3', address: spare })).rejects.toThrow('a name that no node has had');
  for (const _ of [1, 2]) await n1.replace('n2', { id: 'n4', address: spare });
  expect(n1.status().voters).toEqual(['n1', 'n3', 'n4']);
  const returned = await startPeer('n2', { firstStart: false });
  await expect.poll(() => returned.status().warnings.join()).toMatch(/refuses this node|has been replaced/);
  await n1.stop();
  await n4.submit('last');
  expect(await n4.read('')).toBe([...lines, 'last'].join());
});

test('a second call of replace corrects a mistyped address, and the first call gives way', async () => {
  const { peers, spare, startPeer } = await clusterOf(3);
  const [n1, n2] = [await startPeer('n1'), await startPeer('n2'), await startPeer('n3')];
  await n1.submit('first');
  await n2.stop();
  const n4 = await startPeer('n4', {
    peers: { n1: peers['n1'], n3: peers['n3'], n4: spare },
    first: Object.keys(peers),
  });
  const [wrongPort] = await freePorts(1);
  let attempts = 0;
  const stranger = new Server((socket) => {
    attempts += 1;
    socket.destroy();
  }).listen(wrongPort, '127.0.0.1');
  onTestFinished(() => void stranger.close());

  const mistyped = n1.replace('n2', { id: 'n4', address: `127.0.0.1:${wrongPort}` }).catch(String);
  // The nodes retry the wrong address once it is in the log.
  await expect.poll(() => attempts).toBeGreaterThan(5);
  expect(n1.status().voters).toEqual(['n1', 'n2', 'n3']);
  await n1.replace('n2', { id: 'n4', address: spare });
  expect(await mistyped).toContain('another call has moved or replaced n4');
  expect(n1.status().voters).toEqual(['n1', 'n3', 'n4']);
  expect(await n4.read('')).toBe('first');
});

test('a new node and a restarted node are told that they need the option first', async () => {
  const { peers, spare, startPeer } = await clusterOf(2);
  const later = { peers: { n1: peers['n1'], n3: spare } };
  const n1 = await startPeer('n1');
  const n3 = await startPeer('n3', later);
  await expect
    .poll(() => n3.logged.join())
    .toMatch(/n3 says that the cluster began with n1, n3, but the options of n1 say n1, n2.*option first/);
  await n1.stop();
  await expect(startPeer('n1', { ...later, firstStart: false })).rejects.toThrow(
    /began with n1, n2, but the options of n1 say n1, n3.*option first/,
  );
  await startPeer('n1', { ...later, firstStart: false, first: ['n1', 'n2'] });
});

test(
  'an open folder is refused under any path, and stays locked for other processes after a copy',
  needsPosix,
  async () => {
    const [folder, link] = [temporaryFolder(), join(temporaryFolder(), 'link')];
    symlinkSync(folder, link);
    const node = await start({ folder });
    for (const path of [folder, link])
      await expect(start({ folder: path })).rejects.toThrow('this process already has it open');

    cpSync(folder, temporaryFolder(), { recursive: true });
    const script = `import { startNode } from 'synod/node';
    const machine = { ...${JSON.stringify(journal)}, apply() {} };
    await (await startNode({ machine, folder: process.argv[1] })).stop();`;
    const { stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', script, folder], {
      cwd: built,
      encoding: 'utf8',
    });
    expect(stderr).toContain(`${folder}: another process has it open`);

    await node.submit('a');
    await node.stop();
    expect(await (await start({ folder: link })).read('')).toBe('a');
  },
);

test.each(['EAFNOSUPPORT', 'EPERM'])('a node starts where a Unix socket fails with %s', async (code) => {
  const listen = vi.spyOn(Server.prototype, 'listen').mockImplementation(function (this: Server) {
    process.nextTick(() => this.emit('error', Object.assign(new Error(code), { code })));
    return this;
  });
  onTestFinished(() => listen.mockRestore());
  const folder = temporaryFolder();
  const node = await start({ folder });
  await node.submit('a');
  await expect(start({ folder })).rejects.toThrow('already has it open');
  await node.stop();
  expect(await (await start({ folder })).read('')).toBe('a');
});

test('a heartbeat above the election timeout gets a warning at the start', async () => {
  const node = await start({ folder: temporaryFolder(), settings: { heartbeat: 2000 } });
  const expected = [expect.stringContaining('heartbeat: 2000: expected much less than election (500)')];
  expect(node.logged).toEqual(expected);
  expect(node.status().warnings).toEqual(expected);
});

test('a node stops acknowledging commands once its folder is deleted', async () => {
  const folder = temporaryFolder();
  const node = await start({ folder });
  await node.submit('a');
  rmSync(folder, { recursive: true });
  await vi.waitFor(() => expect(node.submit('b')).rejects.toThrow('the node has stopped'), 60_000);
  expect((await node.stopped)?.message).toContain('was deleted');
});

test(
  'a node warns of an expiring certificate, and uses the renewed one',
  needsTool('openssl', has('openssl', 'version')),
  async () => {
    const { startPeer } = await clusterOf(2);
    const filesIn = (folder: string) => ({
      cert: join(folder, 'node.pem'),
      key: join(folder, 'node.key'),
      ca: join(folder, 'ca.pem'),
    });
    const [own, valid] = [filesIn(temporaryFolder()), filesIn(join(root, 'store/test/fixtures'))];
    const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=n1';
    execFileSync('openssl', [...request.split(' '), '-keyout', own.key, '-out', own.cert], { stdio: 'pipe' });
    copyFileSync(valid.ca, own.ca);
    const node = await startPeer('n1', { tls: own });
    await startPeer('n2', { tls: valid });
    expect(node.status().warnings).toEqual([
      expect.stringContaining('node.pem expires at'),
      expect.stringMatching(/will refuse this node: .*not signed by an authority/),
      expect.stringContaining('waits for n2'),
    ]);

    writeFileSync(own.cert, 'half a file');
    await expect.poll(() => node.status().warnings.join()).toContain('the previous certificate stays in use');
    expect(node.status().connected).toEqual([]);
    for (const name of ['cert', 'key'] as const) copyFileSync(valid[name], own[name]);
    expect(await node.submit('a')).toBe('0');
    expect(node.status().warnings).toEqual([]);
  },
);
