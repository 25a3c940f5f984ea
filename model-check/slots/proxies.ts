/** What all proxies of observed runs have in common. */
import { assertValue, isDeepFrozen, isObject, isPlainObject } from '../json/canonical.ts';

/** Only the proxy of an observed run has this key. Any other look at such a proxy would count as a read. */
export const IS_PROXY: unique symbol = Symbol('is a proxy');

/** Does what `assertValue` does, but reads no proxy in the value. A proxy is a part of a state, and so is valid. */
export function assertValueAroundProxies(value: unknown): void {
  if (isObject(value) && (IS_PROXY in value || isDeepFrozen(value as unknown))) return;
  if (Array.isArray(value) && value.length > 0)
    for (let index = 0; index < value.length; index++) assertValueAroundProxies(value[index]);
  else if (!isObject(value) || !isPlainObject(value)) assertValue(value);
  else for (const part of Object.values(value)) if (part !== undefined) assertValueAroundProxies(part);
}

/** Returns the keys as a record lists them that has got them in this order. Integers come first in any case. */
export const asOwnKeys = (keys: readonly string[]): string[] =>
  Object.keys(Object.fromEntries(keys.map((key) => [key, null])));
