/**
 * The general faults of a random walk, which aim at no particular mistake. They may strike between any two deliveries, so
 * they meet the actors in every phase. Each run draws its own rates, because one fault often hides another's effect.
 */
import { compareBallots } from '../../../../spec/ballot.ts';
import type { Choices } from '../../../../spec/verification/random/choices.ts';
import type { AnyMessage } from '../../programs/local-state.ts';
import { chooseBareQuorum } from './cluster.ts';
import type { PortRun } from './run.ts';
import { findHighestBallot, listSent } from './step.ts';

/** A run takes one number from each list. The fault then happens in one of so many cases, or never for 0. */
const ONE_IN = { interrupts: [0, 0, 40, 16, 8], overlaps: [0, 0, 4, 2], restartsMajority: [0, 0, 0, 8, 2] };
/** An old message is among so many of the newest of its type. */
const OLD_MESSAGE_AGES = [1, 3, 9, Infinity];
/** A run may lose most messages of one type. */
const LOSSY_TYPES = ['', '', '', '', '', 'decision', 'decision', 'nack'];
const WEIGHT_FACTORS = [0, 1, 1, 3];
/** Faults cause further messages, so a flush would never end without this limit. */
const MAX_INTERRUPTS_PER_FLUSH = 4;

type Fault = (choose: Choices, victim: string) => void;

export class Faults {
  private readonly run: PortRun;
  private readonly startBallot: Fault;
  /** Each fault occurs in this list as often as its weight says. */
  private readonly lots: readonly Fault[];
  private readonly oneIn: Record<keyof typeof ONE_IN, number>;
  private readonly lossyType: string;
  private chosenCount = 0;

  /** @param giveEvent gives an actor an event other than a message */
  constructor(run: PortRun, setup: Choices, startBallot: Fault, giveEvent: Fault) {
    this.run = run;
    this.startBallot = startBallot;
    const optional: [weight: number, Fault][] = [
      [2, (choose, victim) => this.deliverOld(choose, victim)],
      [3, (choose, victim) => this.restart(choose, victim)],
      [2, (choose, victim) => this.startRival(choose, victim)],
      [1, (choose, victim) => this.toggleLink(choose, victim)],
      [2, giveEvent],
    ];
    this.lots = [
      ...Array<Fault>(2).fill((choose, victim) => this.deliverOld(choose, victim)),
      ...optional.flatMap(([weight, fault]) => Array<Fault>(weight * setup.pick(WEIGHT_FACTORS)).fill(fault)),
    ];
    this.lossyType = setup.pick(LOSSY_TYPES);
    this.oneIn = {
      interrupts: setup.pick(ONE_IN.interrupts),
      overlaps: setup.pick(ONE_IN.overlaps),
      restartsMajority: setup.pick(ONE_IN.restartsMajority),
    };
  }

  /** Delivers the messages in transit in any order, with faults in between. */
  flush(choose: Choices): void {
    const { isLost } = this.run;
    this.run.isLost = (message, to) =>
      isLost(message, to) || (message.type === this.lossyType && !choose.oneIn(4));
    let left = MAX_INTERRUPTS_PER_FLUSH;
    this.run.network.flush(choose, () => {
      const isDecisionFresh = this.run.ledger.chosen.size > this.chosenCount;
      this.chosenCount = this.run.ledger.chosen.size;
      if (isDecisionFresh && choose.oneIn(this.oneIn.restartsMajority)) this.restartMajority(choose);
      if (choose.oneIn(this.oneIn.interrupts) && left-- > 0) this.strike(choose, choose.count(3));
      return false;
    });
    this.run.isLost = isLost;
  }

  /** May start a rival of a proposer that has just been elected. */
  overlap(choose: Choices, proposer: string): void {
    if (choose.oneIn(this.oneIn.overlaps)) this.startRival(choose, proposer);
  }

  /** Lets several faults hit one actor, which is often a program, and often the actor that has taken the last step. */
  strike(choose: Choices, count: number): void {
    const { steps, settings } = this.run;
    const last = steps.findLast(({ actor }) => settings.programs.has(actor))?.actor;
    const ids = [...settings.cluster.selves.map(({ id }) => id), ...settings.programs.keys()];
    const victim = last && choose.oneIn(2) ? last : choose.pick(ids);
    for (let left = count; left > 0; left--) choose.pick(this.lots)(choose, victim);
  }

  /** Returns the messages that were sent to an actor by type, since votes would crowd out the rare types. */
  private listOld(choose: Choices, id: string): AnyMessage[][] {
    const old = listSent(this.run.steps).filter(({ to }) => to.includes(id));
    return choose.shuffle([...Map.groupBy(old, ({ type }) => type).values()]);
  }

  private deliverOld(choose: Choices, victim: string): void {
    for (const ofOneType of this.listOld(choose, victim).slice(0, choose.pick([1, 2, Infinity])))
      this.relay(choose, choose.pick(ofOneType.slice(-choose.pick(OLD_MESSAGE_AGES))), victim);
  }

  /** A restart may lose what the newest message has taught the victim, which an older one of that type then shows. */
  private restart(choose: Choices, victim: string): void {
    const [old = []] = this.listOld(choose, victim);
    const newest = old.pop();
    if (newest && !choose.oneIn(4)) this.run.deliver(newest, victim);
    this.run.actors.get(victim)?.crash();
    for (const older of old.slice(-3).filter(() => choose.oneIn(2))) this.run.deliver(older, victim);
  }

  /** Delivers a message across any partition, and often the responses too. */
  private relay(choose: Choices, message: AnyMessage, recipient: string, hops = choose.below(3)): void {
    // A reply may be addressed to a client, which takes no messages.
    const isActor = this.run.settings.cluster.selves.some(({ id }) => id === recipient);
    if (!isActor || !message.to.includes(recipient)) return;
    const before = this.run.steps.length;
    this.run.deliver(message, recipient);
    for (const response of hops > 0 ? listSent(this.run.steps.slice(before)).slice(0, 2) : [])
      for (const next of choose.some(response.to)) this.relay(choose, response, next, hops - 1);
  }

  /** Starts a higher ballot while another is in progress. Often only one acceptor hears of the new ballot. */
  private startRival(choose: Choices, victim: string): void {
    const { steps, settings } = this.run;
    const { proposers, acceptors } = settings.cluster;
    const rival = choose.pick(proposers.filter((id) => id !== victim || proposers.length === 1));
    const highest = findHighestBallot(steps);
    const request = listSent(steps).findLast(({ from }) => from !== rival && proposers.includes(from));
    const reached = acceptors.includes(victim)
      ? [victim]
      : choose.shuffle(acceptors).slice(0, choose.count(acceptors.length));
    for (let left = 4; left > 0; left--) {
      this.startBallot(choose, rival);
      const prepare = steps.at(-1)?.send.find((message) => message.type === 'prepare');
      if (!prepare || compareBallots(prepare.ballot, highest) <= 0) continue;
      for (const id of reached) this.relay(choose, prepare, id, choose.below(2));
      if (request && !choose.oneIn(4)) this.relay(choose, request, reached[0]!, /* hops */ 1);
      return;
    }
  }

  /** Resumes the paused link, whose messages then arrive at once, or else pauses a link from or to the victim. */
  private toggleLink(choose: Choices, victim: string): void {
    const { run } = this;
    const { pausedLink } = run;
    run.pausedLink = undefined;
    if (pausedLink) {
      for (const message of pausedLink.held) run.deliver(message, pausedLink.to);
      return;
    }
    const links = listSent(run.steps).flatMap(({ from, to }) => to.map((id) => ({ from, to: id })));
    const link = choose.pickRecent(links.filter(({ from, to }) => from === victim || to === victim));
    run.pausedLink = link && { ...link, held: [] };
  }

  /** Restarts a quorum that includes the last voter, and with it some of the other actors. */
  private restartMajority(choose: Choices): void {
    const { actors, ledger, settings, steps } = this.run;
    const { proposers, learners } = settings.cluster;
    const others = [...proposers, ...learners].filter(() => choose.oneIn(3));
    for (const id of new Set([steps.at(-1)!.actor, ...chooseBareQuorum(choose, ledger), ...others]))
      actors.get(id)?.crash();
  }
}
