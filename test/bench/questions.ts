/** The parts of the benchmark that measure the time to a verdict, however many states the search needs for it. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Report } from '../../model-check/report/report.ts';
import { buildSystem } from '../../src/systems/registry.ts';
import { timed } from './native.ts';
import type { Cost, Timing } from './results.ts';
import type { Setup } from './setup.ts';
import {
  type Checker,
  createDesignModel,
  createEverystate,
  createTlc,
  measureModel,
  readFastPaxosModel,
  readPaxosModel,
  type TlcModel,
} from './tlc.ts';

const MODULES = new URL('../../examples/protocols/public/', import.meta.url);
/** A full search of more states takes minutes, and is not repeated. */
const MAX_REPEATED_STATES = 20_000_000;

interface Common {
  /** The name that `--only` selects. */
  readonly name: string;
  /** The number of states that the full search must count, if that number is known. */
  readonly states?: number;
  /** Whether the full search is out of reach. The reduced search then runs once. */
  readonly isOnlyReduced?: true;
  /** Whether the question is measured only with `--full`. */
  readonly large?: true;
}

/** A built-in system, which is checked with and without `--reduce`. */
interface BuiltInQuestion extends Common {
  readonly part: 'same-question';
  readonly system: string;
  readonly bounds: Readonly<Record<string, unknown>>;
}

/** A design in a module. Only the part `same-question` also checks it with `--reduce`. */
interface ModuleQuestion extends Common {
  readonly part: 'same-question' | 'large-records' | 'gather';
  readonly file: string;
  /** The folder of the file. The default is examples/protocols/public. */
  readonly sources?: URL;
  readonly options: readonly string[];
  readonly invariants: readonly string[];
  readonly tlc?: TlcModel | undefined;
}

/** Paxos, which is checked for agreement without `--reduce`. */
interface PaxosQuestion extends Omit<BuiltInQuestion, 'part'> {
  readonly part: 'paxos-in-tlc';
  readonly invariants: readonly string[];
  readonly tlc: TlcModel;
}

export type Question = BuiltInQuestion | PaxosQuestion | ModuleQuestion;

const builtIn = (name: string, system: string, bounds: BuiltInQuestion['bounds']): BuiltInQuestion => ({
  part: 'same-question',
  name,
  system,
  bounds,
});

const largeCluster = (name: string, size: BuiltInQuestion['bounds']): BuiltInQuestion => ({
  ...builtIn(name, 'paxos', { ...size, learners: 1, crashes: 1 }),
  isOnlyReduced: true,
});

const commitOverLinks = (servers: number, states: number): ModuleQuestion => ({
  part: 'same-question',
  name: 'commit-over-links',
  file: 'commit-over-links.ts',
  sources: new URL('./', import.meta.url),
  options: ['--param', `servers=${servers}`],
  states,
  invariants: ['all commit or none'],
});

const paxosInTlc = (ballots: readonly number[], states: number): PaxosQuestion => ({
  part: 'paxos-in-tlc',
  name: 'paxos-agreement',
  system: 'paxos',
  bounds: { ballots, symmetry: 'off' },
  states,
  invariants: ['agreement'],
  tlc: readPaxosModel(`MC${ballots.join('')}`),
});

const readersWriters: ModuleQuestion = {
  part: 'large-records',
  name: 'readers-writers',
  file: 'readers-writers.ts',
  options: [],
  invariants: ['only known processes wait', 'only known processes have access', 'a writer is alone'],
  tlc: createDesignModel('AccessQueue', 'Names = {p1, p2, p3}'),
};

const toSet = (prefix: string, length: number) => `{${Array.from({ length }, (_, index) => prefix + index)}}`;

function scheduler(name: string, jobs: number, workers: number, form: 'record' | 'rows'): ModuleQuestion {
  const constants = `Jobs = ${toSet('j', jobs)} Workers = ${toSet('w', workers)} None = None`;
  return {
    part: 'large-records',
    name,
    file: 'scheduler.ts',
    sources: new URL('./', import.meta.url),
    options: Object.entries({ jobs, workers, form }).flatMap((entry) => ['--param', entry.join('=')]),
    invariants: ['one result'],
    ...(form === 'record' && { tlc: createDesignModel('Scheduler', constants) }),
  };
}

function blockingQueue(name: string, producers: number, consumers: number, capacity: number): ModuleQuestion {
  const parameters = Object.entries({ producers, consumers, capacity });
  return {
    part: 'large-records',
    name,
    file: 'blocking-queue.ts',
    options: ['--mutant', 'deadlock-ignored', ...parameters.flatMap((entry) => ['--param', entry.join('=')])],
    invariants: ['the queue is well formed'],
    tlc: createDesignModel(
      'BoundedBuffer',
      `Producers = ${toSet('p', producers)} Consumers = ${toSet('c', consumers)} Capacity = ${capacity}`,
    ),
  };
}

const fastPaxos = (symmetry: 'on' | 'off', ...options: string[]): ModuleQuestion => ({
  part: 'gather',
  name: symmetry === 'on' ? 'fast-paxos-symmetry' : 'fast-paxos',
  file: 'simplified-fast-paxos.ts',
  options: ['--symmetry', symmetry, ...options],
  invariants: ['a decision stays'],
});

export const questions: readonly Question[] = [
  { ...builtIn('paxos-ballots', 'paxos', { ballots: [3, 2] }), states: 202_083_417 },
  { ...builtIn('raft-entries', 'raft', { campaigns: [2, 1, 0], entries: 2 }), states: 15_453_163 },
  { ...builtIn('raft-campaigns', 'raft', { campaigns: [2, 2, 1] }), states: 16_721_154 },
  { ...builtIn('raft-crash', 'raft', { campaigns: [2, 1, 1], crashes: 1 }), states: 2_797_406 },
  commitOverLinks(7, 1_833_728),
  largeCluster('paxos-five', { acceptors: 5, proposers: 3 }),
  largeCluster('paxos-seven', { acceptors: 7, proposers: 2 }),
  { ...builtIn('paxos-proposers', 'paxos', { proposers: 3, ballots: 2 }), isOnlyReduced: true, large: true },
  paxosInTlc([2, 1], 119_865),
  { ...scheduler('scheduler', 4, 2, 'record'), states: 47_952 },
  { ...scheduler('large-scheduler', 4, 3, 'record'), states: 686_080 },
  { ...scheduler('scheduler-with-rows', 4, 3, 'rows'), states: 686_080 },
  { ...readersWriters, states: 21_527 },
  { ...blockingQueue('blocking-queue', 4, 3, 3), states: 10_524 },
  blockingQueue('large-blocking-queue', 5, 4, 3),
  { ...fastPaxos('off'), states: 3_043_684 },
  { ...fastPaxos('on'), states: 147_615, tlc: readFastPaxosModel() },
];

/** Tiny versions, which show only that the benchmark works. */
export const smallestQuestions: readonly Question[] = [
  { ...builtIn('paxos-ballots', 'paxos', { ballots: 1 }), states: 2_905 },
  builtIn('raft-crash', 'raft', { campaigns: [1, 1, 0], crashes: 1 }),
  {
    ...readersWriters,
    options: ['--param', 'processes=2'],
    tlc: createDesignModel('AccessQueue', 'Names = {p1, p2}'),
  },
  blockingQueue('blocking-queue', 4, 3, 1),
  { ...scheduler('scheduler', 2, 2, 'record'), states: 444 },
  { ...scheduler('scheduler-with-rows', 2, 2, 'rows'), states: 444 },
  paxosInTlc([1, 1], 2_905),
  { ...fastPaxos('on', '--param', 'fastBallots=[1]', '--param', 'classicBallots=[2]'), states: 519 },
  commitOverLinks(3, 368),
];

/** Returns the searches that answer a question, and how often each is run. */
export function planSearches({ part, states = 0, isOnlyReduced }: Question, times: number) {
  const full = { reduce: false, times: states > MAX_REPEATED_STATES ? 1 : times };
  if (part !== 'same-question') return [full];
  return isOnlyReduced ? [{ reduce: true, times: 1 }] : [full, { reduce: true, times }];
}

/** Returns the names of the requirements that are invariants or properties of steps. */
export function selectSafetyRequirements(question: Question): readonly string[] {
  if ('invariants' in question) return question.invariants;
  const recipe = { system: question.system, configuration: question.bounds, mutant: null };
  return buildSystem(recipe, (path) => path.join('.'))
    .system.properties.filter(
      (property) =>
        property.kind === 'requirement' &&
        property.notApplicable === undefined &&
        (property.clauses ?? property.step ?? property.globalStep) !== undefined,
    )
    .map(({ name }) => name);
}

/** Throws unless the verdict is `holds`, and a full search has counted the expected states. */
export function expectAnswer(
  { name, states }: Question,
  reduce: boolean,
  { verdict, distinctStates }: Pick<Report, 'verdict' | 'distinctStates'>,
): void {
  const label = labelSearch(name, reduce);
  if (verdict !== 'holds') throw new Error(`${label}: the verdict is ${verdict}: expected holds`);
  if (!reduce && states !== undefined && distinctStates !== states)
    throw new Error(`${label}: ${distinctStates} states: expected ${states}`);
}

/** Runs every search once before it repeats any, so that a change of load affects all searches alike. */
export async function measureQuestions(
  selected: readonly Question[],
  setup: Setup,
  say: (line: string) => void,
): Promise<Timing[]> {
  const prepare = async (question: Question) => {
    const { part, name } = question;
    const options = listOptions(question);
    const isModule = 'file' in question;
    const target = isModule ? await compileModule(question, setup.folder) : question.system;
    const shown = [isModule ? question.file : question.system, ...options].join(' ');
    const properties = selectSafetyRequirements(question).flatMap((property) => ['--property', property]);
    const args = ['check', target, ...options, ...properties, '--workers', '1', '--json', '--quiet'];
    return planSearches(question, setup.times).map(({ reduce, times }) => ({
      question,
      times,
      args: reduce ? [...args, '--reduce'] : args,
      timing: { run: setup.id, part, name, arguments: shown, reduce, states: 0, costs: [] } as Timing,
    }));
  };
  const tasks = (await Promise.all(selected.map(prepare))).flat();
  for (let round = 0; round < setup.times; round++) {
    for (const { question, times, args, timing } of tasks) {
      if (round >= times) continue;
      const { output, cost } = await timed(setup.timer, [process.execPath, setup.main, ...args]);
      const report = Report.parse(JSON.parse(output));
      expectAnswer(question, timing.reduce, report);
      timing.states = report.distinctStates;
      timing.costs.push(cost);
      const label = labelSearch(timing.name, timing.reduce);
      say(`${round + 1}/${times}  ${label}: ${cost.cpuSeconds.toFixed(2)} s of processor`);
      if (question.part === 'same-question' || !question.tlc) continue;
      const model = question.tlc;
      const measure = async (name: string, checker: Checker, earlier: readonly Cost[] = []) => {
        const peerCost = await measureModel(checker, model, model.states ?? timing.states, setup);
        say(`${round + 1}/${times}  ${label}, ${name}: ${peerCost.cpuSeconds.toFixed(2)} s of processor`);
        return [...earlier, peerCost];
      };
      const { classPath, everystate } = setup;
      if (classPath) timing.tlcCosts = await measure('TLC', createTlc(classPath), timing.tlcCosts);
      if (everystate && question.part === 'large-records')
        timing.everystateCosts = await measure(
          'everystate',
          createEverystate(everystate),
          timing.everystateCosts,
        );
    }
  }
  return tasks.map(({ timing }) => timing);
}

function labelSearch(name: string, reduce: boolean): string {
  return reduce ? `${name} with --reduce` : name;
}

function listOptions(question: Question): readonly string[] {
  if ('file' in question) return question.options;
  return Object.entries(question.bounds).flatMap(([name, value]) => [`--${name}`, `${value}`]);
}

/**
 * Writes a design as JavaScript into the built package, and returns the new path. Stripping the types
 * would otherwise count as time of the check. The result imports the built library, as a user's module does.
 */
async function compileModule({ file, sources = MODULES }: ModuleQuestion, folder: string): Promise<string> {
  const { default: ts } = await import('typescript');
  const { outputText } = ts.transpileModule(readFileSync(new URL(file, sources), 'utf8'), {
    compilerOptions: { module: ts.ModuleKind.ESNext, target: ts.ScriptTarget.ES2022 },
  });
  const path = join(folder, file.replace(/\.ts$/, '.mjs'));
  writeFileSync(path, outputText);
  return path;
}
