/**
 * A *swarm walk* through Raft or Multi-Paxos servers has no script, and does not know what any message means. Each walk
 * draws its own rates of faults (Groce and others: Swarm testing. ISSTA 2012). Faults come at random steps, and at
 * the moments that every server shows: a broadcast, a request that it has sent before, and a new decision.
 */
import type { Envelope, RandomStream, SteeredRun, StepEvent } from '../../../model-check/internal.ts';
import type { AnyServerEvent } from './live-server.ts';
import { drawRates } from './rates.ts';
import { kindOf, type Letter, SwarmNetwork } from './swarm-network.ts';
import { SWARM_RATES, type SwarmRates } from './swarm-rates.ts';
import { SwarmTimer } from './swarm-timers.ts';

/** The little that a swarm walk knows about a kind of server. */
export interface SwarmGuide<S> {
  readonly hasOrderedLinks: boolean;
  /** Whether this walk gives the servers reads. */
  readonly hasReads: boolean;
  /** The timers that are known to stand for pending work. The walk guesses the others. */
  readonly workTimers?: readonly string[];
  /** Returns null if the server does not say whether it leads. */
  leads(state: S): boolean | null;
  countDecisions(state: S): number;
}

interface Member<M, E> {
  readonly name: string;
  readonly index: number;
  /** The events that the server can start, apart from a crash, each with its timer if it is no request of a client. */
  options: { readonly event: StepEvent<M, E>; readonly timer: SwarmTimer | undefined }[];
  leads: boolean | null;
  /** Whether the server has been elected, and has had no command since. */
  isHungry: boolean;
  restartsAgain: boolean;
  /** The kind of the latest message from each server. */
  readonly lastHeard: string[];
}

/** A delivery, or else one of the server's own events. */
interface Choice<M, E> {
  readonly member: Member<M, E>;
  readonly letter?: Letter<M, E>;
  /** Whether the replies to the letter arrive at once. */
  readonly isEcho?: boolean;
  readonly event?: StepEvent<M, E> | 'crash' | 'read';
}

const CHANCES = {
  /** A random fault hits the server that has just taken a step. */
  crashesLatest: 0.7,
  latestHearsOld: 0.5,
  echoes: 0.5,
  restartsNow: 0.5,
  /** A timeout that has sent nothing fires again, because it may be one tick of a clock. */
  ticksAgain: 0.9,
};
/** Ends a walk in which the chosen steps keep being impossible. */
const MAX_CHOICES_PER_STEP = 3;
/**
 * A walk ends at a new decision if one comes within this many steps of its planned end. Only one server then knows the
 * decision, so that a mistake lets the others decide otherwise.
 */
const MAX_STEPS_TO_DECISION = 40;
/** The messages of a start leave as quickly as other messages arrive. */
const START_WEIGHT = 1;
const REQUEST_TYPES = ['command', 'read', 'start'];

/** Continues a run with a swarm walk, up to `maxSteps` steps in all. */
export async function takeSwarmWalk<S, M extends Envelope, E extends AnyServerEvent>(
  run: SteeredRun<S, M, E>,
  random: RandomStream,
  maxSteps: number,
  guide: SwarmGuide<S>,
): Promise<void> {
  const swarm = new Swarm(run, random, guide);
  const plannedEnd = run.length + swarm.rates.steps;
  const end = Math.min(maxSteps, plannedEnd + MAX_STEPS_TO_DECISION);
  for (
    let left = MAX_CHOICES_PER_STEP * (end - run.length);
    left > 0 && run.length < end && !run.isOver;
    left--
  ) {
    const { decisionCount } = swarm;
    const choice = swarm.choose();
    const { member, letter } = choice;
    const firstSend = run.sends.length;
    const event = letter ? undefined : swarm.findEvent(choice);
    const isTaken = letter ? await run.deliver(letter.send) : event && (await run.take(member.name, event));
    if (isTaken) swarm.absorb(choice, event, firstSend);
    if (swarm.decisionCount > decisionCount && run.length > plannedEnd - MAX_STEPS_TO_DECISION) return;
  }
}

class Swarm<S, M extends Envelope, E extends AnyServerEvent> {
  readonly rates: SwarmRates;
  /** The most decisions that any server has had. */
  decisionCount: number;
  private readonly run: SteeredRun<S, M, E>;
  private readonly random: RandomStream;
  private readonly guide: SwarmGuide<S>;
  private readonly members: readonly Member<M, E>[];
  private readonly memberByName: ReadonlyMap<string, Member<M, E>>;
  private readonly network: SwarmNetwork<M, E>;
  private readonly timers = new Map<string, SwarmTimer>();
  /** The steps that come next. The last is taken first. */
  private readonly agenda: Choice<M, E>[] = [];
  private latest: Member<M, E>;
  /** The server that had the latest timeout or command. */
  private initiator: Member<M, E> | undefined;

  constructor(run: SteeredRun<S, M, E>, random: RandomStream, guide: SwarmGuide<S>) {
    this.run = run;
    this.random = random;
    this.guide = guide;
    this.rates = drawRates(random, SWARM_RATES);
    this.members = run.actors.map(({ name }, index) => ({
      name,
      index,
      options: [],
      leads: null,
      isHungry: false,
      restartsAgain: false,
      lastHeard: [],
    }));
    this.memberByName = new Map(this.members.map((member) => [member.name, member]));
    this.network = new SwarmNetwork(this.members.length, random, this.rates, guide.hasOrderedLinks);
    this.latest = this.members[0]!;
    this.decisionCount = Math.max(...this.members.map(({ name }) => guide.countDecisions(run.stateOf(name))));
    for (const member of this.members) this.refresh(member, /* mayListWork */ false);
    this.network.rewire();
  }

  choose(): Choice<M, E> {
    const { random, rates, agenda } = this;
    if (agenda.length === 0) {
      if (random.nextChance(rates.rewires)) this.upset();
      if (random.nextChance(rates.crashes)) this.plan(this.drawVictim(CHANCES.crashesLatest), 'crash');
      if (random.nextChance(rates.hearsOld)) {
        const { index } = this.drawVictim(CHANCES.latestHearsOld);
        this.planOld(({ to }) => to === index, random.nextChance(CHANCES.echoes));
      }
    }
    return agenda.pop() ?? this.chooseByWeight();
  }

  findEvent({ member, event }: Choice<M, E>): StepEvent<M, E> | undefined {
    if (event === 'crash') {
      const crashes = this.run.listOwnEvents(member.name).filter(({ type }) => type === 'crash');
      return crashes.length > 1 ? this.random.pick(crashes) : crashes[0];
    }
    return event === 'read' ? member.options.find((each) => each.event.type === 'read')?.event : event;
  }

  /** Takes in the result of a step, and draws the faults that follow it. */
  absorb(choice: Choice<M, E>, event: StepEvent<M, E> | undefined, firstSend: number): void {
    const { run, random, rates, guide } = this;
    const { member, letter } = choice;
    const state = run.stateOf(member.name);
    const timer = event && member.options.find((each) => each.event === event)?.timer;
    const isCrash = event?.type === 'crash';
    const isElected = guide.leads(state) === true && !member.leads;
    this.refresh(member, /* mayListWork */ !isElected);
    const again = timer && member.options.find((each) => each.timer === timer);
    timer?.noteFiring(again !== undefined);

    const isTimeout = timer !== undefined && !timer.isWork;
    if (isTimeout || event?.type === 'command') this.initiator = member;
    if (event?.type === 'command') member.isHungry = false;
    else if (member.leads === null ? timer : isElected) member.isHungry = true;
    if (letter) member.lastHeard[letter.from] = letter.kind;
    this.latest = member;

    const isTick = isTimeout && again && event?.type === 'timer' && run.sends.length === firstSend;
    if (isTick && random.nextChance(CHANCES.ticksAgain)) this.plan(member, again.event);
    this.dispatch(choice, firstSend, /* isOwnInitiative */ event !== undefined && !isCrash);
    if (guide.countDecisions(state) > this.decisionCount) {
      this.decisionCount = guide.countDecisions(state);
      for (const other of guide.hasReads ? this.members : [])
        if (other !== member && other.leads !== false && random.nextChance(rates.readsAtRival))
          this.plan(other, 'read');
      if (random.nextChance(rates.rewiresAtDecision)) this.upsetAfterDecision();
    }
    if (guide.hasReads && random.nextChance(isElected ? rates.readsAtNewLeader : rates.readsAfterStep))
      this.plan(member, 'read');
    if (member.restartsAgain && random.nextChance(CHANCES.restartsNow)) {
      member.restartsAgain = false;
      this.plan(member, 'crash');
    }
    if (isCrash) member.restartsAgain = random.nextChance(rates.restartsAgain);
  }

  /** @param mayListWork false if the server has just started or been elected, and so starts its timeouts */
  private refresh(member: Member<M, E>, mayListWork: boolean): void {
    member.leads = this.guide.leads(this.run.stateOf(member.name));
    member.options = [];
    for (const event of this.run.listOwnEvents(member.name)) {
      if (event.type === 'crash' || (event.type === 'read' && !this.guide.hasReads)) continue;
      const timer = REQUEST_TYPES.includes(event.type) ? undefined : this.findTimer(event, mayListWork);
      member.options.push({ event, timer });
    }
  }

  /** Raft's compactions and failing calls count as timeouts. */
  private findTimer(event: AnyServerEvent & { readonly name?: string }, mayBeWork: boolean): SwarmTimer {
    const name = event.name ?? event.type;
    return this.timers.getOrInsertComputed(name, () => {
      if (event.type !== 'timer') return new SwarmTimer(this.random, /* isWork */ false);
      if (this.guide.workTimers?.includes(name)) return new SwarmTimer(this.random, /* isWork */ true);
      if (this.run.length === 0) return new SwarmTimer(this.random, /* isWork */ false);
      return new SwarmTimer(this.random, mayBeWork ? 'likely' : 'unlikely');
    });
  }

  private chooseByWeight(): Choice<M, E> {
    const { members, network } = this;
    let total = network.hasReady ? 1 : 0;
    for (const member of members) for (const option of member.options) total += this.weigh(member, option);
    let rest = this.random.nextFraction() * total;
    for (const member of members)
      for (const option of member.options) {
        rest -= this.weigh(member, option);
        if (rest < 0) return { member, event: option.event };
      }
    if (!network.hasReady) return { member: this.latest, event: 'crash' };
    const letter = network.takeReady();
    return { member: members[letter.to]!, letter };
  }

  private weigh(member: Member<M, E>, { event, timer }: Member<M, E>['options'][number]): number {
    const { rates } = this;
    const speed = this.network.isCutOff[member.index] ? rates.outsiderSpeed : 1;
    if (timer) {
      const weight = timer.isWork ? timer.workWeight : rates.timeoutWeight * timer.timeoutFactor * speed;
      return member === this.initiator ? weight * rates.insists : weight;
    }
    if (event.type === 'start') return START_WEIGHT;
    // A server that does not lead usually ignores a read.
    if (event.type === 'read')
      return rates.timeoutWeight * rates.readFactor * (member.leads === false ? 0.2 : 1);
    return rates.timeoutWeight * rates.commandFactor * (member.isHungry ? rates.feedsNewLeader : speed);
  }

  /** Posts the messages of a step. A broadcast may change the partition, and a request may get old replies. */
  private dispatch(
    { member, letter, isEcho }: Choice<M, E>,
    firstSend: number,
    isOwnInitiative: boolean,
  ): void {
    const { run, random, rates, network } = this;
    const letters = run.sends.slice(firstSend).map((send): Letter<M, E> => {
      const to = this.memberByName.get(send.to)!.index;
      return { send, from: member.index, to, kind: kindOf(send.message), answers: member.lastHeard[to] };
    });
    const broadcast = letters.findLast((one) =>
      letters.some(({ kind, to }) => kind === one.kind && to !== one.to),
    );
    if (broadcast && random.nextChance(rates.rewiresAtBroadcast)) network.rewire(broadcast);
    for (const each of letters)
      if (isEcho && each.to === letter?.from)
        this.agenda.push({ member: this.members[each.to]!, letter: each });
      else network.post(each);

    const request = broadcast ?? (isOwnInitiative ? letters[0] : undefined);
    if (!request) return;
    if (random.nextChance(rates.hearsOldReplies))
      this.planOld(({ to, answers }) => to === member.index && answers === request.kind);
    if (random.nextChance(rates.hearsOldReplies))
      this.planOld(({ from, kind }) => from === member.index && kind === request.kind, /* isEcho */ true);
  }

  private upset(): void {
    const { random, rates, network } = this;
    if (random.nextChance(rates.freezes)) network.freeze();
    network.rewire();
    for (const member of this.members)
      if (random.nextChance(rates.crashesAtRewiring)) this.plan(member, 'crash');
  }

  private upsetAfterDecision(): void {
    this.upset();
    for (const { index } of this.members)
      if (this.random.nextChance(this.rates.hearsOldAtDecision)) this.planOld(({ to }) => to === index);
  }

  private drawVictim(latestChance: number): Member<M, E> {
    return this.random.nextChance(latestChance) ? this.latest : this.random.pick(this.members)!;
  }

  private plan(member: Member<M, E>, event: NonNullable<Choice<M, E>['event']>): void {
    this.agenda.push({ member, event });
  }

  private planOld(isWanted: (letter: Letter<M, E>) => boolean, isEcho = false): void {
    for (const letter of this.network.takeOld(isWanted))
      this.agenda.push({ member: this.members[letter.to]!, letter, isEcho });
  }
}
