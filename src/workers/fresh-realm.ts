/**
 * Replays recorded calls in a *fresh realm*: a new instance of the user's module, which has its own module-level
 * variables. The checker uses the replay to detect system functions that depend on hidden state.
 */
import { fork } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { type CallRecording, type FreshRealm, findFirstMismatchIndex } from '../../model-check/internal.ts';
import { describeThrownValue } from '../input-error.ts';
import { importSelected, type Selection } from '../select-system.ts';
import { resolveWorkerScript } from './file.ts';
import { isSelfContained } from './self-contained.ts';

/** What realm-worker.ts is asked to do. `module` is the URL of the module that exports the system. */
export interface RealmRequest {
  readonly module: string;
  readonly selection: Selection;
  readonly recording: CallRecording;
}

/** The index of the first call whose response differs, if there is one, or the reason why no call was repeated. */
export type RealmResult = { readonly mismatch: number | undefined } | { readonly failure: string };

/** The folder and the environment in which each module was first loaded, keyed by its URL. */
const surroundings = new Map<string, { readonly cwd: string; readonly env: NodeJS.ProcessEnv }>();
let instanceCount = 0;

/** Call this function before a module is loaded, because the module may change its folder or environment. */
export function rememberSurroundings(module: string): void {
  if (!surroundings.has(module)) surroundings.set(module, { cwd: process.cwd(), env: { ...process.env } });
}

/**
 * Creates the function that replays calls. It resolves to the index of the first call whose response differs, or to
 * undefined if there is none.
 *
 * @param onFailure receives the reason if the module cannot be loaded again
 */
export const createFreshRealm =
  (module: string, selection: Selection, onFailure: (reason: string) => void): FreshRealm =>
  async (recording) => {
    const request = { module, selection, recording };
    // A loader may refuse the second import, which does not keep a new process from loading the module.
    const result =
      (await replayInThisProcess(request).catch(() => undefined)) ?? (await replayInNewProcess(request));
    if ('mismatch' in result) return result.mismatch;
    onFailure(result.failure);
    return undefined;
  };

/**
 * Replays the calls in a new instance of a module that keeps all its state in itself, and returns undefined for any
 * other module. This takes a tenth of the time of a new process, which must load the whole package again.
 */
async function replayInThisProcess({
  module,
  selection,
  recording,
}: RealmRequest): Promise<RealmResult | undefined> {
  if (!isSelfContained(await readFile(new URL(module), 'utf8'))) return undefined;
  const original = await import(module);
  const { moduleExports, system } = await importSelected(`${module}?instance=${++instanceCount}`, selection);
  // A loader for TypeScript may ignore the query, and return the same instance.
  const isShared = ([name, value]: [string, unknown]) =>
    typeof value === 'object' && value === original[name];
  if (Object.entries(moduleExports).some(isShared)) return undefined;
  return { mismatch: findFirstMismatchIndex(system, recording) };
}

/** A worker thread would start faster, but it lacks some loaders for TypeScript, and parts of `process`. */
function replayInNewProcess(request: RealmRequest): Promise<RealmResult> {
  return new Promise((resolve) => {
    const child = fork(resolveWorkerScript(import.meta.url, 'realm-worker'), process.argv.slice(2), {
      ...surroundings.get(request.module),
      serialization: 'advanced',
      // The first load has already shown what the module prints.
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    const finish = (result: RealmResult) => {
      resolve(result);
      child.kill('SIGKILL');
    };
    // The module may send messages of its own.
    child.on(
      'message',
      (message: { readonly realm?: RealmResult }) => message?.realm && finish(message.realm),
    );
    child.on('error', (error) => finish({ failure: describeThrownValue(error) }));
    child.once('close', (status, signal) =>
      finish({ failure: `its process ended with ${signal ?? `status ${status}`}` }),
    );
    try {
      child.send(request);
    } catch (error) {
      finish({ failure: describeThrownValue(error) });
    }
  });
}
