/**
 * Derives a node's limits from the size of its JavaScript heap, because V8 ends a process whose heap is full.
 * Every node holds the whole store in memory, and a node that rejoins must also have room to load the store
 * from a peer.
 */
import { computeLogLimits, type LogLimits } from '../../node/runtime/log-limits.ts';

const MIB = 2 ** 20;

/** The smallest heap that has room for the code and for all `MemoryLimits`. */
export const MIN_HEAP_MIB = 256;

/** The part of the smallest heap that is not for the store: for the code, and the other `MemoryLimits`. */
const RESERVED_HEAP_BYTES = 192 * MIB;

/**
 * The share of the whole heap that the store gets at least. A heap below `MIN_HEAP_MIB` has no room for the
 * whole reserve, but can still hold a small store under a light load.
 */
const MIN_STORE_SHARE = 1 / 16;

/**
 * The store's share of the unreserved heap. The remainder is for the checksums of the rows on disk, a
 * received snapshot and the garbage collector. With short values, these need more memory than the store
 * itself.
 */
const STORE_SHARE = 0.25;

/** The share of the heap for one operation, of which a node holds several copies while it is replicated. */
const OPERATION_SHARE = 1 / 20;

/** The limits, in bytes, on everything that commands make a node hold. */
export interface MemoryLimits extends LogLimits {
  /** The size of the store. It applies only to writes: a larger store on disk still loads fully. */
  readonly storeBytes: number;
  /** The size of one request as JSON, and also of the replies to one operation of the log. */
  readonly operationBytes: number;
  /** The memory of all client connections together, unless `settings.clientBytes` is lower. */
  readonly clientBytes: number;
}

/** Returns the limits for a heap. With an infinite heap, only the limits remain that do not depend on it. */
export function computeMemoryLimits(heapBytes: number): MemoryLimits {
  return {
    storeBytes: Math.max(STORE_SHARE * (heapBytes - RESERVED_HEAP_BYTES), MIN_STORE_SHARE * heapBytes),
    // Even a heap below the minimum takes a value of 1 MiB, whatever its bytes are.
    operationBytes: Math.floor(OPERATION_SHARE * Math.max(heapBytes, MIN_HEAP_MIB * MIB)),
    ...computeLogLimits(heapBytes),
    clientBytes: 32 * MIB + heapBytes / 8,
  };
}

/** Returns the heap, in MiB, that a store of this size needs in order to accept writes. */
export function computeHeapForStore(storeBytes: number): number {
  return roundHeap(RESERVED_HEAP_BYTES + storeBytes / STORE_SHARE);
}

/** Returns the heap, in MiB, that a request or a reply of this size as JSON needs. */
export function computeHeapForOperation(operationBytes: number): number {
  return roundHeap(operationBytes / OPERATION_SHARE);
}

const roundHeap = (bytes: number) => Math.max(MIN_HEAP_MIB, 16 * Math.ceil(bytes / (16 * MIB)));

/** Names a heap size together with the option of Node.js that sets it. */
export function describeHeap(heapMib: number): string {
  return `a heap of at least ${heapMib} MiB (--max-old-space-size=${heapMib})`;
}
