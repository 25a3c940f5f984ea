/** The one loop that takes numbered walks up to the first violation, with their limits, progress and report. */
import type { Counterexample } from '../report/report.ts';
import { describeStopReason, type StopReason } from '../report/stop-reason.ts';
import { Limits } from '../search/limits.ts';
import { createThrottledYield } from '../search/pacing.ts';
import type { Envelope, Property, System } from '../system/system.ts';
import type { SimulationReport } from './simulation-report.ts';
import { type FinishedWalk, WalkTotals } from './totals.ts';

/**
 * A part of a simulation. `of` is the number of shards, and this shard consists of the walks whose index
 * modulo `of` equals `index`.
 */
export interface Shard {
  readonly index: number;
  readonly of: number;
}

/** What `simulate` reports to `onProgress` while it runs. */
export interface SimulationProgress {
  /** The number of walks taken so far. */
  readonly walked: number;
  /** The total number of walks in this shard. */
  readonly of: number;
  readonly stepsTaken: number;
  readonly seconds: number;
  /** The names of the properties that have been violated so far. */
  readonly violated: readonly string[];
}

/** The options of `simulate`. */
export interface SimulationOptions {
  /** The names of the properties to check; all by default. */
  readonly properties?: readonly string[];
  /**
   * Whether to walk by episodes, in which a connected group of actors exchanges messages, instead of drawing each
   * step uniformly. The first violation then ends the simulation, and its run is shortened.
   */
  readonly episodes?: boolean;
  /** An integer from 0 to 2^53 - 1; 1 by default. The same seed gives the same walks. */
  readonly seed?: number;
  /** The shard whose walks to take. By default, all walks are taken. */
  readonly shard?: Shard;
  /** The number of walks, for all shards together; 10,000 by default. */
  readonly walks?: number;
  /** The maximum number of steps in one walk; 1,000 by default. */
  readonly steps?: number;
  /** The number of seconds after which the simulation stops. */
  readonly timeLimit?: number;
  /** The `performance.now()` time from which the time limit counts; by default, the time of the call. */
  readonly since?: number;
  /** Stops the simulation when it is aborted. */
  readonly signal?: AbortSignal;
  /** Called about once a second. */
  readonly onProgress?: (progress: SimulationProgress) => void;
  /** Returns the peak memory of the process; by default, the size of the checker's tables is reported. */
  readonly peakMemory?: () => number;
  /** The configuration of the system, which is only copied into the report. */
  readonly configuration?: SimulationReport['configuration'];
  /** The name of the mutant, which is only copied into the report. */
  readonly mutant?: string | null;
}

export interface PlayedWalk {
  readonly finished: FinishedWalk;
  /** Present if the walk violates a property. Returns a run that is as short as `shouldStop` allows. */
  readonly shorten?: ((shouldStop: () => Promise<boolean>) => Promise<Counterexample>) | undefined;
  /** Gives external programs their calls again, and returns the run up to a response that differs. */
  readonly repeat?: () => Counterexample | undefined | Promise<Counterexample | undefined>;
}

/** Takes the walk with a given number. The seed and the number determine a walk. */
export type Sampler = (walk: number) => PlayedWalk | Promise<PlayedWalk>;

/** Lets a caller divide the walks among threads or stretches of time. */
export interface SamplingHooks {
  /** The number of the first walk, which lets a sample continue an earlier one. */
  readonly firstWalk?: number | undefined;
  /** Ends the sample between two walks. Unlike the time limit, it does not cut the shrinking short. */
  readonly shouldPause?: () => boolean | Promise<boolean>;
  /** Returns a walk that another thread has taken without a violation, or undefined if this thread must take it. */
  readonly takeElsewhere?: (walk: number) => Promise<FinishedWalk | undefined>;
  /** Called after each walk of this thread, before a violation is shrunk. */
  readonly onWalk?: (walk: FinishedWalk, isViolated: boolean) => void;
}

const PROGRESS_INTERVAL_MS = 1000;
/** The first walks are repeated for the sake of short samples, and then every so many walks. */
const FIRST_REPEATED_WALKS = 10;
const REPEATED_WALK_INTERVAL = 25;

/** A stall that need not be a bug ends the walks too, but only with a warning. */
const isViolation = (found: Counterexample | undefined): found is Counterexample =>
  found !== undefined && found.recovery?.doubt === undefined;

export class Sampling {
  readonly options: SimulationOptions &
    Required<Pick<SimulationOptions, 'seed' | 'shard' | 'walks' | 'steps'>>;
  readonly limits: Limits;
  readonly totals: WalkTotals;
  stopped: StopReason | null = null;
  private readonly startTime = performance.now();
  private readonly properties: readonly { readonly name: string }[];
  private readonly yieldIfDue = createThrottledYield();
  private lastProgressTime = this.startTime;

  /**
   * @param properties the properties whose violations the progress names
   * @param totals the earlier walks, if this sample continues another one
   */
  constructor(
    options: SimulationOptions,
    properties: readonly { readonly name: string }[] = [],
    totals = new WalkTotals(),
  ) {
    this.totals = totals;
    const { seed = 1, shard = { index: 0, of: 1 }, walks = 10_000, steps = 1_000 } = options;
    this.options = { ...options, seed, shard, walks, steps };
    this.limits = new Limits(options);
    this.properties = properties;
  }

  async takeWalks(sampler: Sampler, hooks: SamplingHooks = {}): Promise<Counterexample | undefined> {
    const { shard, walks } = this.options;
    const { firstWalk = shard.index, shouldPause, takeElsewhere, onWalk } = hooks;
    for (let walk = firstWalk; walk < walks; walk += shard.of) {
      if ((await this.pause()) || (await shouldPause?.())) break;
      const takenElsewhere = await takeElsewhere?.(walk);
      if (takenElsewhere) {
        this.totals.add(takenElsewhere);
        continue;
      }
      const { finished, shorten, repeat } = await sampler(walk);
      const isRepeated = !shorten && (walk < FIRST_REPEATED_WALKS || walk % REPEATED_WALK_INTERVAL === 0);
      const unrepeatable = isRepeated ? await repeat?.() : undefined;
      onWalk?.(finished, shorten !== undefined || unrepeatable !== undefined);
      const counterexample = unrepeatable ?? (await shorten?.(() => this.pause()));
      const violations = isViolation(counterexample)
        ? [{ name: counterexample.property, length: counterexample.length }]
        : [];
      this.totals.add({ ...finished, matches: [...finished.matches, ...violations] });
      if (!counterexample) continue;
      this.stopped = { kind: violations.length > 0 ? 'violation' : 'warnings' };
      return counterexample;
    }
    return undefined;
  }

  /** Reports the progress, yields to the event loop, and returns whether the walks must stop. */
  async pause(): Promise<boolean> {
    const { walks, shard, onProgress } = this.options;
    const now = performance.now();
    if (now - this.lastProgressTime >= PROGRESS_INTERVAL_MS) {
      this.lastProgressTime = now;
      onProgress?.({
        walked: this.totals.counts.walked,
        of: Math.max(0, Math.ceil((walks - shard.index) / shard.of)),
        stepsTaken: this.totals.counts.stepsTaken,
        violated: this.properties.map(({ name }) => name).filter((name) => this.totals.isMatched(name)),
        seconds: (now - this.startTime) / 1000,
      });
    }
    await this.yieldIfDue();
    // Only the time limit and the signal apply.
    this.stopped = this.limits.reasonToStopSearch(/* stateCount */ 0, /* bytes */ 0);
    return this.stopped !== null;
  }

  /**
   * @param ending the property that the end of each walk has tested
   * @param tableBytes stands in for the peak memory if the options cannot measure it
   */
  buildReport<S, M extends Envelope, E>(
    system: System<S, M, E>,
    counterexample: Counterexample | undefined,
    ending?: Property<S, M, E>,
    tableBytes = 0,
  ): SimulationReport {
    const { totals } = this;
    const { seed, shard, walks, steps, episodes, configuration, mutant, peakMemory } = this.options;
    const seconds = (performance.now() - this.startTime) / 1000;
    return {
      format: 'synod-simulation/1',
      system: system.name,
      configuration: configuration ?? {},
      mutant: mutant ?? null,
      verdict: isViolation(counterexample) ? 'violated' : 'incomplete',
      covers: [...system.covers],
      ...(system.restricted === undefined ? {} : { restricted: system.restricted }),
      ...(episodes && { episodes }),
      seed,
      walks,
      steps,
      shards: { of: shard.of, done: [shard.index] },
      stopped: this.stopped === null ? [] : [{ shard: shard.index, by: describeStopReason(this.stopped) }],
      ...totals.counts,
      seconds,
      stepsPerSecond: Math.round(totals.counts.stepsTaken / Math.max(seconds, 0.001)),
      peakMemoryBytes: peakMemory?.() ?? tableBytes,
      properties: totals.describeProperties([...system.properties, ...(ending ? [ending] : [])]),
      reached: totals.describeGoals(system.coverageGoals ?? []),
      rules: totals.describeRules(system),
      ...(counterexample && { counterexample }),
    };
  }
}
