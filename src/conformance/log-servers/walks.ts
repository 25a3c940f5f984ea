import {
  type Counterexample,
  type Envelope,
  type EpisodeHooks,
  isSameJson,
  type SimulationOptions,
} from '../../../model-check/internal.ts';
import { resolveWorkerScript } from '../../workers/file.ts';
import { isBreak } from '../programs/local-state.ts';
import { WalkPool } from '../programs/walk-pool.ts';
import { type WalkResult, walkPrograms } from '../programs/walks.ts';
import type { ObservedServer, ServerEvent } from './adapter.ts';
import { listServers, type ServerRun } from './group.ts';
import { type LogServerPrograms, withCluster } from './programs.ts';
import { RECOVERS, Recovery } from './recovery.ts';
import { takeFaults } from './styles.ts';
import { createServerSystem } from './system.ts';

export function walkCluster(
  size: number,
  programs: LogServerPrograms,
  options: SimulationOptions,
  hooks: EpisodeHooks<ObservedServer, Envelope, ServerEvent> = {},
): Promise<WalkResult> {
  const { properties } = options;
  const {
    commands,
    callOptions: { onStderr: _, ...callOptions },
    walkThreads,
  } = programs;
  return withCluster(size, programs, async (roles) => {
    const script = resolveWorkerScript(import.meta.url, 'log-walk-worker');
    const pool = new WalkPool(
      script,
      { scenario: size, programs: { commands, callOptions } },
      options,
      walkThreads,
    );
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
      { steer: takeFaults, ending: recovery, ...pool.extendHooks(hooks, recovery) } as never,
    ).finally(() => pool.stop());
    const namedWarnings = [recovery.warning ?? [], pool.warning ?? []].flat();
    const isChecked = (name: string) => name !== RECOVERS.name || (properties?.includes(name) ?? true);
    return {
      report: {
        ...report,
        properties: report.properties.filter(({ name }) => isChecked(name)),
        ...(namedWarnings.length > 0 && !counterexample && { namedWarnings }),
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
