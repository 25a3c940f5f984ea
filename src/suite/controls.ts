/**
 * A caught mutant shows that a configuration can reveal a bug. A control runs the correct system in that same
 * configuration, so that the suite also notices the bug if somebody edits it into the correct system.
 *
 * An *entry* is one search of `synod suite`, with its expected result. A mutant's `smallest` is the
 * configuration that catches it. If that is too large to explore, `hears` lists the only *requests* that each
 * acceptor or server receives: messages such as `prepare 1.p1`, not requests of clients. `harmless` is set
 * for a mutant that violates no requirement, which needs no control.
 */
import { canonical } from '../../model-check/internal.ts';
import { restrictToDemonstration } from '../../spec/mutants/index.ts';
import { restrictRaftDeliveries } from '../../spec/raft/mutants/mutant.ts';
import { type MutantOf, restrictDeliveries } from '../../spec/shared/mutant.ts';
import { type AnySystem, type BuiltSystem, buildSystem, findSystem, systems } from '../systems/registry.ts';
import { correctEntries } from './entries.ts';
import type { SuiteEntry } from './entry.ts';

/** The only requests that each actor receives, keyed by the actor's name. All other requests are lost. */
type DeliveredRequests = NonNullable<MutantOf<unknown>['hears']>;

/** Describes where a field of an entry is, for error messages. */
const locateInSuite = (path: readonly PropertyKey[]) => `suite: ${path.map(String).join('.')}`;

/**
 * The functions that restrict a system to the runs in which only certain requests are delivered, keyed by the
 * system's name. Only the entries of these systems use such a restriction.
 */
const RESTRICT_BY_SYSTEM: Readonly<
  Record<string, (system: AnySystem, hears: DeliveredRequests) => AnySystem>
> = {
  paxos: (system, hears) => restrictToDemonstration(system, { hears }),
  'multi-paxos': (system, hears) =>
    restrictDeliveries(system, hears, ({ type, from }) =>
      ['prepare', 'accept', 'confirm'].includes(type) ? from : undefined,
    ),
  raft: restrictRaftDeliveries,
};

/** Builds the system of an entry, restricted to the runs that the entry's `hears` field allows. */
export function buildEntry(entry: SuiteEntry): BuiltSystem {
  const built = buildSystem(entry, locateInSuite);
  if (!entry.hears) return built;

  const restrict = RESTRICT_BY_SYSTEM[entry.system];
  if (!restrict) throw new Error(`the suite cannot restrict the runs of ${entry.system}`);
  return { ...built, system: restrict(built.system, entry.hears) };
}

/** Returns a key that is equal for entries that explore the same runs, whichever defaults they spell out. */
function computeRunsKey({ system, configuration, hears }: SuiteEntry): string {
  return canonical([
    system,
    findSystem(system, locateInSuite).configuration.parse(configuration),
    hears ?? null,
  ]);
}

/** Returns a control for each mutant that must be caught, unless another entry already explores its runs. */
function deriveControls(): SuiteEntry[] {
  const coveredKeys = new Set(correctEntries.map(computeRunsKey));
  const controls: SuiteEntry[] = [];
  for (const { name: system, mutants } of systems)
    for (const { harmless, smallest, hears } of mutants) {
      // `safe` expects no violation, but does not require that the coverage goals are reached.
      const unrestricted: SuiteEntry = { system, configuration: smallest, mutant: null, expected: 'safe' };
      const control = hears ? { ...unrestricted, hears } : unrestricted;
      // An entry that explores all runs of the configuration also covers the restricted runs.
      if (
        harmless !== undefined ||
        coveredKeys.has(computeRunsKey(unrestricted)) ||
        coveredKeys.has(computeRunsKey(control))
      )
        continue;
      coveredKeys.add(computeRunsKey(control));
      controls.push(control);
    }
  return controls;
}

/**
 * The controls: the correct system in each configuration that catches a mutant, unless an entry of
 * `correctEntries` already explores the same runs.
 */
export const controlEntries: readonly SuiteEntry[] = deriveControls();
