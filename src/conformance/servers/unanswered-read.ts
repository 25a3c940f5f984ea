/** The part of `recovers` that asks the leader of a recovered group for a read. */
import type { Envelope, FailedEnding, StepEvent } from '../../../model-check/internal.ts';
import { formatCount, formatList } from '../../support/words.ts';
import type { Group } from './group.ts';
import type { LiveRun } from './live-run.ts';
import type { AnyServerEvent } from './live-server.ts';
import { withDoubt } from './recovery.ts';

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
        if (!leaders.includes(server)) await fire();
        else if (isHeld(name, due.getOrInsert(name, due.size))) heldTimers.set(`${server} ${name}`, fire);
        else {
          const sendCount = run.sends.length;
          await fire();
          if (run.sends.length > sendCount) senders.add(name);
        }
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
  onTimer: (server: string, timer: StepEvent<M, E>) => Promise<void>,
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
