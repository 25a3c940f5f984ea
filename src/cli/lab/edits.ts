/** The edits that the build makes in its copy of a solution. No edit moves a line. */
import { ADAPTER_FOLDER, readAdapterFile } from './adapter.ts';
import type { Solution } from './solution.ts';

/** The package that takes the place of `sync`, relative to the solution. See src/lab-adapter/sync/sync.go. */
const SYNC_PACKAGE = `${ADAPTER_FOLDER}/sync`;

/** Matches `"sync"` where it starts a line or an import, and captures what precedes it, such as an alias. */
const SYNC_IMPORT =
  /^([ \t]*(?:import[ \t]*\(?[ \t]*)?(?:[\w.]+[ \t]+)??)"sync"(?=[ \t]*(?:[;)\r]|\/\/|$))/gm;

/** Matches the head of a loop that has at most a condition. See src/lab-adapter/pace/pace.go. */
const LOOP_HEAD = /^([ \t]*)for\b(?![^{\n]*\brange\b)([^;{\n]*)\{(?=\s*(?:\/\/|$))/gm;

/** From 2026 on, this function calls the tester's process, which does not exist here. */
const ANNOTATION = /(?<![\w.])(tester\.Annotate)\(/g;

/** Matches the switch of the lab's DPrintf: `const Debug = false`, or `const Debug = 0` in 2020. */
const DEBUG_SWITCH = /^((?:const|var) +debug(?: +\w+)? *= *|\tDebug *= *(?=false))(false|0)\b(?!\.)/gim;

/** Returns the files that let a solution run on the adapter's fake clock, by their paths in its folder. */
export function adaptSources(solution: Solution): Map<string, string> {
  const { sources, packageName } = solution;
  return new Map([
    ...[...sources].map(([name, text]) => [name, adaptSource(solution, text)] as const),
    [`${SYNC_PACKAGE}/sync.go`, readAdapterFile('sync/sync.go')],
    ['synod_pace.go', readAdapterFile('pace/pace.go').replace('package raft', `package ${packageName}`)],
  ]);
}

function adaptSource({ importPath, importStyle }: Solution, text: string): string {
  const syncPath = `${importStyle.kind === 'relative' ? '.' : importPath}/${SYNC_PACKAGE}`;
  return text
    .replace(SYNC_IMPORT, (_, start) => start + JSON.stringify(syncPath))
    .replace(LOOP_HEAD, '$1for synodLoop := new(synodPacer); $2; synodLoop.pace() {')
    .replace(ANNOTATION, 'func(...interface{}) {}($1, ');
}

export const enableDebugOutput = (text: string): string =>
  text.replace(DEBUG_SWITCH, (_, start, value) => start + (value === '0' ? '1' : 'true'));
