/**
 * Explains a search's counterexample in which a proposal goes to the wrong acceptors. A search counts the votes of a
 * proposal's recipients, whereas the judge counts those of the slot's acceptors, and may therefore see no harm.
 */
import { isSameJson } from '../../../../model-check/internal.ts';
import { quorumsOf } from '../../../../spec/multi-paxos/model/facts.ts';
import { type Change, encodeChange } from '../../../../spec/multi-paxos/reconfiguration.ts';
import { includesQuorum } from '../../../../spec/quorum.ts';
import { selectByType } from '../../../../spec/verification/random/run.ts';
import type { AnyMessage } from '../../programs/local-state.ts';
import { describeMembers } from './advice.ts';
import type { Ledger } from './ledger.ts';
import {
  type Cause,
  listReceived,
  listSent,
  type MessageOf,
  type Step,
  showMessages,
  slotOf,
} from './step.ts';

/**
 * Returns a cause for each step that sends a proposal whose votes the search and the judge count differently, unless
 * a replica may have misled the leader.
 * @param ledger must have the whole run, because a change may be chosen only after the request
 */
export function listMisaddressedProposals(steps: readonly Step[], ledger: Ledger): Cause[] {
  const { changesAfter } = ledger.membership;
  if (!changesAfter) return [];
  return steps.flatMap((step, index) => {
    const proposal = selectByType(step.send, 'accept').find((each) => isMiscounted(each, ledger));
    if (!proposal) return [];
    const heard = listReceived(steps.slice(0, index + 1).filter(({ actor }) => actor === step.actor));
    if (hasFalseChange(heard, ledger)) return [];
    const slot = slotOf(proposal);
    const lastNeededSlot = slot - changesAfter;
    const isEarly = findFirstUnknownSlot(heard) <= lastNeededSlot;
    const condition = isEarly ? `, and only once it knows the decisions up to slot ${lastNeededSlot}` : '';
    return {
      step,
      slot,
      did: `sends ${showMessages([proposal], /* hasChanges */ true)}`,
      should: `send the accept request to exactly the acceptors of its slot${condition} (${describeMembers(slot, ledger)})`,
    };
  });
}

/** Returns whether each proposal that the search has miscounted has gone to the acceptors of their slot and to more. */
export function hasOnlyExtraRecipients(steps: readonly Step[], ledger: Ledger): boolean {
  if (!ledger.membership.changesAfter) return false;
  const miscounted = selectByType(listSent(steps), 'accept').filter((each) => isMiscounted(each, ledger));
  const reachesMembers = (proposal: MessageOf<'accept'>) =>
    ledger.membersAt(slotOf(proposal)).acceptors.every((id) => proposal.to.includes(id));
  return miscounted.every(reachesMembers);
}

/** Returns whether the wrong recipients of a proposal make the search and the judge disagree on whether it is chosen. */
function isMiscounted(proposal: MessageOf<'accept'>, ledger: Ledger): boolean {
  const recipients = proposal.to.toSorted();
  if (isSameJson(recipients, ledger.membersAt(slotOf(proposal)).acceptors.toSorted())) return false;
  const { acceptors, quorums } = ledger.membership;
  const { phase2 } = quorumsOf({ first: acceptors.toSorted(), quorums }, recipients);
  const tally = ledger.findTally(proposal)!;
  return includesQuorum(phase2, tally.voters) !== ledger.isChosen(tally);
}

/** A leader must believe the changes that a replica lists, so any false one excuses the leader, whichever slots it affects. */
function hasFalseChange(heard: readonly AnyMessage[], ledger: Ledger): boolean {
  const listed = selectByType(heard, 'truncated').flatMap(({ changes = [] }) => changes);
  const show = (change: Change) =>
    `${change.slot} ${encodeChange(change.acceptors, { after: change.after })}`;
  const chosen = new Set(ledger.changes.map(show));
  return listed.some((change) => !chosen.has(show(change)));
}

function findFirstUnknownSlot(heard: readonly AnyMessage[]): number {
  const decided = new Set(selectByType(heard, 'decision').map(slotOf));
  let slot = Math.max(0, ...selectByType(heard, 'truncated').map(({ last }) => last)) + 1;
  while (decided.has(slot)) slot++;
  return slot;
}
