/**
 * The moves of a walk that changes the acceptors. A mistake shows only in the few slots around a change, and only while
 * some actor knows less than the others. These moves therefore keep actors behind, and inform them step by step.
 */
import { compareBallots } from '../../../../spec/ballot.ts';
import { changesIn, effectiveChanges } from '../../../../spec/multi-paxos/reconfiguration.ts';
import type { Choices } from '../../../../spec/verification/random/choices.ts';
import { selectByType } from '../../../../spec/verification/random/run.ts';
import { uniqueBy } from '../../../support/collections.ts';
import type { AnyMessage } from '../../programs/local-state.ts';
import { chooseBareQuorum, READERS } from './cluster.ts';
import { BEGIN_READ, Moves } from './moves.ts';
import type { PortRun } from './run.ts';
import { findHighestBallot, listReceived, listSent, listSinceRestart, slotOf } from './step.ts';

/** Inside a client's command, this text changes no acceptors. */
export const TEXT_OF_A_CHANGE = 'acceptors=a2';

/** The last note looks like the other parts of a change. */
const NOTES = ['', '', ': a note', ': a1,a2 after 1: two\nlines'];
const SET_SIZES = [1, 1, 2, 3, 3, 3, 4, 5];
/** A move takes so many turns for each slot between a change and its coming into force. */
const TURNS_PER_SLOT = { fromEnd: [3, 6, 12], fromChange: [3, 3, 6] };
/** While requests are under way, the leader gets a decision in one of so many turns. Each move has one of these numbers. */
const ONE_IN_DECISIONS = [2, 3, 8];
/** A leader without nacks overtakes the others one round at a time. */
export const MAX_TIMEOUTS_TO_OVERTAKE = 12;
/** A run takes one number from each list. The event then happens in one of so many cases, or never for 0. */
const ONE_IN_OF_RUN = { requestsChange: [2, 3, 6], firesTimer: [0, 0, 20, 6] };
/** Each of these things happens in one of so many cases. */
const ONE_IN = {
  requestsStaleChange: 5,
  repeatsName: 6,
  reachesAllAcceptors: 2,
  neverHearsOfChange: 2,
  skipsCatchUp: 4,
  hidesNoChange: 4,
  revealsChange: 2,
  meetsBothSets: 4,
  truncatesOneSet: 2,
  informsIdleLeader: 2,
  keepsLowBallot: 8,
  startsNeedlessBallot: 24,
  requests: 2,
  reads: 4,
  suffersFault: 16,
};

interface Delivery {
  readonly message: AnyMessage;
  readonly to: string;
}

/** How far a leader is behind. */
interface Lag {
  /** The leader gets the decisions up to this slot at once, and later ones one by one. */
  readonly knowsUpTo: number;
  /** The leader gets no decision of this slot. */
  readonly misses?: number;
}

function chooseAcceptors(choose: Choices, available: readonly string[], old: readonly string[]): string[] {
  const all = choose.shuffle(available);
  const any = all.slice(0, choose.pick(SET_SIZES));
  // A leader may ignore a change that adds or removes more than one acceptor.
  const neighbour = all.filter((id) => old.includes(id) !== (id === all[0]));
  const spare = all.filter((id) => !old.includes(id)).slice(0, 1);
  const replaced = [...choose.shuffle(old).slice(1), ...spare];
  // A quorum of the smaller set is then a minority of the larger set.
  const nested =
    old.length > 1 ? [choose.pick(old)] : [...new Set([...old, ...all])].slice(0, choose.pick([2, 3]));
  return choose.pick([any, neighbour, replaced, nested, nested].filter(({ length }) => length > 0));
}

export class ChangeMoves extends Moves {
  /** Reads and lagging leaders would only use up the calls of the other roles. */
  private readonly testsLeader: boolean;
  private readonly oneIn: Record<keyof typeof ONE_IN_OF_RUN, number>;

  constructor(run: PortRun, allowsAnyValue: boolean, setup: Choices) {
    super(run, allowsAnyValue, setup);
    const { cluster, programs } = run.settings;
    this.testsLeader = cluster.proposers.some((id) => programs.has(id));
    this.oneIn = {
      requestsChange: setup.pick(ONE_IN_OF_RUN.requestsChange),
      firesTimer: setup.pick(ONE_IN_OF_RUN.firesTimer),
    };
    this.actions = [
      [40, (choose) => this.leadFromEnd(choose)],
      [this.testsLeader ? 40 : 4, (choose) => this.leadFromEarlierChange(choose)],
      ...this.actions,
    ];
  }

  /** A leader may need several sets of acceptors, or believe in an old set. */
  protected override chooseQuorum(choose: Choices): readonly string[] {
    const { ledger, settings } = this.run;
    if (choose.oneIn(ONE_IN.reachesAllAcceptors)) return settings.cluster.acceptors;
    const sets = [ledger, ledger.membersAt(Infinity)];
    return [...new Set(sets.flatMap((members) => chooseBareQuorum(choose, members)))];
  }

  protected override request(choose: Choices, leader = this.active): void {
    if (choose.oneIn(this.oneIn.requestsChange))
      this.run.trigger(leader, { type: 'request', value: this.chooseChange(choose) });
    else super.request(choose, leader);
  }

  private chooseChange(choose: Choices): string {
    const { ledger, settings } = this.run;
    const newest = ledger.membersAt(Infinity);
    const names = chooseAcceptors(choose, settings.cluster.acceptors, newest.acceptors);
    if (choose.oneIn(ONE_IN.repeatsName)) names.push(names[0]!);
    // The first undecided slot may get a change, which this one then follows within the same window.
    const otherSlots = [0, ledger.chosenUpTo + 1, ...ledger.changes.slice(-2).map(({ slot }) => slot)];
    const after = choose.oneIn(ONE_IN.requestsStaleChange) ? choose.pick(otherSlots) : newest.since;
    return `acceptors=${names.join(',')}${after > 0 ? ` after ${after}` : ''}${choose.pick(NOTES)}`;
  }

  /** Lets a leader extend the log. */
  private leadFromEnd(choose: Choices): void {
    this.active = choose.pick(this.run.settings.cluster.proposers);
    this.lead(choose, choose.pick(TURNS_PER_SLOT.fromEnd), { knowsUpTo: Infinity });
  }

  /** Lets a leader come back that knows the log only up to a slot near a change, and may never hear of that change. */
  private leadFromEarlierChange(choose: Choices): void {
    const { actors, ledger, settings } = this.run;
    const { proposers, window } = settings.cluster;
    const effective = effectiveChanges(ledger.changes);
    const inForce = effective.filter((each) => each.slot + window <= ledger.chosenUpTo);
    const slot = choose.pickRecent(choose.pick([effective, inForce]))?.slot;
    if (slot === undefined) {
      this.leadFromEnd(choose);
      return;
    }
    this.active = choose.pick(proposers);
    const isUnaware = this.listMissedDecisions().some((decision) => slotOf(decision) === slot);
    if (!isUnaware) actors.get(this.active)?.crash();
    if (choose.oneIn(ONE_IN.meetsBothSets)) {
      if (choose.oneIn(ONE_IN.truncatesOneSet)) this.truncateOneSet(choose, slot);
      this.lead(choose, choose.pick(TURNS_PER_SLOT.fromChange), { knowsUpTo: slot, misses: slot + 1 });
      return;
    }
    const lag = choose.oneIn(ONE_IN.neverHearsOfChange)
      ? { knowsUpTo: slot - 1 - choose.pick([0, window, choose.below(2 * window)]), misses: slot }
      : { knowsUpTo: slot - 1 + choose.pick([0, 0, choose.count(window)]) };
    this.lead(choose, choose.pick(TURNS_PER_SLOT.fromChange), lag);
  }

  /**
   * Delivers one request or decision in each turn, with commands, changes and reads in between. Each promise or vote
   * arrives before the next one is sent, which exposes an actor that counts with the wrong acceptors. Meanwhile, one
   * replica may miss a change.
   */
  private lead(choose: Choices, turnsPerSlot: number, { knowsUpTo, misses }: Lag): void {
    const { run, active: leader } = this;
    const { learners, window } = run.settings.cluster;
    const isHidden = this.hideNextChange(choose);
    const held: Delivery[] = [];
    const hidden: Delivery[] = [];
    run.network.partition([]);
    for (const decision of this.listMissedDecisions())
      if (slotOf(decision) <= knowsUpTo) run.deliver(decision, leader);

    run.isLost = (message, to) => {
      if (to === leader)
        return message.type === 'decision' || (message.type === 'truncated' && knowsUpTo < message.last);
      const isRequest = message.type === 'prepare' || message.type === 'accept';
      const queue = isRequest ? held : isHidden(message, to) && hidden;
      if (queue) queue.push({ message, to });
      return queue !== false;
    };
    if (!choose.oneIn(ONE_IN.skipsCatchUp)) for (const id of learners) run.trigger(id, { type: 'catch-up' });
    run.network.flush(choose);
    if (knowsUpTo < run.ledger.chosenUpTo) this.campaign(choose);
    const oneInDecisions = choose.pick(ONE_IN_DECISIONS);
    for (let left = (window + 1) * turnsPerSlot; left > 0; left--) {
      this.disturb(choose);
      run.network.flush(choose);
      const informs = choose.oneIn(held.length > 0 ? oneInDecisions : ONE_IN.informsIdleLeader);
      const decisions = informs ? this.listMissedDecisions().filter((each) => slotOf(each) !== misses) : [];
      if (decisions.length > 0) run.deliver(choose.pick(decisions.slice(0, window)), leader);
      else this.advance(choose, held);
      run.network.flush(choose);
      if (choose.oneIn(ONE_IN.revealsChange)) this.reveal(choose, hidden);
    }
    run.isLost = () => false;
  }

  /** Returns a test for the messages that would tell one replica about the next change. */
  private hideNextChange(choose: Choices): PortRun['isLost'] {
    const { ledger, settings } = this.run;
    const { learners, selves } = settings.cluster;
    // The leader needs one replica that tells it of decisions.
    const informant = selves.find((self) => 'announcesTo' in self && self.announcesTo.includes(this.active));
    const replica = choose.pick(learners.filter((id) => id !== informant?.id));
    const { since } = ledger.membersAt(Infinity);
    if (choose.oneIn(ONE_IN.hidesNoChange)) return () => false;
    return (message, to) =>
      to === replica && 'slot' in message && changesIn([message]).some(({ after = 0 }) => after === since);
  }

  /** Once the new acceptors have begun to vote, lets the replica learn its missed change, in any of the three ways. */
  private reveal(choose: Choices, hidden: Delivery[]): void {
    const { run } = this;
    const { learners, proposers, window } = run.settings.cluster;
    const [first] = hidden;
    const tallies = first && run.ledger.talliesBySlot.get(slotOf(first.message) + window);
    if (!tallies?.some(({ voters }) => voters.length > 0)) return;
    const way = choose.pick(['accepted', 'decision', 'snapshot']);
    for (const { message, to } of hidden.splice(0)) if (message.type === way) run.deliver(message, to);
    if (way === 'snapshot' && run.supports('snapshots', proposers))
      run.trigger(learners[0]!, { type: 'truncate' });
  }

  /** Lets only the acceptors that a change adds, or only those that it removes, discard their votes. */
  private truncateOneSet(choose: Choices, slot: number): void {
    const { run } = this;
    const { learners, proposers, window } = run.settings.cluster;
    if (!run.supports('snapshots', proposers)) return;
    const sets = [slot + window - 1, slot + window].map((each) => run.ledger.membersAt(each).acceptors);
    const [told = [], others = []] = choose.shuffle(sets);
    run.network.partition([learners[0]!, ...told.filter((id) => !others.includes(id))]);
    run.trigger(learners[0]!, { type: 'truncate' });
    run.network.flush();
  }

  /** Delivers one of the held requests. If there is none, the leader gets a command, or else a new ballot. */
  private advance(choose: Choices, held: Delivery[]): void {
    const [delivery] = held.splice(choose.below(held.length), 1);
    if (delivery) {
      this.run.deliver(delivery.message, delivery.to);
      return;
    }
    this.request(choose);
    if (this.run.steps.at(-1)?.send.length === 0) this.campaign(choose);
  }

  private disturb(choose: Choices): void {
    const { run } = this;
    const { proposers, learners } = run.settings.cluster;
    if (this.testsLeader && run.supports('reads', proposers) && choose.oneIn(ONE_IN.reads))
      run.trigger(choose.pick(READERS), BEGIN_READ);
    if (choose.oneIn(ONE_IN.requests)) this.request(choose);
    if (choose.oneIn(this.oneIn.firesTimer)) this.giveEvent(choose, choose.pick([this.active, ...learners]));
    if (choose.oneIn(ONE_IN.startsNeedlessBallot)) this.campaign(choose);
    if (choose.oneIn(ONE_IN.suffersFault)) this.faults.strike(choose, 1);
  }

  /** Usually gives the active leader the highest ballot. Nobody hears of the ballots on the way there. */
  private campaign(choose: Choices): void {
    const { run, active } = this;
    const highest = choose.oneIn(ONE_IN.keepsLowBallot) ? null : findHighestBallot(run.steps);
    for (let left = MAX_TIMEOUTS_TO_OVERTAKE; left > 0; left--) {
      run.trigger(active, { type: 'time-out' });
      const ballot = findHighestBallot(run.steps.slice(-1));
      if (!ballot || compareBallots(ballot, highest) > 0) return;
      const { isLost } = run;
      run.isLost = () => true;
      run.network.flush();
      run.isLost = isLost;
    }
  }

  /** Returns the decisions that were sent to the active leader and would tell it something new, in the order of slots. */
  private listMissedDecisions(): AnyMessage[] {
    const received = listReceived(listSinceRestart(this.run.steps, this.active));
    const decided = new Set(selectByType(received, 'decision').map(slotOf));
    const truncated = Math.max(0, ...selectByType(received, 'truncated').map(({ last }) => last));
    const isKnown = (slot: number) => slot <= truncated || decided.has(slot);
    const missed = selectByType(listSent(this.run.steps), 'decision').filter(
      (each) => each.to.includes(this.active) && !isKnown(slotOf(each)),
    );
    return uniqueBy(missed, (each) => `${slotOf(each)}`).sort((a, b) => slotOf(a) - slotOf(b));
  }
}
