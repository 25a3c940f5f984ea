/**
 * Takes the turns of a plot, in which each phase of a ballot may reach other servers. Messages are opaque, so the
 * first round trip of an election counts as phase 1. For a server that works otherwise, the run is still a legal one.
 */
import type { RandomStream } from '../../../model-check/internal.ts';
import { getOrAdd } from '../../collections.ts';
import { Group, listServers, majorityOf, type ServerRun } from './group.ts';
import type { Reach, Turn } from './plots.ts';
import type { ServerEvent } from './protocol.ts';

type Sends = ServerRun['sends'];

/** A candidate may have to learn from a refusal how high its ballot must be. */
const MAX_ELECTION_ATTEMPTS = 3;
const ROUND_TRIP_HOPS = 2;
/** Ends an exchange that would go on forever. */
const MAX_HOPS = 8;
const MAX_ECHOES = 16;

export class PlotPlayer {
  private readonly run: ServerRun;
  private readonly random: RandomStream;
  private readonly maxSteps: number;
  /** Leaders are taken from the front of this list, and their followers from the back. */
  private readonly order: readonly string[];
  /** The probability that a phase reaches the servers that have been left out longest, and therefore know least. */
  private readonly leftOutChance: number;
  /** The probability that phase 2 has the followers of phase 1 instead. */
  private readonly sameFollowersChance: number;
  private readonly leaders = new Map<Turn['leader'], string>();
  /** The first proposals of each leader's latest ballot. */
  private readonly proposals = new Map<string, Sends>();

  constructor(run: ServerRun, random: RandomStream, maxSteps: number) {
    this.run = run;
    this.random = random;
    this.maxSteps = maxSteps;
    // Ballots usually rise with the server's name, which lets a later leader win even if it never tries again.
    this.order = random.nextChance(0.5) ? listServers(run) : random.shuffle(listServers(run));
    this.leftOutChance = random.pick([1, 1, 0.5]) as number;
    this.sameFollowersChance = random.pick([0, 0, 0.5, 1]) as number;
  }

  take({ leader: letter, reaches, twist }: Turn): void {
    const { random, leaders } = this;
    const unused = this.order.filter((server) => ![...leaders.values()].includes(server));
    const leader = getOrAdd(leaders, letter, () => this.rank(unused)[0] as string);
    const voters = this.drawFollowers(leader);
    if (twist === 'restarts') this.fire(leader, 'crash');
    if (twist === 'resumes-after-outage')
      for (const server of this.order) if (server !== leader) this.fire(server, 'crash');
    const delayed =
      twist === 'resumes' || twist === 'resumes-after-outage' ? this.proposals.get(leader) : undefined;
    const proposals =
      delayed ?? this.startBallot(leader, [leader, ...voters], twist === 'hears-echoes-early');
    this.proposals.set(leader, proposals);
    if (twist === 'voters-restart') for (const voter of voters) this.fire(voter, 'crash');

    for (const [index, reach] of reaches.entries()) {
      const followers = random.nextChance(this.sameFollowersChance) ? voters : this.drawFollowers(leader);
      this.relay(
        index === 0 ? proposals : this.fire(leader, 'command'),
        this.listRecipients(reach, leader, followers),
        // After a single round trip, only the leader may know of a decision.
        random.nextChance(0.6) ? ROUND_TRIP_HOPS : MAX_HOPS,
      );
    }
    if (twist === 'hears-echoes') this.echo(leader);
  }

  /** Gives a server the latest messages that were sent to it, and returns its responses. */
  private echo(server: string): Sends {
    return this.relay(this.run.sends.filter(({ to }) => to === server).slice(-MAX_ECHOES), [server], 1);
  }

  private rank(servers: readonly string[]): string[] {
    if (!this.random.nextChance(this.leftOutChance)) return this.random.shuffle(servers);
    const lastStepOf = (server: string) =>
      this.run.moves.findLastIndex(({ actor, send }) => actor === server && send);
    return servers.toSorted((a, b) => lastStepOf(a) - lastStepOf(b));
  }

  /** Returns servers that form a bare majority with the leader. */
  private drawFollowers(leader: string): string[] {
    const others = this.order.filter((server) => server !== leader).reverse();
    return this.rank(others).slice(0, majorityOf(this.run) - 1);
  }

  /** Takes phase 1, gives the candidate a command, and returns the messages of phase 2. */
  private startBallot(candidate: string, group: readonly string[], hearsEchoes: boolean): Sends {
    const { run } = this;
    const leads = () => run.stateOf(candidate).leads;
    const hasElection = () => run.stateOf(candidate).timers.includes('election');
    const ask = (sends: Sends) => [
      ...(hearsEchoes && sends.length > 0 ? this.echo(candidate) : []),
      ...this.relay(sends, group, ROUND_TRIP_HOPS),
    ];
    if (leads() && !hasElection() && this.proposals.has(candidate)) this.depose(candidate);
    const greetings = this.fire(candidate, 'start');
    let sends = ask(greetings);
    if (hasElection()) {
      for (let attempt = 0; attempt < MAX_ELECTION_ATTEMPTS; attempt++) {
        sends = ask(this.fire(candidate, 'election'));
        // An election may have a second round trip, such as a pre-vote.
        if (leads() === false) sends = ask(sends);
        if (leads() !== false) break;
      }
    } else if (leads() === false) {
      run.undelivered.clear();
      new Group(run, group, () => run.length >= this.maxSteps).elect(candidate);
    } else if (leads() === null && greetings.length === 0) return ask(this.fire(candidate, 'command'));
    return [...sends, ...this.fire(candidate, 'command')];
  }

  /** Makes a former leader step down. A heartbeat would do that too, but would also spread its proposals. */
  private depose(leader: string): void {
    const bids = this.run.sends.filter(({ to, sentBy }) => to === leader && sentBy.event.type === 'election');
    this.relay(bids.slice(-1), [leader], 1);
    if (this.run.stateOf(leader).leads) this.fire(leader, 'crash');
  }

  /** Takes a server's event of some type if there is one, and returns the messages that it sends. */
  private fire(server: string, type: ServerEvent['type'] | 'crash'): Sends {
    const { run } = this;
    const sendCount = run.sends.length;
    const event = run.listOwnEvents(server).find((each) => each.type === type);
    if (event && run.length < this.maxSteps) run.take(server, event);
    return run.sends.slice(sendCount);
  }

  /** Delivers messages to some servers, then the responses, and so on. Returns the messages of the next hop. */
  private relay(sends: Sends, recipients: readonly string[], hops: number): Sends {
    const { run } = this;
    if (hops === 0 || sends.length === 0) return sends;
    const sendCount = run.sends.length;
    for (const recipient of this.random.shuffle(recipients))
      for (const send of sends) if (send.to === recipient && run.length < this.maxSteps) run.deliver(send);
    return this.relay(run.sends.slice(sendCount), recipients, hops - 1);
  }

  private listRecipients(reach: Reach, leader: string, followers: readonly string[]): readonly string[] {
    return {
      nobody: [],
      leader: [leader],
      peer: followers.slice(0, 1),
      minority: [leader, ...followers.slice(0, -1)],
      majority: [leader, ...followers],
      everyone: this.order,
    }[reach];
  }
}
