/**
 * Detects the states in which the bound on ballots, and not the algorithm, prevents progress. The checker
 * gives each proposer only a few ballots, so progress properties must excuse these states.
 */
import type { Predicate } from '../../../model-check/index.ts';
import { type Ballot, compareBallots } from '../../ballot.ts';
import { viewsOf } from '../../shared/clause.ts';
import { nextLeaderRound } from '../full/leader.ts';
import type { LeaderState } from '../full/states.ts';
import type { LogTopology } from './configuration.ts';
import type { DeciderFact } from './decider.ts';
import { type DeciderMessage, isDown } from './decider.ts';

/** A summary of one proposer's ballots, either in one instance of consensus or in all slots at once. */
export interface ProposerBallots {
  /** The highest ballot that the proposer has started. */
  readonly last: Ballot | null;
  /** Whether the proposer is still working on that ballot. */
  readonly pursued: boolean;
  /**
   * The ballot that the proposer may start next, or null if it has reached its bound or has stopped
   * permanently.
   */
  readonly next: Ballot | null;
}

/** Reads a proposer's phase and the round of its next ballot from its state. */
type ReadProgress = (state: object) => { readonly phase: string; readonly round: number };

/**
 * Returns a fact that summarizes the ballots of each proposer. `isPrepare` selects the prepare requests that
 * count: those of one slot, or all of them. Started ballots are derived from the messages sent, so they are
 * known even for a proposer that has stopped permanently.
 */
export function createBallotsFact(
  name: string,
  { leaders, bounds }: Pick<LogTopology, 'leaders' | 'bounds'>,
  isPrepare: (message: DeciderMessage) => boolean,
  readProgress: ReadProgress,
): DeciderFact<ProposerBallots[]> {
  const selectBallot = (message: DeciderMessage) =>
    isPrepare(message) ? (message as DeciderMessage & { ballot: Ballot }).ballot : undefined;
  return viewsOf(name, leaders, (local, proposer) => {
    const { state } = local;
    const started =
      local.selectSent?.(selectBallot) ?? local.sent.flatMap((message) => selectBallot(message) ?? []);
    const last = [...started].sort(compareBallots).at(-1) ?? null;
    if (isDown(state)) return { last, pursued: false, next: null };
    const { phase, round } = readProgress(state);
    const next = round <= (bounds[proposer] as number) ? { round, proposer } : null;
    return { last, pursued: phase !== 'idle', next };
  });
}

/**
 * Returns whether some instance is stuck because its highest ballot was abandoned: the proposer no longer
 * pursues that ballot (it has crashed), and no proposer may start a higher one. This cannot happen in
 * unbounded Paxos, where there is always a higher ballot.
 */
export const isHighestBallotLost: Predicate<never, never>['holds'] = (...instances) =>
  instances.some((proposers) => {
    const summaries = proposers as readonly ProposerBallots[];
    const highest = [...summaries].sort((a, b) => compareBallots(b.last, a.last))[0];
    if (!highest || highest.last === null || highest.pursued) return false;
    return !summaries.some(({ next }) => compareBallots(next, highest.last) > 0);
  });

/**
 * Returns a predicate for the states in which the bound on ballots may keep all leaders from getting a value
 * chosen.
 */
export function createBallotsExhaustedPredicate(
  topology: Pick<LogTopology, 'leaders' | 'bounds'>,
): Predicate<object, DeciderMessage> {
  const readProgress: ReadProgress = (state) => ({
    phase: (state as LeaderState).phase,
    round: nextLeaderRound(state as LeaderState),
  });
  const ballots = createBallotsFact('ballots', topology, ({ type }) => type === 'prepare', readProgress);
  return { facts: [ballots], holds: isHighestBallotLost };
}
