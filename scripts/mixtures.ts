/**
 * npm run mixtures: finds pairs of Paxos versions that are each safe, but unsafe when mixed in one cluster.
 * The versions are Synod's own roles and the gallery's harmless mutants. The script tries every pair with
 * every assignment of versions to acceptors and proposers. For each pair that violates a requirement, it
 * prints the length of the shortest counterexample and the options that reproduce it.
 */

import { searchSystem } from '../model-check/internal.ts';
import { type Mutant, mutants, PaxosConfiguration, topologyOf } from '../spec/index.ts';
import { listMutatedRoles } from '../src/conformance/paxos/known-mistakes.ts';
import { findMutant } from '../src/systems/registry.ts';

/** A version of Paxos: a mutant, or undefined for Synod's own roles, which are printed as "ours". */
type Version = Mutant | undefined;

const CONFIGURATIONS = [{ ballots: [1, 2] }, { ballots: [2, 1] }].map((bounds) =>
  PaxosConfiguration.parse(bounds),
);
const versions: readonly Version[] = [undefined, ...mutants.filter(({ harmless }) => harmless)];
const nameOf = (version: Version) => version?.name ?? 'ours';

/**
 * Returns the name of the version that an actor of this role effectively runs. That is "ours" if the mutant
 * leaves the role unchanged, or if its change concerns nacks, which these configurations do not use.
 */
function getVersionNameForRole(version: Version, role: 'acceptor' | 'proposer'): string {
  const isOurs = !version || !listMutatedRoles(version).includes(role) || version.smallest.nacks === true;
  return isOurs ? 'ours' : version.name;
}

/**
 * Lists the ways to assign two versions to the actors, except those in which all actors run the same version.
 * An assignment is a list of version names, acceptors first. Acceptors are interchangeable, so only the
 * number of acceptors that run `versionB` matters. The proposers that run `versionB` are given by a bit mask.
 */
function listAssignments(
  versionA: Version,
  versionB: Version,
  configuration: PaxosConfiguration,
): string[][] {
  const { acceptors, proposers } = topologyOf(configuration);
  const assignToAll = (version: Version) => [
    ...acceptors.map(() => getVersionNameForRole(version, 'acceptor')),
    ...proposers.map(() => getVersionNameForRole(version, 'proposer')),
  ];
  const namesA = assignToAll(versionA);
  const namesB = assignToAll(versionB);
  const assignments = new Map<string, string[]>();
  for (let acceptorCount = 0; acceptorCount <= acceptors.length; acceptorCount++)
    for (let proposerMask = 0; proposerMask < 2 ** proposers.length; proposerMask++) {
      const usesVersionB = (index: number) =>
        index < acceptors.length
          ? index < acceptorCount
          : (proposerMask & (1 << (index - acceptors.length))) !== 0;
      const assignment = namesA.map((versionName, index) =>
        usesVersionB(index) ? (namesB[index] as string) : versionName,
      );
      if (assignment.join() !== namesA.join() && assignment.join() !== namesB.join())
        assignments.set(assignment.join(), assignment);
    }
  return [...assignments.values()];
}

interface Violation {
  /** The length of the shortest counterexample. */
  readonly length: number;
  /** The options of `synod check` that reproduce the counterexample. */
  readonly command: string;
}

/** Returns whether `a` has the shorter counterexample. Ties go to the shorter command. */
const isShorter = (a: Violation, b: Violation) =>
  a.length === b.length ? a.command.length < b.command.length : a.length < b.length;

let mixtureCount = 0;
let stateCount = 0;
const resultsByCommand = new Map<string, Violation | undefined>();

/** Checks one mixture, and returns its shortest violation of a requirement, if any. Results are cached. */
async function findViolation(
  assignment: readonly string[],
  configuration: PaxosConfiguration,
): Promise<Violation | undefined> {
  const { acceptors, proposers } = topologyOf(configuration);
  const mutant = [...acceptors, ...proposers]
    .flatMap((actor, index) => (assignment[index] === 'ours' ? [] : [`${actor}=${assignment[index]}`]))
    .join();
  const command = `--mutant ${mutant} --ballots ${configuration.ballots}`;
  if (resultsByCommand.has(command)) return resultsByCommand.get(command);

  const system = findMutant('paxos', mutant)?.build(configuration);
  if (!system) throw new Error(`no such mixture: ${mutant}`);
  const properties = system.properties.filter(({ kind }) => kind === 'requirement').map(({ name }) => name);
  const { counterexample, verdict, distinctStates } = await searchSystem(system, {
    properties,
    symmetry: true,
  });
  if (verdict === 'incomplete') throw new Error(`the check of ${command} did not finish`);

  mixtureCount += 1;
  stateCount += distinctStates;
  process.stderr.write(`\r${mixtureCount} mixtures, ${stateCount.toLocaleString('en')} states`);
  const violation = counterexample && { length: counterexample.length, command };
  resultsByCommand.set(command, violation);
  return violation;
}

for (const [index, versionA] of versions.entries())
  for (const versionB of versions.slice(index + 1)) {
    let shortest: Violation | undefined;
    for (const configuration of CONFIGURATIONS)
      for (const assignment of listAssignments(versionA, versionB, configuration)) {
        const violation = await findViolation(assignment, configuration);
        if (violation && (!shortest || isShorter(violation, shortest))) shortest = violation;
      }
    if (shortest)
      process.stdout.write(
        `\n${nameOf(versionA)} and ${nameOf(versionB)}: ${shortest.length} steps, ${shortest.command}\n`,
      );
  }
process.stderr.write('\n');
process.stdout.write(`${mixtureCount} mixtures, ${stateCount.toLocaleString('en')} states\n`);
