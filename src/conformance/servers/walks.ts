/** What the walks through Raft servers and through Multi-Paxos servers share: threads, warnings and replays. */
import type {
  Envelope,
  SamplingHooks,
  SimulationOptions,
  SimulationReport,
  SteeredRun,
  Warning,
} from '../../../model-check/internal.ts';
import { withoutUndefined } from '../../support/collections.ts';
import type { StartedProgram } from '../programs/no-restart.ts';
import type { SampleResult } from '../programs/plan/report.ts';
import type { ProgramsUnderTest } from '../programs/plan/stage.ts';
import { WalkPool, type WalkSubject, type WalkThreads } from './walk-pool.ts';

/** The property that the end of each walk tests. Each kind of server has its own schedule for it. */
export const RECOVERS_PROPERTY = 'recovers';

export interface WalkResult<Program extends StartedProgram = StartedProgram> extends SampleResult {
  /** The programs, whose processes have ended. */
  readonly roles: readonly Program[];
}

/** Each command line is a value of `--server`: `COMMAND` for all servers, or `s1=COMMAND` for one. */
export interface WalkedPrograms
  extends Pick<ProgramsUnderTest<readonly string[]>, 'commands' | 'callOptions'> {
  /** The threads that take walks by episodes. By default there is one. */
  readonly walkThreads?: WalkThreads;
}

/**
 * Calls `walk`, whose walks other threads may take instead, and adds the warnings to its report.
 *
 * @param subject what a thread needs to take the same walks. It gets no callbacks of `programs`.
 */
export async function walkOnThreads(
  { programs, ...subject }: WalkSubject<WalkedPrograms>,
  options: SimulationOptions,
  hooks: SamplingHooks,
  recovery: { readonly warning: Warning | undefined } | undefined,
  walk: (options: SimulationOptions, hooks: SamplingHooks) => Promise<SimulationReport>,
): Promise<SimulationReport> {
  const { walkThreads, callOptions, ...data } = programs;
  const { onStderr: _, status: __, onWarning, ...limits } = callOptions;
  const pool = new WalkPool({ ...subject, programs: { ...data, callOptions: limits } }, options, walkThreads);
  const properties = options.properties?.filter((name) => name !== RECOVERS_PROPERTY);
  const report = await walk(
    { ...options, ...withoutUndefined({ properties }) },
    {
      ...hooks,
      onWalk(finished, isViolated) {
        if (recovery?.warning && !isViolated) onWarning?.(recovery.warning);
        hooks.onWalk?.(finished, isViolated || recovery?.warning !== undefined);
      },
      async takeElsewhere(number) {
        // A warning changes how later walks end, which the other threads do not know.
        if (recovery?.warning) await pool.stop();
        return await pool.take(number);
      },
    },
  ).finally(() => pool.stop());
  const namedWarnings = [report.namedWarnings ?? [], recovery?.warning ?? [], pool.warning ?? []].flat();
  return namedWarnings.length > 0 && !report.counterexample ? { ...report, namedWarnings } : report;
}

/** Replaces the faults of the walks, and may remove their ending. */
export interface SteeringHooks extends SamplingHooks {
  readonly steer?: (run: SteeredRun<unknown, Envelope, unknown>) => Promise<boolean>;
  readonly ending?: undefined;
}
