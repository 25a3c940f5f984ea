/** What the two kinds of server share of the property `recovers`. Each kind has its own schedule for a new command. */
import type {
  Counterexample,
  Envelope,
  FailedEnding,
  StepEvent,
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

/** The wait for an answer ends after this many rounds in which some server has sent something. */
const MAX_ROUNDS_WITH_SENDS = 30;
/** A timer may be one tick of a clock, and an answer may need several heartbeats. */
const MAX_ROUNDS = 600;
const SHOWN_ROUNDS = 2;
/** Each combination of this many timers is held back in an attempt of its own, and then so many others one by one. */
const MAX_COMBINED_TIMERS = 4;
const MAX_SINGLE_TIMERS = 12;
const DEADLINE_DOUBT = "the leader's own timers end every read before its answer";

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
  if (leaders.length === 0) return undefined;
  const listTimers = () => leaders.flatMap((leader) => group.listEvents(leader, 'timer').map(nameOf));

  /** @param isHeld gets the name of a leader's timer, and its place among those that have come due in this attempt */
  async function attemptRead(isHeld: (name: string, place: number) => boolean = () => false) {
    const ids = leaders.map((leader): string => Object(group.listEvents(leader, 'read')[0]).id);
    const isDone = () => run.isOver || ids.some((id) => run.isAnswered(id));
    const isDeposed = () => leaders.some((leader) => !listLeaders().includes(leader));
    const [due, senders] = [new Map<string, number>(), new Set<string>()];
    const heldTimers = new Map<string, () => Promise<unknown>>();
    const earlierTimers = new Set(listTimers());
    for (const leader of leaders) await group.act(leader, 'read');
    const startedTimers = new Set(listTimers()).difference(earlierTimers);
    const roundStarts = await takeIdleRounds(
      run,
      group,
      () => isDone() || isDeposed(),
      async (server, timer) => {
        const name = nameOf(timer);
        const fire = () => group.take(server, timer);
        if (!leaders.includes(server)) return await fire();
        if (isHeld(name, due.getOrInsert(name, due.size))) return heldTimers.set(`${server} ${name}`, fire);
        const sendCount = run.sends.length;
        await fire();
        return run.sends.length > sendCount && senders.add(name);
      },
    );
    // The next attempt must begin like this one.
    for (const fire of heldTimers.values()) if (!isDone() && !isDeposed()) await fire();
    const suspects = [
      ...startedTimers.difference(senders),
      ...new Set(due.keys()).difference(senders).difference(earlierTimers),
      ...earlierTimers.difference(senders),
      ...startedTimers,
    ];
    return {
      ids,
      roundStarts,
      due,
      suspects: [...new Set(suspects)],
      isDone: isDone(),
      isDeposed: isDeposed(),
    };
  }

  const first = await attemptRead();
  if (first.isDone || first.isDeposed) return undefined;
  const { ids, roundStarts } = first;
  const reads = leaders.map((leader, index) => `the leader ${leader} does not answer the read ${ids[index]}`);
  const stall: FailedEnding = {
    length: (roundStarts[SHOWN_ROUNDS] ?? run.length + 1) - 1,
    recovery: { connected: [...group.members], start, repeatsFrom: roundStarts[0]! },
    facts: `${group.members.toSorted().join(', ')} stay connected and decide a new command, but ${formatList(reads)} in ${formatCount(roundStarts.length, 'round')} without another request`,
  };
  // A leader may drop a read, as while it renews a lease, but not the second attempt too.
  const { due, suspects, isDone, isDeposed } = await attemptRead();
  if (isDone || isDeposed) return undefined;

  // Any timer may be a deadline for reads. Those that send nothing, or that the read has started, are held
  // back first, because the leader may step down without one of the others.
  const combined = suspects.slice(0, MAX_COMBINED_TIMERS);
  const combinations: string[][] = [[]];
  for (const name of combined) combinations.push(...combinations.map((set) => [...set, name]));
  const others = [...new Set([...suspects, ...due.keys()])].slice(combined.length);
  for (const held of [
    ...combinations.slice(1),
    ...others.slice(0, MAX_SINGLE_TIMERS).map((name) => [name]),
  ]) {
    // A server may give each timer a new name.
    const attempt = await attemptRead((name, place) =>
      held.some((suspect) => (due.has(name) ? name === suspect : place === due.get(suspect))),
    );
    if (attempt.isDone) return undefined;
    if (attempt.isDeposed) return withDoubt(stall, DEADLINE_DOUBT);
  }
  const isCertain = suspects.length <= MAX_COMBINED_TIMERS && others.length <= MAX_SINGLE_TIMERS;
  return withDoubt(stall, isCertain ? undefined : DEADLINE_DOUBT);
}

const nameOf = (timer: unknown): string => Object(timer).name;

/** Passes all timers to `onTimer`, and fails all pending calls, round after round. Returns the number of each round's first step. */
async function takeIdleRounds<S, M extends Envelope, E extends AnyServerEvent>(
  run: LiveRun<S, M, E>,
  group: Group<S, M, E>,
  isDone: () => boolean,
  onTimer: (server: string, timer: StepEvent<M, E>) => Promise<unknown>,
): Promise<number[]> {
  const starts: number[] = [];
  for (let withSends = 0; withSends < MAX_ROUNDS_WITH_SENDS && starts.length < MAX_ROUNDS && !isDone();) {
    const sendCount = run.sends.length;
    starts.push(run.length + 1);
    for (const server of group.members)
      for (const timer of group.listEvents(server, 'timer')) await onTimer(server, timer);
    await group.actAll('fail');
    if (run.length < starts.at(-1)!) break;
    if (run.sends.length > sendCount) withSends += 1;
  }
  return starts;
}
