/** What the walks through Raft servers and through Multi-Paxos servers share: threads, warnings and replays. */
import {
  type Counterexample,
  type Envelope,
  isSameJson,
  type SamplingHooks,
  type SimulationOptions,
  type SimulationReport,
  type SteeredRun,
  type Warning,
} from '../../../model-check/internal.ts';
import { withoutUndefined } from '../../support/collections.ts';
import { isBreak } from '../programs/local-state.ts';
import type { StartedProgram } from '../programs/no-restart.ts';
import type { SampleResult } from '../programs/plan/report.ts';
import type { ProgramsUnderTest } from '../programs/plan/stage.ts';
import type { Replay } from '../programs/replay.ts';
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

/**
 * Takes recorded steps as one walk. After the faults of a stall, the kind's own schedule takes over again.
 *
 * @param walk takes the walks of the kind with the given hooks
 * @param isShortened whether to shorten the run that is found
 */
export async function followSteps(
  { steps, recovery }: Counterexample,
  walk: (signal: AbortSignal, hooks: SteeringHooks) => Promise<SampleResult>,
  isShortened = false,
): Promise<Replay & SampleResult> {
  let impossibleStep: number | undefined;
  const steer = async (run: SteeredRun<unknown, Envelope, unknown>) => {
    const isTaken = async ({ actor, event, message }: Counterexample['steps'][number]) => {
      if (message === null)
        return run.actors.some(({ name }) => name === actor) && (await run.take(actor, event));
      for (const send of run.sends)
        if (send.to === actor && isSameJson(send.message, message) && (await run.deliver(send))) return true;
      return false;
    };
    // A delivery itself loses the messages ahead of it on a link.
    const faults = steps.slice(0, recovery && recovery.start - 1).filter((step) => !isBreak(step));
    impossibleStep = undefined;
    for (const step of faults)
      if (impossibleStep === undefined && !(await isTaken(step))) impossibleStep = step.number;
    return true;
  };
  const finished = new AbortController();
  const onWalk = () => (isShortened ? undefined : finished.abort());
  const result = await walk(finished.signal, { steer, onWalk, ...(!recovery && { ending: undefined }) });
  return { ...result, replayed: result.report.counterexample, impossibleStep };
}

/** Replaces the faults of the walks, and may remove their ending. */
export interface SteeringHooks extends SamplingHooks {
  readonly steer?: (run: SteeredRun<unknown, Envelope, unknown>) => Promise<boolean>;
  readonly ending?: undefined;
}
