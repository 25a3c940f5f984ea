/** Guards against the ways in which a user's machine could make replicas differ, or lose a part of its state. */
import { getOrAdd } from '../../collections.ts';

/** A fixed limit finds cycles, and does not depend on the stack of one node. */
const MAX_DEPTH = 500;

/** Says which part of a value JSON would lose. Fields that are undefined count as absent. */
export function findNonJson(value: unknown, name: string): string | undefined {
  const found = locateNonJson(value, 0);
  return found && `${[name, ...found.path.slice(0, 8)].join('.')}: ${found.kind}: expected a JSON value`;
}

function locateNonJson(
  value: unknown,
  depth: number,
): { path: (string | number)[]; kind: string } | undefined {
  if (value === null || typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value))
    return undefined;
  if (typeof value !== 'object')
    return { path: [], kind: typeof value === 'number' ? String(value) : typeof value };
  if (depth === MAX_DEPTH) return { path: [], kind: `a cycle, or more than ${MAX_DEPTH} levels` };
  if (!isPlain(value)) return { path: [], kind: `an instance of ${value.constructor?.name}` };
  const isList = Array.isArray(value);
  if (isList && Object.keys(value).length > value.length)
    return { path: [], kind: 'an array with named fields' };
  for (const key of isList ? value.keys() : Object.keys(value)) {
    const part: unknown = value[key as keyof typeof value];
    const found = part === undefined && !isList ? undefined : locateNonJson(part, depth + 1);
    if (found) return { ...found, path: [key, ...found.path] };
  }
  return undefined;
}

function isPlain(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  return Array.isArray(value) || prototype === null || Object.getPrototypeOf(prototype) === null;
}

function refuseChange(): never {
  throw new TypeError('a query must not change the state');
}

/** Returns a view that throws on any change. Unlike freezing, a view costs nothing for the parts that are not read. */
export function createReadOnlyView<T>(state: T): T {
  const views = new Map<object, object>();
  const handler: ProxyHandler<object> = {
    get: (target, key) => viewOf(Reflect.get(target, key)),
    set: refuseChange,
    defineProperty: refuseChange,
    deleteProperty: refuseChange,
    preventExtensions: refuseChange,
  };
  function viewOf(value: unknown): unknown {
    if (typeof value !== 'object' || value === null || !isPlain(value)) return value;
    return getOrAdd(views, value, () => {
      if (!Object.isFrozen(value)) return new Proxy(value, handler);
      // A proxy may not replace the fields of a frozen target with views.
      return new Proxy(Array.isArray(value) ? [...value] : { ...value }, handler);
    });
  }
  return viewOf(state) as T;
}
