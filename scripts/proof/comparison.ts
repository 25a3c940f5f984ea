/** States in SMT-LIB that a symbolic value is one that Node has computed. */
import {
  and,
  encodeInteger,
  encodeText,
  equals,
  exists,
  forAll,
  implies,
  or,
  type Term,
} from './translator/terms.ts';
import { byCases, fieldOf, type List, type Value } from './translator/values.ts';

/** Returns the token of an opaque value. */
export const encodeToken = (value: unknown): Term => encodeText(`${JSON.stringify(value)}`);

/** Compares a list as a set, which is all that the translator claims to know about it. */
function hasElements<T>(
  { parts }: List,
  items: readonly T[],
  matches: (element: Value, item: T) => Term,
): Term {
  const hasNoOther = parts.map(({ variables, guard, element }) =>
    forAll(variables, implies(guard, or(...items.map((item) => matches(element, item))))),
  );
  const hasEach = items.map((item) =>
    or(
      ...parts.map(({ variables, guard, element }) => exists(variables, and(guard, matches(element, item)))),
    ),
  );
  return and(...hasNoOther, ...hasEach);
}

function isEntry(entry: Value, [key, value]: [string, unknown]): Term {
  const symbolicKey = fieldOf(entry, 'key');
  return and(
    isValue(symbolicKey, symbolicKey.kind === 'number' ? Number(key) : key),
    isValue(fieldOf(entry, 'value'), value),
  );
}

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export function isValue(symbolic: Value, actual: unknown): Term {
  return byCases(symbolic, (value) => {
    switch (value.kind) {
      case 'opaque':
        return value.token ? equals(value.token, encodeToken(actual)) : 'true';
      case 'boolean':
        return typeof actual === 'boolean' ? equals(value.term, `${actual}`) : 'false';
      case 'number':
        return Number.isInteger(actual) ? equals(value.term, encodeInteger(actual as number)) : 'false';
      case 'limit':
        return typeof actual === 'number'
          ? equals(value.bound, encodeInteger(Math.min(actual, 2 ** 53)))
          : 'false';
      case 'string':
        return typeof actual === 'string' ? equals(value.term, encodeText(actual)) : 'false';
      case 'list':
        return Array.isArray(actual) ? hasElements(value, actual, isValue) : 'false';
      case 'dictionary':
        return isObject(actual) ? hasElements(value.entries, Object.entries(actual), isEntry) : 'false';
      case 'object':
        if (!isObject(actual) || Object.keys(actual).some((name) => !value.fields.has(name))) return 'false';
        return and(...[...value.fields].map(([name, field]) => isValue(field, actual[name])));
      default:
        return `${value.kind === (actual === null ? 'null' : typeof actual)}`;
    }
  });
}
