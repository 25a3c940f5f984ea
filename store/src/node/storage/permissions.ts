/**
 * File permissions: restricts a node's data to its owner, and tests whether everyone can read a file, so that
 * callers can warn about a readable private key.
 */
import { chmodSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** The bits of a file mode that grant access to the group and to other users. */
const GROUP_AND_OTHER_BITS = 0o077;
const WORLD_READABLE_BIT = 0o004;

/**
 * Makes the named files in a folder accessible only to their owner, and the folder too if it contains nothing
 * else. A file whose mode this process may not change is left as it is.
 */
export function makePrivate(folder: string, names: readonly string[]): void {
  const entries = readdirSync(folder);
  const nodePaths = entries.filter((name) => names.includes(name)).map((name) => join(folder, name));
  for (const path of nodePaths.length === entries.length ? [...nodePaths, folder] : nodePaths) {
    const { mode } = statSync(path);
    try {
      if ((mode & GROUP_AND_OTHER_BITS) !== 0) chmodSync(path, mode & ~GROUP_AND_OTHER_BITS);
    } catch {
      // The file belongs to another user, which is common on container volumes.
    }
  }
}

/** Returns whether all users of this machine may read a file. Always false on Windows. */
export function isWorldReadable(path: string): boolean {
  const { mode = 0 } = statSync(path, { throwIfNoEntry: false }) ?? {};
  return process.platform !== 'win32' && (mode & WORLD_READABLE_BIT) !== 0;
}
