/** Nothing is open by default: clients on other machines, the secrets of the manual, the status, and clear text. */
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { connect, createServer, Server } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { root, synod } from '../../../../test/cli/run.ts';
import { needsPosix } from '../../../../test/needs.ts';
import { freePorts } from '../../../../test/ports.ts';
import { fetchStatus, readClientTls } from '../../../src/cli/survey.ts';
import { fetchWithPermit, toStatusSecret, toStoreSecret } from '../../../src/key-value/http/permit.ts';
import { checkClearText, NodeConfig, readConfig } from '../../../src/key-value/node/config.ts';
import { runNode } from '../../../src/key-value/server.ts';
import { parseHostAndPort } from '../../../src/node/contracts/interfaces.ts';
import { parseOptions } from '../../../src/node/embedded/options.ts';
import { isLoopback } from '../../../src/node/net/loopback.ts';
import { PeerRecords } from '../../../src/node/net/peers.ts';
import { openTransport } from '../../../src/node/net/transport.ts';
import { place } from './machine.ts';
import { askOnce, askUntilAnswered } from './processes.ts';

const fixture = (name: string) => `${root}store/test/fixtures/${name}`;
const peersOf = (name: string) => ({
  cert: fixture(`${name}.pem`),
  key: fixture(`${name}.key`),
  ca: fixture('ca.pem'),
});

async function startStore(more: Record<string, unknown> = {}) {
  const where = await place(1, more);
  const config = readConfig(where.files[0]!);
  const node = await runNode(config, { firstStart: true });
  onTestFinished(async () => {
    await node.stop();
    where.remove();
  });
  const writeConfig = (changes: object) => {
    const file = join(where.folder, 'changed.json');
    writeFileSync(file, JSON.stringify({ ...config, ...changes }));
    return file;
  };
  return { config, addresses: config.nodes['n1']!, writeConfig, backup: join(where.folder, 'store.backup') };
}

/** Makes all servers in this process believe that their callers are on another machine. */
function pretendRemoteCallers(): void {
  const { emit } = Server.prototype;
  const spy = vi.spyOn(Server.prototype, 'emit').mockImplementation(function (this: Server, event, ...args) {
    if (String(event) === 'connection')
      Object.defineProperty(args[0], 'remoteAddress', { value: '192.0.2.7' });
    return emit.call(this, event, ...args);
  });
  onTestFinished(() => spy.mockRestore());
}

test.each([
  [{}, /^-DENIED .*"password"/],
  [{ password: 'secret' }, /^-NOAUTH/],
  [{ password: false }, /^\+PONG/],
])('with %j, a client on another machine gets %s', async (more, reply) => {
  const { addresses } = await startStore(more);
  pretendRemoteCallers();
  expect(await askOnce(addresses.client, 'PING')).toMatch(reply);
});

test('only the addresses of this machine count as loopback', () => {
  const own = ['127.0.0.1', '127.8.0.1', '::1', '::ffff:127.0.0.1', 'localhost'];
  const others = ['', '0.0.0.0', '::', '192.0.2.7', '::ffff:192.0.2.7', '127.example.com'];
  expect([...own, ...others].filter(isLoopback)).toEqual(own);
});

test('neither secret in the configuration of the manual is valid, nor are those of earlier manuals', () => {
  const manual = JSON.parse(
    /```json\n(.*?)```/s.exec(readFileSync(`${root}store/docs/deploy.md`, 'utf8'))![1]!,
  );
  const earlier = {
    key: 'the output of `openssl rand -hex 32`, the same on all three',
    password: 'for clients',
  };
  for (const config of [manual, { ...manual, ...earlier }])
    expect(NodeConfig.safeParse(config).error?.issues.map(({ path }) => path[0])).toEqual([
      'key',
      'password',
    ]);
  expect(NodeConfig.safeParse({ ...manual, key: 'k'.repeat(16), password: 'p' }).success).toBe(true);
});

/** Returns an address that leads to another one, and a function that returns all bytes that have passed. */
async function recordTraffic(target: string, tunnelDelayMs = 0) {
  let text = '';
  const server = createServer(async (from) => {
    await once(from, 'readable');
    const start: Buffer | null = from.read();
    if (!start) return;
    from.unshift(start);
    if (start.includes('CONNECT ')) await sleep(tunnelDelayMs);
    const to = connect(parseHostAndPort(target));
    for (const [a, b] of [
      [from, to],
      [to, from],
    ] as const)
      a.on('error', () => b.destroy())
        .on('data', (chunk) => {
          text += chunk.toString('latin1');
        })
        .pipe(b);
  });
  const [port] = await freePorts(1);
  server.listen(port, '127.0.0.1');
  onTestFinished(() => void server.close());
  return { http: `127.0.0.1:${port}`, read: () => text };
}

test.each([true, false])(
  'backups and restores are encrypted if the nodes have tls.peers: %s',
  async (hasTls) => {
    const more = hasTls ? { tls: { peers: peersOf('node') } } : {};
    const [from, to] = [await startStore(more), await startStore(more)];
    await askUntilAnswered(from.addresses.client, 'SET card very-private');
    for (const [command, { addresses, writeConfig }] of [
      ['backup', from],
      ['restore', to],
    ] as const) {
      const { http, read } = await recordTraffic(addresses.http!);
      const result = await synod(
        command,
        from.backup,
        '--config',
        writeConfig({ nodes: { n1: { ...addresses, http } } }),
      );
      expect(result.status, result.stdout).toBe(0);
      expect(read().includes('very-private')).toBe(!hasTls);
    }
    expect(await askOnce(to.addresses.client, 'GET card')).toContain('very-private');
    for (const path of ['health', 'metrics'])
      expect((await fetch(`http://${to.addresses.http}/${path}`)).status).toBe(200);
  },
);

test('neither side falls back to clear text, or accepts a certificate of another authority', async () => {
  const [secure, plain] = [await startStore({ tls: { peers: peersOf('node') } }), await startStore()];
  const backUp = ({ backup, writeConfig }: typeof secure, tls: object) =>
    synod('backup', backup, '--config', writeConfig({ tls }));
  expect(
    (await fetchWithPermit(toStoreSecret(secure.config), `http://${secure.addresses.http}/store`)).status,
  ).toBe(403);
  expect(await backUp(secure, {})).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('tls: peers: missing'),
  });
  expect(await backUp(plain, secure.config.tls)).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('without "tls"'),
  });
  for (const peers of [peersOf('stranger'), { ...peersOf('node'), ca: fixture('stranger.pem') }])
    expect(await backUp(secure, { peers })).toMatchObject({
      status: 1,
      stdout: expect.stringContaining('certificate'),
    });
});

test('status takes a cluster with the same name and another key for a stranger', async () => {
  const { writeConfig } = await startStore();
  const result = await synod('status', '--config', writeConfig({ key: 'the key of another cluster' }));
  expect(result).toMatchObject({ status: 1, stdout: expect.stringContaining('has a different "key"') });
});

test.each([true, false])(
  '/status needs the key on another machine, and TLS if the node has it: %s',
  async (hasTls) => {
    const { config, addresses, writeConfig } = await startStore(
      hasTls ? { tls: { peers: peersOf('node') } } : {},
    );
    await askUntilAnswered(addresses.client, 'SET a 1');
    pretendRemoteCallers();
    const { http, read } = await recordTraffic(addresses.http!);
    const statuses = ['status', 'status?x', 'health', 'metrics'].map(
      async (path) => (await fetch(`http://${http}/${path}`)).status,
    );
    expect(await Promise.all(statuses)).toEqual([...Array(2).fill(hasTls ? 403 : 401), 200, 200]);

    const run = (changes: object) =>
      synod('status', '--config', writeConfig({ nodes: { n1: { ...addresses, http } }, ...changes }));
    expect(await run({ key: 'the key of another cluster' })).toMatchObject({
      status: 1,
      stdout: expect.stringContaining('a different "key"'),
    });
    if (hasTls) expect((await run({ tls: false })).stdout).toContain('it needs TLS');
    expect(read()).not.toContain('"cluster"');
    expect((await run({})).status).toBe(0);
    // In clear text, these requests compete for the node's challenges.
    const ask = () =>
      fetchWithPermit(toStatusSecret(config), `http://${http}/status`, { tls: readClientTls(config) });
    const responses = await Promise.all(Array.from({ length: 10 }, ask));
    expect(responses.map(({ status }) => status)).toEqual(Array(10).fill(200));
    expect(read().includes('"cluster"')).toBe(!hasTls);
  },
);

test("status waits for a slow TLS link, and does not blame a node for the command's own certificate", async () => {
  const { config, addresses, writeConfig } = await startStore({ tls: { peers: peersOf('node') } });
  await askUntilAnswered(addresses.client, 'SET a 1');
  pretendRemoteCallers();
  const peers = { ...peersOf('node'), key: fixture('stranger.key') };
  expect(await synod('status', '--config', writeConfig({ tls: { peers } }))).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('stranger.key'),
  });

  // The two tunnels of a request together take longer than a request in clear text may.
  const { http } = await recordTraffic(addresses.http!, /* tunnelDelayMs */ 1100);
  expect(await fetchStatus(config, 'n1', http)).toMatchObject({ problem: null });
});

const local = { peer: '127.0.0.1:1', client: 'localhost:2', http: '[::1]:3' };
const localConfig = { cluster: 'c', node: 'n1', data: 'd', key: 'k'.repeat(16), nodes: { n1: local } };
const { ca: _ca, ...clientFiles } = peersOf('node');

test.each([
  ['peers', { listen: { peer: '0.0.0.0:1' } }],
  ['peers', { listen: { http: '[::]:3' } }],
  ['peers', { nodes: { n1: local, n2: { ...local, peer: 'n2.invalid:1' } } }],
  ['clients', { nodes: { n1: { ...local, client: 'n1.invalid:2' } } }],
] as const)('tls.%s must be set or waived with %j', (field, changes) => {
  const check = (tls?: unknown) => () =>
    checkClearText(NodeConfig.parse({ ...localConfig, ...changes, tls }));
  const other = field === 'peers' ? 'clients' : 'peers';
  const files = { peers: peersOf('node'), clients: clientFiles };
  for (const tls of [undefined, {}, { [other]: false }, { [other]: files[other] }])
    expect(check(tls)).toThrow(`tls: ${field}: missing`);
  for (const tls of [false, { [field]: false }, { [field]: files[field] }]) expect(check(tls)).not.toThrow();
});

test('a node that lacks tls is refused before it creates its folder', async () => {
  const where = await place(2);
  onTestFinished(where.remove);
  const config = where.configs[0]!;
  const n2 = config.nodes['n2']!;
  const nodes = { ...config.nodes, n2: { ...n2, peer: n2.peer.replace('127.0.0.1', '0.0.0.0') } };
  await expect(runNode({ ...config, nodes }, { firstStart: true })).rejects.toThrow('tls: peers: missing');
  expect(existsSync(config.data)).toBe(false);
});

test.for([undefined, false] as const)(
  'with tls: %s, a transport dials an address from the log only if allowed',
  needsPosix,
  async (tls) => {
    const [port, remotePort, localPort] = (await freePorts(3)) as [number, number, number];
    const dialed = new Set<number>();
    for (const each of [remotePort, localPort]) {
      const server = createServer((socket) => {
        dialed.add(each);
        socket.destroy();
      }).listen(each, '127.0.0.1');
      onTestFinished(() => void server.close());
    }
    const records = new PeerRecords('1'.repeat(32), null);
    const listen = { host: '127.0.0.1', port };
    const transport = await openTransport({
      self: 'n1',
      cluster: 'c',
      key: 'k',
      listen,
      peers: {},
      records,
      tls,
    });
    onTestFinished(() => transport.close());
    transport.start(() => {});
    // This address is not a loopback address, but leads to this machine.
    const peers = { n2: `0.0.0.0:${remotePort}`, n3: `127.0.0.1:${localPort}` };
    transport.setNodes(new Map(Object.entries(peers).map(([id, peer]) => [id, { peer, client: peer }])));
    await expect.poll(() => dialed).toEqual(new Set(tls === false ? [remotePort, localPort] : [localPort]));
  },
);

const parseEmbedded = (options: object) =>
  parseOptions({
    machine: { initial: 0, apply: () => ({ state: 0, reply: '' }) },
    folder: 'data',
    id: 'n1',
    peers: { n1: '127.0.0.1:7101' },
    key: 'k'.repeat(16),
    ...options,
  });

test.each([{ listen: '0.0.0.0:7101' }, { peers: { n1: '127.0.0.1:7101', n2: 'n2.invalid:7101' } }])(
  'an embedded node needs the option tls with %j',
  (options) => {
    expect(() => parseEmbedded(options)).toThrow('tls: missing');
    for (const tls of [false, peersOf('node')]) expect(parseEmbedded({ ...options, tls }).tls).toEqual(tls);
  },
);

test("the key of the earlier manual's embedded example is valid only on loopback", () => {
  const key = 'a-secret-of-16-characters-or-more';
  expect(parseEmbedded({ key }).id).toBe('n1');
  expect(() => parseEmbedded({ key, listen: '0.0.0.0:7101', tls: false })).toThrow('a secret of your own');
});

test.each(['$(openssl rand -hex 32)', `prefix-\${SYNOD_SECRET}`])('the secret %s is refused', (secret) => {
  const { error } = NodeConfig.safeParse({ ...localConfig, key: secret, password: secret });
  expect(error?.issues.map(({ path }) => path[0])).toEqual(['key', 'password']);
  expect(() => parseEmbedded({ key: secret })).toThrow('key: a string: expected the secret itself');
  const withDollar = secret.replace('$', '$$$$-');
  expect(NodeConfig.safeParse({ ...localConfig, key: withDollar, password: withDollar }).success).toBe(true);
});
