/** A script that asks a leader for every membership change, whether the change is permitted or not. */
import type { ActorId } from '../../../ballot.ts';
import type { Cluster, OpenEvent } from './definitions.ts';
import { range } from './environment.ts';
import { acknowledgeLog, appendCommands, type ServerRun, winElection } from './script-steps.ts';

/**
 * Returns a change to each set of at least two servers, and to each nonempty set with one server listed
 * twice. The sets are enumerated as bit masks over `servers`.
 */
function allChanges(servers: readonly ActorId[]): OpenEvent[] {
  return range(1, 2 ** servers.length - 1)
    .map((bits) => servers.filter((_, position) => (bits >> position) & 1))
    .flatMap((members) => [members, [...members, ...members.slice(-1)]])
    .filter((members) => members.length >= 2)
    .map((members) => ({ type: 'change', members }));
}

/**
 * Offers the leader every change at four points: before and after its first commit, while another change is
 * pending, and after the acknowledgements of that change.
 */
export function playChanges(run: ServerRun, cluster: Cluster): ServerRun {
  const { id, others, initialMembers } = cluster;
  const servers = [id, ...others];
  const changes = allChanges(servers);
  winElection(run, cluster);
  appendCommands(run, 1);
  run.probe(changes);
  acknowledgeLog(run, cluster, others);
  run.probe(changes);
  const newcomer = servers.find((server) => !initialMembers.includes(server));
  const members = newcomer ? [...initialMembers, newcomer] : initialMembers.slice(0, -1);
  run.take({ type: 'change', members });
  run.probe(changes);
  acknowledgeLog(run, cluster, others);
  run.probe(changes);
  return run;
}
