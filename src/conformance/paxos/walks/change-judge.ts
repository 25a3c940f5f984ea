/**
 * The further duties of a run in which the acceptors can change. Two leaders seldom meet at the same new acceptors in
 * a random walk, so a leader is also judged by whether it has ruled out such a meeting.
 */
import { type Ballot, compareBallots, showBallot } from '../../../../spec/ballot.ts';
import {
  type Change,
  changesIn,
  effectiveChanges,
  encodeChange,
  type Members,
  membersFrom,
} from '../../../../spec/multi-paxos/reconfiguration.ts';
import { meetsEvery } from '../../../../spec/quorum.ts';
import { selectByType } from '../../../../spec/verification/random/run.ts';
import type { AnyMessage } from '../../programs/local-state.ts';
import { describeMembers, waitForQuorum } from './advice.ts';
import { type Fault, quote, showProposal } from './breach.ts';
import type { Ledger } from './ledger.ts';
import { listReceived, listSenders, type MessageOf, type Step, selectPromises, slotOf } from './step.ts';

/** A snapshot has parsed changes, so a replica may know a change only with its names in another order. */
export function isSameEntry(chosen: string, learned: string): boolean {
  const normalize = (value: string) => {
    const [change] = changesIn([{ slot: 1, value }]);
    return change ? encodeChange(change.acceptors, change) : value;
  };
  return chosen === learned || normalize(chosen) === normalize(learned);
}

export class ChangeJudge {
  private readonly ledger: Ledger;
  private readonly steps: readonly Step[];
  private readonly acceptors: readonly string[];
  private readonly prepared: MessageOf<'prepare'>[] = [];
  /** The first slot without a chosen value when each read began, by client and number. */
  private readonly gapAtRead = new Map<string, number>();

  constructor(ledger: Ledger, steps: readonly Step[], acceptors: readonly string[]) {
    this.ledger = ledger;
    this.steps = steps;
    this.acceptors = acceptors;
  }

  /** Must get each message before the ledger records that message. */
  observe(message: AnyMessage, step: Step): Fault | undefined {
    switch (message.type) {
      case 'prepare':
        this.prepared.push(message);
        return undefined;
      case 'read':
        this.gapAtRead.getOrInsertComputed(
          `${message.from} ${message.number}`,
          () => this.ledger.chosenUpTo + 1,
        );
        return undefined;
      case 'accept':
        return this.judgeProposal(message, step);
      case 'read-index':
        return this.judgeReadIndex(message, step);
      case 'truncated':
      case 'snapshot':
        return this.judgeListedChanges(message);
      default:
        return undefined;
    }
  }

  /** Returns a remark that names the acceptors of a fault's slot. For a read, that is the slot after its index. */
  describeAcceptors(faultySlot: number | undefined, message: AnyMessage | undefined): string {
    const slot = message?.type === 'read-index' ? message.index + 1 : faultySlot;
    return slot === undefined ? '' : ` (${describeMembers(slot, this.ledger)})`;
  }

  /**
   * Returns the sets of acceptors of which any one can vouch for a read: those of the slot after the index, and those
   * of an earlier slot that no replica could have applied when the read began.
   */
  listMembersOfRead({ client, number, index }: MessageOf<'read-index'>): Members[] {
    const first = Math.min(this.gapAtRead.get(`${client} ${number}`) ?? Infinity, index + 1);
    return membersFrom(this.ledger.membership, this.ledger.changes, first, index + 1);
  }

  /** Without a rival in a lower ballot, a leader needs no promises. */
  private findLowerRival(leader: string, ballot: Ballot): Ballot | undefined {
    return this.prepared.findLast((each) => each.from !== leader && compareBallots(each.ballot, ballot) < 0)
      ?.ballot;
  }

  /** Returns what the actor of a step has received, up to and including that step. */
  private listHeard(step: Step): AnyMessage[] {
    const earlier = this.steps.slice(0, this.steps.lastIndexOf(step) + 1);
    return listReceived(earlier.filter(({ actor }) => actor === step.actor));
  }

  private listPromisers(ballot: Ballot, step: Step): string[] {
    return listSenders(selectPromises(this.listHeard(step), ballot));
  }

  private judgeProposal(proposal: MessageOf<'accept'>, step: Step): Fault | undefined {
    const { ledger } = this;
    const { from, ballot, value } = proposal;
    const slot = slotOf(proposal);
    const rival = this.findLowerRival(from, ballot);
    if (!rival || ledger.chosen.get(slot)?.value === value) return undefined;
    const promisers = this.listPromisers(ballot, step);
    const { quorums } = ledger.membersAt(slot);
    if (ledger.hasMembers(slot) && meetsEvery(quorums.phase2, promisers)) return undefined;
    return {
      property: 'proposes-safely',
      facts: `${showProposal(proposal)} is proposed in slot ${slot}, although ${from} cannot know what the acceptors of that slot choose in a lower ballot, such as ${showBallot(rival)}`,
      slot,
      should: ledger.hasMembers(slot)
        ? waitForQuorum(`promised ballot ${showBallot(ballot)}`, promisers, slot, ledger)
        : `wait until slot ${ledger.chosenUpTo + 1} is decided, which may change the acceptors of slot ${slot}`,
    };
  }

  /** Confirmations rule out only the higher ballots. */
  private judgeReadIndex(message: MessageOf<'read-index'>, step: Step): Fault | undefined {
    const { from, client, number, index } = message;
    const ballot = selectByType(this.listHeard(step), 'confirmed').findLast(
      (each) => each.client === client && each.number === number,
    )?.ballot;
    const rival = ballot && this.findLowerRival(from, ballot);
    if (!rival) return undefined;
    const promisers = this.listPromisers(ballot, step);
    const members = this.listMembersOfRead(message);
    if (members.some(({ quorums }) => meetsEvery(quorums.phase2, promisers))) return undefined;
    return {
      property: 'confirms-reads',
      facts: `${from} serves the read #${number} of ${client}, although it cannot know what the acceptors of slot ${index + 1} have chosen in a lower ballot, such as ${showBallot(rival)}`,
      should: `serve no read until it knows the acceptors of slot ${index + 1}, and a quorum of them has promised its ballot`,
    };
  }

  /** Leaders and replicas rely on the effective changes, and only replicas keep `about`. Acceptors read no changes. */
  private judgeListedChanges(message: MessageOf<'truncated' | 'snapshot'>): Fault | undefined {
    const { type, from, to, last, changes = [] } = message;
    if (to.every((id) => this.acceptors.includes(id))) return undefined;
    const showChange = ({ slot, acceptors, after, about }: Change) =>
      quote({ slot, acceptors: acceptors.toSorted(), after, ...(type === 'snapshot' && { about }) });
    const showEffective = (all: readonly Change[]) =>
      `[${effectiveChanges(all.filter(({ slot }) => slot <= last)).map(showChange)}]`;
    const listed = showEffective(changes);
    const chosen = showEffective(this.ledger.changes);
    if (listed === chosen) return undefined;
    return {
      property: 'learned-is-chosen',
      facts: `according to ${from}, the effective changes of the acceptors up to slot ${last} are ${listed}, but the chosen log has ${chosen}`,
      should: `list all effective changes up to slot ${last} in the field changes, also after a restart or a snapshot`,
    };
  }
}
