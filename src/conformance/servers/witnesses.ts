/**
 * Notices a stale read before it does harm. A *witness* of a read is a server with a step that is causally after the
 * request, and causally before the answer.
 *
 * If the other servers are a majority, the witnesses cannot tell the run from one in which that majority first elects a
 * leader and decides commands of its own. Only that second run is judged, by the usual properties, so a server with
 * other quorums is never accused.
 */
import { type Envelope, type Move, repeatMoves, type SteeredRun } from '../../../model-check/internal.ts';
import { Group } from './group.ts';
import type { AnyServerEvent } from './live-server.ts';

/** A run up to the answer of a read that has too few witnesses. */
export interface Suspicion<M, E> {
  /** The moves that do not follow from the request. */
  readonly unrelated: readonly Move<M, E>[];
  /** The request, and the witnesses' moves that follow from the request. */
  readonly witnessed: readonly Move<M, E>[];
  /** The servers that are no witnesses. */
  readonly unheard: readonly string[];
}

/** The first election of a server may only teach it the current ballot. */
const ELECTIONS_PER_SERVER = 2;
/** Timers that count ticks send nothing for a while, and then end the trust in the old leader. */
const TICKS_PER_WAIT = 4;

/**
 * Returns a suspicion if a majority is no witness of the answer in the last move.
 *
 * @param requestIndex the position of the move that has requested the read
 */
export function findSuspicion<M, E>(
  servers: readonly string[],
  moves: readonly Move<M, E>[],
  requestIndex: number,
): Suspicion<M, E> | undefined {
  const bitOf = (server: string) => 1 << servers.indexOf(server);
  // Both maps hold the witnesses so far as bits, and only for what follows from the request. A crash forgets no cause.
  const { actor: reader } = moves[requestIndex]!;
  const byServer = new Map([[reader, bitOf(reader)]]);
  const byMove = new Map<Move<M, E>, number>();
  for (const move of moves.slice(requestIndex)) {
    const { actor, send } = move;
    const heard = (byServer.get(actor) ?? 0) | ((send && byMove.get(send.sentBy)) ?? 0);
    if (heard === 0) continue;
    byServer.set(actor, heard | bitOf(actor));
    byMove.set(move, heard | bitOf(actor));
  }
  const witnesses = byMove.get(moves.at(-1)!) ?? 0;
  const unheard = servers.filter((server) => (witnesses & bitOf(server)) === 0);
  if (2 * unheard.length <= servers.length) return undefined;
  return {
    unrelated: moves.filter((move) => !byMove.has(move)),
    witnessed: [...byMove.keys()].filter(({ actor }) => !unheard.includes(actor)),
    unheard,
  };
}

/** Repeats the suspicious moves in a new run, but lets the unheard majority decide commands before the request. */
export async function overtakeRead<S, M extends Envelope, E extends AnyServerEvent>(
  run: SteeredRun<S, M, E>,
  { unrelated, witnessed, unheard }: Suspicion<M, E>,
): Promise<void> {
  const group = new Group(run, unheard);
  async function wait(): Promise<void> {
    for (let tick = 0; tick < TICKS_PER_WAIT; tick++)
      for (const type of ['start', 'timer', 'fail']) await group.actAll(type);
    await group.finishTimers(() => false);
  }

  const repeated = await repeatMoves(run, unrelated);
  run.undelivered.clear();
  await wait();
  for (let pass = 0; pass < ELECTIONS_PER_SERVER; pass++)
    for (const candidate of unheard) {
      for (const type of ['election', 'time-out']) await group.act(candidate, type);
      await wait();
      await group.actAll('command');
      await wait();
    }
  await repeatMoves(run, witnessed, repeated);
}
