/** The program in the guide is the file that is run. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../cli/run.ts';

test('the guide shows docs/examples/replicate.ts, as a user of the package writes it', () => {
  const example = readFileSync(join(root, 'docs/examples/replicate.ts'), 'utf8');
  const code = example.slice(example.indexOf('import {'));
  expect(code).toContain("from 'synod/spec'");
  expect(readFileSync(join(root, 'docs/your-own-state-machine.md'), 'utf8')).toContain(
    `\`\`\`ts\n${code}\`\`\``,
  );
});
