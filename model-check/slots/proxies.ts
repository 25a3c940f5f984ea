/** Creates the proxies of observed runs. They are remembered, since any other look at a proxy counts as a read. */
import { assertValue, isDeepFrozen, isPlainObject } from '../json/canonical.ts';
import { IS_IMITATION } from './imitation.ts';

const proxies = new WeakSet<object>();

export function createProxy(target: object, traps: ProxyHandler<object>): object {
  const proxy = new Proxy(target, traps);
  proxies.add(proxy);
  return proxy;
}

/** Does what `assertValue` does, but reads no proxy in the value. A proxy is a part of a state, and so is valid. */
export function assertValueAroundProxies(value: unknown): void {
  const isObject = typeof value === 'object' && value !== null;
  if (isObject && (proxies.has(value) || IS_IMITATION in value || isDeepFrozen(value as unknown))) return;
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

/** Returns the traps for the changes that a proxy does not imitate. Each is made on the target that `release` returns. */
export const trapChanges = (release: (target: object) => object): ProxyHandler<object> => ({
  set: (target, key, value, receiver) => Reflect.set(release(target), key, value, receiver),
  defineProperty: (target, key, descriptor) => Reflect.defineProperty(release(target), key, descriptor),
  deleteProperty: (target, key) => Reflect.deleteProperty(release(target), key),
  preventExtensions: (target) => Reflect.preventExtensions(release(target)),
  setPrototypeOf: (target, prototype) => Reflect.setPrototypeOf(release(target), prototype),
});

/** Returns the keys as a record lists them that has got them in this order. Integers come first in any case. */
export const asOwnKeys = (keys: readonly string[]): string[] =>
  Object.keys(Object.fromEntries(keys.map((key) => [key, null])));
