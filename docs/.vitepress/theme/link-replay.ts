import { onBeforeUnmount, shallowRef } from 'vue';
import { followLink, type LinkedRun, type RunLink } from '../../../src/runs/linked-run.ts';
import { generateMoments, type Moment, parseChoiceIndices } from '../../../src/runs/stepping.ts';
import type { AnySystem } from '../../../src/systems/registry.ts';

/** After this long, a replay lets the page draw itself and react to the reader. */
const SLICE_MS = 50;

/** Replays the run of one link at a time, in slices, so that a long run opens on a slow device too. */
export function useLinkReplay() {
  /** Present while a replay is under way that needs more than one slice. */
  const progress = shallowRef<{ readonly taken: number; readonly total: number }>();
  let latest = new AbortController();

  function cancel(): void {
    latest.abort();
    progress.value = undefined;
  }

  /**
   * Returns undefined if the replay has been cancelled.
   *
   * @throws InputError if the link cannot be followed
   */
  async function replay(system: AnySystem, link: RunLink): Promise<LinkedRun | undefined> {
    cancel();
    latest = new AbortController();
    const { signal } = latest;
    const choiceIndices = parseChoiceIndices(link.run ?? '');
    const run: Moment[] = [];
    let sliceEnd = performance.now() + SLICE_MS;
    try {
      for (const moment of generateMoments(system, choiceIndices)) {
        run.push(moment);
        if (performance.now() < sliceEnd) continue;
        progress.value = { taken: run.length - 1, total: choiceIndices.length };
        await new Promise((resolve) => setTimeout(resolve));
        if (signal.aborted) return undefined;
        sliceEnd = performance.now() + SLICE_MS;
      }
      return followLink(system, link, run);
    } finally {
      if (!signal.aborted) progress.value = undefined;
    }
  }

  onBeforeUnmount(cancel);
  return { progress, replay, cancel };
}
