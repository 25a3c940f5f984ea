import {
  assertValue,
  frozenCopy,
  hasOwnKey,
  type KeyOrder,
  partsOf,
  WritableCopies,
} from '../json/canonical.ts';
import { areSameCollections, isUnordered } from '../json/collections.ts';
import { isSameJson } from '../json/equality.ts';
import { isLostInCopy } from '../json/plain-data.ts';
import type { HostWatch } from '../purity/host-functions.ts';
import { withoutReuse } from '../purity/reuse.ts';
import { ImpureFunction, OrderDependence, SystemError, toSystemError } from '../system/system-error.ts';
import { noteSystemCall } from './call-count.ts';

/**
 * A function of the system, as it is passed to the call log and to `ValidatingGateway`, which makes and
 * records the calls.
 */
export interface Callee {
  /** Describes the call. Error messages start with this text. */
  describeCall(args: readonly unknown[]): string;
  /** Calls the function, and returns its validated response. */
  readonly call: (args: readonly unknown[]) => unknown;
  /** Returns whether two unequal responses mean the same to the checker. */
  isAlike?(first: never, second: never): boolean;
  /** Whether the function is called so often that only a sample of its calls is recorded. */
  readonly isSampled?: boolean;
  /**
   * Whether the only argument is mostly an actor's state. That state is the actor's variables. Many local states
   * have the same variables and differ only in the sent messages, so the response is cached.
   */
  readonly takesOnlyState?: boolean;
  /** Whether the tables intern the responses, which are JSON. See `bindForInterning`. */
  readonly isInterned?: boolean;
  /** Whether the response is the message of a violation, or undefined. The wording of a message means nothing. */
  readonly isViolation?: boolean;
  /** Whether to leave the responses out of the digest that checkpoints store. */
  readonly skipsDigest?: boolean;
  /** Whether the function is a design's, which gives the user's code only copies of its arguments. */
  readonly makesOwnCopies?: boolean;
  /** Whether the order of a Set or a Map in the response may matter. */
  readonly keepsOrder?: boolean;
  /** Whether the calls count in `ValidatingGateway.transitionCalls`. */
  readonly isTransition?: boolean;
}

/** A call in a form that can be sent to another process. */
export interface RecordedCall {
  /** The index of the function, in the order in which the functions of the system were wrapped. */
  readonly callee: number;
  readonly args: readonly unknown[];
  readonly response: unknown;
}

/**
 * The first calls of a sampled function are all recorded, up to this number. After that, one call in every
 * `SAMPLE_INTERVAL` is recorded.
 */
const CALLS_BEFORE_SAMPLING = 64;
const SAMPLE_INTERVAL = 128;
/**
 * The calls of all other functions are all recorded until the log has this many calls. After that, one call of each
 * function in every `LONG_LOG_INTERVAL` is recorded, because repeating them all would double the time of a check
 * whose states are mostly distinct local states.
 */
const CALLS_BEFORE_LONG_LOG = 1 << 14;
const LONG_LOG_INTERVAL = 16;
/**
 * A short call log is repeated in several passes, until this many calls have been repeated or
 * `EXTRA_PASSES_TIMEOUT_MS` has elapsed.
 */
const MIN_REPEATED_CALLS = 500;
const EXTRA_PASSES_TIMEOUT_MS = 20;
/**
 * The fraction of a long call log that is repeated with the keys of objects in reverse order. It is small
 * because V8 slows down a function that has seen both orders of keys, even in later checks in the same
 * process.
 */
const REVERSED_KEYS_FRACTION = 1 / 8;
/** Copies of the arguments of all calls would take more memory than the tables, in which states share their parts. */
const CALLS_THAT_SHARE_COPIES = 1 << 12;
/** The number of calls between two yields. It is small because a call to an external program may be slow. */
const CALLS_PER_YIELD = 1 << 3;

/** The key that marks a system whose functions have their own tests for purity. A spread copies the mark. */
const KNOWN_PURE = Symbol('known to be pure');

/** Returns a copy of a system of which a check repeats only a small sample of calls. */
export const asKnownPure = <T extends object>(system: T): T => ({ ...system, [KNOWN_PURE]: true });

export const isKnownPure = (system: object): boolean => KNOWN_PURE in system;

/**
 * Records the calls of a system's functions, in order to test that the functions are pure.
 *
 * The checker memoizes these functions, which is sound only if they are pure. At the end of a check, the
 * recorded calls are therefore repeated in a different order, and must give the same responses. The repeated
 * calls get copies of the arguments. The copies are not frozen, because a write to a frozen object fails
 * silently in sloppy mode and would go unnoticed. Some copies also have their keys in reverse order, since
 * equal values may differ in the order of their keys. Reversing keeps such values different from each other, so a
 * sampled call, such as that of a claim which compares two actors, is also repeated with sorted keys.
 */
export class CallLog {
  /**
   * The recorded calls as a flat list, with three elements for each call: function, arguments and response.
   */
  private calls: unknown[] = [];
  private isClosed = false;
  private readonly callees: Callee[] = [];

  private readonly samplesAll: boolean;

  /** @param samplesAll whether to record only a sample of the calls of every function */
  constructor(samplesAll = false) {
    this.samplesAll = samplesAll;
  }

  /** An estimate of the memory that the call log uses. */
  get bytes(): number {
    return 32 * this.calls.length;
  }

  /**
   * Registers a function, and returns a callback that records a call with a copy of its response. The callback
   * returns the number of the next call to record. The first call has the number 1, and must be recorded. The
   * number 0 says that no more calls are needed.
   */
  createRecorder(callee: Callee): (count: number, args: readonly unknown[], response: unknown) => number {
    const isSampled = callee.isSampled || this.samplesAll;
    this.callees.push(callee);
    return (count, args, response) => {
      if (this.isClosed) return 0;
      const isLong = this.calls.push(callee, args, frozenCopy(response)) >= 3 * CALLS_BEFORE_LONG_LOG;
      if (count < CALLS_BEFORE_SAMPLING) return count + 1;
      return count + (isSampled ? SAMPLE_INTERVAL : isLong ? LONG_LOG_INTERVAL : 1);
    };
  }

  /** Keeps only about `maxCalls` evenly spaced calls, and those that have found a violation. */
  thinOut(maxCalls: number): void {
    const stride = Math.ceil(this.calls.length / 3 / maxCalls);
    this.calls = this.calls.filter((_, index) => {
      const callIndex = Math.floor(index / 3);
      const [callee, , response] = this.callAt(callIndex);
      return callIndex % stride === 0 || (callee.isViolation && response !== undefined);
    });
  }

  /**
   * Stops recording, and repeats all recorded calls. Yields regularly, so that the caller can pause or stop.
   *
   * @param watch is told which call has used the host
   * @throws SystemError if a function responds differently or modifies its arguments
   */
  *repeat(watch?: HostWatch): Generator<void, void> {
    this.isClosed = true;
    const started = performance.now();
    const count = this.calls.length / 3;
    const same = new WritableCopies('same');
    const reversed = new WritableCopies('reversed');
    const sorted = new WritableCopies('sorted');
    const verifyAndDropCopies = () => {
      // No particular call is suspect here. `throwImpurityError` looks for the call that modifies its arguments.
      for (const copies of [same, reversed, sorted]) {
        if (wasModified(copies)) this.throwImpurityError(/* suspect */ 0, copies.order);
        copies.byOriginal.clear();
      }
    };
    const repeatCall = (callIndex: number, copies: WritableCopies) => {
      watch?.forgetUses();
      const isCorrect = this.repeatsCorrectly(callIndex, copies);
      if (watch?.used.size) watch.blame(() => this.describeCallAt(callIndex));
      if (!isCorrect) this.throwImpurityError(callIndex, copies.order);
    };

    // The first pass runs backwards, and any further passes alternate in direction.
    for (
      let pass = 0, repeated = 0;
      repeated < count || (pass > 0 && repeated < MIN_REPEATED_CALLS);
      pass++
    ) {
      for (let index = 0; index < count; index++) {
        const callIndex = pass % 2 === 0 ? count - 1 - index : index;
        const isReversed = count <= MIN_REPEATED_CALLS || callIndex % (1 / REVERSED_KEYS_FRACTION) === 0;
        repeatCall(callIndex, isReversed ? reversed : same);
        if (pass === 0 && this.callAt(callIndex)[0].isSampled) repeatCall(callIndex, sorted);
        repeated += 1;
        if (repeated % CALLS_THAT_SHARE_COPIES === 0) verifyAndDropCopies();
        if (repeated % CALLS_PER_YIELD === 0) yield;
      }
      if (count === 0 || performance.now() - started > EXTRA_PASSES_TIMEOUT_MS) break;
    }

    verifyAndDropCopies();
    this.calls = [];
  }

  /**
   * Repeats the calls of the transition functions of a search that is abandoned. These calls have filled any hidden
   * state, so a handler with such state could seem pure to the next search.
   */
  repeatBeforeAbandoning(): void {
    this.calls = this.calls.filter((_, index) => this.callAt(Math.floor(index / 3))[0].isTransition);
    for (const _ of this.repeat());
  }

  /** Returns up to `maxCalls` evenly spaced calls, newest first. Skips calls whose arguments are not JSON. */
  sample(maxCalls: number): RecordedCall[] {
    const count = this.calls.length / 3;
    const stride = Math.max(1, Math.ceil(count / maxCalls));
    const sampled: RecordedCall[] = [];
    for (let callIndex = count - 1; callIndex >= 0; callIndex -= stride) {
      const [callee, args, response] = this.callAt(callIndex);
      if (isJson(args)) sampled.push({ callee: this.callees.indexOf(callee), args, response });
    }
    return sampled;
  }

  describeCall({ callee, args }: RecordedCall): string {
    return this.callees[callee]!.describeCall(args);
  }

  /** Repeats a call that another process has recorded, and returns whether it gets the same response. */
  respondsAsRecorded({ callee, args, response }: RecordedCall): boolean {
    const registered = this.callees[callee];
    return !registered || respondsAgainWith(registered, response, args);
  }

  /** Returns whether a call gives its recorded response when it is repeated with copies of its arguments. */
  private repeatsCorrectly(callIndex: number, copies: WritableCopies): boolean {
    const [callee, args, response] = this.callAt(callIndex);
    return respondsAgainWith(callee, response, args, copies);
  }

  /**
   * Finds out why the repetition failed, and throws. The call with the index `suspect` need not be at fault:
   * calls share their copies, so another call may have modified the suspect's arguments.
   */
  private throwImpurityError(suspect: number, failedOrder: KeyOrder): never {
    // A design reverses the keys of its drafts in every repeated call.
    const order = failedOrder === 'same' ? 'reversed' : failedOrder;
    for (let callIndex = 0; callIndex < this.calls.length / 3; callIndex++) {
      const copies = new WritableCopies(order);
      this.repeatsCorrectly(callIndex, copies);
      const [callee, args] = this.callAt(callIndex);
      if (wasModified(copies))
        throw new SystemError(
          `${callee.describeCall(args)}: the function modifies its arguments; it must be pure`,
        );
    }

    const [callee, args, response] = this.callAt(suspect);
    const description = callee.describeCall(args);
    // A random function or a counter may respond in this way by chance, so each order is tried several times in a row.
    const tries = Array.from({ length: 16 });
    if (
      tries.every(() => respondsAgainWith(callee, response, args)) &&
      !tries.some(() => this.repeatsCorrectly(suspect, new WritableCopies(order)))
    )
      throw new OrderDependence(description);
    throw new ImpureFunction(
      `${description}: a repeated call returned a different result; the function must be pure and depend only on its arguments`,
    );
  }

  private describeCallAt(callIndex: number): string {
    const [callee, args] = this.callAt(callIndex);
    return callee.describeCall(args);
  }

  private callAt(callIndex: number): [callee: Callee, args: readonly unknown[], response: unknown] {
    const { calls } = this;
    return [calls[3 * callIndex] as Callee, calls[3 * callIndex + 1] as unknown[], calls[3 * callIndex + 2]];
  }
}

function isJson(value: unknown): boolean {
  try {
    assertValue(value);
    return true;
  } catch {
    return false;
  }
}

/**
 * Returns whether a call gives the same or an equivalent response. An exception counts as a difference, except for
 * the mistakes that a protocol looks for only in repeated calls.
 */
function respondsAgainWith(
  callee: Callee,
  response: unknown,
  args: readonly unknown[],
  copies?: WritableCopies,
): boolean {
  try {
    noteSystemCall();
    const passed = copies && !callee.makesOwnCopies ? args.map(copies.copy) : args;
    const newResponse = withoutReuse(() => callee.call(passed), /* reversesKeys */ copies !== undefined);
    if (callee.isViolation) return (response === undefined) === (newResponse === undefined);
    // A fact often returns its large arguments. `wasModified` compares each of their copies only once.
    const isSamePart: Comparison = (first, second) =>
      (second !== undefined && copies?.byOriginal.get(first as object) === second) ||
      isDeepEqual(first, second, isSamePart);
    const isSame = (callee.isInterned ? isSameJson : isSamePart)(response, newResponse);
    return isSame || callee.isAlike?.(response as never, newResponse as never) === true;
  } catch (error) {
    if (isLostInCopy(error)) throw toSystemError(() => callee.describeCall(args), error);
    return false;
  }
}

/** Returns whether any copy differs from its original, which means that a function has modified the copy. */
function wasModified(copies: WritableCopies): boolean {
  // Nested objects have their own entries in `copies`, so it is enough to compare each object one level deep.
  const isCopy = (part: unknown, copy: unknown) => Object.is(copies.copy(part), copy);
  for (const [value, copy] of copies.byOriginal) if (!isDeepEqual(value, copy, isCopy)) return true;
  return false;
}

type Comparison = (first: unknown, second: unknown) => boolean;

/** Compares two values. Unlike `isSameJson`, it also handles maps, sets and dates. */
function isDeepEqual(first: unknown, second: unknown, compareParts: Comparison = isDeepEqual): boolean {
  if (Object.is(first, second)) return true;
  if (!first || !second || typeof first !== 'object' || typeof second !== 'object') return false;
  if (Array.isArray(first) && Array.isArray(second)) {
    for (let index = 0; index < first.length; index++)
      if (!compareParts(first[index], second[index])) return false;
    return first.length === second.length;
  }
  if (isUnordered(first)) return areSameCollections(first, second, compareParts);
  // `partsOf` presents the contents of a map, a set or a date as the fields of an object.
  const firstParts = partsOf(first);
  const secondParts = partsOf(second);
  let unmatched = 0;
  // A field that is undefined counts as absent, as it does in the frozen copy of a response.
  for (const key in secondParts)
    if (secondParts[key] !== undefined && hasOwnKey.call(secondParts, key)) unmatched += 1;
  for (const key in firstParts) {
    if (firstParts[key] === undefined || !hasOwnKey.call(firstParts, key)) continue;
    if (!compareParts(firstParts[key], secondParts[key])) return false;
    unmatched -= 1;
  }
  return unmatched === 0;
}
