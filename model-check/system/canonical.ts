/** Strings that JSON does not escape. */
const PLAIN = /^[\w.-]*$/;

/** Inside a `for...in` V8 removes this call, but not one of `Object.hasOwn`. */
export const { hasOwnProperty: isOwn } = Object.prototype;

/** Canonical JSON: keys are sorted, so that equal values have equal texts. Arrays keep their order. */
export function canonical(value: unknown): string {
  if (value === null || typeof value !== 'object') return scalar(value);
  let text = '';
  if (Array.isArray(value)) {
    for (let at = 0; at < value.length; at++) text += `${at === 0 ? '' : ','}${canonical(value[at])}`;
    return `[${text}]`;
  }
  // `Object.keys` finds nothing in a Map, a Date or an instance of a class: different ones would be equal.
  if (!isPlain(value)) throw notJson(value);
  for (const key of sortedKeys(value)) {
    const item: unknown = value[key as keyof typeof value];
    if (item !== undefined) text += `${text === '' ? '' : ','}${scalar(key)}:${canonical(item)}`;
  }
  return `{${text}}`;
}

/** Refuses what `canonical` refuses, and makes no text. @throws TypeError */
export function refuseWithoutJson(value: unknown): void {
  if (value === null) return;
  if (typeof value !== 'object') {
    if (typeof value !== 'string' && typeof value !== 'boolean' && !Number.isFinite(value)) scalar(value);
    return;
  }
  // What the engine has frozen, it has accepted before.
  if (frozen.has(value)) return;
  if (Array.isArray(value)) {
    for (let at = 0; at < value.length; at++) refuseWithoutJson(value[at]);
    return;
  }
  if (!isPlain(value)) throw notJson(value);
  for (const key in value) {
    const item: unknown = value[key as keyof typeof value];
    if (item !== undefined && isOwn.call(value, key)) refuseWithoutJson(item);
  }
}

const notJson = (value: object) =>
  new TypeError(`not a JSON value: ${Object.prototype.toString.call(value)}`);

export function isPlain(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** Insertion sort: objects have few keys, for which `sort` takes several times as long. */
function sortedKeys(value: object): string[] {
  const keys = Object.keys(value);
  if (keys.length > 16) return keys.sort();
  for (let at = 1; at < keys.length; at++) {
    const key = keys[at] as string;
    let to = at;
    for (; to > 0 && (keys[to - 1] as string) > key; to--) keys[to] = keys[to - 1] as string;
    keys[to] = key;
  }
  return keys;
}

function scalar(value: unknown): string {
  if (typeof value === 'string' && PLAIN.test(value)) return `"${value}"`;
  if (typeof value === 'number' && Number.isFinite(value)) return `${value}`;
  const text = typeof value === 'bigint' || typeof value === 'number' ? undefined : JSON.stringify(value);
  if (text === undefined) throw new TypeError(`not a JSON value: ${String(value)}`);
  return text;
}

/** The same for equal sets. */
export function canonicalSet(values: readonly unknown[]): string {
  return values.map(canonical).sort().join();
}

/** Objects frozen deeply. One that is frozen otherwise may contain others that are not. */
const frozen = new WeakSet<object>();

export const isDeepFrozen = (value: unknown): value is object => frozen.has(value as object);

/** Freezes a value deeply. */
export function deepFreeze<T>(value: T): T {
  if (value === null || typeof value !== 'object' || frozen.has(value)) return value;
  if (value instanceof Map || value instanceof Set)
    Object.assign(value, { set, add: set, delete: set, clear: set });
  Object.freeze(value);
  const items = Object.values(partsOf(value));
  if (items.length > 0) frozen.add(value);
  for (const item of items) deepFreeze(item);
  return value;
}

/** Replaces the methods that change a Map or a Set: freezing does not disable them. */
function set(): never {
  throw new TypeError('Cannot change a Map or a Set that is read only');
}

/** A frozen copy, which its maker cannot change. Values frozen here before are not copied. */
export function frozenCopy<T>(value: T): T {
  const copy = copyWith(value, frozenCopy);
  if (copy !== value) frozen.add(copy as object);
  return copy;
}

/** The same of a value that is soon forgotten, so that it does not pay to note that it is frozen. */
export function fleetingCopy<T>(value: T): T {
  return copyWith(value, fleetingCopy);
}

function copyWith<T>(value: T, each: <P>(part: P) => P): T {
  if (value === null || typeof value !== 'object' || frozen.has(value)) return value;
  if (!Array.isArray(value) && !isPlain(value)) return deepFreeze(copied(value, each) as T);
  return Object.freeze(copied(value, each)) as T;
}

interface Copies {
  readonly reversed?: boolean;
  get(part: object): object | undefined;
  set(part: object, copy: object): void;
}

/** An equal value: a deep copy that reuses copies made before, perhaps with the keys of objects in reverse order. Instances of classes are not copied. */
export function copyOf<T>(value: T, copies: Copies): T {
  if (value === null || typeof value !== 'object') return value;
  const known = copies.get(value);
  if (known) return known as T;
  const isReversed = copies.reversed && isPlain(value);
  const source = isReversed ? Object.fromEntries(Object.entries(value).reverse()) : value;
  const copy = copied(source, (part) => copyOf(part, copies));
  copies.set(value, copy);
  return copy as T;
}

function copied(value: object, each: <P>(part: P) => P): object {
  // `map` is slow on frozen arrays.
  if (Array.isArray(value)) {
    const copy: unknown[] = [];
    for (let at = 0; at < value.length; at++) copy.push(each(value[at]));
    return copy;
  }
  if (value instanceof Map) return new Map([...value].map(each));
  if (value instanceof Set) return new Set([...value].map(each));
  if (!isPlain(value)) {
    // A promise has no value yet, and the first reader uses up an iterator.
    if (['then', 'next'].some((method) => typeof (value as Record<string, unknown>)[method] === 'function'))
      throw new TypeError(
        `${Object.prototype.toString.call(value)}: expected a value that can be read more than once`,
      );
    return value;
  }
  const copy: Record<string, unknown> = { ...value };
  for (const key in copy) {
    if (!isOwn.call(copy, key)) continue;
    const part = copy[key];
    // Equal values must not differ in what `key in value` says.
    if (part === undefined) delete copy[key];
    else if (typeof part === 'object') copy[key] = each(part);
  }
  return copy;
}

export function partsOf(value: object): Readonly<Record<string, unknown>> {
  if (value instanceof Date) return { time: value.getTime() };
  const parts = value instanceof Map ? [...value].flat() : value instanceof Set ? [...value] : value;
  return parts as Readonly<Record<string, unknown>>;
}
