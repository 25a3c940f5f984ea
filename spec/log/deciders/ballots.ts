import type { Predicate } from '../../../model-check/index.ts';
import { type Ballot, compareBallots } from '../../ballot.ts';
import { viewsOf } from '../../clause.ts';
import type { LogTopology } from '../configuration.ts';
import { nextLeaderRound } from '../leader.ts';
import type { LeaderState } from '../states.ts';
import type { DeciderFact } from './decider.ts';
import { type DeciderMessage, isDown } from './decider.ts';

/** The ballots of a proposer in one instance of consensus, or in all of them. */
export interface Ballots {
  /** The highest ballot that it has started, and whether it still pursues it. */
  readonly last: Ballot | null;
  readonly pursued: boolean;
  /** The ballot that it may start next, within its bounds. */
  readonly next: Ballot | null;
}

/** Reads a proposer's phase and the round of its next ballot from its state. */
type Progress = (state: object) => { readonly phase: string; readonly round: number };

/**
 * The ballots of each proposer, in one slot or in all. Started ballots are derived from the messages sent, so they are
 * known even for a proposer that has stopped permanently.
 */
export function ballotsOf(
  name: string,
  { leaders, bounds }: Pick<LogTopology, 'leaders' | 'bounds'>,
  isPrepare: (message: DeciderMessage) => boolean,
  progressOf: Progress,
): DeciderFact<Ballots[]> {
  return viewsOf(name, leaders, ({ state, sent }, proposer) => {
    const started = sent
      .filter(isPrepare)
      .map((message) => (message as DeciderMessage & { ballot: Ballot }).ballot);
    const last = started.sort(compareBallots).at(-1) ?? null;
    if (isDown(state)) return { last, pursued: false, next: null };
    const { phase, round } = progressOf(state);
    const next = round <= (bounds[proposer] as number) ? { round, proposer } : null;
    return { last, pursued: phase !== 'idle', next };
  });
}

/**
 * Whether in some instance the highest ballot was lost: its proposer no longer pursues it (it has crashed), and nobody may start
 * a higher one. In unbounded Paxos there always is a higher one.
 */
export const lastBallotLost: Predicate<never, never>['holds'] = (...instances) =>
  instances.some((proposers) => {
    const all = proposers as readonly Ballots[];
    const highest = [...all].sort((a, b) => compareBallots(b.last, a.last))[0];
    if (!highest || highest.last === null || highest.pursued) return false;
    return !all.some(({ next }) => compareBallots(next, highest.last) > 0);
  });

/** The states in which the bound on ballots may keep every leader of Multi-Paxos from getting a value chosen. */
export function ballotsUsedUp(
  topology: Pick<LogTopology, 'leaders' | 'bounds'>,
): Predicate<object, DeciderMessage> {
  const progressOf: Progress = (state) => ({
    phase: (state as LeaderState).phase,
    round: nextLeaderRound(state as LeaderState),
  });
  const ballots = ballotsOf('ballots', topology, ({ type }) => type === 'prepare', progressOf);
  return { facts: [ballots], holds: lastBallotLost };
}
