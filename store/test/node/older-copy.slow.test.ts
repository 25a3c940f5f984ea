/** Nodes that start from an older copy of their folders. */
import { cpSync, rmSync } from 'node:fs';
import { expect, test } from 'vitest';
import { clusterOf } from './cluster.ts';

const OLDER = 'n2 runs on an older copy of its data folder';

function replaceFolder(from: string, to: string) {
  rmSync(to, { recursive: true, force: true });
  cpSync(from, to, { recursive: true });
}

test('a node stops if a peer has seen a vote that its folder lacks, and a restart does not clear it', async () => {
  const { startPeer } = await clusterOf(3);
  const restart = (id: string) => startPeer(id, { firstStart: false });
  const [n1, first, n3] = await Promise.all([startPeer('n1'), startPeer('n2'), startPeer('n3')]);
  await first.submit('early');
  await Promise.all([first.stop(), n3.stop()]);
  const { folder } = first;
  replaceFolder(folder, `${folder}-older`);
  const second = await restart('n2');
  await n1.submit('late');
  await Promise.all([second.stop(), n1.stop()]);
  replaceFolder(folder, `${folder}-latest`);
  replaceFolder(`${folder}-older`, folder);

  // n3 has missed the vote, and n1 knows of it only from its disk.
  const [witness, behind] = [await restart('n1'), await restart('n3')];
  expect((await (await restart('n2')).stopped)?.message).toContain(OLDER);
  await Promise.all([witness.stop(), behind.stop()]);
  expect((await (await restart('n2')).stopped)?.message).toContain(OLDER);

  replaceFolder(`${folder}-latest`, folder);
  const [latest] = [await restart('n2'), await restart('n3')];
  expect(await latest.read('')).toContain('late');
});

test('a node also stops if the peer that knows returns only after the node has voted again', async () => {
  const { startPeer } = await clusterOf(3);
  const restart = (id: string) => startPeer(id, { firstStart: false });
  const [n1, first, n3] = await Promise.all([startPeer('n1'), startPeer('n2'), startPeer('n3')]);
  await first.submit('early');
  await Promise.all([first.stop(), n3.stop()]);
  replaceFolder(first.folder, `${first.folder}-older`);
  // n1 must lead. If n2 led, its older copy could use the same ballot again, which hides the missing vote.
  const second = await startPeer('n2', { firstStart: false, settings: { election: 3_600_000 } });
  await n1.submit('lost');
  await Promise.all([second.stop(), n1.stop()]);
  replaceFolder(`${first.folder}-older`, first.folder);

  const [older] = [await restart('n2'), await restart('n3')];
  for (let count = 0; count < 10; count++) await older.submit('other');
  await restart('n1');
  expect((await older.stopped)?.message).toContain(OLDER);
});
