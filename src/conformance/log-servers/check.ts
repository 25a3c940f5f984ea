/** The check behind `synod check multi-paxos --server`, and the replay of its counterexamples. */
import { z } from 'zod';
import {
  type Counterexample,
  type Envelope,
  type EpisodeHooks,
  isSameJson,
  type SimulationOptions,
} from '../../../model-check/internal.ts';
import { ChildProgram } from '../programs/child.ts';
import { isBreak } from '../programs/local-state.ts';
import { type SampleOptions, type SamplePart, sampleClusters } from '../programs/sample.ts';
import { WELL_BEHAVED_PROPERTY } from '../programs/system.ts';
import { type WalkResult, walkPrograms } from '../programs/walks.ts';
import { type ServerPrograms, withRunningServers } from '../raft/programs.ts';
import { createUnboundedScenario } from '../raft/scenarios.ts';
import { type ObservedServer, ServerAdapter, type ServerEvent } from './adapter.ts';
import { listServers, type ServerRun } from './group.ts';
import { createSafetyProperties, DECIDES } from './properties.ts';
import { RECOVERS, Recovery } from './recovery.ts';
import { takeFaults } from './styles.ts';
import { createServerSystem } from './system.ts';

export type LogServerPrograms = Pick<ServerPrograms, 'commands' | 'callOptions'>;

const PLAN: readonly SamplePart[] = [
  { servers: 3, walks: 700 },
  { servers: 4, walks: 100 },
  { servers: 5, walks: 400 },
];

export const ClusterSize = z.literal([3, 4, 5], { error: 'expected 3, 4 or 5' });

export const LOG_SERVER_PROPERTIES: readonly { readonly name: string }[] = [
  { name: WELL_BEHAVED_PROPERTY },
  ...createSafetyProperties([]),
  RECOVERS,
];

/** Takes the planned walks, or only those with the given number of servers. */
export function sampleLogServers(
  programs: LogServerPrograms,
  options: SampleOptions,
  size?: number,
): Promise<WalkResult> {
  const plan = PLAN.filter(({ servers }) => servers === (size ?? servers));
  return sampleClusters(plan, DECIDES.name, options, (servers, walkOptions) =>
    walkCluster(servers, programs, walkOptions, { steer: takeFaults }),
  );
}

export interface SavedWalk {
  readonly servers: number;
  /** The seed and the number of the walk select the servers that must recover. */
  readonly seed: number;
  readonly walk: number;
  readonly counterexample: Counterexample;
}

/** Gives the servers the recorded inputs. `impossibleStep` is the number of the first step that cannot be taken. */
export async function replayLogServers(
  programs: LogServerPrograms,
  { servers, seed, walk, counterexample: { property, steps, recovery } }: SavedWalk,
): Promise<WalkResult & { readonly impossibleStep: number | undefined }> {
  let impossibleStep: number | undefined;
  // A delivery itself loses the messages ahead of it on a link.
  const faults = steps.slice(0, recovery && recovery.start - 1).filter((step) => !isBreak(step));
  const steer = (run: ServerRun) => {
    impossibleStep = faults.find(({ actor, event, message }) => {
      if (message === null)
        return !listServers(run).includes(actor) || !run.take(actor, event as ServerEvent);
      const send = run.sends.find((each) => each.to === actor && isSameJson(each.message, message));
      return !send || !run.deliver(send);
    })?.number;
    return true;
  };
  // The signal keeps the run from being shortened again.
  const finished = new AbortController();
  const result = await walkCluster(
    servers,
    programs,
    { seed, walks: walk + 1, episodes: true, properties: [property], signal: finished.signal },
    { steer, firstWalk: walk, onWalk: () => finished.abort(), ...(!recovery && { ending: undefined }) },
  );
  return { ...result, impossibleStep };
}

function walkCluster(
  size: number,
  { commands, callOptions }: LogServerPrograms,
  { properties, ...options }: SimulationOptions,
  hooks: EpisodeHooks<ObservedServer, Envelope, ServerEvent>,
): Promise<WalkResult> {
  const programs: ServerPrograms = {
    commands,
    callOptions,
    checkOptions: {},
    adaptedProtocol: { page: 'multi-paxos-server.md' },
    connect: (command) =>
      new ServerAdapter(new ChildProgram(command, callOptions.timeout, callOptions.onStderr)),
  };
  return withRunningServers(programs, async (servers) => {
    const roles = servers.getRoles(createUnboundedScenario(size));
    const system = createServerSystem(roles);
    const recovery = new Recovery(properties);
    const { counterexample, ...report } = await walkPrograms(
      system,
      roles,
      {
        ...options,
        configuration: { servers: size },
        ...(properties && { properties: properties.filter((name) => name !== RECOVERS.name) }),
      },
      { ending: recovery, ...hooks } as never,
    );
    const isChecked = (name: string) => name !== RECOVERS.name || (properties?.includes(name) ?? true);
    return {
      report: {
        ...report,
        properties: report.properties.filter(({ name }) => isChecked(name)),
        ...(recovery.warning && !counterexample && { namedWarnings: [recovery.warning] }),
        // The changed fields are the checker's own records. The text of a step says what the server has decided.
        ...(counterexample && {
          counterexample: {
            ...counterexample,
            steps: counterexample.steps.map((step) => ({ ...step, changed: [] })),
          },
        }),
      },
      system,
      roles,
    };
  });
}
