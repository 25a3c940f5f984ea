// node --import ./register.mjs main.ts
// npx ts-node main.ts, for which tsconfig.json names this file
//
// Resolves the name `synod` to the sources, which Node runs without a build.

import { enableCompileCache, registerHooks, syncBuiltinESMExports } from 'node:module';
import threads from 'node:worker_threads';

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
  return { url: new URL(source, import.meta.url).href, shortCircuit: true };
}

// The cache also keeps the sources without their types.
enableCompileCache();
registerHooks({ resolve });

const isStartedByTsNode = Symbol.for('ts-node.register.instance') in process;
if (isStartedByTsNode) {
  // ts-node's formatter of stack traces would name wrong lines.
  Error.prepareStackTrace = undefined;
  // A worker thread inherits --import, but not the files that ts-node has loaded.
  threads.Worker = class extends threads.Worker {
    constructor(file, options) {
      super(file, { execArgv: ['--import', import.meta.url], ...options });
    }
  };
  syncBuiltinESMExports();
}
