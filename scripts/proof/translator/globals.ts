/** The functions of `Math`, `Object` and `Array` that the subset has. */
import { checkCallback, exactly, type Library } from './library.ts';
import { call } from './operators.ts';
import type { Paths } from './paths.ts';
import { equals, type Term } from './terms.ts';
import {
  boolean,
  boundOf,
  type Callable,
  columnOf,
  either,
  type List,
  list,
  native,
  number,
  openObject,
  refuse,
  string,
  termOf,
  UNDEFINED,
  type Value,
} from './values.ts';

/** The global `Set`, which may only occur as `[...new Set(array)]`. */
export const SET: Value = { kind: 'opaque' };

/** `Array.from` throws if the length is larger. */
const MAX_ARRAY_LENGTH = 2 ** 32 - 1;

/** Says that a dictionary has a key that is a string. */
export const hasOwn = (paths: Paths, dictionary: Value, key: Value): Term =>
  paths.some(columnOf(dictionary, 'key'), (each) => equals(termOf(each, 'string'), termOf(key, 'string')));

/** @param namesExtremes whether each maximum and minimum gets a name, since Z3 cannot use an `ite` as a pattern */
export function createGlobals(paths: Paths, library: Library, namesExtremes: boolean): Map<string, Value> {
  const extreme = (operator: '<' | '>'): Callable =>
    native((first = UNDEFINED, ...others) => {
      termOf(first, 'number');
      const choose = (best: Value, next: Value) =>
        either(`(${operator} ${termOf(next, 'number')} ${termOf(best, 'number')})`, next, best);
      const result = (operator === '<' ? others.map(boundOf) : others).reduce(choose, first);
      if (!namesExtremes) return result;
      const name = paths.createUnknown('extreme');
      paths.assume(equals(name, termOf(result, 'number')));
      return number(name);
    });
  const findMax = (numbers: List): Value => {
    const max = paths.createUnknown('max');
    paths.assume(paths.every(numbers, (each) => `(<= ${termOf(each, 'number')} ${max})`));
    paths.assume(paths.some(numbers, (each) => equals(termOf(each, 'number'), max)));
    return number(max);
  };
  const keys = exactly((dictionary) => {
    const column = columnOf(paths.force(dictionary), 'key');
    // JavaScript would turn a key that is a number into a string.
    for (const { element } of column.parts) termOf(element, 'string');
    return column;
  });
  const values = exactly((dictionary) => columnOf(paths.force(dictionary), 'value'));
  const testKey = exactly((dictionary, key) =>
    boolean(hasOwn(paths, paths.force(dictionary), string(termOf(key, 'string')))),
  );
  const from = exactly((source, callback) => {
    checkCallback(callback);
    if (source.kind !== 'object') refuse('Array.from of anything but { length }');
    const length = termOf(source.fields.get('length') ?? UNDEFINED, 'number');
    const index = paths.createVariable('index');
    const guard = `(and (<= 0 ${index.name}) (< ${index.name} ${length}) (<= ${length} ${MAX_ARRAY_LENGTH}))`;
    const indexes = list([{ variables: [index], guard, element: number(index.name) }]);
    return library.map(indexes, (each) => call(callback, UNDEFINED, each));
  });
  return new Map<string, Value>([
    ['undefined', UNDEFINED],
    ['Math', openObject({ max: { ...extreme('>'), callWithSpread: findMax }, min: extreme('<') })],
    ['Object', openObject({ keys, values, hasOwn: testKey })],
    ['Array', openObject({ from })],
    ['Set', SET],
  ]);
}
