/** The property `recovers`, which is tested at the end of each walk by episodes. */

import type { FailedEnding, RandomStream } from '../../../model-check/internal.ts';
import { formatCount } from '../../support/words.ts';
import type { RaftServerState } from '../programs/server-state.ts';
import { type Endings, RECOVERS, withDoubt } from '../servers/recovery.ts';
import { findUnansweredRead } from '../servers/unanswered-read.ts';
import {
  type Cluster,
  type ExternalServerEvent,
  lastIndexOf,
  listServersWith,
  type ServerMessage,
} from './cluster.ts';
import { describeMissingProgress } from './missing-progress.ts';
import type { RaftRun } from './raft-run.ts';
import { isFilledList } from './recorded-responses.ts';
import { RecoverySchedule, type ServerRun } from './recovery-schedule.ts';

const CHANCES = {
  /** Otherwise only a quorum is connected. */
  connectsEveryone: 0.4,
  /** Without their leader, the servers must also show that they can elect one. */
  leavesLeaderOut: 0.5,
};

/** A livelock can fill hundreds of rounds that all differ. Describing each step would take minutes. */
const MAX_SHOWN_FAIR_STEPS = 300;

/**
 * @param connected the servers that must recover, which are otherwise drawn for each walk
 * @param wrapperGap what the wrapper may lack in any stall
 */
export function createEndings(
  cluster: Cluster,
  connected?: readonly string[],
  wrapperGap?: string,
): Endings<RaftServerState, ServerMessage, ExternalServerEvent> {
  async function finish(run: RaftRun, random: RandomStream): Promise<FailedEnding | undefined> {
    const schedule = new RecoverySchedule(run, cluster, connected ?? drawConnected(run, cluster, random));
    const start = run.length + 1;
    const firstFairSend = run.sends.length;
    // A message from before the end of the faults could do the work of a missing timer.
    run.undelivered.clear();
    const hasCommitted = await schedule.recover();
    if (run.isOver) return undefined;
    const stall = hasCommitted
      ? await findUnansweredRead(run, schedule.group, () => [schedule.leader ?? []].flat(), start)
      : describeStall(run, cluster, schedule, start);
    return stall && withDoubt(stall, wrapperGap ?? findWrapperGap(run, cluster, schedule, firstFairSend));
  }
  return {
    recovery: { property: RECOVERS, finish: (run, random) => finish(run as RaftRun, random) },
    doubtsEveryStall:
      wrapperGap !== undefined || listServersWith(cluster, 'timers').length < cluster.servers.length,
  };
}

/** Returns the servers that stay connected, in the order in which they time out. */
function drawConnected(run: ServerRun, { servers, quorums }: Cluster, random: RandomStream): string[] {
  const connectsEveryone = random.nextChance(CHANCES.connectsEveryone);
  const order = random.shuffle(servers);
  const rankOf = (server: string) => Number(run.stateOf(server).role === 'leader');
  if (random.nextChance(CHANCES.leavesLeaderOut)) order.sort((a, b) => rankOf(a) - rankOf(b));
  return connectsEveryone ? order : order.slice(0, Math.max(quorums.election, quorums.commit));
}

/** @param start the number of the first step after the faults */
function describeStall(
  run: RaftRun,
  cluster: Cluster,
  schedule: RecoverySchedule,
  start: number,
): FailedEnding {
  const { rounds, connected } = schedule;
  const { first, end } = findRepeatingRounds(schedule, run);
  const repeatingMoves = run.moves.slice(rounds[first]);
  const describeServer = (server: string) => {
    const state = run.stateOf(server);
    const isSilent = !repeatingMoves.some(({ actor, sent }) => actor === server && sent.length > 0);
    const isDeaf = !repeatingMoves.some(({ actor, send }) => actor === server && send);
    const silence = [...(isDeaf ? ['receives nothing'] : []), ...(isSilent ? ['sends nothing'] : [])].join(
      ' and ',
    );
    const lastIndex = lastIndexOf(cluster.logOf(server, state));
    return `${server} (${state.role}, term ${state.term}) has committed ${state.commit} of ${formatCount(lastIndex, 'entry', 'entries')}${silence && `, and ${silence}`}`;
  };
  const names = connected.toSorted();
  const facts = `${names.join(', ')} stay connected for ${formatCount(rounds.length, 'round')}, but ${describeMissingProgress(run, cluster, schedule)}. In the end, ${names.map(describeServer).join('; ')}`;
  const recovery = { connected: [...connected], start, repeatsFrom: (rounds[first] ?? 0) + 1 };
  const length = Math.min(rounds[end] ?? run.length, start + MAX_SHOWN_FAIR_STEPS);
  return { facts, length, recovery };
}

/**
 * Returns the range of rounds that shows what repeats. Terms and indexes keep growing, so rounds are compared by who
 * takes which type of step. The range starts where the rounds come to be of the kinds of the schedule's second half.
 */
function findRepeatingRounds({ rounds }: RecoverySchedule, run: ServerRun): { first: number; end: number } {
  const kinds = rounds.map((moves, index) =>
    run.moves
      .slice(moves, rounds[index + 1])
      .map(({ actor, event, send }) => `${actor} ${String(send?.message.type ?? event.type)}`)
      .join(),
  );
  const lateKinds = new Set(kinds.slice(kinds.length >> 1));
  const first = kinds.findLastIndex((kind) => !lateKinds.has(kind)) + 1;
  const repeatedKinds = [...lateKinds].filter((kind) => kinds.indexOf(kind) < kinds.lastIndexOf(kind));
  return { first, end: Math.max(first, ...repeatedKinds.map((kind) => kinds.indexOf(kind, first))) + 1 };
}

/** Says what a wrapper may lack that a correct server would need to get out of a stall. */
function findWrapperGap(
  run: ServerRun,
  cluster: Cluster,
  { connected, leader }: RecoverySchedule,
  firstFairSend: number,
): string | undefined {
  if (connected.some((server) => !cluster.capabilitiesOf(server).timers))
    return 'it waits for a heartbeat or another timer, and its wrapper does not announce timers';
  if (leader === undefined || cluster.capabilitiesOf(leader).failingCalls) return undefined;
  if (isFilledList(run.stateOf(leader)['calls']))
    return `${leader} waits for calls that have been lost, and its wrapper does not announce failingCalls`;

  // Some libraries, such as etcd's, leave the transfer of a snapshot to their user, and wait to be told how it ended.
  const { term, commit } = run.stateOf(leader);
  const isWaitingFor = (follower: string) => {
    const lastSnapshot = run.sends.findLastIndex(
      ({ to, message }) => to === follower && message.type === 'install-snapshot' && message.term === term,
    );
    return run.stateOf(follower).commit <= commit && lastSnapshot !== -1 && lastSnapshot < firstFairSend;
  };
  return connected.some(isWaitingFor)
    ? `${leader} waits to be told that the transfer of a snapshot has failed, and its wrapper does not announce failingCalls`
    : undefined;
}
