/**
 * Runs a *simulation*, which here means a series of numbered random walks through a system. A simulation can
 * be split into *shards* that run in separate processes.
 */

import { isHandlerException, withExceptionsAsViolations } from '../gateway/exceptions.ts';
import {
  type Recordings,
  repeatInFreshRealm,
  startRecordings,
  verifyPurity,
} from '../gateway/fresh-realm.ts';
import { refuseUnknownOptions, WALK_OPTIONS } from '../gateway/options.ts';
import { selectProperties } from '../gateway/select-properties.ts';
import type { Counterexample } from '../report/report.ts';
import { describeStopReason, type StopReason } from '../report/stop-reason.ts';
import { describePath } from '../search/counterexample.ts';
import { Limits } from '../search/limits.ts';
import { createAdaptiveBatchSize, createThrottledYield } from '../search/pacing.ts';
import { SystemTables } from '../search/system-tables.ts';
import type { Envelope, System } from '../system/system.ts';
import { SystemError } from '../system/system-error.ts';
import { EpisodeWalker, type Steer, type WalkEnding } from './episode-walker.ts';
import { type SimulationReport, selectPropertyToShow } from './simulation-report.ts';
import type { SteeredRun } from './steered-run.ts';
import { describeIfUndecidable, type FinishedWalk, WalkTotals } from './totals.ts';
import { Walker } from './walk.ts';

/**
 * A part of a simulation. `of` is the number of shards, and this shard consists of the walks whose index
 * modulo `of` equals `index`.
 */
export interface Shard {
  readonly index: number;
  readonly of: number;
}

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

/** What the check of external programs adds to walks by episodes. */
export interface EpisodeHooks<S, M extends Envelope, E> {
  readonly ending?: WalkEnding<S, M, E> | undefined;
  /** Replaces the episodes. */
  readonly steer?: Steer<S, M, E>;
  /** The number of the first walk, which lets a simulation continue an earlier one. */
  readonly firstWalk?: number;
  /** Ends the simulation between two walks. Unlike the time limit, it does not cut the shrinking short. */
  readonly shouldPause?: () => boolean;
  /** Returns a walk that another thread has taken without a violation, or undefined if this thread must take it. */
  readonly takeElsewhere?: (walk: number) => Promise<FinishedWalk | undefined>;
  /** Called after each walk of this thread, before a violation is shrunk. */
  readonly onWalk?: (
    walk: FinishedWalk,
    isViolated: boolean,
    run: Pick<SteeredRun<unknown, Envelope, unknown>, 'listSteps' | 'describeSteps'>,
  ) => void;
  /** Called when the tables are dropped. From then on, the actors get only states that they reach anew. */
  readonly onTablesDropped?: () => void;
}

/** The clock and the limits are checked after at most this many steps. */
const MAX_STEPS_PER_BATCH = 256;
const PROGRESS_INTERVAL_MS = 1000;
/** Walks by episodes rarely meet a local state twice, so their tables are dropped at this size. */
const MAX_EPISODE_LOCAL_STATES = 20_000;

/**
 * Takes random walks through a system, and checks the properties and coverage goals along each walk.
 *
 * Without the option `episodes`, a violation stops neither its walk nor the simulation. The reports of all shards
 * therefore add up to the report of an unsharded simulation (see `mergeSimulations`).
 *
 * @throws SystemError if the system is invalid
 */
export function simulate<S, M extends Envelope, E>(
  system: System<S, M, E>,
  options: SimulationOptions = {},
): Promise<SimulationReport> {
  return simulateWithHooks(system, options, {});
}

export async function simulateWithHooks<S, M extends Envelope, E>(
  system: System<S, M, E>,
  options: SimulationOptions,
  hooks: EpisodeHooks<S, M, E>,
): Promise<SimulationReport> {
  refuseUnknownOptions('simulate', WALK_OPTIONS satisfies Record<keyof SimulationOptions, unknown>, options);
  try {
    return await new Simulation(system, options, hooks).run();
  } catch (error) {
    if (!isHandlerException(error)) throw error;
    // The same seed gives the same walks, which now record the exception as a violation.
    const { properties: _, ...otherOptions } = options;
    const report = await new Simulation(withExceptionsAsViolations(system), otherOptions, hooks).run();
    if (report.verdict !== 'violated') throw error;
    return report;
  }
}

class Simulation<S, M extends Envelope, E> {
  private readonly startTime = performance.now();
  private readonly declared: System<S, M, E>;
  /** The system with only the selected properties. */
  private readonly system: System<S, M, E>;
  private readonly options: SimulationOptions &
    Required<Pick<SimulationOptions, 'seed' | 'shard' | 'walks' | 'steps'>>;
  private readonly hooks: EpisodeHooks<S, M, E>;
  private readonly limits: Limits;
  private readonly totals = new WalkTotals();
  private readonly yieldIfDue = createThrottledYield();
  private lastProgressTime = this.startTime;
  private stopped: StopReason | null = null;

  constructor(system: System<S, M, E>, options: SimulationOptions, hooks: EpisodeHooks<S, M, E>) {
    const { seed = 1, shard = { index: 0, of: 1 }, walks = 10_000, steps = 1_000 } = options;
    this.declared = system;
    this.system = selectProperties(system, options.properties);
    this.options = { ...options, seed, shard, walks, steps };
    this.hooks = hooks;
    this.limits = new Limits(options);
    // Reject a property that walks cannot decide only if the caller has asked for it by name.
    for (const property of options.properties ? this.system.properties : []) {
      const subject = describeIfUndecidable(property);
      if (subject)
        throw new SystemError(
          `${property.name} is about ${subject}, which random walks cannot decide; use an exhaustive check`,
        );
    }
  }

  async run(): Promise<SimulationReport> {
    const { options, totals } = this;
    const { tables, counterexample } = options.episodes
      ? await this.walkByEpisodes()
      : await this.walkUniformly();
    // Random walks never say that a property holds, so they have no use for the warnings.
    const recordings = counterexample ? undefined : startRecordings(this.declared);
    await this.verifyPurity(tables, recordings);
    await repeatInFreshRealm(this.declared, recordings);

    const { ending } = this.hooks;
    const { seed, shard, walks, steps, episodes, configuration, mutant, peakMemory } = options;
    const { system } = tables;
    const seconds = (performance.now() - this.startTime) / 1000;
    return {
      format: 'synod-simulation/1',
      system: system.name,
      configuration: configuration ?? {},
      mutant: mutant ?? null,
      verdict: counterexample ? 'violated' : 'incomplete',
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
      peakMemoryBytes: peakMemory?.() ?? tables.bytes,
      properties: totals.describeProperties([...system.properties, ...(ending ? [ending.property] : [])]),
      reached: totals.describeGoals(system.coverageGoals ?? []),
      rules: totals.describeRules(system),
      ...(counterexample && { counterexample }),
    };
  }

  private async walkUniformly(): Promise<Walked<S, M, E>> {
    const { seed, shard, walks, steps } = this.options;
    const tables = new SystemTables(this.system);
    const walker = new Walker(tables, seed);
    const nextBatchSize = createAdaptiveBatchSize(MAX_STEPS_PER_BATCH);
    let stepsUntilPause = nextBatchSize();
    for (let walk = shard.index; walk < walks && this.stopped === null; walk += shard.of) {
      walker.start(walk);
      let isDeadEnd = false;
      while (walker.depth < steps && this.stopped === null && !isDeadEnd) {
        if (stepsUntilPause === 0) {
          await this.pause();
          stepsUntilPause = nextBatchSize();
        }
        stepsUntilPause -= 1;
        isDeadEnd = walker.step() === undefined;
      }
      const matches = walker.tracked
        .map(({ name }, index) => ({ name, length: walker.firstMatchDepths[index] as number }))
        .filter(({ length }) => length !== -1);
      this.totals.add({ walk, length: walker.depth, isDeadEnd, matches, firedRules: walker.firedRules });
    }

    const shown = selectPropertyToShow(this.totals.describeProperties(tables.system.properties));
    const tracked = tables.checker.properties.find(({ name }) => name === shown?.name);
    if (!tracked || !shown?.first) return { tables };
    // Walks are not stored, so the violating walk is taken again to get its steps.
    const path = walker.replayToViolation(shown.first.walk, tracked, shown.first.length);
    return { tables, counterexample: describePath(tables, tracked, path) };
  }

  private async walkByEpisodes(): Promise<Walked<S, M, E>> {
    const { seed, shard, walks, steps } = this.options;
    const {
      ending,
      steer,
      firstWalk = shard.index,
      shouldPause,
      onTablesDropped,
      takeElsewhere,
      onWalk,
    } = this.hooks;
    let walker = new EpisodeWalker(this.system, seed, ending, steer);
    for (let walk = firstWalk; walk < walks && !(await this.pause()) && !shouldPause?.(); walk += shard.of) {
      const takenElsewhere = await takeElsewhere?.(walk);
      if (takenElsewhere) {
        this.totals.add(takenElsewhere);
        continue;
      }
      if (walker.tables.tabulation.totalLocalStates > MAX_EPISODE_LOCAL_STATES) {
        await this.verifyPurity(walker.tables);
        onTablesDropped?.();
        walker = new EpisodeWalker(this.system, seed, ending, steer);
      }
      const taken = walker.walk(walk, steps);
      const { length, reachedGoals, firedRules } = taken.run;
      const matches = [...reachedGoals].map(({ name }) => ({ name, length }));
      const finished = { walk, length, isDeadEnd: taken.isDeadEnd, matches, firedRules };
      onWalk?.(finished, taken.violated.length > 0, taken.run);
      const counterexample = await walker.findCounterexample(walk, taken, () => this.pause());
      if (counterexample) matches.push({ name: counterexample.property, length: counterexample.length });
      this.totals.add(finished);
      if (!counterexample) continue;
      this.stopped = { kind: 'violation' };
      return { tables: walker.tables, counterexample };
    }
    return { tables: walker.tables };
  }

  /** Reports the progress, yields to the event loop, and returns whether the simulation must stop. */
  private async pause(): Promise<boolean> {
    const { walks, shard, onProgress } = this.options;
    const now = performance.now();
    if (now - this.lastProgressTime >= PROGRESS_INTERVAL_MS) {
      this.lastProgressTime = now;
      onProgress?.({
        walked: this.totals.counts.walked,
        of: Math.max(0, Math.ceil((walks - shard.index) / shard.of)),
        stepsTaken: this.totals.counts.stepsTaken,
        violated: this.system.properties
          .map(({ name }) => name)
          .filter((name) => this.totals.isMatched(name)),
        seconds: (now - this.startTime) / 1000,
      });
    }
    await this.yieldIfDue();
    // Only the time limit and the signal apply.
    this.stopped = this.limits.reasonToStopSearch(/* stateCount */ 0, /* bytes */ 0);
    return this.stopped !== null;
  }

  /** Repeats the calls of the system's functions, to detect functions that are not pure. */
  private async verifyPurity({ gateway }: SystemTables<S, M, E>, recordings?: Recordings): Promise<void> {
    const shouldStop = () => this.limits.reasonToStopReplay(/* bytes */ 0) !== null;
    await verifyPurity(gateway, createThrottledYield(), shouldStop, recordings);
  }
}

interface Walked<S, M extends Envelope, E> {
  readonly tables: SystemTables<S, M, E>;
  readonly counterexample?: Counterexample;
}
