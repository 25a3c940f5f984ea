import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { canonical } from '../../../model-check/internal.ts';
import { copyJson, type NotJsonError } from '../../../src/conformance/servers/copy-json.ts';

test('a copy is what a pipe would deliver', async () => {
  await fc.assert(
    fc.property(fc.json({ depthSize: 'large' }), (text) => {
      expect(JSON.stringify(copyJson(JSON.parse(text)))).toBe(JSON.stringify(JSON.parse(text)));
    }),
  );
  class Ballot {
    round = 1;
  }
  const value = [
    new Ballot(),
    new Date(0),
    undefined,
    { absent: undefined },
    JSON.parse('{"__proto__":{"a":1}}'),
  ];
  expect(copyJson(value)).toStrictEqual(JSON.parse(JSON.stringify(value)));
});

test('a copy shares exactly the parts that are equal to those of the previous copy', async () => {
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(0, 1, null, 'a'),
      fc.array(tie('value'), { maxLength: 2 }),
      fc.dictionary(fc.constantFrom('a', 'constructor', '__proto__'), tie('value'), { maxKeys: 2 }),
    ),
  }));
  await fc.assert(
    fc.property(value, value, value, (first, second, same) => {
      const previous = copyJson([first, same]) as unknown[];
      const before = JSON.stringify(previous);
      const copy = copyJson([second, same], previous) as unknown[];
      expect(canonical(copy)).toBe(canonical(copyJson([second, same])));
      expect(JSON.stringify(previous)).toBe(before);
      expect(copy[1]).toBe(previous[1]);
      expect(copy === previous).toBe(canonical(copy) === canonical(previous));
    }),
    { numRuns: 2000 },
  );
});

const cycle: unknown[] = [];
cycle.push(cycle);

test.each([
  [new Map(), 'send.0: Map(0) {}: expected a JSON value'],
  [Number.NaN, 'send.0: NaN: expected a JSON value'],
  [1n, 'send.0: 1n: expected a JSON value'],
  [cycle, 'send.0.0.0.0.0: nested more than 100 levels deep'],
])('a value that JSON would distort is refused with its place (%#)', (value, text) => {
  expect.assertions(1);
  try {
    copyJson({ send: [value] });
  } catch (error) {
    expect((error as NotJsonError).describe()).toBe(text);
  }
});
