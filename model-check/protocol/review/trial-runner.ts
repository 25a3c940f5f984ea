import type { Envelope, System } from '../../system/system.ts';

/** Runs the trials of the handlers, and resolves when the work that they have left to the host's timers is done. */
export type TrialRunner = (runTrials: () => void) => Promise<void>;

/** A design may come from another copy of this package, which `Symbol.for` gives the same key. */
const TRIAL_RUNNER = Symbol.for('synod.trialRunner');

/** Returns a copy of a plain system whose review uses `runner`. The checker itself knows no timers. */
export function withTrialRunner<S, M extends Envelope, E>(
  system: System<S, M, E>,
  runner: TrialRunner,
): System<S, M, E> {
  const { reviewExploration } = system;
  if (!reviewExploration) return system;
  return {
    ...system,
    reviewExploration: (explored) => reviewExploration(Object.assign(explored, { [TRIAL_RUNNER]: runner })),
  };
}

export const getTrialRunner = (explored: object): TrialRunner =>
  (explored as { [TRIAL_RUNNER]?: TrialRunner })[TRIAL_RUNNER] ?? (async (runTrials) => runTrials());
