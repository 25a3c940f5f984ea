/** The guide to designs shows its example file in full, and its tests pass. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { assertHolds, assertVariants } from '../../src/index.ts';
import { root } from '../cli/run.ts';

const examples = join(root, 'docs/examples');

test('the guide shows payments.mjs', () => {
  const page = readFileSync(join(root, 'docs/your-own-design.md'), 'utf8');
  expect(page).toContain(`\`\`\`js\n${readFileSync(join(examples, 'payments.mjs'), 'utf8')}\`\`\``);
});

test('the assertions of the guide pass', async () => {
  const { default: payments } = await import(pathToFileURL(join(examples, 'payments.mjs')).href);
  expect(await assertHolds(payments.with({ amounts: [1, 2, 3] }))).toMatchObject({ distinctStates: 10 });
  await expect(assertVariants(payments)).resolves.toBeUndefined();
});
