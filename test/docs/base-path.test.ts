/** GitHub Pages serves the site below the repository's name. VitePress adds that path only to Markdown links. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { root } from '../../docs/.vitepress/build/paths.ts';
import { documents } from './documents.ts';

const PATH_FROM_ROOT = /\b(?:href ?= ?|src ?= ?|fetch\(|url\(|go\()["'`]*\/.*/g;

test('no component, style or HTML tag uses a path from the root of the server', () => {
  const code = ['build', 'site', 'theme']
    .map((name) => `docs/.vitepress/${name}`)
    .flatMap((folder) =>
      readdirSync(`${root}${folder}`, { recursive: true }).map((name) => `${folder}/${name}`),
    )
    .filter((file) => /\.(ts|vue|css)$/.test(file));
  expect('<a :href="`/gallery.html`">'.match(PATH_FROM_ROOT)).toHaveLength(1);
  expect(code.length).toBeGreaterThan(50);
  for (const file of [...code, ...documents()])
    expect(readFileSync(`${root}${file}`, 'utf8').match(PATH_FROM_ROOT), file).toBeNull();
});
