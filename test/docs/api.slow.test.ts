/** Runs the examples of docs/api.md, and compares their code and their output with the page. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { format } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import { needsTool } from '../needs.ts';
// Importing the page's vitest example registers its tests in this file.
import '../../docs/examples/api/orders.test.ts';
import { command, root, temporaryFolder } from '../cli/run.ts';

const page = readFileSync(join(root, 'docs/api.md'), 'utf8');
const folder = join(root, 'docs/examples/api');
const examples = readdirSync(folder).map((name) => ({
  name,
  code: readFileSync(join(folder, name), 'utf8'),
}));

/** The output that the page shows directly below each block of code, keyed by the code. */
const shownOutputs = new Map(
  [...page.matchAll(/^```ts\n(.*?)^```\n(?:\n```text\n(.*?)^```$)?/gms)].map(([, code, output]) => [
    code,
    output,
  ]),
);

/** The output of each example that the page links to instead of showing it, keyed by the file's name. */
const LINKED_OUTPUTS = new Map([
  [
    'check-design.ts',
    'violated: ships at most once\n1 customer: order\n2 shop receives order from customer\n3 shop receives order from customer\n',
  ],
  ['changes.ts', 'acceptors=a3,a4,a5 after 5\nnew ballot: true\n'],
  ['commands.ts', 'c1:1:+5 +5\ncount 5\n'],
  ['election-timeout.ts', 'wait between 600 and 1200 ms\n'],
  ['grid.ts', 'holds\n'],
  ['node.ts', '5\n'],
  ['restart.ts', '0\nnull\n'],
  ['servers.ts', ''],
  ['service.ts', ''],
  ['walks.ts', 'true\n'],
  ['external.ts', 'holds 7\n'],
  ['orders.test.ts', ''],
  ['orders.ts', ''],
  ['replay.ts', 'agreement is violated again after 8 steps\n'],
  ['select-sent.ts', 'holds []\n'],
  ['trace.ts', 'violated in line 4: it reports promised: none\n'],
]);

/** Makes `npx synod` start the built command, and so keeps npx from asking a registry. */
function stubNpx(): void {
  const bin = temporaryFolder();
  const words = command.map((word) => `'${word}'`).join(' ');
  writeFileSync(join(bin, 'npx'), `#!/bin/sh\nshift\nexec ${words} "$@"\n`, { mode: 0o755 });
  vi.stubEnv('PATH', `${bin}${delimiter}${process.env['PATH']}`);
}

/** Runs an example in the folder of customer.py, and returns what the example prints. */
async function runExample(name: string): Promise<string> {
  const formerFolder = process.cwd();
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  onTestFinished(() => {
    log.mockRestore();
    vi.unstubAllEnvs();
    process.chdir(formerFolder);
  });
  stubNpx();
  process.chdir(join(root, 'docs/examples'));
  await import(pathToFileURL(join(folder, name)).href);
  return log.mock.calls.map((values) => `${format(...values)}\n`).join('');
}

test('the page shows or links to each file in docs/examples/api, and shows no other code', () => {
  const shown = examples.filter(({ name }) => !LINKED_OUTPUTS.has(name));
  expect([...shownOutputs.keys()].sort()).toEqual(shown.map(({ code }) => code).sort());
  for (const name of LINKED_OUTPUTS.keys()) expect(page).toContain(`](examples/api/${name})`);
});

for (const { name, code } of examples.filter((example) => example.code.includes('console.log')))
  test(`${name} prints its output`, code.includes('python3') ? needsTool('python3') : {}, async () => {
    expect(await runExample(name)).toBe(LINKED_OUTPUTS.get(name) ?? shownOutputs.get(code));
  });
