/**
 * Chooses the steps of a walk by *episodes*. In an episode, a group of actors is connected, one of them acts, and
 * the group exchanges the messages that follow. A uniform walk rarely completes an election before it starts the
 * next one, whereas an episode usually does. Bugs that need several rounds of a protocol are then a few choices away.
 */
import type { Envelope } from '../system/system.ts';
import type { RandomStream } from './random.ts';
import { type Send, type SteeredRun, type StepEvent, typeOfEvent } from './steered-run.ts';

/** How a walk chooses its actors and groups. Actors *gain* the types of events that are not enabled at the start. */
interface Style {
  /** The probability that an episode has the same group as the one before, so that a partition lasts. */
  readonly keepsGroup: number;
  /** Otherwise, the probability that the episode takes place among the actors that the last one has left out. */
  readonly switchesSides: number;
  /** The probability that an event of a gained type reaches only a minority, and stays half done. */
  readonly reachesMinority: number;
  /** How much more likely a gained type, such as a leader's request, is than an initial type, such as a timeout. */
  readonly gainedWeight: number;
}

const STYLES: readonly Style[] = [
  // Leaders change all the time, and each leaves work half done.
  { keepsGroup: 0, switchesSides: 0.8, reachesMinority: 0.6, gainedWeight: 1 },
  { keepsGroup: 0, switchesSides: 0.8, reachesMinority: 0.8, gainedWeight: 1 },
  // A leader stays for a while, while different actors fall behind and catch up.
  { keepsGroup: 0.5, switchesSides: 0, reachesMinority: 0.1, gainedWeight: 6 },
  { keepsGroup: 0.3, switchesSides: 0.3, reachesMinority: 0.2, gainedWeight: 3 },
];

/**
 * The disturbances of an episode, each with the probabilities that it may have. Every walk draws its own set, because
 * a fault that one bug needs hides another bug (Groce and others: Swarm testing. ISSTA 2012).
 */
const DISTURBANCES = {
  /** The group also receives the messages that earlier episodes have left undelivered. */
  catchesUp: [0.3],
  /** The episode ends before the next delivery. */
  endsEarly: [0.04, 0.15],
  /** A member of the group acts before the next delivery. */
  interjects: [0.1, 0.3],
  /** The next delivery is that of any earlier message, which is late or a duplicate. */
  isLate: [0.1],
  /** After the episode, one member of the group receives many earlier messages. */
  floods: [0.2, 0.5],
  /** An actor may crash instead of acting. */
  crashes: [0.3, 1],
  /** The group has any size, instead of the size that suits the event. */
  hasAnySize: [0.5, 1],
} as const;
type Disturbance = keyof typeof DISTURBANCES;

/**
 * The possible probabilities that a walk has a given disturbance. Partitions alone reach the bugs that need many
 * changes of leader, and most other faults undo what earlier episodes have built up, so many walks have none.
 */
const UNREST = [0, 0, 0.4, 0.8];
/** The possible weights of a type of event. The proportions of timeouts, requests and so on vary in this way. */
const EVENT_WEIGHTS = [1, 2, 4];
/** The probability that an actor follows an event of a gained type with another, such as a second request. */
const REPEAT_CHANCE = 0.5;
/** Ends an exchange that would go on forever. */
const MAX_DELIVERIES_PER_ACTOR = 12;
const MAX_FLOOD_MESSAGES = 8;
/** The least number of episodes in a walk, and the probability of each doubling of that number. */
const MIN_EPISODES = 8;
const DOUBLING_CHANCE = 0.65;

/**
 * Extends a run by random episodes, until it has at most `maxSteps` steps. Returns false if nothing could happen.
 *
 * @param ignoredType a type of event that no actor takes
 */
export async function takeEpisodes<S, M extends Envelope, E>(
  run: SteeredRun<S, M, E>,
  random: RandomStream,
  maxSteps: number,
  ignoredType?: string,
): Promise<boolean> {
  let episodeCount = MIN_EPISODES;
  while (episodeCount < maxSteps && random.nextChance(DOUBLING_CHANCE)) episodeCount *= 2;
  const episodes = new Episodes(run, random, maxSteps, ignoredType);
  for (let count = 0; count < episodeCount && !episodes.isOver; count++)
    if (!(await episodes.takeOne())) return false;
  return true;
}

/** An event that an actor has started by itself. */
interface Act {
  readonly actor: string;
  readonly type: string;
}

class Episodes<S, M extends Envelope, E> {
  private readonly run: SteeredRun<S, M, E>;
  private readonly random: RandomStream;
  private readonly maxSteps: number;
  private readonly ignoredType: string | undefined;
  private readonly chances: Readonly<Record<Disturbance, number>>;
  private readonly style: Style;
  private readonly weightByType = new Map<string, number>();
  private readonly initialTypes: ReadonlySet<string>;
  private readonly everyone: readonly string[];
  private readonly actorsByRole: readonly (readonly string[])[];
  private group: readonly string[] = [];

  constructor(run: SteeredRun<S, M, E>, random: RandomStream, maxSteps: number, ignoredType?: string) {
    this.ignoredType = ignoredType;
    this.run = run;
    this.random = random;
    this.maxSteps = maxSteps;
    this.everyone = run.actors.map(({ name }) => name);
    this.actorsByRole = [...new Set(run.actors.map(({ role }) => role))].map((role) =>
      run.actors.filter((actor) => actor.role === role).map(({ name }) => name),
    );
    this.initialTypes = new Set(this.everyone.flatMap((actor) => run.listOwnEvents(actor).map(typeOfEvent)));
    const unrest = random.pick(UNREST) as number;
    const drawChance = (values: readonly number[]) => (random.nextChance(unrest) ? random.pick(values) : 0);
    this.chances = Object.fromEntries(
      Object.entries(DISTURBANCES).map(([name, values]) => [name, drawChance(values)]),
    ) as Record<Disturbance, number>;
    this.style = random.pick(STYLES) as Style;
  }

  get isOver(): boolean {
    return this.run.isOver || this.run.length >= this.maxSteps;
  }

  /** Takes one episode, and returns false if no actor can act and no message is undelivered. */
  async takeOne(): Promise<boolean> {
    const { run, random } = this;
    const firstNewSend = run.sends.length;
    const keptAct = random.nextChance(this.style.keepsGroup) ? await this.act(this.group) : undefined;
    const leftOut = random.nextChance(this.style.switchesSides)
      ? this.everyone.filter((actor) => !this.group.includes(actor))
      : [];
    const act = keptAct ?? (await this.act(leftOut)) ?? (await this.act(this.everyone));
    // Once the bounds leave no actor anything to start, the remaining messages drive the walk.
    const center = act?.actor ?? random.pick([...run.undelivered])?.to;
    if (center === undefined) return false;
    const isGained = act !== undefined && !this.initialTypes.has(act.type);
    if (isGained) while (random.nextChance(REPEAT_CHANCE)) await this.act([center], act.type);
    if (!keptAct) this.group = this.drawGroup(center, leftOut, isGained);

    const catchesUp = act === undefined || this.happens('catchesUp');
    await this.exchange(catchesUp ? 0 : firstNewSend);
    if (this.happens('floods')) {
      const target = random.nextChance(0.5) ? center : (random.pick(this.group) as string);
      for (let count = 0; count < MAX_FLOOD_MESSAGES; count++) await this.deliverLate([target]);
    }
    return true;
  }

  private happens(name: Disturbance): boolean {
    return this.random.nextChance(this.chances[name]);
  }

  /** Lets one of some actors act. The type of the event is drawn first, by its weight, unless it is given. */
  private async act(actors: readonly string[], givenType?: string): Promise<Act | undefined> {
    const { run, random } = this;
    const options: (Act & { readonly event: StepEvent<M, E> })[] = [];
    for (const actor of actors)
      for (const event of run.listOwnEvents(actor)) options.push({ actor, event, type: typeOfEvent(event) });
    const mayCrash = this.happens('crashes');
    const types = [...new Set(options.map(({ type }) => type))].filter(
      (type) => type !== this.ignoredType && (mayCrash || type !== 'crash'),
    );
    const type = givenType ?? this.drawType(types.sort());
    const chosen = random.pick(options.filter((option) => option.type === type));
    if (chosen && !this.isOver) await run.take(chosen.actor, chosen.event);
    return chosen;
  }

  private drawType(types: readonly string[]): string | undefined {
    const lots: string[] = [];
    for (const type of types) for (let left = this.weightOf(type); left > 0; left--) lots.push(type);
    return this.random.pick(lots);
  }

  private weightOf(type: string): number {
    const weight = this.weightByType.getOrInsertComputed(type, () => this.random.pick(EVENT_WEIGHTS)!);
    return this.initialTypes.has(type) ? weight : weight * this.style.gainedWeight;
  }

  /** Returns a group with the given actor. It has a bare majority of every role, or one actor less. */
  private drawGroup(member: string, preferred: readonly string[], mayBeMinority: boolean): string[] {
    const { random } = this;
    const isMinority = mayBeMinority && random.nextChance(this.style.reachesMinority);
    return this.actorsByRole.flatMap((peers) => {
      const size = this.happens('hasAnySize')
        ? 1 + random.nextIntBelow(peers.length)
        : Math.max(1, Math.floor(peers.length / 2) + (isMinority ? 0 : 1));
      const ranked = new Set([member, ...random.shuffle(preferred), ...random.shuffle(peers)]);
      return [...ranked].filter((name) => peers.includes(name)).slice(0, size);
    });
  }

  /** Delivers messages within the group. The sends before `firstSend` are held back. */
  private async exchange(firstSend: number): Promise<void> {
    const { run, random, group } = this;
    let ready: Send<M, E>[] = [];
    let nextSend = firstSend;
    for (let count = 0; count < MAX_DELIVERIES_PER_ACTOR * group.length; count++) {
      for (; nextSend < run.sends.length; nextSend++) {
        const send = run.sends[nextSend]!;
        if (group.includes(send.to) && group.includes(send.message.from)) ready.push(send);
      }
      ready = ready.filter((send) => run.undelivered.has(send));
      if (ready.length === 0 || this.isOver || this.happens('endsEarly')) return;
      if (this.happens('interjects')) await this.act(group);
      else if (this.happens('isLate')) await this.deliverLate(group);
      else {
        // Messages from one actor to another stay in order here. Late deliveries reorder them.
        const { to, message } = random.pick(ready) as Send<M, E>;
        await run.deliver(
          ready.find((send) => send.to === to && send.message.from === message.from) as Send<M, E>,
        );
      }
    }
  }

  /** Delivers an earlier message from any sender to one of some actors. */
  private async deliverLate(recipients: readonly string[]): Promise<void> {
    const { run, random } = this;
    const sends = random.nextChance(0.5) ? run.sends : [...run.undelivered];
    const send = random.pick(sends.filter(({ to }) => recipients.includes(to)));
    if (send && !this.isOver) await run.deliver(send);
  }
}
