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
import { refuseFalseLabels } from '../gateway/labels.ts';
import { refuseUnknownOptions, WALK_OPTIONS } from '../gateway/options.ts';
import { selectProperties } from '../gateway/select-properties.ts';
import type { Counterexample } from '../report/report.ts';
import { createAdaptiveBatchSize, createThrottledYield } from '../search/pacing.ts';
import { describePath } from '../search/path.ts';
import { SystemTables } from '../search/system-tables.ts';
import type { Envelope, System } from '../system/system.ts';
import { SystemError } from '../system/system-error.ts';
import { EpisodeWalker, type RunSource } from './episode-walker.ts';
import { Sampling, type SamplingHooks, type SimulationOptions } from './sampling.ts';
import { type SimulationReport, selectPropertyToShow } from './simulation-report.ts';
import { TabulatedRun } from './tabulated-run.ts';
import { describeIfUndecidable } from './totals.ts';
import { Walker } from './walk.ts';

export type { Shard, SimulationOptions, SimulationProgress } from './sampling.ts';

/** What the check of external programs adds to walks by episodes. */
export interface EpisodeHooks<S, M extends Envelope, E>
  extends SamplingHooks,
    Pick<RunSource<TabulatedRun<S, M, E>>, 'repeat'> {
  /** Called when the tables are dropped. From then on, the actors get only states that they reach anew. */
  readonly onTablesDropped?: () => void;
}

/** The clock and the limits are checked after at most this many steps. */
const MAX_STEPS_PER_BATCH = 256;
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
export async function simulate<S, M extends Envelope, E>(
  system: System<S, M, E>,
  options: SimulationOptions = {},
): Promise<SimulationReport> {
  refuseFalseLabels('simulate', system, Object(options));
  return await simulateWithHooks(system, options, {});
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
  private readonly declared: System<S, M, E>;
  /** The system with only the selected properties. */
  private readonly system: System<S, M, E>;
  private readonly hooks: EpisodeHooks<S, M, E>;
  private readonly sampling: Sampling;

  constructor(system: System<S, M, E>, options: SimulationOptions, hooks: EpisodeHooks<S, M, E>) {
    this.declared = system;
    this.system = selectProperties(system, options.properties);
    this.hooks = hooks;
    this.sampling = new Sampling(options, this.system.properties);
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
    const { sampling } = this;
    const { tables, counterexample } = sampling.options.episodes
      ? await this.walkByEpisodes()
      : await this.walkUniformly();
    // Random walks never say that a property holds, so they have no use for the warnings.
    const recordings = counterexample ? undefined : startRecordings(this.declared);
    await this.verifyPurity(tables, recordings);
    await repeatInFreshRealm(this.declared, recordings);

    return sampling.buildReport(tables.system, counterexample, /* ending */ undefined, tables.bytes);
  }

  private async walkUniformly(): Promise<Walked<S, M, E>> {
    const { sampling } = this;
    const { seed, shard, walks, steps } = sampling.options;
    const tables = new SystemTables(this.system);
    const walker = new Walker(tables, seed);
    const nextBatchSize = createAdaptiveBatchSize(MAX_STEPS_PER_BATCH);
    let stepsUntilPause = nextBatchSize();
    for (let walk = shard.index; walk < walks && sampling.stopped === null; walk += shard.of) {
      walker.start(walk);
      let isDeadEnd = false;
      while (walker.depth < steps && sampling.stopped === null && !isDeadEnd) {
        if (stepsUntilPause === 0) {
          await sampling.pause();
          stepsUntilPause = nextBatchSize();
        }
        stepsUntilPause -= 1;
        isDeadEnd = walker.step() === undefined;
      }
      const matches = walker.tracked
        .map(({ name }, index) => ({ name, length: walker.firstMatchDepths[index]! }))
        .filter(({ length }) => length !== -1);
      sampling.totals.add({ walk, length: walker.depth, isDeadEnd, matches, firedRules: walker.firedRules });
    }

    const shown = selectPropertyToShow(sampling.totals.describeProperties(tables.system.properties));
    const tracked = tables.checker.properties.find(({ name }) => name === shown?.name);
    if (!tracked || !shown?.first) return { tables };
    // Walks are not stored, so the violating walk is taken again to get its steps.
    const path = walker.replayToViolation(shown.first.walk, tracked, shown.first.length);
    return { tables, counterexample: describePath(tables, tracked, path) };
  }

  private async walkByEpisodes(): Promise<Walked<S, M, E>> {
    const { hooks, sampling } = this;
    let tables = new SystemTables(this.system);
    const source: RunSource<TabulatedRun<S, M, E>> = {
      initialCount: tables.initials.length,
      start: (initial, chooseBelow) => new TabulatedRun(tables, initial, chooseBelow),
      repeat: hooks.repeat,
    };
    const walker = new EpisodeWalker(source, sampling.options, /* script */ {});
    const counterexample = await sampling.takeWalks(async (walk) => {
      if (tables.tabulation.totalLocalStates > MAX_EPISODE_LOCAL_STATES) {
        await this.verifyPurity(tables);
        hooks.onTablesDropped?.();
        tables = new SystemTables(this.system);
      }
      return walker.play(walk);
    }, hooks);
    return { tables, counterexample };
  }

  /** Repeats the calls of the system's functions, to detect functions that are not pure. */
  private async verifyPurity({ gateway }: SystemTables<S, M, E>, recordings?: Recordings): Promise<void> {
    const getStopReason = () => this.sampling.limits.reasonToStopReplay(/* bytes */ 0);
    await verifyPurity(gateway, createThrottledYield(), getStopReason, recordings);
  }
}

interface Walked<S, M extends Envelope, E> {
  readonly tables: SystemTables<S, M, E>;
  readonly counterexample?: Counterexample | undefined;
}
