/** The reference programs, compiled when the benchmark runs; and the measurement of a process. */
import { execFile } from 'node:child_process';
import { cpSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import {
  CROSS_CHECKS_FOLDER,
  type CrossCheckConfiguration,
  getSpinDefines,
} from '../../scripts/cross-check-runs.ts';
import type { ExportedSteps } from './export-steps.ts';
import { Cost } from './results.ts';
import type { Size } from './spaces.ts';

const COMPILER = 'g++';
/** Of the C++ programs. */
const OPTIMISED = ['-O3', '-march=native'] as const;
/**
 * Of Spin's verifier: depth-first, exact, everything explored. Tried with and without each on one machine, these are the fastest
 * and the smallest. -DNOVSZ is safe where the vector of every state is of one length, as it is in these models.
 */
const VERIFIER = [
  ...OPTIMISED,
  ...['-DSAFETY', '-DNOREDUCE', '-DNOCOMP', '-DSFH', '-DNOBOUNDCHECK', '-DNOVSZ'],
] as const;

/** A program and its arguments. */
export type Command = readonly [string, ...string[]];

/** What a program counted, and cost. */
export interface Measurement extends Size {
  readonly cost: Cost;
}

const source = (name: string) => fileURLToPath(new URL(name, import.meta.url));

/** What the C++ programs need and is not here, in words; undefined if they can run. */
export async function missingForCpp(): Promise<string | undefined> {
  return (await version(COMPILER, '--version')) === undefined
    ? `a C++ compiler, ${COMPILER}, is not installed`
    : undefined;
}

/** What the compiler and Spin say of themselves. */
export async function versions(): Promise<{ compiler?: string; spin?: string }> {
  const [compiler, spin] = await Promise.all([version(COMPILER, '--version'), version('spin', '-V')]);
  return { ...(compiler === undefined ? {} : { compiler }), ...(spin === undefined ? {} : { spin }) };
}

async function version(command: string, option: string): Promise<string | undefined> {
  return run([command, option], '.').then(
    (output) => output.split('\n')[0],
    () => undefined,
  );
}

/** The search in C++ for these bounds, compiled in the folder. */
export async function compileSearch(
  folder: string,
  configuration: CrossCheckConfiguration,
  { states }: Size,
): Promise<Command> {
  const program = join(folder, 'search');
  const options = [...OPTIMISED, ...getSpinDefines(configuration)];
  await run([COMPILER, ...options, '-o', program, source('lamport.cc')], folder);
  return [program, `${states}`];
}

/** As many insertions into a hash table as a search of this size makes: the initial state, and one for each transition. */
export async function compileLimit(folder: string, { states, transitions }: Size): Promise<Command> {
  const program = join(folder, 'limit');
  await run([COMPILER, ...OPTIMISED, '-o', program, source('limit.cc')], folder);
  return [program, `${states}`, `${transitions + 1}`];
}

/** Spin's verifier of this configuration. */
export async function compileSpin(
  folder: string,
  configuration: CrossCheckConfiguration,
  size: Size,
): Promise<Command> {
  const own = join(folder, 'spin');
  cpSync(fileURLToPath(CROSS_CHECKS_FOLDER), own, { recursive: true });
  const text = configuration.level === 'lamport' ? 'lamport.pml' : 'paxos.pml';
  await run(['spin', '-a', ...getSpinDefines(configuration), text], own);
  return compileVerifier(own, size);
}

/** Its hash table has a slot for each state at least. Only a breadth-first search finds all states up to a depth. */
async function compileVerifier(
  folder: string,
  { states, depth }: Size,
  ...linked: string[]
): Promise<Command> {
  const order = depth === undefined ? [] : ['-DBFS'];
  await run(['gcc', ...VERIFIER, ...order, '-o', 'pan', 'pan.c', ...linked], folder);
  return [join(folder, 'pan'), `-m${depth ?? 10_000}`, `-w${Math.ceil(Math.log2(states))}`, '-c0'];
}

/** The search in C++ over exported steps, compiled in the folder. */
export async function compileStepsSearch(
  folder: string,
  { size, bits, file }: ExportedSteps,
): Promise<Command> {
  const program = join(folder, 'search');
  writeFileSync(join(folder, 'steps.bin'), file);
  await run([COMPILER, ...OPTIMISED, `-DBITS=${bits}`, '-o', program, source('steps-search.cc')], folder);
  return [program, `${size.states}`, ...(size.depth === undefined ? [] : [`${size.depth}`])];
}

/** Spin's verifier over the same steps as this search, which tells how many options the model needs. */
export async function compileStepsSpin(search: Command, { size, bits }: ExportedSteps): Promise<Command> {
  const folder = dirname(search[0]);
  const { fanOut } = JSON.parse(await run(search, folder));
  // Spin tries the options in order: the first caches the successors for all, and leaves the state unchanged.
  // Without the parentheses, Spin takes any call in a guard for a change of the state.
  const options = Array.from({ length: fanOut }, (_, at) => {
    const count = at === 0 ? '(expand_state)(now.packed, depth)' : 'successor_count[depth]';
    return `:: d_step { c_expr { ${count} > ${at} } -> c_code { take_step(now.packed, depth, ${at}); } }`;
  });
  const model = [
    'c_decl { extern int successor_count[], expand_state(const void *, long); extern void take_step(void *, long, int); };',
    `c_state "unsigned char packed[${Math.ceil(bits / 8)}]" "Global"`,
    ...['active proctype steps() { end: do', ...options, 'od }', ''],
  ];
  writeFileSync(join(folder, 'steps.pml'), model.join('\n'));
  await run(['spin', '-a', 'steps.pml'], folder);
  await run([COMPILER, ...OPTIMISED, `-DBITS=${bits}`, '-c', source('steps-spin.cc')], folder);
  return compileVerifier(folder, size, 'steps-spin.o', '-lstdc++');
}

/** The program that tells what a command costs, compiled in the folder. */
export async function compileCost(folder: string): Promise<string> {
  const program = join(folder, 'cost');
  await run([COMPILER, '-O2', '-o', program, source('cost.cc')], folder);
  return program;
}

/** Runs a command in the folder of its program, and expects this exit status. */
export async function timed(cost: string, command: Command, status = 0) {
  const output = await run([cost, ...command], dirname(command[0])).catch((error) => {
    if (error.code !== status) throw error;
    return error.stdout as string;
  });
  const last = output.trimEnd().lastIndexOf('\n');
  return { output: output.slice(0, last), cost: Cost.parse(JSON.parse(output.slice(last))) };
}

/** Runs one of the programs above. */
export async function measured(
  timer: string,
  tool: 'spin' | 'search' | 'limit',
  command: Command,
): Promise<Measurement> {
  const { output, cost } = await timed(timer, command);
  return { ...(tool === 'spin' ? countedBySpin(output) : JSON.parse(output)), cost };
}

/** Spin counts the initial state among the transitions. A breadth-first search is meant to end at its depth limit. */
export function countedBySpin(output: string): Size {
  const number = (pattern: RegExp) => {
    const found = pattern.exec(output)?.[1];
    if (found === undefined) throw new Error(`spin: expected ${pattern} in:\n${output}`);
    return Number(found);
  };
  const isCut = output.includes('max search depth too small') && !output.includes('Breadth-First Search');
  if (isCut || output.includes('Search not completed') || number(/errors: (\d+)/) > 0)
    throw new Error(`spin: expected a search that is completed without errors:\n${output}`);
  return {
    states: number(/(\d+) states, stored/),
    transitions: number(/(\d+) transitions \(/) - 1,
  };
}

export function measuredEnvironment(): NodeJS.ProcessEnv {
  // With this variable, Node spends 0.1 s on parsing root certificates, which says nothing about the checker.
  const { NODE_EXTRA_CA_CERTS: _, ...env } = process.env;
  return env;
}

async function run([file, ...options]: Command, cwd: string): Promise<string> {
  const env = measuredEnvironment();
  const { stdout } = await promisify(execFile)(file, options, { cwd, env, maxBuffer: 1 << 26 });
  return stdout;
}
