/** The building blocks of system-schema.ts and claim-schemas.ts. */
import { z } from 'zod';
import { canonical } from '../json/canonical.ts';
import type { Local } from '../system/system.ts';
import type { Callee } from './call-log.ts';
import { type Place, withWrapper } from './gateway.ts';

export type AnyFunction = (...args: never[]) => unknown;

/** The shape of a part's schema. The type makes the compiler refuse a shape that omits a field. */
export type ShapeOf<Part> = Record<keyof NonNullable<Part>, z.ZodType>;

export const name = z.string().min(1, { error: 'expected a name' });
export const names = z.array(z.string());
export const anything = z.unknown().optional();

/** Returns a new schema for each call, because each function has its own wrapper. */
export const createFunctionSchema = () =>
  z.custom<unknown>((value) => typeof value === 'function', { error: 'expected a function' });

/** A function that no verdict depends on, and that is therefore not wrapped. */
export const unwrappedFunction = createFunctionSchema().optional();

/** Says how to call one function of a part, and what the function may return. */
interface CallContract extends Partial<Omit<Callee, 'describeCall' | 'call' | 'makesOwnCopies'>> {
  /** Describes the call. Error messages start with this text. */
  describeCall(name: string, ...args: never[]): string;
  /** Returns the response if it is valid, and throws otherwise. */
  validate(response: unknown, place: Place): unknown;
  /** Whether the last argument is a list that the function may sort in place, so that it must get a copy. */
  readonly copiesList?: boolean;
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

/** Routes the calls of a function through the gateway. */
export function wrapCall(method: AnyFunction, place: Place, contract: CallContract): AnyFunction {
  const { gateway, part } = place;
  const { describeCall, validate, copiesList = false, ...traits } = contract;
  return gateway.wrapFunction({
    ...traits,
    describeCall: (args) => describeCall(place.name, ...(args as never[])),
    call: isSelfValidating(method)
      ? (args) => method(args[0] as never)
      : (args) => validate(invoke(method, part, args, copiesList), place),
    makesOwnCopies: isSelfValidating(method),
  });
}

/** Returns the schema of a function whose calls go through the gateway. */
export const createCallSchema = (contract: CallContract) =>
  withWrapper(createFunctionSchema(), (method: AnyFunction, place) => wrapCall(method, place, contract));

/** Calls a method. Most functions take one or two arguments, and `apply` would cost more than the function itself. */
function invoke(method: AnyFunction, self: unknown, args: readonly unknown[], copiesList: boolean): unknown {
  if (args.length !== 1 && args.length !== 2) return method.apply(self, args as never[]);
  const last = args[args.length - 1];
  const passed = (copiesList ? [...(last as unknown[])] : last) as never;
  return args.length === 1 ? method.call(self, passed) : method.call(self, args[0] as never, passed);
}

export const describeView = (owner: string, { state }: Local<unknown, unknown>) =>
  `the view of ${owner} in state ${canonical(state)}`;
