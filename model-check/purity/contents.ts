/** Lists what an object or a function holds directly, including the variables that a function names. */
import { GLOBAL_TIMERS } from './host-functions.ts';
import type { Inspection, Internals } from './inspection.ts';
import { getNodeModule } from './node-module.ts';
import { isOwnScope } from './own-code.ts';

/** What one object or function holds directly. A name is null if it would say nothing to the user. */
export type Contents = readonly (readonly [name: string | null, value: unknown])[];

/** Each word of a function's text, with the words that follow it after a dot. Undefined stands for any other use. */
type Mentions = ReadonlyMap<string, ReadonlySet<string | undefined>>;

/** The host's own globals, except the timers, which have no stand-in. */
const HOST_GLOBALS = new Set(Object.keys(globalThis).filter((name) => !GLOBAL_TIMERS.includes(name)));

/** A call of the inspector has a limited number of arguments. */
const OBJECTS_PER_INSPECTION = 1024;

export const textOf = (callable: object): string => Function.prototype.toString.call(callable);
export const isProxy = (object: object): boolean => getNodeModule('node:util').types.isProxy(object);

export function readAllContents(objects: readonly object[], inspection: Inspection): Contents[] {
  const internals = new Map<object, Internals>();
  const opaque = objects.filter(mayHaveInternals);
  for (let start = 0; start < opaque.length; start += OBJECTS_PER_INSPECTION)
    for (const [index, read] of inspection
      .readInternals(opaque.slice(start, start + OBJECTS_PER_INSPECTION))
      .entries())
      internals.set(opaque[start + index]!, read);
  return objects.map((object) => readContents(object, internals.get(object) ?? []));
}

/** One text is compared much faster than its bytes one by one. */
const toText = (bytes: Uint8Array): string => new TextDecoder('latin1').decode(bytes);

function readContents(object: object, internals: Internals): Contents {
  const unnamed = (values: Iterable<unknown>): Contents => Array.from(values, (value) => [null, value]);
  if (isProxy(object)) return unnamed(internals.map(([, value]) => value));
  if (ArrayBuffer.isView(object))
    return unnamed([toText(new Uint8Array(object.buffer, object.byteOffset, object.byteLength))]);

  const fields = Reflect.ownKeys(object).flatMap((key) => {
    const { value, get, set } = Object.getOwnPropertyDescriptor(object, key)!;
    return get || set ? [key, get, set] : [key, value];
  });
  const visible = unnamed([Object.getPrototypeOf(object), ...fields]);
  const { isAnyArrayBuffer, isDate, isMap, isSet } = getNodeModule('node:util').types;
  if (isAnyArrayBuffer(object)) return unnamed([toText(new Uint8Array(object))]);
  if (isDate(object)) return [...visible, [null, object.getTime()]];
  if (isMap(object) || isSet(object)) return [...visible, ...unnamed([...object].flat())];

  const code = internals.find(([name]) => name === '[[GeneratorFunction]]')?.[1] ?? object;
  const mentions = typeof code === 'function' ? listMentions(textOf(code)) : undefined;
  const hidden = internals.flatMap(([name, value]): Contents => {
    if (name === '[[Scopes]]') return readVariables(value as ArrayLike<{ object: object }>, mentions);
    // The inspector describes these internals by new lists and objects.
    if (name === '[[Entries]]' || name === '[[PrivateMethods]]')
      return unnamed(Array.from(value as ArrayLike<object>).flatMap(Object.values));
    return unnamed(
      name === '[[BoundArgs]]' || name === '[[GeneratorLocation]]' ? Object.values(value as object) : [value],
    );
  });
  return [...visible, ...hidden];
}

/** Asking the inspector takes a hundred times as long as reading an ordinary object. */
function mayHaveInternals(object: object): boolean {
  const { isMap, isSet } = getNodeModule('node:util').types;
  if (typeof object === 'function' || isProxy(object)) return true;
  if (isMap(object) || isSet(object) || ArrayBuffer.isView(object)) return false;
  if (Symbol.toStringTag in object) return true;
  for (let prototype = object; prototype; prototype = Object.getPrototypeOf(prototype)) {
    const ownClass: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
    if (typeof ownClass === 'function' && textOf(ownClass).includes('#')) return true;
  }
  return false;
}

/**
 * The inspector shows neither the position of an iterator that is no generator, nor the `this` that an arrow function
 * takes from its surroundings.
 */
export function hidesState(object: object): boolean {
  if (isProxy(object)) return false;
  if (object instanceof Iterator)
    return !Object.hasOwn(object, 'next') && Reflect.get(object, Symbol.toStringTag) !== 'Generator';
  if (typeof object !== 'function') return false;
  const text = textOf(object);
  return /^(async\s*)?(\(|[^\s(]+\s*=>)/.test(text) && /\bthis\b(?! +\w)/.test(text);
}

/** Returns undefined if the function can use variables that it does not name. */
function listMentions(text: string): Mentions | undefined {
  const mentions = new Map<string, Set<string | undefined>>();
  for (const [, word, member] of text.matchAll(/([\p{ID_Continue}$]+)(?=(?:\.([\p{ID_Continue}$]+))?)/gu))
    mentions.set(word!, (mentions.get(word!) ?? new Set<string | undefined>()).add(member));
  return mentions.has('eval') ? undefined : mentions;
}

/**
 * Returns the variables whose names occur in a function's text. A scope also holds the variables of all other functions
 * in it, such as those of the other tests of a file.
 */
function readVariables(scopes: ArrayLike<{ object: object }>, mentions: Mentions | undefined): Contents {
  const variables = new Map<string, unknown>();
  for (const { object: scope } of Array.from(scopes)
    .reverse()
    .filter(({ object }) => !isOwnScope(object)))
    for (const name of mentions?.keys() ?? Object.keys(scope)) {
      const descriptor = Object.getOwnPropertyDescriptor(scope, name);
      // The host's own globals are getters, are not enumerable, or are functions, which stand-ins may replace.
      const isHostGlobal =
        scope === globalThis && typeof descriptor?.value === 'function' && HOST_GLOBALS.has(name);
      if (descriptor?.enumerable && !descriptor.get && !isHostGlobal) variables.set(name, descriptor.value);
    }
  return [...variables].flatMap(([name, value]): Contents => {
    if (!isModule(value)) return [[name, value]];
    // Vitest turns each use of an import into a member of the module.
    const members = mentions?.get(name);
    const used = Object.keys(value).filter((key) => !members || members.has(undefined) || members.has(key));
    return used.map((key) => [key, Reflect.get(value, key)]);
  });
}

/** Vitest's modules are proxies, so this has to ask a proxy, which may refuse a field that it does not know. */
function isModule(value: unknown): value is object {
  try {
    return typeof value === 'object' && value !== null && Reflect.get(value, Symbol.toStringTag) === 'Module';
  } catch {
    return false;
  }
}
