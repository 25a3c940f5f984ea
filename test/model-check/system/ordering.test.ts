import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { canonical } from '../../../model-check/json/canonical.ts';
import { compareCanonical } from '../../../model-check/json/ordering.ts';

/** Few keys and scalars, so that two values often have the same shape and one text is often a prefix of another. */
// Without `size: 'max'`, fast-check leaves many of the nested collections empty.
const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 2 },
    fc.constantFrom(1, 12, 1.5, -1, 1e21, 'a', 'a b', '', null, true),
    fc.array(tie('value'), { maxLength: 2, size: 'max' }),
    fc.dictionary(fc.constantFrom('a', 'b'), fc.option(tie('value'), { nil: undefined }), {
      maxKeys: 2,
      size: 'max',
    }),
  ),
}));

test('values compare as their canonical texts do', async () => {
  await fc.assert(
    fc.property(value, value, (first, second) => {
      const texts = [canonical(first), canonical(second)] as const;
      expect(compareCanonical(first, second)).toBe(texts[0] === texts[1] ? 0 : texts[0] < texts[1] ? -1 : 1);
    }),
    { numRuns: 5000 },
  );
});

test('the character after a number decides between a number and its prefix', () => {
  expect(compareCanonical([1], [12])).toBe(1);
  expect(compareCanonical([1, 0], [12, 0])).toBe(-1);
});
