/** The building blocks of the tables in wrap-system.ts and wrap-properties.ts, which say how to wrap each field. */
import { canonical } from '../json/canonical.ts';
import type { Local } from '../system/system.ts';
import type { FieldWrapper, FieldWrappers, ValidatingGateway } from './gateway.ts';

type AnyFunction = (...args: never[]) => unknown;
export type Named = { readonly name: string };
export type ElementOf<Parts> = NonNullable<Parts> extends readonly (infer Part)[] ? Part : never;

/** Says how to call one function of a part, and what the function may return. */
interface CallContract<Part, F extends AnyFunction> {
  /** Describes the call. Error messages start with this text. */
  describeCall(part: Part, ...args: Parameters<F>): string;
  /** Returns the response if it is valid, and throws otherwise. */
  validate(response: unknown, part: Part): unknown;
  /** Returns whether two unequal responses mean the same to the checker. */
  isAlike?(first: never, second: never): boolean;
  /** Whether the last argument is a list that the function may sort in place, so that it must get a copy. */
  readonly copiesList?: boolean;
  /** Whether the function is called so often that only a sample of its calls is recorded. */
  readonly isSampled?: boolean;
  /** Whether the only argument is an actor's state, so that the response can be cached for each state. */
  readonly takesOnlyState?: boolean;
  /** Whether the tables intern the responses, which are JSON. */
  readonly isInterned?: boolean;
  /** Whether the response is the message of a violation, or undefined. */
  readonly isViolation?: boolean;
  /** Whether the order of a Set or a Map in the response may matter. */
  readonly keepsOrder?: boolean;
  /** Whether to leave the responses out of the digest that checkpoints store. */
  readonly skipsDigest?: boolean;
}

const selfValidatingFunctions = new WeakSet<AnyFunction>();

/**
 * Marks an actor's or action's function of this package that does not use `this`, gives the user's code only drafts of
 * its arguments, and validates whatever it takes from that code. The gateway does not validate its responses a second time.
 */
export function markSelfValidating<F extends AnyFunction>(method: F): F {
  selfValidatingFunctions.add(method);
  return method;
}

export const isSelfValidating = (method: AnyFunction): boolean => selfValidatingFunctions.has(method);

/** Returns a field wrapper that routes the calls of a function through the gateway. */
export function wrapCall<Part, F extends AnyFunction>(
  contract: CallContract<Part, F>,
): FieldWrapper<Part, F> {
  return (gateway, method, part) => {
    const { describeCall, validate, copiesList = false, isSampled = false, ...traits } = contract;
    return gateway.wrapFunction({
      ...traits,
      describeCall: (args) => describeCall(part, ...(args as Parameters<F>)),
      call: isSelfValidating(method)
        ? (args) => method(args[0] as never)
        : (args) => validate(invoke(method, part, args, copiesList), part),
      isSampled,
      makesOwnCopies: isSelfValidating(method),
    });
  };
}

/** Calls a method. Most functions take one or two arguments, and `apply` would cost more than the function itself. */
function invoke(method: AnyFunction, self: unknown, args: readonly unknown[], copiesList: boolean): unknown {
  if (args.length !== 1 && args.length !== 2) return method.apply(self, args as never[]);
  const last = args[args.length - 1];
  const passed = (copiesList ? [...(last as unknown[])] : last) as never;
  return args.length === 1 ? method.call(self, passed) : method.call(self, args[0] as never, passed);
}

/** The field wrapper for plain data, which needs no wrapping. */
export const unchanged = <Value>(_: ValidatingGateway, value: Value) => value;

/** Returns a field wrapper for a nested part. `fields` returns the table for that part. */
export const wrapNested =
  <Part extends object, Owner>(fields: (owner: Owner) => FieldWrappers<Part>) =>
  (gateway: ValidatingGateway, value: Part, owner: Owner) =>
    gateway.wrapPart(value, fields(owner));

/** Returns a field wrapper for a list of parts. `fields` returns the table for the elements. */
export const wrapList =
  <Part extends object, Owner>(fields: (owner: Owner) => FieldWrappers<Part>) =>
  (gateway: ValidatingGateway, values: readonly Part[], owner: Owner) =>
    values.map((value) => gateway.wrapPart(value, fields(owner)));

export const describeView = (owner: string, { state }: Local<unknown, unknown>) =>
  `the view of ${owner} in state ${canonical(state)}`;
