/** Chooses the leaders of a race, and the followers of each phase. */
import { countDecisions, listServers, majorityOf, type Send } from './group.ts';
import type { Nemesis } from './nemesis.ts';
import type { Turn } from './races.ts';

export class Casting {
  /** Leaders are taken from the front of this list, and their followers from the back. */
  readonly order: readonly string[];
  readonly leaders = new Map<Turn['leader'], string>();
  private readonly nemesis: Nemesis;
  /** The latest step that each server has taken in a phase 2. */
  private readonly lastVotes = new Map<string, number>();

  constructor(nemesis: Nemesis) {
    const { run, random } = nemesis;
    this.nemesis = nemesis;
    // Ballots usually rise with the server's name, which lets a later leader win even if it never tries again.
    this.order = random.nextChance(0.5) ? listServers(run) : random.shuffle(listServers(run));
  }

  /** The servers that have not led yet. */
  get unused(): string[] {
    const leaders = [...this.leaders.values()];
    return this.order.filter((server) => !leaders.includes(server));
  }

  drawCandidate(letter: Turn['leader']): string {
    return this.leaders.getOrInsertComputed(
      letter,
      () => this.rank(this.unused, /* avoidsVoters */ true)[0]!,
    );
  }

  /**
   * Returns servers that form a bare majority with the leader.
   *
   * @param requests the messages that the followers are to get, if they have been sent
   */
  drawFollowers(leader: string, requests: readonly Send[] = [], avoidsVoters = true): string[] {
    const { run, guesses } = this.nemesis;
    const others = this.order.filter((server) => server !== leader).reverse();
    const isUnasked = (peer: string) => guesses.asksOnlySome && !requests.some(({ to }) => to === peer);
    const costOf = (peer: string) => 2 * Number(isUnasked(peer)) + Number(this.wouldTell(peer, leader));
    return this.rank(others, avoidsVoters)
      .sort((a, b) => costOf(a) - costOf(b))
      .slice(0, majorityOf(run) - 1);
  }

  /** Returns whether a peer may answer a leader with a decision. */
  wouldTell(peer: string, leader: string): boolean {
    const { run, guesses } = this.nemesis;
    return guesses.informedServersTell && countDecisions(run, peer) > countDecisions(run, leader);
  }

  /** Records the servers that have taken part in the phase 2 that began with the given move. */
  noteVoters(firstMove: number): void {
    for (const [index, { actor }] of this.nemesis.run.moves.entries())
      if (index >= firstMove) this.lastVotes.set(actor, index);
  }

  private rank(servers: readonly string[], avoidsVoters: boolean): string[] {
    const { nemesis } = this;
    const ranked = nemesis.rank(servers);
    if (!avoidsVoters || !nemesis.guesses.informedServersTell) return ranked;
    const lastVoteOf = (server: string) => this.lastVotes.get(server) ?? -1;
    return ranked.sort((a, b) => lastVoteOf(a) - lastVoteOf(b));
  }
}
