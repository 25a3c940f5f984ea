/** The reasons for which a node refuses a membership change, and their texts in HTTP responses. */
import type { NodeId } from '../contracts/interfaces.ts';

export type ChangeRefusal =
  /** The request was based on an earlier membership than the current one. */
  | { readonly kind: 'stale-request' }
  /**
   * The previous change is decided, but not yet in force: its voters decide only the slots from
   * `inForceFromSlot` on.
   */
  | { readonly kind: 'change-pending'; readonly inForceFromSlot: number }
  /** A voter is missing from the request's list of nodes. */
  | { readonly kind: 'voter-not-listed'; readonly node: NodeId }
  /** The request adds or removes more than one voter. */
  | { readonly kind: 'several-voters-changed' }
  /** The request adds a node under the name of a removed node. */
  | { readonly kind: 'name-reused'; readonly node: NodeId }
  /** A new voter has not joined as a non-voter first. */
  | { readonly kind: 'voter-not-joined'; readonly node: NodeId }
  /** `node` reaches no majority of the new voters. `running` has the unreachable voters that are known to run. */
  | {
      readonly kind: 'no-running-majority';
      readonly node: NodeId;
      readonly unreachable: readonly NodeId[];
      readonly running: readonly NodeId[];
    };

// A 409 response has no error code, so `synod reconfigure` recognizes some refusals by the body. These texts are
// therefore part of the HTTP protocol, and must not change.
const STALE_REQUEST = 'the nodes have been changed meanwhile';
const CHANGE_PENDING = 'another change is under way';

/** Returns whether the body of a 409 response reports a concurrent change, after which a retry can succeed. */
export const isConcurrentChange = (body: string): boolean =>
  body.startsWith(STALE_REQUEST) || body.startsWith(CHANGE_PENDING);

/** Returns the body of the 409 response. */
export function describeChangeRefusal(refusal: ChangeRefusal): string {
  switch (refusal.kind) {
    case 'stale-request':
      return STALE_REQUEST;
    case 'change-pending':
      return `${CHANGE_PENDING}, in force from slot ${refusal.inForceFromSlot} on`;
    case 'voter-not-listed':
      return `${refusal.node} is to vote, and is none of the nodes`;
    case 'several-voters-changed':
      return 'one node at a time';
    case 'name-reused':
      return `${refusal.node} was removed: no name is used again, and no disk under another`;
    case 'voter-not-joined':
      return `${refusal.node} cannot vote before it has joined`;
    case 'no-running-majority':
      return `the change would stop the cluster, because ${refusal.node} cannot reach ${refusal.unreachable.join(', ')}: ${adviseOnUnreachable(refusal.node, refusal.running)}`;
  }
}

function adviseOnUnreachable(node: NodeId, running: readonly NodeId[]): string {
  const [peer] = running;
  if (peer === undefined) return 'first start or replace the nodes that are down, or correct their addresses';
  return `${peer} runs, but the link between ${node} and ${peer} does not work in both directions, so first check the peer address that each has for the other, and the network`;
}
