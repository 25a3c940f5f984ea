/** In a clone, register.mjs resolves the name `synod` to the sources. */
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { root, start, temporaryFolder } from './cli/run.ts';

/** Creates a clone that has no sources. */
function createClone() {
  const folder = temporaryFolder();
  for (const name of ['register.mjs', 'package.json', 'tsconfig.json'])
    cpSync(join(root, name), join(folder, name));
  mkdirSync(join(folder, 'node_modules'));
  for (const name of ['ts-node', 'typescript'])
    symlinkSync(join(root, 'node_modules', name), join(folder, 'node_modules', name), 'junction');
  const write = (file: string, text: string) => {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  };
  const run = (file: string, text: string) => {
    write(file, text);
    return start([process.execPath, '--import', './register.mjs', file], { cwd: folder }).ended;
  };
  return { folder, write, run };
}

describe.each(['spec/rule.ts', 'vote.ts'])('%s', (file) => {
  test('an edit takes effect at once', async () => {
    const { run } = createClone();
    expect(await run(file, 'console.log(1 as number);')).toEqual({ status: 0, stdout: '1\n', stderr: '' });
    expect(await run(file, 'console.log(2 as number);')).toEqual({ status: 0, stdout: '2\n', stderr: '' });
  });

  test('a stack trace names the line of the source', async () => {
    const source = 'interface Vote {\n  ballot: number;\n}\n\nthrow new Error("no quorum");\n';
    expect((await createClone().run(file, source)).stderr).toContain(`${file}:5:7`);
  });

  test('a syntax error names the file and the line', async () => {
    const { status, stderr } = await createClone().run(file, '\n\nconst = 1;\n');
    expect([status, stderr]).toEqual([1, expect.stringMatching(new RegExp(`${file}:3.*SyntaxError`, 's'))]);
  });
});

test('the command ts-node runs an ES module and its threads from the sources, and names the line of an error', async () => {
  const { folder, write } = createClone();
  write('spec/index.ts', 'export const Phase = { Prepare: 1, Accept: 2 } as const;');
  write('src/worker.ts', "import { Phase } from 'synod/spec';\nprocess.exit(Phase.Accept);");
  const main = [
    "import { once } from 'node:events';",
    "import { Worker } from 'node:worker_threads';",
    "import { Phase } from 'synod/spec';",
    'type Erased = number;',
    "console.log('%s %s', Phase.Prepare, ...(await once(new Worker('./src/worker.ts'), 'exit')));",
    "throw new Error('no quorum');",
  ];
  write('vote.ts', main.join('\n'));
  const { ended } = start([process.execPath, 'node_modules/ts-node/dist/bin.js', 'vote.ts'], { cwd: folder });
  expect(await ended).toEqual({ status: 1, stdout: '1 2\n', stderr: expect.stringContaining('vote.ts:6:7') });
});
