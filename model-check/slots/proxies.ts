/** Creates the proxies of observed runs. They are remembered, since any other look at a proxy counts as a read. */
import { assertValue, isDeepFrozen, isPlainObject } from '../json/canonical.ts';

const proxies = new WeakSet<object>();

export function createProxy(target: object, traps: ProxyHandler<object>): object {
  const proxy = new Proxy(target, traps);
  proxies.add(proxy);
  return proxy;
}

/** Does what `assertValue` does, but reads no proxy in the value. A proxy is a part of a state, and so is valid. */
export function assertValueAroundProxies(value: unknown): void {
  const isObject = typeof value === 'object' && value !== null;
  if (isObject && (proxies.has(value) || isDeepFrozen(value as unknown))) return;
  if (Array.isArray(value) && value.length > 0)
    for (let index = 0; index < value.length; index++) assertValueAroundProxies(value[index]);
  else if (!isObject || !isPlainObject(value)) assertValue(value);
  else for (const part of Object.values(value)) if (part !== undefined) assertValueAroundProxies(part);
}

/** Returns the target of a proxy. Node's `inspect` looks past a proxy at its target, and there reads this tag. */
export const createTarget = (isList: boolean, onInspect: () => void): object =>
  Object.defineProperty(isList ? [] : {}, Symbol.toStringTag, {
    get: () => void onInspect(),
    configurable: true,
  });

/** Returns the traps for all uses that a handle does not imitate. */
export const trapAll = (abort: () => false): ProxyHandler<object> => ({
  set: abort,
  defineProperty: abort,
  deleteProperty: abort,
  preventExtensions: abort,
  setPrototypeOf: abort,
});

/** Returns the keys as a record lists them that has got them in this order. Integers come first in any case. */
export const asOwnKeys = (keys: readonly string[]): string[] =>
  Object.keys(Object.fromEntries(keys.map((key) => [key, null])));
