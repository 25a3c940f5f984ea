/** The runs with which the explorer and the page "Check a configuration" open. They are found during the build. */
import type { RunLink } from '../../../src/runs/linked-run.ts';
import { answer } from './answer.ts';
import { OPENING_CHECK, OPENING_PRESET, presets } from './presets.ts';
import { type Recorded, record } from './record.ts';

interface Openings {
  readonly explorer: RunLink;
  readonly check: Recorded;
}

declare const data: Openings;

export { data };

export default {
  async load(): Promise<Openings> {
    const { check, goal } = presets[OPENING_PRESET]!;
    const { link } = await answer({ ...check, goal: goal! });
    return {
      explorer: link!,
      check: await record(OPENING_CHECK),
    };
  },
};
