import { frozenCopy, frozenOrderedCopy, isDeepFrozen } from '../json/canonical.ts';
import type { System } from '../system/system.ts';
import { toSystemError } from '../system/system-error.ts';
import { noteSystemCall } from './call-count.ts';
import { type Callee, CallLog, isKnownPure } from './call-log.ts';
import { refuseMisspeltFields } from './declaration.ts';
import type { ReplayLog } from './replay-log.ts';

/** Returns the wrapped form of one field of a part of the system, such as the `transition` of an actor. */
export type FieldWrapper<Part, Value> = (gateway: ValidatingGateway, value: Value, part: Part) => unknown;
/** A wrapper for each field of a part. The type makes the compiler refuse an object that omits a field. */
export type FieldWrappers<Part> = {
  readonly [Field in keyof Part]-?: FieldWrapper<Part, NonNullable<Part[Field]>>;
};

/** The gateway of each wrapped system. */
const gateways = new WeakMap<object, ValidatingGateway>();

/** The form of each wrapped function that returns its responses without copying them. See `bindForInterning`. */
const uncopiedForms = new WeakMap<object, WrappedFunction>();

/**
 * Returns a method of a part as a function, for a caller that interns the response before it makes any other call
 * of the system, and then drops the response. The response is validated and recorded as always, but it is not
 * copied. Most responses equal a known value, and an interner copies the others itself.
 */
export function bindForInterning<Part extends object, Field extends keyof Part>(
  part: Part,
  field: Field,
): Part[Field] {
  const method = part[field] as WrappedFunction | undefined;
  return (method && (uncopiedForms.get(method) ?? method.bind(part))) as Part[Field];
}

/**
 * The route by which the checker calls the functions of a user's system, except `describe` and `show`, which
 * only produce text. For each call, the gateway
 *
 * - has the response validated by `Callee.call`, and returns a frozen copy of the response;
 * - adds a description of the call to any error that is not already a `SystemError`;
 * - offers the call to the `CallLog`, which keeps calls (of a frequently called function, a sample) so that
 *   they can be repeated to test for purity;
 * - adds the response to the digest that checkpoints store, if the search has checkpoints (`ReplayLog`).
 *
 * wrap-system.ts defines how each field of each part of a system is wrapped.
 */
export class ValidatingGateway {
  readonly callLog: CallLog;
  /** The number of calls of transition functions. */
  transitionCalls = 0;
  /** The system before it was wrapped. */
  readonly originalSystem: Pick<System, 'properties' | 'coverageGoals'>;
  private readonly replayLog: ReplayLog | null;
  /** The results of `wrapOnce`, keyed by the original fact or function. */
  private readonly wrappers = new Map<unknown, unknown>();

  constructor(originalSystem: Pick<System, 'properties' | 'coverageGoals'>, replayLog: ReplayLog | null) {
    this.callLog = new CallLog(/* samplesAll */ isKnownPure(originalSystem));
    this.originalSystem = originalSystem;
    this.replayLog = replayLog;
  }

  /** Returns the gateway of a wrapped system, or undefined if the system is not wrapped. */
  static of(system: object): ValidatingGateway | undefined {
    return gateways.get(system);
  }

  /** Registers a system whose functions this gateway has wrapped, so that it is not wrapped again. */
  register<T extends object>(system: T): T {
    gateways.set(system, this);
    return system;
  }

  /** Returns a plain object with the wrapped fields of a part. The part may be an instance of a class. */
  wrapPart<Part extends object>(part: Part, fields: FieldWrappers<Part>): Part {
    refuseMisspeltFields(part, Object.keys(fields));
    const wrapped: Record<string, unknown> = {};
    for (const [field, wrapField] of Object.entries(fields) as [
      keyof Part & string,
      FieldWrapper<Part, unknown>,
    ][]) {
      const value: unknown = part[field];
      if (value !== undefined) wrapped[field] = wrapField(this, value, part);
    }
    return wrapped as Part;
  }

  /** Wraps a value only once, so that a fact which two properties share remains one fact. */
  wrapOnce<T>(original: unknown, wrap: () => T): T {
    return this.wrappers.getOrInsertComputed(original, wrap) as T;
  }

  /**
   * Wraps a function only once for all parts that share it, unless the function may depend on the part that
   * it is called on. Such a dependence is assumed if the function's source mentions `this`, `super` or
   * `eval`, or is not available.
   */
  wrapFunctionOnce<T>(method: (...args: never[]) => unknown, wrap: () => T): T {
    const sourceCode = Function.prototype.toString.call(method);
    return /\b(this|super|eval)\b|\[native code\]/.test(sourceCode) ? wrap() : this.wrapOnce(method, wrap);
  }

  /**
   * Returns a function that calls `callee`, freezes and records the response, and describes the call in
   * errors.
   */
  wrapFunction(callee: Callee): WrappedFunction {
    const record = this.callLog.createRecorder(callee);
    const replayLog = callee.skipsDigest ? null : this.replayLog;
    const { call: callAndValidate, isTransition, keepsOrder } = callee;
    const counts = { calls: 0, nextRecorded: 1 };
    const createCaller = (makesCopy: boolean): WrappedFunction => {
      const call = (...args: readonly unknown[]) => {
        noteSystemCall();
        if (isTransition) this.transitionCalls += 1;
        let response: unknown;
        try {
          response = callAndValidate(args);
          if (makesCopy) response = keepsOrder ? frozenOrderedCopy(response, args) : frozenCopy(response);
        } catch (error) {
          throw describeFailure(callee, args, error);
        }
        if (++counts.calls === counts.nextRecorded)
          counts.nextRecorded = record(counts.calls, args, response);
        return response;
      };
      const respond = callee.takesOnlyState ? memoizeByState(call) : call;
      return replayLog ? (...args) => replayLog.addResponse(respond(...args), callee.isViolation) : respond;
    };

    const wrapped = createCaller(/* makesCopy */ true);
    if (callee.isInterned) uncopiedForms.set(wrapped, createCaller(/* makesCopy */ false));
    return wrapped;
  }

  /**
   * Stops recording, and repeats all recorded calls without yielding to the event loop.
   *
   * @throws SystemError naming a function that is not pure
   */
  repeatCalls(): void {
    for (const _ of this.callLog.repeat());
  }
}

/** This is a function of its own because a closure over `args` would cost every successful call an allocation. */
const describeFailure = (callee: Callee, args: readonly unknown[], error: unknown) =>
  toSystemError(() => callee.describeCall(args), error);

type WrappedFunction = (...args: readonly unknown[]) => unknown;

/**
 * Caches the responses by the identity of the state. Only a deeply frozen state is used as a key, because any
 * other state could change after the call.
 */
function memoizeByState(call: WrappedFunction): WrappedFunction {
  const responses = new Map<object, unknown>();
  return (state, choice) => {
    if (choice !== undefined) return call(state, choice);
    if (!isDeepFrozen(state)) return call(state);
    let response = responses.get(state);
    if (response === undefined) {
      response = call(state);
      responses.set(state, response);
    }
    return response;
  };
}
