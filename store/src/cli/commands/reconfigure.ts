/**
 * `synod reconfigure add` and `synod reconfigure remove`: change the membership of a running cluster.
 *
 * `add` makes two changes (the node joins, and then becomes a voter), and `remove` makes one. Each change is
 * requested from a node over HTTP and decided in the replicated log, and is in force from a later slot on.
 * The commands keep no state of their own: they poll the nodes to see what is left to do, so a command that
 * timed out can simply be run again.
 */

import { parseInteger } from '../../../../src/cli/quantities.ts';
import { createProgressLine, type OutputOptions } from '../../../../src/report/progress.ts';
import { print, printJson } from '../../../../src/report/terminal.ts';
import { InputError, previewValue } from '../../../../src/support/input-error.ts';
import type { NodeStatus } from '../../key-value/http/status.ts';
import { type NodeConfig, readConfig } from '../../key-value/node/config.ts';
import { Addresses, NodeId } from '../../node/contracts/interfaces.ts';
import { PROTOCOL } from '../../node/contracts/node-protocol.ts';
import { ChangeRefusedError, MembershipClient, WaitTimeoutError } from '../membership-client.ts';
import { fetchClusterStatus, fetchMemberStatus, refusesKey } from '../survey.ts';

interface ReconfigureOptions extends OutputOptions {
  /** The path of a node's configuration file, which provides the cluster's key and addresses. */
  readonly config: string;
  /** The time limit of the whole command, in seconds. */
  readonly timeout: string;
}

/** A node is removed, but the command cannot find out whether the node's data is still needed. */
class UnconfirmedRemovalError extends Error {}

/**
 * Runs `synod reconfigure add n4=PEER,CLIENT,HTTP`. The new node joins as a non-voter, catches up with the
 * log, and then becomes a voter.
 *
 * @returns the exit status: 0 if the change is in force, 1 if it was refused, 3 if the command timed out
 */
export function runAdd(argument: string, options: ReconfigureOptions): Promise<number> {
  return runReconfiguration(options, async (client) => {
    const { id, addresses } = parseNewNode(argument, client.config);
    const current = await client.waitForStableMembership();
    const isMember = Object.hasOwn(current.nodes, id);
    if (isMember) rejectChangedAddresses(id, addresses, current.nodes[id] ?? client.config.nodes[id]);
    if (current.voters.includes(id)) return `${id} is already a voter`;

    const askNewNode = () => fetchMemberStatus(client.config, id, addresses.http);
    const newNode = await askNewNode();
    if (newNode.isStranger) throw new InputError(newNode.problem!);
    if (newNode.status !== null) await rejectIncompatibleNode(client, id, addresses, newNode.status);
    if (!isMember) {
      if (newNode.status === null)
        throw new InputError(
          `cannot reach ${id} (${newNode.problem}): start it with --first-start before adding it`,
        );
      await client.changeMembership(
        ({ voters, nodes }) => ({ voters, nodes: { ...nodes, [id]: addresses } }),
        `${id} to join`,
      );
    }

    await waitForCatchUp(client, id, addresses);

    await client.changeMembership(
      ({ voters, nodes }) => ({ voters: [...new Set([...voters, id])].sort(), nodes }),
      `${id} to become a voter`,
    );
    await client.waitFor(
      `${id} to apply the change`,
      async () => (await askNewNode()).status?.part === 'votes',
    );
    await client.waitForHandover();
    return `${id} is a voter`;
  });
}

/** Rejects an attempt to add an existing member with addresses that differ from its recorded addresses. */
function rejectChangedAddresses(id: NodeId, requested: Addresses, recorded: Addresses | undefined): void {
  for (const kind of ['peer', 'client', 'http'] as const) {
    const address = recorded?.[kind];
    if (address !== undefined && address !== requested[kind])
      throw new InputError(
        `${id} is already a member with the ${kind} address ${address}, not ${requested[kind]}: add does not change addresses; remove ${id}, and add a node with a new name`,
      );
  }
}

/** Rejects a running node that the cluster would never connect to. */
async function rejectIncompatibleNode(
  client: MembershipClient,
  id: NodeId,
  addresses: Addresses,
  nodeStatus: NodeStatus,
): Promise<void> {
  if ((nodeStatus.protocol ?? 1) < PROTOCOL)
    throw new InputError(`${id} runs an outdated release of Synod: start ${id} with this release`);

  if (await refusesKey(client.config, addresses.http))
    throw new InputError(
      `${id} has a different "key" than this configuration: both must have the key of the running cluster`,
    );

  const clusterStatus = (await client.fetchLatestStatus()).status;
  // Peers connect only if they agree on the initial nodes (`first`), and on the number of slots after which a
  // change is in force (`changesAfter`).
  for (const field of ['first', 'changesAfter'] as const) {
    const actual = JSON.stringify(nodeStatus[field]);
    const expected = JSON.stringify(clusterStatus[field]);
    if (actual !== expected)
      throw new InputError(
        `${id} cannot join: its "${field}" is ${actual}, but the cluster's is ${expected}: stop ${id}, delete its data, set "${field}": ${expected} in its ${field === 'first' ? 'configuration' : 'settings'}, and start it with --first-start`,
      );
  }
}

/**
 * Waits until a non-voter has stored all slots that the cluster had applied when the wait started.
 *
 * @throws WaitTimeoutError, which names the cause if the node is unreachable
 */
async function waitForCatchUp(client: MembershipClient, id: NodeId, addresses: Addresses): Promise<void> {
  const { applied } = (await client.fetchLatestStatus()).status;
  const askNewNode = () => fetchMemberStatus(client.config, id, addresses.http);
  const awaited = `${id} to catch up`;
  try {
    await client.waitFor(awaited, async () => ((await askNewNode()).status?.stored ?? 0) >= applied);
  } catch (error) {
    if (!(error instanceof WaitTimeoutError)) throw error;

    const { status, problem } = await askNewNode();
    if (!status) throw new WaitTimeoutError(`${awaited}, but it does not respond (${problem})`);

    const peers = await fetchClusterStatus(client.config);
    if (peers.some((peer) => peer.status?.connected.includes(id))) throw error;
    throw new WaitTimeoutError(
      `${awaited}, but no node is connected to it in both directions (the logs say why; check its address ${addresses.peer}, the peer addresses in its configuration, "first" and "tls")`,
    );
  }
}

/**
 * Runs `synod reconfigure remove n3`: removes a node from the voters and the members in a single change.
 *
 * @returns the exit status: 0 if the node is no longer needed, 1 if the change was refused, and otherwise 3
 */
export function runRemove(argument: string, options: ReconfigureOptions): Promise<number> {
  return runReconfiguration(options, async (client) => {
    const id = parseNodeId(argument, argument);
    const { nodes, voters } = await client.waitForStableMembership();
    if (voters.length === 1 && voters[0] === id)
      throw new InputError(`cannot remove ${id}, because it is the only voter: add another node first`);

    if (Object.hasOwn(nodes, id)) {
      await client.changeMembership((current) => {
        const { [id]: _removed, ...remainingNodes } = current.nodes;
        return { voters: current.voters.filter((voter) => voter !== id), nodes: remainingNodes };
      }, `${id} to be removed`);
    } else {
      await rejectUnknownNode(client, id);
    }

    // A repeated command waits too, because the earlier run may have ended before the handover.
    const { withoutAddress } = await client.waitForHandover();
    if (withoutAddress.length > 0)
      throw new UnconfirmedRemovalError(
        `${id} is removed, but its data may still be needed: to find out, give ${withoutAddress.join(', ')} an http address that this command can reach, and run the same command again`,
      );
    return `${id} is removed: it can be stopped, and its data is not needed`;
  });
}

/** Rejects the name of a node that is no member, unless an earlier run may have removed that node. */
async function rejectUnknownNode(client: MembershipClient, id: NodeId): Promise<void> {
  const { usedNames, members } = (await client.fetchLatestStatus()).status;
  if (usedNames?.includes(id)) return;
  throw new InputError(
    `${id}: expected one of ${Object.keys(members.nodes).join(', ')}; ${id} is not a member`,
  );
}

/** Validates the name of a node. An error quotes `argument`, the command-line argument that has the name. */
function parseNodeId(name: string, argument: string): NodeId {
  if (NodeId.safeParse(name).success) return name;
  throw new InputError(`${previewValue(argument)}: expected the name of a node, such as n4`);
}

/** Parses the node to add: `n4=PEER,CLIENT,HTTP`, or just `n4` if the configuration has its addresses. */
function parseNewNode(argument: string, { nodes }: NodeConfig): { id: NodeId; addresses: Addresses } {
  const [name = '', addressList, ...extraLists] = argument.split('=');
  const id = parseNodeId(name, argument);
  const [peer, client, http, ...extraAddresses] = addressList?.split(',') ?? [];
  const parsed = Addresses.safeParse(addressList === undefined ? nodes[id] : { peer, client, http });
  const hasExtraText = extraLists.length > 0 || extraAddresses.length > 0;
  if (!hasExtraText && parsed.success && parsed.data.http !== undefined)
    return { id, addresses: parsed.data };
  throw new InputError(
    `${previewValue(argument)}: expected addresses for peers, clients and http, such as ${id}=10.0.0.4:7101,10.0.0.4:7001,10.0.0.4:7201, here or in the configuration`,
  );
}

/**
 * Runs a reconfiguration with a progress line, prints the result, and returns the exit status.
 *
 * @param reconfigure makes the changes, and returns the message to print on success
 */
async function runReconfiguration(
  options: ReconfigureOptions,
  reconfigure: (client: MembershipClient) => Promise<string>,
): Promise<number> {
  const timeoutSeconds = parseInteger('--timeout', options.timeout, /* min */ 1, /* max */ 86_400);
  const progress = createProgressLine(Boolean(options.quiet || options.json));
  const client = new MembershipClient(readConfig(options.config), timeoutSeconds * 1000, progress.note);
  const finish = (exitStatus: number, verdict: string, symbol: string, text: string) => {
    const { voters = [], nodes = {} } = client.lastMembership ?? {};
    if (options.json) printJson({ verdict, text, voters, nodes: Object.keys(nodes) });
    else print(`${symbol} ${text}; voters: ${voters.join(', ') || 'unknown'}`);
    return exitStatus;
  };

  try {
    return finish(0, 'in force', '✓', await reconfigure(client).finally(progress.end));
  } catch (error) {
    if (error instanceof ChangeRefusedError) return finish(1, 'refused', '✗', error.message);
    if (error instanceof UnconfirmedRemovalError) return finish(3, 'incomplete', '…', error.message);
    if (!(error instanceof WaitTimeoutError)) throw error;
    const text = `timed out after ${timeoutSeconds} s waiting for ${error.message}; run the same command to continue`;
    return finish(3, 'incomplete', '…', text);
  }
}
