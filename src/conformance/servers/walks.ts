/** Takes the walks through a cluster of Raft servers or of Multi-Paxos servers, which are processes or functions. */
import {
  type Envelope,
  EpisodeWalker,
  RandomStream,
  type RunSource,
  Sampling,
  type SamplingHooks,
  type SimulationOptions,
  type SimulationReport,
  type SteeredRun,
  type StopReason,
  type WalkScript,
  type WalkTotals,
  type Warning,
} from '../../../model-check/internal.ts';
import type { OpaqueSystem } from '../programs/local-state.ts';
import type { StartedProgram } from '../programs/no-restart.ts';
import type { SampleResult } from '../programs/plan/report.ts';
import type { ProgramsUnderTest } from '../programs/plan/stage.ts';
import { isChecked } from '../programs/skipped.ts';
import { withWalkWarnings } from '../programs/walks.ts';
import type { LiveRun } from './live-run.ts';
import type { AnyServerEvent } from './live-server.ts';
import { chooseRecovery, type Endings, RECOVERS, type StallPolicy, warnOfStall } from './recovery.ts';
import { type ThreadedPrograms, takeOnThreads, type WalkSubject } from './walk-pool.ts';
import { overtakeRead } from './witnesses.ts';

export interface TakenWalks {
  readonly report: SimulationReport;
  /** Why the walks have ended early. */
  readonly stopped: StopReason | null;
}

export interface WalkResult<Program extends StartedProgram = StartedProgram>
  extends SampleResult,
    TakenWalks {
  /** The programs, whose processes have ended. */
  readonly roles: readonly Program[];
}

/** Each command line is a value of `--server`: `COMMAND` for all servers, or `s1=COMMAND` for one. */
export interface WalkedPrograms
  extends Pick<ProgramsUnderTest<readonly string[]>, 'commands' | 'callOptions' | 'skipped'>,
    ThreadedPrograms {
  /** The default is `end`. */
  readonly onStall?: StallPolicy | undefined;
}

export interface SteeringHooks extends SamplingHooks {
  /** Replaces the faults of the walks, which are then not rearranged either. */
  readonly steer?: (run: SteeredRun<unknown, Envelope, unknown>, random: RandomStream) => Promise<boolean>;
  /** Whether the walks end with their faults. */
  readonly skipsEnding?: boolean;
  /** The earlier walks of this cluster. The walks continue after those, and are added to them. */
  readonly totals?: WalkTotals | undefined;
  /** The walks end early if the servers cannot reach this coverage goal. */
  readonly goal?: string;
}

/** What a kind of server supplies, once its programs have started. */
export interface ClusterWalks<S, M extends Envelope, E extends AnyServerEvent> {
  readonly subject: WalkSubject<WalkedPrograms>;
  /** The system of the report, with the properties that the runs check. */
  readonly system: OpaqueSystem;
  createRun(onHang: () => void): LiveRun<S, M, E>;
  readonly steer: WalkScript<S, M, E>['steer'];
  /** Undefined if the bounds leave no room for a recovery. */
  readonly endings: Endings<S, M, E> | undefined;
  /** Set for programs that need not be deterministic in a walk without a violation. */
  readonly repeatsOnlyViolations?: boolean;
}

/** A function is about this many times as fast as a process. */
const FUNCTION_SHRINKING_FACTOR = 8;
/** A shallow bug may stall the servers before it violates a property, which says more. These walks cost less than shortening the stall. */
const WALKS_AFTER_STALL = 50;
/** If none of this many walks has reached the goal, one more run shows whether the servers can reach it at all. */
const WALKS_BEFORE_GOAL_TEST = 100;

/** Takes numbered walks up to the first violation or stall, whose run is shortened. */
export async function takeLiveWalks<S, M extends Envelope, E extends AnyServerEvent>(
  kind: ClusterWalks<S, M, E>,
  options: SimulationOptions,
  hooks: SteeringHooks,
): Promise<TakenWalks> {
  const { subject, endings } = kind;
  const { onStall = 'end', callOptions, skipped } = subject.programs;
  const hang = new AbortController();
  const signal = AbortSignal.any([hang.signal, ...(options.signal ? [options.signal] : [])]);
  const sampling = new Sampling({ ...options, signal }, [], hooks.totals);
  const source = createRunSource(kind, () => hang.abort(), /* rearranges */ !hooks.steer);
  const warnings: Warning[] = [];
  const findRecovery = (policy: StallPolicy) =>
    endings && isChecked(RECOVERS, options.properties, skipped)
      ? chooseRecovery(endings, /* isSelected */ options.properties !== undefined, policy)
      : undefined;

  async function isGoalOutOfReach(goal: string): Promise<boolean> {
    if (sampling.totals.counts.walked !== WALKS_BEFORE_GOAL_TEST || sampling.totals.isMatched(goal))
      return false;
    const run = await source.start(/* initial */ 0, () => 0);
    await endings?.recovery.finish(run, new RandomStream(sampling.options.seed, 0));
    return ![...run.reachedGoals].some(({ name }) => name === goal);
  }

  async function takeWalks(policy: StallPolicy, maxCount = Infinity) {
    const { shard, walks } = sampling.options;
    const { counts } = sampling.totals;
    const firstWalk = (hooks.firstWalk ?? shard.index) + counts.walked * shard.of;
    const maxWalked = counts.walked + maxCount;
    const ending = findRecovery(policy) ?? endings?.unjudged;
    const script = { steer: hooks.steer ?? kind.steer, ending: hooks.skipsEnding ? undefined : ending };
    const walker = new EpisodeWalker(source, sampling.options, script as WalkScript<S, M, E>);
    const shouldPause = async () => {
      if (hooks.goal && (await isGoalOutOfReach(hooks.goal))) sampling.stopped = { kind: 'warnings' };
      return (
        sampling.stopped !== null || counts.walked >= maxWalked || (await hooks.shouldPause?.()) === true
      );
    };
    const shared = { ...subject, programs: { ...subject.programs, onStall: policy } };
    const sharedOptions = { ...options, walks: Math.min(walks, firstWalk + maxCount * shard.of) };
    const [found, unrepeated] = await takeOnThreads(shared, sharedOptions, (takeElsewhere) =>
      sampling.takeWalks((walk) => walker.play(walk), { ...hooks, firstWalk, shouldPause, takeElsewhere }),
    );
    if (!found) warnings.push(...unrepeated);
    return found;
  }

  let found = await takeWalks(onStall);
  if (found?.recovery?.doubt) {
    warnings.unshift(warnOfStall(found));
    if (onStall === 'warn') callOptions.onWarning?.(warnOfStall(found));
    sampling.stopped = null;
    found = (await takeWalks('ignore', onStall === 'end' ? WALKS_AFTER_STALL : Infinity)) ?? found;
    if (onStall === 'end') sampling.stopped ??= { kind: 'warnings' };
  }
  // A limit may have cut the recovery of the last walk short.
  if (!sampling.stopped) await sampling.pause();
  const report = sampling.buildReport(kind.system, found, findRecovery(onStall)?.property);
  return { report: withWalkWarnings(report, warnings), stopped: sampling.stopped };
}

function createRunSource<S, M extends Envelope, E extends AnyServerEvent>(
  { createRun, subject, repeatsOnlyViolations }: ClusterWalks<S, M, E>,
  onHang: () => void,
  rearranges: boolean,
): RunSource<LiveRun<S, M, E>> {
  const start = () => createRun(onHang).begin();
  return {
    initialCount: 1,
    shrinkingFactor: subject.programs.callOptions.createServer ? FUNCTION_SHRINKING_FACTOR : 1,
    start,
    repeat: (run, shown) => (shown || !repeatsOnlyViolations ? run.repeat(shown) : undefined),
    async rearrange({ suspicion }) {
      if (!suspicion || !rearranges) return undefined;
      const run = await start();
      await overtakeRead(run, suspicion);
      return run;
    },
  };
}
