/**
 * In a clone, `npx synod` and `import 'synod'` load dist/. After an edit of a rule, that build would give a verdict on
 * the old rule. The build therefore records a digest of its sources, which unlike a file's time survives `git restore`.
 */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const DIGEST_FILE = 'dist/sources.sha256';
const SOURCE_FOLDERS = ['spec', 'model-check', 'src', 'store/src'];

export function digestSources(root: string): string {
  const hash = createHash('sha256');
  for (const file of SOURCE_FOLDERS.flatMap((folder) => listSources(root, folder)).sort())
    hash.update(`\0${file}\0`).update(readFileSync(`${root}/${file}`));
  return hash.digest('hex');
}

function listSources(root: string, folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (entry.isDirectory()) return listSources(root, path);
    return entry.isFile() && path.endsWith('.ts') ? [path] : [];
  });
}

/** Returns the text of an error if an entry point, such as dist/cli/main.js, belongs to an outdated build in a clone. */
export function describeStaleBuild(entryUrl: string): string | undefined {
  const [, rootUrl] = /^(file:.*)\/dist\/(?:\w+\/){1,2}[\w-]+\.js$/.exec(entryUrl) ?? [];
  if (rootUrl === undefined) return undefined;
  const root = fileURLToPath(rootUrl);
  // An installed package has the sources too, but not their loader.
  const isBuiltClone = ['register.mjs', DIGEST_FILE, ...SOURCE_FOLDERS].every((file) =>
    existsSync(join(root, file)),
  );
  if (!isBuiltClone || readFileSync(join(root, DIGEST_FILE), 'utf8') === digestSources(root))
    return undefined;
  return `the sources in ${root} have changed since they were built: run "npm run build" there`;
}

/** Keeps an entry point of the library from loading if its build is outdated. */
export function assertCurrentBuild(entryUrl: string): void {
  const problem = describeStaleBuild(entryUrl);
  if (problem) throw new Error(`${problem}, or use "node --import ./register.mjs", which needs no build`);
}
