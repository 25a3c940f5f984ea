/**
 * Decides in which order, and for how long, the check of Raft servers searches its scenarios and takes its walks:
 *
 * 1. the scenarios of `--quick`, and the following ones up to the first that is not cheap;
 * 2. the walks;
 * 3. the other scenarios, as long as they are cheap;
 * 4. the scenarios that have turned out to be large.
 *
 * With a time limit, each part gets a share of the time, and the unfinished parts then get what is left. The limit
 * only cuts work off: a check that finishes within it has explored the same as a check without a limit.
 */
import type { Progress, SimulationProgress, StopReason } from '../../../model-check/internal.ts';
import { withoutUndefined } from '../../support/collections.ts';
import { formatCount } from '../../support/words.ts';
import { exploreWithinLimits, watchPrograms } from '../programs/check.ts';
import { type CheckLimits, createCheckLimits, type ExternalCheckOptions } from '../programs/limits.ts';
import { Repetitions } from '../programs/repetition.ts';
import { countFailures } from '../programs/system.ts';
import { createCluster } from './cluster.ts';
import { describeBounds } from './coverage.ts';
import type { RunningServers, ServerPrograms } from './programs.ts';
import { refuseShiftedIndices } from './recorded-responses.ts';
import { RECOVERS } from './recovery.ts';
import { QUICK_SCENARIOS, type ServerScenario, toReportedConfiguration } from './scenarios.ts';
import { describeSize, type SearchResult } from './summary.ts';
import { createExternalRaftSystem } from './system.ts';
import { PlannedWalks } from './walks.ts';

/** A scenario with more states than this is large, and waits for the cheap scenarios and the walks. */
const MAX_CHEAP_STATES = 200_000;
/** The fractions of the remaining time that a scenario gets while it may be cheap, and that all walks get. */
const CHEAP_SHARE = 1 / 40;
const WALKS_SHARE = 0.7;
/** A shorter share would be spent on starting the programs. */
const MIN_SHARE_SECONDS = 1;
const PROGRESS_INTERVAL_SECONDS = 15;

export class ServerSchedule {
  /** The search of each scenario that has got furthest. */
  readonly searches = new Map<ServerScenario, SearchResult>();
  readonly walks: readonly PlannedWalks[];
  readonly repetitions: Repetitions;
  /** What has ruled out further searches: a limit of the whole check, or a program's misbehaviour. */
  searchStop: StopReason | null = null;
  private readonly scenarios: readonly ServerScenario[];
  private readonly programs: ServerPrograms;
  private readonly servers: RunningServers;
  private readonly limits: CheckLimits;
  /** The scenarios that are known to have more than `maxFullStates` states. */
  private readonly needsReduction = new Set<ServerScenario>();
  private lastLineSeconds = 0;

  constructor(
    scenarios: readonly ServerScenario[],
    programs: ServerPrograms,
    servers: RunningServers,
    limits: CheckLimits,
  ) {
    this.scenarios = scenarios;
    this.programs = programs;
    this.servers = servers;
    this.limits = limits;
    this.walks = (programs.walks ?? []).map((plan) => new PlannedWalks(plan, programs));
    this.repetitions = new Repetitions(limits, programs.checkOptions.maxAlternativePaths);
  }

  /** The scenarios that have not been searched to their end. */
  get unfinished(): ServerScenario[] {
    return this.scenarios.filter((scenario) => this.searches.get(scenario)?.report.verdict !== 'holds');
  }

  async run(): Promise<void> {
    const { scenarios } = this;
    if (this.walks.length > 0) {
      for (const [index, scenario] of scenarios.entries())
        if (index < QUICK_SCENARIOS.length || this.unfinished[0] === scenario)
          await this.search(scenario, CHEAP_SHARE, MAX_CHEAP_STATES);
      // Each plan gets an equal part of the walks' share.
      const part = WALKS_SHARE / this.walks.length;
      for (const [index, walks] of this.walks.entries()) await this.walk(walks, part / (1 - index * part));
      await this.repeatCalls();
      for (const scenario of scenarios.filter((each) => !this.searches.has(each)))
        await this.search(scenario, CHEAP_SHARE, MAX_CHEAP_STATES);
    }
    const large = this.unfinished;
    for (const [index, scenario] of large.entries()) await this.search(scenario, 1 / (large.length - index));
    for (const walks of this.walks) await this.walk(walks, /* share */ 1);
    for (const scenario of this.unfinished) await this.search(scenario, /* share */ 1);
    await this.repeatCalls();
  }

  private get isViolated(): boolean {
    return (
      [...this.searches.values()].some(({ report }) => report.verdict === 'violated') ||
      this.walks.some(({ violation }) => violation)
    );
  }

  /** Returns the `elapsedSeconds` at which a share of the remaining time ends, or undefined without a time limit. */
  private findDeadline(share: number): number | undefined {
    const { timeLimit } = this.programs.checkOptions;
    if (timeLimit === undefined) return undefined;
    const elapsed = this.limits.elapsedSeconds();
    return Math.min(timeLimit, elapsed + Math.max(MIN_SHARE_SECONDS, share * (timeLimit - elapsed)));
  }

  private async walk(walks: PlannedWalks, share: number): Promise<void> {
    if (walks.isFinished || this.isViolated || this.limits.getStopReason() !== null) return;
    const deadline = this.findDeadline(share) ?? Infinity;
    const name = `walks of ${walks.plan.scenario.configuration.servers} servers`;
    const startedAt = this.limits.elapsedSeconds();
    const { status } = this.programs.callOptions;
    status?.beginStage(name);
    await walks.continue(
      () => this.limits.elapsedSeconds() > deadline,
      ({ walked }: SimulationProgress) => {
        const count = `${walks.walked + walked} of ${walks.plan.walks} finished`;
        this.noteProgress(`${name}: ${count}`);
        status?.update(count);
      },
    );
    const outcome = walks.violation ? 'violated' : walks.isFinished ? 'no violation' : 'unfinished';
    const seconds = this.limits.elapsedSeconds() - startedAt;
    this.note(`${name}: ${outcome} (${formatCount(walks.walked, 'walk')}, ${seconds.toFixed(1)} s)`);
  }

  /** Searches a scenario for a share of the remaining time, and postpones it if it has more than `cheapStates` states. */
  private async search(scenario: ServerScenario, share: number, cheapStates = Infinity): Promise<void> {
    // A report needs one search, even if the time is up before it starts.
    const isTimeUp = this.searches.size > 0 && this.limits.getStopReason() !== null;
    if (this.searchStop || this.isViolated || isTimeUp) return;
    const { timeLimit, maxStates = Infinity } = this.programs.checkOptions;
    const deadline = this.findDeadline(share);
    this.programs.callOptions.status?.beginStage(`configuration ${this.nameOf(scenario)}`);
    let result = await this.explore(scenario, deadline, cheapStates);
    // The share has ended while the run to the violation was being built.
    if (result.report.verdict === 'violated' && !result.report.counterexample && deadline !== timeLimit)
      result = await this.explore(scenario, timeLimit, cheapStates);
    const { verdict, seconds, stopped, counterexample, distinctStates } = result.report;
    // An earlier share may have got further than this one.
    const earlierStates = this.searches.get(scenario)?.report.distinctStates ?? 0;
    if (verdict !== 'incomplete' || distinctStates >= earlierStates) this.searches.set(scenario, result);

    const isPostponed =
      (stopped?.kind === 'time-limit' && deadline !== timeLimit) ||
      (stopped?.kind === 'state-limit' && cheapStates < maxStates);
    const outcome = {
      holds: 'no violation',
      violated: verdict,
      incomplete: isPostponed ? 'postponed' : verdict,
    }[verdict];
    this.note(
      `${this.nameOf(scenario)}: ${result.bounds}: ${outcome} (${describeSize(result.report)}, ${seconds.toFixed(1)} s)`,
    );
    if (verdict === 'incomplete' && !isPostponed) this.searchStop = stopped;
    if (counterexample) await this.withFindings(() => this.repetitions.replay(counterexample, result.roles));
  }

  private async repeatCalls(): Promise<void> {
    this.programs.callOptions.status?.beginStage('test of determinism');
    if (!this.isViolated)
      await this.withFindings(() => this.repetitions.repeatNewCalls(this.servers.started.flat()));
  }

  /** Repeats calls. A finding replaces a recorded response, so the searches are then repeated, for a run to it. */
  private async withFindings(repeat: () => void | Promise<void>): Promise<void> {
    const countFindings = () => this.servers.started.flat().flatMap(({ findings }) => findings).length;
    const findingsBefore = countFindings();
    await repeat();
    if (countFindings() === findingsBefore) return;

    this.searchStop = { kind: 'violation' };
    const affected = [...this.searches].filter(([, { roles }]) => countFailures(roles) > 0);
    for (const [scenario] of affected) this.searches.delete(scenario);
    for (const [scenario] of affected) {
      // The program is no longer called, so these searches stay within the recorded responses.
      this.searches.set(scenario, await this.explore(scenario, this.programs.checkOptions.timeLimit));
      if (this.isViolated) return;
    }
  }

  /** Explores a scenario, with the reductions if it is too large without them. */
  private async explore(
    scenario: ServerScenario,
    deadline: number | undefined,
    cheapStates = Infinity,
  ): Promise<SearchResult> {
    const { checkOptions, maxFullStates = Infinity } = this.programs;
    const { reduce, maxStates = Infinity } = checkOptions;
    const exploreWith = (options: ExternalCheckOptions) =>
      this.exploreOnce(scenario, {
        ...checkOptions,
        ...withoutUndefined({ timeLimit: deadline }),
        ...options,
      });
    if (cheapStates < maxStates) return await exploreWith({ maxStates: cheapStates });
    if (reduce !== undefined || maxStates <= maxFullStates) return await exploreWith({});
    if (!this.needsReduction.has(scenario)) {
      const full = await exploreWith({ maxStates: maxFullStates });
      if (full.report.verdict !== 'incomplete' || full.report.stopped?.kind !== 'state-limit') return full;
      this.needsReduction.add(scenario);
    }
    // The roles remember the programs' responses, so the second search repeats no call.
    return await exploreWith({ reduce: true });
  }

  /** The search stops at the first violated property, even if that is only a lemma. */
  private async exploreOnce(scenario: ServerScenario, options: ExternalCheckOptions): Promise<SearchResult> {
    const roles = this.servers.getRoles(scenario);
    const system = createExternalRaftSystem(scenario, roles);
    const limits = createCheckLimits(options);
    const { properties, onProgress } = options;
    const report = await exploreWithinLimits(
      system,
      {
        ...options,
        ...(properties && { properties: properties.filter((name) => name !== RECOVERS.name) }),
        configuration: toReportedConfiguration(scenario),
        // The search calls `enough` after each level that has a new violation, and stops if the result is true.
        enough: () => true,
        onProgress: (progress: Progress) => {
          onProgress?.(progress);
          this.noteProgress(
            `configuration ${this.nameOf(scenario)}: ${formatCount(progress.states, 'state')} so far`,
          );
        },
      },
      limits,
      [watchPrograms(roles, limits)],
    );
    // Later calls are bound only by the limits of the whole check.
    watchPrograms(roles, this.limits);
    refuseShiftedIndices(roles);
    const servers = system.actors.map(({ name }) => name);
    return { report, system, roles, bounds: describeBounds(scenario, createCluster(servers, roles)) };
  }

  private nameOf(scenario: ServerScenario): string {
    return `${this.scenarios.indexOf(scenario) + 1} of ${this.scenarios.length}`;
  }

  private note(line: string): void {
    this.lastLineSeconds = this.limits.elapsedSeconds();
    this.programs.onFinished?.(line);
  }

  /** Shows that a long part is still running, also where no status line can be shown, such as in a log of CI. */
  private noteProgress(line: string): void {
    if (this.limits.elapsedSeconds() - this.lastLineSeconds < PROGRESS_INTERVAL_SECONDS) return;
    this.lastLineSeconds = this.limits.elapsedSeconds();
    this.programs.onStillRunning?.(line);
  }
}
