/** The worker thread of `npm run gallery`. Each job computes one field of a mutant's gallery entry. */

import { parentPort } from 'node:worker_threads';
import type { Report } from '../model-check/index.ts';
import { searchSystem, unreached } from '../model-check/internal.ts';
import { listReducedSizes, listSmallerSizes, sizeOf, totalSize } from '../spec/mutants/index.ts';
import { InputError } from '../src/support/input-error.ts';
import {
  type AnySystem,
  findMutant,
  type NamedMutant,
  type NamedSystem,
  systems,
} from '../src/systems/registry.ts';
import type {
  Configuration,
  GalleryResult,
  ReducedConfiguration,
  SmallerSearchResult,
  ViolatedProperty,
} from './gallery-entry.ts';
import { buildStory, type Versions } from './gallery-story.ts';

export interface GalleryJob {
  readonly system: string;
  readonly mutant: string;
  /** The field of the gallery entry to compute. */
  readonly part: 'smallest' | 'also' | 'large' | 'smaller' | 'reduced';
  readonly configuration: Configuration;
}

/** The maximum number of states for each kind of search. */
const MAX_STATES = { usual: 10_000_000, large: 400_000_000, smaller: 30_000_000, reduced: 4_000_000 };
/**
 * Up to this sum of all bounds, every smaller configuration is searched. Above it, only the configurations
 * with one bound reduced by 1 are searched.
 */
const MAX_SIZE_FOR_FULL_SEARCH = 8;

parentPort?.on('message', async ({ system, mutant: name, part, configuration }: GalleryJob) => {
  const mutant = findMutant(system, name) as NamedMutant;
  const namedSystem = systems.find(({ name }) => name === system) as NamedSystem;
  const buildVersions = () => ({
    mutant: mutant.build(configuration),
    correct: namedSystem.build(configuration),
  });
  const jobsByPart = {
    smallest: () =>
      explore(mutant.buildDemonstration(), buildVersions(), configuration, /* listsGaps */ true),
    also: () => explore(mutant.build(configuration), buildVersions(), configuration),
    large: () => exploreLarge(mutant.build(configuration), configuration),
    smaller: () => searchSmaller(mutant),
    reduced: () => reduceConfiguration(namedSystem, mutant, configuration),
  };
  parentPort?.postMessage(await jobsByPart[part]());
});

/** Checks all properties, and continues after a violation in order to find every violated property. */
async function explore(
  system: AnySystem,
  versions: Versions,
  configuration: Configuration,
  listsGaps = false,
): Promise<GalleryResult> {
  const report = await searchSystem(system, { enough: () => false, maxStates: MAX_STATES.usual });
  const run = summarizeReport(configuration, report);
  const gaps = listsGaps && report.verdict === 'holds' ? unreached(report) : [];
  if (gaps.length > 0) return { ...run, gaps };
  // The gallery of single-decree Paxos shows no counterexamples.
  if (!report.counterexample || system.name === 'paxos') return run;
  return { ...run, story: await buildStory(system, versions, report) };
}

/** Checks only whether a requirement is violated. */
async function exploreLarge(system: AnySystem, configuration: Configuration): Promise<GalleryResult> {
  const report = await searchSystem(system, {
    properties: getRequirementNames(system),
    maxStates: MAX_STATES.large,
  });
  return { ...summarizeReport(configuration, report), lemmas: 'not checked' };
}

function summarizeReport(configuration: Configuration, report: Report): GalleryResult {
  const { restricted, stopped, distinctStates, diameter } = report;
  return {
    configuration,
    runs: restricted === undefined ? 'all' : 'those of "hears"',
    ended: stopped ?? 'all explored',
    distinctStates,
    steps: diameter,
    requirements: listViolations(report, 'requirement'),
    lemmas: listViolations(report, 'lemma'),
  };
}

function listViolations({ properties }: Report, kind: 'requirement' | 'lemma'): ViolatedProperty[] {
  return properties
    .flatMap(({ name, kind: propertyKind, length }) =>
      propertyKind === kind && length !== undefined ? [{ name, length }] : [],
    )
    .sort((a, b) => a.length - b.length);
}

const getRequirementNames = ({ properties }: AnySystem) =>
  properties.filter(({ kind }) => kind === 'requirement').map(({ name }) => name);

/**
 * Searches the configurations of single-decree Paxos that are smaller than a mutant's `smallest`.
 *
 * @throws InputError if one of them also violates a requirement
 */
async function searchSmaller({ name, smallest, build }: NamedMutant): Promise<SmallerSearchResult> {
  const searchesAll = totalSize(sizeOf(smallest)) <= MAX_SIZE_FOR_FULL_SEARCH;
  const undecided: Configuration[] = [];
  let distinctStates = 0;
  const smallerSizes = (searchesAll ? listSmallerSizes : listReducedSizes)(smallest);
  for (const size of smallerSizes) {
    const system = build(size);
    const report = await searchSystem(system, {
      properties: getRequirementNames(system),
      maxStates: MAX_STATES.smaller,
    });
    if (report.verdict === 'violated')
      throw new InputError(
        `${name}: smallest: ${JSON.stringify(smallest)}: expected the smallest configuration, but ${JSON.stringify(size)} also shows the bug`,
      );
    if (report.verdict === 'incomplete') undecided.push({ ...size });
    else distinctStates += report.distinctStates;
  }
  const which = searchesAll ? 'all that are smaller' : 'those with one thing less';
  return { which, safe: smallerSizes.length - undecided.length, distinctStates, undecided };
}

/**
 * Shrinks a configuration of Multi-Paxos or Raft one bound at a time, as long as a requirement is still
 * violated.
 */
async function reduceConfiguration(
  system: NamedSystem,
  mutant: NamedMutant,
  configuration: Configuration,
): Promise<ReducedConfiguration> {
  const safe: string[] = [];
  const undecided: string[] = [];
  for (const [name, value] of Object.entries(system.configuration.parse(configuration))) {
    if (typeof value !== 'number') continue;
    const smallerConfiguration = { ...configuration, [name]: value - 1 };
    if (!system.configuration.safeParse(smallerConfiguration).success) continue;
    const report = await searchSystem(mutant.build(smallerConfiguration), { maxStates: MAX_STATES.reduced });
    if (listViolations(report, 'requirement').length > 0)
      return await reduceConfiguration(system, mutant, smallerConfiguration);
    (report.frontier === 0 ? safe : undecided).push(name);
  }
  return { configuration, safe, undecided };
}
