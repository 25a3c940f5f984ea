import { getHeapStatistics } from 'node:v8';

const MIB = 2 ** 20;

/** The limits, in bytes, on the memory that the replicated log takes. */
export interface LogLimits {
  /** The size of a node's own batches in progress, or of a leader's proposals, at which further ones wait. */
  readonly inFlightBytes: number;
  /** The size at which the replicated log is truncated. */
  readonly logBytes: number;
  /** The size of the votes and decisions for unapplied slots at which a node that is behind drops more. */
  readonly unappliedBytes: number;
}

export function computeLogLimits(heapBytes: number): LogLimits {
  return {
    // A new leader receives all proposals in a single message from each acceptor, which must fit into a frame.
    inFlightBytes: Math.min(heapBytes / 128, 16 * MIB),
    logBytes: Math.min(heapBytes / 64, 32 * MIB),
    unappliedBytes: heapBytes / 16,
  };
}

/**
 * Returns the size of the heap that can hold long-lived data. V8's limit also counts the young generation,
 * which keeps its size when `--max-old-space-size` shrinks the old generation. Without that option, the young
 * generation is only a few percent of the limit.
 *
 * @param nodeOptions the options of Node.js; a later option overrides an earlier one
 */
export function usableHeapBytes(
  limitBytes: number = getHeapStatistics().heap_size_limit,
  nodeOptions: string = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' '),
): number {
  const oldSpaceOptions = [...nodeOptions.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)];
  const oldSpaceMib = Number(oldSpaceOptions.at(-1)?.[1]);
  return oldSpaceMib > 0 ? Math.min(limitBytes, oldSpaceMib * MIB) : limitBytes;
}
