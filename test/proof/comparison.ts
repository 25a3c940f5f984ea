/** Generates the values of a schema, and states in SMT-LIB that a symbolic value is one that Node has computed. */
import fc from 'fast-check';
import {
  and,
  encodeInteger,
  encodeText,
  equals,
  exists,
  findTexts,
  forAll,
  implies,
  or,
  type Term,
} from '../../scripts/proof/translator/terms.ts';
import { byCases, type List, type Schema, type Value } from '../../scripts/proof/translator/values.ts';
import type { Any } from '../model-check/untyped.ts';

/** The values come from small sets, so that equal fields are common. */
export function valuesOf(schema: Schema, strings: readonly string[], min = 0): fc.Arbitrary<Any> {
  const inner = (each: Schema) => valuesOf(each, strings, min);
  switch (schema.type) {
    case 'literal':
      return fc.constant(schema.text);
    case 'string':
    case 'unknown':
    case 'optional':
      return fc.constantFrom(...strings);
    case 'int':
      return fc.integer({ min: schema.isNatural ? min : -1, max: min + 2 });
    case 'boolean':
      return fc.boolean();
    case 'nullable':
      return fc.option(inner(schema.inner), { freq: 3 });
    case 'union':
      return fc.oneof(...schema.options.map(inner));
    case 'array':
      return fc.array(inner(schema.inner), { maxLength: 3 });
    case 'record':
      return fc
        .array(fc.tuple(inner(schema.key), inner(schema.inner)), { maxLength: 3 })
        .map(Object.fromEntries);
    case 'object':
      return fc
        .tuple(...[...schema.shape].map(([name, each]) => inner(each).map((value) => [name, value])))
        .map(Object.fromEntries);
  }
}

/** Compares a list as a set, which is all that the translator claims to know about it. */
function hasElements({ parts }: List, items: readonly unknown[], matches = isValue): Term {
  return and(
    ...parts.map(({ variables, guard, element }) =>
      forAll(variables, implies(guard, or(...items.map((item) => matches(element, item))))),
    ),
    ...items.map((item) =>
      or(
        ...parts.map(({ variables, guard, element }) =>
          exists(variables, and(guard, matches(element, item))),
        ),
      ),
    ),
  );
}

function isEntry(entry: Any, [key, value]: Any): Term {
  const symbolicKey = entry.fields.get('key');
  const isKey = isValue(symbolicKey, symbolicKey.kind === 'number' ? Number(key) : key);
  return and(isKey, isValue(entry.fields.get('value'), value));
}

export function isValue(symbolic: Value, actual: Any): Term {
  const isObject = typeof actual === 'object' && actual !== null && !Array.isArray(actual);
  return byCases(symbolic, (value) => {
    switch (value.kind) {
      case 'opaque':
        return 'true';
      case 'boolean':
        return typeof actual === 'boolean' ? equals(value.term, `${actual}`) : 'false';
      case 'number':
        return Number.isInteger(actual) ? equals(value.term, encodeInteger(actual)) : 'false';
      case 'string':
        return typeof actual === 'string' ? equals(value.term, encodeText(actual)) : 'false';
      case 'list':
        return Array.isArray(actual) ? hasElements(value, actual) : 'false';
      case 'dictionary':
        return isObject ? hasElements(value.entries, Object.entries(actual), isEntry) : 'false';
      case 'object':
        if (!isObject || Object.keys(actual).length !== value.fields.size) return 'false';
        return and(...[...value.fields].map(([name, field]) => isValue(field, actual[name])));
      default:
        return `${value.kind === (actual === null ? 'null' : typeof actual)}`;
    }
  });
}

/** Returns the assertions of the formulas, and of the lengths of their strings. */
export const assertAll = (...formulas: Term[]): string[] =>
  [
    ...formulas,
    ...findTexts(formulas.join(' ')).map((text) => `(= (text-length ${encodeText(text)}) ${text.length})`),
  ].map((formula) => `(assert ${formula})`);
