/** Describes a role's state as JSON text, by which a search tells states apart. No state is ever rebuilt from that text. */
import { types } from 'node:util';

export interface DescriptionOptions {
  /** Whether the order of an object's keys counts too, and which fields refer to the same object. */
  readonly isExact: boolean;
  /** Gets the path of each *opaque* value, such as a function or an instance, which may have memory that no other code can read. */
  onOpaque(path: string, kind: string): void;
}

const DATA_CLASSES: readonly unknown[] = ['Object', 'Array', 'Map', 'Set'];

/** A test runner may load a role in another realm, which has its own `Object` and `Map`. */
const classNameOf = (value: object): string | undefined => Object.getPrototypeOf(value)?.constructor?.name;

export function isData(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  return !prototype || (Object.hasOwn(prototype, 'constructor') && DATA_CLASSES.includes(classNameOf(value)));
}

/** What JSON lacks is written as `<...>`, so a string that begins with `<` gets a second one. */
const quote = (text: string) => JSON.stringify(text.startsWith('<') ? `<${text}` : text);
const tag = (text: string) => JSON.stringify(`<${text}>`);

export function describeState(state: unknown, { isExact, onOpaque }: DescriptionOptions): string {
  const path: PropertyKey[] = ['state'];
  const pathsOfObjects = new Map<object, readonly PropertyKey[]>();
  const show = (keys: readonly PropertyKey[]) => keys.map(String).join('.');

  function describeField(key: PropertyKey, value: unknown): string {
    path.push(key);
    const text = describe(value);
    path.pop();
    return text;
  }

  function describe(value: unknown): string {
    if (typeof value === 'string') return quote(value);
    if (value === null || typeof value === 'boolean' || Number.isFinite(value)) return `${value}`;
    if (typeof value === 'bigint') return tag(`${value}n`);
    if (typeof value === 'function' || typeof value === 'symbol') onOpaque(show(path), `a ${typeof value}`);
    if (typeof value === 'function') return tag(`function ${value.name}`);
    if (typeof value !== 'object') return tag(String(value));

    const earlier = pathsOfObjects.get(value);
    if (earlier) return tag(`the same as ${show(earlier)}`);
    pathsOfObjects.set(value, [...path]);
    const text = describeObject(value);
    // Instances often refer to one another, and describing each on every path would take factorial time.
    if (!isExact && isData(value)) pathsOfObjects.delete(value);
    return text;
  }

  function describeObject(value: object): string {
    const isList =
      Array.isArray(value) && Object.keys(value).length === value.length && !value.includes(undefined);
    if (isList && isData(value)) return `[${value.map((item, index) => describeField(index, item))}]`;

    const keys = Reflect.ownKeys(value).filter((key) => {
      const { enumerable, get } = Object.getOwnPropertyDescriptor(value, key)!;
      const isShown = enumerable || Array.isArray(value);
      if (get || !isShown) onOpaque(show([...path, key]), isShown ? 'a getter' : 'not enumerable');
      return isShown;
    });
    const fields = keys.map((key, index) => {
      const name = typeof key === 'string' ? quote(key) : tag(`${String(key)} ${index}`);
      return `${name}:${describeField(key, Reflect.get(value, key))}`;
    });
    const add = (name: string, part: unknown) => fields.push(`${tag(name)}:${describeField(name, part)}`);
    if (types.isMap(value)) add('Map', [...value]);
    if (types.isSet(value)) add('Set', [...value]);
    if (Array.isArray(value) || !isData(value)) add('class', classNameOf(value));
    if (!isData(value)) onOpaque(show(path), `an instance of ${classNameOf(value) || 'a class'}`);
    // The fields count as well, because a `toJSON` for the disk leaves out what is only in memory.
    if ('toJSON' in value && typeof value.toJSON === 'function') add('toJSON', value.toJSON());
    if (isExact && keys.length > 1) add('order', show(keys));
    return `{${fields}}`;
  }

  return describe(state);
}
