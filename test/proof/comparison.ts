/** Inputs for the comparisons of the translator with Node. */
import * as fc from 'fast-check';
import { encodeText, findTexts, type Term } from '../../scripts/proof/translator/terms.ts';
import type { Schema } from '../../scripts/proof/translator/values.ts';
import type { Any } from '../model-check/untyped.ts';

/** The values come from small sets, so that equal fields are common. */
export function valuesOf(schema: Schema, strings: readonly string[], min = 0): fc.Arbitrary<Any> {
  const inner = (each: Schema) => valuesOf(each, strings, min);
  switch (schema.type) {
    case 'literal':
      return fc.constant(schema.text);
    case 'string':
    case 'unknown':
      return fc.constantFrom(...strings);
    case 'int':
      return fc.integer({ min: schema.isNatural ? min : -1, max: min + 2 });
    case 'boolean':
      return fc.boolean();
    case 'nullable':
      return fc.option(inner(schema.inner), { freq: 3 });
    case 'optional':
      return fc.option(inner(schema.inner), { freq: 3, nil: undefined });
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

/** Returns the assertions of the formulas, and of the lengths of their strings. */
export const assertAll = (...formulas: Term[]): string[] =>
  [
    ...formulas,
    ...findTexts(formulas.join(' ')).map((text) => `(= (text-length ${encodeText(text)}) ${text.length})`),
  ].map((formula) => `(assert ${formula})`);
