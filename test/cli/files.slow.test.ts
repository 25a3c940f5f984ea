/** Writing an output preserves existing links, modes, pipes and devices, and never overwrites an input. */

import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  linkSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { openBuiltInCheckpoint } from '../../src/cli/checkpoint.ts';
import { writeOutputFile } from '../../src/cli/files.ts';
import { needsPosix } from '../needs.ts';
import { command, refusal, root, spawnSynod, start, synod, temporaryFolder } from './run.ts';

let folder: string;
beforeEach(() => {
  folder = temporaryFolder();
});
const at = (name: string) => join(folder, name);
const read = (name: string) => readFileSync(at(name), 'utf8');

describe('writing an output file', needsPosix, () => {
  test('follows symbolic links, including dangling ones', () => {
    mkdirSync(at('elsewhere'));
    writeFileSync(at('elsewhere/there'), 'before');
    symlinkSync('elsewhere/there', at('link'));
    symlinkSync('link', at('link-to-link'));
    symlinkSync('elsewhere/new', at('dangling'));
    writeOutputFile(at('link-to-link'), 'after');
    writeOutputFile(at('dangling'), 'new');
    expect([read('elsewhere/there'), read('elsewhere/new')]).toEqual(['after', 'new']);
    expect(['link', 'link-to-link', 'dangling'].every((name) => lstatSync(at(name)).isSymbolicLink())).toBe(
      true,
    );
    expect(readdirSync(at('elsewhere')).sort()).toEqual(['new', 'there']);
  });

  test('preserves the file mode and hard links', () => {
    writeFileSync(at('private'), 'before');
    chmodSync(at('private'), 0o600);
    writeOutputFile(at('private'), 'after');
    expect([read('private'), statSync(at('private')).mode & 0o777]).toEqual(['after', 0o600]);
    linkSync(at('private'), at('other'));
    writeOutputFile(at('other'), 'last');
    expect(read('private')).toBe('last');
  });

  test('writes into pipes, devices and standard output without replacing them', async () => {
    spawnSync('mkfifo', [at('pipe')]);
    const reader = start(['cat', at('pipe')]).ended;
    const args = ['check', '--mutant', 'own-value', '--quiet', '--diagram', at('pipe')];
    const { stdout } = await spawnSynod([...args, '--itf', '/dev/null', '--junit', '/dev/stdout']);
    expect((await reader).stdout).toMatch(/^sequenceDiagram\n/);
    expect(lstatSync(at('pipe')).isFIFO()).toBe(true);
    expect(stdout).toMatch(/^paxos with the mutant own-value [\s\S]*\n<\?xml [\s\S]*<\/testsuites>\n$/);
    const [file, ...rest] = command;
    const words = [file, ...rest, ...args.slice(0, 4), '--junit', '/dev/stdout'];
    spawnSync('sh', ['-c', `"$@" > '${at('all')}'`, 'sh', ...words], { cwd: root });
    expect(read('all')).toMatch(/^paxos with the mutant own-value [\s\S]*\n<\?xml [\s\S]*<\/testsuites>\n$/);
  });
});

describe('conflicts between an output and other files of the command', () => {
  test.each([
    ['the options', ['--config', 'read', '--diagram', 'read']],
    ['by a link', ['--config', 'read', '--markdown', 'link']],
    ['by a second name', ['--config', 'read', '--junit', 'second']],
    ['two outputs', ['--itf', 'new', '--junit', 'new']],
    ['a program', ['--acceptors', '1', '--acceptor', 'python3 read', '--junit', 'read']],
  ])('refuses a conflict: %s', async (_, args) => {
    writeFileSync(at('read'), '{}');
    symlinkSync('read', at('link'));
    linkSync(at('read'), at('second'));
    const paths = args.map((arg) => arg.replace(/\b(read|link|second|new)$/, (name) => at(name)));
    expect(refusal(await synod('check', ...paths))).toMatch(
      /that this command already reads or writes: choose another output file$/,
    );
    expect(read('read')).toBe('{}');
  });

  test('allows an output file with the same name as the system', async () => {
    const { status } = await spawnSynod(['check', 'consensus', '--junit', 'consensus'], { cwd: folder });
    expect([status, read('consensus').slice(0, 5)]).toEqual([0, '<?xml']);
  });

  test('refuses to overwrite the history that is being checked', async () => {
    const text = readFileSync(join(root, 'docs/examples/history.jsonl'), 'utf8');
    writeFileSync(at('history.jsonl'), text);
    const ended = await synod('history', 'check', at('history.jsonl'), '--html', at('history.jsonl'));
    expect(refusal(ended)).toMatch(/is a file that this command already reads or writes/);
    expect(read('history.jsonl')).toBe(text);
  });
});

describe('--checkpoint', () => {
  const states = (name: string) => openBuiltInCheckpoint(at(name)).run!.position.states;

  test('renames an earlier checkpoint instead of overwriting it', async () => {
    const run = (most: string) => synod('check', '--max-states', most, '--checkpoint', at('run'));
    await run('300');
    const first = states('run');
    expect((await run('200')).stderr).toMatch(/run: the existing checkpoint was kept as run\.1\n$/);
    expect((await run('100')).stderr).toMatch(/was kept as run\.2\n$/);
    expect(states('run.1')).toBe(first);
    expect(readdirSync(folder).sort()).toEqual(['run', 'run.1', 'run.2']);
    // A resumed search overwrites its own checkpoint.
    await synod('check', '--resume', at('run'), '--checkpoint', at('run'), '--max-states', '400');
    expect(readdirSync(folder)).toHaveLength(3);
  });

  test('refuses to overwrite a file that is not a checkpoint', async () => {
    writeFileSync(at('thesis'), 'Chapter 1');
    expect(refusal(await synod('check', '--checkpoint', at('thesis')))).toMatch(
      /thesis: it starts with "Chapter 1": expected a file written by --checkpoint/,
    );
    expect(read('thesis')).toBe('Chapter 1');
  });
});

describe('a module that a report names', () => {
  const replayed = async (module: string) => {
    writeFileSync(
      at('report.json'),
      report.replace('MODULE', () => JSON.stringify(module).slice(1, -1)),
    );
    return await spawnSynod(['replay', 'report.json'], { cwd: at('here') });
  };
  let report: string;
  beforeEach(async () => {
    const module = join(root, 'test/cli/fixtures/token-kept.ts');
    const { stdout } = await synod('check', module, '--json');
    report = stdout.replace(module, 'MODULE');
  });

  test('runs only if it is a file below the current folder', async () => {
    mkdirSync(at('here'));
    const text = `import { writeFileSync } from 'node:fs'; writeFileSync(${JSON.stringify(at('ran'))}, ''); export default 1;`;
    writeFileSync(at('module.mjs'), text);
    writeFileSync(at('here/module.mjs'), text);
    symlinkSync('../module.mjs', at('here/link.mjs'));
    symlinkSync('../report.json', at('here/report.json'));
    const elsewhere = [
      at('module.mjs'),
      '../module.mjs',
      './link.mjs',
      `file://${at('module.mjs')}`,
      'data:text/javascript,a.js',
    ];
    for (const module of elsewhere) expect((await replayed(module)).status).toBe(2);
    expect(readdirSync(folder)).not.toContain('ran');
    expect((await replayed('./module.mjs')).stderr).toMatch(
      /^report\.json: configuration\.module: running module\.mjs\n/,
    );
    expect(readdirSync(realpathSync(folder))).toContain('ran');
  });
});
