/** Stand-ins for a user's state, through which the user's code cannot change that state. */
import { getOrAdd } from '../../collections.ts';
import { isPlain } from './state-guards.ts';

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

/**
 * A proxy of a state that copies each object at its first change. Unlike a copy of the whole state, a draft costs
 * nothing for the parts that are not used.
 */
export class Draft<State> {
  readonly state: State;
  /** Whether the code has looked into the state. */
  wasUsed = false;
  /** False once the code has done something that may have another result with the real state. */
  isFaithful = true;
  private readonly isReadOnly: boolean;
  /** The proxy of each object of the state. A proxy, or an object that the code has added, stands for itself. */
  private readonly proxies = new Map<unknown, unknown>();

  constructor(state: State, access: 'read-only' | 'writable') {
    this.isReadOnly = access === 'read-only';
    this.state = this.wrap(state) as State;
  }

  private wrap(value: unknown): unknown {
    if (!isObject(value)) return value;
    return getOrAdd(this.proxies, value, () => {
      if (!isPlain(value)) return this.isReadOnly ? value : this.giveUp();
      const proxy = this.createProxy(value);
      this.proxies.set(proxy, proxy);
      return proxy;
    });
  }

  private giveUp(): never {
    this.isFaithful = false;
    throw new TypeError(this.isReadOnly ? 'a query must not change the state' : 'a draft cannot do this');
  }

  private createProxy(original: object): object {
    let current = original;
    const read = () => {
      this.wasUsed = true;
      return current;
    };
    const write = (added?: unknown) => {
      if (this.isReadOnly || !Object.isExtensible(read())) this.giveUp();
      if (current === original) current = Array.isArray(original) ? original.slice() : { ...original };
      if (isObject(added)) this.proxies.set(added, added);
      return current;
    };
    const isList = Array.isArray(original);
    // A proxy must report the real fields of a frozen target, so the target is empty, unless a query could print it.
    const target = this.isReadOnly && Object.isExtensible(original) ? original : isList ? [] : {};
    return new Proxy(target, {
      get: (_, key) =>
        key === '__proto__' && !Object.hasOwn(read(), key)
          ? Object.getPrototypeOf(current)
          : this.wrap(Reflect.get(read(), key)),
      has: (_, key) => key in read(),
      ownKeys: () => Reflect.ownKeys(read()),
      getOwnPropertyDescriptor: (_, key) => {
        const field = Reflect.getOwnPropertyDescriptor(read(), key);
        if (!field || (isList && key === 'length')) return field && { ...field, writable: true };
        return {
          value: this.wrap(Reflect.get(current, key)),
          enumerable: field.enumerable === true,
          writable: true,
          configurable: true,
        };
      },
      set: (_, key, value) => Reflect.set(write(value), key, value),
      deleteProperty: (_, key) => Reflect.deleteProperty(write(), key),
      defineProperty: () => this.giveUp(),
      preventExtensions: () => this.giveUp(),
      setPrototypeOf: () => this.giveUp(),
    });
  }
}

/** Returns whether an error says that `structuredClone` or `v8.serialize` has refused a value, as they do a proxy. */
export const isCloneError = (error: unknown): boolean => /could not be cloned/.test(Object(error).message);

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
