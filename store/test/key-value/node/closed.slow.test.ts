/** Nothing is open by default: clients on other machines, the secrets of the manual, and backups with TLS. */
import { readFileSync, writeFileSync } from 'node:fs';
import { connect, createServer, Server } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { root, synod } from '../../../../test/cli/run.ts';
import { freePorts } from '../../../../test/ports.ts';
import { fetchWithPermit } from '../../../src/key-value/http/permit.ts';
import { NodeConfig, readConfig } from '../../../src/key-value/node/config.ts';
import { runNode } from '../../../src/key-value/server.ts';
import { parseHostAndPort } from '../../../src/node/contracts/interfaces.ts';
import { parseOptions } from '../../../src/node/embedded/options.ts';
import { isLoopback } from '../../../src/node/net/loopback.ts';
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

test.each([
  [{}, /^-DENIED .*"password"/],
  [{ password: 'secret' }, /^-NOAUTH/],
  [{ password: false }, /^\+PONG/],
])('with %j, a client on another machine gets %s', async (more, reply) => {
  const { addresses } = await startStore(more);
  const { emit } = Server.prototype;
  const spy = vi.spyOn(Server.prototype, 'emit').mockImplementation(function (this: Server, event, ...args) {
    if (String(event) === 'connection')
      Object.defineProperty(args[0], 'remoteAddress', { value: '192.0.2.7' });
    return emit.call(this, event, ...args);
  });
  onTestFinished(() => spy.mockRestore());
  expect(await askOnce(addresses.client, 'PING')).toMatch(reply);
});

test('only the addresses of this machine count as loopback', () => {
  const own = ['127.0.0.1', '127.8.0.1', '::1', '::ffff:127.0.0.1', 'localhost'];
  const others = ['', '0.0.0.0', '::', '192.0.2.7', '::ffff:192.0.2.7', '127.example.com'];
  expect([...own, ...others].filter(isLoopback)).toEqual(own);
});

test('neither secret in the configuration of the manual is valid, nor are those of earlier manuals', () => {
  const manual = JSON.parse(
    /```json\n(.*?)```/s.exec(readFileSync(`${root}store/docs/node.md`, 'utf8'))![1]!,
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
async function recordTraffic(target: string) {
  let text = '';
  const server = createServer((from) => {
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
  expect((await fetchWithPermit(secure.config, `http://${secure.addresses.http}/store`, 'GET')).status).toBe(
    403,
  );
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

test("the key of the earlier manual's embedded example is valid only on loopback", () => {
  const machine = { initial: 0, apply: () => ({ state: 0, reply: '' }) };
  const parse = (n1: string) =>
    parseOptions({
      machine,
      folder: 'data',
      id: 'n1',
      peers: { n1 },
      key: 'a-secret-of-16-characters-or-more',
    });
  expect(parse('127.0.0.1:7101').id).toBe('n1');
  expect(() => parse('192.0.2.7:7101')).toThrow('a secret of your own');
});
