/** Says what an actor should have done, given the messages that it had received. Each text follows the word "should". */
import { compareBallots, showBallot } from '../../../../spec/ballot.ts';
import { READ } from '../../../../spec/multi-paxos/model/journal.ts';
import { decodeCommand } from '../../../../spec/multi-paxos/state-machine.ts';
import { highest, type Proposal, showValue } from '../../../../spec/proposal.ts';
import { meetsEvery } from '../../../../spec/quorum.ts';
import { selectByType } from '../../../../spec/verification/random/run.ts';
import { firstSlotOf, type Ledger, listReportedVotes } from './ledger.ts';
import {
  listReceived,
  listSenders,
  listSent,
  type MessageOf,
  type Step,
  selectPromises,
  slotOf,
} from './step.ts';

export const SLOTS_OF_READ_INDEX =
  'the slots that it had skipped in phase 1, found a vote in, or proposed in when the read arrived';

export function waitForQuorum(
  action: string,
  senders: readonly string[],
  slot: number,
  ledger: Ledger,
): string {
  const members = ledger.membersAt(slot).acceptors;
  const acceptors = ledger.membership.changesAfter
    ? `the acceptors of slot ${slot} (${members.join(', ')})`
    : 'acceptors';
  const counted = senders.filter((id) => members.includes(id));
  const heard = counted.length === 0 ? 'none of them' : `only ${counted.join(', ')}`;
  return `wait until a quorum of ${acceptors} has ${action}, but it has heard that from ${heard}`;
}

/** Names the acceptors of a slot, and the change that they come from. */
export function describeMembers(slot: number, ledger: Ledger): string {
  const { acceptors, since } = ledger.membersAt(slot);
  const origin = since > 0 ? `since the change in slot ${since}` : 'as at the start';
  const caveat = ledger.hasMembers(slot)
    ? ''
    : `, unless the undecided slot ${ledger.chosenUpTo + 1} changes them`;
  return `the acceptors of slot ${slot} are ${acceptors.join(', ')}, ${origin}${caveat}`;
}

/** @param history the proposer's steps, up to the unsafe proposal */
export function adviseOnProposal(proposal: Proposal, history: readonly Step[], ledger: Ledger): string {
  const slot = slotOf(proposal);
  const { quorums } = ledger.membersAt(slot);
  const promises = selectPromises(listReceived(history), proposal.ballot);
  const promisers = listSenders(promises);
  if (!meetsEvery(quorums.phase2, promisers))
    return waitForQuorum(`promised ballot ${showBallot(proposal.ballot)}`, promisers, slot, ledger);
  if (promises.some((promise) => firstSlotOf(promise) > slot))
    return `propose nothing in slot ${slot}, because its prepare request has asked only about later slots`;
  const truncating = promises.find((promise) => 'truncated' in promise && promise.truncated >= slot);
  if (truncating)
    return `propose nothing in slot ${slot}, because ${truncating.from} reports that the slot is truncated, and therefore decided`;
  const reports = promises.flatMap(listReportedVotes);
  const report = highest(reports.filter((each) => slotOf(each) === slot));
  return report
    ? `propose ${showValue(report.value)}, because ${showBallot(report.ballot)} is the highest ballot in which the promises report a vote`
    : 'propose the value of the highest ballot in which any acceptor that has promised has voted';
}

/** @param history the leader's steps, up to the read index that misses the slot `lastWrite` */
export function adviseOnReadIndex(
  { client, number, index }: MessageOf<'read-index'>,
  lastWrite: number,
  history: readonly Step[],
  ledger: Ledger,
): string {
  const { quorums } = ledger.membersAt(index + 1);
  const ballot = selectByType(listSent(history), 'prepare').at(-1)?.ballot ?? null;
  const senders = listSenders(
    selectByType(listReceived(history), 'confirmed').filter(
      (each) => each.client === client && each.number === number && compareBallots(each.ballot, ballot) === 0,
    ),
  );
  return meetsEvery(quorums.phase1, senders)
    ? `give an index of at least ${lastWrite}, to cover ${SLOTS_OF_READ_INDEX}`
    : waitForQuorum(`confirmed its ballot for ${client}'s read #${number}`, senders, index + 1, ledger);
}

/** Advises a replica whose state machine has the wrong state after the slot `last`. */
export function adviseOnMachine(machine: unknown, last: number, { machines, chosen }: Ledger): string {
  const expected = machines[last];
  const value = chosen.get(last)?.value ?? '';
  const command = decodeCommand(value);
  if (command?.operation === READ && machine === `${expected}${READ}`)
    return `leave its state as it is, because ${value} has the operation ${READ}, which only reads`;
  return command && expected === machines[last - 1] && machine === `${expected}${command.operation}`
    ? `skip ${value}, because the session of ${command.client} must show that this command is not new, also after a restart or a snapshot`
    : `have the state ${JSON.stringify(expected)} after slot ${last}, in which each command has taken effect once`;
}
