/** The checker uses two methods of maps that Node 26 has, but that the browsers of 2025 lack. */
type AnyMap = Pick<Map<object, unknown>, 'get' | 'has' | 'set'>;

const METHODS = {
  getOrInsert(this: AnyMap, key: object, value: unknown): unknown {
    if (!this.has(key)) this.set(key, value);
    return this.get(key);
  },
  getOrInsertComputed(this: AnyMap, key: object, create: (key: object) => unknown): unknown {
    if (!this.has(key)) this.set(key, create(key));
    return this.get(key);
  },
};

for (const { prototype } of [Map, WeakMap])
  for (const [name, value] of Object.entries(METHODS))
    if (!(name in prototype))
      Object.defineProperty(prototype, name, { value, writable: true, configurable: true });
