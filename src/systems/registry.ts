/**
 * The registry of built-in systems and their mutants. It turns names and a configuration, as they appear on
 * the command line or in a report, into a system that the checker can explore.
 *
 * A mutant's *demonstration* is the mutant in the configuration `smallest`, restricted by `hears`.
 */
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
  PlainMultiPaxosConfiguration,
  paxos,
  plainMultiPaxos,
  RaftConfiguration,
  ReplicatedLogConfiguration,
  raft,
  raftDemonstration,
  raftMutants,
  raftMutated,
  replicatedLog,
  voting,
} from '../../spec/index.ts';
import { lockMutants } from '../../spec/leases/locks/mutants.ts';
import { lockRules } from '../../spec/leases/locks/roles.ts';
import { LocksConfiguration, locks } from '../../spec/leases/locks/system.ts';
import { logMutants, logMutated } from '../../spec/multi-paxos/mutants/index.ts';
import { demonstration, mutants, mutated } from '../../spec/mutants/index.ts';
import { mixVersions } from '../../spec/shared/mixture.ts';
import type { MutantOf } from '../../spec/shared/mutant.ts';
import { withRollingUpgrades } from '../../spec/shared/upgrade.ts';
import { InputError, type PlaceFormatter, parseInput, previewValue } from '../support/input-error.ts';
import { findMatchingName, listNamesWithSuggestion } from '../support/names.ts';
import { assignActors, isForSingleActor } from './assignment.ts';

/** A system with any types of states, messages and events. */
// biome-ignore lint/suspicious/noExplicitAny: each system has its own states, messages and events
export type AnySystem = System<any, any, any>;

/** A mutant that `--mutant` can select, to be checked instead of the correct system. */
export interface NamedMutant extends MutantOf<Record<string, unknown>> {
  /** Whether the mutant's mistake is in its quorums. Such a mutant defines the quorums itself. */
  readonly definesQuorums: boolean;
  /**
   * Whether the mutant's mistake is in a rule that the properties evaluate, and not in an actor's steps. A
   * cluster has one set of properties, so such a mutant cannot be combined with another version.
   */
  readonly changesProperties?: boolean;
  build(configuration: unknown): AnySystem;
  /** Builds the mutant's demonstration. */
  buildDemonstration(): AnySystem;
}

/** A built-in system, which the command line can select by name. */
export interface NamedSystem {
  readonly name: string;
  /** A one-line description, as `synod list` prints it. */
  readonly summary: string;
  /** The schema of the system's configuration. */
  readonly configuration: z.ZodObject;
  readonly mutants: readonly NamedMutant[];
  /** Validates a configuration, fills in its defaults, and builds the system. */
  build(configuration: unknown): AnySystem;
}

function toNamedSystem<Configuration>(
  name: string,
  summary: string,
  schema: z.ZodObject & z.ZodType<Configuration>,
  build: (configuration: Configuration) => AnySystem,
  mutants: readonly NamedMutant[] = [],
): NamedSystem {
  return { name, summary, configuration: schema, mutants, build: (input) => build(schema.parse(input)) };
}

/**
 * Adapts the mutants of one system to the common interface `NamedMutant`.
 *
 * @param build builds a mutant, and must validate the configuration itself
 * @param buildDemonstration builds the system that demonstrates a mutant. The default has all runs of the
 *   mutant's smallest configuration.
 */
function toNamedMutants<M extends MutantOf<Record<string, unknown>>>(
  definitions: readonly M[],
  build: (configuration: M['smallest'], mutant: M) => AnySystem,
  buildDemonstration = (mutant: M) => build(mutant.smallest, mutant),
): NamedMutant[] {
  return definitions.map((mutant) => ({
    ...mutant,
    definesQuorums: 'quorums' in mutant,
    build: (configuration) => build(configuration as M['smallest'], mutant),
    buildDemonstration: () => buildDemonstration(mutant),
  }));
}

/** The built-in systems, in the order in which `synod list` prints them. */
export const systems: readonly NamedSystem[] = [
  toNamedSystem(
    'paxos',
    'single-decree Paxos: proposers, acceptors, learners',
    PaxosConfiguration,
    paxos,
    toNamedMutants(mutants, mutated, demonstration),
  ),
  toNamedSystem(
    'multi-paxos',
    'Multi-Paxos, a replicated log: leaders, acceptors, replicas of a state machine',
    MultiPaxosConfiguration,
    multiPaxos,
    toNamedMutants(logMutants, logMutated),
  ),
  toNamedSystem(
    'plain-multi-paxos',
    'the plain roles of Multi-Paxos, without reads, snapshots, elections or reconfiguration',
    PlainMultiPaxosConfiguration,
    plainMultiPaxos,
  ),
  toNamedSystem(
    'replicated-log',
    'a replicated log whose slots are decided by one server, by repeated single-decree Paxos, or by Multi-Paxos',
    ReplicatedLogConfiguration,
    replicatedLog,
  ),
  toNamedSystem(
    'locks',
    'locks with leases over a replicated log: clients and nodes with clocks of different rates',
    LocksConfiguration,
    locks,
    toNamedMutants(
      lockMutants.map((mutant) => ({
        ...mutant,
        changesProperties: mutant.rules.holdFor !== lockRules.holdFor,
      })),
      (configuration, { rules }) => locks(configuration, rules),
    ),
  ),
  toNamedSystem(
    'raft',
    'Raft: servers that elect a leader, which replicates its log',
    RaftConfiguration,
    raft,
    toNamedMutants(raftMutants, raftMutated, raftDemonstration),
  ),
  toNamedSystem(
    'lamport-paxos',
    "Lamport's TLA+ module Paxos: acceptors and the set of all messages",
    AbstractConfiguration,
    lamportPaxos,
  ),
  toNamedSystem(
    'voting',
    "Lamport's TLA+ module Voting: acceptors that see one another's votes",
    AbstractConfiguration,
    voting,
  ),
  toNamedSystem(
    'consensus',
    "Lamport's TLA+ module Consensus: a value is chosen",
    ConsensusConfiguration,
    consensus,
  ),
];

/** Everything that is needed to build a system. Reports record this, so that the system can be rebuilt. */
export interface Recipe {
  /** The name of a built-in system, or the path of a user's module. */
  readonly system: string;
  readonly configuration: Record<string, unknown>;
  /** The name of a mutant, or null for the correct system. */
  readonly mutant: string | null;
  /** Whether to build the mutant's demonstration, instead of the mutant in `configuration`. */
  readonly demonstration?: boolean;
}

/**
 * Returns the built-in system with the given name.
 *
 * @param locate describes where the name came from, for the error message
 * @throws InputError if there is no such system
 */
export function findSystem(name: string, locate: PlaceFormatter): NamedSystem {
  const system = findByName(systems, name);
  if (system) return system;
  throw new InputError(
    `${locate(['system'])}: ${previewValue(name)}: expected the path of a module (./my-system.ts), or one of ${listNamesWithSuggestion(name, listNames(systems))}`,
  );
}

const listNames = (items: readonly { readonly name: string }[]) => items.map(({ name }) => name);

/** Finds an item by its name, ignoring letter case. */
function findByName<T extends { readonly name: string }>(items: readonly T[], input: unknown): T | undefined {
  const name = typeof input === 'string' ? findMatchingName(input, listNames(items)) : undefined;
  return items.find((item) => item.name === name);
}

/** Returns the canonical spelling of a system's name and a mutant's name. Unknown names stay unchanged. */
export function canonicalizeNames(
  system: unknown,
  mutant: unknown,
): { readonly system: unknown; readonly mutant: unknown } {
  return {
    system: findByName(systems, system)?.name ?? system,
    mutant: findMutant(system, mutant)?.name ?? mutant,
  };
}

/** A system that was built from a recipe. */
export interface BuiltSystem {
  readonly system: AnySystem;
  /** The recipe's configuration, with the defaults filled in. */
  readonly configuration: Record<string, unknown>;
}

/**
 * Builds the built-in system or the mutant that a recipe describes.
 *
 * @param locate describes where `system`, `mutant` or a field of the configuration came from, for errors
 * @throws InputError if a name is unknown or the configuration is invalid
 */
export function buildSystem(recipe: Recipe, locate: PlaceFormatter): BuiltSystem {
  const { system: systemName, configuration, mutant: mutantName } = recipe;
  const system = findSystem(systemName, locate);
  const mutant = mutantName === null ? undefined : requireMutant(system, mutantName, locate);
  const parsed = parseInput(system.configuration, configuration, locate);
  if (!mutant) return { configuration: parsed, system: system.build(parsed) };

  const { quorums } = parsed;
  if (mutant.definesQuorums && quorums !== undefined) {
    throw new InputError(
      `${locate(['quorums'])} cannot be used with the mutant ${mutant.name}, which has quorums of its own`,
    );
  }
  const mutantSystem = recipe.demonstration ? mutant.buildDemonstration() : mutant.build(parsed);
  return { configuration: parsed, system: mutantSystem };
}

/**
 * Finds a mutant of a system, or returns undefined if either is unknown. `mutantName` has one of these forms:
 *
 * - `NAME`: a mutant that the system defines.
 * - `a3=NAME,...`: a mixture, in which different actors run different mutants.
 * - `upgrade:NAME` or `upgrade:OLD:NEW`: an upgrade, in which actors switch between two versions.
 */
export function findMutant(systemName: unknown, mutantName: unknown): NamedMutant | undefined {
  const system = findByName(systems, systemName);
  if (!system) return undefined;

  const parts = String(mutantName).split(',');
  if (parts.some(isForSingleActor)) return createMixtureMutant(system, parts);

  const [prefix, ...versionNames] = String(mutantName).split(':');
  return prefix?.toLowerCase() === 'upgrade'
    ? createUpgradeMutant(system, versionNames)
    : findByName(system.mutants, mutantName);
}

/**
 * Creates a mutant in which different actors run different mutants. A part `a3=NAME` applies to one actor,
 * and a plain `NAME` applies to all other actors. Without a plain name, the other actors are correct.
 *
 * @returns undefined if a part names an unknown mutant, or a mutant that defines its own quorums
 */
function createMixtureMutant(system: NamedSystem, partTexts: readonly string[]): NamedMutant | undefined {
  const parts = partTexts.map((text) => {
    // Reversing puts the mutant's name first, whether or not an actor precedes it.
    const [name = '', actor] = text.split('=').reverse();
    return { actor, version: findByName(system.mutants, name) };
  });
  if (parts.some(({ version }) => !version || version.definesQuorums)) return undefined;
  const versions = parts.map(({ version }) => version as NamedMutant);
  const canonicalParts = parts.map(({ actor, version }) =>
    actor ? `${actor}=${version?.name}` : (version?.name ?? ''),
  );

  const build = (configuration: unknown) => {
    rejectUnmixable(versions, configuration);
    const correctSystem = system.build(configuration);
    const actorsByMutant = assignActors(
      '--mutant',
      canonicalParts,
      correctSystem.actors.map(({ name }) => name),
    );
    const systemByActor = [...actorsByMutant].flatMap(([name, actorIds]) => {
      const mutantSystem = versions
        .find((version) => version.name === name)
        ?.build(configuration) as AnySystem;
      return actorIds.map((id) => [id, mutantSystem] as const);
    });
    const covers = [...actorsByMutant].map(([name, actorIds]) => `${actorIds.join(', ')}: mutant ${name}`);
    const mixedSystem = mixVersions(correctSystem, new Map(systemByActor));
    return { ...mixedSystem, covers: [...mixedSystem.covers, ...covers] };
  };

  const { smallest } = versions.at(-1) as NamedMutant;
  return {
    name: canonicalParts.join(),
    breaks: `Several versions run in one cluster: ${canonicalParts.join(', ')}.`,
    who: 'Anyone who keeps a cluster running during an upgrade.',
    smallest,
    definesQuorums: false,
    build,
    buildDemonstration: () => build(smallest),
  };
}

/**
 * Creates a mutant in which each actor may restart as the older or the newer of two versions. If only one
 * mutant is named, the older version is the correct system.
 *
 * @returns undefined unless `names` has one or two known mutants, none of which defines its own quorums
 */
function createUpgradeMutant(system: NamedSystem, names: readonly string[]): NamedMutant | undefined {
  const versions = names.map((name) => findByName(system.mutants, name));
  const newer = versions.at(-1);
  if (
    !newer ||
    versions.length > 2 ||
    versions.some((version) => version === undefined || version.definesQuorums)
  )
    return undefined;

  const older = versions.length === 2 ? versions[0]! : undefined;
  const build = (configuration: unknown) => {
    if (older !== newer) rejectUnmixable([older, newer], configuration);
    return withRollingUpgrades((older ?? system).build(configuration), newer.build(configuration));
  };
  return {
    name: ['upgrade', ...(older ? [older.name] : []), newer.name].join(':'),
    breaks: `Each process may be upgraded from ${older?.name ?? 'the correct version'} to ${newer.name}, and downgraded again, keeping the state on its disk.`,
    who: 'Anyone who upgrades a cluster node by node.',
    smallest: newer.smallest,
    definesQuorums: false,
    build,
    buildDemonstration: () => build(newer.smallest),
  };
}

/** Throws an InputError for a version whose mistake would be lost in a cluster with other versions. */
function rejectUnmixable(versions: readonly (NamedMutant | undefined)[], configuration: unknown): void {
  if ((configuration as { readonly recovery?: boolean }).recovery)
    throw new InputError(
      '--recovery cannot be checked in a cluster with several versions: a recovery runs one version in all actors',
    );
  const unmixable = versions.find((version) => version?.changesProperties);
  if (!unmixable) return;
  throw new InputError(
    `the mutant ${unmixable.name} cannot be combined with another version: its mistake is in a rule that the properties apply to all actors`,
  );
}

/** Returns the mutant with the given name, or throws an InputError that lists the valid choices. */
function requireMutant(system: NamedSystem, name: string, locate: PlaceFormatter): NamedMutant {
  const mutant = findMutant(system.name, name);
  if (mutant) return mutant;

  const systemsWithMutants = listNames(systems.filter((candidate) => candidate.mutants.length > 0));
  const expectation =
    system.mutants.length > 0
      ? `expected, for the system ${system.name}, one of ${listNamesWithSuggestion(name, listNames(system.mutants))}`
      : `${system.name} has no mutants; expected the system ${systemsWithMutants.join(' or ')}`;
  throw new InputError(`${locate(['mutant'])}: ${previewValue(name)}: ${expectation}`);
}
