/** Takes random walks through a cluster of external Raft servers. */

import type { Counterexample, Report, SimulationOptions, Warning } from '../../../model-check/internal.ts';
import { raftTopologyOf } from '../../../spec/raft/model/configuration.ts';
import { uniqueBy, withoutUndefined } from '../../support/collections.ts';
import { resolveWorkerScript } from '../../workers/file.ts';
import type { Finding, OpaqueSystem } from '../programs/local-state.ts';
import { isChecked } from '../programs/skipped.ts';
import { WELL_BEHAVED } from '../programs/well-behaved.ts';
import { withLiveServers } from '../servers/live-server.ts';
import { ANSWERS_READ, FRESH_READS } from '../servers/reads.ts';
import { MAX_PLANNED_STEPS } from '../servers/sample.ts';
import type { JudgedStep } from '../servers/system-judge.ts';
import { type SteeringHooks, takeLiveWalks, type WalkResult } from '../servers/walks.ts';
import { type Cluster, createClusterOf, listServersWith, type ServerMessage } from './cluster.ts';
import { createLossyLinks } from './links.ts';
import type { ServerPrograms } from './programs.ts';
import { RaftRun } from './raft-run.ts';
import { RaftServer } from './raft-server.ts';
import { createEndings } from './recovery.ts';
import { type ServerScenario, toReportedConfiguration, type WalkPlan } from './scenarios.ts';
import { createSteering } from './styles.ts';
import { createServerSystem } from './system.ts';

export interface RaftWalkResult extends WalkResult<RaftServer> {
  readonly cluster: Cluster;
}

/** Returns whether a scenario leaves room for the fair schedule of `recovers`. */
export const canTestRecovery = ({ isUnbounded, timers, failedCalls }: ServerScenario): boolean =>
  isUnbounded === true && timers === Infinity && failedCalls === Infinity;

/**
 * Starts a process or a function for each server, takes walks through a scenario without bounds, and stops the programs.
 *
 * @param stall the recorded end of the faults, whose servers must recover instead of randomly chosen ones
 */
export function walkServers(
  scenario: ServerScenario,
  { commands: searchCommands, walkCommands, callOptions, walkThreads, onStall }: ServerPrograms,
  options: SimulationOptions,
  hooks: SteeringHooks = {},
  stall?: Counterexample['recovery'],
): Promise<RaftWalkResult> {
  const { servers: names, crashes } = raftTopologyOf(scenario.configuration);
  const { skipped, timers, failedCalls, compactions } = scenario;
  const commands = walkCommands ?? searchCommands;
  const programs = { commands, walkCommands, callOptions, walkThreads, onStall, skipped };
  return withLiveServers(RaftServer, names, programs, async (roles) => {
    const servers = new Map(roles.map((server) => [server.self.id, server]));
    const cluster = createClusterOf(
      names,
      servers,
      (step) => (step as JudgedStep<never, ServerMessage, never>).messages,
    );
    const isWanted = (property: { readonly name: string }) =>
      isChecked(property, options.properties, skipped);
    const whole = createServerSystem(scenario, cluster);
    const judged = { ...whole, properties: whole.properties.filter(isWanted) };
    const checksReads = isWanted(FRESH_READS) && listServersWith(cluster, 'reads').length > 0;
    const system = {
      ...judged,
      properties: [WELL_BEHAVED, ...judged.properties, ...(checksReads ? [FRESH_READS] : [])],
      coverageGoals: [...(judged.coverageGoals ?? []), ...(checksReads ? [ANSWERS_READ] : [])],
      ...(roles[0]!.hello.orderedLinks && { links: createLossyLinks(names) }),
    } as unknown as OpaqueSystem;
    const bounds = Object.entries({ timer: timers, fail: failedCalls, compact: compactions });
    const budgets = new Map(bounds.filter(([, bound]) => bound < Infinity));
    const live = {
      servers,
      crashBudget: crashes,
      checksReads,
      description: cluster,
      system: judged,
      budgets,
    };
    const workerUrl = resolveWorkerScript(import.meta.url, 'raft-walk-worker').href;
    const hasRecovery = canTestRecovery(scenario) && !scenario.skipsRecovery;
    const taken = await takeLiveWalks(
      {
        subject: { workerUrl, scenario, programs },
        system,
        createRun: (onHang) => new RaftRun({ ...live, onHang }),
        steer: createSteering(cluster),
        endings: hasRecovery ? createEndings(cluster, stall?.connected, scenario.wrapperGap) : undefined,
        repeatsOnlyViolations: walkCommands !== undefined,
      },
      { ...options, configuration: toReportedConfiguration(scenario) },
      hooks,
    );
    return { ...taken, system, roles, cluster };
  });
}

/** Shortening a run may cause findings that the reported run does not have. */
export const listShownFindings = (
  { findings }: { readonly findings: readonly Finding[] },
  counterexample: Counterexample | undefined,
): Finding[] => findings.filter(({ text }) => text === counterexample?.facts).slice(0, 1);

/** The walks of one plan, which a time limit may interrupt and continue. */
export class PlannedWalks {
  readonly plan: WalkPlan;
  /** The result of each stretch of walks. */
  readonly results: RaftWalkResult[] = [];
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

  get violation(): RaftWalkResult | undefined {
    return this.results.find(({ report }) => report.verdict === 'violated');
  }

  /** The run of the warning `no-recovery`. */
  get stall(): Counterexample | undefined {
    return this.results.map(({ report }) => report.counterexample).find((each) => each?.recovery?.doubt);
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
    // The searches of the check go on after a stall, so its walks do too.
    const onStall = programs.onStall === 'ignore' || this.stall ? 'ignore' : 'warn';
    this.results.push(await walkServers(plan.scenario, { ...programs, onStall }, options, hooks));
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
      roles.map((server) => ({
        role: server.name,
        actors: [server.self.id],
        command: server.options.command,
        kind: server.hello.kind,
        questions: server.callCount,
        lines: server.callCount,
        repeated: 0,
        findings: listShownFindings(server, report.counterexample),
      })),
    );
