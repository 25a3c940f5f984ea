/** Explains a stall by the first thing that does not happen on the way from a timeout to a committed command. */
import { type Cluster, findTermAt, lastIndexOf } from './cluster.ts';
import type { RaftRun } from './raft-run.ts';
import type { RecoverySchedule } from './recovery-schedule.ts';

/** @param schedule a schedule that has ended without recovery */
export function describeMissingProgress(run: RaftRun, cluster: Cluster, schedule: RecoverySchedule): string {
  const { leader, newIndex, hasCampaigned, rounds } = schedule;
  const connected = schedule.connected.toSorted();
  if (leader !== undefined && newIndex !== undefined)
    return describeMissingCommit(run, cluster, connected, leader, newIndex);

  const fairMoves = run.moves.slice(rounds[0]);
  const describeServer = (server: string) => {
    if (server !== leader && run.stateOf(server).role === 'leader')
      return `${server} does not step down although a later term has begun`;
    if (hasCampaigned.get(server) === false) return `${server} starts no election when it times out`;
    const hasLed = fairMoves.some(
      ({ actor, before, after }) => actor === server && after.role === 'leader' && before.role !== 'leader',
    );
    return hasLed ? `${server} does not lead for long enough` : `${server} wins no election`;
  };
  return connected.map(describeServer).join(', and ');
}

function describeMissingCommit(
  run: RaftRun,
  cluster: Cluster,
  connected: readonly string[],
  leader: string,
  index: number,
): string {
  const logOf = (server: string) => cluster.logOf(server, run.stateOf(server));
  if (lastIndexOf(logOf(leader)) < index)
    return `the leader ${leader} appends no entry when it is given a command`;

  const entry = `its new entry at index ${index}`;
  const behind = connected.filter((server) => run.stateOf(server).commit < index);
  const lacking = behind.filter(
    (server) =>
      logOf(server).snapshot.index < index && findTermAt(logOf(server), index) !== run.stateOf(leader).term,
  );
  if (lacking.length > 0)
    return `the leader ${leader} does not get ${entry} into the log of ${lacking.join(' or ')}`;
  if (behind.includes(leader))
    return `the leader ${leader} does not commit ${entry}, although every connected server has that entry`;
  return `${behind.join(' and ')} never ${behind.length === 1 ? 'learns' : 'learn'} that the leader ${leader} has committed ${entry}`;
}
