/** The checker's only way to the store, which is the optional package synod-store. */
import { createRequire } from 'node:module';
import { InputError } from './support/input-error.ts';
import { readSynodVersion } from './version.ts';

const require = createRequire(import.meta.url);

/**
 * Loads an entry point of the store. It uses `require`, because an import would need a top-level await in
 * `synod/node`, which CommonJS programs could then not load.
 *
 * @throws InputError if the store is not installed
 */
export function loadStore<Exports>(
  entry: 'synod-store' | 'synod-store/cli' | 'synod-store/machine',
): Exports {
  try {
    require.resolve('synod-store/package.json');
  } catch {
    throw new InputError(
      `the store is a separate package: install it next to Synod with npm install /path/to/synod-store-${readSynodVersion()}.tgz`,
    );
  }
  return require(entry);
}
