/** What a newcomer types in a clone. */
import { cpSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root, start, temporaryFolder } from './cli/run.ts';
import { needsPosix } from './needs.ts';

test('a build runs only while its sources are unchanged, unless it is installed', needsPosix, async () => {
  const clone = temporaryFolder();
  const settings = ['register.mjs', 'package.json', 'tsconfig.json', 'tsconfig.build.json'];
  for (const name of ['spec', 'model-check', 'src', 'store', 'scripts', ...settings])
    cpSync(join(root, name), join(clone, name), { recursive: true });
  symlinkSync(join(root, 'node_modules'), join(clone, 'node_modules'));
  const run = (...command: [string, ...string[]]) => start(command, { cwd: clone }).ended;
  // Like npx, this executes the file itself.
  const runCommand = () => run(join(clone, 'dist/cli/main.js'), 'check', 'paxos', '--acceptors', '3');
  const importLibrary = (name = 'synod') =>
    run(process.execPath, '--input-type=module', '-e', `import "${name}"`);
  expect(await run(process.execPath, 'scripts/prepare.mjs')).toMatchObject({ status: 0 });

  const file = join(clone, 'spec/acceptor.ts');
  const original = readFileSync(file, 'utf8');
  const broken = original.replace(' || compareBallots(message.ballot, state.promised) < 0', '');
  writeFileSync(file, broken);
  expect(await runCommand()).toEqual({
    status: 2,
    stdout: '',
    stderr: expect.stringContaining('npm run -s synod --'),
  });
  for (const name of ['synod', 'synod/spec', 'synod/model-check', 'synod/node'])
    expect(await importLibrary(name)).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('npm run build'),
    });

  writeFileSync(file, original);
  expect([await runCommand(), await importLibrary()]).toMatchObject([{ status: 0 }, { status: 0 }]);

  // A deployment may keep the build without its sources.
  renameSync(join(clone, 'src'), join(clone, 'removed'));
  expect(await importLibrary()).toMatchObject({ status: 0 });
  renameSync(join(clone, 'removed'), join(clone, 'src'));

  writeFileSync(file, broken);
  rmSync(join(clone, 'register.mjs'));
  expect([await runCommand(), await importLibrary()]).toMatchObject([{ status: 0 }, { status: 0 }]);
});

test.each([
  ['./test/register.slow.test.ts test/exports.test.ts', true],
  ['test/register', true],
  ['test/cli --exclude test/cli/disk.slow.test.ts', false],
])('npm test -- %s selects a slow file: %s', async (args, isSelected) => {
  const vitest = join(root, 'node_modules/vitest/vitest.mjs');
  const { stdout } = await start([process.execPath, vitest, 'list', ...args.split(' '), '--filesOnly']).ended;
  expect(stdout).toContain('.test.ts');
  expect(stdout.includes('.slow.test.ts')).toBe(isSelected);
});
