/** Shortens a run that violates a property, by leaving out moves for as long as the violation stays. */
import { isSameJson } from '../json/equality.ts';
import type { Envelope, Receive } from '../system/system.ts';
import { type Move, type SteeredRun, typeOfEvent } from './steered-run.ts';

/**
 * Repeats moves in a new run, and skips those that have become impossible.
 *
 * Leaving out an election lowers the term in every later message, and leaving out a request renames the later
 * requests. A delivery is therefore identified by the move that sent the message, and not by its content. Any other
 * event is replaced by one of its type, if that is all that the actor can take.
 *
 * @param repeated the counterpart of each move that an earlier call has repeated in this run
 * @returns that map, with the counterparts of these moves
 */
export async function repeatMoves<S, M extends Envelope, E>(
  run: SteeredRun<S, M, E>,
  moves: readonly Move<M, E>[],
  repeated = new Map<Move<M, E>, Move<M, E> | undefined>(),
): Promise<typeof repeated> {
  for (const move of moves) {
    const { actor, event, send } = move;
    let isTaken = false;
    if (send) {
      const sentBy = repeated.get(send.sentBy);
      const candidates = run.sends.filter(({ to }) => to === actor);
      const match =
        candidates.find((other) => other.sentBy === sentBy && other.position === send.position) ??
        candidates.findLast(({ message }) => isSameJson(message, send.message));
      isTaken =
        match !== undefined &&
        (await run.deliver(match, { ...(event as Receive<M>), message: match.message }));
    } else if (!run.isOver) {
      const isAlike = (other: unknown) => typeOfEvent(other) === typeOfEvent(event);
      isTaken = await run.take(actor, event);
      const substitute = isTaken ? undefined : run.listOwnEvents(actor).findLast(isAlike);
      if (substitute !== undefined) isTaken = await run.take(actor, substitute);
    }
    if (isTaken) repeated.set(move, run.moves.at(-1));
  }
  return repeated;
}

/**
 * Returns the shortest failure that leaving out moves can reach. Chunks of moves are tried before single moves, as
 * in delta debugging.
 *
 * @param retry returns the failure of a list of moves, or undefined if they do not fail in the same way
 * @param shouldStop ends the shrinking early. The latest result of `retry` is then not trusted.
 */
export async function shrink<
  Failure extends { readonly moves: readonly Pick<Move<never, never>, 'actor' | 'isIdle'>[] },
>(
  failure: Failure,
  retry: (moves: readonly Failure['moves'][number][]) => Failure | undefined | Promise<Failure | undefined>,
  shouldStop: () => Promise<boolean>,
): Promise<Failure> {
  let best = failure;
  let isStopped = false;
  const tryWithout = async (isLeftOut: (move: Failure['moves'][number], index: number) => boolean) => {
    const moves = best.moves.filter((move, index) => !isLeftOut(move, index));
    if (isStopped || moves.length === best.moves.length) return;
    const candidate = await retry(moves);
    isStopped = await shouldStop();
    if (candidate && !isStopped && candidate.moves.length < best.moves.length) best = candidate;
  };

  for (let length = Infinity; best.moves.length < length;) {
    length = best.moves.length;
    await tryWithout(({ isIdle }, index) => isIdle && index < best.moves.length - 1);
    for (const name of new Set(best.moves.map(({ actor }) => actor)))
      await tryWithout(({ actor }) => actor === name);
    for (let size = Math.ceil(length / 2); size >= 1; size = size > 4 ? Math.ceil(size / 2) : size - 1)
      for (let end = best.moves.length; end > 0; end -= size > 4 ? size : 1)
        await tryWithout((_, index) => index >= end - size && index < end);
  }
  return best;
}
