/**
 * A walk in *rounds* is short, and does not know what any message means. In a round, one server takes an event of its
 * own, the messages travel for a few hops, and the server may hear *echoes*: old messages, and the replies to its old
 * requests. The same server often takes the next round too, because it can mistake only the replies to its own requests.
 */
import type { Envelope, RandomStream, Send, SteeredRun, StepEvent } from '../../../model-check/internal.ts';
import type { AnyServerEvent } from './live-server.ts';
import { type Drawn, drawRates } from './rates.ts';
import type { SwarmGuide } from './swarm.ts';

/** A walk draws one value from each list. Fractions are probabilities. */
const RATES = {
  rounds: [8, 14],
  /** The server of the previous round takes the next one. */
  insists: [0.5, 0.75, 0.9],
  /** The round after a server has begun to lead is a command of that server. */
  feedsNewLeader: [0, 0.9],
  /** The server takes an event of the same type again, and the messages of the first are held back. */
  repeats: [0, 0.4],
  /** The messages of a round travel until they cause no more. */
  completes: [0.3, 0.6],
  echoes: [0.2, 0.5, 0.9],
  echoesComeFirst: [0, 0.5],
  duplicates: [0, 0, 0, 0.5],
  /** Some server restarts before a round. */
  restarts: [0, 0, 0.15, 0.4],
  /** The walk ends at a new decision, which only one server then knows. */
  endsAtDecision: [0.1, 0.8],
  /** No server gets the messages that it sends to itself. */
  pausesOwnLinks: [false, true],
} as const;
const CHANCES = {
  reachesAll: 0.3,
  lastHopReachesOther: 0.3,
  lastHopReachesSelf: 0.5,
  /** A server that knows that it does not lead usually ignores a read, or forwards it. */
  followerReads: 0.3,
  /** The request of a read may wait for a timer, such as that of the next heartbeat. */
  readWaitsForTimer: 0.3,
};

/** The weights of a server's own events, by their type. Any other type has the weight 1. */
type Weights = Readonly<Record<string, number>>;
const LEADER_WEIGHTS: Weights = { command: 5, read: 5, election: 3 };
const FOLLOWER_WEIGHTS: Weights = { election: 8, start: 8, read: 2, crash: 0 };
/** These weights are for a server that does not say whether it leads. */
const PEER_WEIGHTS: Weights = { command: 5, read: 5, election: 5, start: 8, timer: 3 };

const SHORT_HOPS = [0, 0, 1, 2, 2, 3, 4];
const MAX_HOPS = 8;
const MAX_ECHOES = 24;
/** A timeout may last this many ticks. */
const MAX_SILENT_TICKS = 20;

export class Rounds<S, M extends Envelope, E extends AnyServerEvent> {
  private readonly run: SteeredRun<S, M, E>;
  private readonly random: RandomStream;
  private readonly guide: SwarmGuide<S>;
  private readonly rates: Drawn<typeof RATES>;
  private readonly servers: readonly string[];
  /** The walk ends once a server has more decisions. */
  private maxDecisions = Infinity;

  constructor(run: SteeredRun<S, M, E>, random: RandomStream, guide: SwarmGuide<S>) {
    this.run = run;
    this.random = random;
    this.guide = guide;
    this.servers = run.actors.map(({ name }) => name);
    this.rates = drawRates(random, RATES);
  }

  async take(maxSteps: number): Promise<void> {
    const { run, random, rates, servers } = this;
    let server = random.pick(servers)!;
    let isFed = false;
    for (let left = rates.rounds; left > 0 && run.length < maxSteps && !this.isOver; left--) {
      if (!isFed && !random.nextChance(rates.insists)) server = random.pick(servers)!;
      this.maxDecisions = random.nextChance(rates.endsAtDecision) ? this.countDecisions() : Infinity;
      if (random.nextChance(rates.restarts)) await this.takeAll(random.pick([server, ...servers])!, 'crash');
      const isElected = await this.takeRound(server, isFed ? 'command' : undefined);
      isFed = isElected && random.nextChance(rates.feedsNewLeader);
    }
  }

  /** Gives reads to the servers that may answer them. No majority hears of such a read, so none should be answered. */
  async probeReads(): Promise<void> {
    const { run, random } = this;
    for (const server of random.shuffle(this.servers)) {
      if (this.leads(server) === false && !random.nextChance(CHANCES.followerReads)) continue;
      const firstSend = run.sends.length;
      await this.takeAll(server, 'read');
      if (random.nextChance(CHANCES.readWaitsForTimer)) await this.takeAll(server, 'timer');
      await this.exchange(server, firstSend, /* hops */ 0);
      await this.echo(server, firstSend);
    }
  }

  private get isOver(): boolean {
    return this.run.isOver || (this.maxDecisions < Infinity && this.countDecisions() > this.maxDecisions);
  }

  private countDecisions(): number {
    return Math.max(...this.servers.map((server) => this.guide.countDecisions(this.run.stateOf(server))));
  }

  private leads(server: string): boolean | null {
    return this.guide.leads(this.run.stateOf(server));
  }

  private listEvents(server: string, type?: string): StepEvent<M, E>[] {
    const isWanted = (event: StepEvent<M, E>) =>
      type === undefined ? event.type !== 'read' || this.guide.hasReads : event.type === type;
    return this.run.listOwnEvents(server).filter(isWanted);
  }

  private async takeAll(server: string, type: string): Promise<void> {
    for (const event of this.listEvents(server, type)) await this.run.take(server, event);
  }

  /** Returns whether the round's messages have made the server a leader. */
  private async takeRound(server: string, givenType: string | undefined): Promise<boolean> {
    const { run, random, rates } = this;
    let firstSend = run.sends.length;
    const type = await this.takeInitiative(server, givenType);
    while (type && !this.isOver && random.nextChance(rates.repeats)) {
      firstSend = run.sends.length;
      await this.takeInitiative(server, type);
    }
    const hasLed = this.leads(server);
    const echoes = random.nextChance(rates.echoes);
    const echoesFirst = echoes && random.nextChance(rates.echoesComeFirst);
    if (echoesFirst) await this.echo(server, firstSend);
    const hops = random.nextChance(rates.completes) ? MAX_HOPS : random.pick(SHORT_HOPS)!;
    await this.exchange(server, firstSend, hops);
    if (echoes && !echoesFirst) await this.echo(server, firstSend);
    return !hasLed && this.leads(server) === true;
  }

  /** Takes one of the server's own events, and returns its type. */
  private async takeInitiative(server: string, type?: string): Promise<string | undefined> {
    const { run, random } = this;
    const leads = this.leads(server);
    const knownWeights = leads ? LEADER_WEIGHTS : FOLLOWER_WEIGHTS;
    const weights = leads === null ? PEER_WEIGHTS : knownWeights;
    const toLots = (each: StepEvent<M, E>) => Array<StepEvent<M, E>>(weights[each.type] ?? 1).fill(each);
    const event = random.pick(this.listEvents(server, type).flatMap(toLots));
    if (!event) return undefined;
    const firstSend = run.sends.length;
    await this.takeWithWork(server, () => run.take(server, event));
    // A command may wait in a batch, and a timer may be one tick of a clock.
    const mayWait = event.type === 'timer' || event.type === 'command';
    for (let ticks = 0; mayWait && ticks < MAX_SILENT_TICKS && run.sends.length === firstSend; ticks++) {
      const timer = random.pick(this.listEvents(server, 'timer'));
      if (timer) await run.take(server, timer);
    }
    return event.type;
  }

  /** Delivers the messages since `firstSend` within a majority. After `hops`, they reach only a minority. */
  private async exchange(server: string, firstSend: number, hops: number): Promise<void> {
    const { run, random, servers, rates } = this;
    const others = random.shuffle(servers.filter((other) => other !== server));
    const peerCount = Math.floor(servers.length / 2) + Number(rates.pausesOwnLinks);
    const peers = random.nextChance(CHANCES.reachesAll) ? others : others.slice(0, peerCount);
    const self = random.nextChance(CHANCES.lastHopReachesSelf) ? [server] : [];
    const few = peers.slice(1).filter(() => random.nextChance(CHANCES.lastHopReachesOther));
    const groups = [...Array<string[]>(hops).fill([server, ...peers]), [...self, ...few], self];
    let start = firstSend;
    for (const group of groups) {
      const sends = run.sends.slice(start).filter((send) => run.undelivered.has(send));
      start = run.sends.length;
      for (const recipient of group)
        for (const send of sends) if (send.to === recipient) await this.deliver(send);
    }
  }

  /** Repeats a stretch of the server's traffic from before `firstSend`. Nothing that the server now sends leaves it. */
  private async echo(server: string, firstSend: number): Promise<void> {
    const { run, random } = this;
    const direction = random.pick(['in', 'out', 'both']);
    const isEchoed = ({ to, message }: Send<M, E>) =>
      (direction !== 'out' && to === server) || (direction !== 'in' && message.from === server);
    const old = run.sends.slice(0, firstSend).filter(isEchoed);
    // The last messages may depose the server, so the stretch ends at a random place.
    const end = old.length - Math.floor(old.length * random.nextFraction() ** 2);
    const length = 1 + random.nextIntBelow(MAX_ECHOES);
    for (const send of old.slice(Math.max(0, end - length), end)) {
      let sends = [send];
      for (let hop = 0; hop < MAX_HOPS && sends.length > 0; hop++) {
        const start = run.sends.length;
        for (const each of sends) await this.deliver(each);
        sends = run.sends.slice(start).filter(({ to }) => to === server);
      }
    }
  }

  private async deliver(send: Send<M, E>): Promise<void> {
    const { run, random, rates } = this;
    if (rates.pausesOwnLinks && send.to === send.message.from) return;
    for (let copies = random.nextChance(rates.duplicates) ? 2 : 1; copies > 0 && !this.isOver; copies--)
      await this.takeWithWork(send.to, () => run.deliver(send));
  }

  /** Takes a step, and fires the timers that its messages may wait for. Unless those are known, they are the new ones. */
  private async takeWithWork(server: string, take: () => boolean | Promise<boolean>): Promise<void> {
    const { run, guide } = this;
    const listTimers = () => this.listEvents(server, 'timer').map((event): string => Object(event).name);
    const hasLed = this.leads(server);
    const earlier = guide.workTimers ?? listTimers();
    const firstSend = run.sends.length;
    if (!(await take())) return;
    // The new timers of a server whose role has changed are its timeouts.
    const listNewTimers = () =>
      hasLed === this.leads(server) ? listTimers().filter((name) => !earlier.includes(name)) : [];
    const work = guide.workTimers ?? listNewTimers();
    // A message may wait for each timer in turn.
    for (let pass = 0; pass < work.length && (pass === 0 || run.sends.length === firstSend); pass++)
      for (const name of work) await run.take(server, { type: 'timer', name } as unknown as StepEvent<M, E>);
  }
}
