/**
 * Replays recorded calls in a *fresh realm*: a new instance of the user's module, which has its own module-level
 * variables. The checker uses the replay to detect system functions that depend on hidden state.
 */
import { readFile } from 'node:fs/promises';
import { Worker } from 'node:worker_threads';
import {
  type CallRecording,
  type FreshRealm,
  findFirstMismatchIndex,
  type System,
} from '../../model-check/internal.ts';
import { type Selection, selectSystem } from '../select-system.ts';
import { resolveWorkerScript } from './file.ts';

const IMPORT_OF_SYNOD = /^import\s*\{[\w\s,]*\}\s*from\s*(['"])synod(\/[a-z-]+)?\1/gm;
/** The ways in which a module can reach state outside itself, or have an effect when it is loaded. */
const OUTSIDE_ACCESSES = [
  /\b(import|require)\b|\bfrom\s*['"]/,
  /\b(global|globalThis|eval|Function|Reflect|constructor|prototype|__proto__)\b/,
  /\b(console|setInterval|setTimeout|fetch|process(?!\.env\b))\b/,
  // An assignment to a field of a built-in object, as in `Math.cache ??= new Map()`.
  /\b([A-Z]\w*|env)(\.\w+|\[[^\]]*\])\s*(\?\?|\|\|)?=[^=>]/,
];

let instanceCount = 0;

/**
 * Creates the function that replays calls. It resolves to the index of the first call whose response differs, or to
 * undefined if all responses match or the module cannot be loaded again.
 *
 * @param module the URL of the module that exports the system
 */
export const createFreshRealm =
  (module: string, selection: Selection): FreshRealm =>
  async (recording) => {
    try {
      const system = await loadInThisThread(module, selection);
      if (system) return findFirstMismatchIndex(system, recording);
    } catch {
      // A loader may refuse the second import, which does not keep a worker from loading the module.
    }
    return await replayInWorker(module, selection, recording);
  };

/**
 * Loads a new instance of a module that keeps all its state in itself, and returns undefined for any other module.
 * This takes a tenth of the time of a worker thread, which must load the whole package again.
 */
async function loadInThisThread(module: string, selection: Selection): Promise<System | undefined> {
  const source = await readFile(new URL(module), 'utf8');
  const rest = source.replaceAll(IMPORT_OF_SYNOD, '');
  // Without an import, the module may be CommonJS, which Node would not load a second time.
  if (rest === source || OUTSIDE_ACCESSES.some((access) => access.test(rest))) return undefined;
  const [original, fresh] = [await import(module), await import(`${module}?instance=${++instanceCount}`)];
  // A loader for TypeScript may ignore the query.
  if (Object.keys(fresh).some((name) => typeof fresh[name] === 'object' && fresh[name] === original[name]))
    return undefined;
  return selectSystem(fresh, selection).system as System;
}

function replayInWorker(
  module: string,
  selection: Selection,
  recording: CallRecording,
): Promise<number | undefined> {
  return new Promise((resolve) => {
    const thread = new Worker(resolveWorkerScript(import.meta.url, 'realm-worker'), {
      workerData: { module, selection, recording },
      argv: process.argv.slice(2),
      // Do not forward the thread's output: the main thread has already shown what the module prints.
      stdout: true,
      stderr: true,
    });
    const finish = (mismatchIndex: number | undefined) => {
      resolve(mismatchIndex);
      void thread.terminate();
    };
    thread.once('message', finish);
    thread.once('error', () => finish(undefined));
    thread.once('exit', () => finish(undefined));
  });
}
