/**
 * Lists the configurations in which the Spin and TLC models in spec/cross-checks/ are compared with Synod's
 * checker, and runs each of the three checkers. Used by `npm run cross-checks`, the tests and the benchmarks.
 */

import { execFile, spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { searchSystem } from '../model-check/internal.ts';
import { AbstractConfiguration, lamportPaxos, PaxosConfiguration, paxos } from '../spec/index.ts';
import { type Bounds, findMutant, type Mutant, mutated, sizeOf } from '../spec/mutants/index.ts';
import { subsets } from '../spec/quorum.ts';
import { formatCount } from '../src/support/words.ts';

export const CROSS_CHECKS_FOLDER = new URL('../spec/cross-checks/', import.meta.url);

/** The counts that are compared. For a mutant, all states are explored, including those after a violation. */
export interface Counts {
  readonly distinctStates: number;
  /** The number of transitions, not counting stuttering steps. */
  readonly transitions: number;
  readonly diameter: number;
  /** The length of the shortest run that violates agreement, or null if there is none. */
  readonly shortest: number | null;
}

/** The bounds of Paxos at the level of abstraction of Lamport's TLA+ module. */
export interface LamportBounds {
  readonly acceptors: number;
  readonly values: number;
  readonly ballots: number;
  /** The number of acceptors that form a quorum. The default is a majority. */
  readonly quorum?: number;
}

/** A model to compare: Paxos as Synod's roles (optionally a mutant), or Paxos at Lamport's level. */
export type CrossCheckConfiguration = (
  | { readonly level: 'roles'; readonly bounds: Bounds; readonly mutant?: string }
  | { readonly level: 'lamport'; readonly bounds: LamportBounds }
) & {
  /** The equivalent TLC configuration file, without `.cfg`. */
  readonly tlc?: string;
  /** Whether at least one checker takes a minute or more. */
  readonly large?: true;
};

export const configurations: readonly CrossCheckConfiguration[] = [
  { level: 'lamport', bounds: { acceptors: 3, values: 2, ballots: 2 } },
  { level: 'lamport', bounds: { acceptors: 3, values: 2, ballots: 3 } },
  { level: 'lamport', bounds: { acceptors: 3, values: 2, ballots: 4 }, large: true },
  { level: 'lamport', bounds: { acceptors: 4, values: 3, ballots: 2 } },
  { level: 'lamport', bounds: { acceptors: 2, values: 2, ballots: 2, quorum: 1 } },
  { level: 'roles', bounds: { acceptors: 3, proposers: 1, ballots: 3 } },
  { level: 'roles', bounds: { acceptors: 3, proposers: 2, ballots: 1 }, tlc: 'MC11' },
  { level: 'roles', bounds: { acceptors: 3, proposers: 2, ballots: 1, crashes: 1 }, tlc: 'MC11Crash' },
  { level: 'roles', bounds: { acceptors: 3, proposers: 2, ballots: [2, 1] }, tlc: 'MC21' },
  { level: 'roles', bounds: { acceptors: 3, proposers: 2, ballots: [1, 2], crashes: 1 } },
  { level: 'roles', bounds: { acceptors: 3, proposers: 2, ballots: 2 }, tlc: 'MC22', large: true },
  { level: 'roles', bounds: { acceptors: 3, proposers: 3, ballots: 1, values: 2 } },
  { level: 'roles', bounds: { acceptors: 5, proposers: 2, ballots: 1 } },
  {
    level: 'roles',
    bounds: { acceptors: 3, proposers: 2, ballots: 1 },
    mutant: 'own-value',
    tlc: 'MCOwnValue',
  },
  {
    level: 'roles',
    bounds: { acceptors: 2, proposers: 2, ballots: 1 },
    mutant: 'half-is-a-quorum',
    tlc: 'MCHalves',
  },
  { level: 'roles', bounds: { acceptors: 4, proposers: 2, ballots: 1 }, mutant: 'half-is-a-quorum' },
  {
    level: 'roles',
    bounds: { acceptors: 3, proposers: 2, ballots: 1 },
    mutant: 'accepts-lower',
    tlc: 'MCAcceptsLower',
  },
  {
    level: 'roles',
    bounds: { acceptors: 2, proposers: 2, ballots: 1, crashes: 1 },
    mutant: 'promise-not-durable',
  },
  {
    level: 'roles',
    bounds: { acceptors: 3, proposers: 2, ballots: 1, crashes: 1 },
    mutant: 'promise-not-durable',
  },
];

/** Describes a configuration in one line. The text also identifies its row in counts.json. */
export function describeCrossCheck(configuration: CrossCheckConfiguration): string {
  if (configuration.level === 'lamport') {
    const { acceptors, values, ballots, quorum } = configuration.bounds;
    return [
      `Lamport's level: ${formatCount(acceptors, 'acceptor')}`,
      formatCount(values, 'value'),
      `ballots 0..${ballots - 1}`,
      ...(quorum === undefined ? [] : [`any ${quorum} of them a quorum`]),
    ].join(', ');
  }
  const { bounds, mutant } = configuration;
  const { acceptors, proposers, crashes, ballots } = sizeOf(bounds);
  return [
    `roles: ${formatCount(acceptors, 'acceptor')}`,
    formatCount(proposers, 'proposer'),
    `ballots [${ballots.join(', ')}]`,
    ...(bounds.values === undefined ? [] : [formatCount(bounds.values, 'value')]),
    ...(crashes > 0 ? [formatCount(crashes, 'crash', 'crashes')] : []),
    ...(mutant === undefined ? [] : [`\`${mutant}\``]),
  ].join(', ');
}

/** Explores a configuration with Synod's checker, without stopping at a violation. */
export async function countWithSynod(configuration: CrossCheckConfiguration): Promise<Counts> {
  const options = { properties: ['agreement'], enough: () => false };
  const { distinctStates, transitions, diameter, properties } =
    configuration.level === 'lamport'
      ? await searchSystem(buildLamportSystem(configuration.bounds), options)
      : await searchSystem(buildRoleSystem(configuration), options);
  return { distinctStates, transitions, diameter, shortest: properties[0]?.length ?? null };
}

function buildLamportSystem({ quorum, ...bounds }: LamportBounds) {
  const members = Array.from({ length: bounds.acceptors }, (_, index) => `a${index + 1}`);
  const quorumSets = quorum === undefined ? undefined : subsets(members, quorum);
  const quorums = quorumSets && {
    quorums: { phase1: quorumSets, phase2: quorumSets },
    allowDisjointQuorums: true,
  };
  return lamportPaxos(AbstractConfiguration.parse({ ...bounds, ...quorums }));
}

function buildRoleSystem({ bounds, mutant }: Extract<CrossCheckConfiguration, { level: 'roles' }>) {
  const configuration = PaxosConfiguration.parse(bounds);
  return mutant === undefined ? paxos(configuration) : mutated(configuration, findMutant(mutant) as Mutant);
}

/** Returns a message about a missing program that Spin needs, or undefined if Spin can run. */
export function findMissingSpinTool(): string | undefined {
  const fails = (command: string, option: string) => spawnSync(command, [option]).status !== 0;
  if (fails('spin', '-V')) return 'spin (Debian package `spin`) is not installed';
  return fails('gcc', '--version') ? 'the C compiler gcc is not installed' : undefined;
}

/** Returns the -D options that pass the bounds to the Promela models. */
export function getSpinDefines(configuration: CrossCheckConfiguration): string[] {
  return Object.entries(getPromelaDefinitions(configuration)).map(([name, value]) => `-D${name}=${value}`);
}

function getPromelaDefinitions(configuration: CrossCheckConfiguration): Record<string, number | string> {
  if (configuration.level === 'lamport') {
    const { acceptors, values, ballots, quorum } = configuration.bounds;
    const quorumSize = quorum === undefined ? {} : { QUORUM: quorum };
    return { ACCEPTORS: acceptors, VALUES: values, BALLOTS: ballots, ...quorumSize };
  }
  const { bounds, mutant } = configuration;
  const { acceptors, proposers, crashes, ballots } = sizeOf(bounds);
  return {
    ACCEPTORS: acceptors,
    PROPOSERS: proposers,
    ROUNDS: Math.max(...ballots),
    ...Object.fromEntries(ballots.map((bound, index) => [`BALLOTS_${index}`, bound])),
    ...(bounds.values === undefined ? {} : { VALUES: bounds.values }),
    ...(crashes > 0 ? { CRASHES: crashes } : {}),
    ...(mutant === undefined ? {} : { MUTANT: mutant.toUpperCase().replaceAll('-', '_') }),
  };
}

/**
 * Flags for Spin's verifier: safety only, no partial-order reduction, no compression, fast hash,
 * breadth-first.
 */
const VERIFIER_FLAGS = ['-DSAFETY', '-DNOREDUCE', '-DNOCOMP', '-DSFH', '-DBFS'];

/**
 * Explores a configuration with Spin, breadth-first and exactly: whole states are stored and compared. Spin
 * counts the initial state as a transition and counts the depth of a violation from 0, so both are adjusted.
 */
export function countWithSpin(configuration: CrossCheckConfiguration): Promise<Counts> {
  return withTemporaryCopy(async (directory) => {
    const modelFile = configuration.level === 'lamport' ? 'lamport.pml' : 'paxos.pml';
    await runCommand('spin', ['-a', ...getSpinDefines(configuration), modelFile], directory);
    // Optimising costs gcc more time than it saves, unless the search takes a minute.
    const optimization = configuration.large ? '-O2' : '-O0';
    await runCommand('gcc', [optimization, ...VERIFIER_FLAGS, '-o', 'pan', 'pan.c'], directory);
    const hashTableSize = configuration.large ? '-w24' : '-w20';
    // -c0 continues after errors, to count all states. -c1 stops at the first error, to find its depth.
    const fullOutput = await runCommand('./pan', ['-m10000', hashTableSize, '-c0'], directory);
    if (extractNumber(fullOutput, /errors: (\d+)/) > 0) {
      const firstErrorOutput = await runCommand('./pan', ['-m10000', hashTableSize, '-c1'], directory);
      if (!/assertion violated/.test(firstErrorOutput))
        throw new Error(`spin: expected a violated assertion, got:\n${firstErrorOutput}`);
      return {
        ...parseSpinCounts(fullOutput),
        shortest: extractNumber(firstErrorOutput, /\(at depth (\d+)\)/) + 1,
      };
    }
    return { ...parseSpinCounts(fullOutput), shortest: null };
  });
}

function parseSpinCounts(output: string) {
  if (/Search not completed|max search depth too small/.test(output))
    throw new Error(`spin: the search was not completed:\n${output}`);
  return {
    distinctStates: extractNumber(output, /(\d+) states, stored/),
    transitions: extractNumber(output, /(\d+) transitions \(/) - 1,
    diameter: extractNumber(output, /depth reached (\d+)/),
  };
}

/** The Java class path of TLC, from the environment variable TLC. Undefined if the variable is not set. */
export const tlcPath = process.env['TLC'];

/**
 * The counts that TLC can report. For a mutant, TLC stops at the violation and gives only that run's length.
 */
export type TlcCounts = Pick<Counts, 'distinctStates' | 'diameter'> | Pick<Counts, 'shortest'>;

/** Returns the arguments of `java` that start TLC with one worker. */
export function buildTlcArguments(classPath: string, stateFolder: string): string[] {
  const absolutePaths = classPath.split(delimiter).map((part) => resolve(part));
  const options = ['-workers', '1', '-noGenerateSpecTE', '-metadir', stateFolder];
  return ['-XX:+UseParallelGC', '-cp', absolutePaths.join(delimiter), 'tlc2.TLC', ...options];
}

/**
 * Checks a model with TLC. A single worker makes the counterexample a shortest one. TLC measures depth in
 * states, so 1 is subtracted to get steps.
 */
export function countWithTlc(model: string, classPath: string): Promise<TlcCounts> {
  return withTemporaryCopy(async (directory) => {
    const javaArguments = buildTlcArguments(classPath, join(directory, 'states'));
    const output = await runCommand(
      'java',
      [...javaArguments, '-config', `${model}.cfg`, 'MCRolePaxos.tla'],
      directory,
      true,
    );
    if (/Invariant Agreement is violated/.test(output))
      return { shortest: [...output.matchAll(/^State \d+:/gm)].length - 1 };
    if (!/No error has been found/.test(output)) throw new Error(`TLC on ${model}:\n${output}`);
    return {
      distinctStates: extractNumber(output, /(\d+) distinct states found, 0 states left/),
      diameter: extractNumber(output, /depth of the complete state graph search is (\d+)/) - 1,
    };
  });
}

/** Calls `use` with a temporary copy of the models' folder, because Spin and TLC write next to the models. */
async function withTemporaryCopy<T>(use: (directory: string) => Promise<T>): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), 'synod-cross-checks-'));
  try {
    cpSync(fileURLToPath(CROSS_CHECKS_FOLDER), directory, { recursive: true });
    return await use(directory);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** Runs a command and returns its standard output. With `mayFail`, the exit status is ignored. */
async function runCommand(
  command: string,
  options: readonly string[],
  cwd: string,
  mayFail = false,
): Promise<string> {
  try {
    const { stdout } = await promisify(execFile)(command, options, { cwd, maxBuffer: 1 << 28 });
    return stdout;
  } catch (error) {
    const { stdout } = error as { stdout?: string };
    if (mayFail && typeof stdout === 'string') return stdout;
    throw error;
  }
}

/** Returns the number that the first group of a pattern captures in a checker's output. */
function extractNumber(output: string, pattern: RegExp): number {
  const digits = pattern.exec(output)?.[1];
  if (digits === undefined) throw new Error(`expected ${pattern} in:\n${output}`);
  return Number(digits);
}
