import { closeSync, linkSync, openSync, renameSync } from 'node:fs';
import { resolveLinkTarget } from './link-target.ts';

/**
 * Preserves a file that is about to be replaced, under the first free name of the form `FILE.1`, `FILE.2`, ...
 * The caller must replace the file by a rename, because both names may stand for the same data.
 *
 * @returns the path of the preserved file
 */
export function archiveFile(path: string): string {
  const target = resolveLinkTarget(path);
  for (let suffix = 1; ; suffix++) {
    try {
      keepAs(target, `${target}.${suffix}`);
      return `${target}.${suffix}`;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  }
}

/** Fails if the new name is taken, whereas a plain rename would overwrite the other file. */
function keepAs(path: string, newPath: string): void {
  try {
    linkSync(path, newPath);
  } catch {
    // Some file systems have no hard links. Any other cause makes one of these calls fail too.
    closeSync(openSync(newPath, 'wx'));
    renameSync(path, newPath);
  }
}
