import type { Actor, Envelope } from '../../../model-check/index.ts';
import { InputError, preview } from '../../input-error.ts';

/** A program that plays an actor of a user's own system. */
export interface Program<S = unknown, M = unknown, E = unknown> {
  readonly name: string;
  readonly role: string;
  /** A command line for the shell. */
  readonly command: string;
  /** The internal steps in a state, as of any actor: objects, which the program receives as events. */
  internal?(state: S): readonly E[];
  /**
   * By type of each internal step, how many the program may take in one run: `{ 'time-out': 1 }`. Its state, an object, then has the
   * numbers taken so far in the field `taken`, which the program does not see, and which outlasts crashes. `Infinity` counts nothing.
   */
  readonly budgets?: Readonly<Record<string, number>>;
  /** Whether a message is lost at once: one without new information, for example. Any message may be lost, so this only leaves out runs. */
  isLost?(message: M): boolean;
}

/** What budgets add to a state. */
export interface Taken {
  readonly taken: Readonly<Record<string, number>>;
}

/** In place of the initial state. The same symbol in every copy of this package; its text explains it to other readers. */
const UNKNOWN = Symbol.for('the program knows it, and only the command synod check asks');

/**
 * An actor, for the list `actors` of a system, that is a program in any language (docs/your-own-system.md). Its state is what the
 * program answers as `state`, and it can crash if the program offers to restart.
 */
export function program<S, M extends Envelope, E extends object>(given: Program<S, M, E>): Actor<S, M, E> {
  const { name, command, budgets = {} } = given;
  if (typeof command !== 'string' || command.trim() === '')
    throw new InputError(`${name}: command: ${preview(command)}: expected a command line`);
  for (const [type, most] of Object.entries(budgets))
    if (most !== Number.POSITIVE_INFINITY && (!Number.isInteger(most) || most < 0))
      throw new InputError(
        `${name}: budgets: ${type}: ${preview(most)}: expected a whole number, at least 0, or Infinity`,
      );
  const transition = (state: S) => ({ rule: null, state, send: [] });
  return { ...given, initial: UNKNOWN as S, transition };
}

/** The actors that are programs. */
export function programsAmong(actors: readonly Pick<Actor<unknown, Envelope, unknown>, 'initial'>[]) {
  return actors.filter(({ initial }) => initial === UNKNOWN) as unknown as Program[];
}
