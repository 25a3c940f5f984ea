import { z } from 'zod';
import { frozenCopy, frozenOrderedCopy, isDeepFrozen } from '../json/canonical.ts';
import type { System } from '../system/system.ts';
import { toSystemError } from '../system/system-error.ts';
import { noteSystemCall } from './call-count.ts';
import { type Callee, CallLog, isKnownPure } from './call-log.ts';
import { refuseMisspeltFields } from './declaration.ts';
import type { ReplayLog } from './replay-log.ts';

/** Says where in a system a field is. */
export interface Place {
  readonly gateway: ValidatingGateway;
  readonly system: System;
  /** The object that has the field, such as an actor. */
  readonly part: object;
  /** The name of that part or, if such parts have no name, of the enclosing part. */
  readonly name: string;
}

/** Returns the form of a field that the checker uses. */
type FieldWrapper = (value: never, place: Place) => unknown;

const wrappersBySchema = new WeakMap<z.core.$ZodType, FieldWrapper>();

/** Says how to wrap the values of a schema. Any other value stays as it is, apart from the parts in it. */
export function withWrapper<Schema extends z.ZodType>(schema: Schema, wrap: FieldWrapper): Schema {
  wrappersBySchema.set(schema, wrap);
  return schema;
}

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
 * system-schema.ts defines how each field of each part of a system is wrapped.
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
  wrapPart(part: object, { shape }: z.ZodObject, outer: Pick<Place, 'system' | 'name'>): object {
    refuseMisspeltFields(part, Object.keys(shape));
    const name: string = 'name' in shape ? Reflect.get(part, 'name') : outer.name;
    const place: Place = { gateway: this, system: outer.system, part, name };
    const wrapped: Record<string, unknown> = {};
    for (const [field, schema] of Object.entries(shape)) {
      const value: unknown = Reflect.get(part, field);
      if (value !== undefined) wrapped[field] = this.wrapValue(value, schema, place);
    }
    return wrapped;
  }

  private wrapValue(value: unknown, schema: z.core.$ZodType, place: Place): unknown {
    const wrap = wrappersBySchema.get(schema);
    if (wrap) return wrap(value as never, place);
    if (schema instanceof z.ZodOptional) return this.wrapValue(value, schema.unwrap(), place);
    if (schema instanceof z.ZodObject) return this.wrapPart(value as object, schema, place);
    if (!(schema instanceof z.ZodArray)) return value;
    const list = value as unknown[];
    const wrapped = list.map((element) => this.wrapValue(element, schema.element, place));
    // A list of names stays the same object, because facts with the very same `of` share their tables.
    return wrapped.every((element, index) => element === list[index]) ? list : wrapped;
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
    const { call: callAndValidate, isTransition, isViolation, keepsOrder } = callee;
    const counts = { calls: 0, nextRecorded: 1, violations: 0 };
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
        // The verdict rests on this call.
        else if (isViolation && response !== undefined && counts.violations++ === 0)
          record(counts.calls, args, response);
        return response;
      };
      const respond = callee.takesOnlyState ? memoizeByState(call) : call;
      return replayLog ? (...args) => replayLog.addResponse(respond(...args), isViolation) : respond;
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
