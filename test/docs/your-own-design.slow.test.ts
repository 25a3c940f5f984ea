/** The guide to designs shows its example files as they are, and its tests pass. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { check, protocol } from '../../model-check/index.ts';
import { assertHolds, assertVariants } from '../../src/index.ts';
import { root } from '../cli/run.ts';

const examples = join(root, 'docs/examples');
const page = readFileSync(join(root, 'docs/your-own-design.md'), 'utf8');

test('the guide shows payments.mjs', () => {
  expect(page).toContain(`\`\`\`js\n${readFileSync(join(examples, 'payments.mjs'), 'utf8')}\`\`\``);
});

test('the assertions of the guide pass', async () => {
  const { default: payments } = await import(pathToFileURL(join(examples, 'payments.mjs')).href);
  expect(await assertHolds(payments.with({ amounts: [1, 2, 3] }))).toMatchObject({ distinctStates: 10 });
  await expect(assertVariants(payments)).resolves.toBeUndefined();
});

test('the election holds, and has two leaders if a crash loses the vote', async () => {
  const [, shown] = /```js\n(const names .*?)```/s.exec(page)!;
  expect(readFileSync(join(examples, 'one-leader.mjs'), 'utf8')).toContain(shown);
  const checkSource = (source: string) => {
    const body = source.replace('export default', 'return');
    return check(new Function('{ actor, always, system }', body)(protocol()));
  };
  expect((await checkSource(shown!)).verdict).toBe('holds');
  const forgetful = shown!.replace('crash(self) {', '$& self.votedFor = null;');
  expect(await checkSource(forgetful)).toMatchObject({ counterexample: { property: 'one leader' } });
});
