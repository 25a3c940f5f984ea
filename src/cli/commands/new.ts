/**
 * `synod new`: gives the user a starting point for their own system, by copying examples/protocols/lock.ts
 * into their project. The example has a deliberate bug, so that the first check finds a counterexample.
 * It also has a broken variant, which shows after the fix that the property can still fail.
 */
import { existsSync, readFileSync } from 'node:fs';
import { extname, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { print } from '../../report/terminal.ts';
import { InputError } from '../../support/input-error.ts';
import { shellQuote } from '../../support/shell-quote.ts';
import { provideOwnPackage } from '../../workers/own-package.ts';
import { assertWritable, writeOutputFile } from '../files.ts';
import { findPackageFile } from '../package-file.ts';

/**
 * Patterns for the few kinds of TypeScript syntax in the example: type aliases, the type argument
 * `<Message>`, parameters of type string or boolean, and casts to string literal types. Removing the matches
 * leaves JavaScript.
 */
const TYPE_SYNTAX_PATTERNS = [
  /^type .*\n/gm,
  /<Message>/g,
  /: (string|boolean)(?=\))/g,
  / as '[^,\n]*'(?= \})/g,
];

/** Runs `synod new`: writes the example to `path`, and prints how to check it. Returns the exit status. */
export async function runNew(path: string): Promise<number> {
  const extension = extname(path).toLowerCase();
  if (!['.ts', '.mts', '.js', '.mjs'].includes(extension))
    throw new InputError(`${path}: expected the name of a module, such as lock.ts or lock.mjs`);
  if (existsSync(path)) throw new InputError(`${path} already exists: choose another file name`);
  assertWritable(path);

  const example = readExample();
  const source = extension.endsWith('ts')
    ? example
    : TYPE_SYNTAX_PATTERNS.reduce((text, pattern) => text.replace(pattern, ''), example);
  writeOutputFile(path, source);

  const needsType = await needsModuleType(path);
  // The note stands apart from the commands, because cmd.exe and zsh take `#` for a word.
  const note = `Instead of setting the type, you can rename the file to .m${extname(path).slice(1)}.`;
  print(
    `${path}: a lock server with two clients, and a bug. Find it:`,
    '',
    ...(needsType ? ['  npm pkg set type=module'] : []),
    `  npx synod check ${shellQuote(path)}`,
    ...(needsType ? ['', note] : []),
  );
  return 0;
}

/** `npm init` creates a CommonJS package, in which only .mts and .mjs files are ES modules. */
async function needsModuleType(path: string): Promise<boolean> {
  if (/\.m.s$/i.test(path)) return false;
  const url = pathToFileURL(resolve(path)).href;
  provideOwnPackage(url);
  return import(url).then(
    () => false,
    () => true,
  );
}

const readExample = () => readFileSync(findPackageFile('examples/protocols/lock.ts') ?? '', 'utf8');
