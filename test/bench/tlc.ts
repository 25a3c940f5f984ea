/** Measures TLC and everystate on TLA+ modules that describe the same states as one of Synod's systems. */
import { copyFileSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildTlcArguments, CROSS_CHECKS_FOLDER } from '../../scripts/cross-check-runs.ts';
import { timed } from './native.ts';
import type { Cost } from './results.ts';

export interface TlcModel {
  /** The folder with the module and the modules that it extends. */
  readonly sources: URL;
  readonly module: string;
  /** The text of TLC's configuration file. */
  readonly configuration: string;
  /** The number of states that TLC must count, if its symmetries are not those of Synod's search. */
  readonly states?: number;
}

/** Returns the model of an example design, whose module is in this folder. */
export function createDesignModel(module: string, constants: string): TlcModel {
  const configuration = `CONSTANTS ${constants}\nINIT Init\nNEXT Next\nINVARIANT Invariant\n`;
  return { sources: new URL('./', import.meta.url), module, configuration };
}

/** Returns a model of the cross-checks, with agreement as its only invariant. */
export function readPaxosModel(name: string): TlcModel {
  const text = readFileSync(new URL(`${name}.cfg`, CROSS_CHECKS_FOLDER), 'utf8');
  const configuration = text.replace(/^INVARIANTS .*/m, 'INVARIANT Agreement');
  return { sources: CROSS_CHECKS_FOLDER, module: 'MCRolePaxos', configuration };
}

/** Returns SimplifiedFastPaxos as it is published, if the variable TLA_EXAMPLES names a clone of tlaplus/Examples. */
export function readFastPaxosModel(): TlcModel | undefined {
  const clone = process.env['TLA_EXAMPLES'];
  if (!clone) return undefined;
  const sources = pathToFileURL(join(clone, 'specifications/SimplifiedFastPaxos/'));
  const configuration = readFileSync(new URL('FastPaxos.cfg', sources), 'utf8');
  return { sources, module: 'FastPaxos', configuration, states: 25_617 };
}

/** The command of a checker, without the arguments that both checkers share. */
export type Checker = (path: string) => readonly [string, ...string[]];

export const createTlc =
  (classPath: string): Checker =>
  (path) => ['java', ...buildTlcArguments(classPath, `${path}-states`)];

export const createEverystate =
  (program: string): Checker =>
  () => [program, '-workers', '1'];

/**
 * Runs a checker with one worker, and checks neither deadlock freedom nor liveness.
 *
 * @throws Error unless the invariant holds in exactly this many states
 */
export async function measureModel(
  checker: Checker,
  { sources, module, configuration }: TlcModel,
  states: number,
  { timer, folder }: { readonly timer: string; readonly folder: string },
): Promise<Cost> {
  const copy = mkdtempSync(join(folder, 'tlc-'));
  for (const file of readdirSync(sources))
    if (file.endsWith('.tla')) copyFileSync(new URL(file, sources), join(copy, file));
  const path = join(copy, module);
  writeFileSync(`${path}.cfg`, configuration);
  const { output, cost } = await timed(timer, [...checker(path), '-deadlock', `${path}.tla`]);
  expectTlcCount(module, output, states);
  return cost;
}

/** Everystate prints its result as TLC does. */
export function expectTlcCount(module: string, output: string, states: number): void {
  if (
    output.includes('No error has been found') &&
    output.includes(` ${states} distinct states found, 0 states left`)
  )
    return;
  throw new Error(`the model ${module}: expected ${states} states and no error:\n${output}`);
}
