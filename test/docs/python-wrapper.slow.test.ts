/** The wrapper in the guide to Paxos roles is complete, and its disk is not a mere copy of its memory. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { report, root, temporaryFolder } from '../cli/run.ts';
import { needsTool } from '../needs.ts';
import { PYTHON } from '../programs.ts';

const guide = readFileSync(join(root, 'docs/your-own-implementation.md'), 'utf8');
const [, wrapper] = /```python\n(.*?)```/s.exec(guide)!;

function check(source: string) {
  const folder = temporaryFolder();
  for (const name of ['acceptor.py', 'synod.py'])
    cpSync(join(root, 'examples/python', name), join(folder, name));
  writeFileSync(join(folder, 'wrapper.py'), source);
  return report('paxos', '--acceptor', `${PYTHON} ${join(folder, 'wrapper.py')}`, '--quick');
}

test('the wrapper passes the quick check', needsTool(PYTHON), async () => {
  expect((await check(wrapper!)).verdict).toBe('holds');
});

test('the wrapper fails the quick check without its write', needsTool(PYTHON), async () => {
  const { verdict, counterexample } = await check(wrapper!.replace(/^ +disk\["acceptor"\] = .*\n/m, ''));
  expect([verdict, counterexample?.property]).toEqual(['violated', 'reports-votes']);
});
