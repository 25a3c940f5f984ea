/**
 * npm run mixtures: finds pairs of safe versions of Paxos that are unsafe in one cluster. Tries every pair among our roles
 * and the gallery's harmless mutants, with every assignment of acceptors and proposers, and prints the shortest
 * counterexample of each pair that violates a requirement.
 */
import { check } from '../model-check/index.ts';
import { type Mutant, mutants, PaxosConfiguration, topologyOf } from '../spec/index.ts';
import { rolesOf } from '../src/conformance/programs/known-mistakes.ts';
import { findMutant } from '../src/systems/registry.ts';

/** A version: a mutant, or our roles. */
type Version = Mutant | undefined;

const BOUNDS = [{ ballots: [1, 2] }, { ballots: [2, 1] }].map((bounds) => PaxosConfiguration.parse(bounds));
const versions: readonly Version[] = [undefined, ...mutants.filter(({ harmless }) => harmless)];
const nameOf = (version: Version) => version?.name ?? 'ours';

/** The version that runs an actor. A version that ignores nacks behaves like ours here, since these bounds have no nacks. */
function playerOf(version: Version, role: 'acceptor' | 'proposer'): string {
  const isOurs = !version || !rolesOf(version).includes(role) || version.smallest.nacks === true;
  return isOurs ? 'ours' : version.name;
}

/** The assignments of two versions to the actors, except the uniform ones. Acceptors are interchangeable. */
function shares(one: Version, other: Version, configuration: PaxosConfiguration): string[][] {
  const { acceptors, proposers } = topologyOf(configuration);
  const players = (version: Version) => [
    ...acceptors.map(() => playerOf(version, 'acceptor')),
    ...proposers.map(() => playerOf(version, 'proposer')),
  ];
  const [all, others] = [players(one), players(other)];
  const found = new Map<string, string[]>();
  for (let count = 0; count <= acceptors.length; count++)
    for (let set = 0; set < 2 ** proposers.length; set++) {
      const isOther = (at: number) =>
        at < acceptors.length ? at < count : (set & (1 << (at - acceptors.length))) !== 0;
      const share = all.map((player, at) => (isOther(at) ? (others[at] as string) : player));
      if (share.join() !== all.join() && share.join() !== others.join()) found.set(share.join(), share);
    }
  return [...found.values()];
}

interface Found {
  readonly length: number;
  readonly command: string;
}

/** Ties are broken by the shorter description of the mixture. */
const isShorter = (one: Found, other: Found) =>
  one.length === other.length ? one.command.length < other.command.length : one.length < other.length;

let tried = 0;
let states = 0;
const known = new Map<string, Found | undefined>();

/** The shortest counterexample to a requirement, if there is one. */
async function broken(
  share: readonly string[],
  configuration: PaxosConfiguration,
): Promise<Found | undefined> {
  const { acceptors, proposers } = topologyOf(configuration);
  const mutant = [...acceptors, ...proposers]
    .flatMap((actor, at) => (share[at] === 'ours' ? [] : [`${actor}=${share[at]}`]))
    .join();
  const command = `--mutant ${mutant} --ballots ${configuration.ballots}`;
  if (known.has(command)) return known.get(command);
  const system = findMutant('paxos', mutant)?.build(configuration);
  if (!system) throw new Error(`no such mixture: ${mutant}`);
  const properties = system.properties.filter(({ kind }) => kind === 'requirement').map(({ name }) => name);
  const { counterexample, verdict, distinctStates } = await check(system, { properties, symmetry: true });
  if (verdict === 'incomplete') throw new Error(`${command} is not explored to the end`);
  tried += 1;
  states += distinctStates;
  process.stderr.write(`\r${tried} mixtures, ${states.toLocaleString('en')} states`);
  const found = counterexample && { length: counterexample.length, command };
  known.set(command, found);
  return found;
}

for (const [at, one] of versions.entries())
  for (const other of versions.slice(at + 1)) {
    let shortest: Found | undefined;
    for (const configuration of BOUNDS)
      for (const share of shares(one, other, configuration)) {
        const found = await broken(share, configuration);
        if (found && (!shortest || isShorter(found, shortest))) shortest = found;
      }
    if (shortest)
      process.stdout.write(
        `\n${nameOf(one)} and ${nameOf(other)}: ${shortest.length} steps, ${shortest.command}\n`,
      );
  }
process.stderr.write('\n');
process.stdout.write(`${tried} mixtures, ${states.toLocaleString('en')} states\n`);
