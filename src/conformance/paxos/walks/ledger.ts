/** What the messages of a run establish: which values are proposed, voted for and chosen. */
import { type Ballot, compareBallots } from '../../../../spec/ballot.ts';
import { NO_OP } from '../../../../spec/multi-paxos/entry.ts';
import { journal } from '../../../../spec/multi-paxos/model/journal.ts';
import {
  type Change,
  changesIn,
  type Members,
  type Membership,
  membersAt,
} from '../../../../spec/multi-paxos/reconfiguration.ts';
import { decodeCommand } from '../../../../spec/multi-paxos/state-machine.ts';
import type { Proposal } from '../../../../spec/proposal.ts';
import { includesQuorum, type QuorumSystem } from '../../../../spec/quorum.ts';
import type { AnyMessage } from '../../programs/local-state.ts';
import { type MessageOf, type Step, slotOf } from './step.ts';

export interface Tally extends Proposal {
  /** The first message with this proposal, and the step that sent the message. */
  readonly message: MessageOf<'accept' | 'accepted'>;
  readonly step: Step;
  readonly voters: string[];
}

export class Ledger {
  readonly requested = new Set<string>();
  readonly talliesBySlot = new Map<number, Tally[]>();
  /** The first proposal that was chosen in each slot. */
  readonly chosen = new Map<number, Tally>();
  /** The state machine after 0, 1, ... slots of the chosen log, up to the first gap. */
  readonly machines: string[] = [journal.initial];
  /** The reply to each command that has taken effect, by client and number. */
  readonly replies = new Map<string, Map<number, string>>();
  /** The latest state of the machine that a replica has reached. The machine only appends. */
  latestMachine = journal.initial;
  /** The changes of the acceptors in the chosen log, up to the first gap. */
  readonly changes: Change[] = [];
  readonly membership: Membership;
  private readonly promisesByAcceptor = new Map<string, MessageOf<'promise'>[]>();
  /** The highest ballot that each acceptor has promised or voted in. */
  private readonly highestBallots = new Map<string, Ballot>();

  constructor(membership: Membership) {
    this.membership = membership;
  }

  /** The quorums of the first slot in which no value is chosen. */
  get quorums(): QuorumSystem {
    return this.membersAt(this.chosenUpTo + 1).quorums;
  }

  /** Returns whether enough of the log is chosen to determine the acceptors of a slot. */
  hasMembers(slot: number): boolean {
    return slot <= this.chosenUpTo + (this.membership.changesAfter ?? Infinity);
  }

  /** Returns the acceptors of a slot, according to the changes before the first gap. */
  membersAt(slot: number): Members {
    return membersAt(this.membership, this.changes, slot);
  }

  /** The number of slots before the first in which no value is chosen. */
  get chosenUpTo(): number {
    return this.machines.length - 1;
  }

  talliesOf(slot: number): Tally[] {
    return this.talliesBySlot.getOrInsertComputed(slot, () => []);
  }

  findTally(proposal: Proposal): Tally | undefined {
    return this.talliesOf(slotOf(proposal)).find(
      ({ ballot, value }) => value === proposal.value && compareBallots(ballot, proposal.ballot) === 0,
    );
  }

  /** Returns a promise of an acceptor that covers the slot, and is for a ballot above `ballot`. */
  findPromiseAbove(acceptor: string, ballot: Ballot, slot = Infinity): MessageOf<'promise'> | undefined {
    return this.promisesByAcceptor
      .get(acceptor)
      ?.findLast((each) => compareBallots(each.ballot, ballot) > 0 && firstSlotOf(each) <= slot);
  }

  isChosen({ message, voters }: Tally): boolean {
    const slot = slotOf(message);
    return this.hasMembers(slot) && includesQuorum(this.membersAt(slot).quorums.phase2, voters);
  }

  /** Returns whether a quorum has voted for a proposal, or would if the delayed accept requests arrived now. */
  canBeChosen({ message, ballot, voters }: Tally): boolean {
    const wouldVote = (id: string) =>
      voters.includes(id) || compareBallots(ballot, this.highestBallots.get(id) ?? null) >= 0;
    return this.membersAt(slotOf(message)).quorums.phase2.some((quorum) => quorum.every(wouldVote));
  }

  isRequested(message: MessageOf<'accept' | 'accepted'>): boolean {
    return this.requested.has(message.value) || ('slot' in message && message.value === NO_OP);
  }

  lastNumberOf(client: string): number {
    return Math.max(0, ...(this.replies.get(client)?.keys() ?? []));
  }

  record(message: AnyMessage, step: Step): void {
    const { type, from } = message;
    if (type === 'request') this.requested.add(message.value);
    if (type === 'promise') this.promisesByAcceptor.getOrInsertComputed(from, () => []).push(message);
    if (type === 'promise' || type === 'accepted')
      if (compareBallots(message.ballot, this.highestBallots.get(from) ?? null) > 0)
        this.highestBallots.set(from, message.ballot);
    if (type === 'accept' || type === 'accepted') this.count(message, step);
  }

  private count(message: Tally['message'], step: Step): void {
    const { type, from, ballot, value } = message;
    const slot = slotOf(message);
    const known = this.findTally(message);
    const tally: Tally = known ?? { ballot, value, message, step, voters: [] };
    if (!known) this.talliesOf(slot).push(tally);
    if (type === 'accepted' && !tally.voters.includes(from)) tally.voters.push(from);
    this.noteChoice(slot);
    const { changesAfter } = this.membership;
    while (this.chosen.has(this.chosenUpTo + 1)) {
      this.apply(this.chosen.get(this.chosenUpTo + 1)!);
      // The slot whose acceptors are now determined may already have their votes.
      if (changesAfter) this.noteChoice(this.chosenUpTo + changesAfter);
    }
  }

  private noteChoice(slot: number): void {
    if (this.chosen.has(slot)) return;
    const tally = this.talliesBySlot.get(slot)?.find((each) => this.isChosen(each));
    if (tally) this.chosen.set(slot, tally);
  }

  private apply({ value }: Tally): void {
    this.changes.push(...changesIn([{ slot: this.chosenUpTo + 1, value }]));
    const command = decodeCommand(value);
    let machine = this.machines.at(-1) as string;
    if (command && command.number > this.lastNumberOf(command.client)) {
      const { state, reply } = journal.apply(machine, command.operation);
      this.replies.getOrInsertComputed(command.client, () => new Map()).set(command.number, reply);
      machine = state;
    }
    this.machines.push(machine);
  }
}

export const firstSlotOf = (message: MessageOf<'prepare' | 'promise'>): number =>
  'first' in message ? message.first : 1;

/** A promise of single-decree Paxos reports at most one vote, and a promise of the log reports a list. */
export const listReportedVotes = ({ accepted }: MessageOf<'promise'>): Proposal[] => [accepted ?? []].flat();
