/** Builds the run that a gallery shows for a mutant. */
import {
  type Counterexample,
  type Crash,
  canonical,
  canonicalSet,
  type Report,
  searchSystem,
} from '../model-check/internal.ts';
import type { AnySystem } from '../src/systems/registry.ts';
import type { GalleryStory } from './gallery-entry.ts';

/** The requirements whose violation a client would notice. Their runs say more than a shorter run to another. */
export const TELLING_REQUIREMENTS = ['agreement', 'linearizable', 'state-machine-safety'];

/** The systems with the mistake and without it, in one configuration and with all of their runs. */
export interface Versions {
  readonly mutant: AnySystem;
  readonly correct: AnySystem;
}

/**
 * @param searched the mutant's system, which may be restricted to some of its runs
 * @param report the result of checking all properties of `searched`, which must have a counterexample
 */
export async function buildStory(
  searched: AnySystem,
  versions: Versions,
  report: Report,
): Promise<GalleryStory> {
  const telling = TELLING_REQUIREMENTS.find((name) =>
    report.properties.some((property) => property.name === name && property.verdict === 'violated'),
  );
  const needsOtherRun = telling !== undefined && telling !== report.counterexample?.property;
  const { counterexample } = needsOtherRun ? await searchSystem(searched, { properties: [telling] }) : report;
  const { property, steps, facts } = counterexample as Counterexample;
  return {
    property,
    steps: steps.map(({ text }) => text),
    facts,
    faultySteps: findFaultySteps(versions, steps),
  };
}

/** Replays a run, and returns the numbers of the steps in which a correct actor in the same state would act otherwise. */
export function findFaultySteps({ mutant, correct }: Versions, steps: Counterexample['steps']): number[] {
  const states = new Map(mutant.actors.map(({ name, initial }) => [name, initial]));
  return steps.flatMap(({ number, actor: first, event }) => {
    const crash = (event as Partial<Crash>).type === 'crash' ? (event as unknown as Crash) : undefined;
    const differences = (crash?.actors ?? [first]).map((name) => {
      const takeStep = ({ actors }: AnySystem) => {
        const actor = actors.find((candidate) => candidate.name === name) as AnySystem['actors'][number];
        const state = states.get(name);
        return crash ? { state: actor.restart?.(state), send: [] } : actor.transition(state, event);
      };
      const actual = takeStep(mutant);
      const isDifferent = differsFrom(actual, () => takeStep(correct));
      states.set(name, actual.state);
      return isDifferent;
    });
    return differences.includes(true) ? [number] : [];
  });
}

interface StepResult {
  readonly state: unknown;
  readonly send: readonly unknown[];
}

function differsFrom(actual: StepResult, takeCorrectStep: () => StepResult): boolean {
  try {
    const expected = takeCorrectStep();
    return (
      canonical(actual.state) !== canonical(expected.state) ||
      canonicalSet(actual.send) !== canonicalSet(expected.send)
    );
  } catch {
    // The correct role refuses a state that only the mutant can reach, so there is nothing to compare.
    return false;
  }
}
