// node --import ./register.mjs main.ts
// npx ts-node main.ts, for which tsconfig.json names this file
//
// Lets Node run the TypeScript sources without a build, in the main thread and in every worker thread.
// ts-node translates a TypeScript file, without type checking. Its own ESM loader is not used: it replaces Node's resolver, which
// is slow and warns of a deprecation on newer versions. For the hundreds of files of the package itself, ts-node would take twenty
// seconds, so rolldown translates them, as it does in the build. What has been translated once is kept in node_modules/.cache, so
// that the next start loads neither translator.

import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createRequire, registerHooks, syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { stripVTControlCharacters } from 'node:util';
import threads, { threadId } from 'node:worker_threads';

const require = createRequire(import.meta.url);
const root = fileURLToPath(new URL('.', import.meta.url));
const cache = fileURLToPath(new URL('node_modules/.cache/synod-ts/', import.meta.url));
const packageFolders = ['spec/', 'model-check/', 'src/', 'store/src/'].map((folder) => join(root, folder));

let settings;
let compiler;

function settingsKey() {
  settings ??= [
    './register.mjs',
    './tsconfig.json',
    'ts-node/package.json',
    'typescript/package.json',
    'rolldown/package.json',
  ]
    .map((file) => readFileSync(require.resolve(file), 'utf8'))
    .join('\0');
  return settings;
}

function compileWithRolldown(source, path) {
  const { transformSync } = require('rolldown/utils');
  const options = { tsconfig: false, typescript: { onlyRemoveTypeImports: true }, sourcemap: true };
  const { code, map, errors } = transformSync(path, source, options);
  if (errors.length > 0) throw new SyntaxError(stripVTControlCharacters(errors[0].message));
  // Node parses the map of every file at each start, so the map has only what a stack trace needs.
  const positions = { version: 3, sources: [pathToFileURL(path).href], names: [], mappings: map.mappings };
  const encoded = Buffer.from(JSON.stringify(positions)).toString('base64');
  // To format a stack trace, ts-node searches this file's text for such a comment, so the text must not spell one out.
  const directive = 'sourceMappingURL';
  return `${code}\n//# ${directive}=data:application/json;base64,${encoded}`;
}

function compileWithTsNode(source, path) {
  compiler ??= require('ts-node').create({ cwd: root, transpileOnly: true });
  try {
    return compiler.compile(source, path);
  } catch (error) {
    // Node would print ts-node's own error with the compiler's internal fields.
    throw new SyntaxError(error.message);
  }
}

function compile(source, path) {
  const usesRolldown = packageFolders.some((folder) => path.startsWith(folder));
  return usesRolldown ? compileWithRolldown(source, path) : compileWithTsNode(source, path);
}

function translate(path) {
  const source = readFileSync(path, 'utf8');
  const key = createHash('sha256')
    .update(settingsKey())
    .update('\0')
    .update(path)
    .update('\0')
    .update(source);
  const cached = `${cache}${key.digest('hex')}.mjs`;
  try {
    return readFileSync(cached, 'utf8');
  } catch {
    // Not translated yet.
  }
  const output = compile(source, path);
  try {
    // Renamed into place, so that no other process or thread reads half a file.
    const partial = `${cached}.${process.pid}.${threadId}`;
    mkdirSync(cache, { recursive: true });
    writeFileSync(partial, output);
    renameSync(partial, cached);
  } catch {
    // A read-only checkout merely starts slower.
  }
  return output;
}

/** The entry points of the package. The examples import them by name, which must work without a build. */
const sources = new Map([
  ['synod', './src/index.ts'],
  ['synod/node', './store/src/node/index.ts'],
  ['synod-store', './store/src/node/index.ts'],
  ['synod-store/cli', './store/src/cli/main.ts'],
  ['synod-store/machine', './store/src/key-value/machine/machine.ts'],
  ['synod/spec', './spec/index.ts'],
  ['synod/model-check', './model-check/index.ts'],
]);

function resolve(specifier, context, nextResolve) {
  const source = sources.get(specifier);
  if (source === undefined) return nextResolve(specifier, context);
  return { url: new URL(source, import.meta.url).href, format: 'module', shortCircuit: true };
}

function load(url, context, nextLoad) {
  if (!/^file:[^?#]*\.ts(?:[?#]|$)/.test(url)) return nextLoad(url, context);
  return { format: 'module', shortCircuit: true, source: translate(fileURLToPath(url)) };
}

process.setSourceMapsEnabled(true);
registerHooks({ resolve, load });

const isStartedByTsNode = Symbol.for('ts-node.register.instance') in process;
if (isStartedByTsNode) {
  // ts-node's formatter of stack traces does not find this loader's source maps, and would name wrong lines.
  Error.prepareStackTrace = undefined;
  // A worker thread inherits --import, but not the files that ts-node has loaded.
  threads.Worker = class extends threads.Worker {
    constructor(file, options) {
      super(file, { execArgv: ['--import', import.meta.url], ...options });
    }
  };
  syncBuiltinESMExports();
}
