/** The searches and walks of Raft servers. These stages share their programs and the recorded responses. */

import type { Progress, SimulationProgress, StopReason } from '../../../model-check/internal.ts';
import { withoutUndefined } from '../../support/collections.ts';
import { formatCount } from '../../support/words.ts';
import { exploreWithinLimits, watchPrograms } from '../programs/check.ts';
import { type CheckLimits, createCheckLimits, type ExternalCheckOptions } from '../programs/limits.ts';
import { isEndOfTurn } from '../programs/plan/run.ts';
import type { Evidence, FirstTurn, Stage } from '../programs/plan/stage.ts';
import { Repetitions } from '../programs/repetition.ts';
import { countFailures } from '../programs/system.ts';
import { FRESH_READS } from '../servers/reads.ts';
import { RECOVERS } from '../servers/recovery.ts';
import { createCluster } from './cluster.ts';
import { describeBounds } from './coverage.ts';
import type { RunningServers, ServerPrograms } from './programs.ts';
import { refuseShiftedIndices } from './recorded-responses.ts';
import { QUICK_SCENARIOS, type ServerScenario, toReportedConfiguration } from './scenarios.ts';
import { describeSize, type SearchResult } from './summary.ts';
import { createExternalRaftSystem } from './system.ts';
import { PlannedWalks } from './walks.ts';

/** A scenario that needs more states or time is large, and waits for the cheap scenarios and the walks. */
const CHEAP_SEARCH: FirstTurn = { maxStates: 200_000, share: 1 / 40 };
/** The fraction of the remaining time that the first turns of all walks get. */
const WALKS_SHARE = 0.7;
const PROGRESS_INTERVAL_SECONDS = 15;

export class ServerStages {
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

  /** Lists the cheap searches, the walks, the test of determinism, and then the searches that have not begun. */
  list(): Stage[] {
    const { scenarios, walks } = this;
    const remainingSearches = this.listSearches((scenario) => !this.searches.has(scenario));
    if (walks.length === 0) return remainingSearches;
    // The walks find most bugs sooner than a large search, so they start after the first scenario that is not cheap.
    const earlySearches = this.listSearches(
      (scenario) => scenarios.indexOf(scenario) < QUICK_SCENARIOS.length || this.unfinished[0] === scenario,
    );
    // Each plan gets an equal part of the walks' share.
    const part = WALKS_SHARE / walks.length;
    const walkStages = walks.map(
      (each, index): Stage => ({
        firstTurn: { share: part / (1 - index * part) },
        run: (options) => this.walk(each, options),
      }),
    );
    return [...earlySearches, ...walkStages, { run: () => this.repeatCalls() }, ...remainingSearches];
  }

  /** Returns a stage for each scenario. A stage is skipped unless its scenario is due when the stage's first turn comes. */
  private listSearches(isDue: (scenario: ServerScenario) => boolean): Stage[] {
    const { scenarios, walks } = this;
    return scenarios.map((scenario, index) => {
      let hasBegun = false;
      return {
        firstTurn: walks.length > 0 ? CHEAP_SEARCH : { share: 1 / (scenarios.length - index) },
        run: async (options) => {
          hasBegun ||= isDue(scenario);
          return hasBegun ? await this.search(scenario, options) : {};
        },
      };
    });
  }

  private get isViolated(): boolean {
    return (
      [...this.searches.values()].some(({ report }) => report.verdict === 'violated') ||
      this.walks.some(({ violation }) => violation)
    );
  }

  /** check.ts takes the results from this object, so a stage only tells the frame whether to go on. */
  private toEvidence(postponedBy: StopReason | null = null): Evidence {
    return { stopped: this.isViolated ? { kind: 'violation' } : postponedBy };
  }

  private async walk(walks: PlannedWalks, { timeLimit = Infinity }: ExternalCheckOptions): Promise<Evidence> {
    const name = `walks of ${walks.plan.scenario.configuration.servers} servers`;
    const startedAt = this.limits.elapsedSeconds();
    const { status } = this.programs.callOptions;
    status?.beginStage(name);
    await walks.continue(
      () => this.limits.elapsedSeconds() > timeLimit,
      ({ walked }: SimulationProgress) => {
        const count = `${walks.walked + walked} of ${walks.plan.walks} finished`;
        this.noteProgress(`${name}: ${count}`);
        status?.update(count);
      },
    );
    const outcome = walks.violation ? 'violated' : walks.isFinished ? 'no violation' : 'unfinished';
    const seconds = this.limits.elapsedSeconds() - startedAt;
    this.note(`${name}: ${outcome} (${formatCount(walks.walked, 'walk')}, ${seconds.toFixed(1)} s)`);
    const isOutOfTime = !walks.isFinished && timeLimit < Infinity;
    return this.toEvidence(isOutOfTime ? { kind: 'time-limit', seconds: timeLimit } : null);
  }

  /** @param turn the options of the check, with the limits of this turn */
  private async search(scenario: ServerScenario, turn: ExternalCheckOptions): Promise<Evidence> {
    if (this.searchStop) return {};
    const { checkOptions, callOptions } = this.programs;
    const { timeLimit } = checkOptions;
    callOptions.status?.beginStage(`configuration ${this.nameOf(scenario)}`);
    let result = await this.explore(scenario, turn);
    // The turn has ended while the run to the violation was being built.
    if (result.report.verdict === 'violated' && !result.report.counterexample && turn.timeLimit !== timeLimit)
      result = await this.explore(scenario, { ...turn, ...withoutUndefined({ timeLimit }) });
    const { verdict, seconds, stopped, counterexample, distinctStates } = result.report;
    // An earlier turn may have got further than this one.
    const earlierStates = this.searches.get(scenario)?.report.distinctStates ?? 0;
    if (verdict !== 'incomplete' || distinctStates >= earlierStates) this.searches.set(scenario, result);

    const isPostponed = isEndOfTurn(stopped, turn, checkOptions);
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
    return this.toEvidence(isPostponed ? stopped : null);
  }

  async repeatCalls(): Promise<Evidence> {
    this.programs.callOptions.status?.beginStage('test of determinism');
    if (!this.isViolated)
      await this.withFindings(() => this.repetitions.repeatNewCalls(this.servers.started.flat()));
    return this.toEvidence();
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
      this.searches.set(scenario, await this.explore(scenario, this.programs.checkOptions));
      if (this.isViolated) return;
    }
  }

  /** Explores a scenario, with the reductions if it is too large without them. */
  private async explore(scenario: ServerScenario, options: ExternalCheckOptions): Promise<SearchResult> {
    const { maxFullStates = Infinity } = this.programs;
    const { reduce, maxStates = Infinity } = options;
    if (reduce !== undefined || maxStates <= maxFullStates) return await this.exploreOnce(scenario, options);
    if (!this.needsReduction.has(scenario)) {
      const full = await this.exploreOnce(scenario, { ...options, maxStates: maxFullStates });
      if (full.report.verdict !== 'incomplete' || full.report.stopped?.kind !== 'state-limit') return full;
      this.needsReduction.add(scenario);
    }
    // The roles remember the programs' responses, so the second search repeats no call.
    return await this.exploreOnce(scenario, { ...options, reduce: true });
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
        ...(properties && {
          properties: properties.filter((name) => name !== RECOVERS.name && name !== FRESH_READS.name),
        }),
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
