import {
  type Counterexample,
  describeStopReason,
  type Envelope,
  type EpisodeHooks,
  isSameJson,
  type SimulationOptions,
} from '../../../model-check/internal.ts';
import { withoutUndefined } from '../../collections.ts';
import { resolveWorkerScript } from '../../workers/file.ts';
import { createCheckLimits } from '../programs/limits.ts';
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
  const { properties, since, timeLimit } = options;
  const {
    commands,
    callOptions: { onStderr: _, ...callOptions },
    walkThreads,
    crashes,
  } = programs;
  return withCluster(size, programs, async (roles) => {
    const script = resolveWorkerScript(import.meta.url, 'log-walk-worker');
    const pool = new WalkPool(
      script,
      { scenario: size, programs: { commands, callOptions, crashes } },
      options,
      walkThreads,
    );
    const system = createServerSystem(roles, crashes);
    const recovery = new Recovery(properties, createCheckLimits(withoutUndefined({ since, timeLimit })));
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
    const shown = counterexample && simplify(counterexample);
    const isChecked = (name: string) => name !== RECOVERS.name || (properties?.includes(name) ?? true);
    return {
      report: {
        ...report,
        properties: report.properties
          .filter(({ name }) => isChecked(name))
          .map((each) =>
            each.first && shown ? { ...each, first: { ...each.first, length: shown.length } } : each,
          ),
        ...(namedWarnings.length > 0 && !counterexample && { namedWarnings }),
        ...(recovery.stopReason &&
          !counterexample && { stopped: [{ shard: 0, by: describeStopReason(recovery.stopReason) }] }),
        ...(shown && { counterexample: shown }),
      },
      system,
      roles,
    };
  });
}

/**
 * Leaves out the losses on ordered links, which fill much of a run and follow from its deliveries. The changed fields
 * go too, since they are the checker's own records.
 */
function simplify({ steps, recovery, ...counterexample }: Counterexample): Counterexample {
  const kept = steps.filter((step) => !isBreak(step));
  const renumber = (old: number) => kept.filter(({ number }) => number < old).length + 1;
  return {
    ...counterexample,
    length: kept.length,
    steps: kept.map((step, index) => ({ ...step, number: index + 1, changed: [] })),
    ...(recovery && {
      recovery: { ...recovery, start: renumber(recovery.start), repeatsFrom: renumber(recovery.repeatsFrom) },
    }),
  };
}

/** Takes recorded steps, and returns the number of the first that is not possible. */
export function followSteps(run: ServerRun, steps: Counterexample['steps']): number | undefined {
  // A delivery itself loses the messages ahead of it on a link.
  return steps
    .filter((step) => !isBreak(step))
    .find(({ actor, event, message }) => {
      if (message === null)
        return !listServers(run).includes(actor) || !run.take(actor, event as ServerEvent);
      const send = run.sends.find((each) => each.to === actor && isSameJson(each.message, message));
      return !send || !run.deliver(send);
    })?.number;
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
  const steer = (run: ServerRun) => {
    impossibleStep = followSteps(run, steps.slice(0, recovery && recovery.start - 1));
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
