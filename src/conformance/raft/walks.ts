/** Takes random walks through a cluster of external Raft servers. */
import type { EpisodeHooks, SimulationOptions } from '../../../model-check/internal.ts';
import { withoutUndefined } from '../../collections.ts';
import { resolveWorkerScript } from '../../workers/file.ts';
import { MAX_PLANNED_STEPS } from '../programs/sample.ts';
import { WalkPool } from '../programs/walk-pool.ts';
import { type WalkResult, walkPrograms } from '../programs/walks.ts';
import { createCluster } from './cluster.ts';
import { type ServerPrograms, withRunningServers } from './programs.ts';
import { refuseShiftedIndices } from './recorded-responses.ts';
import { RECOVERS, Recovery } from './recovery.ts';
import { type ServerScenario, toReportedConfiguration, type WalkPlan } from './scenarios.ts';
import { createExternalRaftSystem } from './system.ts';

/** Returns whether a scenario leaves room for the fair schedule of `recovers`. */
export const canTestRecovery = ({ isUnbounded, timers, failedCalls }: ServerScenario): boolean =>
  isUnbounded === true && timers === Infinity && failedCalls === Infinity;

/** Starts the programs, takes walks through one scenario, and stops the programs. */
export function walkServers(
  scenario: ServerScenario,
  programs: ServerPrograms,
  { properties, ...options }: SimulationOptions,
  hooks: Pick<EpisodeHooks<never, never, never>, 'firstWalk' | 'shouldPause' | 'onWalk'> = {},
): Promise<WalkResult> {
  return withRunningServers(programs, async (servers) => {
    const roles = servers.getRoles(scenario);
    const system = createExternalRaftSystem(scenario, roles);
    const isSelected = properties?.includes(RECOVERS.name);
    const cluster = createCluster(
      system.actors.map(({ name }) => name),
      roles,
    );
    const recovery =
      canTestRecovery(scenario) && isSelected !== false
        ? new Recovery(cluster, isSelected === true)
        : undefined;
    const pool = createPool(scenario, programs, { ...options, ...(properties && { properties }) });
    const report = await walkPrograms(
      system,
      roles,
      {
        ...options,
        configuration: toReportedConfiguration(scenario),
        ...(properties && { properties: properties.filter((name) => name !== RECOVERS.name) }),
      },
      { ...pool.extendHooks(hooks, recovery), ending: recovery as never },
      /* repeatsWalks */ !programs.walkCommands,
    ).finally(() => pool.stop());
    refuseShiftedIndices(roles);
    const namedWarnings = [recovery?.warning ?? [], pool.warning ?? []].flat();
    const isWarned = namedWarnings.length > 0 && !report.counterexample;
    return { report: { ...report, ...(isWarned && { namedWarnings }) }, system, roles };
  });
}

/** A worker can be sent only data, so it gets no callbacks. */
function createPool(
  scenario: ServerScenario,
  { commands, walkCommands, callOptions: { timeout, maxDeliveries }, walkThreads }: ServerPrograms,
  options: SimulationOptions,
): WalkPool {
  const programs = { commands, walkCommands, callOptions: { timeout, maxDeliveries }, checkOptions: {} };
  return new WalkPool(
    resolveWorkerScript(import.meta.url, 'walk-worker'),
    { scenario, programs },
    options,
    walkThreads,
  );
}

/** The walks of one plan, which a time limit may interrupt and continue. */
export class PlannedWalks {
  readonly plan: WalkPlan;
  /** The result of each stretch of walks. */
  readonly results: WalkResult[] = [];
  private readonly programs: ServerPrograms;

  constructor(plan: WalkPlan, programs: ServerPrograms) {
    this.plan = plan;
    this.programs = programs;
  }

  get walked(): number {
    return this.results.reduce((sum, { report }) => sum + report.walked, 0);
  }

  get isFinished(): boolean {
    return this.walked >= this.plan.walks;
  }

  get violation(): WalkResult | undefined {
    return this.results.find(({ report }) => report.counterexample);
  }

  /** Takes the remaining walks, until `shouldPause` or the limits of the check end them. */
  async continue(shouldPause?: () => boolean, onProgress?: SimulationOptions['onProgress']): Promise<void> {
    const { plan, programs } = this;
    const { properties, timeLimit, since, signal } = programs.checkOptions;
    const options = {
      ...withoutUndefined({ properties, timeLimit, since, signal, onProgress, seed: programs.seed }),
      episodes: true,
      walks: plan.walks,
      steps: MAX_PLANNED_STEPS,
    };
    const hooks = { firstWalk: this.walked, ...(shouldPause && { shouldPause }) };
    this.results.push(await walkServers(plan.scenario, programs, options, hooks));
  }
}
