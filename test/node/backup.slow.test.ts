import { existsSync, readdirSync, readFileSync, readlinkSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { backup, StorageError } from '../../src/node/index.ts';
import { temporaryFolder } from '../cli/run.ts';
import { needsPosix } from '../needs.ts';
import { clusterOf, start } from './cluster.ts';
import { journal } from './journal.ts';

const readState = (file: string) => JSON.parse(readFileSync(file, 'utf8'));

test('a single node grows into a cluster, whose last survivor starts another cluster', async () => {
  const [restored, file] = [join(temporaryFolder(), 'restored.json'), join(temporaryFolder(), 'state.json')];
  const lines = ['é'.repeat(5000), 'after the base', '\ud800'];
  const single = await start({ folder: temporaryFolder() });
  for (const line of lines) await single.submit(line);
  expect(await backup(single, restored)).toEqual({ slot: 3 });
  expect(await single.submit('too late')).toBe('3');

  const machine = { ...journal, initial: readState(restored) };
  const { startPeer } = await clusterOf(3);
  const options = { machine, settings: { timeout: 60_000 } };
  const [n1, n2, n3] = await Promise.all([
    startPeer('n1', options),
    startPeer('n2', options),
    startPeer('n3', options),
  ]);
  expect(await n2.submit('in the cluster')).toBe('3');
  await expect(backup(n3, restored)).rejects.toThrow('which the node needs at every start');
  await backup(n3, file);
  expect(readState(file)).toEqual({ lines: [...lines, 'in the cluster'] });

  await n1.submit('last');
  await expect(backup({ machine, folder: n1.folder }, file)).rejects.toThrow('already has it open');
  await Promise.all([n1.stop(), n2.stop(), n3.stop()]);
  await backup({ machine, folder: n1.folder }, file);
  const recovered = await start({
    folder: temporaryFolder(),
    machine: { ...journal, initial: readState(file) },
  });
  expect(await recovered.read('')).toBe([...lines, 'in the cluster', 'last'].join());
});

test('a backup that would be wrong or harmful is refused, and writes nothing', async () => {
  const [folder, file] = [temporaryFolder(), join(temporaryFolder(), 'state.json')];
  await expect(backup({ machine: journal, folder }, file)).rejects.toThrow('has no data of a node');
  const machine = { initial: {}, apply: () => ({ state: { seen: new Set() }, reply: '' }) };
  const node = await start({ folder, machine });
  await expect(backup(node, join(folder, 'identity.json'))).rejects.toThrow("outside the node's folder");
  await node.submit('');
  await expect(backup(node, file)).rejects.toThrow('state.seen: an instance of Set');
  await node.stop();
  await expect(backup(node, file)).rejects.toMatchObject({ reason: 'stopping' });
  await expect(backup({ machine: journal, folder }, file)).rejects.toThrow(StorageError);
  await expect(backup({ folder } as never, file)).rejects.toThrow('backup: machine');
  expect(existsSync(file)).toBe(false);
});

test('a backup with code that lacks an acknowledged command is refused', async () => {
  const [folder, file] = [temporaryFolder(), join(temporaryFolder(), 'state.json')];
  const node = await start({ folder });
  for (const line of ['x'.repeat(300_000), 'old', 'new']) await node.submit(line);
  await node.stop();
  const apply: typeof journal.apply = (state, command) =>
    command === 'new' ? { state, reply: 'unknown' } : journal.apply(state, command);
  await expect(backup({ machine: { ...journal, apply }, folder }, file)).rejects.toThrow(
    'gets another reply',
  );
  expect(existsSync(file)).toBe(false);
});

test('a backup replaces an earlier backup or an empty file, and no other file', async () => {
  const file = join(temporaryFolder(), 'state.json');
  const [node, other] = [
    await start({ folder: temporaryFolder() }),
    await start({ folder: temporaryFolder() }),
  ];
  await node.submit('a');
  for (const text of ['export {};\n', '{\n  "name": "shop"\n}\n', '{"port":80}', '{"a":1}\n{"a":2}\n']) {
    writeFileSync(file, text);
    await expect(backup(node, file)).rejects.toThrow('is not a backup');
    expect(readFileSync(file, 'utf8')).toBe(text);
  }
  await expect(backup(node, temporaryFolder())).rejects.toThrow('is not a backup');
  await expect(backup(node, join(other.folder, 'identity.json'))).rejects.toThrow(
    "outside the node's folder",
  );
  for (const text of ['', '{"lines":["old"]}\n', '\ufeff["an earlier shape"]\r\n']) {
    writeFileSync(file, text);
    await backup(node, file);
    expect(readState(file)).toEqual({ lines: ['a'] });
  }
});

test('a routine backup of the initial state is replaced, but not by a node that was restored from it', async () => {
  const [folder, file] = [temporaryFolder(), join(temporaryFolder(), 'state.json')];
  const node = await start({ folder });
  await backup(node, file);
  await node.submit('a');
  await node.stop();

  const restored = await start({
    folder: temporaryFolder(),
    machine: { ...journal, initial: readState(file) },
  });
  await backup(restored, file);
  await restored.submit('b');
  await expect(backup(restored, file)).rejects.toThrow('which the node needs at every start');

  await backup(await start({ folder }), file);
  expect(readState(file)).toEqual({ lines: ['a'] });
});

test('a backup follows a symbolic link, and touches no file next to its target', needsPosix, async () => {
  const folder = temporaryFolder();
  const node = await start({ folder: temporaryFolder() });
  symlinkSync('state', join(folder, 'latest'));
  writeFileSync(join(folder, 'state.new'), 'notes');
  for (const line of ['a', 'b']) {
    await node.submit(line);
    await backup(node, join(folder, 'latest'));
  }
  expect(readState(join(folder, 'state'))).toEqual({ lines: ['a', 'b'] });
  expect(readlinkSync(join(folder, 'latest'))).toBe('state');
  expect(readdirSync(folder).sort()).toEqual(['latest', 'state', 'state.new']);

  symlinkSync(join(node.folder, 'identity.json'), join(folder, 'inside'));
  await expect(backup(node, join(folder, 'inside'))).rejects.toThrow("outside the node's folder");
});
