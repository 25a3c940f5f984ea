import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, extname, relative, resolve, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { InputError } from '../../input-error.ts';
import { shellQuote } from '../../shell-quote.ts';
import { refuseUnwritable, writeWhole } from '../files.ts';
import { print } from '../report/terminal.ts';

/** The few type annotations of the example, which are removed for JavaScript. */
const TYPES = [/^type .*\n/gm, /<Message>/g, /: string(?=\))/g, / as '[^,\n]*'(?= \})/g];

/** `synod new`: writes a small system, which runs and fails. Returns the exit status. */
export async function runNew(path: string): Promise<number> {
  const ending = extname(path).toLowerCase();
  if (!['.ts', '.mts', '.js', '.mjs'].includes(ending))
    throw new InputError(`${path}: expected the name of a module, such as lock.ts or lock.mjs`);
  if (existsSync(path)) throw new InputError(`${path}: exists: expected a new file`);
  refuseUnwritable(path);
  const example = exampleText().replace(/(?<=from ')[^']*model-check[^']*/, importFor(path));
  const text = ending.endsWith('ts') ? example : TYPES.reduce((js, type) => js.replace(type, ''), example);
  writeWhole(path, text);
  print(
    `${path}: a lock server with two clients, and a bug. Find it:`,
    '',
    ...(await commandsFor(path)).map((command) => `  ${command}`),
  );
  return 0;
}

/** The commands that check the file in this project, with this version of Node. */
async function commandsFor(path: string): Promise<string[]> {
  const check = `npx synod check ${shellQuote(path)}`;
  try {
    await import(pathToFileURL(resolve(path)).href);
    return [check];
  } catch (error) {
    // `npm init` makes a CommonJS package.
    const asModule = /\.m.s$/i.test(path)
      ? []
      : [`npm pkg set type=module    # or rename the file to .m${extname(path).slice(1)}`];
    if ((error as NodeJS.ErrnoException).code !== 'ERR_UNKNOWN_FILE_EXTENSION') return [...asModule, check];
    return [
      ...asModule,
      `npm install --save-dev tsx    # Node ${process.versions.node} needs it for TypeScript`,
      `NODE_OPTIONS=--import=tsx ${check}`,
    ];
  }
}

/** How the file can import the checker: by name where the package is installed, else by path. */
function importFor(path: string): string {
  try {
    createRequire(resolve(path)).resolve('synod');
    return 'synod';
  } catch {
    const own = here('model-check/index.ts') ?? here('model-check/index.js') ?? '';
    const way = relative(dirname(resolve(path)), own)
      .split(sep)
      .join('/');
    return way.startsWith('.') ? way : `./${way}`;
  }
}

/** The example, which lies above the sources and above dist/ alike. */
const exampleText = () => readFileSync(here('examples/protocols/lock.ts') ?? '', 'utf8');

/** A file of this package, seen from the sources or from dist/. */
function here(name: string): string | undefined {
  const places = ['../../../', '../../', '../'].map((above) =>
    fileURLToPath(new URL(`${above}${name}`, import.meta.url)),
  );
  return places.find(existsSync);
}
