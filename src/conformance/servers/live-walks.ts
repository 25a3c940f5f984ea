import {
  type Counterexample,
  type Envelope,
  EpisodeWalker,
  Sampling,
  type SamplingHooks,
  type SimulationOptions,
  type WalkScript,
} from '../../../model-check/internal.ts';
import type { LiveRun } from './live-run.ts';
import type { AnyServerEvent } from './live-server.ts';

/** A function is about this many times as fast as a process. */
const FUNCTION_SHRINKING_FACTOR = 8;

/**
 * Takes numbered walks through live servers, up to the first violation, whose run is shortened.
 *
 * @param hang is aborted when a server hangs
 */
export async function takeLiveWalks<S, M extends Envelope, E extends AnyServerEvent>(
  createRun: () => LiveRun<S, M, E>,
  hang: AbortSignal,
  options: SimulationOptions,
  script: WalkScript<S, M, E> & SamplingHooks,
): Promise<{ readonly sampling: Sampling; readonly counterexample: Counterexample | undefined }> {
  const signal = AbortSignal.any([hang, ...(options.signal ? [options.signal] : [])]);
  const sampling = new Sampling({ ...options, signal });
  const source = {
    initialCount: 1,
    shrinkingFactor: createRun().isInProcess ? FUNCTION_SHRINKING_FACTOR : 1,
    start: () => createRun().begin(),
    repeat: (run: LiveRun<S, M, E>, shown?: Counterexample) => run.repeat(shown),
  };
  const walker = new EpisodeWalker(source, sampling.options, script);
  return { sampling, counterexample: await sampling.takeWalks((walk) => walker.play(walk), script) };
}
