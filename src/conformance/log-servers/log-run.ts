/** A run of Multi-Paxos servers: their events, and the properties of their decisions, votes and reads. */
import type { Envelope } from '../../../model-check/internal.ts';
import { type AnswerCheck, type LiveCluster, LiveRun, type LiveStep } from '../servers/live-run.ts';
import { majorityOf } from './group.ts';
import type { LogServer } from './log-server.ts';
import { GOALS, HAS_VOTES, type SafetyProperty } from './properties.ts';
import type { ObservedServer, ServerEvent } from './protocol.ts';
import { checkAnswer } from './reads.ts';
import { describeServerStep, listEvents } from './system.ts';

type Step = LiveStep<ObservedServer, Envelope, ServerEvent>;

export interface LogCluster extends LiveCluster<LogServer> {
  readonly properties: readonly SafetyProperty[];
  /** The slot at which the log begins. */
  readonly firstSlot: number;
}

export class LogRun extends LiveRun<ObservedServer, Envelope, ServerEvent> {
  private readonly cluster: LogCluster;
  private reportsVotes = false;

  constructor(cluster: LogCluster) {
    super(cluster);
    this.cluster = cluster;
  }

  protected listEvents(actor: string): ServerEvent[] {
    return listEvents(this.names.indexOf(actor), this.stateOf(actor));
  }

  /** A server without a disk can recover only from a majority that has kept its state. */
  protected override mayCrash(actor: string): boolean {
    let intact = 0;
    for (const name of this.names) if (name !== actor && !this.stateOf(name).recovering) intact += 1;
    return intact >= majorityOf(this) && super.mayCrash(actor);
  }

  protected describe(step: Step) {
    return { changed: [], text: describeServerStep(step) };
  }

  protected expectAnswer({ actor, before }: Step): AnswerCheck<ObservedServer, Envelope, ServerEvent> {
    const atRequest = this.listStates().with(this.names.indexOf(actor), before);
    return (_, slot) =>
      checkAnswer(slot ?? -1, this.cluster.firstSlot, this.names, atRequest, this.listStates());
  }

  protected createUnjudged(): LogRun {
    return new LogRun({ ...this.cluster, properties: [], checksReads: false });
  }

  protected judge(step?: Step): void {
    if (!step) {
      this.judgeSlots(undefined);
      return;
    }
    const { actor, before, after } = step;
    const hasNews =
      after.decided !== before.decided || after.revised !== before.revised || after.votes !== before.votes;
    if (hasNews || after.recovering) this.judgeSlots(this.cluster.servers.get(actor)!.changedSlots);
  }

  private listStates(): ObservedServer[] {
    return this.names.map((name) => this.stateOf(name));
  }

  /** @param changed the slots that have to be checked, or undefined for all */
  private judgeSlots(changed: readonly number[] | undefined): void {
    const states = this.listStates();
    for (const goal of GOALS)
      if (!this.reachedGoals.has(goal) && states.some(goal.isReached)) this.reachedGoals.add(goal);
    const hadVotes = this.reportsVotes;
    this.reportsVotes ||= this.doAllReportVotes();
    if (this.reportsVotes && !this.reachedGoals.has(HAS_VOTES) && states.some(hasVoted))
      this.reachedGoals.add(HAS_VOTES);
    const slots = hadVotes === this.reportsVotes ? changed : undefined;
    for (const { name, kind, statement, check } of this.cluster.properties) {
      if (kind === 'lemma' && !this.reportsVotes) continue;
      const facts = check(this.names, states, slots);
      if (facts !== undefined) this.violated.push({ name, kind, statement, facts });
    }
  }

  /** A server may leave out the field `votes` until it has voted, so one server speaks for all that its program plays. */
  private doAllReportVotes(): boolean {
    const servers = [...this.cluster.servers];
    const reporting = servers.filter(([name]) => this.stateOf(name).votes);
    return servers.every(([, { options }]) =>
      reporting.some(([, other]) => other.options.command === options.command),
    );
  }
}

const hasVoted = ({ votes }: ObservedServer): boolean => Object.keys(votes ?? {}).length > 0;
