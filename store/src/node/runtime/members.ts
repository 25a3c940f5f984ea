/**
 * Computes the members of a cluster from its log (spec/multi-paxos/reconfiguration.ts), and validates and encodes
 * membership changes. A change lists the *voters*, whose acceptors form the quorums, and the addresses of all
 * nodes. The other nodes are *non-voters*. They receive decisions too, so that they can catch up before they
 * vote.
 *
 * A change that is chosen in slot i is *in force* from slot i + `changesAfter` on: its voters decide that
 * slot and the later ones.
 */

import { z } from 'zod';
import {
  acceptorsOf,
  type Change,
  effectiveChanges,
  encodeChange,
  membersFrom,
} from '../../../../spec/multi-paxos/reconfiguration.ts';
import { majorities } from '../../../../spec/quorum.ts';
import { tryParseJson } from '../../../../src/support/json.ts';
import { Addresses, NodeId } from '../contracts/interfaces.ts';
import { actorOf, nodeOf } from './actors.ts';
import type { Settings } from './settings.ts';

/**
 * A requested membership change: the new voters, all nodes with their addresses, and in `after` the slot of
 * the previous change, or 0 if there was none.
 */
export const MembershipChange = z.strictObject({
  voters: z.array(NodeId).min(1),
  nodes: z.record(NodeId, Addresses),
  after: z.int().min(0),
});
export type MembershipChange = z.infer<typeof MembershipChange>;

/** The addresses of all nodes. A change in the log carries them as JSON in its `about` field. */
const AddressesByNode = z.record(NodeId, Addresses);

/** The membership of a cluster, according to the part of the log that one node has applied. */
export interface Members {
  /** The slot of the last change; 0 if there was none. */
  readonly since: number;
  /** The first slot that `voters` decide. */
  readonly from: number;
  /** Whether the last change is in force, which means that all slots before `from` are applied. */
  readonly inForce: boolean;
  /** The voters after the last change, even if that change is not yet in force. */
  readonly voters: readonly NodeId[];
  /** The voters and non-voters after the last change, with their addresses if the log has them. */
  readonly nodes: ReadonlyMap<NodeId, Addresses | null>;
  /** The nodes to communicate with: `nodes`, and the nodes of earlier memberships that are still needed. */
  readonly known: ReadonlyMap<NodeId, Addresses | null>;
  /** The names of all nodes that have ever been members. A name is never used twice. */
  readonly usedNames: ReadonlySet<NodeId>;
  /** The largest number of voters that the cluster has had. */
  readonly maxVoterCount: number;
}

/** What a node knows about its cluster from its configuration. */
export interface ClusterOptions {
  readonly id: NodeId;
  /** The initial nodes of the cluster. */
  readonly nodes: readonly NodeId[];
  /** Further nodes that have joined or will join. The node learns of others from the replicated log. */
  readonly others?: readonly NodeId[];
  readonly settings: Pick<Settings, 'window' | 'changesAfter'>;
}

/** Computes the membership that results from the changes in the slots up to `applied`. */
export function computeMembers(
  { nodes: first, settings: { changesAfter } }: ClusterOptions,
  allChanges: readonly Change[],
  applied: number,
): Members {
  // A chosen change is effective only if its `after` names the slot of the previous effective change.
  const changes = effectiveChanges(allChanges).filter(({ slot }) => slot <= applied);
  const acceptors = first.map((node) => actorOf('a', node));
  const changesBySlot = new Map(changes.map((change) => [change.slot, change]));
  // The successive memberships that decide the slots which are not yet applied. The `since` of each is the
  // slot of the change that introduced it, or 0 for the initial membership.
  const remainingMemberships = membersFrom(
    { acceptors, quorums: majorities(acceptors), changesAfter },
    changes,
    applied + 1,
  );
  // Returns the nodes that the change in slot `since` lists, or the initial nodes if `since` is 0.
  const nodesAfterChange = (since: number) => {
    const change = changesBySlot.get(since);
    const voters = change ? change.acceptors.map(nodeOf).filter((node) => node !== null) : first;
    return new Map<NodeId, Addresses | null>([
      ...voters.map((node) => [node, null] as const),
      ...Object.entries(parseAddresses(change)),
    ]);
  };

  const lastChange = changes.at(-1);
  // The previous membership stays relevant: nodes that the last change removed must learn of their removal,
  // and their earlier votes may be needed.
  const relevantSlots = [
    changes.at(-2)?.slot ?? 0,
    ...remainingMemberships.map(({ since }) => since),
    lastChange?.slot ?? 0,
  ];
  const from = lastChange ? lastChange.slot + changesAfter : 1;
  return {
    since: lastChange?.slot ?? 0,
    from,
    inForce: applied + 1 >= from,
    voters: acceptorsOf(remainingMemberships.slice(-1))
      .map(nodeOf)
      .filter((node) => node !== null),
    nodes: nodesAfterChange(lastChange?.slot ?? 0),
    known: new Map(relevantSlots.flatMap((since) => [...nodesAfterChange(since)])),
    usedNames: new Set([...first, ...changes.flatMap(({ slot }) => [...nodesAfterChange(slot).keys()])]),
    maxVoterCount: Math.max(first.length, ...changes.map((change) => change.acceptors.length)),
  };
}

/** Returns the addresses that a change carries, or no addresses if they are missing or malformed. */
function parseAddresses(change: Change | undefined): Record<NodeId, Addresses> {
  return AddressesByNode.safeParse(tryParseJson(change?.about ?? '{}')).data ?? {};
}

/** Encodes a membership change as a value for the log. */
export function encodeMembershipChange({ voters, nodes, after }: MembershipChange): string {
  return encodeChange(
    voters.map((node) => actorOf('a', node)),
    { ...(after > 0 ? { after } : {}), about: JSON.stringify(nodes) },
  );
}

// A 409 response has no error code, so `synod reconfigure` recognizes some refusals by the body. These texts are
// therefore part of the HTTP protocol, and must not change.
const STALE_REQUEST = 'the nodes have been changed meanwhile';
const CHANGE_PENDING = 'another change is under way';

/** Returns whether the body of a 409 response reports a concurrent change, after which a retry can succeed. */
export const isConcurrentChange = (body: string): boolean =>
  body.startsWith(STALE_REQUEST) || body.startsWith(CHANGE_PENDING);

/**
 * Returns the reason to refuse a membership change, or null if the change is allowed. A change may add or
 * remove at most one voter, and a new voter must already be a member.
 */
export function findChangeRefusal(
  members: Members,
  { voters, nodes, after }: MembershipChange,
): string | null {
  const unlistedVoter = voters.find((node) => !Object.hasOwn(nodes, node));
  const addedVoters = voters.filter((node) => !members.voters.includes(node));
  const removedVoters = members.voters.filter((node) => !voters.includes(node));
  const reusedName = Object.keys(nodes).find(
    (node) => members.usedNames.has(node) && !members.nodes.has(node),
  );

  if (after !== members.since) return STALE_REQUEST;
  if (!members.inForce) return `${CHANGE_PENDING}, in force from slot ${members.from} on`;
  if (unlistedVoter) return `${unlistedVoter} is to vote, and is none of the nodes`;
  if (addedVoters.length + removedVoters.length > 1) return 'one node at a time';
  if (reusedName) return `${reusedName} was removed: no name is used again, and no disk under another`;
  const unjoinedVoter = addedVoters.find((node) => !members.nodes.has(node));
  if (unjoinedVoter) return `${unjoinedVoter} cannot vote before it has joined`;
  return null;
}
