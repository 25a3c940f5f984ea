/** The commands of store/docs/upgrades.md: two of three nodes have lost their data. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { synod } from '../../../../test/cli/run.ts';
import { withKey } from '../../../src/key-value/machine/state.ts';
import { streamBackup } from '../../../src/key-value/node/backup.ts';
import { nodes } from './running.ts';

test('the store of the survivor is restored into a new cluster', async () => {
  const { where, configOf, start, stop, agree, ask } = await nodes(3);
  const all = ['n1', 'n2', 'n3'];
  const config = where.files[0] as string;
  const backup = join(where.folder, 'store.backup');
  const { runtime: survivor } = await start('n1', true);
  for (const id of ['n2', 'n3']) await start(id, true);
  await agree(...all);
  for (let key = 0; key < 20; key++) expect(await ask('n2', 'SET', `k${key}`, `${key}`)).toBe('OK');
  await vi.waitUntil(async () => (await ask('n2', 'SET', 'lock', 'ann', 'PX', '600000')) === 'OK', 20_000);
  // What a node has applied reaches its disk a little later.
  await vi.waitUntil(() => {
    const { keys, applied, stored } = survivor.status();
    return keys === 21 && stored === applied;
  }, 20_000);
  for (const id of ['n2', 'n3']) {
    await stop(id);
    rmSync(configOf(id).data, { recursive: true });
  }
  // The survivor may have been restarted, too.
  await stop('n1');
  await start('n1');
  const status = await synod('status', '--config', config);
  expect(status.stdout).toMatch(
    /^✗ not serving: no majority: n2, n3 are unreachable; 2 of 3 nodes are needed$/m,
  );
  writeFileSync(backup, '');
  const refused = await synod('backup', backup, '--config', config);
  expect([refused.status, refused.stdout]).toEqual([1, expect.stringContaining('--without-majority')]);
  expect(readFileSync(backup, 'utf8')).toBe('');
  expect((await synod('backup', backup, '--config', config, '--without-majority')).stdout).toMatch(
    /^✓ 21 keys of the cluster/,
  );
  await stop('n1');

  const begun = all.map((id) => {
    const renewed = { ...configOf(id), cluster: 'renewed', data: join(where.folder, `new-${id}`) };
    const file = join(where.folder, `new-${id}.json`);
    writeFileSync(file, JSON.stringify(renewed));
    return start(id, true, renewed);
  });
  await Promise.all(begun);
  await agree(...all);
  const restored = await synod('restore', backup, '--config', join(where.folder, 'new-n1.json'));
  expect([restored.status, restored.stdout]).toEqual([0, expect.stringMatching(/^✓ 21 keys .*: restored$/m)]);
  expect(await ask('n3', 'GET', 'k19')).toBe('19');
  expect(Number(await ask('n3', 'PTTL', 'lock'))).toBeGreaterThan(500_000);
});

test('a restore of keys that expire needs only a majority of the new cluster', async () => {
  const { where, start, stop, agree } = await nodes(3);
  for (const id of ['n1', 'n2', 'n3']) await start(id, true);
  await agree('n1', 'n2', 'n3');
  await stop('n3');
  const backup = join(where.folder, 'store.backup');
  const machine = withKey(null, 'lock', 'ann', 600_000) as never;
  await writeFile(backup, streamBackup('old', { applied: 1, machine }));
  const restore = () => synod('restore', backup, '--config', where.files[0] as string);
  expect((await restore()).status).toBe(0);
}, 30_000);
