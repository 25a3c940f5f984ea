import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { InputError } from '../../support/input-error.ts';

/**
 * Finds the built documentation site. The package root is two or three levels up, depending on whether this
 * code runs from the bundle in dist/ or from the sources.
 *
 * @param moduleUrl the URL of this module
 * @throws InputError if the site has not been built
 */
export function siteFolder(moduleUrl: string = import.meta.url): string {
  // A checkout has the output of `npm run docs`, and the package has a compressed copy.
  const found = ['../../', '../../../']
    .flatMap((packageRoot) => [`${packageRoot}docs/.vitepress/dist/`, `${packageRoot}dist/site/`])
    .map((folder) => fileURLToPath(new URL(folder, moduleUrl)))
    .find((folder) => existsSync(`${folder}explorer.html`) || existsSync(`${folder}explorer.html.gz`));
  if (found !== undefined) return found;
  throw new InputError(
    'the site is missing from docs/.vitepress/dist: build it with npm run docs in a checkout (a package made by npm pack includes the site, but an install from a git URL does not)',
  );
}
