/**
 * The moves and faults from which every style of walk is built. They assume nothing about a server's messages, and
 * need no timer of a particular name, so that batches and ticks meet the same situations as named timers.
 */
import type { RandomStream } from '../../../model-check/internal.ts';
import { drawRates } from '../servers/rates.ts';
import { countDecisions, listServers, type Send, type ServerRun, sortByLastReceipt } from './group.ts';
import { drawGuesses, type Guesses } from './guesses.ts';
import type { ServerEvent } from './protocol.ts';
import { shapeOf, type Traits } from './traits.ts';

export type Sends = ServerRun['sends'];

/**
 * The possible probabilities of each choice. A walk draws one from each list, because a fault that one bug needs hides
 * another bug.
 */
const RATES = {
  /** A message arrives twice in a row. */
  duplicates: [0, 0, 0, 0, 0.5],
  /** The next leader or follower is the server that has been left out longest. */
  prefersLeftOut: [1, 0.9, 0.5],
  /** After a batch has left, another command stays behind in the next one. */
  leavesBatch: [0, 0, 0.7],
  /** A follower fires one of its timers after a message. */
  firesTimer: [0, 0, 0.3],
  /** A timer that a message has started, such as one for a write or a snapshot, fires at once. */
  firesNewTimer: [0, 0, 0.3, 0.9],
  /** A command that waits in a batch is followed by another command, and not yet by the timer. */
  fillsBatch: [0, 0, 0.5],
  /** In an upheaval, a server receives old messages. */
  hearsOldMessages: [0, 0, 0.8],
  /** In an upheaval, a server restarts. */
  restarts: [0, 0, 0.5, 1],
};
/** The possible probabilities that a read accompanies a command, if the servers have reads. */
const READ_CHANCES = [0, 0.5, 1];
/** A timeout may last this many ticks. */
const MAX_SILENT_TICKS = 20;
const MAX_OLD_MESSAGES = 6;
export const ROUND_TRIP_HOPS = 2;
/** Ends an exchange that would go on forever. */
export const MAX_HOPS = 8;

/** Draws the probabilities of a walk, and returns a function that makes a choice. */
export function drawChoices<Name extends string>(
  random: RandomStream,
  table: Readonly<Record<Name, readonly number[]>>,
): (name: Name) => boolean {
  const rates = drawRates(random, table);
  return (name) => random.nextChance(rates[name]);
}

export class Nemesis {
  readonly run: ServerRun;
  readonly random: RandomStream;
  readonly maxSteps: number;
  readonly traits: Traits;
  /** The server that has the turn in a race. */
  proposer: string | undefined;
  private readonly happens: (name: keyof typeof RATES) => boolean;
  private readonly readChance: number;
  private drawnGuesses: Guesses | undefined;

  constructor(run: ServerRun, random: RandomStream, maxSteps: number, traits: Traits) {
    this.run = run;
    this.random = random;
    this.maxSteps = maxSteps;
    this.traits = traits;
    this.happens = drawChoices(random, RATES);
    this.readChance = traits.hasReads ? random.pick(READ_CHANCES)! : 0;
  }

  /** A walk that needs no guess draws none, so that a new guess does not change that walk. */
  get guesses(): Guesses {
    this.drawnGuesses ??= drawGuesses(this.random);
    return this.drawnGuesses;
  }

  get isOver(): boolean {
    return this.run.isOver || this.run.length >= this.maxSteps;
  }

  /** The length of the longest log of decisions. */
  get decidedCount(): number {
    return Math.max(...listServers(this.run).map((server) => countDecisions(this.run, server)));
  }

  /** Orders servers for the choice of a leader or of its followers. */
  rank(servers: readonly string[]): string[] {
    return this.happens('prefersLeftOut')
      ? sortByLastReceipt(this.run, servers)
      : this.random.shuffle(servers);
  }

  /** Takes one of a server's events of some type, if there is one, and returns the messages that it sends. */
  async fire(server: string, type: ServerEvent['type'] | 'crash'): Promise<Sends> {
    const { run } = this;
    const sendCount = run.sends.length;
    const event = this.random.pick(run.listOwnEvents(server).filter((each) => each.type === type));
    if (event && !this.isOver && (await run.take(server, event)) && type !== 'crash')
      await this.endWait(server, sendCount);
    return run.sends.slice(sendCount);
  }

  /** Lets time pass for one server alone, until it sends something. A follower then usually is a candidate. */
  async timeOut(server: string): Promise<Sends> {
    if (this.run.stateOf(server).timers.includes('election')) return await this.fire(server, 'election');
    return this.tickUntilSent(server);
  }

  /** Gives a server a command, and perhaps a read before that, and returns the messages of both. */
  async submit(server: string): Promise<Sends> {
    const hasRead = this.readChance > 0 && this.random.nextChance(this.readChance);
    return [...(hasRead ? await this.fire(server, 'read') : []), ...(await this.giveCommand(server))];
  }

  /** If the command waits in a batch, timers fire until it leaves. */
  private async giveCommand(server: string): Promise<Sends> {
    const { run } = this;
    const { timers, commandCount } = run.stateOf(server);
    const sendCount = run.sends.length;
    const isWaiting = () => run.sends.length === sendCount;
    await this.fire(server, 'command');
    if (!isWaiting() || run.stateOf(server).commandCount === commandCount) return run.sends.slice(sendCount);
    if (this.happens('fillsBatch')) await this.fire(server, 'command');
    if (isWaiting()) await this.fireNewTimers(server, timers);
    if (isWaiting()) await this.tickUntilSent(server);
    if (this.happens('leavesBatch')) await this.fire(server, 'command');
    return run.sends.slice(sendCount);
  }

  async deliver(send: Sends[number]): Promise<void> {
    if (this.isOver) return;
    const { timers, leads } = this.run.stateOf(send.to);
    const sendCount = this.run.sends.length;
    if (await this.run.deliver(send)) await this.endWait(send.to, sendCount);
    if (this.happens('duplicates')) await this.run.deliver(send);
    // A new leader's heartbeat would only repeat its proposals.
    if (this.run.stateOf(send.to).leads === leads && this.happens('firesNewTimer'))
      await this.fireNewTimers(send.to, timers);
    const isSpared =
      this.run.stateOf(send.to).leads ?? (send.to === this.proposer && this.guesses.timerRestartsBallot);
    if (!isSpared && this.happens('firesTimer')) await this.fire(send.to, 'timer');
  }

  /**
   * Delivers messages to some servers, then the responses, and so on. Returns the messages of the next hop.
   *
   * @param recipients the leader comes first
   * @param maxDecided the relay ends as soon as a server has decided more slots
   */
  async relay(
    sends: Sends,
    recipients: readonly string[],
    hops: number,
    maxDecided = Infinity,
  ): Promise<Sends> {
    const { run, random } = this;
    const isDecided = () => maxDecided < Infinity && this.decidedCount > maxDecided;
    if (hops === 0 || sends.length === 0 || isDecided()) return sends;
    const sendCount = run.sends.length;
    const { announcesToAll } = this.guesses;
    const firstShuffled = announcesToAll ? 1 : 0;
    for (const recipient of [
      ...recipients.slice(0, firstShuffled),
      ...random.shuffle(recipients.slice(firstShuffled)),
    ])
      for (const send of sends)
        if (send.to === recipient && !(announcesToAll && isDecided())) await this.deliver(send);
    return this.relay(run.sends.slice(sendCount), recipients, hops - 1, maxDecided);
  }

  /** Returns the move whose messages a move sends: the move itself, or for a prompt timer, the server's move before. */
  findCause(move: Send['sentBy']): Send['sentBy'] | undefined {
    const { moves } = this.run;
    const isPrompt = ({ event }: Send['sentBy']) =>
      event.type === 'timer' && this.traits.promptTimers.includes(event.name);
    if (!isPrompt(move)) return move;
    return moves
      .slice(0, moves.indexOf(move))
      .findLast((each) => each.actor === move.actor && !isPrompt(each));
  }

  /** Gives a server late messages and duplicates. They are drawn by shape, or heartbeats would crowd out the rest. */
  async deliverOld(server: string, count = MAX_OLD_MESSAGES): Promise<void> {
    const { run, random } = this;
    const received = run.sends.filter(({ to }) => to === server);
    const shapes = [...Map.groupBy(received, shapeOf).values()].map((same) => random.shuffle(same));
    for (let left = Math.min(count, received.length); left > 0; left--)
      await this.deliver(random.pick(shapes.filter(({ length }) => length > 0))?.pop() as Sends[number]);
  }

  /**
   * Starts an *upheaval*: the servers that do not know the latest decision receive old messages, or restart. Whatever
   * they then forget lets them decide otherwise.
   */
  async upsetUninformed(): Promise<void> {
    const { run, decidedCount } = this;
    const uninformed = listServers(run).filter((server) => countDecisions(run, server) < decidedCount);
    for (const server of sortByLastReceipt(run, uninformed)) {
      if (this.happens('hearsOldMessages')) await this.deliverOld(server);
      if (this.happens('restarts')) await this.fire(server, 'crash');
    }
  }

  /** Fires a server's prompt timers, unless something has been sent since there were `sendCount` sends. */
  private async endWait(server: string, sendCount: number): Promise<void> {
    const { promptTimers } = this.traits;
    if (promptTimers.length === 0 || !this.guesses.silenceIsWaiting) return;
    for (const name of promptTimers)
      if (this.run.sends.length === sendCount && !this.isOver)
        await this.run.take(server, { type: 'timer', name });
  }

  private async fireNewTimers(server: string, earlier: readonly string[]): Promise<void> {
    for (const name of this.run.stateOf(server).timers)
      if (!earlier.includes(name) && !this.isOver) await this.run.take(server, { type: 'timer', name });
  }

  private async tickUntilSent(server: string): Promise<Sends> {
    let sends: Sends = [];
    for (let ticks = 0; ticks < MAX_SILENT_TICKS && sends.length === 0; ticks++)
      sends = await this.fire(server, 'timer');
    return sends;
  }
}
