/** Builds a leader's prepare and accept requests, both when it first sends them and when it resends them. */
import type { Ballot } from '../../ballot.ts';
import type { Decided, Slot } from '../entry.ts';
import { acceptorsOf, type Members, membersAt, membersFrom } from '../reconfiguration.ts';
import type { LeaderContext, LeaderState } from './states.ts';

/**
 * Returns the sets of acceptors that a ballot's phase 1 asks: those of each slot in the window that starts at
 * `first`.
 */
export function phase1Members(
  context: LeaderContext,
  { changes, covered }: Pick<LeaderState, 'changes' | 'covered'>,
  first: Slot,
): Members[] {
  return membersFrom(context, changes, first).filter(({ since }) => since <= covered);
}

/** Returns the prepare request of a ballot for all slots from `first` on. */
export function prepareRequest(
  context: LeaderContext,
  state: Pick<LeaderState, 'changes' | 'covered'>,
  ballot: Ballot,
  first: Slot,
) {
  const to = acceptorsOf(phase1Members(context, state, first));
  return { type: 'prepare' as const, from: context.id, to, ballot, first };
}

/** Returns one accept request for each entry of `values`, addressed to the acceptors of the entry's slot. */
export function acceptRequests(
  context: LeaderContext,
  { changes }: Pick<LeaderState, 'changes'>,
  ballot: Ballot,
  values: readonly Decided[],
) {
  return values.map(({ slot, value }) => ({
    type: 'accept' as const,
    from: context.id,
    to: acceptorsOf([membersAt(context, changes, slot)]),
    ballot,
    slot,
    value,
  }));
}
