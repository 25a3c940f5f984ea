/** Compares the verdicts of Fast Paxos with the two inequalities on its quorum sizes. */
import { expect, test } from 'vitest';
import fastPaxos from '../../../examples/protocols/since-2001/fast-paxos.ts';
import { check } from '../../../model-check/index.ts';
import { budget, everyNth } from '../../budget.ts';

function listAllSizes(acceptors: number) {
  const sizes = Array.from({ length: acceptors }, (_, index) => index + 1);
  return sizes.flatMap((phase1) =>
    sizes.flatMap((classic) => sizes.map((fast) => ({ acceptors, phase1, classic, fast }))),
  );
}

// A safe choice for four acceptors can take half a minute. since-2001.slow.test.ts searches one, which is the default.
const isUnsafe = ({ acceptors, phase1, classic, fast }: ReturnType<typeof listAllSizes>[number]) =>
  phase1 + classic <= acceptors || phase1 + 2 * fast <= 2 * acceptors;
const ofFour = listAllSizes(4);

test.each([...listAllSizes(3), ...budget({ ci: everyNth(ofFour.filter(isUnsafe), 21), night: ofFour })])(
  'of $acceptors acceptors, quorums of $phase1 (phase 1), $classic (classic) and $fast (fast) get the predicted verdict',
  async (sizes) => {
    const isSafe = !isUnsafe(sizes);
    const { verdict, counterexample } = await check(fastPaxos.with(sizes), { reduce: true });
    expect(verdict).toBe(isSafe ? 'holds' : 'violated');
    expect(counterexample?.property).toBe(isSafe ? undefined : 'only one value is chosen');
  },
);

test.each([0, 1.5, 5])('a fast quorum of %d of four acceptors is refused', (fast) => {
  expect(() => fastPaxos.with({ fast })).toThrow(`fast: ${fast}: expected a quorum size from 1 to 4`);
});
