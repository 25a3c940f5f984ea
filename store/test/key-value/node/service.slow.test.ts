/** A node as a service: its log, its terminal, its signals, and an address that the machine gets later. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs, { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { connect, createServer } from 'node:net';
import { pino } from 'pino';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { built } from '../../../../test/cli/run.ts';
import { needsLinux } from '../../../../test/needs.ts';
import { freeClusterPort, freePorts } from '../../../../test/ports.ts';
import type { NodeConfig } from '../../../src/key-value/node/config.ts';
import { runNode } from '../../../src/key-value/server.ts';
import { encodeFrame } from '../../../src/node/net/frames.ts';
import { createNonce } from '../../../src/node/net/handshake.ts';
import { AddressError, listen } from '../../../src/node/net/listen.ts';
import { type Place, place } from './machine.ts';
import { Line } from './processes.ts';

const host = '127.0.0.1';

let where: Place;
let child: ChildProcess;
afterEach(() => {
  child?.kill('SIGKILL');
  where?.remove();
});

async function start(stderr: number | 'pipe', more: object = {}) {
  where = await place(1);
  const [file] = where.files as [string];
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), ...more }));
  const args = [`${built}/dist/cli/main.js`, 'node', '--config', file];
  child = spawn(process.execPath, [...args, '--first-start'], { stdio: ['ignore', 'ignore', stderr] });
  return where.configs[0]?.nodes['n1'] as { peer: string; client: string };
}

/** Waits until the node stores a value. */
async function serves(client: string): Promise<void> {
  const stores = async () => {
    const line = new Line(client);
    const reply = await line.ask('SET a 1');
    line.end();
    return reply === '+OK\r\n';
  };
  await vi.waitUntil(stores, { timeout: 60_000, interval: 100 });
  expect(child.exitCode).toBe(null);
}

/** Makes the node log `callers` long warnings, by connecting as peers of other clusters. */
async function provoke(peer: string, callers: number): Promise<void> {
  for (let caller = 0; caller < callers; caller++) {
    const hello = {
      protocol: 1,
      cluster: `${caller} ${'x'.repeat(3000)}`,
      from: 'n2',
      to: 'n1',
      nonce: createNonce(),
    };
    const socket = connect({ host, port: Number(peer.split(':')[1]) }).on('error', () => {});
    socket.resume().end(encodeFrame(Buffer.from(JSON.stringify(hello))));
    await once(socket, 'close');
  }
}

describe('a node keeps serving', () => {
  test('when the disk of its log is full', needsLinux, async () => {
    const full = openSync('/dev/full', 'w');
    const { client, peer } = await start(full);
    closeSync(full);
    await serves(client);
    await provoke(peer, 3);
    await serves(client);
  });

  test('when its log pipe is full or closed, and after SIGHUP', async () => {
    const { client, peer } = await start('pipe');
    await serves(client);
    // More than a pipe holds.
    await provoke(peer, 150);
    await serves(client);
    child.stderr?.destroy();
    await provoke(peer, 3);
    child.kill('SIGHUP');
    await provoke(peer, 3);
    await serves(client);
  });
});

test('a node keeps serving when the disk of its trace is full', async () => {
  where = await place(1);
  const [config] = where.configs as [NodeConfig];
  const { writeFileSync } = fs;
  vi.spyOn(fs, 'writeFileSync').mockImplementation((file, data, options) => {
    if (typeof data === 'string' && data.includes('"actor"')) throw new Error('ENOSPC');
    writeFileSync(file, data, options);
  });
  syncBuiltinESMExports();
  let log = '';
  const collect = {
    write: (line: string) => {
      log += line;
    },
  };
  const node = await runNode(config, {
    firstStart: true,
    trace: `${where.folder}/trace`,
    log: pino({}, collect),
  });
  const command = { op: 'set', key: 'a', value: '1' } as const;
  const answer = await new Promise((resolve) => node.runtime.execute([command], resolve));
  await node.stop();
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  expect(answer).toEqual({ replies: [{ ok: true }] });
  expect(log.match(/the trace ends here/g)).toHaveLength(1);
});

describe('listening on an address', () => {
  test('retries with one warning while the address is not available yet', async () => {
    const [port = 0] = await freePorts(1);
    const server = createServer();
    const early = (code: string) => () => {
      setImmediate(() => server.emit('error', Object.assign(new Error(code), { code })));
      return server;
    };
    const attempts = vi.spyOn(server, 'listen');
    attempts.mockImplementationOnce(early('EADDRNOTAVAIL')).mockImplementationOnce(early('EAI_AGAIN'));
    const warnings: unknown[] = [];
    await listen(server, { host, port }, (what, details) => warnings.push([what, details]));
    expect(server.listening).toBe(true);
    expect(attempts).toHaveBeenCalledTimes(3);
    expect(warnings).toEqual([['the address is not available yet: retrying', { error: 'EADDRNOTAVAIL' }]]);
    const refused = listen(createServer(), { host, port });
    await expect(refused).rejects.toThrow(new AddressError(`${host}: port ${port} is already in use`));
    server.close();
  });

  // 192.0.2.1 is reserved for documentation, so no machine has it.
  test('fails with an error that names the address if it stays unavailable', async () => {
    const error = 'cannot listen on port 7001: listen EADDRNOTAVAIL: address not available 192.0.2.1:7001';
    const late = listen(createServer(), { host: '192.0.2.1', port: 7001 });
    await expect(late).rejects.toThrow(new AddressError(`192.0.2.1: ${error}`));
  });

  test('ends the node with exit status 1 if the port is in use, since a later start may succeed', async () => {
    const [port = 0] = await freePorts(1);
    const other = createServer().listen(port, host);
    await once(other, 'listening');
    await start('pipe', { listen: { http: `${host}:${port}` } });
    let log = '';
    child.stderr?.on('data', (text) => {
      log += text;
    });
    const [status] = await once(child, 'close');
    other.close();
    const lines = log
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(lines.at(-1)).toMatchObject({ level: 60, error: `${host}: port ${port} is already in use` });
    expect(status).toBe(1);
  });
});

test('synod cluster stops its nodes if it cannot write to standard output', needsLinux, async () => {
  where = await place(1);
  const folder = `${where.folder}/cluster`;
  const port = await freeClusterPort(1);
  const full = openSync('/dev/full', 'w');
  const args = [`${built}/dist/cli/main.js`, 'cluster', '--nodes', '1'];
  child = spawn(process.execPath, [...args, '--folder', folder, '--port', `${port}`], {
    stdio: ['ignore', full, 'ignore'],
  });
  closeSync(full);
  expect(await once(child, 'exit')).toEqual([2, null]);
  await vi.waitUntil(() => readFileSync(`${folder}/n1.log`, 'utf8').includes('"stopping"'), 20_000);
});
