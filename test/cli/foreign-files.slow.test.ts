/** Synod deletes and overwrites only what it has created, or a file that the user names as the output. */
import { execFileSync } from 'node:child_process';
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { runNode } from '../../store/src/key-value/server.ts';
import { claimFolder } from '../../store/src/node/storage/claim.ts';
import { openStorage } from '../../store/src/node/storage/open.ts';
import { nodes } from '../../store/test/key-value/node/running.ts';
import { everyNth } from '../budget.ts';
import { refusal, root, synod, temporaryFolder } from './run.ts';

/** Without a final newline, like the torn line of a trace. */
const CONTENT = '{"owner":"the user"}';

function plant(path: string): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, CONTENT);
  return path;
}

const read = (path: string) => readFileSync(path, 'utf8');

test('outputs and checkpoints leave the files next to them alone', async () => {
  const folder = temporaryFolder();
  const checkpoint = join(folder, 'run');
  const junit = join(folder, 'junit.xml');
  const planted = [checkpoint, junit].flatMap((path) => [
    plant(`${path}.part`),
    plant(`${path}.${process.pid}.part`),
  ]);
  symlinkSync('nowhere', `${checkpoint}.1`);
  for (const _run of [1, 2]) {
    const ended = await synod(
      'check',
      'voting',
      '--max-states',
      '1',
      '--checkpoint',
      checkpoint,
      '--junit',
      junit,
    );
    expect(ended.status).toBe(3);
  }
  expect(planted.map(read)).toEqual(planted.map(() => CONTENT));
  expect(readlinkSync(`${checkpoint}.1`)).toBe('nowhere');
  expect(
    readdirSync(folder)
      .filter((name) => !name.endsWith('.part'))
      .sort(),
  ).toEqual(['junit.xml', 'run', 'run.1', 'run.2']);
});

test.each([
  ['paxos', ['--acceptors', '1', '--proposers', '1'], ['--ballots', '2']],
  ['raft', ['--servers', '2', '--campaigns', '1,0'], ['--entries', '2']],
])(
  "vectors of %s replace earlier vector files, but never the user's files",
  async (system, bounds, otherBounds) => {
    const own = temporaryFolder();
    const write = (out: string, ...more: string[]) =>
      synod('vectors', system, ...bounds, ...more, '--out', out);
    expect((await write(own)).status).toBe(0);
    expect((await write(own, ...otherBounds)).status).toBe(0);
    const names = readdirSync(own);
    expect(names.length).toBeGreaterThan(1);
    for (const name of everyNth(names, 4)) {
      const folder = temporaryFolder();
      const path = plant(join(folder, name));
      expect(refusal(await write(folder, ...otherBounds))).toContain(
        `${name} was not written by synod vectors`,
      );
      expect([readdirSync(folder), read(path)]).toEqual([[name], CONTENT]);
    }
  },
);

const firstStartIn = (folder: string) =>
  openStorage({ folder, cluster: 'c', node: 'n1', firstStart: true, capacity: 2 ** 16 });

test.each([
  'db/000001.log',
  'journal-0',
  'journal-1',
  'last-write',
  'peers.json',
  'peers.json.new',
  'identity.json.new',
])('a first start refuses a folder that has %s', async (name) => {
  const folder = temporaryFolder();
  const path = plant(join(folder, name));
  const before = readdirSync(folder, { recursive: true });
  await expect(firstStartIn(folder)).rejects.toThrow(/a first start needs a new or empty folder/);
  expect([readdirSync(folder, { recursive: true }), read(path)]).toEqual([before, CONTENT]);
});

test('an interrupted first start can be repeated', async () => {
  const folder = temporaryFolder();
  await (await firstStartIn(folder)).close();
  const complete = readdirSync(folder);
  for (const name of ['identity.json', 'last-write']) rmSync(join(folder, name));
  claimFolder(folder, []);
  await (await firstStartIn(folder)).close();
  expect(readdirSync(folder)).toEqual(complete);
});

test('a node appends to an existing trace, but refuses any other file', async () => {
  const cluster = await nodes(1);
  const config = cluster.configOf('n1');
  const trace = join(cluster.where.folder, 'trace');
  writeFileSync(trace, '{"form');
  await (await runNode(config, { firstStart: true, trace })).stop();
  const first = read(trace);
  await (await runNode(config, { firstStart: false, trace })).stop();
  expect(read(trace).startsWith(first)).toBe(true);
  plant(trace);
  await expect(runNode(config, { firstStart: false, trace })).rejects.toThrow(/is not a trace/);
  expect(read(trace)).toBe(CONTENT);
});

test('a backup replaces neither a pipe nor a file next to it', async () => {
  const cluster = await nodes(1);
  await cluster.start('n1', true);
  await cluster.agree('n1');
  const backup = (file: string) => synod('backup', file, '--config', cluster.where.files[0] as string);
  const pipe = join(cluster.where.folder, 'pipe');
  execFileSync('mkfifo', [pipe]);
  expect(refusal(await backup(pipe))).toContain('is not a regular file');
  expect(statSync(pipe).isFIFO()).toBe(true);
  const file = join(cluster.where.folder, 'backup');
  const neighbour = plant(`${file}.${process.pid}.part`);
  expect((await backup(file)).status).toBe(0);
  expect(read(neighbour)).toBe(CONTENT);
});

test('a backup replaces only an earlier backup or an empty file', async () => {
  const cluster = await nodes(1);
  await cluster.start('n1', true);
  await cluster.agree('n1');
  const file = join(cluster.where.folder, 'backup');
  const backupOver = (content: string | Buffer) => {
    writeFileSync(file, content);
    return synod('backup', file, '--config', cluster.where.files[0] as string);
  };
  expect((await backupOver('')).status).toBe(0);
  const earlier = read(file);
  for (const content of [earlier, gzipSync(earlier)]) expect((await backupOver(content)).status).toBe(0);
  for (const content of [Buffer.from(CONTENT), gzipSync(CONTENT), Buffer.from([0x1f, 0x8b, 0, 0])]) {
    expect(refusal(await backupOver(content))).toContain('is not a Synod backup');
    expect(readFileSync(file)).toEqual(content);
  }
});

const HISTORY = join(root, 'docs/examples/history.jsonl');

test('the page of a history replaces only an earlier page', async () => {
  const page = join(temporaryFolder(), 'page.html');
  for (const _run of [1, 2])
    expect((await synod('history', 'check', HISTORY, '--html', page)).status).toBe(1);
  plant(page);
  for (const command of [['history', 'check', HISTORY], ['simulate']])
    expect(refusal(await synod(...command, '--html', page))).toContain('is not a page of a history');
  expect(read(page)).toBe(CONTENT);
});

test("no output replaces a file of a node's data, also through a link", async () => {
  const cluster = await nodes(1);
  await cluster.start('n1', true);
  await cluster.stop('n1');
  const { data } = cluster.configOf('n1');
  const config = ['--config', cluster.where.files[0] as string];
  const link = join(cluster.where.folder, 'link');
  symlinkSync(join(data, 'journal-0'), link);
  const names = readdirSync(data, { recursive: true, encoding: 'utf8' }).filter((name) => name !== 'db');
  expect(names).toContain('identity.json');
  for (const path of [link, ...names.map((name) => join(data, name))])
    for (const command of [
      ['backup', ...config],
      ['node', ...config, '--trace'],
      ['history', 'check', HISTORY, '--html'],
      ['simulate', '--history'],
      ['suite', '--junit'],
      ['check', 'voting', '--junit'],
      ['check', 'voting', '--checkpoint'],
      ['check', 'voting', '--markdown'],
      ['trace', 'record', '--itf'],
    ])
      expect(refusal(await synod(...command, path))).toContain('belongs to the data of a node');
});

test('the Spark job has no statement that drops or overwrites', () => {
  expect(read(join(root, 'src/spark/search.py'))).not.toMatch(
    /drop (database|schema|table)|insert overwrite|overwrite=/i,
  );
});
