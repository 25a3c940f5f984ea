import { existsSync, realpathSync, statSync } from 'node:fs';
import { isAbsolute, relative, resolve, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { plainSystem, SystemError, SystemForm, withFreshRealm } from '../../model-check/internal.ts';
import { programsAmong } from '../conformance/programs/program.ts';
import { InputError, inputError, preview, thrown } from '../input-error.ts';
import type { AnySystem } from '../systems/registry.ts';
import { freshRealm } from '../workers/fresh-realm.ts';
import { placeIn } from './files.ts';
import { note } from './report/terminal.ts';

/** Whether a system is named by the path of a module. */
export function isModulePath(name: string): boolean {
  return /[\\/]/.test(name) || /\.[cm]?[jt]s$/.test(name);
}

/** Stricter than for a call of the checker, which may only count states. */
const { actors, properties } = SystemForm.shape;
const LooksLikeSystem = SystemForm.extend({
  actors: actors.min(1, { error: 'expected at least one actor' }).check(({ value, issues }) => {
    value.forEach(({ name }, at) => {
      if (value.findIndex((other) => other.name === name) === at) return;
      issues.push({
        code: 'custom',
        path: [at, 'name'],
        input: name,
        message: 'expected a name that no other actor has',
      });
    });
  }),
  properties: properties.min(1, { error: 'expected at least one property' }),
});

/** Loads a user's own system: the default export of a module, or its export `system`; or the export with the name of a mutant. */
export async function loadModule(path: string, mutant: string | null = null): Promise<AnySystem> {
  const file = resolve(path);
  if (!existsSync(file))
    throw new InputError(`${path}: no such file: expected a module that exports a system`);
  const exported = await importModule(path, file);
  const system = mutant === null ? (exported['default'] ?? exported['system']) : exported[mutant];
  if (system === undefined || system === null) {
    const exports = Object.keys(exported).join(', ') || 'nothing';
    throw new InputError(
      `${path}: it exports ${exports}: expected a System (see synod/model-check) as ${mutant === null ? 'its default export' : `an export ${mutant}`}`,
    );
  }
  const parsed = LooksLikeSystem.safeParse(system);
  if (!parsed.success) {
    throw new InputError(
      `${inputError(parsed.error, system, placeIn(path)).message}; expected a System (see synod/model-check)`,
    );
  }
  const plain = plainSystem(system as AnySystem);
  // Calls of external programs are repeated in separate processes.
  const hasPrograms = programsAmong(plain.actors).length > 0;
  if (plain.crashes?.budget && !hasPrograms && !plain.actors.some(({ restart }) => restart))
    throw new InputError(
      `${path}: crashes.budget: ${plain.crashes.budget}: expected an actor with a restart, without which none can crash`,
    );
  return hasPrograms ? plain : withFreshRealm(plain, freshRealm(pathToFileURL(file).href, mutant));
}

/**
 * Loads the module that a report names, which may come from anybody: only a file below the current folder, links resolved. Says which.
 *
 * @param place where the report names it
 */
export async function loadNamedModule(
  path: string,
  place: string,
  mutant: string | null,
): Promise<AnySystem> {
  if (!existsSync(path)) return await loadModule(path);
  const way = relative(realpathSync('.'), realpathSync(path));
  const isBelow = !isAbsolute(way) && way.split(sep)[0] !== '..';
  if (!isBelow || !statSync(path).isFile())
    throw new InputError(
      `${place}: ${preview(path)}: expected a file below the current folder: the module is run, and whoever wrote the report chose it`,
    );
  note(`${place}: runs ${way}`);
  return await loadModule(path, mutant);
}

async function importModule(path: string, file: string): Promise<Record<string, unknown>> {
  try {
    return (await import(pathToFileURL(file).href)) as Record<string, unknown>;
  } catch (error) {
    if ((error as NodeJS.ErrnoException | null)?.code === 'ERR_UNKNOWN_FILE_EXTENSION') {
      throw new InputError(
        `${path}: Node ${process.versions.node} does not load TypeScript: expected a .js or .mjs module, or Node 22.18 or newer`,
      );
    }
    throw new InputError(
      `${path}: cannot be loaded: ${thrown(error)}: expected a module that exports a system`,
    );
  }
}

/** Runs code that calls the functions of a system. An exception in a user's module is reported as bad input. */
export async function withModuleErrors<T>(name: string, run: () => Promise<T> | T): Promise<T> {
  try {
    return await run();
  } catch (error) {
    if (!isModulePath(name)) throw error;
    const cause = error instanceof SystemError ? error.cause : error;
    const line = lineIn(resolve(name), cause);
    const place = line === undefined ? name : `${name}: line ${line}`;
    if (error instanceof SystemError) throw new InputError(`${place}: ${error.message}`);
    if (error instanceof InputError || (error instanceof Error && line === undefined)) throw error;
    throw new InputError(`${place}: ${thrown(error)}: expected functions that do not throw`);
  }
}

/** The line of a file in which an error was thrown, or through which it came. */
function lineIn(file: string, error: unknown): string | undefined {
  const frames = error instanceof Error ? (error.stack ?? '').split('\n') : [];
  const frame = frames.find((each) => each.includes(file) || each.includes(pathToFileURL(file).href));
  return frame?.match(/:(\d+):\d+\)?$/)?.[1];
}
