/**
 * Loads and validates a user's own system from a JavaScript or TypeScript module (`synod check ./lock.ts`).
 */
import { spawnSync } from 'node:child_process';
import { existsSync, realpathSync, statSync } from 'node:fs';
import { isAbsolute, relative, resolve, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { z } from 'zod';
import {
  type Design,
  findOrigin,
  type SystemError,
  SystemSchema,
  toPlainSystem,
} from '../../model-check/internal.ts';
import { rememberSurroundings } from '../check/realm/fresh-realm.ts';
import type { Source } from '../check/realm/source.ts';
import {
  findExport,
  isDesign,
  type Parameters,
  type Selection,
  selectSystem,
} from '../check/select-system.ts';
import { filterProgramActors } from '../conformance/index.ts';
import { printToStderr } from '../report/terminal.ts';
import {
  describeThrownValue,
  InputError,
  LimitError,
  previewValue,
  zodToInputError,
} from '../support/input-error.ts';
import type { AnySystem } from '../systems/registry.ts';
import { provideOwnPackage } from '../workers/own-package.ts';
import { placeInFile } from './files.ts';
import { parseParameters } from './parameters.ts';
import { noteUserModule } from './user-code.ts';

/** Returns whether a system argument is the path of a module, rather than the name of a built-in system. */
export function isModulePath(name: string): boolean {
  return /[\\/]/.test(name) || /\.[cm]?[jt]s$/.test(name);
}

const { actors, properties } = SystemSchema.shape;

/**
 * The schema of a system in a module. It requires at least one property and one actor, and distinct actor
 * names. The library's schema is more lenient: for example, its caller may only want to count states, and
 * then needs no properties.
 */
const ModuleSystemSchema = SystemSchema.extend({
  actors: actors.min(1, { error: 'expected at least one actor' }).check(({ value, issues }) => {
    value.forEach(({ name }, index) => {
      if (value.findIndex((actor) => actor.name === name) === index) return;
      issues.push({
        code: 'custom',
        path: [index, 'name'],
        input: name,
        message: 'expected a name that no other actor has',
      });
    });
  }),
  properties: properties.min(1, { error: 'expected at least one property' }),
});

/** The parameters of a design, as a report, a checkpoint or a file of options records them. */
export const RecordedParameters = z.record(z.string(), z.json()).optional();

/**
 * Loads the system that a module exports by default, or else under the name `system`, or the selected variant or
 * export. For a design, also returns the values of all its parameters.
 *
 * @param assignments the values of `--param`, and the name under which the user gave that option
 * @throws InputError if the module cannot be loaded or does not export a valid system
 */
export async function loadModule(
  path: string,
  { mutant, parameters: recorded }: Selection,
  assignments?: { readonly texts: readonly string[]; readonly place: string },
): Promise<{
  readonly system: AnySystem;
  readonly parameters: Parameters | undefined;
  readonly source: Source;
}> {
  // The module may change the current folder.
  const module = pathToFileURL(resolve(path)).href;
  const moduleExports = await importModule(path);
  const { exported } = findExport(moduleExports, mutant);
  if (exported === undefined || exported === null) {
    const exportNames = Object.keys(moduleExports).join(', ') || 'nothing';
    const { exported: main } = findExport(moduleExports, null);
    const variantNames = isDesign(main) ? Object.keys(main.variants).join(', ') : '';
    throw new InputError(
      `${path}: it exports ${exportNames}: expected a System (see synod/model-check) as ${mutant === null ? 'its default export' : `an export named ${mutant}`}${variantNames && `, or one of the variants ${variantNames}`}`,
    );
  }

  let overrides = recorded;
  if (assignments || recorded) {
    const design = expectDesign(exported, path, assignments?.place ?? 'parameters');
    if (assignments)
      overrides = {
        ...recorded,
        ...parseParameters(assignments.texts, design.parameters, assignments.place),
      };
  }
  const selection = { mutant, parameters: overrides };
  const { system, parameters } = await withModuleErrors(path, () => selectSystem(moduleExports, selection));
  const { hasStatefulBuild } = findOrigin(Object(system)) ?? {};
  const source: Source = { kind: 'module', target: { module, selection }, label: path, hasStatefulBuild };
  return { system: validateSystem(system, path), parameters, source };
}

/**
 * Loads the design that a module exports by default.
 *
 * @param option names the option that needs a design, for the error message
 */
export async function loadDesign(path: string, option: string): Promise<Design> {
  return expectDesign(findExport(await importModule(path), null).exported, path, option);
}

function expectDesign(exported: unknown, path: string, option: string): Design {
  if (isDesign(exported)) return exported;
  throw new InputError(
    `${option} cannot be used with ${path}: expected a module that exports design({ parameters, system, variants })`,
  );
}

function validateSystem(system: unknown, path: string): AnySystem {
  const { invalidBecause } = system as AnySystem;
  if (invalidBecause) throw new InputError(`${path}: ${invalidBecause.message}`);
  const parsed = ModuleSystemSchema.safeParse(system);
  if (!parsed.success) {
    // A system that `protocol` has built has the right shape, and its author never sees the type.
    const hint = (system as AnySystem).reviewExploration ? '' : '; expected a System (see synod/model-check)';
    throw new InputError(`${zodToInputError(parsed.error, system, placeInFile(path)).message}${hint}`);
  }

  const plain = toPlainSystem(system as AnySystem);
  const hasPrograms = filterProgramActors(plain.actors).length > 0;
  if (plain.crashes?.budget && !hasPrograms && !plain.actors.some(({ restart }) => restart))
    throw new InputError(
      `${path}: crashes.budget: ${plain.crashes.budget}: expected at least one actor with a restart function, because only such actors can crash`,
    );
  return plain;
}

/**
 * Loads the module that a saved report names. Loading runs the module's code, and the report may come from
 * anybody. The module must therefore be a file below the current folder after resolving links, and its path
 * is printed first.
 *
 * @param place says where the report names the module, for messages
 */
export async function loadModuleFromReport(
  path: string,
  place: string,
  selection: Selection,
): ReturnType<typeof loadModule> {
  // Let `loadModule` report the missing file.
  if (!existsSync(path)) return await loadModule(path, selection);
  const relativePath = relative(realpathSync('.'), realpathSync(path));
  const isBelowCurrentFolder = !isAbsolute(relativePath) && relativePath.split(sep)[0] !== '..';
  if (!isBelowCurrentFolder || !statSync(path).isFile())
    throw new InputError(
      `${place}: ${previewValue(path)}: expected a file below the current folder, because loading a module named by a report runs its code`,
    );
  printToStderr(`${place}: running ${relativePath}`);
  return await loadModule(path, selection);
}

/** A user's module may load its own copy of the package, whose SystemError is another class. */
const isSystemError = (error: unknown): error is SystemError =>
  error instanceof Error && error.name === 'SystemError';

/** Names a module, and the line in it at which an error or its cause arose if a stack trace shows the line. */
function locateError(path: string, error: unknown): string {
  const cause = isSystemError(error) ? (error.cause ?? error) : error;
  const line = findLineInStack(resolve(path), cause);
  return line === undefined ? path : `${path}: line ${line}`;
}

/** What V8, `require` and tsx say if they treat a design as CommonJS that is written as an ES module. */
const LOADED_AS_COMMONJS =
  /outside a module|^Unexpected token 'export'|^Cannot find module 'synod|"cjs" output format/;

async function importModule(path: string): Promise<Record<string, unknown>> {
  const file = resolve(path);
  if (!existsSync(file))
    throw new InputError(`${path}: no such file: expected a module that exports a system`);
  const url = pathToFileURL(file).href;
  noteUserModule(path);
  rememberSurroundings(url);
  provideOwnPackage(url);
  try {
    return (await import(url)) as Record<string, unknown>;
  } catch (error) {
    if (isSystemError(error)) throw new InputError(`${locateError(path, error)}: ${error.message}`);
    if (LOADED_AS_COMMONJS.test(describeThrownValue(error)))
      throw new InputError(
        `${path}: Node loads this file, or one that it imports, as CommonJS: expected an ES module; use the extension ${file.endsWith('ts') ? '.mts' : '.mjs'}, or run npm pkg set type=module`,
      );
    const line = error instanceof SyntaxError ? findLineOfSyntaxError(file, error) : undefined;
    const place = line === undefined ? path : `${path}: line ${line}`;
    const expected =
      (error as NodeJS.ErrnoException | null)?.code === 'ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX'
        ? 'types that Node can remove, or NODE_OPTIONS=--import=tsx with the package tsx'
        : 'a module that exports a system';
    throw new InputError(`${place}: cannot be loaded: ${describeThrownValue(error)}: expected ${expected}`);
  }
}

/**
 * The stack of an error in TypeScript begins with its position. An error in JavaScript has no position, but
 * `node --check` prints one, without running the file.
 */
function findLineOfSyntaxError(file: string, error: SyntaxError): string | undefined {
  const text = /\.m?js$/.test(file)
    ? spawnSync(process.execPath, ['--check', file], { encoding: 'utf8' }).stderr
    : error.stack;
  const [, place = '', line] = /^(.+):(\d+)$/m.exec(text ?? '') ?? [];
  // The error may be in a file that the module imports.
  return [realpathSync(file), pathToFileURL(realpathSync(file)).href].includes(place) ? line : undefined;
}

/**
 * Runs a task that calls the functions of a system. If the system is a user's module, an exception from that
 * module becomes an InputError, with the line number if the stack trace has one.
 *
 * @param name the name of a built-in system, or the path of a module
 */
export async function withModuleErrors<T>(name: string, task: () => Promise<T> | T): Promise<T> {
  try {
    return await task();
  } catch (error) {
    if (!isModulePath(name) || error instanceof LimitError) throw error;
    const place = locateError(name, error);
    if (isSystemError(error)) throw new InputError(`${place}: ${error.message}`);
    // An Error whose stack does not pass through the module is not the module's fault.
    if (error instanceof InputError || (error instanceof Error && place === name)) throw error;
    throw new InputError(`${place}: ${describeThrownValue(error)}: expected functions that do not throw`);
  }
}

/** Returns the line number of the innermost stack frame of an error that lies in a file, if there is one. */
function findLineInStack(file: string, error: unknown): string | undefined {
  const frames = error instanceof Error ? (error.stack ?? '').split('\n') : [];
  // Node resolves symbolic links when it loads a module.
  const realFile = existsSync(file) ? realpathSync(file) : file;
  const frame = frames.find((text) => text.includes(realFile) || text.includes(pathToFileURL(realFile).href));
  return frame?.match(/:(\d+):\d+\)?$/)?.[1];
}
