import type { z } from 'zod';
import type { System } from '../../model-check/index.ts';
import {
  AbstractConfiguration,
  ConsensusConfiguration,
  consensus,
  lamportPaxos,
  MultiPaxosConfiguration,
  multiPaxos,
  PaxosConfiguration,
  paxos,
  RaftConfiguration,
  ReplicatedLogConfiguration,
  raft,
  raftDemonstration,
  raftMutants,
  raftMutated,
  replicatedLog,
  voting,
} from '../../spec/index.ts';
import { lockMutants } from '../../spec/log/locks/mutants.ts';
import { LocksConfiguration, locks } from '../../spec/log/locks/system.ts';
import { logMutants, logMutated } from '../../spec/log/mutants/index.ts';
import { mixture } from '../../spec/mixture.ts';
import type { MutantOf } from '../../spec/mutant.ts';
import { demonstration, mutants, mutated } from '../../spec/mutants/index.ts';
import { upgrading } from '../../spec/upgrade.ts';
import { InputError, type Place, parseInput, preview } from '../input-error.ts';
import { expectedNames, nameMeant } from '../names.ts';
import { assignActors, namesActor } from './assignment.ts';

/** A system with any types of states, messages and events. */
// biome-ignore lint/suspicious/noExplicitAny: each system has its own states, messages and events
export type AnySystem = System<any, any, any>;

/** A mutant that the command line knows by name, and which can be checked in the place of its system. */
export interface NamedMutant extends MutantOf<Record<string, unknown>> {
  /** Whether its quorums are what is wrong with it. */
  readonly hasQuorums: boolean;
  build(configuration: unknown): AnySystem;
  /** In its smallest configuration, and there perhaps only some of the runs. */
  demonstration(): AnySystem;
}

/** A system that the command line knows by name. */
export interface NamedSystem {
  readonly name: string;
  readonly summary: string;
  readonly configuration: z.ZodObject;
  readonly mutants: readonly NamedMutant[];
  build(configuration: unknown): AnySystem;
}

function entry<C>(
  name: string,
  summary: string,
  configuration: z.ZodObject & z.ZodType<C>,
  build: (configuration: C) => AnySystem,
  mutants: readonly NamedMutant[] = [],
): NamedSystem {
  return { name, summary, configuration, mutants, build: (input) => build(configuration.parse(input)) };
}

/**
 * The mutants of a system. By default each is demonstrated by all runs of its smallest configuration.
 *
 * @param build validates the configuration
 */
function namedMutants<M extends MutantOf<Record<string, unknown>>>(
  all: readonly M[],
  build: (configuration: M['smallest'], mutant: M) => AnySystem,
  demonstration = (mutant: M) => build(mutant.smallest, mutant),
): NamedMutant[] {
  return all.map((mutant) => ({
    ...mutant,
    hasQuorums: 'quorums' in mutant,
    build: (configuration) => build(configuration as M['smallest'], mutant),
    demonstration: () => demonstration(mutant),
  }));
}

export const systems: readonly NamedSystem[] = [
  entry(
    'paxos',
    'single-decree Paxos: proposers, acceptors, learners',
    PaxosConfiguration,
    paxos,
    namedMutants(mutants, mutated, demonstration),
  ),
  entry(
    'multi-paxos',
    'Multi-Paxos, a replicated log: leaders, acceptors, replicas of a state machine',
    MultiPaxosConfiguration,
    multiPaxos,
    namedMutants(logMutants, logMutated),
  ),
  entry(
    'replicated-log',
    'a replicated log over whatever decides: one server, single-decree Paxos in a row, or Multi-Paxos',
    ReplicatedLogConfiguration,
    replicatedLog,
  ),
  entry(
    'locks',
    'locks with leases over a replicated log: clients and nodes with clocks of different rates',
    LocksConfiguration,
    locks,
    namedMutants(lockMutants, (configuration, { rules }) => locks(configuration, rules)),
  ),
  entry(
    'raft',
    'Raft: servers that elect a leader, which replicates its log',
    RaftConfiguration,
    raft,
    namedMutants(raftMutants, raftMutated, raftDemonstration),
  ),
  entry(
    'lamport-paxos',
    "Lamport's TLA+ module Paxos: acceptors and the set of all messages",
    AbstractConfiguration,
    lamportPaxos,
  ),
  entry(
    'voting',
    "Lamport's TLA+ module Voting: acceptors that see one another's votes",
    AbstractConfiguration,
    voting,
  ),
  entry('consensus', "Lamport's TLA+ module Consensus: a value is chosen", ConsensusConfiguration, consensus),
];

/** Which system to check, as it stands in a report: with it the system can be built again. */
export interface Recipe {
  readonly system: string;
  readonly configuration: Record<string, unknown>;
  readonly mutant: string | null;
  /** Whether to explore only the runs that demonstrate the mutant in the gallery, if it names some. */
  readonly demonstration?: boolean;
}

export function findSystem(name: string, place: Place): NamedSystem {
  const system = named(systems, name);
  if (system) return system;
  throw new InputError(
    `${place(['system'])}: ${preview(name)}: expected the path of a module (./my-system.ts), or one of ${expectedNames(name, namesOf(systems))}`,
  );
}

const namesOf = (all: readonly { readonly name: string }[]) => all.map(({ name }) => name);

/** Finds an item by its name, in any letter case. */
function named<T extends { readonly name: string }>(all: readonly T[], written: unknown): T | undefined {
  const name = typeof written === 'string' ? nameMeant(written, namesOf(all)) : undefined;
  return all.find((each) => each.name === name);
}

/** The canonical names of a system and a mutant; unknown names are returned unchanged. */
export function namesMeant(
  system: unknown,
  mutant: unknown,
): { readonly system: unknown; readonly mutant: unknown } {
  return {
    system: named(systems, system)?.name ?? system,
    mutant: findMutant(system, mutant)?.name ?? mutant,
  };
}

/** A system that was built from a recipe. */
export interface Built {
  readonly system: AnySystem;
  /** With the defaults filled in. */
  readonly configuration: Record<string, unknown>;
}

/**
 * Builds a system.
 *
 * @param place names the source of a part of the configuration, of `system` or of `mutant`
 */
export function buildSystem(recipe: Recipe, place: Place): Built {
  const { system: name, configuration, mutant } = recipe;
  const system = findSystem(name, place);
  const found = mutant === null ? undefined : mutantOf(system, mutant, place);
  const parsed = parseInput(system.configuration, configuration, place);
  if (!found) return { configuration: parsed, system: system.build(parsed) };
  const { quorums } = parsed;
  if (found.hasQuorums && quorums !== undefined) {
    throw new InputError(
      `${place(['quorums'])}: ${preview(quorums)}: the mutant ${found.name} has quorums of its own; expected none`,
    );
  }
  const broken = recipe.demonstration ? found.demonstration() : found.build(parsed);
  return { configuration: parsed, system: broken };
}

/** The mutant of that name of a system, if there are both; an upgrade, as `upgrade:NAME` and `upgrade:NAME:NAME`; or actors of several, as `a3=NAME`. */
export function findMutant(system: unknown, name: unknown): NamedMutant | undefined {
  const found = named(systems, system);
  if (!found) return undefined;
  const parts = String(name).split(',');
  if (parts.some(namesActor)) return mixtureOf(found, parts);
  const [kind, ...versions] = String(name).split(':');
  return kind?.toLowerCase() === 'upgrade' ? upgradeBetween(found, versions) : named(found.mutants, name);
}

/** Mutants for single actors, each as `a3=NAME`. A bare name applies to all other actors; without one these are correct. */
function mixtureOf(system: NamedSystem, texts: readonly string[]): NamedMutant | undefined {
  const parts = texts.map((text) => {
    const [name = '', actor] = text.split('=').reverse();
    return { actor, version: named(system.mutants, name) };
  });
  if (parts.some(({ version }) => !version || version.hasQuorums)) return undefined;
  const versions = parts.map(({ version }) => version as NamedMutant);
  const played = parts.map(({ actor, version }) =>
    actor ? `${actor}=${version?.name}` : (version?.name ?? ''),
  );
  const build = (configuration: unknown) => {
    const plain = system.build(configuration);
    const assignment = assignActors(
      '--mutant',
      played,
      plain.actors.map(({ name }) => name),
    );
    const built = [...assignment].flatMap(([name, ids]) => {
      const version = versions.find((each) => each.name === name)?.build(configuration) as AnySystem;
      return ids.map((id) => [id, version] as const);
    });
    const covers = [...assignment].map(([name, ids]) => `${ids.join(', ')}: mutant ${name}`);
    const mixed = mixture(plain, new Map(built));
    return { ...mixed, covers: [...mixed.covers, ...covers] };
  };
  const { smallest } = versions.at(-1) as NamedMutant;
  return {
    name: played.join(),
    breaks: `Several versions in one cluster: ${played.join(', ')}.`,
    who: 'Whoever runs a cluster while it is upgraded.',
    smallest,
    hasQuorums: false,
    build,
    demonstration: () => build(smallest),
  };
}

/** Two versions in one cluster: the first is ours, if only one is named. */
function upgradeBetween(system: NamedSystem, names: readonly string[]): NamedMutant | undefined {
  const versions = names.map((name) => named(system.mutants, name));
  const newer = versions.at(-1);
  if (!newer || versions.length > 2 || versions.some((each) => each === undefined || each.hasQuorums))
    return undefined;
  const older = versions.length === 2 ? (versions[0] as NamedMutant) : undefined;
  const build = (configuration: unknown) =>
    upgrading((older ?? system).build(configuration), newer.build(configuration));
  return {
    name: ['upgrade', ...(older ? [older.name] : []), newer.name].join(':'),
    breaks: `Each process may restart as another version, with what is on its disk, and back again: from ${older?.name ?? 'the right one'} to ${newer.name}.`,
    who: 'Whoever upgrades a cluster node by node.',
    smallest: newer.smallest,
    hasQuorums: false,
    build,
    demonstration: () => build(newer.smallest),
  };
}

function mutantOf(system: NamedSystem, name: string, place: Place): NamedMutant {
  const found = findMutant(system.name, name);
  if (found) return found;
  const having = namesOf(systems.filter(({ mutants: broken }) => broken.length > 0));
  const expected =
    system.mutants.length > 0
      ? `expected, for the system ${system.name}, one of ${expectedNames(name, namesOf(system.mutants))}`
      : `${system.name} has no mutants; expected the system ${having.join(' or ')}`;
  throw new InputError(`${place(['mutant'])}: ${preview(name)}: ${expected}`);
}
