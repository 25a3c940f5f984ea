/** Ends each walk with fair rounds among a majority, which must then decide a new command and answer a read. */
import type { Envelope, FailedEnding, RandomStream, WalkEnding } from '../../../model-check/internal.ts';
import type { CheckLimits } from '../programs/limits.ts';
import { type Endings, RECOVERS, withDoubt } from '../servers/recovery.ts';
import { findUnansweredRead } from '../servers/unanswered-read.ts';
import { countDecisions, LogGroup, listServers, majorityOf, sortByLastReceipt } from './group.ts';
import type { LogRun } from './log-run.ts';
import { NEEDS_TIMEOUT } from './properties.ts';
import type { ObservedServer, ServerEvent } from './protocol.ts';
import { type Patience, RecoverySchedule } from './recovery-schedule.ts';
import { listTimedOut, probeSilentFollowers } from './timeouts.ts';
import type { Traits } from './traits.ts';

type Ending = WalkEnding<ObservedServer, Envelope, ServerEvent>;

const CHANCES = {
  /** The servers that have received nothing for longest are the first to be connected. */
  prefersLeftOut: 0.7,
  /** If a server has decided too early, the servers that have decided least may now decide something else. */
  prefersUninformed: 0.8,
  /** Otherwise only a bare majority is connected. */
  connectsEveryone: 0.2,
};

const MAX_ROUNDS = 60;
/** Servers that count ticks wait for one timeout after another. With leases of 10 ticks, a library has needed 50. */
const MAX_TICK_ROUNDS = 200;
/** Only servers that flood one another take this many steps. */
const MAX_STEPS = 20_000;
/** Replaces `MAX_STEPS` while a stall is shortened, because shortening takes the rounds many times. */
const MAX_BRIEF_STEPS = 400;
/** If a stall would not be reported, a few rounds still bring conflicting decisions to light. */
const UNJUDGED: Patience = { rounds: 6, steps: MAX_STEPS, waitsForBacklog: false };

/** The checker does not know what the timers of a server stand for, so no stall is sure to be a bug. */
const DOUBT = 'its wrapper lacks a timer';

export function createEndings(
  traits: Traits,
  limits: CheckLimits,
): Endings<ObservedServer, Envelope, ServerEvent> {
  const isOutOfTime = () => limits.getStopReason() !== null;
  const createSchedule = (run: LogRun, random: RandomStream) =>
    new RecoverySchedule(run, new LogGroup(run, drawMembers(run, random)), random, traits, isOutOfTime);
  const judgeWithin =
    (maxSteps: number): Ending['finish'] =>
    async (run, random) => {
      const stall = await findStall(run as LogRun, createSchedule(run as LogRun, random), traits, maxSteps);
      return stall && !isOutOfTime() ? withDoubt(stall, DOUBT) : undefined;
    };
  const finishUnjudged: Ending['finish'] = async (run, random) => {
    await createSchedule(run as LogRun, random).takeRounds(UNJUDGED);
    return undefined;
  };
  return {
    recovery: {
      property: RECOVERS,
      finish: judgeWithin(MAX_STEPS),
      finishBriefly: judgeWithin(MAX_BRIEF_STEPS),
    },
    doubtsEveryStall: true,
    unjudged: { property: RECOVERS, finish: finishUnjudged },
  };
}

/** Returns the servers that stay connected, in the order in which they act. */
function drawMembers(run: LogRun, random: RandomStream): string[] {
  const happens = (name: keyof typeof CHANCES) => random.nextChance(CHANCES[name]);
  const shuffled = random.shuffle(listServers(run));
  const order = happens('prefersLeftOut') ? sortByLastReceipt(run, shuffled) : shuffled;
  if (happens('prefersUninformed')) order.sort((a, b) => countDecisions(run, a) - countDecisions(run, b));
  if (happens('connectsEveryone')) return order;
  // A recovering server does not count towards the majority. It is always connected, so that it cannot stay stuck.
  const leftOut = order.filter((server) => !run.stateOf(server).recovering).slice(majorityOf(run));
  return order.filter((server) => !leftOut.includes(server));
}

async function findStall(
  run: LogRun,
  schedule: RecoverySchedule,
  traits: Traits,
  maxSteps: number,
): Promise<FailedEnding | undefined> {
  const { group } = schedule;
  const start = run.length + 1;
  const countsTicks = !listServers(run).some((server) => run.stateOf(server).timers.includes('election'));
  const patience = {
    rounds: countsTicks ? MAX_TICK_ROUNDS : MAX_ROUNDS,
    steps: maxSteps,
    waitsForBacklog: true,
  };
  const stall = await schedule.takeRounds(patience);
  if (stall && !(await isEndedByTimeouts(run, schedule, traits, patience, stall))) return stall;
  const listLeaders = () => group.members.filter((server) => run.stateOf(server).leads);
  return await findUnansweredRead(run, group, listLeaders, start);
}

/** A deposed leader need not be told so, because the followers that ignore that leader time out. */
async function isEndedByTimeouts(
  run: LogRun,
  schedule: RecoverySchedule,
  { mayLeaderTimeOut }: Traits,
  patience: Patience,
  stall: FailedEnding,
): Promise<boolean> {
  const { members } = schedule.group;
  const stalledMoves = run.moves.slice(stall.length);
  const probeStart = run.length;
  const hasProbeHelped = await probeSilentFollowers(run, members, /* stallStart */ stall.length);
  // The answers to the probe show that a server follows its leader only if they have led to a decision.
  const countsFrom = hasProbeHelped ? probeStart : run.length;
  const listCandidates = () =>
    listTimedOut(run, members, [...stalledMoves, ...run.moves.slice(countsFrom)], mayLeaderTimeOut);
  if (listCandidates().length === 0 || (await schedule.takeRounds(patience, listCandidates))) return false;
  run.reachedGoals.add(NEEDS_TIMEOUT);
  return true;
}
