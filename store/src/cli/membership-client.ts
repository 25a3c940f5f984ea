/** The client with which `synod reconfigure` reads and changes the membership of a running cluster over HTTP. */

import { setTimeout as sleep } from 'node:timers/promises';
import { InputError } from '../../../src/support/input-error.ts';
import { isServing, type NodeStatus, reachableVoters } from '../key-value/http/status.ts';
import type { NodeConfig } from '../key-value/node/config.ts';
import type { Addresses, NodeId } from '../node/contracts/interfaces.ts';
import { KEEP_ALIVE } from '../node/net/connection.ts';
import { isConcurrentChange, type MembershipChange } from '../node/runtime/members.ts';
import {
  CONNECT_GRACE_MS,
  findMajorityRefusal,
  listMissingForMajority,
} from '../node/runtime/running-majority.ts';
import {
  describeStranger,
  fetchClusterStatus,
  pickMostUpToDateNode,
  postMembers,
  type StatusResult,
  WRONG_KEY,
} from './survey.ts';

const POLL_INTERVAL_MS = 100;

/** How often a change is requested again while it is undecided. A request may be lost. */
const RETRY_INTERVAL_MS = 1000;

/** After this time, the peers of a node that has gone silent have closed their connections to that node. */
const MAX_UNNOTICED_SILENCE_MS = (KEEP_ALIVE.maxMissed + 2) * KEEP_ALIVE.intervalMs;

/** The command ran out of time. The message says what the command was waiting for. */
export class WaitTimeoutError extends Error {}

/** A change would stop the cluster, or the cluster rejected the change, or decided a different change instead. */
export class ChangeRefusedError extends Error {}

/**
 * A membership as a node reports it. Its field `since` differs for each change, and so serves as a version.
 * `from` is the first slot in which the membership is in force.
 */
type Members = NodeStatus['members'];

/** The response of a node with the latest membership. `results` has the responses of all nodes. */
interface Survey extends StatusResult {
  readonly status: NodeStatus;
  readonly results: readonly StatusResult[];
  /** The nodes that have no HTTP address, or that run but cannot be reached at that address. */
  readonly withoutAddress: readonly NodeId[];
}

/** Computes the desired voters and nodes from the current voters and nodes. */
type MembershipUpdate = (members: Omit<MembershipChange, 'after'>) => Omit<MembershipChange, 'after'>;

/**
 * Reads and changes the membership of a running cluster. Each change waits until the previous change is in
 * force. All waits share one deadline, after which they throw a WaitTimeoutError.
 */
export class MembershipClient {
  readonly config: NodeConfig;
  /** The latest membership that a node has reported, or undefined if no node has responded yet. */
  lastMembership: Members | undefined;
  /** The nodes that have responded to this client at least once. */
  private readonly responders = new Set<NodeId>();
  /** The time since which a node has been connected to the cluster without ever responding to this client. */
  private readonly unresponsiveSince = new Map<NodeId, number>();
  private readonly deadline: number;
  private readonly showProgress: (text: string) => void;

  constructor(config: NodeConfig, timeoutMs: number, showProgress: (text: string) => void) {
    this.config = config;
    this.deadline = Date.now() + timeoutMs;
    this.showProgress = showProgress;
  }

  /**
   * Calls `poll` until it returns a truthy value, and returns that value.
   *
   * @param awaited completes the phrase "waiting for ...", in the progress line and after a timeout
   */
  async waitFor<T>(awaited: string, poll: () => Promise<T | false | undefined>): Promise<T> {
    this.showProgress(`waiting for ${awaited}`);
    for (;;) {
      const result = await poll();
      if (result) return result;
      await this.pause(awaited);
    }
  }

  /** Ends a poll that has not succeeded. `awaited` is as in `waitFor`. */
  private async pause(awaited: string): Promise<void> {
    if (Date.now() > this.deadline) throw new WaitTimeoutError(awaited);
    this.showProgress(`waiting for ${awaited}`);
    await sleep(POLL_INTERVAL_MS);
  }

  /** Waits until some node responds, and returns the status of a node with the latest membership. */
  async fetchLatestStatus(): Promise<Survey> {
    for (;;) {
      const askedAt = Date.now();
      const results = await fetchClusterStatus({ ...this.config, nodes: this.selectNodesToAsk() });
      for (const { id, status } of results) if (status) this.responders.add(id);
      if (this.responders.size === 0 && results.some(({ hasOtherKey }) => hasOtherKey))
        throw new InputError(WRONG_KEY);
      const node = pickMostUpToDateNode(results.filter(({ status }) => status && this.mayBeUpToDate(status)));
      if (node) {
        this.lastMembership = node.status.members;
        return {
          ...node,
          results,
          withoutAddress: this.findNodesWithoutAddress(node.status, results, askedAt),
        };
      }
      await this.pause(`a member to respond${describeStranger(results)}`);
    }
  }

  /** While the members are busy, the only response may be that of a node that lags, or that has not joined yet. */
  private mayBeUpToDate({ id, part, members }: NodeStatus): boolean {
    const hasJoined = part === 'removed' || Object.hasOwn(members.nodes, id);
    return hasJoined && members.since >= (this.lastMembership?.since ?? 0);
  }

  private selectNodesToAsk(): Record<NodeId, Addresses> {
    const members = this.lastMembership?.nodes ?? this.config.nodes;
    const nodes: Record<NodeId, Addresses> = {};
    for (const [id, addresses] of Object.entries(this.config.nodes)) {
      // A silent node that is no member would only delay every survey.
      if (!Object.hasOwn(members, id) && !this.responders.has(id)) continue;
      // The log may have an HTTP address that the configuration lacks.
      nodes[id] = { ...members[id], ...addresses };
    }
    return nodes;
  }

  /** A node that is starting or has just gone silent is also connected without responding, but only for a short time. */
  private findNodesWithoutAddress(
    { connected, members }: NodeStatus,
    results: readonly StatusResult[],
    askedAt: number,
  ): NodeId[] {
    for (const { id } of results) {
      if (this.responders.has(id) || !connected.includes(id)) this.unresponsiveSince.delete(id);
      else if (!this.unresponsiveSince.has(id)) this.unresponsiveSince.set(id, askedAt);
    }
    return Object.keys(members.nodes).filter((id) => {
      const result = results.find((other) => other.id === id);
      if (result?.http === undefined) return true;
      const unresponsiveMs = askedAt - (this.unresponsiveSince.get(id) ?? askedAt);
      return unresponsiveMs > (result.hasTimedOut ? MAX_UNNOTICED_SILENCE_MS : CONNECT_GRACE_MS);
    });
  }

  /** Waits until no change is in progress, and returns the membership. */
  async waitForStableMembership(): Promise<Members> {
    return await this.waitFor('an earlier change to take effect', async () => {
      const { members } = (await this.fetchLatestStatus()).status;
      return members.inForce && members;
    });
  }

  /**
   * Requests a change, and waits until the change is in force.
   *
   * @param awaited completes the phrase "waiting for ..."
   * @throws ChangeRefusedError if too few voters run, a node rejects the change, or another change is decided first
   */
  async changeMembership(update: MembershipUpdate, awaited: string): Promise<void> {
    // A node that is cut off may have missed a change, which would later look like a concurrent change.
    await this.waitUntilServing();
    const current = await this.waitForStableMembership();
    const next = update({ voters: [...current.voters], nodes: this.resolveAddresses(current) });
    // `after` makes the request conditional: a node refuses it if the membership has changed again.
    const desired: MembershipChange = { ...next, after: current.since };
    if (hasSameNodes(current, desired)) return;
    await this.waitUntilSafe(desired);

    // 0 makes the first poll send the request at once.
    let requestedAt = 0;
    await this.waitFor(awaited, async () => {
      const node = await this.fetchLatestStatus();
      const { members } = node.status;
      const isUnchanged = members.since === current.since;
      const isRequestDue = isUnchanged && Date.now() - requestedAt >= RETRY_INTERVAL_MS;
      if (isRequestDue && isServing(node.status)) {
        // A node may have failed since the last check, which is a likely reason for a lost request.
        const refusal = findVotersRefusal(node, desired.voters);
        if (refusal) throw new ChangeRefusedError(refusal);
        requestedAt = Date.now();
        await this.requestChange(node, desired);
      }
      if (isUnchanged) return false;

      // A change has been decided, but somebody else may have requested it.
      if (!hasSameNodes(members, desired))
        throw new ChangeRefusedError('the nodes were changed concurrently');
      return members.inForce;
    });
  }

  private async waitUntilServing(): Promise<void> {
    for (;;) {
      const { status } = await this.fetchLatestStatus();
      if (isServing(status)) return;
      const down = status.members.voters.filter((id) => !reachableVoters(status).includes(id));
      const cause = down.length > 0 ? ` (${status.id} cannot reach ${down.join(', ')})` : '';
      await this.pause(`a leader with a majority${cause}`);
    }
  }

  /**
   * Waits until the store serves and would keep serving after a change, or until another change is decided.
   *
   * @throws ChangeRefusedError if the store serves, but no majority of the new voters runs
   */
  private async waitUntilSafe({ voters, after }: MembershipChange): Promise<void> {
    let targetSlot: number | undefined;
    let acceptableAt = Date.now();
    for (;;) {
      const survey = await this.fetchLatestStatus();
      const { status } = survey;
      if (status.members.since > after) return;
      // A node that is starting or cut off cannot tell which nodes run.
      if (!isServing(status)) {
        await this.waitUntilServing();
        acceptableAt = Date.now();
        continue;
      }

      const refusal = findVotersRefusal(survey, voters);
      if (refusal) {
        if (Date.now() - acceptableAt > CONNECT_GRACE_MS) throw new ChangeRefusedError(refusal);
        await sleep(POLL_INTERVAL_MS);
        continue;
      }

      acceptableAt = Date.now();
      targetSlot ??= status.applied;
      const lagging = listLaggingVoters(survey, voters, targetSlot);
      if (lagging.length === 0) return;
      await this.pause(`${describeNodes(survey, lagging)} to catch up before the change`);
    }
  }

  /**
   * Waits until a majority of the voters has stored every slot that earlier voters decided. If no majority has usable
   * HTTP addresses, waiting cannot help, so the method returns the voters that lack such an address.
   */
  async waitForHandover(): Promise<{ readonly withoutAddress: readonly NodeId[] }> {
    // The nodes that know the latest membership may stop responding, and an earlier membership would prove nothing.
    const { voters, from: firstNewSlot } = this.lastMembership!;
    for (;;) {
      const survey = await this.fetchLatestStatus();
      const lagging = listMissingForMajority(voters, (id) => hasStored(survey, id, firstNewSlot - 1));
      const withoutAddress = listMissingForMajority(voters, (id) => !survey.withoutAddress.includes(id));
      if (lagging.length === 0 || withoutAddress.length > 0) return { withoutAddress };
      await this.pause(`${describeNodes(survey, lagging)} to store the log`);
    }
  }

  /**
   * Returns the addresses of all members: as recorded in the replicated log, or else from the configuration
   * file.
   */
  private resolveAddresses({ nodes }: Members): Record<NodeId, Addresses> {
    const resolve = (id: NodeId, recorded: Addresses | null): Addresses => {
      const addresses = recorded ?? this.config.nodes[id];
      if (addresses) return addresses;
      throw new InputError(`the configuration has no addresses for the member ${id}: add them under "nodes"`);
    };
    return Object.fromEntries(Object.entries(nodes).map(([id, recorded]) => [id, resolve(id, recorded)]));
  }

  /** Sends one request for a change. Throws if the node rejects the request for good. */
  private async requestChange({ http }: StatusResult, desired: MembershipChange): Promise<void> {
    const response = await postMembers(this.config, http, JSON.stringify(desired));
    const body = (await response?.text().catch(() => ''))?.trim();
    if (response?.status === 401) throw new InputError(WRONG_KEY);

    // The concurrent change may be this client's own earlier request. The next poll shows whose it is.
    if (!response || response.status < 400 || isConcurrentChange(body ?? '')) return;
    throw new ChangeRefusedError(body || `status ${response.status}`);
  }
}

function hasSameNodes(first: Pick<Members, 'voters' | 'nodes'>, second: typeof first): boolean {
  const toText = ({ voters, nodes }: typeof first) => [...voters, '|', ...Object.keys(nodes).sort()].join();
  return toText(first) === toText(second);
}

function hasStored({ results }: Survey, id: NodeId, slot: number): boolean {
  return results.some(({ status }) => status?.id === id && status.stored >= slot);
}

/** Names the nodes for which the command waits, with the reason if a node does not respond. */
function describeNodes({ results }: Survey, ids: readonly NodeId[]): string {
  const describe = (id: NodeId) => {
    const problem = results.find((result) => result.id === id)?.problem;
    return problem ? `${id} (${problem})` : id;
  };
  return ids.map(describe).join(', ');
}

/** Returns the reason why these voters could not decide, or null. The node that gets the request sees only its own links. */
function findVotersRefusal({ status, results }: Survey, voters: readonly NodeId[]): string | null {
  const running = results.flatMap((other) => (other.status ? [other.id, ...other.status.connected] : []));
  const refusal = findMajorityRefusal(voters, status, running);
  if (refusal || voters.includes(status.id)) return refusal;
  // The node that leaves may be the only one that reaches the others.
  const refusals = results.flatMap((voter) =>
    voter.status && voters.includes(voter.id) ? [findMajorityRefusal(voters, voter.status, running)] : [],
  );
  return refusals.includes(null) ? null : (refusals[0] ?? null);
}

/** Returns the voters that must reach a slot before a running voter may leave, because the store would wait for them. */
function listLaggingVoters(survey: Survey, voters: readonly NodeId[], slot: number): NodeId[] {
  const running = reachableVoters(survey.status);
  if (running.every((id) => voters.includes(id))) return [];
  const mayHaveStored = (id: NodeId) => hasStored(survey, id, slot) || survey.withoutAddress.includes(id);
  return listMissingForMajority(voters, (id) => running.includes(id) && mayHaveStored(id));
}
