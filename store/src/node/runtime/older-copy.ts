/**
 * Notices that a node runs on an older copy of its data, as after the restore of a disk snapshot. Such a node has
 * forgotten promises and votes, so a majority that includes it could choose a second value for a slot. The data cannot
 * show its own age, so the nodes keep marks of each other (../contracts/marks.ts).
 */
import { type Ballot, compareBallots } from '../../../../spec/ballot.ts';
import type { LogMessage } from '../../../../spec/multi-paxos/message.ts';
import { type NodeId, StorageError } from '../contracts/interfaces.ts';
import type { Mark, Marks } from '../contracts/marks.ts';
import type { HostedRoles } from './roles.ts';

export class OlderCopyError extends StorageError {
  override name = 'OlderCopyError';

  constructor(id: NodeId) {
    super(
      `${id} runs on an older copy of its data folder, which lacks votes that its peers have seen: start the node with its latest folder, or replace it by a node with a new name; if it has served on this copy, the nodes may differ, so restore a backup into a new cluster`,
    );
  }
}

export class OlderCopyGuard {
  /** The marks are stored with the node's other data. */
  marks: Marks | undefined;
  isOlderCopy: boolean;
  private readonly id: NodeId;
  private readonly roles: HostedRoles;
  /** The votes at the start. Later votes in higher ballots would hide that a vote was missing. */
  private readonly atStart: {
    readonly truncated: number;
    readonly ballotBySlot: ReadonlyMap<number, Ballot>;
  };
  /** For each ballot, the highest slot in which the node has been asked to vote since its start. */
  private readonly askedUpTo = new Map<string, number>();
  private awaitedPeers = new Set<NodeId>();

  constructor(id: NodeId, roles: HostedRoles, stored: Marks | undefined) {
    this.id = id;
    this.roles = roles;
    const { accepted, truncated } = roles.acceptor.state;
    this.atStart = { truncated, ballotBySlot: new Map(accepted.map(({ slot, ballot }) => [slot, ballot])) };
    this.marks = stored;
    this.isOlderCopy = stored?.[id]?.isOlderCopy === true;
  }

  /** Whether the node may handle messages and timers. The first peer to connect may be one that has missed the votes. */
  get mayTakePart(): boolean {
    return this.awaitedPeers.size === 0 && !this.isOlderCopy;
  }

  /** Whether this node has promised a ballot, or has a mark that shows a ballot of any node. */
  get knowsBallot(): boolean {
    const { promised } = this.roles.acceptor.state;
    return promised !== null || Object.values(this.marks ?? {}).some(({ ballot }) => ballot);
  }

  /** Keeps the node from taking part until `stopAwaiting` has been called for each of these peers. */
  awaitPeers(peers: readonly NodeId[]): void {
    this.awaitedPeers = new Set(peers);
  }

  stopAwaiting(peer: NodeId): void {
    this.awaitedPeers.delete(peer);
  }

  merge(marks: Marks): void {
    for (const [id, mark] of Object.entries(marks)) this.raise(id, mark);
    if (this.remembers(marks[this.id] ?? {})) return;
    this.isOlderCopy = true;
    this.marks = { ...this.marks, [this.id]: { isOlderCopy: true } };
  }

  /** Called for each accept request to this node, including those of its own leader. */
  noteProposal({ ballot, slot }: NonNullable<Mark['vote']>): void {
    const key = keyOf(ballot);
    if (slot > (this.askedUpTo.get(key) ?? 0)) this.askedUpTo.set(key, slot);
  }

  observe(from: NodeId, message: LogMessage): void {
    switch (message.type) {
      case 'prepare':
      case 'promise':
      case 'accept':
        this.raise(from, { ballot: message.ballot });
        return;
      case 'accepted':
        this.raise(from, { ballot: message.ballot, vote: { ballot: message.ballot, slot: message.slot } });
        return;
      case 'read':
        this.raise(from, { read: message.number });
    }
  }

  private raise(id: NodeId, { ballot, vote, read = 0 }: Mark): void {
    const known = this.marks?.[id] ?? {};
    let mark = known;
    if (isAbove(ballot, known.ballot)) mark = { ...mark, ballot };
    if (known.vote && isAbove(vote?.ballot, known.vote.ballot)) mark = { ...mark, earlierVote: known.vote };
    if (isLater(vote, known.vote)) mark = { ...mark, vote };
    if (read > (known.read ?? 0)) mark = { ...mark, read };
    if (mark !== known) this.marks = { ...this.marks, [id]: mark };
  }

  private remembers({ ballot, vote, earlierVote }: Mark): boolean {
    const { promised } = this.roles.acceptor.state;
    if (isAbove(ballot, promised) && isAbove(ballot, this.roles.leader.state.ballot)) return false;
    return this.remembersVote(vote) && this.remembersVote(earlierVote);
  }

  private remembersVote(vote: Mark['vote']): boolean {
    if (!vote || vote.slot <= Math.max(this.atStart.truncated, this.askedUpTo.get(keyOf(vote.ballot)) ?? 0))
      return true;
    return !isAbove(vote.ballot, this.atStart.ballotBySlot.get(vote.slot));
  }
}

const keyOf = ({ round, proposer }: Ballot): string => `${round} ${proposer}`;

const isAbove = (ballot: Ballot | undefined, other: Ballot | null | undefined): boolean =>
  compareBallots(ballot ?? null, other ?? null) > 0;

function isLater(vote: Mark['vote'], other: Mark['vote']): boolean {
  if (!vote || !other) return vote !== undefined;
  return (compareBallots(vote.ballot, other.ballot) || vote.slot - other.slot) > 0;
}
