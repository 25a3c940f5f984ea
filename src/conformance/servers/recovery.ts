/** What the two kinds of server share of the property `recovers`. Each kind has its own schedule for a new command. */
import type {
  Counterexample,
  Envelope,
  FailedEnding,
  WalkEnding,
  Warning,
  WarningPolicy,
} from '../../../model-check/internal.ts';
import { formatCount, formatList } from '../../support/words.ts';
import type { Group } from './group.ts';
import type { LiveRun } from './live-run.ts';
import type { AnyServerEvent } from './live-server.ts';

export const RECOVERS = {
  name: 'recovers',
  kind: 'requirement',
  statement:
    'After the faults, every server of a connected majority decides a new command, and their leader answers a read.',
} as const;

/**
 * What the walks do at a stall that the wrapper may cause. They end there with a warning, or give that warning and look
 * on for violations, or ignore such stalls.
 */
export type StallPolicy = 'end' | 'warn' | 'ignore';

/** The walks end at a stall only if its warning fails the check. */
export function chooseStallPolicy({ acceptedWarnings, strict = true }: WarningPolicy): StallPolicy {
  if (acceptedWarnings?.includes('no-recovery')) return 'ignore';
  return strict ? 'end' : 'warn';
}

/** How a kind of server ends its walks. */
export interface Endings<S, M extends Envelope, E> {
  /** Finds every stall, and gives a `doubt` to those that the wrapper may cause. */
  readonly recovery: WalkEnding<S, M, E>;
  readonly doubtsEveryStall: boolean;
  /** Replaces `recovery` if no stall would be reported. */
  readonly unjudged?: WalkEnding<S, M, E>;
}

/**
 * Returns the ending that checks `recovers`, or undefined if no stall would be reported.
 *
 * @param isSelected whether the user has asked for the property, which makes every stall a violation
 */
export function chooseRecovery<S, M extends Envelope, E>(
  { recovery, doubtsEveryStall }: Endings<S, M, E>,
  isSelected: boolean,
  policy: StallPolicy,
): WalkEnding<S, M, E> | undefined {
  if (isSelected)
    return mapStalls(recovery, ({ recovery: { doubt: _, ...sure }, ...stall }) => ({
      ...stall,
      recovery: sure,
    }));
  if (policy !== 'ignore') return recovery;
  return doubtsEveryStall
    ? undefined
    : mapStalls(recovery, (stall) => (stall.recovery.doubt ? undefined : stall));
}

function mapStalls<S, M extends Envelope, E>(
  { property, finish, finishBriefly }: WalkEnding<S, M, E>,
  change: (stall: FailedEnding) => FailedEnding | undefined,
): WalkEnding<S, M, E> {
  const map =
    (take: typeof finish): typeof finish =>
    async (run, random) => {
      const stall = await take(run, random);
      return stall && change(stall);
    };
  return { property, finish: map(finish), ...(finishBriefly && { finishBriefly: map(finishBriefly) }) };
}

export const withDoubt = (stall: FailedEnding, doubt: string | undefined): FailedEnding =>
  doubt === undefined ? stall : { ...stall, recovery: { ...stall.recovery, doubt } };

export const warnOfStall = ({ facts, recovery }: Counterexample): Warning => ({
  name: 'no-recovery',
  text: `${facts}. Either the server has a bug, or ${recovery?.doubt}`,
});

/** A leader may drop a read, as while it renews a lease, but not the second attempt too. */
const READ_ATTEMPTS = 2;
/** The wait for an answer ends after this many rounds in which some server has sent something. */
const MAX_ROUNDS_WITH_SENDS = 30;
/** A timer may be one tick of a clock, and an answer may need several heartbeats. */
const MAX_ROUNDS = 600;
const SHOWN_ROUNDS = 2;

/**
 * Gives a read to the leader of a group that has recovered, and describes the stall if no answer comes. The group then
 * gets no further request, because a read must not depend on one.
 *
 * @param listLeaders returns the members that believe that they lead. One answer is enough, and none is due after a
 *   change of leader.
 * @param start the number of the first step after the faults
 */
export async function findUnansweredRead<S, M extends Envelope, E extends AnyServerEvent>(
  run: LiveRun<S, M, E>,
  group: Group<S, M, E>,
  listLeaders: () => readonly string[],
  start: number,
): Promise<FailedEnding | undefined> {
  const leaders = listLeaders().filter((server) => group.listEvents(server, 'read').length > 0);
  let firstStall: FailedEnding | undefined;
  const listTimers = () => leaders.flatMap((leader) => group.listEvents(leader, 'timer').map(nameOf));
  // A timer may be the read's own deadline, so each timer of a leader is held back in one further attempt.
  let attempts = READ_ATTEMPTS;
  for (let attempt = 0; attempt < attempts && leaders.length > 0; attempt++) {
    const earlierTimers = listTimers();
    const ids = leaders.map((leader): string => Object(group.listEvents(leader, 'read')[0]).id);
    const isSettled = () =>
      run.isOver ||
      ids.some((id) => run.isAnswered(id)) ||
      leaders.some((leader) => !listLeaders().includes(leader));
    for (const leader of leaders) await group.act(leader, 'read');
    // The timers that the read has started come first, because a leader may step down without one of the others.
    const timers = new Set([
      ...listTimers().filter((name) => !earlierTimers.includes(name)),
      ...listTimers(),
    ]);
    if (attempt === 0) attempts += timers.size;
    const heldTimer = [...timers][attempt - READ_ATTEMPTS];
    const roundStarts = await takeIdleRounds(run, group, isSettled, heldTimer);
    if (heldTimer !== undefined && !run.isOver && isSettled() && !ids.some((id) => run.isAnswered(id)))
      return withDoubt(firstStall!, "one of the leader's timers ends every read before its answer");
    if (isSettled()) return undefined;
    const reads = leaders.map(
      (leader, index) => `the leader ${leader} does not answer the read ${ids[index]}`,
    );
    firstStall ??= {
      length: (roundStarts[SHOWN_ROUNDS] ?? run.length + 1) - 1,
      recovery: { connected: [...group.members], start, repeatsFrom: roundStarts[0]! },
      facts: `${group.members.toSorted().join(', ')} stay connected and decide a new command, but ${formatList(reads)} in ${formatCount(roundStarts.length, 'round')} without another request`,
    };
  }
  return firstStall;
}

const nameOf = (timer: unknown): string => Object(timer).name;

/** Fires all timers but `heldTimer`, and fails all pending calls, round after round. Returns the number of each round's first step. */
async function takeIdleRounds<S, M extends Envelope, E extends AnyServerEvent>(
  run: LiveRun<S, M, E>,
  group: Group<S, M, E>,
  isDone: () => boolean,
  heldTimer: string | undefined,
): Promise<number[]> {
  const starts: number[] = [];
  for (let withSends = 0; withSends < MAX_ROUNDS_WITH_SENDS && starts.length < MAX_ROUNDS && !isDone();) {
    const sendCount = run.sends.length;
    starts.push(run.length + 1);
    for (const server of group.members)
      for (const timer of group.listEvents(server, 'timer'))
        if (nameOf(timer) !== heldTimer) await group.take(server, timer);
    await group.actAll('fail');
    if (run.length < starts.at(-1)!) break;
    if (run.sends.length > sendCount) withSends += 1;
  }
  return starts;
}
