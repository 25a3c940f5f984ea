import type { Actor, Envelope } from '../../../model-check/index.ts';
import { PROGRAM_INITIAL_STATE } from '../../../model-check/internal.ts';
import { InputError, previewValue } from '../../support/input-error.ts';

/** The declaration of an external program that plays an actor of a user-defined system. */
export interface Program<S = unknown, M = unknown, E = unknown> {
  readonly name: string;
  readonly role: string;
  /** The shell command that starts the program. */
  readonly command: string;
  /**
   * Returns the internal events that are enabled in a state, as for any other actor. Each event must be an
   * object, and is sent to the program unchanged.
   */
  internal?(state: S): readonly E[];
  /**
   * How many internal steps of each type the program may take in one run, for example `{ 'time-out': 1 }`.
   * Steps with a budget of `Infinity` are not counted.
   *
   * With budgets, the program's state must be an object. The checker adds a field `taken` with the counts so
   * far. The program does not see that field, and the counts survive crashes.
   */
  readonly budgets?: Readonly<Record<string, number>>;
  /**
   * Returns whether to drop a message of this program as soon as it is sent, for example because it carries
   * no new information. The network may lose any message, so this only removes runs and never adds any.
   */
  isLost?(message: M): boolean;
}

/** The field that budgets add to an actor's state. */
export interface StateWithStepCounts {
  /** The number of internal steps taken so far, keyed by event type. */
  readonly taken: Readonly<Record<string, number>>;
}

/**
 * Returns an actor that is played by a program in any language, for the `actors` list of a system (see
 * docs/design-reference.md). The actor's state is the `state` in the program's responses. The actor can crash
 * if the program supports `restart`.
 */
export function program<S, M extends Envelope, E extends object>(
  declaration: Program<S, M, E>,
): Actor<S, M, E> {
  const { name, command, budgets = {} } = declaration;
  if (typeof command !== 'string' || command.trim() === '')
    throw new InputError(`${name}: command: ${previewValue(command)}: expected a command line`);
  for (const [type, maxSteps] of Object.entries(budgets))
    if (maxSteps !== Number.POSITIVE_INFINITY && (!Number.isInteger(maxSteps) || maxSteps < 0))
      throw new InputError(
        `${name}: budgets: ${type}: ${previewValue(maxSteps)}: expected a whole number, at least 0, or Infinity`,
      );

  // Before the search, `withPrograms` (system.ts) replaces this placeholder with calls to the running
  // program.
  const transition = (state: S) => ({ rule: null, state, send: [] });
  return { ...declaration, initial: PROGRAM_INITIAL_STATE as S, transition };
}

/** Returns the actors that were created with `program()`. */
export function filterProgramActors(
  actors: readonly Pick<Actor<unknown, Envelope, unknown>, 'initial'>[],
): Program[] {
  return actors.filter(({ initial }) => initial === PROGRAM_INITIAL_STATE) as unknown as Program[];
}
