/** Ends each walk with fair rounds among a majority, which must then decide a new command. */
import type {
  Envelope,
  FailedEnding,
  RandomStream,
  StopReason,
  WalkEnding,
  Warning,
} from '../../../model-check/internal.ts';
import { sumOf } from '../../support/collections.ts';
import type { CheckLimits } from '../programs/limits.ts';
import { RECOVERS_PROPERTY } from '../servers/walks.ts';
import { countDecisions, Group, listServers, majorityOf, sortByLastReceipt } from './group.ts';
import type { LogRun } from './log-run.ts';
import { listCommandsOfSlot, NEEDS_TIMEOUT } from './properties.ts';
import type { ObservedServer, ServerEvent } from './protocol.ts';
import { listTimedOut, probeSilentFollowers } from './timeouts.ts';
import type { Traits } from './traits.ts';

export const RECOVERS = {
  name: RECOVERS_PROPERTY,
  kind: 'requirement',
  statement: 'After the faults, every server of a connected majority decides a new command.',
} as const;

const MAX_ROUNDS = 60;
/** Servers that count ticks wait for one timeout after another. With leases of 10 ticks, a library has needed 50. */
const MAX_TICK_ROUNDS = 200;
/** The rounds between two elections against a leader, which let the first election finish. */
const ROUNDS_PER_ELECTION = 5;
/** The rounds if a stall would not be reported. They still bring conflicting decisions to light. */
const MAX_UNJUDGED_ROUNDS = 6;
/** A report shows this many rounds. Each of them has commands, and later only every fifth round has. */
const SHOWN_ROUNDS = 3;
/** No further round begins after this many steps. Only servers that flood one another get there. */
const MAX_STEPS = 20_000;
/** Replaces `MAX_STEPS` while a stall is shortened, because shortening takes the rounds many times. */
const MAX_BRIEF_STEPS = 400;
/**
 * A long walk may leave a backlog of hundreds of commands, behind which a new command has to wait. The rounds therefore
 * go on beyond their limits, until no command of the backlog has been decided for this fraction of a limit.
 */
const BACKLOG_PATIENCE = 0.5;

/** The end of the latest round in which a server has decided a command of the backlog for the first time. */
interface Progress {
  readonly round: number;
  readonly length: number;
}

export class Recovery implements WalkEnding<ObservedServer, Envelope, ServerEvent> {
  readonly property = RECOVERS;
  warning: Warning | undefined;
  /** Why the rounds of some walk were cut short, so that the walks do not count as finished. */
  stopReason: StopReason | null = null;
  private readonly limits: CheckLimits;
  private readonly traits: Traits;
  private onStall: 'fail' | 'warn' | 'ignore';

  /** A stall is a warning by default, since the wrapper's timers may be its cause. */
  constructor(selectedProperties: readonly string[] | undefined, limits: CheckLimits, traits: Traits) {
    this.traits = traits;
    this.limits = limits;
    if (!selectedProperties) this.onStall = 'warn';
    else this.onStall = selectedProperties.includes(RECOVERS.name) ? 'fail' : 'ignore';
  }

  async finishBriefly(run: LogRun, random: RandomStream): Promise<FailedEnding | undefined> {
    return await this.finish(run, random, MAX_BRIEF_STEPS);
  }

  async finish(run: LogRun, random: RandomStream, maxSteps = MAX_STEPS): Promise<FailedEnding | undefined> {
    const shuffled = random.shuffle(listServers(run));
    const order = random.nextChance(0.7) ? sortByLastReceipt(run, shuffled) : shuffled;
    // If a server has decided too early, the servers that know least may now decide something else.
    if (random.nextChance(0.8)) order.sort((a, b) => countDecisions(run, a) - countDecisions(run, b));
    // A recovering server does not count towards the majority. It is always connected, so that it cannot stay stuck.
    const leftOut = order.filter((server) => !run.stateOf(server).recovering).slice(majorityOf(run));
    const members = random.nextChance(0.2) ? order : order.filter((server) => !leftOut.includes(server));
    const countsTicks = !order.some((server) => run.stateOf(server).timers.includes('election'));
    const rounds = countsTicks ? MAX_TICK_ROUNDS : MAX_ROUNDS;
    const maxRounds = this.onStall === 'ignore' ? MAX_UNJUDGED_ROUNDS : rounds;
    // Otherwise a timeout would start a new ballot before the answers to the current one have left. The order varies,
    // because two proposers that retry at once could preempt each other forever in a fixed order.
    const promptTimers = this.traits.hasOnlyPromptTimers ? [] : this.traits.promptTimers;
    const endWaits = (isDone: () => boolean) =>
      new Group(run, random.shuffle(members)).firePromptTimers(promptTimers, isDone);
    // The commands of a stalled attempt are no backlog for the next one.
    const oldCommands = run.moves.flatMap(({ event }) => (event.type === 'command' ? event.command : []));
    const findStall = (listCandidates?: () => string[]) => {
      const maxLength = run.length + maxSteps;
      return takeRounds(run, members, oldCommands, endWaits, listCandidates, (round, progress) => {
        this.stopReason ??= this.limits.getStopReason();
        if (this.stopReason) return false;
        if (round < maxRounds && (round <= SHOWN_ROUNDS || run.length < maxLength)) return true;
        if (!progress || this.onStall === 'ignore') return false;
        return (
          round - progress.round < BACKLOG_PATIENCE * maxRounds &&
          run.length - progress.length < BACKLOG_PATIENCE * maxSteps
        );
      });
    };
    const stall = await findStall();
    if (!stall || this.stopReason || this.onStall === 'ignore') return undefined;
    const stalledMoves = run.moves.slice(stall.length);
    const probeStart = run.length;
    const hasProbeHelped = await probeSilentFollowers(run, members, /* stallStart */ stall.length);
    // The answers to the probe show that a server follows its leader only if they have led to a decision.
    const countsFrom = hasProbeHelped ? probeStart : run.length;
    if (run.isOver) return undefined;
    // A deposed leader need not be told so, because the followers that ignore that leader time out.
    const listCandidates = () =>
      listTimedOut(
        run,
        members,
        [...stalledMoves, ...run.moves.slice(countsFrom)],
        this.traits.mayLeaderTimeOut,
      );
    if (listCandidates().length > 0 && !(await findStall(listCandidates))) {
      run.reachedGoals.add(NEEDS_TIMEOUT);
      return undefined;
    }
    if (this.stopReason) return undefined;
    if (this.onStall === 'fail') return stall;
    this.onStall = 'ignore';
    this.warning = {
      name: 'no-recovery',
      text: `${stall.facts}. Either the server has a bug, or its wrapper lacks a timer. To see the run, add --property recovers`,
    };
    return undefined;
  }
}

/**
 * @param oldCommands the commands that the servers have got before the faults ended
 * @param endWaits fires the timers that messages wait for
 * @param listCandidates returns the servers whose timer `election` may fire although another server leads
 */
async function takeRounds(
  run: LogRun,
  members: readonly string[],
  oldCommands: readonly string[],
  endWaits: (isDone: () => boolean) => Promise<void>,
  listCandidates: (() => string[]) | undefined,
  mayBegin: (round: number, progress: Progress | undefined) => boolean,
): Promise<FailedEnding | undefined> {
  const group = new Group(run, members);
  const newCommands = new Set<unknown>();
  const isRecovering = (server: string) => run.stateOf(server).recovering;
  const isNew = (value: unknown) => listCommandsOfSlot(value).some((command) => newCommands.has(command));
  const isBehind = (server: string) =>
    isRecovering(server) || !Object.values(run.stateOf(server).decided).some(isNew);
  const act = (server: string, type: ServerEvent['type']) =>
    group.act(server, type, () => endWaits(() => !members.some(isBehind)));
  const countOldCommands = (server: string) => {
    const decided = new Set(Object.values(run.stateOf(server).decided).flatMap(listCommandsOfSlot));
    return oldCommands.filter((command) => decided.has(command)).length;
  };
  const roundStarts: number[] = [];
  let progress: Progress | undefined;
  let oldCommandCount: number | undefined;
  // A message from before the end of the faults could do the work of a missing timer.
  run.undelivered.clear();
  for (let round = 0; mayBegin(round, progress); round++) {
    roundStarts.push(run.length + 1);
    if (listCandidates && round % ROUNDS_PER_ELECTION === 0) {
      const candidates = listCandidates();
      const candidate = candidates[(round / ROUNDS_PER_ELECTION) % candidates.length];
      if (candidate !== undefined) await act(candidate, 'election');
    }
    for (const server of members) {
      await act(server, 'start');
      if (!group.hasLeader) await act(server, 'election');
      if (round < SHOWN_ROUNDS || round % 5 === 0 || newCommands.size === 0) {
        for (const event of run.listOwnEvents(server))
          if (event.type === 'command') newCommands.add(event.command);
        await act(server, 'command');
      }
      if (members.some(isBehind)) await act(server, 'timer');
      if (run.isOver || !members.some(isBehind)) return undefined;
    }
    const count = sumOf(members, countOldCommands);
    if (count > (oldCommandCount ?? count)) progress = { round, length: run.length };
    oldCommandCount = count;
  }
  const connected = members.toSorted();
  let failure = `no new command is decided by ${connected.filter(isBehind).join(', ')}`;
  if (newCommands.size === 0) failure = 'none of them becomes the leader';
  else if (connected.some(isRecovering)) failure = `${connected.find(isRecovering)} is still recovering`;
  return {
    length: roundStarts[SHOWN_ROUNDS]! - 1,
    recovery: {
      connected,
      start: roundStarts[0]!,
      repeatsFrom: roundStarts[SHOWN_ROUNDS - 1]!,
    },
    facts: `${connected.join(', ')} of ${run.actors.length} servers stay connected for ${roundStarts.length} rounds, but ${failure}`,
  };
}
