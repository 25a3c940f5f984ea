/** Remembers which objects are the proxies of observed runs, since any other look at a proxy counts as a read. */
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
  if (Array.isArray(value) && value.length > 0) for (const part of value) assertValueAroundProxies(part);
  else if (!isObject || !isPlainObject(value)) assertValue(value);
  else for (const part of Object.values(value)) if (part !== undefined) assertValueAroundProxies(part);
}
