/**
 * What happens in a random walk while there are faults. Uniformly random steps seldom complete a ballot, so most moves
 * let one proposer work with a bare quorum, and lose some of its messages. The faults of faults.ts interrupt them.
 */
import { compareBallots } from '../../../../spec/ballot.ts';
import { READ } from '../../../../spec/multi-paxos/model/journal.ts';
import type { Choices } from '../../../../spec/verification/random/choices.ts';
import { type Actions, selectByType } from '../../../../spec/verification/random/run.ts';
import { toAwkward } from './awkward.ts';
import { chooseBareQuorum, READERS, WRITERS } from './cluster.ts';
import { Faults } from './faults.ts';
import type { PortRun } from './run.ts';
import { listReceived, listSent, listSinceRestart, selectPromises, slotOf } from './step.ts';

/** Values that a program may mistake for no value. */
const EMPTY_VALUES = ['', '', '0', 'null'];
const MAX_AWKWARD_VALUES = 6;
/** How many acceptors the proposals of a ballot may reach. Each run has one of these lists. */
const REACHES = [
  [0, 0, 0, 1],
  [0, 1, 1, 2],
  [0, 1, 1, Infinity],
  [1, 2, Infinity, Infinity],
  [0, Infinity, Infinity, Infinity],
];
/** A timer fires after one of so many commands, or never for 0. Each run has one of these numbers. */
const ONE_IN_TIMERS = [0, 0, 8, 2];
/** Each of these things happens in one of so many cases. */
const ONE_IN = {
  truncatesEagerly: 4,
  missesFirstLearner: 8,
  missesOtherLearner: 3,
  reachesAnyAcceptors: 6,
  losesPromises: 8,
  losesPromise: 2,
  stopsCampaigning: 12,
  proposesEmptyValue: 6,
  retriesCommand: 5,
  requestsEmptyValue: 10,
  repeatsNoDecisions: 3,
  requestsBetweenDecisions: 2,
  reordersDecisions: 4,
  holdsCommand: 3,
  missesDecisions: 2,
  hasNoOpenProposal: 4,
  spreadsTruncation: 2,
  restartsAfterSnapshot: 3,
  keepsNacks: 3,
  repeatsConfirmations: 2,
  leadsBeforeRestart: 2,
};
/** A client may also send a read through the log. */
const OPERATIONS = `ab${READ}defg${READ}ijklm${READ}opqrstuvwxyz`;

export const BEGIN_READ = { type: 'invoke', kind: 'query', operation: READ } as const;

/** Returns a client's pending command. A client begins its next command only once the last has taken effect. */
export function pendingCommandOf({ ledger, settings }: PortRun, client: string): string {
  const number = ledger.lastNumberOf(client) + 1;
  const command = `${client}:${number}:${OPERATIONS[(4 * WRITERS.indexOf(client) + number - 1) % OPERATIONS.length]}`;
  const awkward = settings.awkwardText && toAwkward(command, settings.awkwardText);
  return awkward && ledger.requested.has(awkward) ? awkward : command;
}

/** Restarts a leader whose window of proposals is decided. This loses no message, so it is the plainest stall. */
function restartLeader(run: PortRun): void {
  const {
    proposers: [leader = ''],
    window,
  } = run.settings.cluster;
  run.trigger(leader, { type: 'time-out' });
  run.network.flush();
  for (let left = window; left > 0; left--) {
    run.trigger(leader, { type: 'request', value: pendingCommandOf(run, WRITERS[0]!) });
    run.network.flush();
  }
  run.actors.get(leader)?.crash();
}

/** Lets a leader hear of a decision between its prepare and the promises. It must go on with the next slot. */
function decideDuringPhase1(run: PortRun, connected: readonly string[]): void {
  const leader = connected[0]!;
  run.network.partition(connected);
  run.trigger(leader, { type: 'time-out' });
  run.network.flush();
  run.isLost = ({ type }, recipient) => type === 'decision' && recipient === leader;
  run.trigger(leader, { type: 'request', value: pendingCommandOf(run, WRITERS[0]!) });
  run.network.flush();
  run.isLost = () => false;
  run.trigger(leader, { type: 'time-out' });
  const decision = selectByType(listSent(run.steps), 'decision').find(({ to }) => to.includes(leader));
  if (decision) run.deliver(decision, leader);
  run.network.flush();
}

/** Loses a proposal, but not the next one. The next ballot must fill the gap. */
function leaveGap(run: PortRun, connected: readonly string[]): void {
  const leader = connected[0]!;
  run.trigger(leader, { type: 'time-out' });
  run.network.flush();
  run.isLost = (message) => message.type === 'accept' && slotOf(message) === 1;
  for (const client of WRITERS.slice(0, 2))
    run.trigger(leader, { type: 'request', value: pendingCommandOf(run, client) });
  run.network.flush();
}

/** A run that has fixed steps instead of random moves, in the smallest cluster. */
export interface StagedRun {
  play(run: PortRun, connected: readonly string[]): void;
  readonly window: number;
}

/** The first runs of the log. A stall shows only if its cause comes last in a run, which chance seldom arranges. */
export const STAGED_RUNS: readonly StagedRun[] = [
  { play: restartLeader, window: 1 },
  { play: decideDuringPhase1, window: 1 },
  { play: leaveGap, window: 2 },
];

export class Moves {
  protected readonly run: PortRun;
  /** Whether the log may have values that are not commands. */
  private readonly allowsAnyValue: boolean;
  /** The proposer that has campaigned last, and the acceptors that it reaches. */
  protected active: string;
  private quorum: readonly string[] = [];
  private valueCount = 0;
  /** Whether each ballot ends with a truncation, of which only the acceptors of its quorum hear. */
  private readonly truncatesEagerly: boolean;
  private readonly oneInTimers: number;
  protected readonly faults: Faults;
  /** Each run leaves some actions out, so that no action always hides another's effect. */
  actions: Actions;

  constructor(run: PortRun, allowsAnyValue: boolean, setup: Choices) {
    const { cluster } = run.settings;
    this.run = run;
    this.active = cluster.proposers[0]!;
    this.allowsAnyValue = allowsAnyValue;
    const optional: Actions = [
      [6, (choose) => this.splitVotes(choose)],
      [3, (choose) => this.fakeQuorum(choose)],
      [4, (choose) => this.restartProposer(choose)],
      [1, (choose) => this.wasteRounds(choose)],
      [12, (choose) => this.strike(choose)],
      ...run.network.listFaults(cluster.selves.map(({ id }) => run.actors.get(id)!)),
      ...(cluster.isLog ? this.listLogActions() : []),
    ];
    const reaches = setup.pick(REACHES);
    const chosen = optional.filter(() => setup.below(5) < 3);
    this.actions = [[14, (choose) => this.runBallot(choose, choose.pick(reaches))], ...chosen];
    this.truncatesEagerly =
      cluster.isLog && run.supports('snapshots') && setup.oneIn(ONE_IN.truncatesEagerly);
    this.oneInTimers = setup.pick(ONE_IN_TIMERS);
    this.faults = new Faults(run, setup, this.start.bind(this), this.giveEvent.bind(this));
  }

  private listLogActions(): Actions {
    const { run } = this;
    const { proposers } = run.settings.cluster;
    return [
      [5, (choose) => this.serve(choose, choose.pick([1, 2, 3, 12]), choose.pick([0, 0, 1, 3]))],
      [2, (choose) => this.serve(choose, 10 + choose.count(30), /* tenths */ 0)],
      [3, (choose) => this.reconnect(choose)],
      [5, (choose) => this.restartLeaders(choose)],
      [run.supports('reads', proposers) ? 4 : 0, (choose) => this.read(choose)],
      [run.supports('reads', proposers) ? 2 : 0, (choose) => this.readAcrossTakeover(choose)],
      [run.supports('snapshots', proposers) ? 4 : 0, (choose) => this.leaveReplicaBehind(choose)],
    ];
  }

  private strike(choose: Choices): void {
    for (let left = choose.pick([1, 2, 3]); left > 0; left--) this.faults.strike(choose, 1 + choose.below(4));
    this.flushWithLoss(choose, choose.pick([0, 4, 10]));
  }

  /** Fires a timer of a replica, or gives a leader a command, a read or a timer. */
  protected giveEvent(choose: Choices, id: string): void {
    const { run } = this;
    const { isLog, proposers } = run.settings.cluster;
    if (!isLog) return;
    if (proposers.includes(id) && choose.oneIn(2)) this.request(choose, id);
    else if (choose.oneIn(4)) run.trigger(choose.pick(READERS), BEGIN_READ);
    else this.fireTimer(choose, id);
  }

  private fireTimer(choose: Choices, id: string): void {
    const { run } = this;
    const { proposers, learners } = run.settings.cluster;
    // A leader without snapshots would take a truncated slot for an empty one.
    const truncates = run.supports('snapshots', proposers) && !choose.oneIn(3);
    if (learners.includes(id)) run.trigger(id, { type: truncates ? 'truncate' : 'catch-up' });
    if (proposers.includes(id)) run.trigger(id, { type: choose.pick(['resend', 'beat'] as const) });
  }

  /** Connects a proposer to some acceptors, and to most of the learners. */
  private connect(choose: Choices, proposer: string, quorum?: readonly string[]): void {
    const { cluster } = this.run.settings;
    this.active = proposer;
    this.quorum =
      quorum ??
      (choose.oneIn(ONE_IN.reachesAnyAcceptors) ? choose.some(cluster.acceptors) : this.chooseQuorum(choose));
    const learners = cluster.learners.filter(
      (_, index) => !choose.oneIn(index === 0 ? ONE_IN.missesFirstLearner : ONE_IN.missesOtherLearner),
    );
    this.run.network.partition([proposer, ...this.quorum, ...learners, ...READERS]);
  }

  protected chooseQuorum(choose: Choices): readonly string[] {
    return chooseBareQuorum(choose, this.run.ledger);
  }

  /** Lets ballots that know nothing of one another get a few votes each, and later ballots hear of all those votes. */
  private splitVotes(choose: Choices): void {
    const { ledger, settings } = this.run;
    const slot = settings.cluster.isLog ? ledger.chosenUpTo + 1 : 1;
    const sortByVotes = () => {
      const voters = ledger.talliesOf(slot).flatMap((tally) => tally.voters);
      const count = (quorum: readonly string[]) => quorum.filter((id) => voters.includes(id)).length;
      return choose.shuffle(ledger.quorums.phase1).sort((a, b) => count(a) - count(b));
    };
    for (let left = choose.pick([2, 3, 3]); left > 0; left--)
      this.runBallot(choose, choose.pick([1, 1, 1, 2]), sortByVotes()[0]);
    for (let left = choose.pick([1, 3]); left > 0; left--)
      this.runBallot(choose, /* reach */ 0, sortByVotes().at(-1));
  }

  /** Runs a ballot whose proposals get to at most `reach` acceptors. */
  private runBallot(choose: Choices, reach: number, quorum?: readonly string[]): void {
    const { run } = this;
    const { proposers, learners, isLog } = run.settings.cluster;
    this.connect(choose, choose.pick(proposers), quorum);
    const voters = choose.shuffle(this.quorum).slice(0, reach);
    const losesPromises = choose.oneIn(ONE_IN.losesPromises);
    run.isLost = ({ type }, recipient) =>
      type === 'accept'
        ? !voters.includes(recipient)
        : type === 'promise' && losesPromises && choose.oneIn(ONE_IN.losesPromise);
    for (let attempt = 0; attempt < 4; attempt++) {
      const before = run.steps.length;
      this.start(choose, this.active);
      this.faults.flush(choose);
      const promises = selectByType(listSent(run.steps.slice(before)), 'promise');
      if (promises.length >= this.quorum.length || choose.oneIn(ONE_IN.stopsCampaigning)) break;
    }
    this.faults.overlap(choose, this.active);
    if (isLog) this.serve(choose, choose.pick([0, 1, 1, 2, 3, 4]), choose.pick([0, 0, 2]));
    run.isLost = () => false;
    if (!this.truncatesEagerly) return;
    run.trigger(learners[0]!, { type: 'truncate' });
    run.network.flush();
  }

  /** Runs a ballot with too few acceptors, whose responses arrive twice, along with responses to earlier ballots. */
  private fakeQuorum(choose: Choices): void {
    const { run } = this;
    const { proposers, isLog } = run.settings.cluster;
    const { quorums } = run.ledger;
    this.connect(choose, choose.pick(proposers), choose.shuffle(choose.pick(quorums.phase1)).slice(1));
    for (let attempt = choose.pick([1, 2, 3]); attempt > 0; attempt--) {
      this.start(choose, this.active);
      this.faults.flush(choose);
    }
    const promises = selectByType(listSent(run.steps), 'promise').filter(({ to }) =>
      to.includes(this.active),
    );
    for (const promise of choose.shuffle(promises.slice(-8))) run.deliver(promise, this.active);
    if (isLog) this.request(choose);
  }

  private start(choose: Choices, proposer: string): void {
    const value = choose.oneIn(ONE_IN.proposesEmptyValue)
      ? choose.pick(this.run.settings.labels?.values ?? EMPTY_VALUES)
      : this.toNewValue(`v${++this.valueCount}`);
    this.run.trigger(
      proposer,
      this.run.settings.cluster.isLog ? { type: 'time-out' } : { type: 'start', value },
    );
  }

  /** Only the first values are awkward, because a replica repeats all operations in each response. */
  private toNewValue(value: string): string {
    const { awkwardText } = this.run.settings;
    const isAwkward = awkwardText && this.run.ledger.requested.size < MAX_AWKWARD_VALUES;
    return isAwkward && !value.endsWith(READ) ? toAwkward(value, awkwardText) : value;
  }

  protected request(choose: Choices, leader = this.active): void {
    const { run } = this;
    const { requested } = run.ledger;
    const pending = WRITERS.map((client) => pendingCommandOf(run, client));
    const fresh = pending.find((command) => !requested.has(command));
    const command = choose.oneIn(ONE_IN.retriesCommand)
      ? choose.pickRecent([...requested])
      : fresh && this.toNewValue(fresh);
    const value =
      this.allowsAnyValue && choose.oneIn(ONE_IN.requestsEmptyValue)
        ? this.toNewValue(choose.pick(EMPTY_VALUES))
        : command;
    run.trigger(leader, { type: 'request', value: value ?? choose.pick(pending) });
  }

  /** Gives the active leader some commands, while `tenths` of ten messages are lost. */
  private serve(choose: Choices, count: number, tenths: number): void {
    const { run } = this;
    if (!choose.oneIn(ONE_IN.repeatsNoDecisions)) this.repeatDecisions(choose);
    for (let ignored = 0, left = count; left > 0 && ignored < 2; left--) {
      this.request(choose);
      ignored = run.steps.at(-1)?.send.length === 0 ? ignored + 1 : 0;
      if (choose.oneIn(this.oneInTimers))
        this.fireTimer(choose, choose.oneIn(2) ? this.active : choose.pick(run.settings.cluster.learners));
      if (ignored > 0 || !choose.oneIn(ONE_IN.holdsCommand)) this.flushWithLoss(choose, tenths);
    }
    this.flushWithLoss(choose, tenths);
  }

  /** A leader that has missed a decision cannot move its window before its next ballot, and the log would stay short. */
  private repeatDecisions(choose: Choices): void {
    const { run, active } = this;
    const known = new Set(
      selectByType(listReceived(listSinceRestart(run.steps, active)), 'decision').map(slotOf),
    );
    const decisions = selectByType(listSent(run.steps), 'decision');
    for (const decision of choose.oneIn(ONE_IN.reordersDecisions) ? choose.shuffle(decisions) : decisions) {
      if (!decision.to.includes(active) || known.has(slotOf(decision))) continue;
      known.add(slotOf(decision));
      run.deliver(decision, active);
      if (choose.oneIn(ONE_IN.requestsBetweenDecisions)) this.request(choose);
    }
  }

  private flushWithLoss(choose: Choices, tenths: number): void {
    const { run } = this;
    const { isLost } = run;
    run.isLost = (message, recipient) => isLost(message, recipient) || choose.below(10) < tenths;
    this.faults.flush(choose);
    run.isLost = isLost;
  }

  /** Lets a replica miss some commands and get a snapshot instead, after which the clients retry those commands. */
  private leaveReplicaBehind(choose: Choices): void {
    const { run } = this;
    const [ahead = '', behind = ''] = run.settings.cluster.learners;
    this.runBallot(choose, /* reach */ Infinity);
    run.network.partition([behind]);
    // The leader may learn of these slots only from their truncation, and have a later proposal open by then.
    if (choose.oneIn(ONE_IN.missesDecisions)) run.isLost = ({ type }) => type === 'decision';
    this.serve(choose, choose.pick([1, 1, 3]), /* tenths */ 0);
    run.isLost = () => false;
    run.trigger(ahead, { type: 'truncate' });
    if (!choose.oneIn(ONE_IN.hasNoOpenProposal)) this.request(choose);
    if (choose.oneIn(ONE_IN.spreadsTruncation)) this.flushWithLoss(choose, choose.pick([0, 5]));
    run.network.partition([]);
    run.trigger(behind, { type: 'catch-up' });
    this.faults.flush(choose);
    if (choose.oneIn(ONE_IN.restartsAfterSnapshot)) run.actors.get(behind)?.crash();
    for (const value of [...run.ledger.requested].slice(-2))
      run.trigger(this.active, { type: 'request', value });
    this.faults.flush(choose);
  }

  /** Lets a leader go on that may have been deposed. */
  private reconnect(choose: Choices): void {
    this.connect(choose, choose.pick(this.run.settings.cluster.proposers));
    this.serve(choose, choose.pick([1, 2]), /* tenths */ 0);
  }

  /** Sends a read to all leaders. Confirmations of earlier reads may arrive before the new ones. */
  private read(choose: Choices): void {
    const { run } = this;
    run.network.partition([]);
    for (const client of choose.some(READERS)) run.trigger(client, BEGIN_READ);
    const losesNacks = !choose.oneIn(ONE_IN.keepsNacks);
    run.isLost = ({ type }) => losesNacks && type === 'nack';
    this.flushWithLoss(choose, choose.pick([0, 0, 3]));
    run.isLost = () => false;
    if (choose.oneIn(ONE_IN.repeatsConfirmations))
      for (const old of selectByType(listSent(run.steps), 'confirmed').slice(-12))
        for (const leader of old.to) run.deliver(old, leader);
  }

  private readAcrossTakeover(choose: Choices): void {
    for (let left = 2; left > 0; left--) {
      this.runBallot(choose, /* reach */ Infinity);
      this.read(choose);
    }
  }

  /** Restarts a proposer. If it uses a ballot again, the old promises of that ballot arrive again too. */
  private restartProposer(choose: Choices): void {
    if (choose.oneIn(ONE_IN.leadsBeforeRestart)) this.runBallot(choose, choose.below(2));
    const { run, active } = this;
    if (!run.canCrash(active)) return;
    const promises = selectByType(listSent(run.steps), 'promise').filter(({ to }) => to.includes(active));
    run.actors.get(active)?.crash();
    for (let attempt = 0; attempt < 12; attempt++) {
      this.start(choose, active);
      const ballot = selectByType(run.steps.at(-1)?.send ?? [], 'prepare')[0]?.ballot ?? null;
      if (promises.every((promise) => compareBallots(promise.ballot, ballot) < 0)) break;
      for (const promise of selectPromises(promises, ballot)) run.deliver(promise, active);
      if (run.settings.cluster.isLog) this.request(choose);
    }
    this.faults.flush(choose);
  }

  /** A leader that has lost its memory asks about the whole log, which shows whether a fault has set an actor back. */
  private restartLeaders(choose: Choices): void {
    if (choose.oneIn(ONE_IN.leadsBeforeRestart)) this.runBallot(choose, /* reach */ Infinity);
    this.faults.strike(choose, choose.below(4));
    for (const id of this.run.settings.cluster.proposers) this.run.actors.get(id)?.crash();
    this.runBallot(choose, choose.below(2));
  }

  /** Starts ballots that nobody hears of, so that rounds get two digits. */
  private wasteRounds(choose: Choices): void {
    for (const proposer of choose.some(this.run.settings.cluster.proposers))
      for (let count = 5 + choose.below(4); count > 0; count--) this.start(choose, proposer);
    this.flushWithLoss(choose, /* tenths */ 10);
  }
}
