/**
 * Reports a mistake in a system or in the options of a check, such as a message with a forged sender or an
 * unknown recipient, or a state that is not JSON.
 */
export class SystemError extends Error {
  override name = 'SystemError';
}

/**
 * Calls `run`, and rethrows an error as a `SystemError` whose message starts with the context. An error that
 * is already a `SystemError` passes unchanged.
 */
export function withErrorContext<T>(describeContext: () => string, run: () => T): T {
  try {
    return run();
  } catch (error) {
    throw toSystemError(describeContext, error);
  }
}

/**
 * Converts an error to a one-line `SystemError` that starts with the context. A `SystemError` already has its
 * context, and is returned unchanged.
 */
export function toSystemError(describeContext: () => string, error: unknown): SystemError {
  if (error instanceof SystemError) return error;
  const message = error instanceof Error ? error.message : String(error);
  return new SystemError(`${describeContext()}: ${message.replaceAll(/\s*\n\s*/g, ' ')}`, { cause: error });
}

/** Says that a function is not pure. A second search must not follow, because hidden state may look pure by then. */
export class ImpureFunction extends SystemError {}

/** Says that a call has another result if the keys of its arguments are in another order. */
export class OrderDependence extends SystemError {
  constructor(call: string) {
    super(
      `${call}: the result depends on the order of an object's keys; equal values must give the same result, so sort what Object.keys, Object.values or Object.entries returns, and what a Set or a Map lists, and compare records with isDeepStrictEqual instead of JSON.stringify`,
    );
  }
}

/** Says that symmetry reduction cannot be used for a system. `reason` is the message without the advice. */
export class NotSymmetric extends SystemError {
  readonly reason: string;

  constructor(reason: string) {
    super(`${reason}; use --symmetry off`);
    this.reason = reason;
  }
}
