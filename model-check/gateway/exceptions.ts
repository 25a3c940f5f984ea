/**
 * Turns the exceptions of a protocol's handlers into violations. An exception first ends the search like any
 * other error. The search is then repeated on `withExceptionsAsViolations(system)`, which finds the shortest run.
 */
import type { Envelope, Property, System } from '../system/system.ts';
import { parseStackFrames } from './stack-frames.ts';
import { toPlainSystem } from './wrap-system.ts';

/** The name of the property that a run to an exception violates. */
export const NO_EXCEPTION = 'no handler throws';

/** The field that records an exception in the state of an actor. */
export const EXCEPTION_FIELD = '#exception';

/** `Symbol.for` gives the same mark to the command and to the copy of the package that a user's module loads. */
const MARK = Symbol.for('synod.handlerException');

/** Returns an error with the message and the stack of a thrown value, which `isHandlerException` recognizes. */
export function markAsHandlerException(thrown: unknown): Error {
  const error = new Error(thrown instanceof Error ? thrown.message : String(thrown), { cause: thrown });
  return Object.assign(error, { [MARK]: true, stack: thrown instanceof Error ? thrown.stack : '' });
}

/** Returns whether an error is, or was caused by, an exception in a handler. */
export function isHandlerException(error: unknown): boolean {
  return error instanceof Error && (MARK in error || (error.cause instanceof Error && MARK in error.cause));
}

/**
 * Returns a system in which a handler that throws records the exception in its actor's state, and whose only
 * property is that this never happens.
 */
export function withExceptionsAsViolations<S, M extends Envelope, E>(
  declared: System<S, M, E>,
): System<S, M, E> {
  const { reviewExploration: _, ...system } = toPlainSystem(declared);
  // The position in the source is kept out of the state, so that a run still replays after the file is edited.
  const positions = new Map<string, string>();
  const guard = <T>(run: () => T, state: S, toResult: (marked: S) => T): T => {
    try {
      return run();
    } catch (error) {
      if (!(error instanceof Error) || !isHandlerException(error)) throw error;
      const [frame] = parseStackFrames(error.stack);
      if (frame) positions.set(error.message, ` (${frame.place.split(/[/\\]/).at(-1)}, line ${frame.line})`);
      return toResult({ ...state, [EXCEPTION_FIELD]: error.message });
    }
  };

  const property: Property<S, M, E> = {
    name: NO_EXCEPTION,
    kind: 'requirement',
    statement: NO_EXCEPTION,
    step: ({ actor, after }) => {
      const message = (after.state as Partial<Record<string, string>> | null)?.[EXCEPTION_FIELD];
      return message === undefined
        ? undefined
        : `${actor} throws an exception: ${message}${positions.get(message) ?? ''}`;
    },
  };
  return {
    ...system,
    actors: system.actors.map((actor) => ({
      ...actor,
      ...(actor.transition && {
        transition: (state, event) =>
          guard(
            () => actor.transition(state, event),
            state,
            (marked) => ({ rule: 'exception', state: marked, send: [] }),
          ),
      }),
      ...(actor.restart && {
        restart: (state, choice) =>
          guard(
            () => actor.restart?.(state, choice) as S,
            state,
            (marked) => marked,
          ),
      }),
    })),
    ...(system.actions && {
      actions: system.actions.map((action) => ({
        ...action,
        next: (states) =>
          guard(
            () => action.next(states),
            states[0] as S,
            (marked) => [states.with(0, marked)],
          ),
      })),
    }),
    properties: [property],
    coverageGoals: [],
  };
}
