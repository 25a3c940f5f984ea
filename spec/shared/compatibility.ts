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
 * Marks what a checkpoint may be too old to have. See model-check/search/additions.ts. A user's system may take only
 * some fields of this one, or rebuild its properties, so both the parts and the system are marked.
 */
function markAdditions<S, M extends Envelope, E>(system: System<S, M, E>): System<S, M, E> {
  const { properties, coverageGoals, bounds } = system;
  const selectAdded = (kind: 'properties' | 'coverageGoals' | 'bounds', names: string[]): string[] => {
    const released = RELEASED_NAMES[system.name]?.[kind].split(/\s+/) ?? [];
    return names.filter((name) => !released.includes(name));
  };
  const mark = <Part>(part: Part, added: string[]): Part =>
    added.length === 0 ? part : { ...part, [Symbol.for('synod.addedNames')]: added };
  const marked = {
    ...system,
    properties: properties.map((property) => mark(property, selectAdded('properties', [property.name]))),
    ...(coverageGoals && {
      coverageGoals: coverageGoals.map((goal) => mark(goal, selectAdded('coverageGoals', [goal.name]))),
    }),
    bounds: mark(bounds, selectAdded('bounds', Object.keys(bounds ?? {}))),
  };
  return mark(marked, [
    ...selectAdded(
      'properties',
      properties.map(({ name }) => name),
    ),
    ...selectAdded('coverageGoals', coverageGoals?.map(({ name }) => name) ?? []),
  ]);
}
