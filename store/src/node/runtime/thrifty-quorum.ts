import type { LogMessage } from '../../../../spec/multi-paxos/message.ts';
import type { NodeId } from '../contracts/interfaces.ts';
import { actorOf, nodeOf } from './actors.ts';

type Proposal = Extract<LogMessage, { type: 'accept' }>;

/**
 * Selects the nodes that receive a proposal at once. A proposal needs only the votes of a quorum, and the
 * other nodes have less work if they receive many proposals together later ("thrifty": Moraru, Andersen,
 * Kaminsky, "There Is More Consensus in Egalitarian Parliaments", 2013).
 *
 * The nodes are selected by a race. After `restartRace`, all nodes receive proposals at once, until enough
 * of them have voted to form a quorum. From then on only those fastest nodes do.
 */
export class ThriftyQuorum {
  private readonly self: NodeId;
  /** The other nodes that have voted in the current race, in the order in which their votes arrived. */
  private fastestVoters: NodeId[] = [];
  /** The slot of the first proposal of the current race, or infinity if there is none yet. */
  private firstSlot = Number.POSITIVE_INFINITY;

  constructor(self: NodeId) {
    this.self = self;
  }

  /** Forgets the selected nodes, so that a node that has become slow or has failed is replaced. */
  restartRace(): void {
    this.fastestVoters = [];
    this.firstSlot = Number.POSITIVE_INFINITY;
  }

  /** Records the sender of a received message, if the message is a vote in the current race. */
  recordVote(message: LogMessage): void {
    const node = message.type === 'accepted' && message.slot >= this.firstSlot ? nodeOf(message.from) : null;
    if (node !== null && !this.fastestVoters.includes(node)) this.fastestVoters.push(node);
  }

  /**
   * Returns whether another node should receive a proposal at once, and counts the proposal as part of the
   * current race. `to` lists all acceptors of the proposal's slot.
   */
  isNeeded(node: NodeId, { slot, to }: Proposal): boolean {
    this.firstSlot = Math.min(this.firstSlot, slot);
    const ownVotes = to.includes(actorOf('a', this.self)) ? 1 : 0;
    const neededVotes = Math.floor(to.length / 2) + 1 - ownVotes;
    return this.fastestVoters.length < neededVotes || this.fastestVoters.slice(0, neededVotes).includes(node);
  }
}
