/** Machines and projects that differ from a clone on Linux: Windows and CommonJS. `.ci/try-package` tries Jest. */
import fs, { appendFileSync, copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runNode } from '../../store/src/key-value/server.ts';
import { place } from '../../store/test/key-value/node/machine.ts';
import { needsPosix } from '../needs.ts';
import { imitateWindowsPlatform } from '../windows.ts';
import { hasImitatedTaskkillRun, runAsOnWindows } from './as-on-windows.ts';
import { command, refusal, root, start, synod, temporaryFile, temporaryFolder } from './run.ts';

test.each([
  ['synod lab check', ['lab', 'check', '.']],
  ['synod lab replay', ['lab', 'replay', '.', 'found.json']],
  ['--engine spark', ['check', 'paxos', '--engine', 'spark']],
])('%s says on Windows that it needs a POSIX system', async (feature, args) => {
  imitateWindowsPlatform();
  expect(refusal(await synod(...args))).toMatch(`${feature} needs a POSIX system`);
});

test(
  'on Windows, which reuses ids, the id of a program that has ended is not killed',
  needsPosix,
  async () => {
    const folder = temporaryFolder();
    const { stderr } = await runAsOnWindows(['check', 'paxos', '--acceptor', 'exit 7'], folder);
    expect(stderr).toContain('exit status 7');
    expect(hasImitatedTaskkillRun(folder)).toBe(false);
  },
);

test('on Windows, a handler that loops does not give the status of a violation', needsPosix, async () => {
  const folder = temporaryFolder();
  writeFileSync(
    join(folder, 'loops.mjs'),
    `function spin() {
      for (;;);
    }
    export default {
      name: 'loops',
      covers: [],
      actors: [{ name: 'a', role: 'a', initial: 0, internal: () => [{ type: 'spin' }], transition: spin }],
      properties: [{ name: 'p', kind: 'requirement', statement: 'p', step() {} }],
    };`,
  );
  const { status, stderr } = await runAsOnWindows(['check', 'loops.mjs', '--handler-timeout', '1'], folder);
  expect(stderr).toContain('spin has not returned');
  expect(stderr).not.toContain('process.exit');
  expect(status).toBe(3);
});

test('a node continues its trace where a file that is open for appending cannot be truncated, as on Windows', async () => {
  const { openSync, ftruncateSync } = fs;
  const flagsByFile = new Map<number, unknown>();
  const spies = [
    vi.spyOn(fs, 'openSync').mockImplementation((path, flags, mode) => {
      const file = openSync(path, flags, mode);
      flagsByFile.set(file, flags);
      return file;
    }),
    vi.spyOn(fs, 'ftruncateSync').mockImplementation((file, length) => {
      if (String(flagsByFile.get(file)).startsWith('a')) throw Object.assign(new Error(), { code: 'EPERM' });
      ftruncateSync(file, length);
    }),
  ];
  syncBuiltinESMExports();
  const where = await place(1);
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore();
    syncBuiltinESMExports();
    where.remove();
  });
  const trace = join(where.folder, 'trace.jsonl');
  await (await runNode(where.configs[0]!, { firstStart: true, trace })).stop();
  appendFileSync(trace, '{"incomplete');
  await (await runNode(where.configs[0]!, { firstStart: false, trace })).stop();
  expect(readFileSync(trace, 'utf8')).toMatch(/^(\{.*\}\n)+$/);
  expect(readFileSync(trace, 'utf8')).not.toContain('incomplete');
});

test.each([
  ['design.js', '.mjs'],
  ['design.ts', '.mts'],
])('%s in a CommonJS project gets a hint', async (name, hint) => {
  const cwd = temporaryFolder();
  writeFileSync(join(cwd, 'package.json'), '{ "type": "commonjs" }');
  copyFileSync(join(root, 'docs/examples/payments.mjs'), join(cwd, name));
  const { status, stderr } = await start([...command, 'check', name], { cwd }).ended;
  expect(status).toBe(2);
  expect(stderr.split('\n').at(-2)).toMatch(new RegExp(`^synod: ${name}: .*${hint}`));
});

test('a Node that is too old to load Synod gets a message, and not the status of a violation', async () => {
  const preload = temporaryFile(
    'old-node.cjs',
    "Object.defineProperty(process.versions, 'node', { value: '25.9.0' });",
  );
  const [node, ...script] = command;
  expect(await start([node, '--require', preload, ...script, 'check', 'paxos']).ended).toEqual({
    status: 2,
    stdout: '',
    stderr: expect.stringContaining('expected Node 26 or newer'),
  });
});

test('a check runs without a compiler, under --jitless', async () => {
  const [node, ...script] = command;
  const { status } = await start([node, '--jitless', ...script, 'check', 'paxos', '--acceptors', '3']).ended;
  expect(status).toBe(0);
});

test.each([
  ['enum Phase { Prepare }', /design\.mts: line 3: .*enum.*--import=tsx/],
  ['const = 1;', /design\.mts: line 3: cannot be loaded/],
])('a design with "%s" is refused with its line', async (line, message) => {
  const { status, stderr } = await start([...command, 'check', temporaryFile('design.mts', `\n\n${line}`)])
    .ended;
  expect([status, stderr]).toEqual([2, expect.stringMatching(message)]);
});
