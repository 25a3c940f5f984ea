import type { System } from '../../../model-check/internal.ts';
import { filterProgramActors, isWithinBudget, WELL_BEHAVED_PROPERTY } from '../../conformance/index.ts';

/** An actor that a program has played in the search. */
export interface PlayedActor {
  readonly name: string;
  readonly canRestart: boolean;
}

/**
 * Returns a system with the same functions in the same order as `withPrograms` does, because a recorded call names
 * its function by index. The realm starts no programs, so `standIn` replaces each function that would call one.
 */
export function withStandIns(declared: System, played: readonly PlayedActor[], standIn: () => never): System {
  const { symmetry: _symmetry, ...system } = declared;
  const actors = system.actors.map((actor) => {
    const [program] = filterProgramActors([actor]);
    if (!program) return actor;
    const { name, role, budgets } = program;
    const internal = (state: unknown) =>
      (program.internal?.(state) ?? []).filter((event) =>
        isWithinBudget(budgets, state, (event as { type: string }).type),
      );
    return {
      name,
      role,
      initial: null,
      transition: standIn,
      ...(program.internal && { internal }),
      ...(played.some((other) => other.name === name && other.canRestart) && { restart: standIn }),
    };
  });
  const wellBehaved = { name: WELL_BEHAVED_PROPERTY, kind: 'requirement', statement: '', step: standIn };
  return { ...system, actors, properties: [wellBehaved, ...system.properties] } as System;
}
