/**
 * Warns of the one case in which fairness does decide a choice. An alternative that changes nothing and sends nothing
 * is not a step, as in TLA+, so a fair step must sooner or later take one of its other alternatives. A design that
 * models a failure by doing nothing would pass by accident.
 */
import { isSameJson } from '../system/equality.ts';
import type { Explored, LocalStep } from '../system/system.ts';
import { dispatch } from './actor.ts';
import { forEachAlternative } from './choices.ts';
import { copyJson } from './drafts.ts';
import { createEvent } from './events.ts';
import type { ProtocolParts } from './parts.ts';
import { sampleStates } from './samples.ts';
import type { Any, AnyMessage } from './types.ts';

/** The number of states, or combinations of states, in which each fair step is tried. */
const SAMPLED_STATES = 64;

export function findForcedChoices(
  { actors, actions, properties }: ProtocolParts,
  explored: Explored<Any, AnyMessage, Any>,
): string[] {
  const steps = [
    ...actors.flatMap(({ name: actor, behaviour }) =>
      Object.keys(behaviour?.steps ?? {}).map((name) => ({
        name,
        of: [actor],
        event: createEvent(name),
        run: ([self]: unknown[], send: () => void) =>
          behaviour && dispatch(behaviour, self, createEvent(name), undefined, send),
      })),
    ),
    ...actions.map(({ name, of, handler }) => ({
      name,
      of,
      event: { type: 'action', name, actors: of },
      run: (states: unknown[]) => handler?.(...states),
    })),
  ];

  return steps.flatMap(({ name, of, event, run }) => {
    const step = { actor: of[0], rule: name, event } as LocalStep<Any, Any, Any>;
    if (!properties.some(({ eventually }) => eventually?.fairness?.(step).length)) return [];
    for (let sample = 0; sample < SAMPLED_STATES; sample++)
      if (hasIdleAndEffectiveAlternatives(sampleStates(explored, of, sample), run))
        return [
          `fairness keeps "${name}" from always choosing an alternative that does nothing; if that alternative is a failure, let it change the state, and if it is only not enabled, leave it out of the options`,
        ];
    return [];
  });
}

function hasIdleAndEffectiveAlternatives(
  states: readonly unknown[],
  run: (states: unknown[], send: () => void) => unknown,
): boolean {
  const effects = new Set<boolean>();
  const hasEffect = () => {
    const copies = copyJson([...states]);
    let hasSent = false;
    run(copies, () => {
      hasSent = true;
    });
    return hasSent || !isSameJson(copies, states);
  };
  try {
    forEachAlternative(hasEffect, (effect) => effects.add(effect), /* needsChoice */ false);
  } catch {
    // The sampled states need not occur together, so the handler may throw on them.
  }
  return effects.size === 2;
}
