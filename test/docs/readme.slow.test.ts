/** The steps of the README that are not in a `console` block. */
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root, temporaryFolder } from '../cli/run.ts';
import { lookAlike, runInShell } from './console.ts';

const readme = readFileSync(join(root, 'README.md'), 'utf8');
const clone = lookAlike();

test('the snippet prints what its comment says', async () => {
  const [, command, code, printed] = /and run `(.*? vote\.ts)`:\n\n```ts\n(.*?\/\/ (.*?))\n```/s.exec(
    readme,
  )!;
  writeFileSync(join(clone, 'vote.ts'), code!);
  expect(await runInShell(command!, clone)).toEqual({ status: 0, lines: [printed] });
});

test('the suggested edit of the rule violates agreement', async () => {
  const copy = temporaryFolder();
  for (const name of ['spec', 'src', 'package.json'])
    cpSync(join(root, name), join(copy, name), { recursive: true });
  for (const name of ['model-check', 'node_modules', 'register.mjs'])
    symlinkSync(join(root, name), join(copy, name));
  const file = join(copy, 'spec/acceptor.ts');
  writeFileSync(file, readFileSync(file, 'utf8').replace(/delete `(.*?)`/.exec(readme)![1]!, ''));
  const { status, lines } = await runInShell(/\$ (.* --learners .*)/.exec(readme)![1]!, copy);
  expect([status, lines.join('\n')]).toEqual([1, expect.stringContaining('violated: agreement')]);
});
