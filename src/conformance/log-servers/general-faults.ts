/**
 * Walks that stage no race. In each turn, one server tries to lead and to decide commands, while directed links pause
 * and resume. A turn may end at any message, so that elections and proposals overlap.
 */
import { LogGroup, listServers, majorityOf } from './group.ts';
import { drawChoices, type Nemesis, type Sends } from './nemesis.ts';

/** The possible probabilities of each choice. A walk draws one from each list. */
const RATES = {
  /** The turn goes to the server that had the turn before the last one. */
  returns: [0.3, 0.8],
  goesOnAfterElection: [0.5, 1],
  goesOnAfterCommand: [0.3, 0.6],
  /** The leader fires a timer instead of getting a command. */
  leaderWaits: [0.1, 0.3],
  /** A new decision ends the turn at once, and an upheaval follows. */
  endsAtDecision: [0, 0.2, 0.6],
  rewiresInTurn: [0.2, 0.7],
  /** Links pause one by one, and not by a partition. */
  pausesSingleLinks: [0, 0, 0, 0.7],
  pausesLink: [0.25, 0.4],
  connectsEveryone: [0, 0, 0.3],
  leaderLacksMajority: [0, 0.3, 0.6],
  candidateLacksMajority: [0, 0, 0, 0.3],
  /** A partition leaves out other leaders, which would end the rivalry. */
  avoidsRivals: [0, 0.9, 0.9],
  /** The links to a new candidate pause. */
  delaysVotes: [0, 0.5],
  /** A link that opens again delivers the messages that have waited on it. */
  catchesUp: [0, 0, 0.5, 0.9],
  /** The link of the next message pauses. */
  interrupts: [0, 0, 0.1, 0.25],
  reorders: [0, 0, 0, 0.3],
  /** The server that has the turn receives old messages while it waits for responses. */
  hearsOldInTurn: [0, 0, 0.5],
  hearsOldAfterStep: [0, 0, 0, 0.2],
  restartsAfterStep: [0, 0, 0.03, 0.1],
};
const OTHERS_TICK_CHANCE = 0.25;
const TURN_COUNTS = [3, 4, 6];
const MAX_MOVES_PER_TURN = 6;
/** Ends an exchange that would go on forever. */
const MAX_DELIVERIES_PER_SERVER = 12;

const nameLink = (from: string, to: string): string => `${from} ${to}`;
const linkOf = ({ message, to }: Sends[number]): string => nameLink(message.from, to);

export class GeneralFaults {
  private readonly nemesis: Nemesis;
  private readonly happens: (name: keyof typeof RATES) => boolean;
  private readonly servers: readonly string[];
  private readonly paused = new Set<string>();
  /** The messages that wait on links. */
  private waiting: Sends = [];

  constructor(nemesis: Nemesis) {
    this.nemesis = nemesis;
    this.happens = drawChoices(nemesis.random, RATES);
    this.servers = nemesis.random.shuffle(listServers(nemesis.run));
  }

  async take(): Promise<void> {
    const { nemesis } = this;
    const turns: string[] = [];
    for (let left = nemesis.random.pick(TURN_COUNTS) as number; left > 0 && !nemesis.isOver; left--) {
      const server = (this.happens('returns') && turns.at(-2)) || nemesis.rank(this.servers)[0]!;
      const maxDecided = left === 1 || this.happens('endsAtDecision') ? nemesis.decidedCount : Infinity;
      turns.push(server);
      await this.takeTurn(server, () => nemesis.isOver || nemesis.decidedCount > maxDecided);
      if (left > 1 && nemesis.decidedCount > maxDecided) await nemesis.upsetUninformed();
    }
  }

  private async takeTurn(first: string, isEnded: () => boolean): Promise<void> {
    const { nemesis, happens } = this;
    const { run, random } = nemesis;
    let server = first;
    let side = this.rewire(server);
    await nemesis.fire(server, 'start');
    await this.exchange(isEnded);
    for (let moves = 0; moves < MAX_MOVES_PER_TURN && !isEnded(); moves++) {
      const isCandidate = !(run.stateOf(server).leads ?? random.nextChance(moves === 0 ? 0.3 : 0.9));
      if (isCandidate) await nemesis.timeOut(server);
      else if (happens('leaderWaits')) await nemesis.fire(server, 'timer');
      else await nemesis.submit(server);
      await this.disturb(server);
      if (happens('hearsOldInTurn')) await nemesis.deliverOld(server);
      if (isCandidate && happens('delaysVotes'))
        for (const from of this.servers) if (from !== server) this.paused.add(nameLink(from, server));
      const start = run.length;
      await this.exchange(isEnded);
      if (run.stateOf(server).leads === false) {
        // A candidate that is refused tries again, and one that gets no response goes on waiting.
        const hasResponse = run.moves
          .slice(start)
          .some(({ send }) => send?.to === server && send.message.from !== server);
        if (hasResponse && moves === 0) continue;
        // Voters that count ticks may refuse or ignore every candidate until their own time has passed.
        const countsTicks = !run.stateOf(server).timers.includes('election');
        if (countsTicks && !isEnded() && (hasResponse || random.nextChance(OTHERS_TICK_CHANCE)))
          server = await new LogGroup(run, side).elect(server);
        if (run.stateOf(server).leads) continue;
        if (!hasResponse) return;
      } else if (isEnded() || !happens(isCandidate ? 'goesOnAfterElection' : 'goesOnAfterCommand')) return;
      else if (happens('rewiresInTurn')) side = this.rewire(server);
    }
  }

  /** Pauses links, and returns the server's side of a partition. A waiting candidate gets its responses at last. */
  private rewire(center: string): string[] {
    const { nemesis, happens, servers, paused } = this;
    const { run } = nemesis;
    const isCandidate = run.stateOf(center).leads === false;
    const isShort = happens(isCandidate ? 'candidateLacksMajority' : 'leaderLacksMajority');
    const size = happens('connectsEveryone') ? servers.length : majorityOf(run) - Number(isShort);
    const ranked = nemesis.rank(servers);
    if (happens('avoidsRivals'))
      ranked.sort((a, b) => Number(run.stateOf(a).leads) - Number(run.stateOf(b).leads));
    const side = [...new Set([center, ...ranked])].slice(0, size);
    const isPartition = !happens('pausesSingleLinks');
    paused.clear();
    for (const from of servers)
      for (const to of servers)
        if (isPartition ? !side.includes(from) || !side.includes(to) : from !== to && happens('pausesLink'))
          paused.add(nameLink(from, to));
    const links = Map.groupBy([...this.waiting, ...run.undelivered], linkOf);
    run.undelivered.clear();
    this.waiting = [...links].flatMap(([link, sends]) => {
      if (paused.has(link) || !((isCandidate && sends[0]?.to === center) || happens('catchesUp')))
        return sends;
      for (const send of sends) run.undelivered.add(send);
      return [];
    });
    return side;
  }

  private async exchange(isEnded: () => boolean): Promise<void> {
    const { nemesis, happens, paused } = this;
    for (let left = MAX_DELIVERIES_PER_SERVER * this.servers.length; left > 0 && !isEnded(); left--) {
      const ready = [...nemesis.run.undelivered].filter((send) => !paused.has(linkOf(send)));
      const send = happens('reorders') ? nemesis.random.pick(ready) : ready[0];
      if (!send) return;
      if (send.to !== send.message.from && happens('interrupts')) paused.add(linkOf(send));
      else {
        await nemesis.deliver(send);
        await this.disturb(send.to);
      }
    }
  }

  private async disturb(server: string): Promise<void> {
    if (this.happens('hearsOldAfterStep')) await this.nemesis.deliverOld(server, 1);
    if (this.happens('restartsAfterStep')) await this.nemesis.fire(server, 'crash');
  }
}
