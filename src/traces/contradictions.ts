import { type ActorId, includesQuorum, type QuorumSystem, showBallot } from '../../spec/index.ts';
import type { TraceMessage } from '../systems/trace-format.ts';
import { listMessagesInLine, memoryWeight } from './network.ts';
import type { TraceReport } from './report.ts';
import type { NumberedLine } from './run.ts';

/** The votes for one proposal. */
interface ProposalVotes {
  readonly value: string;
  voters: readonly ActorId[];
}

/** What the trace shows about one slot. A long trace has many slots, so the representation is compact. */
interface SlotRecord {
  /** The votes, by the text of the proposal, such as `(1.p1, v1)`. */
  readonly votes: Map<string, ProposalVotes>;
  /** The chosen values, each with the text of the first proposal that was chosen with that value. */
  chosen: readonly (readonly [value: string, proposal: string])[];
  /** The learned values, each with the first actor that learned it. */
  learned: readonly (readonly [value: string, learner: ActorId])[];
  /**
   * An estimate of the memory that this record takes. Each stored proposal or value adds 1, or more if its
   * text is long (see `memoryWeight`).
   */
  weight: number;
}

/** A shared empty list, which saves an allocation for each list that is still empty. */
const EMPTY: readonly never[] = [];

/** A requirement that the lines of a trace contradict, whether or not a run explains them. */
type Contradiction = TraceReport['contradictions'][number];
/** The number of a line in the merged trace, and its location (`place`), such as `run.jsonl: line 17`. */
type LinePosition = Pick<NumberedLine, 'number' | 'place'>;

/**
 * Checks the safety requirements directly on the votes and learned values that a trace records: in each slot,
 * at most one value is chosen or learned, and a learned value does not differ from the chosen value. The
 * check does not need the states of the actors, so it continues even after a line that no run of the
 * specification explains.
 *
 * Single-decree Paxos has no slots, and is treated as slot 0.
 */
export class ContradictionChecker {
  /** The first contradiction of each requirement. */
  readonly found: Contradiction[] = [];
  /** The sets of acceptors whose votes make a value chosen. */
  private readonly phase2Quorums: QuorumSystem['phase2'];
  private readonly maxWeight: number;
  /** The record of each slot, in the order in which the slots first appeared. */
  private readonly recordsBySlot = new Map<number, SlotRecord>();
  private totalWeight = 0;
  /** Yields the slots after `oldest`. A new iterator would walk over the holes of all deleted slots each time. */
  private evictionOrder: Iterator<[number, SlotRecord]> | undefined;
  private oldest: [number, SlotRecord] | undefined;
  /**
   * Whether slots or votes have been dropped to save memory, so that a contradiction may have been missed.
   */
  hasForgottenVotes = false;

  /**
   * @param maxWeight roughly the number of slots to remember; fewer are remembered if their values are long
   */
  constructor({ phase2 }: QuorumSystem, maxWeight: number) {
    this.phase2Quorums = phase2;
    this.maxWeight = maxWeight;
  }

  /** Records the votes and the learned values in a line. */
  feed(line: NumberedLine): void {
    const { content } = line;
    for (const message of listMessagesInLine(content)) this.recordMessage(message, line);
    if ((content.event === 'learned' || content.event === 'applied') && content.value !== undefined)
      this.recordLearnedValue(content.actor, content.slot ?? 0, content.value, line);
  }

  /**
   * Records a vote (an `accepted` message) or a decision, and ignores other messages. A decision shows that
   * its sender has learned the value.
   */
  recordMessage(message: TraceMessage, line: LinePosition): void {
    const slot = 'slot' in message ? message.slot : 0;
    if (message.type === 'decision') this.recordLearnedValue(message.from, slot, message.value, line);
    if (message.type !== 'accepted') return;

    const { from, ballot, value } = message;
    const record = this.getOrCreateRecord(slot);
    const proposal = `(${showBallot(ballot)}, ${value})`;
    // This equals `value`, but as a slice it shares its memory with `proposal`, which is stored anyway.
    const sharedValue = proposal.slice(-1 - value.length, -1);
    const votes: ProposalVotes = record.votes.get(proposal) ?? { value: sharedValue, voters: EMPTY };
    if (votes.voters.includes(from)) return;
    if (votes.voters === EMPTY) {
      record.votes.set(proposal, votes);
      this.addWeightAndEvict(record, memoryWeight(proposal));
    }
    votes.voters = [...votes.voters, from];
    if (hasValue(record.chosen, value) || !includesQuorum(this.phase2Quorums, votes.voters)) return;

    // This vote has completed the first quorum for its value.
    record.chosen = [...record.chosen, [votes.value, proposal]];
    if (record.chosen.length > 1) {
      const proposals = record.chosen.map(([, chosenProposal]) => chosenProposal).join(' and ');
      this.reportOnce('agreement', line, `${proposals} are both chosen${describeSlot(slot)}`);
    }
    const wronglyLearned = record.learned.find(([learnedValue]) => !hasValue(record.chosen, learnedValue));
    if (wronglyLearned)
      this.reportOnce('learned-is-chosen', line, describeWronglyLearned(wronglyLearned, slot, proposal));
  }

  private recordLearnedValue(actor: ActorId, slot: number, value: string, line: LinePosition): void {
    const record = this.getOrCreateRecord(slot);
    if (!hasValue(record.learned, value)) {
      // If a vote has the same value, reusing its string takes no additional memory.
      const sharedValue = [...record.votes.values()].find((votes) => votes.value === value)?.value;
      record.learned = [...record.learned, [sharedValue ?? value, actor]];
      if (sharedValue === undefined) this.addWeightAndEvict(record, memoryWeight(value));
    }

    const { learned, chosen } = record;
    if (learned.length > 1) {
      const values = learned.map(([learnedValue, learner]) => `${learnedValue} by ${learner}`).join(', ');
      this.reportOnce('agreement', line, `two values are learned${describeSlot(slot)}: ${values}`);
    }
    if (chosen[0] && !hasValue(chosen, value))
      this.reportOnce('learned-is-chosen', line, describeWronglyLearned([value, actor], slot, chosen[0][1]));
  }

  /**
   * Records a contradiction, unless the same requirement has been contradicted before.
   *
   * @param facts a description of the values that conflict
   */
  private reportOnce(
    property: Contradiction['property'],
    { number: line, place }: LinePosition,
    facts: string,
  ): void {
    if (this.found.every((contradiction) => contradiction.property !== property))
      this.found.push({ property, line, facts, place });
  }

  /**
   * Adds to the weight of a record, and then frees memory while the total weight is over the limit. The
   * oldest slots are dropped first. Once the given record is the oldest, its oldest votes are dropped
   * instead, down to the votes for a single proposal.
   */
  private addWeightAndEvict(record: SlotRecord, addedWeight: number): void {
    record.weight += addedWeight;
    this.totalWeight += addedWeight;
    while (this.totalWeight > this.maxWeight) {
      this.evictionOrder ??= this.recordsBySlot.entries();
      this.oldest ??= this.evictionOrder.next().value as [number, SlotRecord];
      const [oldestSlot, oldestRecord] = this.oldest;
      const [oldestProposal] = oldestRecord.votes.keys();
      if (oldestRecord !== record) {
        this.recordsBySlot.delete(oldestSlot);
        this.oldest = undefined;
        this.totalWeight -= oldestRecord.weight;
      } else if (oldestProposal !== undefined && oldestRecord.votes.size > 1) {
        oldestRecord.votes.delete(oldestProposal);
        oldestRecord.weight -= memoryWeight(oldestProposal);
        this.totalWeight -= memoryWeight(oldestProposal);
      } else return;
      this.hasForgottenVotes = true;
    }
  }

  private getOrCreateRecord(slot: number): SlotRecord {
    return this.recordsBySlot.getOrInsertComputed(slot, () => ({
      votes: new Map(),
      chosen: EMPTY,
      learned: EMPTY,
      weight: 0,
    }));
  }
}

/** Returns whether the `chosen` or `learned` list of a record has the value. */
const hasValue = (list: SlotRecord['chosen'], value: string) =>
  list.some(([listedValue]) => listedValue === value);

const describeSlot = (slot: number) => (slot === 0 ? '' : ` in slot ${slot}`);

const describeWronglyLearned = (
  [value, actor]: SlotRecord['learned'][number],
  slot: number,
  chosenProposal: string,
) => `${actor} has learned ${value}${describeSlot(slot)}, but ${chosenProposal} is chosen`;
