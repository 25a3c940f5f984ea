/** The steps of docs/run-paxos.md, and of the checker's README, that are not in a `console` block. */
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { check } from '../../model-check/index.ts';
import { paxos } from '../../spec/model/system.ts';
import { mutants, mutated } from '../../spec/mutants/index.ts';
import { root, synod, temporaryFolder } from '../cli/run.ts';
import { lookAlike, runInShell } from './console.ts';

const page = readFileSync(join(root, 'docs/run-paxos.md'), 'utf8');
const clone = lookAlike();

test('the snippet of model-check/README.md prints what its comment says', async () => {
  const text = readFileSync(join(root, 'model-check/README.md'), 'utf8');
  const [, command, file, code, printed] =
    /and run `([^`]* (\w+\.ts))`:\n\n```ts\n(.*?\/\/ (.*?))\n```/s.exec(text)!;
  writeFileSync(join(clone, file!), code!);
  expect(await runInShell(command!, clone)).toEqual({ status: 0, lines: [printed] });
});

test('the check of Paxos catches each harmful mutant of the gallery that the page does not name', async () => {
  const { stdout } = await synod('check', 'paxos', '--max-states', '1', '--json');
  const { configuration } = JSON.parse(stdout);
  const harmful = mutants.filter(({ harmless }) => !harmless);
  const { properties } = paxos(configuration);
  const escaped: string[] = [];
  for (const mutant of harmful) {
    // A reader who edits a rule does not get the further properties that some mutants bring.
    const report = await check(mutated(configuration, mutant), {
      properties: properties.map(({ name }) => name),
      // The first violated lemma decides the verdict, and the rest of the search would take much longer.
      enough: (violated) => violated.length > 0,
    });
    if (report.verdict !== 'violated') escaped.push(mutant.name);
  }
  expect(escaped).toEqual(harmful.map(({ name }) => name).filter((name) => page.includes(`\`${name}\``)));
});

test('the suggested edit of the rule violates agreement', async () => {
  const copy = temporaryFolder();
  for (const name of ['spec', 'src', 'package.json'])
    cpSync(join(root, name), join(copy, name), { recursive: true });
  for (const name of ['model-check', 'node_modules', 'register.mjs'])
    symlinkSync(join(root, name), join(copy, name));
  const file = join(copy, 'spec/acceptor.ts');
  writeFileSync(file, readFileSync(file, 'utf8').replace(/delete `(.*?)`/.exec(page)![1]!, ''));
  const { status, lines } = await runInShell(/^(npm .* check paxos)$/m.exec(page)![1]!, copy);
  expect([status, lines.join('\n')]).toEqual([1, expect.stringContaining('violated: agreement')]);
});
