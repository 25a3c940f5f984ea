/**
 * Replaces a lost node in three changes: the new node joins, the lost node leaves, and the new node gets a vote. Each
 * step follows from the membership, so a repeated call continues where an earlier call has ended.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { InputError, parseInput } from '../../../../src/support/input-error.ts';
import { type Addresses, HostAndPort, NodeId, parseHostAndPort } from '../contracts/interfaces.ts';
import type { TcpTransport } from '../net/transport.ts';
import { findChangeRefusal, type MembershipChange } from '../runtime/members.ts';
import {
  CONNECT_GRACE_MS,
  findMajorityRefusal,
  listMissingForMajority,
} from '../runtime/running-majority.ts';
import type { MachineRuntime } from './runtime.ts';

const POLL_INTERVAL_MS = 100;
const MAX_UNREACHABLE_MS = 60_000;
/** A node cannot see how a snapshot between two peers advances, so a slow copy looks like one that is stuck. */
const MAX_STEP_MS = 600_000;

const NewNode = z.strictObject({ id: NodeId, address: HostAndPort });
type NewNode = z.infer<typeof NewNode>;

/** A call that was not refused, and so corrects the earlier calls for its new node. */
export interface AcceptedCall {
  readonly lostId: NodeId;
  readonly startedAt: number;
}

export type PeerLists = Pick<TcpTransport, 'connectedPeers' | 'runningPeers'>;

interface RunningNode {
  readonly runtime: MachineRuntime;
  readonly peers: Readonly<Record<NodeId, string>> | undefined;
  readonly transport: PeerLists;
  readonly stopped: Promise<unknown>;
  /** The latest accepted call on this node for each new node. */
  readonly latestCalls: Map<NodeId, AcceptedCall>;
}

/** A step waits until a majority of its voters is connected and has the state. */
interface Step {
  /** The last step has no change, and only waits. */
  readonly change?: MembershipChange;
  /** What the step also needs of the new node. */
  readonly needs: 'nothing' | 'connection' | 'state';
  /** A join keeps the voters, and so does not wait for their state. */
  readonly isJoin?: true;
}

export async function replaceNode(node: RunningNode, lostId: NodeId, given: NewNode): Promise<void> {
  const newNode = parseInput(NewNode, given, (path) => ['replace', ...path.map(String)].join(': '));
  const { usedNames, nodes, voters } = node.runtime.members;
  if (lostId === node.runtime.id || !usedNames.has(lostId))
    throw new InputError(`replace: ${lostId}: expected the name of another node of the cluster`);
  if (newNode.id === lostId || (nodes.has(lostId) && voters.includes(newNode.id)))
    throw new InputError(`replace: id: ${newNode.id}: expected a name that no node has had`);

  const replacement = new Replacement(node, lostId, newNode);
  const hasStopped = node.stopped.then(() => true);
  while (replacement.advance(performance.now()) === 'waiting') {
    if (await Promise.race([hasStopped, sleep(POLL_INTERVAL_MS, false)]))
      throw new Error('replace: not finished, because this node has stopped');
  }
}

/**
 * The change that removes a voter also names that voter as the *predecessor* of the new node, so no other call can remove
 * a second voter for the same new node. The name stands in the address for clients, which an embedded node does not use,
 * because the previous release ignores all addresses of a change that has a further field.
 */
const toAddresses = (peer: string, predecessor: NodeId | undefined): Addresses => ({
  peer,
  client: predecessor ? `${predecessor}:1` : peer,
});

const parsePredecessor = (addresses: Addresses | null | undefined): NodeId | undefined =>
  addresses && addresses.client !== addresses.peer ? parseHostAndPort(addresses.client).host : undefined;

/** One call of `replace`. */
class Replacement {
  private readonly node: RunningNode;
  private readonly lostId: NodeId;
  private readonly newNode: NewNode;
  private readonly startedAt = performance.now();
  private readonly appliedAtStart: number;
  /** The slot of the last change that this call has seen, and the time since which the call has waited after it. */
  private lastChange = { slot: 0, seenAt: performance.now() };
  /** The last time at which the nodes that the next step needs were connected. */
  private reachableAt = performance.now();
  /** The last time at which there was no reason to refuse the removal. */
  private acceptableAt = performance.now();
  private wasListed = false;

  constructor(node: RunningNode, lostId: NodeId, newNode: NewNode) {
    this.node = node;
    this.lostId = lostId;
    this.newNode = newNode;
    this.appliedAtStart = node.runtime.status().applied;
  }

  /** Takes the next step if the nodes are ready for that step. Throws if the call must give up. */
  advance(now: number): 'waiting' | 'done' {
    const { runtime } = this.node;
    const { id } = this.newNode;
    this.checkAddress();
    const { change, needs, isJoin } = this.planStep();
    // A pending change is only a reason to wait.
    const refusal = change && runtime.members.inForce && findChangeRefusal(runtime.members, change);
    if (refusal) throw new InputError(`replace: ${refusal}`);
    this.checkVoterCount();
    const canRemainingVotersDecide = this.checkRemainingVoters(now);
    this.giveWayToOtherCall(canRemainingVotersDecide);

    const { voters } = change ?? runtime.members;
    // A change that the present voters cannot decide would wait, and take effect when it may no longer be right.
    const unreachable = new Set(
      [voters, runtime.members.voters].flatMap((each) => listMissingForMajority(each, this.isReachable)),
    );
    if (needs !== 'nothing' && !this.isReachable(id)) unreachable.add(id);
    const behind = new Set(isJoin ? [] : listMissingForMajority(voters, this.hasState));
    if (needs === 'state' && !this.hasState(id)) behind.add(id);

    const isReady =
      canRemainingVotersDecide && runtime.members.inForce && unreachable.size + behind.size === 0;
    if (isReady && !change) return 'done';
    this.checkTimeLimits(now, [...unreachable], [...behind]);
    if (isReady && change && (isJoin || !this.mustWaitForOtherReplacement())) runtime.reconfigure(change);
    return 'waiting';
  }

  private readonly isReachable = (id: NodeId): boolean =>
    id === this.node.runtime.id || this.node.transport.connectedPeers().includes(id);

  /** Returns whether a node runs, and has stored the slots from before this call and those of all earlier memberships. */
  private readonly hasState = (id: NodeId): boolean => {
    const { runtime } = this.node;
    return (
      this.isReachable(id) && runtime.hasStored(id, Math.max(this.appliedAtStart, runtime.members.from - 1))
    );
  };

  /** Throws if this call would undo the correction of a mistyped address. */
  private checkAddress(): void {
    const { id, address } = this.newNode;
    const isListed = this.node.runtime.members.nodes.get(id)?.peer === address;
    if (this.wasListed && !isListed)
      throw new Error(`replace: not finished, because another call has moved or replaced ${id}`);
    this.wasListed = isListed;
  }

  /** Throws if the membership shows that this call would leave the cluster with a voter too many or too few. */
  private checkVoterCount(): void {
    const { id } = this.newNode;
    const { nodes, voters, maxVoterCount } = this.node.runtime.members;
    if (!voters.includes(this.lostId) && !voters.includes(id) && voters.length === maxVoterCount)
      throw new InputError(
        `replace: ${this.lostId} has no vote and the cluster lacks no voter, so no place is free for ${id}`,
      );

    if (!nodes.has(this.lostId)) return;
    if (voters.includes(id))
      throw new Error(`replace: ${this.lostId} stays, because another call has already given ${id} a vote`);
    const predecessor = parsePredecessor(nodes.get(id));
    if (predecessor && predecessor !== this.lostId && voters.length < maxVoterCount)
      throw new Error(`replace: not finished, because another call replaces ${predecessor} by ${id}`);
  }

  /** Throws if another call on this node has taken the new node. Otherwise records this call, if it is accepted. */
  private giveWayToOtherCall(isAccepted: boolean): void {
    const { lostId, startedAt } = this;
    const { id } = this.newNode;
    const { latestCalls, runtime } = this.node;
    const latest = latestCalls.get(id);
    const { nodes } = runtime.members;
    if (!latest || latest.startedAt <= startedAt) {
      if (isAccepted) latestCalls.set(id, { lostId, startedAt });
    } else if (latest.lostId !== lostId && nodes.has(lostId)) {
      throw new Error(`replace: not finished, because another call replaces ${latest.lostId} by ${id}`);
    }
  }

  /** While the cluster lacks a voter, a running node keeps its vote. */
  private mustWaitForOtherReplacement(): boolean {
    const { voters, maxVoterCount } = this.node.runtime.members;
    const isRunningVoter = voters.includes(this.lostId) && this.isReachable(this.lostId);
    return isRunningVoter && voters.length < maxVoterCount;
  }

  /** Returns whether a majority runs without the lost node. Throws if the removal would stop a serving cluster. */
  private checkRemainingVoters(now: number): boolean {
    const { runtime, transport } = this.node;
    const { voters } = runtime.members;
    const connections = { id: runtime.id, connected: transport.connectedPeers() };
    const refusal = findMajorityRefusal(
      voters.filter((id) => id !== this.lostId),
      connections,
      transport.runningPeers(),
    );
    // A node that is starting or cut off cannot tell which nodes run.
    const reachesMajority = findMajorityRefusal(voters, connections) === null;
    if (!refusal || !reachesMajority) this.acceptableAt = now;
    else if (now - this.acceptableAt > CONNECT_GRACE_MS) throw new Error(`replace: ${refusal}`);
    return refusal === null;
  }

  private checkTimeLimits(now: number, unreachable: readonly NodeId[], behind: readonly NodeId[]): void {
    if (unreachable.length === 0) this.reachableAt = now;
    if (now - this.reachableAt > MAX_UNREACHABLE_MS)
      throw new Error(
        `replace: not finished after ${MAX_UNREACHABLE_MS / 1000} s; the nodes that cannot be reached are: ${unreachable.join(', ')}`,
      );

    const { since } = this.node.runtime.members;
    if (since !== this.lastChange.slot) this.lastChange = { slot: since, seenAt: now };
    if (now - this.lastChange.seenAt <= MAX_STEP_MS) return;
    const cause = this.mustWaitForOtherReplacement()
      ? 'another replacement is unfinished'
      : `the nodes that have not caught up are: ${behind.join(', ') || 'none'}`;
    throw new Error(
      `replace: not finished after ${MAX_STEP_MS / 1000} s, so repeat the call to continue; ${cause}`,
    );
  }

  private planStep(): Step {
    const { id, address } = this.newNode;
    const { nodes, voters } = this.node.runtime.members;
    const members = [...nodes.keys()];
    // A new node that has failed after it got its vote is like any other voter that is down.
    if (voters.includes(id)) return { needs: this.isReachable(id) ? 'state' : 'nothing' };
    // Nobody can reach a node that is listed under a mistyped address, so the correction must not wait for that node.
    if (nodes.get(id)?.peer !== address)
      return { change: this.createChange(voters, [...members, id]), needs: 'nothing', isJoin: true };

    const stays = (member: NodeId) => member !== this.lostId;
    if (members.every(stays)) return { change: this.createChange([...voters, id], members), needs: 'state' };
    // A running node keeps its vote during the copy. A node that is down leaves before the copy ends, so a call that names
    // such a node overtakes a mistaken call on another node.
    const needs = this.isReachable(this.lostId) ? 'state' : 'connection';
    return { change: this.createChange(voters.filter(stays), members.filter(stays)), needs };
  }

  private createChange(voters: readonly NodeId[], members: readonly NodeId[]): MembershipChange {
    const { id, address } = this.newNode;
    const { nodes, since } = this.node.runtime.members;
    const entries = members.map((member) => {
      // The options of this node may no longer list the lost node, whose address no longer matters.
      const peer =
        member === id
          ? address
          : (this.node.peers?.[member] ?? nodes.get(member)?.peer ?? (member === this.lostId && address));
      if (!peer) throw new InputError(`replace: the option peers has no address for ${member}`);
      const takesPlace = member === id && !voters.includes(this.lostId);
      return [member, toAddresses(peer, takesPlace ? this.lostId : parsePredecessor(nodes.get(member)))];
    });
    return { voters: [...voters], nodes: Object.fromEntries(entries), after: since };
  }
}
