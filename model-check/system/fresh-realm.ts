/**
 * Tests the purity of a system's functions at the end of a check.
 *
 * `CallLog` repeats calls in the same thread. That does not expose a function with a faulty cache of its own,
 * which simply gives the same wrong response again. A sample of the calls is therefore also repeated in a
 * *fresh realm*: a new instance of the system's module, which starts with empty caches.
 */
import type { RecordedCall } from './call-log.ts';
import type { ValidatingGateway } from './gateway.ts';
import type { Envelope, Property, System } from './system.ts';
import { SystemError } from './system-error.ts';
import { toPlainSystem, wrapSystem } from './wrap-system.ts';

/**
 * Recorded calls, and what the fresh realm needs in order to wrap the same functions in the same order. The
 * order matters because a recorded call names its function by index.
 */
export interface CallRecording {
  /** The names of the properties that were checked. */
  readonly properties: readonly string[];
  readonly hasCoverageGoals: boolean;
  readonly calls: readonly RecordedCall[];
}

/** Repeats the calls in a fresh realm. Resolves to the index of the first mismatch, or to undefined. */
export type FreshRealm = (recording: CallRecording) => Promise<number | undefined>;

/** The maximum number of calls that are repeated in the fresh realm. */
const MAX_REALM_CALLS = 4096;
const LIMIT_TEST_INTERVAL_MS = 1;
/** The key under which a system holds its fresh realm. An object spread copies it along with the system. */
const REALM = Symbol('fresh realm');
type WithRealm = { readonly [REALM]?: FreshRealm };

/**
 * Returns a copy of the system that holds `realm`, in which `verifyPurity` then repeats a sample of the
 * calls.
 */
export function withFreshRealm<T extends object>(system: T, realm: FreshRealm): T {
  return { ...system, [REALM]: realm };
}

/**
 * Repeats the recorded calls at the end of a check, first in this thread and then in the system's fresh
 * realm, if it has one. Returns false if `shouldStop` ended the repetition early.
 *
 * @param skipsRealm whether to skip the fresh realm, as after a violation, whose counterexample can be judged on
 *   its own
 * @throws SystemError naming a function that is not pure
 */
export async function verifyPurity(
  { callLog, originalSystem }: ValidatingGateway,
  pause: () => Promise<void>,
  shouldStop: () => boolean,
  skipsRealm: boolean,
): Promise<boolean> {
  const realm = skipsRealm ? undefined : (originalSystem as WithRealm)[REALM];
  const calls = realm ? callLog.sample(MAX_REALM_CALLS) : [];
  // `repeat` is a generator that yields after every few calls.
  let testedAt = -Infinity;
  for (const _ of callLog.repeat()) {
    // Testing the limits takes a system call, which costs more than a few calls of a fast function.
    if (performance.now() - testedAt < LIMIT_TEST_INTERVAL_MS) continue;
    testedAt = performance.now();
    if (shouldStop()) return false;
    await pause();
  }
  if (!realm || calls.length === 0) return true;

  const { properties, coverageGoals = [] } = originalSystem;
  const names = properties.map(({ name }) => name);
  // Without a mismatch the index is -1, at which there is no call.
  const mismatch =
    calls[(await realm({ properties: names, hasCoverageGoals: coverageGoals.length > 0, calls })) ?? -1];
  if (mismatch)
    throw new SystemError(
      `${callLog.describeCall(mismatch)}: the result differs after the module is loaded again; the function must be pure and must not depend on earlier calls, or on a value that differs from load to load, such as the time`,
    );
  return true;
}

/** Runs in the fresh realm: repeats the calls, and returns the index of the first mismatch. */
export function findFirstMismatchIndex<S, M extends Envelope, E>(
  original: System<S, M, E>,
  { properties: names, hasCoverageGoals, calls }: CallRecording,
): number | undefined {
  // The initial states are not needed to repeat calls, and copying many of them takes long.
  const { coverageGoals = [], initials: _, ...system } = toPlainSystem(original);
  const properties = names.map(
    (name) => system.properties.find((property) => property.name === name) as Property<S, M, E>,
  );
  const { gateway } = wrapSystem({
    ...system,
    properties,
    coverageGoals: hasCoverageGoals ? coverageGoals : [],
  });
  const mismatch = gateway.callLog.findFirstMismatch(calls);
  return mismatch && calls.indexOf(mismatch);
}
