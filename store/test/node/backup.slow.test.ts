import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  copyFileSync,
  existsSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { built, temporaryFolder } from '../../../test/cli/run.ts';
import { needsPosix } from '../../../test/needs.ts';
import { backup, StorageError } from '../../src/node/index.ts';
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
  const belowFile = join(folder, 'identity.json', 'n1');
  await expect(backup({ machine, folder: belowFile }, file)).rejects.toBeInstanceOf(StorageError);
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
  for (const text of ['', '{"lines":["old"]}\n', '{"lines":[]}\n\n', '\ufeff["an earlier shape"]\r\n']) {
    writeFileSync(file, text);
    await backup(node, file);
    expect(readState(file)).toEqual({ lines: ['a'] });
  }
});

test('after a restore, backups replace their file, and the error tells how to get the initial state back', async () => {
  const [folder, files] = [temporaryFolder(), temporaryFolder()];
  const [file, copy] = [join(files, 'state.json'), join(files, 'restored.json')];
  const startingFrom = (path: string) => ({ folder, machine: { ...journal, initial: readState(path) } });
  writeFileSync(file, '{"lines":["a"]}\n');
  const restored = await start(startingFrom(file));
  await restored.submit('b');
  await backup(restored, file);
  expect(readState(file)).toEqual({ lines: ['a', 'b'] });
  await restored.stop();

  const stored = join(folder, 'initial-state.json');
  const advice = 'To get it back, copy initial-state.json from the folder of a node that has joined';
  await expect(start(startingFrom(file))).rejects.toThrow(advice);
  await expect(backup(startingFrom(file), file)).rejects.toThrow(advice);
  copyFileSync(stored, copy);
  expect(await (await start(startingFrom(copy))).read('')).toBe('a,b');
});

test('a backup keeps each earlier state under the next free number, unless it is told to replace it', async () => {
  const [folder, files] = [temporaryFolder(), temporaryFolder()];
  const file = join(files, 'state.json');
  writeFileSync(file, '');
  writeFileSync(`${file}.1`, 'notes');
  const node = await start({ folder });
  await node.submit('a');
  for (const _ of [1, 2]) expect(await backup(node, file)).toEqual({ slot: 1 });
  await node.submit('b');
  expect(await backup(node, file)).toEqual({ slot: 2, keptAs: expect.stringMatching(/state\.json\.2$/) });
  await node.submit('c');
  await backup(node, file, { replace: true });
  await node.submit('d');
  await node.stop();
  await backup({ machine: journal, folder }, file, { replace: true });
  await backup(await start({ folder: temporaryFolder() }), file);

  expect(readdirSync(files)).toHaveLength(4);
  expect(readFileSync(`${file}.1`, 'utf8')).toBe('notes');
  expect(['', '.2', '.3'].map((suffix) => readState(file + suffix).lines.join())).toEqual([
    '',
    'a',
    'a,b,c,d',
  ]);
});

test('a state that JSON changes is backed up only on request', async () => {
  const file = join(temporaryFolder(), 'state.json');
  const machine = { initial: {}, apply: () => ({ state: Array(2).fill({}), reply: '' }) };
  const node = await start({ folder: temporaryFolder(), machine });
  await node.submit('');
  await expect(backup(node, file)).rejects.toThrow('state.1: an object that is in two places');
  await backup(node, file, { allowChangedState: true });
  expect(readState(file)).toEqual([{}, {}]);
});

test.for(['identity.json', '.'])(
  'a running node is backed up after %s is deleted',
  needsPosix,
  async (name) => {
    const [folder, file] = [temporaryFolder(), join(temporaryFolder(), 'state.json')];
    const node = await start({ folder });
    await backup(node, file);
    await node.submit('a');
    rmSync(join(folder, name), { recursive: true });
    await backup(node, file);
    expect([readState(file), readState(`${file}.1`)]).toEqual([{ lines: ['a'] }, { lines: [] }]);
  },
);

test('a node that has first started from the wrong file joins by following the advice', async () => {
  const { startPeer } = await clusterOf(3);
  const [n1] = await Promise.all([startPeer('n1'), startPeer('n2')]);
  const mistaken = await startPeer('n3', { machine: { ...journal, initial: { lines: ['wrong'] } } });
  const advice = 'also needs an empty folder and firstStart';
  await expect.poll(() => mistaken.status().warnings.join()).toContain(advice);
  await mistaken.stop();
  const machine = { ...journal, initial: readState(join(n1.folder, 'initial-state.json')) };
  await expect(startPeer('n3', { machine, firstStart: false })).rejects.toThrow(advice);
  const joined = await startPeer('n3', { machine, folder: temporaryFolder() });
  await n1.submit('a');
  expect(await joined.read('')).toBe('a');
});

test('the name of a backup may be as long as the name of a file can be', needsPosix, async () => {
  const file = join(temporaryFolder(), 'x'.repeat(255));
  await backup(await start({ folder: temporaryFolder() }), file);
  expect(readState(file)).toEqual({ lines: [] });
});

/**
 * Starts a backup in another process, which stops before a rename of its temporary file, until its input ends. The
 * read fails if importing Synod has made the standard input non-blocking.
 */
async function startPausedBackup(file: string, renamesBeforePause = 0) {
  const program = `
    import fs from 'node:fs';
    import { syncBuiltinESMExports } from 'node:module';
    import { backup, startNode } from '${pathToFileURL(join(built, 'dist/src/node.js'))}';
    const node = await startNode({ machine: { initial: 'other', apply() {} }, folder: process.argv[1] });
    const { renameSync } = fs;
    let renames = 0;
    fs.renameSync = (...paths) => {
      if (renames++ === ${renamesBeforePause}) {
        fs.writeSync(1, 'paused');
        fs.readSync(0, Buffer.alloc(1));
      }
      renameSync(...paths);
    };
    syncBuiltinESMExports();
    await backup(node, process.argv[2]);
    await node.stop();`;
  const child = spawn(process.execPath, ['--input-type=module', '--eval', program, temporaryFolder(), file]);
  onTestFinished(() => void child.kill('SIGKILL'));
  const exited = once(child, 'exit');
  await once(child.stdout, 'data');
  return { child, exited };
}

test('each backup removes what killed backups have left, and nothing else', async () => {
  const folder = temporaryFolder();
  const others = ['download.part', 'monday.json.202701011200.part'];
  for (const name of others) writeFileSync(join(folder, name), '');
  for (const name of ['monday.json', 'monday.json', 'tuesday.json']) {
    const { child, exited } = await startPausedBackup(join(folder, name));
    child.kill('SIGKILL');
    await exited;
    expect(readdirSync(folder)).toHaveLength(others.length + 1);
  }
  await backup(await start({ folder: temporaryFolder() }), join(folder, 'wednesday.json'));
  expect(readdirSync(folder).sort()).toEqual([...others, 'wednesday.json']);
});

test.each([false, true])('concurrent backups both succeed, if one loses its part: %s', async (losesPart) => {
  const folder = temporaryFolder();
  const file = join(folder, 'state.json');
  const { child, exited } = await startPausedBackup(file);
  const [part = ''] = readdirSync(folder);
  await backup(await start({ folder: temporaryFolder() }), file);
  expect(readdirSync(folder).sort()).toEqual(['state.json', part]);

  if (losesPart) rmSync(join(folder, part));
  child.stdin.end();
  expect(await exited).toEqual([0, null]);
  expect(readdirSync(folder).sort()).toEqual(['state.json', 'state.json.1']);
  expect([readState(file), readState(`${file}.1`)]).toEqual(['other', { lines: [] }]);
});

test('a backup that is overtaken just before its last rename does not destroy the other backup', async () => {
  const folder = temporaryFolder();
  const file = join(folder, 'state.json');
  writeFileSync(file, '"earlier"\n');
  const { child, exited } = await startPausedBackup(file, 1);
  expect(readState(file)).toBe('earlier');
  await backup(await start({ folder: temporaryFolder() }), file);
  child.stdin.end();
  expect(await exited).toEqual([0, null]);
  const states = readdirSync(folder).map((name) => readState(join(folder, name)));
  expect(states).toEqual(expect.arrayContaining(['earlier', { lines: [] }, 'other']));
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
  expect(readdirSync(folder).sort()).toEqual(['latest', 'state', 'state.1', 'state.new']);

  symlinkSync(join(node.folder, 'identity.json'), join(folder, 'inside'));
  await expect(backup(node, join(folder, 'inside'))).rejects.toThrow("outside the node's folder");
});
