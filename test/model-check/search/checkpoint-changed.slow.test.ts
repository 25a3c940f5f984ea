/** A checkpoint of one specification cannot be resumed with another. */
import { describe, expect, test } from 'vitest';
import {
  ChangedSystem,
  createCheckpoint,
  createRecordedSearch,
  resumeSearch,
} from '../../../model-check/search/checkpoint.ts';
import type { Envelope } from '../../../model-check/system/system.ts';
import { PaxosConfiguration, paxos } from '../../../spec/index.ts';
import { mutants, mutated } from '../../../spec/mutants/index.ts';
import type { RandomSystem } from '../random-system.ts';
import { copyOf, explored, fixed, halfWay, savedRun } from '../saved.ts';

describe('resuming a checkpoint with a changed system', () => {
  /**
   * Changes to a half-explored system. Each calls `answered` when it takes effect, and must then be rejected.
   */
  const changes: Record<string, (system: RandomSystem, answered: () => void) => RandomSystem> = {
    'a response of a transition function': (system, answered) => ({
      ...system,
      actors: system.actors.map((actor) => ({
        ...actor,
        transition: (state, event) => {
          const outcome = actor.transition(state, event);
          if (outcome.rule === null) return outcome;
          answered();
          return { ...outcome, rule: `${outcome.rule}, changed` };
        },
      })),
    }),
    'the internal steps': (system, answered) => ({
      ...system,
      actors: system.actors.map((actor) => ({
        ...actor,
        internal: (state) => {
          const steps = actor.internal?.(state) ?? [];
          if (steps.length > 0) answered();
          return steps.slice(1);
        },
      })),
    }),
    'what a joint step sees': (system, answered) => ({
      ...system,
      jointSteps: (system.jointSteps ?? []).map((reading) => ({
        ...reading,
        view: (local, name) => {
          answered();
          return { changed: reading.view(local, name) };
        },
      })),
    }),
    'a label of an observer': (system, answered) => ({
      ...system,
      observers: (system.observers ?? []).map((observer) => ({
        ...observer,
        label: (step) => {
          const label = observer.label(step);
          if (label !== undefined) answered();
          return undefined;
        },
      })),
    }),
    'what a fact says': (system, answered) => ({
      ...system,
      properties: system.properties.map((property) => ({
        ...property,
        clauses: (property.clauses ?? []).map((clause) => ({
          ...clause,
          facts: clause.facts.map((fact) => ({
            ...fact,
            combine: (views) => {
              answered();
              return { changed: fact.combine(views) };
            },
          })),
        })),
      })),
    }),
    'what a property says of a step': (system, answered) => ({
      ...system,
      properties: system.properties.map((property) => {
        const { step } = property;
        if (!step) return property;
        return {
          ...property,
          step: (taken) => {
            answered();
            return step.call(property, taken) === undefined ? 'changed' : undefined;
          },
        };
      }),
    }),
    'the budget of crashes': (system, answered) => {
      answered();
      return { ...system, crashes: { ...system.crashes, budget: (system.crashes?.budget ?? 0) + 1 } };
    },
  };

  test.each(Object.entries(changes))('is rejected after a change to %s', (_name, change) => {
    let refused = 0;
    for (const { build, symmetric } of fixed) {
      const search = symmetric ? undefined : halfWay({ build, symmetric });
      if (!search) continue;
      const copy = copyOf(createCheckpoint(search, 0, undefined));
      let answers = 0;
      const go = () =>
        resumeSearch(
          change(build() as unknown as RandomSystem, () => {
            answers += 1;
          }),
          savedRun(copy),
        );
      let error: unknown;
      try {
        go();
      } catch (thrown) {
        error = thrown;
      }
      if (answers === 0) continue;
      expect(error).toBeInstanceOf(ChangedSystem);
      refused += 1;
    }
    expect(refused).toBeGreaterThan(2);
  });

  test('is rejected for mutants that differ from Paxos only in their actors', () => {
    const configuration = PaxosConfiguration.parse({ crashes: 1 });
    const { actors: _, ...described } = paxos(configuration);
    const search = createRecordedSearch<unknown, Envelope, unknown>(paxos(configuration) as never);
    explored(search, 1000);
    const copy = copyOf(createCheckpoint(search, 0, undefined));
    const resume = (system: object) =>
      resumeSearch<unknown, Envelope, unknown>(system as never, savedRun(copy)).states.size;
    expect(resume(paxos(configuration))).toBe(search.states.size);
    const refused = mutants.filter((mutant) => {
      try {
        resume({ ...described, actors: mutated(configuration, mutant).actors });
        return false;
      } catch (error) {
        expect(error).toBeInstanceOf(ChangedSystem);
        return true;
      }
    });
    expect(refused.length).toBeGreaterThan(8);
  });
});
