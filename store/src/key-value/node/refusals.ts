/** The reasons why a node refuses commands, other than the loss of its leader or its majority, for operators. */
import type { NodeId } from '../../node/contracts/interfaces.ts';
import { describeWait } from '../../node/runtime/formation.ts';
import { computeHeapForStore, describeHeap } from './memory-limits.ts';

export type Refusal =
  /** The store is larger than its limit. */
  | { readonly kind: 'full'; readonly bytes: number; readonly maxBytes: number }
  | { readonly kind: 'forming'; readonly awaited: readonly NodeId[] }
  | { readonly kind: 'restoring' }
  /** The node is receiving a large snapshot. */
  | { readonly kind: 'catching-up' };

/** Describes a refusal in one line, for `/health` and `synod status`. */
export function describeRefusal(refusal: Refusal): string {
  switch (refusal.kind) {
    case 'full':
      return `commands that add data are refused: the store takes ${formatMegabytes(refusal.bytes)} of at most ${formatMegabytes(refusal.maxBytes)}, and needs ${describeHeap(computeHeapForStore(refusal.bytes))}`;
    case 'forming':
      return describeWait(refusal.awaited);
    case 'restoring':
      return 'clients are refused until a restore has finished: if it was interrupted, run the same command again';
    case 'catching-up':
      return 'all commands are refused until the node has received a snapshot';
  }
}

export function formatMegabytes(bytes: number): string {
  return `${Math.round(bytes / 1e6)} MB`;
}
