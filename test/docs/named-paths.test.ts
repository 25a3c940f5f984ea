/** The source files and pages that a page, a comment or a message names exist. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { withForwardSlashes } from '../../src/support/paths.ts';
import { root } from '../cli/run.ts';
import { documents } from './documents.ts';

const listPaths = (...folders: string[]) =>
  folders.flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true }).map((name) =>
      withForwardSlashes(`${folder}/${name}`),
    ),
  );

const sources = listPaths('spec', 'model-check', 'src', 'store/src', 'scripts');
const allPaths = [...sources, ...listPaths('docs', 'examples', 'test', 'store/docs', 'store/test')].map(
  (path) => path.split('/'),
);
/** A text may leave out the start of a path, as in `full/leader.ts`. */
const listEndings = (parts: string[]) => parts.map((_, start) => parts.slice(start).join('/'));
const endings = new Set(
  allPaths.flatMap((parts) => [...listEndings(parts), ...listEndings(parts.slice(0, -1))]),
);
const folderNames = new Set(allPaths.flatMap((parts) => parts.slice(0, -1)));

function findMissingPaths(text: string): string[] {
  const named =
    text.match(/(?<![\w./@$}*:\\-])(?:[\w-]+\/)+(?:[\w.-]+\.(?:ts|md|go|py|mjs)\b|(?=[`\s),\]]))/g) ?? [];
  return named
    .filter((path) => folderNames.has(path.split('/')[0]!) && !/^(dist|node_modules)\//.test(path))
    .filter((path) => !endings.has(path.replace(/\/$/, '')) && !folderNames.has(path.slice(0, -1)));
}

test('every named path exists', () => {
  // The changelog also names the files that are gone.
  const pages = documents().filter((path) => path !== 'CHANGELOG.md');
  const missing = [...pages, ...sources.filter((path) => /\.(ts|go)$/.test(path))].flatMap((file) =>
    findMissingPaths(readFileSync(join(root, file), 'utf8')).map((path) => `${file}: ${path}`),
  );
  expect(missing).toEqual([]);
});

test('a planted path is found', () => {
  const text = 'See `spec/gone/`, full/gone.ts, full/leader.ts and `spec/raft/`.';
  expect(findMissingPaths(text)).toEqual(['spec/gone/', 'full/gone.ts']);
});
