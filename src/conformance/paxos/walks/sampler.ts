/** Takes the random walks up to the first failure. The work is counted in calls, so every machine gets the same result. */
import { Sampling, type Warning } from '../../../../model-check/internal.ts';
import { numberedNames } from '../../../../spec/model/configuration.ts';
import { withoutUndefined } from '../../../support/collections.ts';
import type { ProgramsUnderTest } from '../../programs/plan/stage.ts';
import type { InputLimits } from '../../programs/protocol.ts';
import type { ConformanceStopReason } from '../../programs/stop-reason.ts';
import { findAdvice } from '../setup/input-limits.ts';
import { EQUAL_ROUNDS_SET } from '../setup/labels.ts';
import { Coverage } from './coverage.ts';
import {
  execute,
  type Failure,
  NumberedRun,
  type RunOptions,
  settleWithoutChoices,
  withoutInnocentRestarts,
} from './numbered-run.ts';
import { LONG_OUTAGE, type Outage, playOutage, SHORT_OUTAGES } from './outage.ts';
import { toStopReason } from './players.ts';
import type { Processes } from './processes.ts';
import { toCounterexample } from './report.ts';
import type { PortRun } from './run.ts';
import { listScripts, type Script } from './scripted-runs.ts';

/** Limits the work of Synod's own roles, if a program plays few actors. */
const MAX_RUNS = 1200;
/** The first phase gets the whole budget of calls, or the whole number of walks. */
const MAIN_SHARE = 1;
/** The random walks of servers come on top of the others, with this fraction of their calls or their number. */
const SERVER_SHARE = 0.1;
/**
 * The walks under `EQUAL_ROUNDS_SET` also come on top, with this fraction of the calls or the number. They must not
 * replace other walks, because they propose no empty value, and truncating their rounds does not reverse the order.
 * The runs of servers never get these labels.
 */
const EQUAL_ROUNDS_SHARE = 0.5;
/** A user who asks for fewer runs wants a short check. */
const MIN_RUNS_WITH_LONG_OUTAGE = 100;
/** With one initial acceptor, these spares allow for sets of up to five. */
const SPARE_COUNT = 4;

export interface Budget {
  readonly calls: number;
  readonly shorteningCalls: number;
  readonly hasLongOutage: boolean;
  /** The walks that change the acceptors come on top, with this multiple of the calls. */
  readonly changeShare: number;
}

export interface Sample {
  readonly seed: number;
  readonly coverage: Coverage;
  readonly failure?: Failure | undefined;
  readonly warnings?: readonly Warning[];
  readonly stopped: ConformanceStopReason | null;
}

type Variation = (options: RunOptions, walk: number) => RunOptions;

/**
 * Gives half of the walks the labels under which a program's responses have changed: each set gets one walk, and then
 * equally many walks keep the usual labels. `EQUAL_ROUNDS_SET` has a phase of its own.
 */
function withLabels(options: RunOptions, walk: number): RunOptions {
  const sets = options.labelSets?.filter((set) => set !== EQUAL_ROUNDS_SET) ?? [];
  const keepsUsualLabels = sets.length === 0 || Math.floor(walk / sets.length) % 2 === 1;
  return { ...options, labelSet: keepsUsualLabels ? undefined : sets[walk % sets.length] };
}

/** Groups the roles of a walk into servers, each with an acceptor, a leader and a replica. */
function asServers(options: RunOptions, walk: number, skips: boolean): RunOptions {
  return { ...withLabels(options, walk), servers: { skips: skips && walk % 2 === 1 } };
}

/** Returns the acceptors that the user's change adds, and further ones unless a program knows only those. */
function listSpares({ firstChange, limits }: RunOptions): string[] {
  const { initial, added } = firstChange!;
  const further = numberedNames('a', initial.length + SPARE_COUNT).slice(initial.length);
  return [...new Set([...added, ...(limits?.fixedNames ? [] : further)])].sort();
}

/** A replica can count votes with the wrong acceptors only if it lags, so most of these walks have several that count. */
function withSpares(options: RunOptions, walk: number, skips: boolean): RunOptions {
  const wirings: Partial<RunOptions>[] = [{}, { learning: 'all' }, { servers: { skips } }];
  return { ...options, spares: listSpares(options), ...wirings[walk % wirings.length] };
}

export class Sampler {
  private readonly processes: Processes;
  private readonly budget: Budget;
  private readonly sampling: Sampling;
  /** The number of runs that the user has asked for, which replaces the budget of calls. */
  private readonly walks: number | undefined;
  private readonly coverage = new Coverage();
  private failure: Failure | undefined;

  constructor(processes: Processes, { sampling, checkOptions }: ProgramsUnderTest<unknown>, budget: Budget) {
    const { timeLimit, since, signal } = checkOptions;
    this.processes = processes;
    this.budget = budget;
    this.walks = sampling?.walks;
    this.sampling = new Sampling({
      walks: MAX_RUNS,
      ...sampling,
      ...withoutUndefined({ timeLimit, since, signal }),
    });
  }

  /** @param skips whether every second run of servers lists a replica's leader among its peers */
  async take(options: RunOptions, skips: boolean): Promise<Sample> {
    const stopped = await this.takeRuns(options, skips).then(() => this.sampling.stopped, toStopReason);
    const { sampling, coverage, failure } = this;
    return { seed: sampling.options.seed, coverage, failure, stopped: failure ? null : stopped };
  }

  /** After a failure or a stop, the remaining phases do nothing. */
  private async takeRuns(options: RunOptions, skips: boolean): Promise<void> {
    await this.takeRandomRuns(options, withLabels, MAIN_SHARE);
    await this.takeRunsWithEqualRounds(options);
    if (options.isLog) await this.takeRunsOfLog(options, skips);
    for (const script of listScripts(options)) await this.takeScript(options, script);
  }

  private async takeRunsOfLog(options: RunOptions, skips: boolean): Promise<void> {
    await this.takeShortOutages(options, skips);
    await this.takeRandomRuns(options, (usual, walk) => asServers(usual, walk, skips), SERVER_SHARE);
    await this.takeLongOutage(options);
    await this.takeRunsWithChanges(options, skips);
  }

  private async takeRunsWithChanges(usual: RunOptions, skips: boolean): Promise<void> {
    const { firstChange, fixed } = usual;
    if (!firstChange || listSpares(usual).length === 0) return;
    const options = { ...usual, fixed: { ...fixed, acceptors: firstChange.initial.length } };
    await this.takeRandomRuns(
      options,
      (each, walk) => withSpares(each, walk, skips),
      this.budget.changeShare,
    );
  }

  /** These runs are only for a program whose responses change if rival ballots share a round above 256. */
  private async takeRunsWithEqualRounds(options: RunOptions): Promise<void> {
    if (!options.labelSets?.includes(EQUAL_ROUNDS_SET)) return;
    await this.takeRandomRuns({ ...options, labelSet: EQUAL_ROUNDS_SET }, (same) => same, EQUAL_ROUNDS_SHARE);
  }

  private async takeShortOutages(options: RunOptions, skips: boolean): Promise<void> {
    const { leaders = Infinity } = options.fixed;
    const outages = SHORT_OUTAGES.filter(({ order: [leader] }) => leader < leaders);
    for (const [index, outage] of outages.slice(0, this.walks).entries())
      await this.takeOutage(asServers(options, index, skips), outage);
  }

  private async takeLongOutage(options: RunOptions): Promise<void> {
    if (!this.hasLongOutage) return;
    // Without the rule `skip`, the restarted leader must handle the votes of the whole log.
    await this.takeOutage(asServers(options, /* walk */ 0, /* skips */ false), LONG_OUTAGE);
  }

  private get isOver(): boolean {
    return this.failure !== undefined || this.sampling.stopped !== null;
  }

  /** In a single process, the calls grow with the square of a run's length. */
  private get hasLongOutage(): boolean {
    const { budget, processes, walks = MAX_RUNS } = this;
    return budget.hasLongOutage && !processes.isSerial && walks >= MIN_RUNS_WITH_LONG_OUTAGE;
  }

  private async takeOutage(options: RunOptions, outage: Outage): Promise<void> {
    if (this.isOver || (await this.sampling.pause())) return;
    const { processes } = this;
    processes.activity = `${outage === LONG_OUTAGE ? 'long' : 'short'} run with one server down`;
    const { run, violation } = await playOutage(processes, options, outage);
    this.coverage.add(run);
    this.failure = violation && (await withoutInnocentRestarts(processes, { run, violation }));
  }

  private async takeScript(options: RunOptions, script: Script): Promise<void> {
    if (this.isOver || (await this.sampling.pause())) return;
    const { processes } = this;
    processes.activity = 'scripted run';
    const settings = settleWithoutChoices(options, { acceptors: script.acceptors });
    const { run, violation } = await execute(processes, settings, script.play);
    const failure = violation && (await withoutInnocentRestarts(processes, { run, violation }));
    this.failure = failure && { ...failure, advice: violation?.finding && script.advice };
  }

  private async takeRandomRuns(options: RunOptions, vary: Variation, share: number): Promise<void> {
    if (this.isOver) return;
    const { processes, sampling, budget } = this;
    const maxCost = this.walks === undefined ? processes.cost + share * budget.calls : Infinity;
    let runsLeft = Math.floor(share * sampling.options.walks);
    await sampling.takeWalks(
      async (walk) => {
        runsLeft -= 1;
        processes.activity = `walk ${sampling.totals.counts.walked + 1}`;
        const createRun = (limit: InputLimits = {}) =>
          new NumberedRun(
            sampling.options.seed,
            walk,
            vary({ ...options, limits: { ...options.limits, ...limit } }, walk),
          );
        const numbered = createRun();
        const { cost } = processes;
        const { run, violation } = await numbered.play(processes);
        // The budget does not pay for the run with large numbers. That run may start hundreds of ballots, which would
        // leave a quick check few random walks.
        if (numbered.isBoundaryRun) processes.cost = cost;
        this.coverage.add(run);
        return {
          finished: { walk, length: run.steps.length, isDeadEnd: false, matches: [], firedRules: new Set() },
          shorten:
            violation &&
            (async (shouldStop) => {
              await this.shorten(numbered, { run, violation }, shouldStop);
              await this.adviseOnLimits(createRun);
              return toCounterexample(this.failure!);
            }),
          repeat: () => this.repeat(numbered, run),
        };
      },
      { shouldPause: () => runsLeft === 0 || processes.cost >= maxCost },
    );
  }

  private async shorten(numbered: NumberedRun, failure: Failure, shouldStop: () => Promise<boolean>) {
    const { processes } = this;
    processes.activity = 'shortening a counterexample';
    // This failure is reported if the shortening is stopped within a run.
    this.failure = failure;
    this.failure = await numbered.shorten(processes, failure, () => {
      const maxCost = processes.cost + this.budget.shorteningCalls;
      return async () => processes.cost >= maxCost || (await shouldStop());
    });
  }

  /** @param createRun returns the walk that has failed, as a program with a stricter limit would get that walk */
  private async adviseOnLimits(createRun: (limit: InputLimits) => NumberedRun): Promise<void> {
    const failure = this.failure!;
    const { labels, cluster } = failure.run.settings;
    const hasOtherNames = labels !== undefined || cluster.membership.changesAfter !== undefined;
    const failsWithin = async (limit: InputLimits) =>
      'violation' in (await createRun(limit).play(this.processes));
    this.failure = {
      ...failure,
      advice: await findAdvice(toCounterexample(failure), hasOtherNames, failsWithin),
    };
  }

  private async repeat(numbered: NumberedRun, run: PortRun) {
    const { cost } = this.processes;
    this.failure = await numbered.repeat(this.processes, run);
    // A repetition finds no new run, so the budget does not pay for it.
    this.processes.cost = cost;
    return this.failure && toCounterexample(this.failure);
  }
}
