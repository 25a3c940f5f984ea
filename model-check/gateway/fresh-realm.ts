/**
 * Repeats the calls of a system's functions at the end of a check.
 *
 * `CallLog` repeats calls in the same thread. That does not expose a function with a faulty cache of its own, or one
 * that reads the clock, since both give the same response again. If there is a cause to suspect that, a sample of
 * the calls is also repeated in a *fresh realm*: another process, which loads the system's module anew and may tamper
 * with timers and clocks.
 */
import { spreadIndexes } from '../containers/int-array.ts';
import type { HostWatch } from '../purity/host-functions.ts';
import type { Reuse } from '../purity/reuse.ts';
import type { StopReason } from '../report/stop-reason.ts';
import type { Envelope, Explored, LocalStep, Property, System } from '../system/system.ts';
import type { CallLog, RecordedCall } from './call-log.ts';
import type { ValidatingGateway } from './gateway.ts';
import { toPlainSystem, wrapSystem } from './wrap-system.ts';

/**
 * Recorded calls, and what the fresh realm needs in order to wrap the same functions in the same order. The
 * order matters because a recorded call names its function by index.
 */
interface CallRecording {
  /** The names of the properties and of the coverage goals that were checked. */
  readonly properties: readonly string[];
  readonly coverageGoals: readonly string[];
  readonly calls: readonly RecordedCall[];
}

/** A sample of `Explored` that can be sent to another process. */
interface ExploredSample {
  readonly states: ReadonlyMap<string, readonly unknown[]>;
  readonly messages: readonly Envelope[];
  readonly steps: readonly LocalStep<unknown, Envelope, unknown>[];
}

/** What the searches of one check collect for the fresh realm. */
export interface Recordings {
  readonly searches: CallRecording[];
  explored?: ExploredSample;
}

/** What the searches of a check need of its `PurityTest`. */
interface AttachedTest {
  readonly reuse: Reuse;
  /** Watches the repeated calls. Undefined if the functions call external programs, and so use the host themselves. */
  readonly hostWatch: HostWatch | undefined;
  /** @throws SystemError if a function is not pure */
  conclude(recordings: Recordings): Promise<void>;
}

/** The maximum number of calls of one search that are repeated in the fresh realm. */
const MAX_REALM_CALLS = 4096;
/** The maximum number of states of each actor, of messages and of steps in an `ExploredSample`. */
const MAX_SAMPLE_SIZE = 100;
const LIMIT_TEST_INTERVAL_MS = 1;
/** The stand-ins of the host's functions stay installed for this long at a time. */
const TURN_MS = 25;
/** The key under which a system holds its test. An object spread copies it along with the system. */
const TEST = Symbol('test of purity');

export const withPurityTest = <T extends object>(system: T, test: AttachedTest): T => ({
  ...system,
  [TEST]: test,
});

export const findPurityTest = (system: object) => (system as { readonly [TEST]?: AttachedTest })[TEST];

/** Returns empty recordings for a system that has a test of purity, and otherwise undefined. */
export const startRecordings = (system: object): Recordings | undefined =>
  TEST in system ? { searches: [] } : undefined;

export function sampleExplored<S, M extends Envelope, E>(
  { actors }: System<S, M, E>,
  explored: Explored<S, M, E>,
): ExploredSample {
  const sample = <T>(values: readonly T[]) =>
    spreadIndexes(values.length, MAX_SAMPLE_SIZE).map((index) => values[index] as T);
  return {
    states: new Map(actors.map(({ name }) => [name, sample(explored.statesOf(name))])),
    messages: sample(explored.messages),
    steps: explored.sampleSteps(MAX_SAMPLE_SIZE).map(({ before, after, ...step }) => ({
      ...step,
      before: { state: before.state, sent: [] },
      after: { state: after.state, sent: [] },
    })),
  };
}

export const toExplored = ({
  states,
  messages,
  steps,
}: ExploredSample): Explored<unknown, Envelope, unknown> => ({
  isComplete: false,
  properties: [],
  acceptedWarnings: [],
  statesOf: (actor) => states.get(actor) ?? [],
  messages,
  sampleSteps: (maxCount) => steps.slice(0, maxCount),
});

/**
 * Repeats the recorded calls of a search in this thread. Returns the reason if a limit ends the repetition early.
 *
 * @param recordings receives a sample of the calls, unless the repetition ends early
 * @throws SystemError naming a function that is not pure
 */
export async function verifyPurity(
  { callLog, originalSystem }: ValidatingGateway,
  pause: () => Promise<void>,
  getStopReason: () => StopReason | null,
  recordings: Recordings | undefined,
): Promise<StopReason | null> {
  const calls = recordings ? callLog.sample(MAX_REALM_CALLS) : [];
  const watch = recordings && findPurityTest(originalSystem)?.hostWatch;
  // `repeat` is a generator that yields after every few calls.
  const repetition = callLog.repeat(watch);
  let testedAt = -Infinity;
  const takeTurn = (): StopReason | 'done' | 'paused' => {
    for (const turnEnd = performance.now() + TURN_MS; !repetition.next().done;) {
      // Testing the limits takes a system call, which costs more than a few calls of a fast function.
      if (performance.now() - testedAt < LIMIT_TEST_INTERVAL_MS) continue;
      testedAt = performance.now();
      const stopped = getStopReason();
      if (stopped) return stopped;
      if (testedAt > turnEnd) return 'paused';
    }
    return 'done';
  };
  for (let turn: ReturnType<typeof takeTurn> = 'paused'; turn !== 'done'; await pause()) {
    watch?.start();
    try {
      turn = takeTurn();
    } finally {
      watch?.stop();
    }
    if (typeof turn === 'object') return turn;
  }
  const { properties, coverageGoals = [] } = originalSystem;
  if (calls.length > 0)
    recordings?.searches.push({
      properties: properties.map(({ name }) => name),
      coverageGoals: coverageGoals.map(({ name }) => name),
      calls,
    });
  return null;
}

/**
 * Concludes the test of purity, which repeats the recorded calls in a fresh realm if it has found a cause.
 *
 * @throws SystemError naming a function that is not pure
 */
export async function repeatInFreshRealm(system: object, recordings: Recordings | undefined): Promise<void> {
  if (recordings?.searches.length) await findPurityTest(system)?.conclude(recordings);
}

/** Runs in the fresh realm: returns the call log that can repeat the calls of a recording. */
export function prepareRepetition<S, M extends Envelope, E>(
  original: System<S, M, E>,
  { properties: names, coverageGoals: goalNames }: CallRecording,
): Pick<CallLog, 'describeCall' | 'respondsAsRecorded'> {
  // The initial states are not needed to repeat calls, and copying many of them takes long.
  const { coverageGoals = [], initials: _, ...system } = toPlainSystem(original);
  const properties = names.map(
    (name) => system.properties.find((property) => property.name === name) as Property<S, M, E>,
  );
  const goals = coverageGoals.filter(({ name }) => goalNames.includes(name));
  return wrapSystem({ ...system, properties, coverageGoals: goals }).gateway.callLog;
}
