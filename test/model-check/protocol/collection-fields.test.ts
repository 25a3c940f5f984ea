import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import { check } from '../../../model-check/index.ts';
import { type Any, untypedProtocol } from '../untyped.ts';

async function listWarnings(isTooLarge: (state: Any) => unknown) {
  const { actor, always, system } = untypedProtocol();
  const add = (self: Any) => {
    if (self.count === 3) return;
    self.set.add(self.count);
    self.map.set(`key${self.count}`, self.count++);
  };
  const owner = actor('owner', { state: { count: 0, set: new Set(), map: new Map() }, steps: { add } });
  const properties = [always('small', [owner], (state: Any) => !isTooLarge(state) && state.count <= 3)];
  const { namedWarnings = [] } = await check(system('collections', { actors: [owner], properties }));
  return namedWarnings.map(({ name }) => name);
}

test.each([
  (state: Any) => state.set.length > 1,
  (state: Any) => state.map.key1 > 0,
  (state: Any) => Object.values(state.map).length > 0,
  (state: Any) => JSON.stringify(state.set) !== '{}',
])('a collection that is read as a record gets a warning: %s', async (isTooLarge) => {
  expect(await listWarnings(isTooLarge)).toContain('unknown-field');
});

test('the methods of collections get no warning', async () => {
  const isTooLarge = ({ set, map }: Any) =>
    set.union(map).size > 6 || [...map].length > 3 || isDeepStrictEqual(set, new Set([9]));
  expect(await listWarnings(isTooLarge)).toEqual([]);
});
