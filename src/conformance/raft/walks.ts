/** Takes random walks through a cluster of external Raft servers. */

import type { Counterexample, Report, SimulationOptions, Warning } from '../../../model-check/internal.ts';
import { uniqueBy, withoutUndefined } from '../../support/collections.ts';
import { resolveWorkerScript } from '../../workers/file.ts';
import type { ExternalRole } from '../programs/role.ts';
import { buildProgramReport } from '../programs/verdict.ts';
import { walkPrograms } from '../programs/walks.ts';
import { FRESH_READS } from '../servers/reads.ts';
import { MAX_PLANNED_STEPS } from '../servers/sample.ts';
import { type SteeringHooks, type WalkResult, walkOnThreads } from '../servers/walks.ts';
import { createCluster } from './cluster.ts';
import { type RaftWalkResult, walkFunctions } from './function-walks.ts';
import { type ServerPrograms, withRunningServers } from './programs.ts';
import { type ObservedProgram, refuseShiftedIndices, toObservedProgram } from './recorded-responses.ts';
import { RECOVERS, Recovery } from './recovery.ts';
import { type ServerScenario, toReportedConfiguration, type WalkPlan } from './scenarios.ts';
import { createSteering } from './styles.ts';
import { createExternalRaftSystem } from './system.ts';

/** Returns whether a scenario leaves room for the fair schedule of `recovers`. */
export const canTestRecovery = ({ isUnbounded, timers, failedCalls }: ServerScenario): boolean =>
  isUnbounded === true && timers === Infinity && failedCalls === Infinity;

/**
 * Starts the programs, takes walks through one scenario, and stops the programs.
 *
 * @param stall the recorded end of the faults, whose servers must recover instead of randomly chosen ones
 */
export function walkProcesses(
  scenario: ServerScenario,
  programs: ServerPrograms,
  options: SimulationOptions,
  hooks: SteeringHooks = {},
  stall?: Counterexample['recovery'],
): Promise<RaftWalkResult<ExternalRole>> {
  return withRunningServers(programs, async (servers) => {
    const roles = servers.getRoles(scenario);
    const system = createExternalRaftSystem(scenario, roles);
    const isSelected = options.properties?.includes(RECOVERS.name);
    const cluster = createCluster(
      system.actors.map(({ name }) => name),
      roles,
    );
    const recovery =
      canTestRecovery(scenario) && !scenario.skipsRecovery && isSelected !== false
        ? new Recovery(cluster, isSelected === true, stall?.connected, scenario.wrapperGap)
        : undefined;
    const steer = scenario.isUnbounded ? (createSteering(cluster) as never) : undefined;
    // The frame warns of a selected property that the report lacks.
    const hasReads = system.properties.some(({ name }) => name === FRESH_READS.name);
    const properties = options.properties?.filter((name) => hasReads || name !== FRESH_READS.name);
    const { commands, walkCommands, callOptions, walkThreads } = programs;
    const shared = {
      commands,
      walkCommands,
      callOptions,
      checkOptions: {},
      ...withoutUndefined({ walkThreads }),
    };
    const report = await walkOnThreads(
      {
        workerUrl: resolveWorkerScript(import.meta.url, 'raft-walk-worker').href,
        scenario,
        programs: shared,
      },
      { ...options, ...withoutUndefined({ properties }), configuration: toReportedConfiguration(scenario) },
      hooks,
      recovery,
      (walkOptions, walkHooks) =>
        walkPrograms(
          system,
          roles,
          walkOptions,
          { steer, ending: recovery as never, ...walkHooks },
          !walkCommands,
        ),
    );
    refuseShiftedIndices(roles);
    return { report, system, roles, cluster };
  });
}

/** Takes walks through processes or functions. Only the results that both have are returned. */
export async function walkServers(
  ...args: Parameters<typeof walkProcesses>
): Promise<RaftWalkResult<ObservedProgram>> {
  const [, programs] = args;
  if (programs.callOptions.createServer) return await walkFunctions(...args);
  const result = await walkProcesses(...args);
  return { ...result, roles: result.roles.map(toObservedProgram) };
}

/** The walks of one plan, which a time limit may interrupt and continue. */
export class PlannedWalks {
  readonly plan: WalkPlan;
  /** The result of each stretch of walks. */
  readonly results: WalkResult<ExternalRole>[] = [];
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

  get violation(): WalkResult<ExternalRole> | undefined {
    return this.results.find(({ report }) => report.counterexample);
  }

  /** Takes the remaining walks, until `shouldPause` or the limits of the check end them. */
  async continue(shouldPause?: () => boolean, onProgress?: SimulationOptions['onProgress']): Promise<void> {
    const { plan, programs } = this;
    const { properties, timeLimit, since, signal } = programs.checkOptions;
    const options = {
      ...withoutUndefined({
        properties,
        timeLimit,
        since,
        signal,
        onProgress,
        seed: programs.sampling?.seed,
      }),
      episodes: true,
      walks: plan.walks,
      steps: MAX_PLANNED_STEPS,
    };
    const hooks = { firstWalk: this.walked, ...(shouldPause && { shouldPause }) };
    this.results.push(await walkProcesses(plan.scenario, programs, options, hooks));
  }
}

/** Returns the first warning of each kind, since the others would say the same about other runs. */
export const listWalkWarnings = (walks: readonly PlannedWalks[]): Warning[] =>
  uniqueBy(
    walks.flatMap(({ results }) =>
      results.flatMap(({ report }) => (report.namedWarnings ?? []) as Warning[]),
    ),
    ({ name }) => name,
  );

/** Returns the figures of the programs that took the walks. Of the findings, only the counterexample's is kept. */
export const listWalkedPrograms = (walks: readonly PlannedWalks[]): NonNullable<Report['foreign']> =>
  walks
    .flatMap(({ results }) => results)
    .flatMap(({ roles, report }) =>
      roles.map((role) => ({
        ...buildProgramReport(role, undefined),
        findings: role.findings.filter(({ text }) => text === report.counterexample?.facts).slice(0, 1),
      })),
    );
