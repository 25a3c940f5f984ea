/** The generated pages below api/. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { apiPages, findExample, listApiEntries } from '../../docs/.vitepress/build/api.ts';
import * as checker from '../../model-check/index.ts';
import { readGeneratedFile } from '../../scripts/generated.ts';
import * as spec from '../../spec/index.ts';
import * as main from '../../src/index.ts';
import * as node from '../../store/src/node/index.ts';
import { root } from '../cli/run.ts';

const exported = listApiEntries().filter(({ group }) => group !== 'Not exported');
const findEntry = (name: string) => exported.find((entry) => entry.name === name)!;

test.each(
  Object.entries({ synod: main, 'synod/spec': spec, 'synod/model-check': checker, 'synod/node': node }),
)('each value that %s exports has an entry with its declaration', (name, values) => {
  const entries = exported.filter(
    ({ module, alsoExportedBy, code }) => code !== '' && [module, ...alsoExportedBy].includes(name),
  );
  expect(entries.map((entry) => entry.name)).toEqual(expect.arrayContaining(Object.keys(values)));
});

test('each entry has a summary that says more than its file', () => {
  const lacking = listApiEntries().filter(({ description }) => !/^(?!Declared in)[\w`"]/.test(description));
  expect(lacking.map(({ name }) => name)).toEqual([]);
});

test('an entry shows its signature, its example, and only then the types of its options', () => {
  const entry = apiPages()[2]!.content.split('</details>')[0];
  expect(entry).toMatch(/function assertRoles<.*\*\*Example\*\*.*readonly quick\?/s);
});

test('a type is shown as the source writes it, with links to its parts', () => {
  const kinds = findEntry('Message').mentions.map(({ name }) => name);
  expect(kinds).toEqual(['Prepare', 'PromiseMessage', 'Accept', 'Accepted', 'Nack', 'Decision']);
  expect(findEntry('assertHolds').code).toMatch(/\): Promise<Report>;$/);
  expect(findEntry('assertRoles').privateCode).toContain('readonly quick?: boolean;');
  expect(findEntry('protocol').code).toContain('\n  choose<T>(options: readonly T[]): T;');
  expect(findEntry('AcceptorContext').code).toContain('readonly tells:');
});

test('each function that a guide names has an example', () => {
  // The steps of an earlier upgrade are a part of the changelog, and no guide.
  const guides = readdirSync(join(root, 'docs'))
    .filter((name) => name.endsWith('.md') && !name.startsWith('upgrade-from-'))
    .map((name) => `docs/${name}`);
  const text = ['README.md', 'spec/README.md', ...guides].map(readGeneratedFile).join('\n');
  const named = exported.filter(
    ({ name, group }) => group === 'Functions' && new RegExp(`\`${name}\`|\\b${name}\\(`).test(text),
  );
  expect(named.length).toBeGreaterThan(25);
  expect(named.filter((entry) => !findExample(entry)).map(({ name }) => name)).toEqual([]);
});

test('`transition` and `assertRoles` come first', () => {
  const firstEntries = apiPages().map(({ content }) => /^### (\w+)/m.exec(content)?.[1]);
  expect(firstEntries).toEqual([undefined, 'transition', 'assertRoles', 'check', 'startNode']);
});
