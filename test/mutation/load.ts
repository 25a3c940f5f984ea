/**
 * The specification with one of its sources edited, as often as wanted in one process: modules of its own, which are let go afterwards.
 * (Modules that Node loads by itself stay for good.)
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, normalize } from 'node:path';
import ts from 'typescript';
import type * as Systems from '../../src/systems/registry.ts';
import { type Edit, edited } from './edits.ts';

const installed = createRequire(import.meta.url);
const compiled = new Map<string, string>();

function compile(source: string): string {
  const { outputText } = ts.transpileModule(source, {
    compilerOptions: {
      module: ts.ModuleKind.CommonJS,
      target: ts.ScriptTarget.ES2023,
      esModuleInterop: true,
    },
  });
  return outputText;
}

function code(file: string, edit: Edit | undefined): string {
  const source = () => readFileSync(file, 'utf8');
  if (edit?.file === file) return compile(edited(source(), edit));
  const known = compiled.get(file) ?? compile(source());
  compiled.set(file, known);
  return known;
}

/** More iterations than any rule needs: this stops an edited loop that never ends. */
const MOST_TURNS = 1e8;

/** The systems that the command line knows, of the edited sources. */
export const editedSystems = (edit?: Edit): typeof Systems.systems =>
  (editedModule('src/systems/registry.ts', edit) as typeof Systems).systems;

/** A module of the edited sources, with all that it imports. */
export function editedModule(name: string, edit?: Edit): object {
  const modules = new Map<string, { exports: object }>();
  let turns = 0;
  const turn = () => {
    turns += 1;
    if (turns > MOST_TURNS) throw new Error('a loop does not end');
  };
  const load = (file: string): object => {
    const loaded = modules.get(file);
    if (loaded) return loaded.exports;
    const module = { exports: {} };
    modules.set(file, module);
    const required = (name: string) =>
      name.startsWith('.') ? load(normalize(join(file, '..', name))) : installed(name);
    const looping = code(file, edit).replace(/\bwhile \(/g, 'while (turn(), ');
    new Function('module', 'exports', 'require', 'turn', looping)(module, module.exports, required, turn);
    return module.exports;
  };
  return load(name);
}
