/** The reasons why a node that has a leader and a majority still refuses some commands, for operators. */
import { FIRST_PROTOCOL } from '../../node/contracts/node-protocol.ts';
import type { OutdatedMember } from './cluster-version.ts';
import { computeHeapForStore, describeHeap } from './memory-limits.ts';

export type Refusal =
  /**
   * The cluster executes only the commands of version `level` of the protocol between nodes, and of earlier
   * versions. `waitsFor` lists the members that are not known to be upgraded.
   */
  | { readonly kind: 'upgrade'; readonly level: number; readonly waitsFor: readonly OutdatedMember[] }
  /** The store is larger than its limit. */
  | { readonly kind: 'full'; readonly bytes: number; readonly maxBytes: number }
  /** The node is receiving a large snapshot. */
  | { readonly kind: 'catching-up' };

/** Describes a refusal in one line, for `/health` and `synod status`. */
export function describeRefusal(refusal: Refusal): string {
  switch (refusal.kind) {
    case 'upgrade':
      return `commands that need a later protocol than ${refusal.level} are refused: ${refusal.waitsFor.map(describeMember).join(', ')}`;
    case 'full':
      return `commands that add data are refused: the store takes ${formatMegabytes(refusal.bytes)} of at most ${formatMegabytes(refusal.maxBytes)}, and needs ${describeHeap(computeHeapForStore(refusal.bytes))}`;
    case 'catching-up':
      return 'all commands are refused until the node has received a snapshot';
  }
}

/** Lists the members that are not known to speak `neededProtocol`. Returns "" if there are none. */
export function describeMembers(members: readonly OutdatedMember[], neededProtocol: number): string {
  return members
    .filter(({ protocol }) => (protocol ?? FIRST_PROTOCOL) < neededProtocol)
    .map(describeMember)
    .join(', ');
}

function describeMember({ id, protocol }: OutdatedMember): string {
  return protocol === null ? `${id} has never connected` : `${id} last spoke protocol ${protocol}`;
}

export function formatMegabytes(bytes: number): string {
  return `${Math.round(bytes / 1e6)} MB`;
}
