import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { usableHeapBytes } from '../../../../src/support/heap-size.ts';
import { synod } from '../../../../test/cli/run.ts';
import { fetchFromNode } from '../../../src/key-value/http/fetch.ts';
import { fetchWithPermit, toStoreSecret } from '../../../src/key-value/http/permit.ts';
import { computeHeapForStore, computeMemoryLimits } from '../../../src/key-value/node/memory-limits.ts';
import { nodes } from './running.ts';

const MIB = 2 ** 20;
const storeLimitBytes = (heapBytes: number) => computeMemoryLimits(heapBytes).storeBytes;

function limitHeap(mib: number): void {
  vi.stubEnv('NODE_OPTIONS', `--max-old-space-size=${mib}`);
  onTestFinished(() => void vi.unstubAllEnvs());
}

test.each([
  ['', 304],
  ['--max-old-space-size=256', 256],
  ['--max-old-space-size=64 --no-warnings --max_old_space_size=256', 256],
  ['--max-old-space-size="256"', 256],
  ['--max-old-space-size=0', 304],
  ['--max-old-space-size=8000', 304],
])('with the options "%s", %i MiB of a heap of 304 MiB are usable', (options, mib) => {
  expect(usableHeapBytes(304 * MIB, options)).toBe(mib * MIB);
});

test('a percentage of the memory gives the same heap as the size that Node derives from it', () => {
  const limitWith = (...options: string[]) =>
    Number(execFileSync(process.execPath, [...options, '-p', 'v8.getHeapStatistics().heap_size_limit']));
  const options = ['--max-old-space-size-percentage=5', '--max-old-space-size=64'];
  const limit = limitWith(...options);
  const usableMib = Math.floor(usableHeapBytes(limit, options.join(' ')) / MIB);
  expect(limitWith(`--max-old-space-size=${usableMib}`)).toBe(limit);
});

test('the store gets a quarter of the heap beyond the reserve', () => {
  expect([256, 1024, 4096].map((mib) => storeLimitBytes(mib * MIB) / MIB)).toEqual([16, 208, 976]);
});

test('the store gets a sixteenth of a heap that is too small for the reserve', () => {
  expect([64, 128, 200].map((mib) => storeLimitBytes(mib * MIB) / MIB)).toEqual([4, 8, 12.5]);
});

test('the heap that an error names is enough for the store', () => {
  for (const mib of [1, 16, 17, 76, 208, 5000])
    expect(storeLimitBytes(computeHeapForStore(mib * MIB) * MIB) / MIB).toBeGreaterThanOrEqual(mib);
  expect([16, 76, 208].map((mib) => computeHeapForStore(mib * MIB))).toEqual([256, 496, 1024]);
});

test('a store over its memory limit loads all keys, and refuses only commands that add data', async () => {
  const { start, stop, agree, ask, configOf, where, warnings } = await nodes(1);
  const value = 'x'.repeat(MIB);
  const keys = Array.from({ length: 18 }, (_, index) => `k${index}`);
  await start('n1', true);
  await agree('n1');
  for (const key of keys) expect(await ask('n1', 'SET', key, value)).toBe('OK');
  const [config, backup] = [where.files[0] as string, join(where.folder, 'store.backup')];
  const heap = 'a heap of at least 272 MiB (--max-old-space-size=272)';
  expect((await synod('status', '--config', config)).stdout).toContain(`this version of Synod needs ${heap}`);
  await synod('backup', backup, '--config', config);
  await stop('n1');
  expect(warnings).toEqual([]);

  limitHeap(96);
  await start('n1');
  await stop('n1');
  expect(warnings.splice(0)).toEqual([
    expect.stringMatching(/^a heavy load can exhaust the heap: .* 256 MiB/),
    expect.stringMatching(/^the store may be too large to load: it needs a heap of at least 2\d\d MiB/),
    expect.stringContaining(heap),
  ]);

  limitHeap(256);
  await start('n1');
  expect(warnings).toEqual([
    `commands that add data are refused: the store takes 19 MB of at most 17 MB, and needs ${heap}`,
  ]);
  await agree('n1');
  expect(await ask('n1', 'EXISTS', ...keys)).toBe(keys.length);
  expect(await ask('n1', 'SET', 'more', '1')).toMatch(/^OOM .* 272 MiB/);
  const url = `http://${configOf('n1').nodes['n1']?.http}`;
  const restored = await fetchWithPermit(toStoreSecret(configOf('n1')), `${url}/store`, {
    body: '{"step":"add","entries":[["more","1"]]}',
  });
  expect(restored.status).toBe(200);
  expect(await restored.json()).toEqual({ error: await ask('n1', 'SET', 'more', '1') });
  // The metric shows the limit that the node enforces, which is fixed when the node starts.
  limitHeap(1024);
  const metrics = await fetchFromNode(`${url}/metrics`);
  expect(await metrics.text()).toContain(`\nsynod_store_room_bytes ${16 * MIB}\n`);
  expect(await ask('n1', 'DEL', ...keys)).toBe(keys.length);
  expect(await ask('n1', 'SET', 'more', '1')).toBe('OK');
  expect(await synod('restore', backup, '--config', config)).toMatchObject({
    status: 1,
    stdout: `✗ nothing was restored: the backup takes 19 MB, but the store of n1 may take 17 MB: give every node ${heap}\n`,
  });
  expect(await ask('n1', 'DBSIZE')).toBe(1);
}, 60_000);
