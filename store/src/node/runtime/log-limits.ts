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
