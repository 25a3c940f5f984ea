/** Stand-ins for a user's state, through which a query cannot change that state. */
import { isPlain } from './state-guards.ts';

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

const MAX_ERROR_CAUSES = 8;

function refuseChange(): never {
  throw new TypeError('a query must not change the state');
}

/** Returns a proxy that throws on any change. Unlike a copy, the proxy costs nothing for the parts that are not read. */
export function createReadOnlyView<State>(state: State): State {
  const views = new Map<object, object>();
  const viewOf = (value: unknown): unknown =>
    isObject(value) && isPlain(value)
      ? views.getOrInsertComputed(value, () => createProxy(value, viewOf))
      : value;
  return viewOf(state) as State;
}

function createProxy(original: object, viewOf: (part: unknown) => unknown): object {
  const isList = Array.isArray(original);
  const empty = isList ? [] : {};
  const read = (key: string | symbol) => viewOf(Reflect.get(original, key));
  // A proxy must report the real fields of a frozen target, so a frozen object cannot be the target.
  return new Proxy(Object.isExtensible(original) ? original : empty, {
    get: (_, key) =>
      key === '__proto__' && !Object.hasOwn(original, key) ? Object.getPrototypeOf(original) : read(key),
    has: (_, key) => key in original,
    ownKeys: () => Reflect.ownKeys(original),
    getOwnPropertyDescriptor: (_, key) => {
      const field = Reflect.getOwnPropertyDescriptor(original, key);
      if (!field || (isList && key === 'length')) return field && { ...field, writable: true };
      return { value: read(key), enumerable: field.enumerable === true, writable: true, configurable: true };
    },
    set: refuseChange,
    deleteProperty: refuseChange,
    defineProperty: refuseChange,
    preventExtensions: refuseChange,
    setPrototypeOf: refuseChange,
  });
}

/** Returns whether an error or one of its causes says that `structuredClone` or `v8.serialize` has refused a value. */
export function isCloneError(error: unknown, causesLeft = MAX_ERROR_CAUSES): boolean {
  const { message, cause } = Object(error);
  return /could not be cloned/.test(message) || (causesLeft > 0 && isCloneError(cause, causesLeft - 1));
}

/** Returns a frozen copy without proxies. Each of its objects is copied when it is first read. */
export function copyLazily<T>(value: T): T {
  if (!isObject(value) || !isPlain(value)) return value;
  const copy = Array.isArray(value) ? [] : {};
  for (const [key, part] of Object.entries(value)) {
    let copied: unknown;
    const field = isObject(part) ? { get: () => (copied ??= copyLazily(part)) } : { value: part };
    Object.defineProperty(copy, key, { ...field, enumerable: true });
  }
  return Object.freeze(copy) as T;
}
