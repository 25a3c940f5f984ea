/** The worker thread of `npm run gallery`: each job computes one part of an entry. */
import { parentPort } from 'node:worker_threads';
import { check, type Report } from '../model-check/index.ts';
import { lessOne, sizeOf, smallerThan, total } from '../spec/mutants/index.ts';
import {
  type AnySystem,
  findMutant,
  type NamedMutant,
  type NamedSystem,
  systems,
} from '../src/systems/registry.ts';
import type { Broken, Configuration, Reduced, Run, Smaller } from './gallery-entry.ts';

export interface Job {
  readonly system: string;
  readonly mutant: string;
  readonly part: 'smallest' | 'also' | 'large' | 'smaller' | 'reduced';
  readonly configuration: Configuration;
}

/** The state limits of a search. */
const BOUND = { usual: 10_000_000, large: 400_000_000, smaller: 30_000_000, reduced: 4_000_000 };
/** Up to this total size all smaller configurations are searched; above it, only those with one bound reduced by 1. */
const SEARCHABLE = 8;

parentPort?.on('message', async ({ system, mutant: name, part, configuration }: Job) => {
  const mutant = findMutant(system, name) as NamedMutant;
  const parts = {
    smallest: () => explore(mutant.demonstration(), configuration),
    also: () => explore(mutant.build(configuration), configuration),
    large: () => exploreLarge(mutant.build(configuration), configuration),
    smaller: () => searchSmaller(mutant),
    reduced: () => reduce(systems.find(({ name }) => name === system) as NamedSystem, mutant, configuration),
  };
  parentPort?.postMessage(await parts[part]());
});

async function explore(system: AnySystem, configuration: Configuration): Promise<Run> {
  const report = await check(system, { enough: () => false, maxStates: BOUND.usual });
  const run = runOf(configuration, report);
  const { counterexample } = report;
  // The page of single-decree Paxos shows no counterexamples.
  if (!counterexample || system.name === 'paxos') return run;
  const { property, steps, facts } = counterexample;
  return { ...run, story: { property, steps: steps.map(({ text }) => text), facts } };
}

/** Checks only whether a requirement is violated. */
async function exploreLarge(system: AnySystem, configuration: Configuration): Promise<Run> {
  const report = await check(system, { properties: requirementsOf(system), maxStates: BOUND.large });
  return { ...runOf(configuration, report), lemmas: 'not checked' };
}

function runOf(configuration: Configuration, report: Report): Run {
  const { restricted, stopped, distinctStates, diameter } = report;
  return {
    configuration,
    runs: restricted === undefined ? 'all' : 'those of "hears"',
    ended: stopped ?? 'all explored',
    distinctStates,
    steps: diameter,
    requirements: brokenBy(report, 'requirement'),
    lemmas: brokenBy(report, 'lemma'),
  };
}

function brokenBy({ properties }: Report, kind: 'requirement' | 'lemma'): Broken[] {
  return properties
    .flatMap(({ name, kind: of, length }) => (of === kind && length !== undefined ? [{ name, length }] : []))
    .sort((a, b) => a.length - b.length);
}

const requirementsOf = ({ properties }: AnySystem) =>
  properties.filter(({ kind }) => kind === 'requirement').map(({ name }) => name);

/** Searches the configurations of single-decree Paxos below a mutant's `smallest`. */
async function searchSmaller({ name, smallest, build }: NamedMutant): Promise<Smaller> {
  const all = total(sizeOf(smallest)) <= SEARCHABLE;
  const undecided: Configuration[] = [];
  let distinctStates = 0;
  const others = (all ? smallerThan : lessOne)(smallest);
  for (const size of others) {
    const system = build(size);
    const report = await check(system, { properties: requirementsOf(system), maxStates: BOUND.smaller });
    if (report.verdict === 'violated')
      throw new Error(`${name}: a smaller configuration shows it: ${JSON.stringify(size)}`);
    if (report.verdict === 'incomplete') undecided.push({ ...size });
    else distinctStates += report.distinctStates;
  }
  const which = all ? 'all that are smaller' : 'those with one thing less';
  return { which, safe: others.length - undecided.length, distinctStates, undecided };
}

/** Shrinks a configuration of a log one bound at a time, as long as a requirement is still violated. */
async function reduce(
  system: NamedSystem,
  mutant: NamedMutant,
  configuration: Configuration,
): Promise<Reduced> {
  const safe: string[] = [];
  const undecided: string[] = [];
  for (const [name, value] of Object.entries(system.configuration.parse(configuration))) {
    if (typeof value !== 'number') continue;
    const less = { ...configuration, [name]: value - 1 };
    if (!system.configuration.safeParse(less).success) continue;
    const report = await check(mutant.build(less), { maxStates: BOUND.reduced });
    if (brokenBy(report, 'requirement').length > 0) return await reduce(system, mutant, less);
    (report.frontier === 0 ? safe : undecided).push(name);
  }
  return { configuration, safe, undecided };
}
