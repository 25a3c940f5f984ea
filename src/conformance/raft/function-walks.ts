/** Takes walks through Raft servers that are functions. The events and properties are those of the system for processes. */

import type { Counterexample, SimulationOptions } from '../../../model-check/internal.ts';
import { raftTopologyOf } from '../../../spec/raft/model/configuration.ts';
import type { OpaqueSystem } from '../programs/local-state.ts';
import type { StartedProgram } from '../programs/no-restart.ts';
import type { RaftServerState } from '../programs/server-state.ts';
import { WELL_BEHAVED } from '../programs/well-behaved.ts';
import { type LiveCluster, LiveRun, type LiveStep } from '../servers/live-run.ts';
import { withLiveServers } from '../servers/live-server.ts';
import { takeLiveWalks } from '../servers/live-walks.ts';
import { type JudgedStep, SystemJudge } from '../servers/system-judge.ts';
import { type SteeringHooks, type WalkedPrograms, type WalkResult, walkOnThreads } from '../servers/walks.ts';
import { type Cluster, createClusterOf, type ExternalServerEvent, type ServerMessage } from './cluster.ts';
import { createLossyLinks } from './links.ts';
import { RaftServer } from './raft-server.ts';
import { RECOVERS, Recovery } from './recovery.ts';
import { type ServerScenario, toReportedConfiguration } from './scenarios.ts';
import { createSteering } from './styles.ts';
import { createServerSystem, type ServerSystem } from './system.ts';

type Step = LiveStep<RaftServerState, ServerMessage, ExternalServerEvent>;
type Judge = SystemJudge<RaftServerState, ServerMessage, ExternalServerEvent>;
type ServerStep = JudgedStep<RaftServerState, ServerMessage, ExternalServerEvent>;

class RaftRun extends LiveRun<RaftServerState, ServerMessage, ExternalServerEvent> {
  private readonly cluster: LiveCluster<RaftServer>;
  private readonly system: ServerSystem;
  private systemJudge: Judge | undefined;

  constructor(cluster: LiveCluster<RaftServer>, system: ServerSystem) {
    super(cluster);
    this.cluster = cluster;
    this.system = system;
  }

  protected listEvents(actor: string): ExternalServerEvent[] {
    return [...this.system.actors[this.names.indexOf(actor)]!.internal!(this.stateOf(actor))];
  }

  protected judge(step?: Step): void {
    this.systemJudge ??= new SystemJudge(
      this.system,
      this.names.map((name) => [name, this.stateOf(name)] as const),
    );
    const messages = step?.sent as readonly ServerMessage[];
    const taken = step && { actor: step.actor, role: 'server', event: step.event, rule: step.event.type };
    const judged = taken && this.systemJudge.advance(taken, step.after, messages);
    this.systemJudge.check(judged, this.violated, this.reachedGoals);
  }

  protected describe({ actor, event, before, after, sent }: Step, rule: string): string {
    const locals = { before: { state: before, sent: [] }, after: { state: after, sent: [] } };
    const step: ServerStep = { actor, role: 'server', event, rule, ...locals, messages: sent };
    return this.system.describe!(step);
  }

  protected createUnjudged(): RaftRun {
    return new RaftRun(this.cluster, { ...this.system, observers: [], properties: [], coverageGoals: [] });
  }
}

export interface RaftWalkResult<Program extends StartedProgram> extends WalkResult<Program> {
  readonly cluster: Cluster;
}

/** Works like `walkProcesses`, for a scenario without bounds. */
export function walkFunctions(
  scenario: ServerScenario,
  programs: WalkedPrograms,
  options: SimulationOptions,
  hooks: SteeringHooks = {},
  stall?: Counterexample['recovery'],
): Promise<RaftWalkResult<RaftServer>> {
  const { servers: names, crashes } = raftTopologyOf(scenario.configuration);
  return withLiveServers(RaftServer, names, programs, async (roles) => {
    const servers = new Map(roles.map((server) => [server.self.id, server]));
    const cluster = createClusterOf(names, servers, (step) => (step as ServerStep).messages);
    const isSelected = ({ name }: { readonly name: string }) => options.properties?.includes(name) ?? true;
    const whole = createServerSystem(scenario, cluster);
    const judged = { ...whole, properties: whole.properties.filter(isSelected) };
    const system = {
      ...judged,
      properties: [WELL_BEHAVED, ...judged.properties],
      ...(roles[0]!.hello.orderedLinks && { links: createLossyLinks(names) }),
    } as unknown as OpaqueSystem;
    const recovery = isSelected(RECOVERS)
      ? new Recovery(cluster, /* isSelected */ options.properties !== undefined, stall?.connected)
      : undefined;
    const hang = new AbortController();
    const live = { servers, crashBudget: crashes, onHang: () => hang.abort() };
    const report = await walkOnThreads(
      // A function cannot be sent to a thread.
      {
        workerUrl: '',
        scenario,
        programs: { commands: programs.commands, callOptions: programs.callOptions },
      },
      { ...options, configuration: toReportedConfiguration(scenario) },
      hooks,
      recovery,
      async (walkOptions, walkHooks) => {
        const script = { steer: createSteering(cluster), ending: recovery, ...walkHooks };
        const createRun = () => new RaftRun(live, judged);
        const { sampling, counterexample } = await takeLiveWalks(createRun, hang.signal, walkOptions, script);
        return sampling.buildReport(system, counterexample, recovery?.property);
      },
    );
    return { report, system, roles, cluster };
  });
}
