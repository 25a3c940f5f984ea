import type { Counterexample } from '../../../model-check/internal.ts';
import { type ReplayedRun, replayRun } from '../../runs/replay.ts';
import type { OpaqueSystem } from './local-state.ts';
import { blameProgram, findFirstFailure } from './repeat-run.ts';
import type { ExternalRole } from './role.ts';
import { WELL_BEHAVED_PROPERTY } from './well-behaved.ts';

/** A saved report with a counterexample. Each kind validates the other fields that it reads. */
export interface SavedViolation {
  readonly system: string;
  readonly configuration: Readonly<Record<string, unknown>>;
  readonly counterexample: Counterexample;
  readonly properties?: readonly { readonly name: string; readonly kind?: string | undefined }[] | undefined;
}

export interface Replay extends ReplayedRun {
  readonly system: OpaqueSystem;
}

/** Returns the violated property, and the requirements that the run may violate instead after a wrong fix. */
export const listReplayedProperties = ({ counterexample, properties = [] }: SavedViolation): string[] => [
  ...new Set([
    counterexample.property,
    ...properties.flatMap(({ name, kind }) => (kind === 'requirement' ? name : [])),
  ]),
];

/** Takes the recorded steps with the reference checker. The programs may report other states than they did. */
export function replayOnPrograms(
  system: OpaqueSystem,
  roles: readonly ExternalRole[],
  saved: SavedViolation,
): Replay {
  const { counterexample } = saved;
  for (const role of roles) role.prepareForWalks();
  const { offered, ...run } = replayRun(system, counterexample, listReplayedProperties(saved));
  run.differences.doubt ??= findDoubt(counterexample, run.steps, offered);
  if (run.replayed || counterexample.property !== WELL_BEHAVED_PROPERTY) return { ...run, system };

  for (const role of roles) role.startNewProcess();
  const failure = findFirstFailure(roles, run.steps);
  return failure
    ? { ...run, system, replayed: blameProgram(run.steps, failure.facts), alsoChecked: undefined }
    : { ...run, system };
}

export const NOTHING_DELIVERED = 'none of its messages is sent any more';

/**
 * A program that sends nothing, or whose timer has a new name, violates nothing in the saved steps, but is not fixed.
 *
 * @param offered the events that were enabled at some point of the replay
 */
export function findDoubt(
  { steps: recorded, recovery }: Counterexample,
  taken: Counterexample['steps'],
  offered: readonly unknown[],
): string | undefined {
  const faults = recorded.slice(0, recovery && recovery.start - 1);
  const hasDelivery = (steps: Counterexample['steps']) => steps.some(({ message }) => message !== null);
  if (hasDelivery(faults) && !hasDelivery(taken)) return NOTHING_DELIVERED;
  const names = new Set(offered.map(nameCapability));
  const missing = faults.find(({ event }) => nameCapability(event) && !names.has(nameCapability(event)));
  return (
    missing &&
    `step ${missing.number} needs ${nameCapability(missing.event)}, which no program offers in the run`
  );
}

function nameCapability(event: unknown): string | undefined {
  const { type, name } = Object(event);
  if (type === 'crash') return 'a restart';
  if (type === 'read') return 'a read';
  return type === 'timer' || type === 'election' ? `the timer ${name}` : undefined;
}

/** Returns the replay that is closest to the saved run. One that still has a violation comes first. */
export async function replayOnAny<T>(
  candidates: readonly T[],
  replay: (candidate: T) => Promise<Replay>,
): Promise<Replay> {
  const countDifferences = ({ differences }: Replay) => differences.skipped + differences.changed;
  const results: Replay[] = [];
  for (const candidate of candidates) {
    const result = await replay(candidate);
    if (result.replayed && !result.alsoChecked && countDifferences(result) === 0) return result;
    results.push(result);
  }
  results.sort((a, b) => countDifferences(a) - countDifferences(b));
  return (
    results.find(({ replayed, alsoChecked }) => replayed && !alsoChecked) ??
    results.find(({ replayed }) => replayed) ??
    results[0]!
  );
}
