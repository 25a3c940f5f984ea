/**
 * A server's messages are opaque, so a race has to guess how the server works. Each guess helps with some shapes of
 * server and misleads with others. A walk therefore draws the guesses that it follows: a wrong guess costs some walks,
 * but never all. Whatever a walk guesses, its run is a legal one.
 */
import { RandomStream } from '../../../model-check/internal.ts';

const GUESSES = [
  /** Phase 2 begins with a message of the shape in `Traits`. Otherwise it begins after the first round trip. */
  'proposalsKeepShape',
  /** A server that has sent nothing in a step is waiting for one of the prompt timers in `Traits`. */
  'silenceIsWaiting',
  /** A timer `election` starts a ballot, and without one a command does. Otherwise the other event is tried first. */
  'startsAsUsual',
  /** A timeout starts a new attempt. Otherwise it may end phase 1, as the deadline of a remote call does. */
  'timeoutRetries',
  /** A candidate that sends nothing for a command has dropped it, and needs another command once it leads. */
  'dropsEarlyCommands',
  /** The messages of a follower's start are a ballot of its own, which has to be lost. */
  'startsWithBallot',
  /** A timer of a proposer that does not report `leads` would start another ballot. */
  'timerRestartsBallot',
  /** A proposer that does not report `leads` may count its votes only when a timer fires. */
  'countsOnTimer',
  /** A server that has decided more or voted later would tell a leader the value, which ends the race. */
  'informedServersTell',
  /** A proposal may be sent to only a majority, so the followers of phase 2 must be among its recipients. */
  'asksOnlySome',
  /** A decision may be announced to all servers at once, so the leader gets its messages first, and a phase ends there. */
  'announcesToAll',
  /** Only an old response misleads a leader. An old request of a rival would depose that leader. */
  'rivalsDepose',
] as const;

export type Guesses = Readonly<Record<(typeof GUESSES)[number], boolean>>;

/**
 * The possible probabilities that a walk follows each guess. A race may need several guesses to be right, or several to
 * be left out, and one fixed probability would make both cases rare.
 */
const TRUST = [0.1, 0.5, 0.8, 1, 1, 1];

export function drawGuesses(ofWalk: RandomStream): Guesses {
  // With a stream of their own, a longer list of guesses does not shift the walk's later choices.
  const random = new RandomStream(ofWalk.nextIntBelow(2 ** 32), 0);
  const trust = random.pick(TRUST)!;
  return Object.fromEntries(GUESSES.map((name) => [name, random.nextChance(trust)])) as Guesses;
}
