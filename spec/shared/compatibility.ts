/**
 * Keeps the built-in systems usable for the programs and checkpoints of earlier releases. The specification imports
 * only types from the checker, so it passes this information on under symbols that the checker knows too.
 */
import type { Envelope, System } from '../../model-check/index.ts';
import { RELEASED_NAMES } from './released-names.ts';

/** Every built-in system passes through this function, once it has all its properties and coverage goals. */
export function keepCompatible<S, M extends Envelope, E>(system: NoInfer<System<S, M, E>>): System<S, M, E> {
  return { ...system, ...listFormerNames(system), [Symbol.for('synod.additions')]: listAdditions(system) };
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

/** Returns the names of what a checkpoint may be too old to have. See model-check/search/additions.ts. */
function listAdditions<S, M extends Envelope, E>(system: System<S, M, E>) {
  const { properties, coverageGoals = [], bounds } = system;
  const selectNew = (kind: 'properties' | 'coverageGoals' | 'bounds', names: readonly string[]) => {
    const released = RELEASED_NAMES[system.name]?.[kind].split(/\s+/) ?? [];
    return names.filter((name) => !released.includes(name));
  };
  return {
    properties: selectNew(
      'properties',
      properties.map(({ name }) => name),
    ),
    coverageGoals: selectNew(
      'coverageGoals',
      coverageGoals.map(({ name }) => name),
    ),
    bounds: selectNew('bounds', Object.keys(bounds ?? {})),
  };
}
