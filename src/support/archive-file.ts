import { linkSync, lstatSync, renameSync } from 'node:fs';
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
    const archivePath = `${target}.${suffix}`;
    try {
      // A hard link fails if the name is taken, whereas a rename would overwrite the other file.
      linkSync(target, archivePath);
      return archivePath;
    } catch {
      if (lstatSync(archivePath, { throwIfNoEntry: false })) continue;
      // The name is free, so this file system probably does not support hard links.
      renameSync(target, archivePath);
      return archivePath;
    }
  }
}
