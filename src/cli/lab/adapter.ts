/** The Go files of the lab adapter (src/lab-adapter/), and their copy in a student's folder. */
import { lstatSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { InputError } from '../../support/input-error.ts';
import { makeFolder, withWriteErrors } from '../files.ts';
import { findPackageFile } from '../package-file.ts';
import type { Solution } from './solution.ts';

/** The adapter is a package of its own in this subfolder, so that its names cannot clash with a student's. */
export const ADAPTER_FOLDER = 'synod';

/** The import of the solution in the adapter's main_test.go. */
const SOLUTION_IMPORT = 'raft "6.5840/raft"';

const findSourceFolder = () => findPackageFile('src/lab-adapter') as string;

export const readAdapterFile = (name: string): string => readFileSync(join(findSourceFolder(), name), 'utf8');

/** Returns the text of each file of the adapter by its name, with the import that fits the solution. */
export function renderAdapter({ importPath }: Solution): Map<string, string> {
  return new Map(
    readdirSync(findSourceFolder())
      .filter((name) => name.endsWith('.go'))
      .map((name) => [
        name,
        readAdapterFile(name).replace(SOLUTION_IMPORT, () => `raft ${JSON.stringify(importPath)}`),
      ]),
  );
}

/** Returns whether a path is taken, even if only by a symbolic link that leads nowhere. */
function isTaken(path: string): boolean {
  try {
    lstatSync(path);
    return true;
  } catch {
    return false;
  }
}

function hasText(path: string, text: string): boolean {
  try {
    // Git may have converted the line endings of a committed adapter.
    return readFileSync(path, 'utf8').replaceAll('\r\n', '\n') === text;
  } catch {
    return false;
  }
}

/** Returns the paths of the adapter's files that exist in the solution's folder, but with another content. */
export function listChangedFiles(solution: Solution): string[] {
  return [...renderAdapter(solution)]
    .map(([name, text]) => ({ path: join(solution.folder, ADAPTER_FOLDER, name), text }))
    .filter(({ path, text }) => isTaken(path) && !hasText(path, text))
    .map(({ path }) => path);
}

export const isInstalled = ({ folder }: Solution): boolean => isTaken(join(folder, ADAPTER_FOLDER));

/**
 * Writes those files of the adapter that are missing in the solution's folder, and returns their number.
 *
 * @throws InputError, before it writes anything, if one of the files exists with another content
 */
export function installAdapter(solution: Solution): number {
  const folder = join(solution.folder, ADAPTER_FOLDER);
  const [changed] = listChangedFiles(solution);
  if (changed !== undefined)
    throw new InputError(
      `${changed} exists and differs from this version of the adapter, so nothing was written: move or delete ${folder}, and install again`,
    );
  makeFolder('lab install', folder);
  const missing = [...renderAdapter(solution)].filter(([name]) => !isTaken(join(folder, name)));
  for (const [name, text] of missing) {
    const path = join(folder, name);
    withWriteErrors(path, () => writeFileSync(path, text, { flag: 'wx' }));
  }
  return missing.length;
}
