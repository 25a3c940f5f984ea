/**
 * The fair schedule that follows the faults of a walk. In each *round*, every connected server in turn starts an election
 * if none leads, may get a command, and fires its timers. Every message arrives.
 */
import type { FailedEnding, RandomStream } from '../../../model-check/internal.ts';
import { sumOf } from '../../support/collections.ts';
import { LogGroup } from './group.ts';
import type { LogRun } from './log-run.ts';
import { listCommandsOfSlot } from './properties.ts';
import type { ServerEvent } from './protocol.ts';
import type { Traits } from './traits.ts';

/** No further round begins after this many rounds or steps. */
export interface Patience {
  readonly rounds: number;
  readonly steps: number;
  /**
   * A long walk may leave a *backlog* of hundreds of commands, behind which a new command has to wait. If this field is
   * set, the rounds go on for as long as commands of the backlog are decided.
   */
  readonly waitsForBacklog: boolean;
}

/** The backlog counts as stuck once none of its commands has been decided for this fraction of a limit. */
const BACKLOG_PATIENCE = 0.5;
/** A report shows this many rounds, each of which has commands. */
const SHOWN_ROUNDS = 3;
/** The later rounds have commands this seldom, so that the commands do not pile up. */
const ROUNDS_PER_COMMAND = 5;
/** The rounds between two elections against a leader, which let the first election finish. */
const ROUNDS_PER_ELECTION = 5;

export class RecoverySchedule {
  readonly group: LogGroup;
  private readonly run: LogRun;
  private readonly random: RandomStream;
  private readonly promptTimers: readonly string[];
  private readonly isOutOfTime: () => boolean;
  /** The commands that the servers have got before the faults ended. */
  private readonly backlog: readonly string[];
  /** The commands of the current call of `takeRounds`. */
  private readonly newCommands = new Set<unknown>();

  constructor(
    run: LogRun,
    group: LogGroup,
    random: RandomStream,
    traits: Traits,
    isOutOfTime: () => boolean,
  ) {
    this.run = run;
    this.group = group;
    this.random = random;
    this.promptTimers = traits.hasOnlyPromptTimers ? [] : traits.promptTimers;
    this.isOutOfTime = isOutOfTime;
    this.backlog = run.moves.flatMap(({ event }) => (event.type === 'command' ? event.command : []));
  }

  /**
   * Takes rounds until every member has decided a new command, and otherwise describes the stall.
   *
   * @param listCandidates returns the servers whose timer `election` may fire although another server leads
   */
  async takeRounds(patience: Patience, listCandidates?: () => string[]): Promise<FailedEnding | undefined> {
    const { run } = this;
    const roundStarts: number[] = [];
    const maxLength = run.length + patience.steps;
    let decidedBacklog: number | undefined;
    let backlogDeadline = { round: 0, length: 0 };
    const mayBegin = (round: number) => {
      const isWithinLimits = round < patience.rounds && (round <= SHOWN_ROUNDS || run.length < maxLength);
      return isWithinLimits || (round < backlogDeadline.round && run.length < backlogDeadline.length);
    };

    this.newCommands.clear();
    // A message from before the end of the faults could do the work of a missing timer.
    run.undelivered.clear();
    for (let round = 0; mayBegin(round); round++) {
      if (this.isOutOfTime()) return undefined;
      roundStarts.push(run.length + 1);
      if (listCandidates && round % ROUNDS_PER_ELECTION === 0) {
        const candidates = listCandidates();
        const candidate = candidates[(round / ROUNDS_PER_ELECTION) % candidates.length];
        if (candidate !== undefined) await this.act(candidate, 'election');
      }
      for (const server of this.group.members) {
        await this.takeTurn(server, round);
        if (run.isOver || this.isDone()) return undefined;
      }
      const count = this.countDecidedBacklog();
      if (patience.waitsForBacklog && count > (decidedBacklog ?? count))
        backlogDeadline = {
          round: round + BACKLOG_PATIENCE * patience.rounds,
          length: run.length + BACKLOG_PATIENCE * patience.steps,
        };
      decidedBacklog = count;
    }
    return this.describeStall(roundStarts);
  }

  private async takeTurn(server: string, round: number): Promise<void> {
    const { run, group, newCommands } = this;
    const mayTimeOut = () => !group.hasLeader && !this.isDone();
    await this.act(server, 'start');
    const isFirstTurn = round === 0 && server === group.members[0];
    if (!isFirstTurn && run.stateOf(server).timers.includes('election'))
      await group.finishTimers(() => !mayTimeOut());
    if (mayTimeOut()) await this.act(server, 'election');
    if (round < SHOWN_ROUNDS || round % ROUNDS_PER_COMMAND === 0 || newCommands.size === 0) {
      for (const event of group.listEvents(server, 'command')) newCommands.add(Object(event).command);
      await this.act(server, 'command');
    }
    if (!this.isDone()) await this.act(server, 'timer');
  }

  /**
   * Fires the prompt timers after each event, or else the next timeout would start a new ballot before the answers to the
   * current one have left. Their order varies, because two proposers that retry at once could preempt each other forever.
   */
  private act(server: string, type: ServerEvent['type']): Promise<void> {
    const { run, group, random, promptTimers } = this;
    return group.act(server, type, () =>
      new LogGroup(run, random.shuffle(group.members)).firePromptTimers(promptTimers, this.isDone),
    );
  }

  private readonly isDone = (): boolean => !this.group.members.some(this.isBehind);

  private readonly isBehind = (server: string): boolean => {
    const { recovering, decided } = this.run.stateOf(server);
    const isNew = (value: unknown) =>
      listCommandsOfSlot(value).some((command) => this.newCommands.has(command));
    return recovering || this.newCommands.size === 0 || !Object.values(decided).some(isNew);
  };

  private countDecidedBacklog(): number {
    return sumOf(this.group.members, (server) => {
      const decided = new Set(Object.values(this.run.stateOf(server).decided).flatMap(listCommandsOfSlot));
      return this.backlog.filter((command) => decided.has(command)).length;
    });
  }

  private describeStall(roundStarts: readonly number[]): FailedEnding {
    const connected = this.group.members.toSorted();
    const recovering = connected.find((server) => this.run.stateOf(server).recovering);
    let failure = `no new command is decided by ${connected.filter(this.isBehind).join(', ')}`;
    if (this.newCommands.size === 0) failure = 'none of them becomes the leader';
    else if (recovering) failure = `${recovering} is still recovering`;
    return {
      length: roundStarts[SHOWN_ROUNDS]! - 1,
      recovery: { connected, start: roundStarts[0]!, repeatsFrom: roundStarts[SHOWN_ROUNDS - 1]! },
      facts: `${connected.join(', ')} of ${this.run.actors.length} servers stay connected for ${roundStarts.length} rounds, but ${failure}`,
    };
  }
}
