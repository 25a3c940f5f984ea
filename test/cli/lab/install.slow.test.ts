/** The parts of `synod lab` that need no Go. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { refusal, root, spawnSynod, synod, temporaryFile, temporaryFolder } from '../run.ts';
import { writeLab } from './layouts.ts';

describe('synod lab install', () => {
  test.each([
    ['2017', 'raft'],
    ['2020', '..'],
    ['2021', '6.824/raft'],
    ['2021 without go.mod', '6.824/raft'],
    ['2023', '6.5840/raft'],
    ['2025', '6.5840/raft1'],
  ] as const)('imports a solution in the layout %s as %s', async (layout, importPath) => {
    const lab = temporaryFolder();
    const raft = writeLab(lab, layout, (source) => `\ufeff${source.replaceAll('\n', '\r\n')}`);
    const { status, stdout } = await synod('lab', 'install', join(raft, '..'));
    expect(status).toBe(0);
    expect(stdout).toContain(`synod lab check ${raft} --quick`);
    expect(readdirSync(join(raft, 'synod'))).toEqual(
      readdirSync(join(root, 'src/lab-adapter')).filter((name) => name.endsWith('.go')),
    );
    expect(readFileSync(join(raft, 'synod/main_test.go'), 'utf8')).toContain(`\traft "${importPath}"\n`);
  });

  const install = (source: string) => {
    const folder = temporaryFolder();
    writeFileSync(join(folder, 'raft.go'), source);
    return synod('lab', 'install', folder);
  };

  test.each([
    'package raft\nimport ("sync";"6.5840/labrpc")\nfunc Make() {}',
    'package raft; import "sync"; import rpc "6.5840/labrpc"; func  Make () {}',
    'package raft\nimport (\n// see (1), "old/labrpc"\n/* ) */ . `6.5840/labrpc`\n)\n  func Make() {}',
  ])('finds the solution in the unformatted source %j', async (source) => {
    const { status, stdout } = await install(source);
    expect(status).toBe(0);
    const [, adapter = ''] = /Wrote the adapter to (.*)\./.exec(stdout) ?? [];
    expect(readFileSync(join(adapter, 'main_test.go'), 'utf8')).toContain('raft "6.5840/');
  });

  test.each([
    'package raft\n// import "6.5840/labrpc"\nfunc Make() {}',
    'package raft\nimport "6.5840/labrpc"\n/*\nfunc Make() {}\n*/',
  ])('does not take the comment in %j for code', async (source) => {
    expect(refusal(await install(source))).toContain('no Go file here declares func Make');
  });

  test('can be repeated, and adds a missing file', async () => {
    const raft = writeLab(temporaryFolder(), '2021');
    await synod('lab', 'install', raft);
    expect((await synod('lab', 'install', raft)).stdout).toContain('already has the adapter');
    rmSync(join(raft, 'synod/probe.go'));
    expect((await synod('lab', 'install', raft)).stdout).toContain('Wrote the adapter');
    expect(existsSync(join(raft, 'synod/probe.go'))).toBe(true);
  });

  test("writes nothing if a student's file has the name of one of its files", async () => {
    const raft = writeLab(temporaryFolder(), '2021');
    mkdirSync(join(raft, 'synod'));
    writeFileSync(join(raft, 'synod/server.go'), 'mine');
    expect(refusal(await synod('lab', 'install', raft))).toContain('server.go exists and differs');
    expect(readdirSync(join(raft, 'synod'))).toEqual(['server.go']);
    expect(readFileSync(join(raft, 'synod/server.go'), 'utf8')).toBe('mine');
  });

  test('does not write through a symbolic link', async () => {
    const raft = writeLab(temporaryFolder(), '2021');
    mkdirSync(join(raft, 'synod'));
    symlinkSync(join(raft, 'elsewhere.go'), join(raft, 'synod/probe.go'));
    expect(refusal(await synod('lab', 'install', raft))).toContain('probe.go exists and differs');
    expect(existsSync(join(raft, 'elsewhere.go'))).toBe(false);
  });

  test('refuses a file named synod', async () => {
    const raft = writeLab(temporaryFolder(), '2021');
    writeFileSync(join(raft, 'synod'), 'mine');
    refusal(await synod('lab', 'install', raft));
    expect(readFileSync(join(raft, 'synod'), 'utf8')).toBe('mine');
  });
});

describe.each(['install', 'check'])('synod lab %s', (command) => {
  test('refuses a folder without a solution', async () => {
    const raft = writeLab(temporaryFolder(), '2021');
    expect(refusal(await synod('lab', command, join(raft, 'missing')))).toContain('no such folder');
    expect(refusal(await synod('lab', command, join(raft, 'raft.go')))).toContain(
      `raft.go is a file: expected the folder of raft.go, such as ${raft}`,
    );
    expect(refusal(await synod('lab', command, join(raft, '../labrpc')))).toContain(
      'no Go file here declares func Make',
    );
  });

  test('refuses a folder with two solutions', async () => {
    const lab = temporaryFolder();
    writeLab(lab, '2023');
    writeLab(lab, '2025');
    expect(refusal(await synod('lab', command, lab))).toContain('has two solutions');
  });
});

test('synod lab check asks for Go, and for a recent version', async () => {
  const raft = writeLab(temporaryFolder(), '2021');
  const bin = temporaryFolder();
  const check = async () => refusal(await spawnSynod(['lab', 'check', raft], { env: { PATH: bin } }));
  expect(await check()).toContain('cannot run go: install Go 1.25 or later');
  writeFileSync(join(bin, 'go'), '#!/bin/sh\necho go version go1.24.9 linux/amd64\n', { mode: 0o755 });
  expect(await check()).toContain('the go on the PATH is go1.24.9: expected Go 1.25 or later');
});

test('synod lab replay refuses a report without a counterexample of Raft', async () => {
  const raft = writeLab(temporaryFolder(), '2021');
  const replay = async (report: object) =>
    refusal(await synod('lab', 'replay', raft, temporaryFile('found.json', report)));
  expect(await replay({ system: 'paxos' })).toContain('expected a report of synod lab check --json');
  expect(await replay({ system: 'raft', configuration: {} })).toContain('counterexample');
});
