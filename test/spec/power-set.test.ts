/** The environments of locks and of the inductive check come from `powerSet`, so a missing subset would hide runs. */
import { expect, test } from 'vitest';
import { powerSet } from '../../spec/quorum.ts';

test('powerSet returns each subset once', () => {
  expect(powerSet([])).toEqual([[]]);
  const subsets = powerSet(['a', 'b', 'c']).map((subset) => subset.join(''));
  expect(subsets.sort()).toEqual(['', 'a', 'ab', 'abc', 'ac', 'b', 'bc', 'c']);
});
