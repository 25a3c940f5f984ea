/** Why a search or a random walk ended before it had decided every property. */
export type StopReason =
  | { readonly kind: 'violation' }
  | { readonly kind: 'interrupt' }
  | { readonly kind: 'state-limit'; readonly maxStates: number }
  | { readonly kind: 'time-limit'; readonly seconds: number }
  | { readonly kind: 'memory-limit'; readonly bytes: number }
  | { readonly kind: 'disk-full' }
  /** The system declares that only some of its runs are explored. */
  | { readonly kind: 'restricted' }
  /** An `alwaysReachable` property was not decided, because the extra search that it needs did not run. */
  | { readonly kind: 'reachability-skipped' }
  /** An `alwaysReachable` property depends on the steps of a state beyond a state constraint. */
  | { readonly kind: 'reachability-beyond-constraint' }
  /** The separate search for an `eventually` property exceeded its own state limit. */
  | { readonly kind: 'liveness-state-limit'; readonly maxStates: number }
  /** Every violation of a liveness property that was found leaves too many sends of one message undelivered. */
  | { readonly kind: 'liveness-owed-limit'; readonly maxOwed: number }
  /** From some reachable state, no run is fair. */
  | { readonly kind: 'impossible-fairness' }
  /** A liveness property is undecided in some run at the point where the run leaves a state constraint. */
  | { readonly kind: 'liveness-beyond-constraint' }
  /** No property is violated, but the check has warnings. */
  | { readonly kind: 'warnings' }
  /** The distributed search cannot decide these properties. */
  | { readonly kind: 'unsupported-properties'; readonly properties: readonly string[] };

/** Returns the text that completes "stopped by ...". Reports publish it, so its wording must not change. */
export function describeStopReason(reason: StopReason): string {
  switch (reason.kind) {
    case 'violation':
      return 'a violation was found';
    case 'interrupt':
      return 'an interrupt';
    case 'state-limit':
      return `the bound of ${reason.maxStates} states`;
    case 'time-limit':
      return `the time limit of ${reason.seconds} s`;
    case 'memory-limit':
      return `the memory bound of ${reason.bytes} bytes`;
    case 'disk-full':
      return 'a lack of disk space';
    case 'restricted':
      return 'its restriction to some of the runs';
    case 'reachability-skipped':
      return 'a search that was not made';
    case 'reachability-beyond-constraint':
      return 'a constraint, which hides whether a goal stays reachable';
    case 'liveness-state-limit':
      return `the bound of ${reason.maxStates} states for what happens eventually`;
    case 'liveness-owed-limit':
      return `the bound of ${reason.maxOwed} undelivered copies of a message for what happens eventually`;
    case 'impossible-fairness':
      return 'an assumption that cannot be met: under fair loss, a message is sent again and again, but can never be received';
    case 'liveness-beyond-constraint':
      return 'a constraint, which cuts off runs in which a liveness property is still undecided';
    case 'warnings':
      return 'warnings';
    case 'unsupported-properties':
      return `properties that this engine does not check (${reason.properties.join(', ')})`;
  }
}
