/** Figure 8 of the Raft paper with three servers: next to Paxos, and read as Paxos. */
import { includesQuorum, majorities } from '../../../../spec/quorum.ts';
import { showLog } from '../../../../spec/raft/log.ts';
import type { RaftMessage } from '../../../../spec/raft/message.ts';
import { raftMutants } from '../../../../spec/raft/mutants/index.ts';
import { server } from '../../../../spec/raft/server.ts';
import { ballotIfInOwnTerm } from '../../../../spec/verification/bounded/raft-as-paxos.ts';
import type { Bar, Frame } from '../frame.ts';
import { listed, servers } from '../words.ts';
import { Network } from './network.ts';
import type { VoteRow } from './picture.ts';
import { Seat, seatBar } from './seat.ts';

const ALL = ['s1', 's2', 's3'];

/** Who campaigns in each term, who is up, whom its entries reach, and its client's command. */
const TERMS = [
  { leader: 's1', up: ALL, reaches: ['s1'], command: 'Ann' },
  { leader: 's3', up: ALL, reaches: ['s3'], command: 'Bo' },
  { leader: 's1', up: ALL, reaches: ['s1', 's2'], command: undefined },
  { leader: 's3', up: ['s2', 's3'], reaches: ['s2', 's3'], command: undefined },
] as const;

interface Term {
  readonly leader: string;
  readonly up: readonly string[];
  readonly reaches: readonly string[];
  readonly command: string | undefined;
}

class Raft extends Network<RaftMessage> {
  readonly servers;
  /** The votes for index 1, by the mapping of the specification. */
  private readonly votes: { id: string; ballot: number | undefined; value: string | undefined }[] = [];

  constructor(role = server) {
    super();
    this.servers = ALL.map((id) => this.join(role, { id, others: ALL.filter((other) => other !== id) }));
  }

  campaign(term: Term): void {
    this.observed(() => {
      const votes = this.deliver(this.leaderOf(term).act({ type: 'time-out' }), term.up);
      this.settle(votes, term.reaches);
    });
    if (term.command) this.append(term, term.command);
  }

  append(term: Term, command: string): void {
    this.observed(() => this.settle(this.leaderOf(term).act({ type: 'command', command }), term.reaches));
  }

  private leaderOf({ leader }: Term) {
    return this.servers[ALL.indexOf(leader)]!;
  }

  private observed(change: () => void): void {
    const before = this.servers.map(({ state }) => showLog(state.log));
    change();
    for (const [at, { id, state }] of this.servers.entries())
      if (showLog(state.log) !== before[at])
        this.votes.push({ id, ballot: ballotIfInOwnTerm(state), value: state.log[0]?.command });
  }

  rows(): VoteRow[] {
    return [1, 2, 3].map((ballot) => {
      const cast = this.votes.filter((vote) => vote.ballot === ballot);
      const isChosen = includesQuorum(
        majorities(ALL).phase2,
        cast.map(({ id }) => id),
      );
      return {
        label: `Ballot ${ballot}`,
        hue: 'of-none',
        votes: ALL.map((id) => cast.find((vote) => vote.id === id)?.value ?? ''),
        chosen: isChosen ? cast[0]?.value : undefined,
      };
    });
  }

  cards({ up }: Term) {
    return this.servers.map(({ id, state: { role, log } }) => ({
      id,
      log,
      hue: 'of-none',
      note: !up.some((each) => each === id) ? 'down' : role === 'leader' ? 'leads' : '',
    }));
  }

  /** What is committed at index 1, and where. */
  committed() {
    const informed = this.servers.filter(({ state }) => state.commit > 0);
    return {
      owners: [...new Set(informed.flatMap(({ state }) => state.log[0]?.command ?? []))],
      knowledge:
        informed.length > 0
          ? `Committed by ${servers(informed.map(({ id }) => id)).toLowerCase()}`
          : 'Nothing committed',
    };
  }
}

/** Server 1 is elected and commits Ann's entry, which never reaches server 3. */
export function firstSale() {
  const raft = new Raft();
  const term = { ...TERMS[0], reaches: ['s1', 's2'] };
  raft.campaign(term);
  const cards = raft.cards(term);
  const { owners, knowledge } = raft.committed();
  const row = { label: 'Index 1', votes: cards.map(({ log }) => log[0]?.command ?? ''), chosen: owners[0] };
  return { cards, rows: [row], bar: seatBar(owners, knowledge) };
}

/** The same four leaders in both. With `countsOldEntries`, Raft is the mutant `old-entry-committed`. */
export function sideBySide(countsOldEntries: boolean) {
  const raft = new Raft(
    countsOldEntries ? raftMutants.find(({ name }) => name === 'old-entry-committed')?.server : server,
  );
  const seat = new Seat();
  const acceptors = (ids: readonly string[]) => ids.map((id) => id.replace('s', 'a'));
  const captions: Pick<Frame, 'caption' | 'isQuestion'>[] = [
    { caption: 'Server 1 leads and stores Ann. Its entry reaches nobody else.' },
    { caption: 'Server 3 leads, backed by server 2, and stores Bo. That reaches nobody else either.' },
    {
      caption:
        'Server 1 leads again and sends Ann to server 2. Paxos renumbers her to 3; Raft keeps the 1. Is her seat safe?',
      isQuestion: true,
    },
    {
      caption:
        'In Paxos Ann is safe: her 3 beats Bo’s 2. In Raft his 2 beats her 1: server 3 is elected, and overwrites her.',
    },
  ];
  return TERMS.map((term, at) => {
    raft.campaign(term);
    seat.deliver(
      seat.ask(term.leader === 's1' ? 'p1' : 'p2', acceptors([term.leader, 's2'])),
      acceptors(term.reaches),
    );
    const { owners, knowledge } = raft.committed();
    const fact = `Raft: ${listed(owners) || 'nobody'} has the seat. Paxos: ${listed(seat.owners()) || 'nobody'}`;
    const bar: Bar =
      owners.length > 1 ? seatBar(owners, knowledge) : { tone: seat.bar().tone, fact, knowledge };
    // Ballots 1.p1, 1.p2, 2.p1 and 2.p2 are shown as 1 to 4.
    const paxos = seat.acceptors.map(({ state: { accepted } }) =>
      accepted
        ? [
            {
              command: accepted.value,
              term: 2 * accepted.ballot.round - (accepted.ballot.proposer === 'p1' ? 1 : 0),
            },
          ]
        : [],
    );
    return { name: `Term ${at + 1}`, ...captions[at]!, bar, cards: raft.cards(term), paxos };
  });
}

/** The same start, but the leader of term 3 appends an entry of its own. */
export function* asVotes() {
  const raft = new Raft();
  const [first, second, third, fourth] = TERMS;
  const scene = (term: Term, name: string, caption: string) => {
    const rows = raft.rows();
    const bar = seatBar(
      rows.flatMap(({ chosen }) => chosen ?? []),
      raft.committed().knowledge,
    );
    return { name, caption, bar, rows, cards: raft.cards(term) };
  };
  raft.campaign(first);
  raft.campaign(second);
  yield scene(
    second,
    'Terms 1, 2',
    'Each leader has stored an entry of its own term: one vote in each ballot.',
  );
  raft.campaign(third);
  yield scene(
    third,
    'Term 3',
    'Server 2 copies Ann’s old entry. A copy is not a vote: ballot 3 is still empty.',
  );
  raft.append(third, 'no-op');
  yield scene(
    third,
    'No-op',
    'Server 1 appends a no-op of term 3. Storing it is a vote for the whole log, so Ann is chosen.',
  );
  raft.campaign(fourth);
  yield scene(
    fourth,
    'Term 4',
    'Now server 2 has the newer log, and refuses to elect server 3. Ann keeps the seat.',
  );
}
