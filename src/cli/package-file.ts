import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/**
 * Returns the absolute path of a file or folder of the Synod package. Several ancestor folders are tried,
 * because this code runs at different depths in the sources and in dist/.
 */
export function findPackageFile(name: string): string | undefined {
  const candidates = ['../../', '../', '../../../'].map((ancestor) =>
    fileURLToPath(new URL(`${ancestor}${name}`, import.meta.url)),
  );
  return candidates.find(existsSync);
}
