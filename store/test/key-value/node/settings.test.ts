import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { Settings } from '../../../src/node/runtime/settings.ts';

test('the manual lists every setting with its default', () => {
  const page = readFileSync(new URL('../../../docs/node.md', import.meta.url), 'utf8');
  const section = page.split(/^#+ /m).find((text) => text.startsWith('Settings\n')) ?? '';
  const rows = [...section.matchAll(/^\| `(\w+)` \| ([\d,]+) \|/gm)];
  const listed = rows.map(([, name, value = '']) => [name, Number(value.replaceAll(',', ''))]);
  expect(Object.fromEntries(listed)).toEqual(Settings.parse({}));
});
