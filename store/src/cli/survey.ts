/** Collects the status of a cluster's nodes over HTTP, for the commands that operate the store. */

import type { ConnectionOptions } from 'node:tls';
import { InputError, toSingleLine } from '../../../src/support/input-error.ts';
import { fetchFromNode } from '../key-value/http/fetch.ts';
import { MEMBERS_PATH, signMembershipRequest } from '../key-value/http/members.ts';
import { fetchWithPermit, toStatusSecret } from '../key-value/http/permit.ts';
import type { NodeStatus } from '../key-value/http/status.ts';
import type { NodeConfig } from '../key-value/node/config.ts';
import type { Addresses, NodeId } from '../node/contracts/interfaces.ts';
import { readCertificates } from '../node/net/certificates.ts';
import { toClientTls } from '../node/net/connection.ts';
import { findRemoteAddress } from '../node/net/loopback.ts';

const REQUEST_TIMEOUT_MS = 2000;
/** Two requests with their handshakes take about four times as many round trips as a plain one. */
const TLS_REQUEST_TIMEOUT_MS = 4 * REQUEST_TIMEOUT_MS;
/** An empty request tests a node's key: the node authenticates the request first, and changes nothing. */
const EMPTY_CHANGE = '{}';

export const WRONG_KEY = 'key: expected the key of the running cluster';

/** What a command needs to be answered by the nodes of a cluster. */
type Credentials = Pick<NodeConfig, 'cluster' | 'key' | 'tls'>;

/** @throws InputError if the files of `tls.peers` cannot be used */
export const readClientTls = ({ tls }: Pick<NodeConfig, 'tls'>): ConnectionOptions | undefined =>
  tls.peers ? toClientTls(readCertificates(tls.peers)) : undefined;

/** The status of a node, or the reason why it could not be fetched. */
export interface StatusResult {
  readonly id: NodeId;
  /** The node's HTTP address as `host:port`, or undefined if it has no such address. */
  readonly http: string | undefined;
  /** The status that the node reported, or null if the request failed. */
  readonly status: NodeStatus | null;
  /** The reason why the request failed, or null if it succeeded. */
  readonly problem: string | null;
  /** Whether the request failed because nothing responded in time. */
  readonly hasTimedOut?: boolean;
  /** Whether the request failed because something other than the expected node responded. */
  readonly isStranger?: boolean;
  /** Whether that stranger refuses the key. */
  readonly hasOtherKey?: boolean;
}

/**
 * Fetches the status of every node in a configuration, and then of any further members that these nodes
 * report. Returns the results in the order n1, n2, ...
 */
export async function fetchClusterStatus(
  config: Credentials & Pick<NodeConfig, 'nodes'>,
): Promise<StatusResult[]> {
  const ask = async ([id, { http }]: [NodeId, Addresses]) => {
    const result = await fetchMemberStatus(config, id, http);
    return result.status ? await testKey(config, result) : result;
  };
  const configuredNodes = new Map<NodeId, Addresses>(Object.entries(config.nodes));
  const results = await Promise.all([...configuredNodes].map(ask));
  // A member's addresses are null if the replicated log does not record them.
  const reportedMembers = results.flatMap(({ status }) => Object.entries(status?.members.nodes ?? {}));
  const discoveredNodes = new Map(
    reportedMembers.filter(([id, addresses]) => addresses && !configuredNodes.has(id)) as [
      NodeId,
      Addresses,
    ][],
  );
  const discoveredResults = await Promise.all([...discoveredNodes].map(ask));
  const all = [...results, ...discoveredResults];
  return [...all]
    .sort((a, b) => Number(a.id.slice(1)) - Number(b.id.slice(1)))
    .map((result) => withoutDeniedLinks(result, all));
}

/** A node on this machine gives its status to anyone, and may belong to another cluster with the same name. */
async function testKey(config: Credentials, result: StatusResult): Promise<StatusResult> {
  const { id, http } = result;
  const response = await postMembers(config, http, EMPTY_CHANGE);
  if (!response) return { id, http, status: null, problem: 'it has stopped responding', hasTimedOut: true };
  return response.status === 401 ? toKeyRefusal(id, http) : result;
}

function toKeyRefusal(id: NodeId, http: string | undefined): StatusResult {
  const problem = `the node at ${http} has a different "key"`;
  return { id, http, status: null, problem, isStranger: true, hasOtherKey: true };
}

/**
 * Removes the connections that the peer does not report too. A node reports a link that works in only one
 * direction until it notices that.
 */
function withoutDeniedLinks(result: StatusResult, all: readonly StatusResult[]): StatusResult {
  const { id, status } = result;
  if (!status) return result;
  const denies = (peer: NodeId) =>
    all.some((other) => other.id === peer && other.status?.connected.includes(id) === false);
  return { ...result, status: { ...status, connected: status.connected.filter((peer) => !denies(peer)) } };
}

/** Returns a remark for the case that no node responds, whose cause may be a wrong `cluster` in the configuration. */
export function describeStranger(results: readonly StatusResult[]): string {
  const stranger = results.find(({ isStranger }) => isStranger);
  return stranger ? ` (${stranger.problem})` : '';
}

/**
 * Picks a node that knows the newest membership, preferably the leader. Returns undefined if none responded.
 */
export function pickMostUpToDateNode(
  results: readonly StatusResult[],
): (StatusResult & { readonly status: NodeStatus }) | undefined {
  const reachable = results.filter(
    (result): result is StatusResult & { status: NodeStatus } => result.status !== null,
  );
  // `since` increases with each change of the members, so a newer membership always ranks higher. Being the
  // leader (`leads`) only breaks ties.
  const rank = ({ status }: { status: NodeStatus }) => status.members.since * 2 + Number(status.leads);
  return reachable.sort((a, b) => rank(b) - rank(a))[0];
}

/** Fetches the status of one node, and checks who responds: the address of a lost node may have been given to another. */
export async function fetchMemberStatus(
  config: Credentials,
  id: NodeId,
  http: string | undefined,
): Promise<StatusResult> {
  const { cluster } = config;
  const result = await fetchStatus(config, id, http);
  const { status } = result;
  if (result.problem !== null || (status?.id === id && status.cluster === cluster)) return result;
  const problem =
    status?.cluster && status.members
      ? `the node at ${http} is ${status.id} of cluster ${status.cluster}, not ${id} of cluster ${cluster}`
      : `the server at ${http} is no node of Synod`;
  return { id, http, status: null, problem: toSingleLine(problem), isStranger: true };
}

/** Fetches the status of whoever responds at an address. A failure is returned in `problem` instead of being thrown. */
export async function fetchStatus(
  config: Credentials,
  id: NodeId,
  http: string | undefined,
): Promise<StatusResult> {
  if (http === undefined) return { id, http, status: null, problem: 'it has no http address' };
  let signal = AbortSignal.timeout(REQUEST_TIMEOUT_MS);
  try {
    const ask = (tls?: ConnectionOptions) =>
      fetchWithPermit(toStatusSecret(config), `http://${http}/status`, { signal, tls });
    // A node on this machine needs no certificate, so `status` can still say there that a certificate has expired.
    let response = await ask();
    if (response.status === 403 && !config.tls.peers)
      throw new Error('it needs TLS, but the configuration has no tls.peers');
    if (response.status === 403) {
      signal = AbortSignal.timeout(TLS_REQUEST_TIMEOUT_MS);
      response = await ask(readClientTls(config));
    }
    if (response.status === 401) return toKeyRefusal(id, http);
    return { id, http, status: (await response.json()) as NodeStatus, problem: null };
  } catch (error) {
    // An unusable certificate of this command says nothing about the node.
    if (error instanceof InputError) throw error;
    const { message, cause } = error as Error;
    const problem = cause instanceof Error ? cause.message || message : message;
    return { id, http, status: null, problem: toSingleLine(problem), hasTimedOut: signal.aborted };
  }
}

/** Sends an authenticated request for a change to a node. Returns undefined if the node does not respond. */
export function postMembers(
  config: Credentials,
  httpAddress: string | undefined,
  body: string,
): Promise<Response | undefined> {
  return fetchFromNode(`http://${httpAddress}${MEMBERS_PATH}`, {
    method: 'POST',
    headers: { authorization: signMembershipRequest(config.key, config.cluster, body) },
    body,
    tls: findRemoteAddress([httpAddress]) ? readClientTls(config) : undefined,
    signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
  }).catch(() => undefined);
}

export async function refusesKey(config: Credentials, http: string | undefined): Promise<boolean> {
  return (await postMembers(config, http, EMPTY_CHANGE))?.status === 401;
}
