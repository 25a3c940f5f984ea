/**
 * `synod status`: fetches the status of every node over HTTP, and prints one row for each node, followed by a
 * line that says whether the store serves clients and how many more failures it tolerates.
 */

import { colors as pc } from '../../../../src/report/colors.ts';
import { print, printJson } from '../../../../src/report/terminal.ts';
import { isServing, type NodeStatus, reachableVoters } from '../../key-value/http/status.ts';
import { readConfig } from '../../key-value/node/config.ts';
import { computeHeapForStore, describeHeap, MIN_HEAP_MIB } from '../../key-value/node/memory-limits.ts';
import { describeRefusal, formatMegabytes } from '../../key-value/node/refusals.ts';
import type { NodeId } from '../../node/contracts/interfaces.ts';
import { describeOutdatedPeer, PROTOCOL } from '../../node/contracts/node-protocol.ts';
import { fetchClusterStatus, pickMostUpToDateNode, type StatusResult } from '../survey.ts';

/**
 * Runs `synod status`.
 *
 * @returns the exit status: 0 if all members respond and follow the same leader, no link between voters is missing, and
 *   no node belongs to another cluster, otherwise 1
 */
export async function runStatus({ config, json }: { config: string; json?: boolean }): Promise<number> {
  const results = await fetchClusterStatus(readConfig(config));
  const reference = pickMostUpToDateNode(results)?.status;
  const members = reference?.members;
  const foreignNodes = reference
    ? results.flatMap((result) => describeIfForeign(result, reference) ?? [])
    : [];
  const memberResults = results.filter(({ id }) => !members || Object.hasOwn(members.nodes, id));
  // A member that does not respond, or that knows no leader, contributes null.
  const leaders = new Set(memberResults.map(({ status }) => status?.leader ?? null));

  // Each node reports the peers to which it is connected, and these reports may disagree. Consider the nodes
  // with the latest membership (`since` increases with each change of the members), prefer the nodes that
  // serve, and believe the node that sees the most voters.
  const upToDateStatuses = memberResults.flatMap(({ status }) =>
    status && status.members.since === members?.since ? [status] : [],
  );
  const servingStatuses = upToDateStatuses.filter(isServing);
  const runningVoters = (servingStatuses.length > 0 ? servingStatuses : upToDateStatuses)
    .map(reachableVoters)
    .reduce((longest, voters) => (voters.length > longest.length ? voters : longest), []);
  const voters = members?.voters ?? [];
  const missingLinks = listMissingLinks(runningVoters, results);
  const availability = assessAvailability(voters, runningVoters, servingStatuses.length > 0, missingLinks);
  const areVotersConnected = runningVoters.length === voters.length && missingLinks.length === 0;
  const isRestoring = upToDateStatuses.some(({ refusals }) =>
    refusals?.some(({ kind }) => kind === 'restoring'),
  );
  const isHealthy =
    leaders.size === 1 &&
    !leaders.has(null) &&
    areVotersConnected &&
    !isRestoring &&
    foreignNodes.length === 0;
  const verdict = [availability.verdict, ...foreignNodes].join('; ');

  // The nodes may run an earlier version, whose limits differ, so the heap is computed here.
  const storeBytes = Math.max(0, ...results.map(({ status }) => status?.bytes ?? 0));
  const neededHeapMib = computeHeapForStore(storeBytes);
  const heapLine = `the store takes ${formatMegabytes(storeBytes)}, for which this version of Synod needs ${describeHeap(neededHeapMib)}`;

  const nodes = results.map(({ id, status, problem }) => ({ id, status, problem }));
  const unhealthySymbol = availability.serving ? '!' : '✗';
  if (json) printJson({ fine: isHealthy, ...availability, verdict, neededHeapMib, nodes });
  else
    print(
      ...results.map((result) => formatNodeRow(result, memberResults.includes(result))),
      ...describeRefusalsAndUpgrades(memberResults),
      neededHeapMib > MIN_HEAP_MIB ? [heapLine] : [],
      pc.bold(`${isHealthy ? '✓' : unhealthySymbol} ${verdict}`),
    );
  return isHealthy ? 0 : 1;
}

/** Returns a remark if a node belongs to another cluster than the reference does, even if both have the same name. */
function describeIfForeign(
  { id, status, problem, isStranger }: StatusResult,
  reference: NodeStatus,
): string | undefined {
  const foreign = `${id} belongs to another cluster than ${reference.id}`;
  // A member's row names the problem, and the address of a removed node may be reused.
  if (!status) return isStranger && !reference.usedNames?.includes(id) ? `${foreign}: ${problem}` : undefined;
  for (const field of ['first', 'changesAfter'] as const) {
    const [own, expected] = [status[field], reference[field]].map((value) => JSON.stringify(value));
    if (own !== expected) return `${foreign}: its "${field}" is ${own}, not ${expected}`;
  }
  const leadsOwnStore =
    status.leads && status.serving && reference.leader !== null && reference.leader !== id;
  return leadsOwnStore && !Object.hasOwn(reference.members.nodes, id)
    ? `${foreign}, which it leads`
    : undefined;
}

type Link = readonly [NodeId, NodeId];

/** Returns the pairs of nodes in which one node reports that it is not connected to the other. */
function listMissingLinks(ids: readonly NodeId[], results: readonly StatusResult[]): Link[] {
  const lacks = (node: NodeId, peer: NodeId) =>
    results.some(({ id, status }) => id === node && status?.connected.includes(peer) === false);
  return ids
    .flatMap((first, index) => ids.slice(index + 1).map((second): Link => [first, second]))
    .filter(([first, second]) => lacks(first, second) || lacks(second, first));
}

/**
 * Returns the largest k for which k voters each reach k voters, counting themselves. After k - m failures, m of them
 * still reach m voters. A single voter that reaches a majority is not enough, because another may keep deposing it.
 */
function countWellConnected(running: readonly NodeId[], missingLinks: readonly Link[]): number {
  const reaches = running.map(
    (id) => running.length - missingLinks.filter((link) => link.includes(id)).length,
  );
  return reaches.sort((a, b) => b - a).filter((reach, index) => reach > index).length;
}

/**
 * Assesses the availability of the store. The result is part of the output of `--json`.
 *
 * @param running the voters that are known to be running, because one node can reach them
 * @param serving whether some node serves clients, which means that it knows a leader and can reach a
 *   majority
 * @param missingLinks the pairs of the running voters that are not connected in both directions
 * @returns `serving`, the number of further failures that are `tolerated`, and a sentence as the `verdict`
 */
export function assessAvailability(
  voters: readonly NodeId[],
  running: readonly NodeId[],
  serving: boolean,
  missingLinks: readonly Link[] = [],
): { serving: boolean; tolerated: number; verdict: string } {
  const majority = Math.floor(voters.length / 2) + 1;
  const tolerated = serving ? Math.max(0, countWellConnected(running, missingLinks) - majority) : 0;
  const unreachable = voters.filter((id) => !running.includes(id));
  const verb = unreachable.length > 1 ? 'are' : 'is';
  const causes = [
    ...(unreachable.length > 0 ? [`${unreachable.join(', ')} ${verb} unreachable`] : []),
    ...missingLinks.map(([first, second]) => `the link between ${first} and ${second} does not work`),
  ];
  const note = causes.length > 0 ? `: ${causes.join('; ')}` : '';

  const describeAvailability = () => {
    if (voters.length === 0) return 'not serving: no node responds';
    if (running.length < majority)
      return `not serving: no majority${note}; ${majority} of ${voters.length} nodes are needed`;
    if (!serving) return `not serving: no leader${note}`;
    // The list has the phrases for 0 and 1 tolerated failures.
    const failuresPhrase =
      ['no further failure is', 'one more failure is'][tolerated] ?? `${tolerated} more failures are`;
    return `serving, ${failuresPhrase} tolerated${note}`;
  };
  return { serving, tolerated, verdict: describeAvailability() };
}

/** Returns lines that say which nodes refuse commands and why, have warnings, or run an outdated version. */
export function describeRefusalsAndUpgrades(results: readonly StatusResult[]): string[] {
  const statuses = results.flatMap(({ status }) => status ?? []);
  const isOutdated = ({ protocol = 1 }) => protocol < PROTOCOL;
  const nodesByReason = new Map<string, NodeId[]>();
  for (const { id, refusals, warnings = [] } of statuses.filter((status) => !isOutdated(status)))
    for (const reason of [...refusals.map(describeRefusal), ...warnings])
      nodesByReason.getOrInsert(reason, []).push(id);
  const lines = [...nodesByReason].map(([reason, ids]) => `on ${ids.join(', ')}, ${reason}`);

  const outdated = statuses.filter(isOutdated);
  return [...lines, ...outdated.map(({ id }) => describeOutdatedPeer(id))];
}

/**
 * Formats one node's line. `applied` is the last slot that the node has applied, and `truncated` the last
 * slot that it has dropped from its replicated log.
 */
function formatNodeRow({ id, status, problem }: StatusResult, isMember: boolean): string {
  if (!status && !isMember) return `${id}  not a member`;
  if (!status) return `${id}  ${pc.red('no response')}: ${problem}`;
  const { applied, truncated, keys, connected, clients } = status;
  return `${id}  ${describeRole(status).padEnd(9)}  applied ${applied} (truncated ${truncated})  ${keys} keys  connected to ${connected.join(', ') || 'no peer'}  ${clients.open} clients`;
}

/** Returns the node's standing in the cluster. */
function describeRole({ leads, leader, part }: NonNullable<StatusResult['status']>): string {
  if (part === 'removed') return 'removed';
  if (part === 'listens') return 'non-voter';
  if (leads) return 'leader';
  return leader === null ? 'no leader' : 'follower';
}
