import { lstatSync, readlinkSync, realpathSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

/** Returns the absolute path that a path refers to, following symbolic links. The target need not exist. */
export function resolveLinkTarget(path: string): string {
  try {
    return realpathSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
  const isLink = lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink();
  return isLink ? resolveLinkTarget(resolve(realpathSync(dirname(path)), readlinkSync(path))) : resolve(path);
}
