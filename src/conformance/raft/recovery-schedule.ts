/**
 * The fair schedule that follows the faults of a walk. The connected servers get every message, in order, and take
 * *rounds*. In each round, the leader may get a command, or else a server times out. Then every timer fires, and
 * every call that still waits fails. Nobody times out before the timers of an election have finished.
 *
 * The schedule must let every legal Raft make progress, so it errs on the side of patience.
 */
import type { SteeredRun } from '../../../model-check/internal.ts';
import type { RaftServerState } from '../programs/server-state.ts';
import { Group } from '../servers/group.ts';
import { type Cluster, type ExternalServerEvent, lastIndexOf, type ServerMessage } from './cluster.ts';

export type ServerRun = SteeredRun<RaftServerState, ServerMessage, ExternalServerEvent>;

/** A server times out this often in a row, since a rival's first request may only depose a candidate. */
const TIMEOUTS_PER_TURN = 3;
/** The turns of each server. The first may only spread the highest term, or end the trust in an old leader. */
const TURNS_PER_SERVER = 3;
/** A timer may stand for one tick of a clock, so that not every round sends a heartbeat. */
const ROUNDS_PER_HEARTBEAT = 10;
/** A leader whose timers change its state, but send nothing, may take up to this many rounds for a heartbeat. */
const MAX_ROUNDS_PER_HEARTBEAT = 200;
/** The heartbeats or commands that a leader gets beyond the two for each entry, which back up and catch up. */
const SPARE_ATTEMPTS = 6;
/** A livelock fills every exchange of hundreds of rounds, so the exchanges are short. */
const MAX_DELIVERIES_PER_SERVER = 20;

export class RecoverySchedule {
  /** The number of the run's steps at the start of each round. */
  readonly rounds: number[] = [];
  readonly connected: readonly string[];
  /** For each server that has timed out, whether it has ever raised its term or sent a message in that step. */
  readonly hasCampaigned = new Map<string, boolean>();
  readonly group: Group<RaftServerState, ServerMessage, ExternalServerEvent>;
  private readonly run: ServerRun;
  private readonly cluster: Cluster;
  /** The leader that has accepted new commands, and the index of the first. */
  private target: { readonly leader: string; readonly term: number; readonly index: number } | undefined;
  private timeoutCount = 0;
  private commandCount = 0;
  /** The round from which a timer fires again, by its name. A timer that has deposed a leader must wait. */
  private readonly resumeRoundByTimer = new Map<string, number>();

  /** @param connected the servers in the order in which they time out */
  constructor(run: ServerRun, cluster: Cluster, connected: readonly string[]) {
    this.run = run;
    this.cluster = cluster;
    this.connected = connected;
    this.group = new Group(run, connected, MAX_DELIVERIES_PER_SERVER);
  }

  /** The connected leader of the highest term that a connected server has. Nobody times out while there is one. */
  get leader(): string | undefined {
    const states = this.connected.map((server) => this.run.stateOf(server));
    const highestTerm = Math.max(...states.map(({ term }) => term));
    return this.connected[states.findIndex(({ role, term }) => role === 'leader' && term === highestTerm)];
  }

  /** The index for the first new command of the current leader, if that leader has been given a command. */
  get newIndex(): number | undefined {
    return this.isTargetOf(this.leader) ? this.target?.index : undefined;
  }

  /** Takes rounds until a new command is committed on all connected servers, and returns whether that happened. */
  async recover(): Promise<boolean> {
    const { run, connected, group } = this;
    const maxAttempts = SPARE_ATTEMPTS + 2 * Math.max(...connected.map((server) => this.lastIndexOf(server)));
    const maxTimeouts = TURNS_PER_SERVER * TIMEOUTS_PER_TURN * connected.length;
    let isQuiet = true;
    let silentTicks = 0;
    let roundsPerHeartbeat = ROUNDS_PER_HEARTBEAT;
    const awaitsHeartbeat = () => silentTicks > 0 && silentTicks < MAX_ROUNDS_PER_HEARTBEAT;
    const hasRoundsLeft = () => this.rounds.length < maxTimeouts + maxAttempts * roundsPerHeartbeat;
    while ((hasRoundsLeft() || awaitsHeartbeat()) && !run.isOver) {
      this.rounds.push(run.length);
      await group.exchange();
      await group.finishTimers(() => this.leader !== undefined);
      const { leader } = this;
      const isCommandDue =
        isQuiet || this.rounds.length % ROUNDS_PER_HEARTBEAT === 0 || !this.isTargetOf(leader);
      let hasActed = true;
      if (leader === undefined && this.timeoutCount < maxTimeouts) await this.timeOut();
      else if (leader !== undefined && isCommandDue && this.commandCount < maxAttempts)
        await this.giveCommand(leader);
      else hasActed = false;

      const statesBefore = connected.map((server) => run.stateOf(server));
      const sendsBefore = run.sends.length;
      await this.fireTimersAndFailCalls();
      if (this.isTargetCommitted()) return true;
      isQuiet = connected.every((server, position) => run.stateOf(server) === statesBefore[position]);
      const isSilent = run.sends.length === sendsBefore;
      if (!isSilent && awaitsHeartbeat()) roundsPerHeartbeat = Math.max(roundsPerHeartbeat, silentTicks + 1);
      silentTicks = isSilent && !isQuiet && leader !== undefined ? silentTicks + 1 : 0;
      const hasAttemptsLeft = leader !== undefined && this.commandCount < maxAttempts;
      const isWaiting = [...this.resumeRoundByTimer.values()].some((round) => round > this.rounds.length);
      if (isQuiet && !hasActed && !hasAttemptsLeft && !isWaiting && !group.hasMessagesInTransit) break;
    }
    return false;
  }

  private lastIndexOf(server: string): number {
    return lastIndexOf(this.cluster.logOf(server, this.run.stateOf(server)));
  }

  private isTargetOf(leader: string | undefined): boolean {
    const { target } = this;
    return target !== undefined && target.leader === leader && target.term === this.run.stateOf(leader).term;
  }

  private isTargetCommitted(): boolean {
    const { target, run } = this;
    return (
      target !== undefined && this.connected.every((server) => run.stateOf(server).commit >= target.index)
    );
  }

  private async timeOut(): Promise<void> {
    if (this.timeoutCount === 0) await this.exposeOldLeaders();
    const candidates = this.connected.filter((server) => this.run.stateOf(server).role !== 'leader');
    const turn = Math.floor(this.timeoutCount++ / TIMEOUTS_PER_TURN);
    const server = candidates[turn % candidates.length]!;
    const [{ term }, sendCount] = [this.run.stateOf(server), this.run.sends.length];
    await this.group.take(server, { type: 'time-out' });
    if (!this.hasCampaigned.get(server))
      this.hasCampaigned.set(
        server,
        this.run.sends.length > sendCount || this.run.stateOf(server).term > term,
      );
  }

  /**
   * A leader without heartbeats hears of a later term only in the reply to a command. Until then it does not time
   * out, although it may have the only log that can win a pre-vote.
   */
  private async exposeOldLeaders(): Promise<void> {
    for (const server of this.connected)
      if (this.run.stateOf(server).role === 'leader' && !this.cluster.capabilitiesOf(server).timers)
        await this.group.act(server, 'command');
  }

  private async giveCommand(leader: string): Promise<void> {
    if (!this.isTargetOf(leader)) {
      this.target = { leader, term: this.run.stateOf(leader).term, index: this.lastIndexOf(leader) + 1 };
      this.commandCount = 0;
    }
    this.commandCount += 1;
    await this.group.act(leader, 'command');
  }

  private async fireTimersAndFailCalls(): Promise<void> {
    const { group } = this;
    const round = this.rounds.length;
    for (const server of this.connected)
      for (const event of group.listEvents(server, 'timer')) {
        const { name } = Object(event);
        if (round < (this.resumeRoundByTimer.get(name) ?? 0)) continue;
        const { leader } = this;
        await group.take(server, event);
        // Such a timer stands for a silence that a connected leader does not have. Each pause is longer than the last.
        if (leader !== undefined && this.leader !== leader)
          this.resumeRoundByTimer.set(name, 2 * round + ROUNDS_PER_HEARTBEAT);
      }
    for (const server of this.connected)
      for (const event of group.listEvents(server, 'fail'))
        if (!group.hasMessagesInTransit) await group.take(server, event);
  }
}
