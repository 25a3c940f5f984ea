import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { createClient } from '@redis/client';
import * as fc from 'fast-check';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { synod, temporaryFolder } from '../../../../test/cli/run.ts';
import {
  fetchWithPermit,
  PermitVerifier,
  toStatusSecret,
  toStoreSecret,
} from '../../../src/key-value/http/permit.ts';
import { entriesOf, type StringMap, withValue } from '../../../src/key-value/machine/map.ts';
import { isReservedKey } from '../../../src/key-value/machine/reserved-keys.ts';
import { checkBackup, readEntryBatches, streamBackup } from '../../../src/key-value/node/backup.ts';
import { runNode } from '../../../src/key-value/server.ts';
import { place } from '../../key-value/node/machine.ts';

const mapOf = (entries: readonly (readonly [string, string])[]) =>
  entries.reduce<StringMap>((map, [key, value]) => withValue(map, key, value), null);

async function saved(map: StringMap, slot = 7): Promise<string> {
  let text = '';
  for await (const chunk of streamBackup('test', { applied: slot, machine: map as never })) text += chunk;
  const file = join(temporaryFolder(), 'store.backup');
  writeFileSync(file, text);
  return file;
}

async function restored(file: string): Promise<StringMap> {
  const entries: (readonly [string, string])[] = [];
  for await (const batch of readEntryBatches(await checkBackup(file)))
    for (const [key, value] of batch) entries.push([key, value]);
  return mapOf(entries);
}

const bytes = fc.uint8Array({ maxLength: 12 }).map((units) => String.fromCharCode(...units));

describe('a backup', () => {
  test('preserves arbitrary bytes in keys and values', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(bytes, bytes), { maxLength: 60 }), async (entries) => {
        const map = mapOf(entries);
        const file = await saved(map);
        expect((await checkBackup(file)).header).toEqual({
          ...{ synodBackup: 1, cluster: 'test', slot: 7 },
          keys: [...entriesOf(map)].length,
        });
        expect(await restored(file)).toEqual(map);
      }),
      { numRuns: 30, seed: 1 },
    );
  });

  test('is streamed in chunks, and does not depend on the order of the writes', async () => {
    const entries = Array.from({ length: 5000 }, (_, at) => [`key ${at}`, 'x'.repeat(40)] as const);
    const chunks: string[] = [];
    for await (const chunk of streamBackup('test', { applied: 7, machine: mapOf(entries) as never }))
      chunks.push(chunk);
    expect(chunks.length).toBeGreaterThan(3);
    expect(readFileSync(await saved(mapOf(entries.toReversed())), 'utf8')).toBe(chunks.join(''));
  });

  test('is rejected if anything is missing, changed or added', async () => {
    const file = await saved(
      mapOf([
        ['greeting', 'hello'],
        ['x', '1'],
        ['y', '2'],
      ]),
    );
    const text = readFileSync(file, 'utf8');
    const lines = text.trimEnd().split('\n');
    const refused = async (changed: string, message: RegExp) => {
      writeFileSync(file, changed);
      await expect(checkBackup(file)).rejects.toThrow(message);
    };
    await refused('', /empty: expected a backup of synod/);
    await refused(
      lines.slice(0, -1).join('\n'),
      /the backup is incomplete: it has 3 of 3 keys and no checksum/,
    );
    for (const at of lines.slice(1, -1).keys())
      await refused(
        lines.toSpliced(at + 1, 1).join('\n'),
        /damaged: its content does not match its checksum/,
      );
    await refused(text.replace('hello', 'hullo'), /damaged: its content does not match its checksum/);
    await refused(text.replace('"slot":7', '"slot":8'), /damaged: its content does not match its checksum/);
    await refused(`${text}["z","3"]\n`, /line 6: expected nothing after the checksum/);
    await refused(
      text.replace('"synodBackup":1', '"synodBackup":2'),
      /line 1: synodBackup: 2: expected version 1/,
    );
    await refused(text.replace('"hello"', '"h\u20acllo"'), /line \d: 1: "h\u20acllo": expected bytes/);
    writeFileSync(file, gzipSync(text.replaceAll('\n', '\r\n')));
    expect((await checkBackup(file)).header.keys).toBe(3);
  });
});

test('a backup taken during writes is consistent, and can be restored into another cluster', async () => {
  const [from, to] = [await place(3), await place(1)];
  const nodes = await Promise.all(
    [...from.configs, ...to.configs].map((config) => runNode(config, { firstStart: true })),
  );
  onTestFinished(async () => {
    for (const node of nodes) await node.stop();
    from.remove();
    to.remove();
  });
  await vi.waitUntil(() => nodes.every(({ runtime }) => runtime.status().leader !== null), 20_000);
  const connect = async (address = '') => {
    const client = createClient({ url: `redis://${address}` });
    await client.connect();
    return client;
  };
  const client = await connect(from.configs[0]?.nodes['n2']?.client);
  await client.mSet(Array.from({ length: 2000 }, (_, at) => [`key ${at}`, 'x'.repeat(100)]));
  await client.set('binary', Buffer.from([0, 1, 127, 128, 255]));

  // At every instant, `first` equals `second` or is one ahead.
  let writing = true;
  let written = 0;
  const writes = (async () => {
    for (; writing; written++) {
      await client.set('first', String(written));
      await client.set('second', String(written));
    }
  })();
  await vi.waitUntil(() => written > 20, 20_000);
  const before = written;
  const file = join(temporaryFolder(), 'store.backup');
  const backup = await synod('backup', file, '--config', from.files[0] as string);
  writing = false;
  await writes;
  expect(backup.stdout).toMatch(/^✓ 2,003 keys of the cluster "test" as of slot [\d,]+: written to /);
  const kept = new Map(entriesOf(await restored(file)));
  const [first, second] = [Number(kept.get('first')), Number(kept.get('second'))];
  expect(first - second === 0 || first - second === 1).toBe(true);
  expect(second).toBeGreaterThanOrEqual(before - 1);

  const config = to.files[0] as string;
  expect(await synod('restore', file, '--config', config)).toMatchObject({ status: 0 });
  const again = await synod('restore', file, '--config', config);
  expect(again.stdout).toMatch(/^✓ 2,003 keys .*: restored\n$/);
  const machine = nodes[3]?.runtime.states().replica.machine as StringMap;
  expect([...entriesOf(machine)].filter(([key]) => !isReservedKey(key)).sort()).toEqual([...kept].sort());

  const other = await connect(to.configs[0]?.nodes['n1']?.client);
  await other.set('first', 'another');
  const conflict = await synod('restore', file, '--config', config, '--merge', '--json');
  expect(JSON.parse(conflict.stdout)).toEqual({
    done: false,
    text: expect.stringContaining('a different value for "first"'),
  });
  expect(await other.get('first')).toBe('another');
  await Promise.all([client.close(), other.close()]);
});

test('downloading the store requires the cluster key, and a request cannot be replayed', async () => {
  const where = await place(1);
  const [config] = where.configs as [(typeof where.configs)[number]];
  const node = await runNode(config, { firstStart: true });
  onTestFinished(async () => {
    await node.stop();
    where.remove();
  });
  const url = `http://${config.nodes['n1']?.http}/store`;
  expect((await fetch(url)).status).toBe(401);
  expect(
    (await fetchWithPermit(toStoreSecret({ ...config, key: 'another key of the tests' }), url)).status,
  ).toBe(401);

  const sent = vi.spyOn(PermitVerifier.prototype, 'readAuthorizedBody');
  expect((await fetchWithPermit(toStoreSecret(config), url)).status).toBe(200);
  const { authorization = '' } = sent.mock.lastCall![0].headers;
  sent.mockRestore();
  expect(authorization).toMatch(/^Synod /);
  expect((await fetch(url, { headers: { authorization } })).status).toBe(401);
  expect((await fetchWithPermit(toStatusSecret(config), url)).status).toBe(401);

  const file = join(temporaryFolder(), 'config.json');
  writeFileSync(file, JSON.stringify({ ...config, key: 'another key of the tests' }));
  const refused = await synod('backup', join(temporaryFolder(), 'store.backup'), '--config', file);
  expect(refused).toMatchObject({
    status: 2,
    stderr: 'synod: key: expected the key of the running cluster\n',
  });
});

test('a backup removes the part of a killed backup, and starts over if its own part is removed', async () => {
  const where = await place(1);
  const node = await runNode(where.configs[0]!, { firstStart: true });
  const folder = temporaryFolder();
  const [file, killed] = [
    join(folder, 'store.backup'),
    `synod-${spawnSync(process.execPath, ['-v']).pid}-0123abcd.part`,
  ];
  writeFileSync(join(folder, killed), '');
  onTestFinished(async () => {
    await node.stop();
    where.remove();
  });
  await vi.waitUntil(() => node.runtime.status().leader !== null, 20_000);
  const ended = synod('backup', file, '--config', where.files[0]!);
  // The command runs in this process, and needs several turns of the event loop after it has created its part.
  const findOwnPart = () => readdirSync(folder).find((name) => name !== killed);
  while (!findOwnPart()) await new Promise(setImmediate);
  expect(findOwnPart()).toMatch(/\.part$/);
  rmSync(join(folder, findOwnPart()!));
  expect(await ended).toMatchObject({ status: 0 });
  expect(readdirSync(folder)).toEqual(['store.backup']);
});
