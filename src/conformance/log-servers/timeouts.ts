/**
 * Finds the servers whose election timer could expire although a connected server believes that it leads.
 * An election repairs almost any stall, so the checker would hide bugs if it fired that timer without such evidence.
 */
import type { Envelope, Move } from '../../../model-check/internal.ts';
import { sumOf } from '../../support/collections.ts';
import { countDecisions, LogGroup, listServers } from './group.ts';
import type { LogRun } from './log-run.ts';
import type { ServerEvent } from './protocol.ts';

/**
 * A follower times out if it hears nothing from a leader, or if it answers nothing and may know a rival ballot.
 * Silence alone is no evidence, because a heartbeat needs no answer.
 */
export function listTimedOut(
  run: LogRun,
  members: readonly string[],
  stalledMoves: LogRun['moves'],
  includesLeaders = false,
): string[] {
  const leaders = members.filter((server) => run.stateOf(server).leads);
  if (leaders.length === 0) return [];
  const follows = (server: string, leader: string) => {
    const receipts = stalledMoves.filter(
      ({ actor, send }) => actor === server && send?.message.from === leader,
    );
    if (receipts.length === 0) return false;
    return receipts.some(({ sent }) => sent.length > 0) || !mayKnowRival(run, server, leader);
  };
  return members.filter(
    (server) =>
      run.stateOf(server).timers.includes('election') &&
      (leaders.includes(server) ? includesLeaders : !leaders.some((leader) => follows(server, leader))),
  );
}

/**
 * Returns whether an idle leader goes without the timer `election`. A leader that lists the timer has then started it,
 * to retry in a new ballot. Other wrappers list that timer in every state, although no leader would fire it.
 *
 * @param run a new run, which this function uses up
 */
export async function stopsElectionTimer(run: LogRun): Promise<boolean> {
  const servers = listServers(run);
  const group = new LogGroup(run, servers);
  const leader = servers[0]!;
  for (const server of servers) await group.act(server, 'start');
  await group.act(leader, 'election');
  const hasStopped = () => run.moves.some(({ after }) => after.leads && !after.timers.includes('election'));
  if (!hasStopped() && group.hasLeader) await group.act(leader, 'timer');
  return hasStopped();
}

/**
 * Delivers a leader's messages from before the stall again if a follower seems to ignore that leader, which may only
 * fail to resend a request. Returns whether some server then decides more. An answer alone shows nothing, because a
 * follower may also tell a deposed leader that a slot is decided.
 */
export async function probeSilentFollowers(
  run: LogRun,
  members: readonly string[],
  stallStart: number,
): Promise<boolean> {
  const stalledMoves = run.moves.slice(stallStart);
  const followers = listTimedOut(run, members, stalledMoves);
  const isIgnored = (leader: string) =>
    stalledMoves.some(({ actor, send }) => send?.message.from === leader && followers.includes(actor));
  const leaders = members.filter((server) => run.stateOf(server).leads && isIgnored(server));
  const leadingMoves = new Set<Move<Envelope, ServerEvent>>(
    run.moves.slice(0, stallStart).filter(({ actor, after }) => leaders.includes(actor) && after.leads),
  );
  const probes = run.sends.filter(({ to, sentBy }) => members.includes(to) && leadingMoves.has(sentBy));
  const countAllDecisions = () => sumOf(members, (server) => countDecisions(run, server));
  const before = countAllDecisions();
  const group = new LogGroup(run, members);
  for (const probe of probes) if (await run.deliver(probe)) await group.exchange();
  // A leader may count its votes only when a timer fires.
  if (probes.length > 0) for (const server of members) await group.act(server, 'timer');
  return countAllDecisions() > before;
}

/**
 * Returns whether news of another server's ballot may have reached a follower since it helped to elect the leader,
 * or at any time if it did not help. Messages are opaque, so any message may carry what its sender knows.
 */
function mayKnowRival(run: LogRun, follower: string, leader: string): boolean {
  const promises = findPromises(run, leader);
  const informedServers = new Set<string>();
  const informedMoves = new Set<Move<Envelope, ServerEvent>>();
  for (const move of run.moves) {
    const { actor, event, send, before } = move;
    if (actor === leader) continue;
    const isRival = event.type === 'election' || before.leads;
    if (promises.has(move)) informedServers.delete(actor);
    else if (isRival || (send && informedMoves.has(send.sentBy))) informedServers.add(actor);
    if (informedServers.has(actor)) informedMoves.add(move);
  }
  return informedServers.has(follower);
}

/** Returns the moves that have answered a leader's latest election, and whose answer arrived before the leader won. */
function findPromises({ moves }: LogRun, leader: string): Set<Move<Envelope, ServerEvent>> {
  const ownMoves = moves.filter(({ actor }) => actor === leader);
  const election = ownMoves.findLast(({ event }) => event.type === 'election');
  const answers = ownMoves.flatMap(({ send, before }) => (send && !before.leads ? send.sentBy : []));
  return new Set(answers.filter(({ send }) => send !== undefined && send.sentBy === election));
}
