/**
 * A caught mutant shows that a configuration can reveal a bug. A control runs the correct system in that same
 * configuration, so that the suite also notices the bug if somebody edits it into the correct system.
 */
import { canonical } from '../../../model-check/index.ts';
import type { MutantOf } from '../../../spec/mutant.ts';
import { demonstrating } from '../../../spec/mutants/index.ts';
import { raftRestrictedTo } from '../../../spec/raft/mutants/mutant.ts';
import { type AnySystem, type Built, buildSystem, findSystem, systems } from '../registry.ts';
import { type SuiteEntry, soundEntries } from './entries.ts';

type Hears = NonNullable<MutantOf<unknown>['hears']>;

const place = (path: readonly PropertyKey[]) => `suite: ${path.map(String).join('.')}`;

/** For each system whose mutants may name the requests that are delivered: the restriction to those runs. */
const RESTRICTIONS: Readonly<Record<string, (system: AnySystem, hears: Hears) => AnySystem>> = {
  paxos: (system, hears) => demonstrating(system, { hears }),
  raft: raftRestrictedTo,
};

/** Builds the system of an entry, restricted to the runs that the entry names. */
export function buildEntry(entry: SuiteEntry): Built {
  const built = buildSystem(entry, place);
  if (!entry.hears) return built;
  const restrict = RESTRICTIONS[entry.system];
  if (!restrict) throw new Error(`the suite cannot restrict the runs of ${entry.system}`);
  return { ...built, system: restrict(built.system, entry.hears) };
}

/** Two entries have the same key if they explore the same runs, whichever defaults they spell out. */
function runsKey({ system, configuration, hears }: SuiteEntry): string {
  return canonical([system, findSystem(system, place).configuration.parse(configuration), hears ?? null]);
}

function deriveControls(): SuiteEntry[] {
  const covered = new Set(soundEntries.map(runsKey));
  const controls: SuiteEntry[] = [];
  for (const { name: system, mutants } of systems)
    for (const { harmless, smallest, hears } of mutants) {
      const whole: SuiteEntry = { system, configuration: smallest, mutant: null, expected: 'safe' };
      const control = hears ? { ...whole, hears } : whole;
      if (harmless !== undefined || covered.has(runsKey(whole)) || covered.has(runsKey(control))) continue;
      covered.add(runsKey(control));
      controls.push(control);
    }
  return controls;
}

/** The correct systems in all runs that catch a mutant, except the runs that `soundEntries` already explore. */
export const controlEntries: readonly SuiteEntry[] = deriveControls();
