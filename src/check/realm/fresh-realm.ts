/** Starts the process that serves as the fresh realm of a user's module (see model-check/gateway/fresh-realm.ts). */
import { fork } from 'node:child_process';
import { type RealmOutcome, type Recordings, SystemError } from '../../../model-check/internal.ts';
import { describeThrownValue } from '../../support/input-error.ts';
import { resolveWorkerScript } from '../../workers/file.ts';
import type { Selection } from '../select-system.ts';
import type { PlayedActor } from './stand-ins.ts';
import { answerImportQuestions } from './vitest.ts';

/** Says which system of a module to test. */
export interface RealmTarget {
  /** The URL of the module. */
  readonly module: string;
  readonly selection: Selection;
  /** The name of the system, if the caller does not know which export it is. All exports with that name are tried. */
  readonly name?: string;
}

/** What realm-worker.ts is asked to do. */
export interface RealmRequest extends RealmTarget {
  readonly recordings: Recordings;
  readonly programs: readonly PlayedActor[];
}

export type RealmResult =
  | RealmOutcome
  /** A function has a mistake that no correct design makes. */
  | { readonly kind: 'refused'; readonly message: string }
  /** The described call has another response than in the search. */
  | { readonly kind: 'mismatch'; readonly call: string }
  | { readonly kind: 'failed'; readonly reason: string };

/** Is set in the realm's process, in which a module that starts a check itself must not start another realm. */
export const REALM_VARIABLE = 'SYNOD_FRESH_REALM';

/** The folder and the environment in which each module was first loaded, keyed by its URL. */
const surroundings = new Map<string, { readonly cwd: string; readonly env: NodeJS.ProcessEnv }>();

/** Call this function before a module is loaded, because the module may change its folder or environment. */
export function rememberSurroundings(module: string): void {
  if (!surroundings.has(module)) surroundings.set(module, { cwd: process.cwd(), env: { ...process.env } });
}

/**
 * @param label names the module in a warning
 * @throws SystemError if a function is not pure
 */
export async function repeatInNewProcess(request: RealmRequest, label: string): Promise<RealmOutcome> {
  const omit = (cause: string): RealmOutcome => ({
    kind: 'omitted',
    reason: `${label} could not be loaded a second time: ${cause}`,
  });
  const result = await runInNewProcess(request);
  if (result.kind === 'passed' || result.kind === 'omitted') return result;
  if (result.kind === 'failed') return omit(result.reason);
  if (result.kind === 'refused') throw new SystemError(result.message);

  // A test may have configured the module after loading it. Then the order of the calls makes no difference.
  if (request.name !== undefined) {
    const searches = request.recordings.searches.map((search) => ({
      ...search,
      calls: search.calls.toReversed(),
    }));
    const inFirstOrder = await runInNewProcess({ ...request, recordings: { searches } });
    if (inFirstOrder.kind === 'mismatch')
      return omit(`by itself, it gives another result for ${result.call}`);
  }
  throw new SystemError(
    `${result.call}: the result differs after the module is loaded again; the function must be pure and must not depend on earlier calls, or on a value that differs from load to load, such as the time`,
  );
}

/**
 * The flags of Node that say what to run instead of a file, or that wait for a debugger or for changes. With any of
 * them, the realm would not start or not end.
 */
const FLAG_OF_PARENT_ONLY =
  /^(-[eip]|-pe|--(eval|print|interactive|input-type|(inspect|watch|test)(-[\w-]+)?))(=|$)/;

/** Returns the flags that the realm needs, such as loaders. An argument that is no flag is the value of the last one. */
export function listInheritedFlags(execArgv: readonly string[]): string[] {
  let isInherited = true;
  return execArgv.filter((argument) => {
    if (argument.startsWith('-')) isInherited = !FLAG_OF_PARENT_ONLY.test(argument);
    return isInherited;
  });
}

/** A worker thread would start faster, but it lacks some loaders for TypeScript, and parts of `process`. */
function runInNewProcess(request: RealmRequest): Promise<RealmResult> {
  const { cwd = process.cwd(), env = process.env } = surroundings.get(request.module) ?? {};
  return new Promise((resolve) => {
    const child = fork(resolveWorkerScript(import.meta.url, 'realm-worker'), process.argv.slice(2), {
      cwd,
      env: { ...env, [REALM_VARIABLE]: '1' },
      execArgv: listInheritedFlags(process.execArgv),
      serialization: 'advanced',
      // The first load has already shown what the module prints.
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    const finish = (result: RealmResult) => {
      resolve(result);
      child.kill('SIGKILL');
    };
    const fail = (reason: string) => finish({ kind: 'failed', reason });
    // The module may send messages of its own.
    child.on(
      'message',
      (message: { readonly realm?: RealmResult }) => message?.realm && finish(message.realm),
    );
    answerImportQuestions(child);
    child.on('error', (error) => fail(describeThrownValue(error)));
    child.once('close', (status, signal) => fail(`its process ended with ${signal ?? `status ${status}`}`));
    try {
      child.send(request);
    } catch (error) {
      fail(describeThrownValue(error));
    }
  });
}
