/**
 * Explains a search's counterexample in which a proposal goes to the wrong acceptors. A search counts the votes of a
 * proposal's recipients, whereas the judge counts those of the slot's acceptors, and may therefore see no harm.
 */
import { isSameJson } from '../../../../model-check/internal.ts';
import { selectByType } from '../../../../spec/verification/random/run.ts';
import { describeMembers } from './advice.ts';
import type { Ledger } from './ledger.ts';
import { type Cause, type Step, showMessages, slotOf } from './step.ts';

/**
 * Returns a cause for each accept request of a step that does not go to exactly the acceptors of its slot.
 * @param ledger must have the whole run, because a change may be chosen only after the request
 */
export function listMisaddressedProposals(step: Step, ledger: Ledger): Cause[] {
  const { changesAfter } = ledger.membership;
  if (!changesAfter) return [];
  return selectByType(step.send, 'accept').flatMap((proposal) => {
    const slot = slotOf(proposal);
    if (isSameJson(proposal.to.toSorted(), ledger.membersAt(slot).acceptors.toSorted())) return [];
    const condition =
      slot > changesAfter ? `, and only once it knows the decisions up to slot ${slot - changesAfter}` : '';
    return {
      step,
      slot,
      did: `sends ${showMessages([proposal])} to ${proposal.to.join(', ')}`,
      should: `send the request to exactly the acceptors of its slot${condition} (${describeMembers(slot, ledger)})`,
    };
  });
}
