/**
 * A Multi-Paxos server with a write-ahead log and linearizable reads. It knows nothing of Synod: its `Host` supplies the
 * network, the disk and the clock. multi-paxos-wrapper.ts has the host for a check.
 */

/** A no-op is null. */
export type Command = string | null;
export type Vote = { slot: number; ballot: number; command: Command };

export type Message = { ballot: number } & (
  | { type: 'prepare'; firstSlot: number }
  | { type: 'promise'; votes: Vote[] }
  | { type: 'accept'; slot: number; command: Command }
  | { type: 'accepted'; slot: number }
  | { type: 'heartbeat'; log: Command[] }
  | { type: 'confirm' | 'confirmed'; round: number }
  | { type: 'reject' }
);

export interface Host {
  readonly id: string;
  readonly servers: readonly string[];
  send(to: string, message: Message): void;
  /** Answers a client's read with the state after the given slot. */
  answer(readId: string, lastSlot: number): void;
  readonly disk: {
    read(): string[];
    /** Resolves when the record and all earlier ones are durable. */
    append(record: string): Promise<void>;
  };
  readonly clock: {
    now(): number;
    /** Returns a function that cancels the timer. */
    setTimer(name: string, delayMs: number, run: () => void): () => void;
  };
}

export type Mistake =
  | 'acks-before-fsync'
  | 'reads-unconfirmed'
  | 'reads-before-catch-up'
  | 'counts-earlier-round';

/** The server's own ballot, while it is a candidate or the leader. */
interface Term {
  readonly ballot: number;
  readonly promises: Map<string, Vote[]>;
  readonly proposals: Map<number, { command: Command; sentAt: number; voters: Set<string> }>;
  leads: boolean;
  nextSlot: number;
  /** Each read starts a round of confirmations. */
  round: number;
  reads: { id: string; round: number; minLength: number; confirmers: Set<string> }[];
}

const ELECTION_MS = 300;
const HEARTBEAT_MS = 50;

export class Server {
  /** The state machine, which is only the list of the applied commands. */
  readonly log: Command[] = [];
  private readonly host: Host;
  private readonly mistake: Mistake | undefined;
  private readonly votes = new Map<number, Vote>();
  private readonly chosen = new Map<number, Command>();
  private promised = 0;
  private term: Term | undefined;
  private cancelTimer = () => {};

  constructor(host: Host, mistake?: Mistake) {
    this.host = host;
    this.mistake = mistake;
    for (const line of host.disk.read()) {
      const record: Vote | Pick<Vote, 'ballot'> = JSON.parse(line);
      this.promised = Math.max(this.promised, record.ballot);
      if ('slot' in record) this.votes.set(record.slot, record);
    }
    this.awaitLeader();
  }

  get leads(): boolean {
    return this.term?.leads ?? false;
  }

  submit(command: Command): void {
    const { term } = this;
    if (!term?.leads) return;
    const slot = term.nextSlot++;
    term.proposals.set(slot, { command, sentAt: this.host.clock.now(), voters: new Set() });
    this.broadcast({ type: 'accept', ballot: term.ballot, slot, command });
  }

  /** A read waits until a majority has confirmed the ballot, and until all slots that were in use are applied. */
  read(id: string): void {
    const { term } = this;
    if (!term?.leads) return;
    const minLength = this.mistake === 'reads-before-catch-up' ? 0 : term.nextSlot;
    term.reads.push({ id, round: ++term.round, minLength, confirmers: new Set() });
    this.broadcast({ type: 'confirm', ballot: term.ballot, round: term.round });
    this.answerReads(term);
  }

  async receive(from: string, message: Message): Promise<void> {
    const { ballot } = message;
    const reply = (response: Message) => this.host.send(from, response);
    if (ballot < this.promised) {
      reply({ type: 'reject', ballot: this.promised });
      return;
    }
    this.promised = ballot;
    if (ballot !== this.term?.ballot) {
      this.term = undefined;
      this.awaitLeader();
    }

    if (message.type === 'prepare') {
      const votes = [...this.votes.values()].filter(({ slot }) => slot >= message.firstSlot);
      await this.host.disk.append(JSON.stringify({ ballot }));
      reply({ type: 'promise', ballot, votes });
    } else if (message.type === 'accept') {
      const vote = { slot: message.slot, ballot, command: message.command };
      this.votes.set(vote.slot, vote);
      const written = this.host.disk.append(JSON.stringify(vote));
      if (this.mistake !== 'acks-before-fsync') await written;
      reply({ type: 'accepted', ballot, slot: vote.slot });
    } else if (message.type === 'confirm') reply({ type: 'confirmed', ballot, round: message.round });
    else if (message.type === 'heartbeat') this.log.push(...message.log.slice(this.log.length));
    else if (this.term) this.count(this.term, from, message);
  }

  private count(term: Term, from: string, message: Message): void {
    if (message.type === 'promise' && !term.leads) {
      if (this.isMajority(term.promises.set(from, message.votes))) this.lead(term);
    } else if (message.type === 'accepted') {
      const proposal = term.proposals.get(message.slot);
      if (!proposal || !this.isMajority(proposal.voters.add(from))) return;
      term.proposals.delete(message.slot);
      this.chosen.set(message.slot, proposal.command);
      while (this.chosen.has(this.log.length)) this.log.push(this.chosen.get(this.log.length)!);
    } else if (message.type === 'confirmed') {
      for (const read of term.reads)
        if (read.round <= message.round || this.mistake === 'counts-earlier-round') read.confirmers.add(from);
    }
    this.answerReads(term);
  }

  private answerReads(term: Term): void {
    const ready = term.reads.filter(
      ({ confirmers, minLength }) =>
        (this.isMajority(confirmers) || this.mistake === 'reads-unconfirmed') && this.log.length >= minLength,
    );
    term.reads = term.reads.filter((read) => !ready.includes(read));
    for (const { id } of ready) this.host.answer(id, this.log.length - 1);
  }

  private async campaign(): Promise<void> {
    const { id, servers, disk } = this.host;
    const ballot = (Math.floor(this.promised / 10) + 1) * 10 + servers.indexOf(id);
    const firstSlot = this.log.length;
    this.promised = ballot;
    this.term = {
      ballot,
      promises: new Map(),
      proposals: new Map(),
      leads: false,
      nextSlot: firstSlot,
      round: 0,
      reads: [],
    };
    this.awaitLeader();
    // Otherwise the server could use the same ballot again after a crash.
    await disk.append(JSON.stringify({ ballot }));
    this.broadcast({ type: 'prepare', ballot, firstSlot });
  }

  /** Proposes the highest vote of each open slot again, and fills the gaps with no-ops. */
  private lead(term: Term): void {
    const votes = [...term.promises.values()].flat().sort((a, b) => a.ballot - b.ballot);
    const highest = new Map(votes.map(({ slot, command }) => [slot, command]));
    const lastSlot = Math.max(...highest.keys());
    term.leads = true;
    while (term.nextSlot <= lastSlot) this.submit(highest.get(term.nextSlot) ?? null);
    this.startTimer('heartbeat', HEARTBEAT_MS, () => this.beat(term));
  }

  private beat(term: Term): void {
    const { ballot, proposals } = term;
    this.broadcast({ type: 'heartbeat', ballot, log: this.log });
    for (const [slot, { command, sentAt }] of proposals)
      if (this.host.clock.now() - sentAt >= HEARTBEAT_MS)
        this.broadcast({ type: 'accept', ballot, slot, command });
    this.startTimer('heartbeat', HEARTBEAT_MS, () => this.beat(term));
  }

  private awaitLeader(): void {
    this.startTimer('election', ELECTION_MS, () => this.campaign());
  }

  private startTimer(name: string, delayMs: number, run: () => void): void {
    this.cancelTimer();
    this.cancelTimer = this.host.clock.setTimer(name, delayMs, run);
  }

  private broadcast(message: Message): void {
    for (const to of this.host.servers) this.host.send(to, message);
  }

  private isMajority({ size }: { readonly size: number }): boolean {
    return 2 * size > this.host.servers.length;
  }
}
