/**
 * Keeps the built-in systems usable for the programs and checkpoints of earlier releases. The specification imports
 * only types from the checker, so it passes this information on under symbols that the checker knows too.
 */
import type { Envelope, System } from '../../model-check/index.ts';
import { RELEASED_NAMES } from './released-names.ts';

/** Every built-in system passes through this function, once it has all its properties and coverage goals. */
export function keepCompatible<S, M extends Envelope, E>(system: NoInfer<System<S, M, E>>): System<S, M, E> {
  const marked = markAdditions(system);
  return { ...marked, ...listFormerNames(marked) };
}

/** Released programs read and override these fields. model-check/gateway/former-names.ts explains the symbol. */
function listFormerNames<S, M extends Envelope, E>({ jointSteps, coverageGoals, describe }: System<S, M, E>) {
  const aliases = {
    ...(jointSteps && { readings: jointSteps }),
    ...(coverageGoals && { situations: coverageGoals }),
    ...(describe && { tell: describe }),
  };
  return { ...aliases, [Symbol.for('synod.addedAliases')]: aliases };
}

/**
 * Marks what a checkpoint may be too old to have. See model-check/search/additions.ts. The marks are on the parts, so
 * that they reach a user's system which takes only some fields of this one.
 */
function markAdditions<S, M extends Envelope, E>(system: System<S, M, E>): System<S, M, E> {
  const { properties, coverageGoals, bounds } = system;
  const mark = <Part>(part: Part, kind: 'properties' | 'coverageGoals' | 'bounds', names: string[]): Part => {
    const released = RELEASED_NAMES[system.name]?.[kind].split(/\s+/) ?? [];
    const added = names.filter((name) => !released.includes(name));
    return added.length === 0 ? part : { ...part, [Symbol.for('synod.addedNames')]: added };
  };
  return {
    ...system,
    properties: properties.map((property) => mark(property, 'properties', [property.name])),
    ...(coverageGoals && {
      coverageGoals: coverageGoals.map((goal) => mark(goal, 'coverageGoals', [goal.name])),
    }),
    bounds: mark(bounds, 'bounds', Object.keys(bounds ?? {})),
  };
}
