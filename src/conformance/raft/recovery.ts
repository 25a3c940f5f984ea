/** The property `recovers`, which is tested at the end of each walk by episodes. */

import type { FailedEnding, RandomStream, WalkEnding, Warning } from '../../../model-check/internal.ts';
import { formatCount } from '../../support/words.ts';
import type { RaftServerState } from '../programs/server-state.ts';
import { RECOVERS_PROPERTY } from '../servers/walks.ts';
import {
  type Cluster,
  type ExternalServerEvent,
  lastIndexOf,
  listServersWith,
  type ServerMessage,
} from './cluster.ts';
import { describeMissingProgress } from './missing-progress.ts';
import { isFilledList } from './recorded-responses.ts';
import { RecoverySchedule, type ServerRun } from './recovery-schedule.ts';

export const RECOVERS = {
  name: RECOVERS_PROPERTY,
  kind: 'requirement',
  statement: 'When the faults of a walk end, a connected majority commits a new command on all its servers.',
} as const;

/** A livelock can fill hundreds of rounds that all differ. Describing each step would take minutes. */
const MAX_SHOWN_FAIR_STEPS = 300;

export class Recovery implements WalkEnding<RaftServerState, ServerMessage, ExternalServerEvent> {
  readonly property = RECOVERS;
  /** Describes the first stall that may be the fault of the wrapper. */
  warning: Warning | undefined;
  private readonly cluster: Cluster;
  private readonly isSelected: boolean;
  private readonly connected: readonly string[] | undefined;
  private readonly wrapperGap: string | undefined;

  /**
   * @param isSelected whether the user has asked for the property, which makes every stall a violation
   * @param connected the servers that must recover, which are otherwise drawn for each walk
   * @param wrapperGap what the wrapper may lack in any stall
   */
  constructor(cluster: Cluster, isSelected: boolean, connected?: readonly string[], wrapperGap?: string) {
    this.wrapperGap = wrapperGap;
    this.connected = connected;
    this.cluster = cluster;
    this.isSelected = isSelected;
  }

  async finish(run: ServerRun, random: RandomStream): Promise<FailedEnding | undefined> {
    const { cluster } = this;
    const { servers, quorums } = cluster;
    const excusesEveryStall = this.wrapperGap || listServersWith(cluster, 'timers').length < servers.length;
    // Each further stall would only repeat the warning.
    if (this.warning && excusesEveryStall) return undefined;
    const size = random.nextChance(0.4) ? servers.length : Math.max(quorums.election, quorums.commit);
    const order = random.shuffle(servers);
    // Without their leader, the servers must also show that they can elect one.
    const rankOf = (server: string) => Number(run.stateOf(server).role === 'leader');
    if (random.nextChance(0.5)) order.sort((a, b) => rankOf(a) - rankOf(b));
    const connected = this.connected ?? order.slice(0, size);
    // A message from before the end of the faults could do the work of a missing timer.
    run.undelivered.clear();

    const stall = await findStall(run, cluster, connected);
    const wrapperGap = this.wrapperGap ?? stall?.wrapperGap;
    if (!stall || this.isSelected || wrapperGap === undefined) return stall?.ending;
    this.warning ??= {
      name: 'no-recovery',
      text: `after the faults of a walk, ${stall.ending.facts}. Either the server has a bug, or ${wrapperGap}. To see the run, add --property recovers`,
    };
    return undefined;
  }
}

interface Stall {
  readonly ending: FailedEnding;
  /** What the wrapper may lack, if that could explain the stall. */
  readonly wrapperGap: string | undefined;
}

/** Ends the faults of a run, and describes how the connected servers stall. Returns undefined if they recover. */
export async function findStall(
  run: ServerRun,
  cluster: Cluster,
  connected: readonly string[],
): Promise<Stall | undefined> {
  const start = run.length + 1;
  const firstFairSend = run.sends.length;
  const schedule = new RecoverySchedule(run, cluster, connected);
  if ((await schedule.recover()) || run.isOver) return undefined;

  const { rounds } = schedule;
  const { first, end } = findRepeatingRounds(schedule, run);
  const repeatingMoves = run.moves.slice(rounds[first]?.moves);
  const describeServer = (server: string) => {
    const state = run.stateOf(server);
    const isSilent = !run.sends.some(
      ({ sentBy }) => sentBy.actor === server && repeatingMoves.includes(sentBy),
    );
    const isDeaf = !repeatingMoves.some(({ actor, send }) => actor === server && send);
    const silence = [...(isDeaf ? ['receives nothing'] : []), ...(isSilent ? ['sends nothing'] : [])].join(
      ' and ',
    );
    const lastIndex = lastIndexOf(cluster.logOf(server, state));
    return `${server} (${state.role}, term ${state.term}) has committed ${state.commit} of ${formatCount(lastIndex, 'entry', 'entries')}${silence && `, and ${silence}`}`;
  };
  const names = connected.toSorted();
  const facts = `${names.join(', ')} stay connected for ${formatCount(rounds.length, 'round')}, but ${describeMissingProgress(run, cluster, schedule)}. In the end, ${names.map(describeServer).join('; ')}`;
  const recovery = { connected: [...connected], start, repeatsFrom: (rounds[first]?.steps ?? 0) + 1 };
  const length = Math.min(rounds[end]?.steps ?? run.length, start + MAX_SHOWN_FAIR_STEPS);
  return {
    ending: { facts, length, recovery },
    wrapperGap: findWrapperGap(run, cluster, schedule, firstFairSend),
  };
}

/**
 * Returns the range of rounds that shows what repeats. Terms and indexes keep growing, so rounds are compared by who
 * takes which type of step. The range starts where the rounds come to be of the kinds of the schedule's second half.
 */
function findRepeatingRounds({ rounds }: RecoverySchedule, run: ServerRun): { first: number; end: number } {
  const kinds = rounds.map(({ moves }, index) =>
    run.moves
      .slice(moves, rounds[index + 1]?.moves)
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
