/** The HTTP endpoint through which `synod reconfigure` requests membership changes. */

import type { IncomingMessage } from 'node:http';
import { computeMac, isSameProof } from '../../node/net/handshake.ts';
import { findChangeRefusal, MembershipChange } from '../../node/runtime/members.ts';
import { findMajorityRefusal } from '../../node/runtime/running-majority.ts';
import { readRequestBody } from './permit.ts';
import { isServing, type NodeParts } from './status.ts';

export const MEMBERS_PATH = '/members';

/**
 * Returns the Authorization header for a membership request, which proves knowledge of the cluster's key.
 * Replaying a request is harmless, so the signature needs no nonce: the body names the previous change, so
 * the request can take effect only once.
 */
export function signMembershipRequest(key: string, cluster: string, body: string): string {
  return `Synod ${computeMac(key, 'members', cluster, body)}`;
}

const MAX_BODY_BYTES = 64 * 1024;

/**
 * Handles a request for a membership change, and returns the status and the body of the response: 401 if the
 * request is not authorized, 409 if the change is refused, and 202 if it was forwarded to the leader. After a
 * 202, `/status` shows whether the change was made.
 */
export async function handleMembershipChange(
  { runtime, transport, config }: NodeParts,
  request: IncomingMessage,
): Promise<[number, string]> {
  const body = await readRequestBody(request, MAX_BODY_BYTES);
  const expectedHeader = signMembershipRequest(config.key, config.cluster, body);
  // `isSameProof` compares in constant time.
  if (!isSameProof(request.headers.authorization ?? '', expectedHeader)) return [401, 'not with this permit'];
  const requestedChange = MembershipChange.parse(JSON.parse(body));
  const status = { ...runtime.status(), connected: runtime.selectEchoing(transport.connectedPeers()) };
  // A node that is starting or cut off cannot tell which nodes run.
  const majorityRefusal = isServing(status)
    ? findMajorityRefusal(requestedChange.voters, status, transport.runningPeers())
    : null;
  const refusal = findChangeRefusal(runtime.members, requestedChange) ?? majorityRefusal;
  if (refusal !== null) return [409, refusal];
  runtime.reconfigure(requestedChange);
  return [202, 'asked for'];
}
