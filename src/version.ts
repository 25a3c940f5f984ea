import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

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

/**
 * Hashes the running code, so that the verdict in a lock file is not trusted after Synod's code has changed.
 */
export function computeCodeDigest(): string {
  const moduleFolder = dirname(fileURLToPath(import.meta.url));
  // The sources and their compiled output span three folders. The bundled command line is in one folder.
  const folders =
    basename(moduleFolder) === 'src'
      ? ['model-check', 'spec', 'src'].map((name) => join(moduleFolder, '..', name))
      : [moduleFolder];
  const hash = createHash('sha256');
  for (const folder of folders)
    for (const name of readdirSync(folder, { recursive: true }).map(String).sort())
      if (/\.(ts|js|wasm)$/.test(name)) hash.update(`${name}\n`).update(readFileSync(join(folder, name)));
  return hash.digest('hex').slice(0, 16);
}
