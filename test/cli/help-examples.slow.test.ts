import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { systems } from '../../src/systems/registry.ts';
import { budget } from '../budget.ts';
import { has } from '../programs.ts';
import { root, start, synod, synodOnPath, temporaryFolder } from './run.ts';

const hasPython = has('python3');

test('the examples in the help run', async () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'my-system.ts'), readFileSync(join(root, 'test/cli/fixtures/token.ts')));
  for (const [file, name] of [
    ['acceptor', 'my_acceptor'],
    ['raft', 'my_raft'],
    ['synod', 'synod'],
  ])
    writeFileSync(join(folder, `${name}.py`), readFileSync(join(root, `examples/python/${file}.py`)));
  const env = { PATH: synodOnPath(folder) };
  const help: string[] = [];
  for (const words of [['check'], ...systems.map(({ name }) => ['check', name]), ['replay'], ['merge']])
    help.push((await synod(...words, '--help')).stdout);
  const all = help.flatMap((text) =>
    [...text.matchAll(/^ {2}(synod .*)$/gm)].map(([, line]) => line as string),
  );
  expect(all.length).toBeGreaterThanOrEqual(7);
  // A correct external program takes long to check within the default bounds, and so do 500 random walks and the larger bounds.
  // The commands of docs/long-runs.md use checkpoints in the same way.
  const examples = all.filter((example) =>
    budget({
      ci: !/python3|random-walks|merge|--crashes 1$|--ballots 3|checkpoint/.test(example),
      night: hasPython || !example.includes('python3'),
    }),
  );
  for (const example of new Set(examples)) {
    const ended = await start(['sh', '-c', example], { cwd: folder, env }).ended;
    const status = /mutant|replay/.test(example) ? 1 : /random-walks|merge|max-states/.test(example) ? 3 : 0;
    expect({ example, ...ended }).toMatchObject({ status, stderr: '' });
  }
  expect(readFileSync(join(folder, 'story.mmd'), 'utf8')).toMatch(/^sequenceDiagram\n/);
});
