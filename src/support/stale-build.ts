/**
 * In a clone, `npx synod` and `import 'synod'` load dist/. After an edit of a rule, that build would give a verdict on
 * the old rule. The build therefore records a digest of its sources, which unlike a file's time survives `git restore`.
 */
import { createHash, hash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const DIGEST_FILE = 'dist/sources.sha256';
const SOURCE_FOLDERS = ['spec', 'model-check', 'src', 'store/src'];

function digestSources(root: string): string {
  const digest = createHash('sha256');
  for (const file of listAllSources(root))
    digest.update(`\0${file}\0`).update(readFileSync(`${root}/${file}`));
  return digest.digest('hex');
}

/** Digests only the names and the times of the sources, which is several times faster than reading them. */
function digestTimes(root: string): string {
  const times = listAllSources(root).map((file) => `${file} ${statSync(`${root}/${file}`).ctimeMs}`);
  return hash('sha256', times.join());
}

/** Returns the text of `DIGEST_FILE`. The times come first, so that an edit in between changes them. */
export const describeSources = (root: string): string => `${digestTimes(root)} ${digestSources(root)}`;

const listAllSources = (root: string): string[] =>
  SOURCE_FOLDERS.flatMap((folder) => listSources(root, folder)).sort();

function listSources(root: string, folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (entry.isDirectory()) return listSources(root, path);
    return entry.isFile() && path.endsWith('.ts') ? [path] : [];
  });
}

/** The command and the library that a design imports share this module, so the sources are compared once. */
let isCurrent = false;

/** Returns the text of an error if an entry point, such as dist/cli/main.js, belongs to an outdated build in a clone. */
export function describeStaleBuild(entryUrl: string): string | undefined {
  const [, rootUrl] = /^(file:.*)\/dist\/(?:\w+\/){1,2}[\w-]+\.js$/.exec(entryUrl) ?? [];
  if (rootUrl === undefined || isCurrent) return undefined;
  const root = fileURLToPath(rootUrl);
  // An installed package has the sources too, but not their loader.
  const isBuiltClone = ['register.mjs', DIGEST_FILE, ...SOURCE_FOLDERS].every((file) =>
    existsSync(join(root, file)),
  );
  if (!isBuiltClone) return undefined;
  const [times, contents] = readFileSync(join(root, DIGEST_FILE), 'utf8').split(' ');
  isCurrent = times === digestTimes(root) || contents === digestSources(root);
  if (isCurrent) return undefined;
  return `the sources in ${root} have changed since they were built: run "npm run build" there`;
}

/** Keeps an entry point of the library from loading if its build is outdated. */
export function assertCurrentBuild(entryUrl: string): void {
  const problem = describeStaleBuild(entryUrl);
  if (problem) throw new Error(`${problem}, or use "node --import ./register.mjs", which needs no build`);
}
