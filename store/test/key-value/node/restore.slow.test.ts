/** What `synod restore` accepts and refuses, and the fencing tokens after a restore. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { createClient } from '@redis/client';
import { expect, onTestFinished, test, vi } from 'vitest';
import { synod, temporaryFolder } from '../../../../test/cli/run.ts';
import { StoreClient } from '../../../src/cli/store-transfer.ts';
import { type StoreState, withKey } from '../../../src/key-value/machine/state.ts';
import { streamBackup } from '../../../src/key-value/node/backup.ts';
import { nodes } from './running.ts';

const GENERATION = 'synod:generation';

async function writeBackup(count: number, value = '1') {
  let machine: StoreState = null;
  for (let index = 0; index < count; index++) machine = withKey(machine, `k${index}`, value);
  const file = join(temporaryFolder(), 'store.backup');
  await writeFile(file, streamBackup('old', { applied: 1, machine: machine as never }));
  return file;
}

async function startStore() {
  const store = await nodes(1);
  const { runtime } = await store.start('n1', true);
  await store.agree('n1');
  return {
    runtime,
    url: `redis://${store.configOf('n1').nodes['n1']?.client}`,
    ask: (...words: string[]) => store.ask('n1', ...words),
    run: (...words: string[]) => synod(...words, '--config', store.where.files[0]!),
  };
}

const refused = (text: string) => ({ status: 1, stdout: expect.stringContaining(text) });

test('a store with other data needs --merge, and a refused restore writes nothing', async () => {
  const [file, { runtime, ask, run }] = [await writeBackup(1200), await startStore()];
  await ask('SET', 'k1100', 'other');
  const { machine } = runtime.states().replica;
  expect(await run('restore', file)).toMatchObject(refused('--merge'));
  expect(await run('restore', file, '--merge')).toMatchObject(refused('a different value for "k1100"'));
  expect(runtime.states().replica.machine).toBe(machine);

  await ask('DEL', 'k1100');
  await ask('SET', 'own', '1');
  expect((await run('restore', file, '--merge')).stdout).toContain('restored; the store has 1 more');
});

test('a finished restore does not bring back a key that a client has deleted', async () => {
  const [file, { ask, run }] = [await writeBackup(3), await startStore()];
  expect((await run('restore', file)).status).toBe(0);
  await ask('DEL', 'k1');
  expect(await run('restore', file)).toMatchObject(refused('the store has other data'));
  expect(await ask('GET', 'k1')).toBe(null);
});

test('an interrupted restore keeps clients, backups and other restores away, until it is continued', async () => {
  const [file, { ask, run }] = [await writeBackup(1200), await startStore()];
  const { request } = StoreClient.prototype;
  let batches = 0;
  const spy = vi.spyOn(StoreClient.prototype, 'request').mockImplementation(async function (
    this: StoreClient,
    node,
    body,
  ) {
    if (body?.includes('"add"') && ++batches === 2) return new Response('interrupted', { status: 400 });
    return await request.call(this, node, body);
  });
  onTestFinished(() => spy.mockRestore());
  expect(await run('restore', file)).toMatchObject(refused('interrupted'));
  // The first batch has 500 lines, including the header.
  expect(await ask('DBSIZE')).toBe(499);
  for (const words of [
    ['GET', 'k1'],
    ['SET', 'k1', '2'],
  ])
    expect(await ask(...words)).toMatch(/^TRYAGAIN .* a restore/);
  expect(await run('status')).toMatchObject(refused('run the same command again'));
  expect(await run('backup', join(temporaryFolder(), 'b'))).toMatchObject(
    refused('a restore has not finished'),
  );
  expect(await run('restore', await writeBackup(1200, '2'))).toMatchObject(refused('another backup'));

  expect(await run('restore', await writeBackup(1), '--merge')).toMatchObject(refused('another backup'));

  expect((await run('restore', file)).status).toBe(0);
  expect([await ask('DBSIZE'), await ask('GET', 'k1')]).toEqual([1200, '1']);
});

test('every restore raises the generation, which is not counted, listed or backed up as a key', async () => {
  const file = await writeBackup(2);
  const restore = async (from: string) => {
    const store = await startStore();
    expect(await store.ask('GET', GENERATION)).toBe(null);
    expect((await store.run('restore', from)).stdout).toMatch(/^✓ 2 keys .*: restored\n$/);
    return { ...store, generation: Number(await store.ask('GET', GENERATION)) };
  };
  const [first, second] = [await restore(file), await restore(file)];
  expect(second.generation).toBeGreaterThan(first.generation);
  expect(await second.ask('DBSIZE')).toBe(2);
  expect(await second.ask('SCAN', '0')).toEqual(['0', ['k0', 'k1']]);

  const later = join(temporaryFolder(), 'later.backup');
  await second.run('backup', later);
  // The next restore runs on a machine whose clock is a day behind.
  const now = Date.now;
  const spy = vi.spyOn(Date, 'now').mockImplementation(() => now() - 86_400_000);
  onTestFinished(() => spy.mockRestore());
  expect((await restore(later)).generation).toBe(second.generation + 1);
});

test('a backup keeps an earlier file with other content, unless --replace is given', async () => {
  const [file, { run, ask }] = [await writeBackup(3), await startStore()];
  const earlier = readFileSync(file, 'utf8');
  const listFiles = () => readdirSync(dirname(file)).sort();
  writeFileSync(`${file}.1`, 'another file');
  expect((await run('backup', file)).stdout).toMatch(/^✓ 0 keys .* was kept as .*\.2\n$/);
  expect((await run('backup', file)).stdout).toMatch(/^✓ 0 keys [^;]*$/);
  await ask('SET', 'a', '1');
  expect((await run('backup', file, '--replace')).stdout).toMatch(/^✓ 1 key [^;]*$/);
  expect(listFiles()).toEqual(['store.backup', 'store.backup.1', 'store.backup.2']);
  expect([1, 2].map((suffix) => readFileSync(`${file}.${suffix}`, 'utf8'))).toEqual([
    'another file',
    earlier,
  ]);

  const damaged = readFileSync(file, 'utf8').replace('"a"', '"b"');
  writeFileSync(file, damaged);
  const { keptAs } = JSON.parse((await run('backup', file, '--json')).stdout);
  expect(readFileSync(keptAs, 'utf8')).toBe(damaged);
});

test.each([
  ['another backup', async () => readFileSync(await writeBackup(1200, '2'))],
  ['its own start', async (text: string) => text.split('\n').slice(0, 1000).join('\n')],
])(
  'a restore loads nothing from a file that has become %s, and continues with the earlier file',
  async (_, change) => {
    const [file, { runtime, ask, run }] = [await writeBackup(1200), await startStore()];
    const text = readFileSync(file, 'utf8');
    const changed = await change(text);
    const { request } = StoreClient.prototype;
    const spy = vi.spyOn(StoreClient.prototype, 'request').mockImplementation(function (
      this: StoreClient,
      node,
      body,
    ) {
      if (body?.includes('"set-generation"')) writeFileSync(file, changed);
      return request.call(this, node, body);
    });
    onTestFinished(() => spy.mockRestore());
    expect(await run('restore', file)).toMatchObject({
      status: 2,
      stderr: expect.stringContaining('has changed during the restore'),
    });
    expect(runtime.isRestoring).toBe(true);

    spy.mockRestore();
    writeFileSync(file, text);
    expect((await run('restore', file)).stdout).toMatch(/: restored\n$/);
    expect(await ask('MGET', ...Array.from({ length: 1200 }, (_, index) => `k${index}`))).toEqual(
      Array(1200).fill('1'),
    );
  },
);

test('a client cannot write a reserved key', async () => {
  const { ask } = await startStore();
  for (const request of [
    'SET synod:restoring x',
    'MSET a 1 synod:restoring x',
    `DEL a ${GENERATION}`,
    `INCR ${GENERATION}`,
  ])
    expect(await ask(...request.split(' '))).toMatch(/^ERR .* only a restore may write/);
  expect(await ask('SET', 'a', '1')).toBe('OK');
});

test('a write to a reserved key fails alone in its pipeline', async () => {
  const client = await createClient({ url: (await startStore()).url }).connect();
  const replies = await Promise.allSettled([client.set('a', '1'), client.incr(GENERATION), client.incr('a')]);
  await client.close();
  expect(replies).toMatchObject([
    { value: 'OK' },
    { reason: { message: expect.stringContaining('only a restore may write') } },
    { value: 2 },
  ]);
});
