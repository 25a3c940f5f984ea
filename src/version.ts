import { readFileSync } from 'node:fs';

/**
 * Reads Synod's version from package.json, which is one level above src/ and two levels above dist/src/.
 * Returns `unknown` if the file is in neither place.
 */
export function readSynodVersion(): string {
  for (const path of ['../package.json', '../../package.json']) {
    try {
      const { name, version: packageVersion } = JSON.parse(
        readFileSync(new URL(path, import.meta.url), 'utf8'),
      );
      // The bundle of the store has a copy of this module.
      if (name === 'synod' || name === 'synod-store') return packageVersion;
    } catch {
      // There is no readable package.json at this level. Try the next level.
    }
  }
  return 'unknown';
}
