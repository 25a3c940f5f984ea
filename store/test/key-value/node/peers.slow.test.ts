/** What a node remembers of its peers. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { temporaryFolder } from '../../../../test/cli/run.ts';
import { PeerRecords } from '../../../src/node/net/peers.ts';
import { nodes } from './running.ts';

const [own, theirs] = ['a'.repeat(32), 'b'.repeat(32)];

test('records survive a restart, in the form that the previous release reads', () => {
  const file = join(temporaryFolder(), 'peers.json');
  new PeerRecords(own, file).record('n2', theirs);
  expect(new PeerRecords(own, file).rejectionReason('n2', own)).toContain('n2 has already taken part');
  expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual({ n2: { protocol: 6, folder: theirs } });
  writeFileSync(file, '{"n2":');
  expect(() => new PeerRecords(own, file)).toThrow(`${file}: damaged: expected the protocol`);
});

test('records learned from a peer fill gaps, but never overwrite existing values', () => {
  const records = new PeerRecords(own, null);
  records.record('n2', own);
  records.mergeFromPeer(JSON.stringify({ n2: { protocol: 3, folder: theirs }, n3: { protocol: 3 } }));
  expect(JSON.parse(records.encodeForPeer({}))).toEqual({
    n2: { protocol: 6, folder: own },
    n3: { protocol: 3 },
  });
});

test('a node that has lost its data is refused under its name, and its acknowledged writes are kept', async () => {
  const { configOf, start, stop, agree, ask } = await nodes(3);
  for (const id of ['n1', 'n2', 'n3']) await start(id, true);
  await agree('n1', 'n2', 'n3');
  await vi.waitUntil(async () => Number(await ask('n3', 'DBSIZE')) === 0, 20_000);
  await stop('n3');
  await agree('n1', 'n2');
  expect(await ask('n1', 'SET', 'lock', 'ann', 'NX')).toBe('OK');
  await stop('n2');
  await expect(start('n2', true)).rejects.toThrow(
    /already has data of n2: start the node without --first-start/,
  );
  await stop('n1');
  rmSync(configOf('n2').data, { recursive: true });
  await start('n3');
  const error = await (await start('n2', true)).stopped;
  expect(error?.message).toMatch(/^n3 refuses this node: n2 has already taken part with other data/);
  expect(await ask('n3', 'SET', 'lock', 'bob', 'NX')).toMatch(/^(TRYAGAIN|UNKNOWN)/);
  await start('n1');
  await agree('n1', 'n3');
  expect(await ask('n3', 'GET', 'lock')).toBe('ann');
});
