/** Takes random walks through a system in which external programs play some of the actors. */
import {
  asKnownPure,
  type EpisodeHooks,
  type SimulationOptions,
  type SimulationReport,
  simulateWithHooks,
} from '../../../model-check/internal.ts';
import type { AnyEvent, AnyMessage, OpaqueSystem } from './local-state.ts';
import { blameProgram, findFirstFailure, MAX_REPEATED_STEPS } from './repeat-run.ts';
import type { ExternalRole } from './role.ts';
import { WELL_BEHAVED_PROPERTY } from './well-behaved.ts';

/** The recorded responses save calls, but are freed after about this many, so that long walks need no more memory. */
const MAX_RECORDED_CALLS = 40_000;

/**
 * Takes the walks, and checks `well-behaved` even if it is not selected. Walks claim nothing about other runs, so
 * only the calls of some walks by episodes are repeated, and those of their counterexample.
 *
 * @param system a system that already contains the started programs
 * @param repeatsWalks whether walks without a violation are repeated too
 */
export function walkPrograms(
  system: OpaqueSystem,
  roles: readonly ExternalRole[],
  { properties, signal, ...options }: SimulationOptions,
  hooks: Omit<EpisodeHooks<unknown, AnyMessage, AnyEvent>, 'onTablesDropped' | 'repeat'> = {},
  repeatsWalks = true,
): Promise<SimulationReport> {
  const abandonment = new AbortController();
  for (const role of roles) {
    role.prepareForWalks();
    // A program that has hung is no longer called, and would seem to ignore its inputs while a run is shortened.
    role.shouldStop = () => {
      if (role.isAbandoned) abandonment.abort();
      return false;
    };
  }
  let forgottenCalls = 0;
  const onTablesDropped = () => {
    const calls = roles.reduce((sum, { callCount }) => sum + callCount, 0);
    if (calls - forgottenCalls < MAX_RECORDED_CALLS) return;
    forgottenCalls = calls;
    for (const role of roles) role.forgetResponses();
  };

  const repeat: EpisodeHooks<unknown, AnyMessage, AnyEvent>['repeat'] = (run, shown) => {
    if (shown ? shown.property === WELL_BEHAVED_PROPERTY : !repeatsWalks) return undefined;
    if (shown) for (const role of roles) role.startNewProcess();
    const failure = findFirstFailure(roles, run.listSteps().slice(0, shown?.length ?? MAX_REPEATED_STEPS));
    return failure && blameProgram(run.describeSteps(failure.length), failure.facts);
  };
  return simulateWithHooks(
    asKnownPure(system),
    {
      ...options,
      ...(properties && { properties: [...new Set([WELL_BEHAVED_PROPERTY, ...properties])] }),
      signal: AbortSignal.any([abandonment.signal, ...(signal ? [signal] : [])]),
    },
    { ...hooks, onTablesDropped, repeat },
  );
}
