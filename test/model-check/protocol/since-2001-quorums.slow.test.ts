/** Compares the verdicts of Fast Paxos with the two inequalities on its quorum sizes. */
import { expect, test } from 'vitest';
import fastPaxos from '../../../examples/protocols/since-2001/fast-paxos.ts';
import { check } from '../../../model-check/index.ts';
import { everyNth } from '../../budget.ts';

function listAllSizes(acceptors: number) {
  const sizes = Array.from({ length: acceptors }, (_, index) => index + 1);
  return sizes.flatMap((phase1) =>
    sizes.flatMap((classic) => sizes.map((fast) => ({ acceptors, phase1, classic, fast }))),
  );
}

test.each([...listAllSizes(3), ...everyNth(listAllSizes(4), 9)])(
  'of $acceptors acceptors, quorums of $phase1 (phase 1), $classic (classic) and $fast (fast) get the predicted verdict',
  async (sizes) => {
    const { acceptors, phase1, classic, fast } = sizes;
    const isSafe = phase1 + classic > acceptors && phase1 + 2 * fast > 2 * acceptors;
    const { verdict, counterexample } = await check(fastPaxos.with(sizes), { reduce: true });
    expect(verdict).toBe(isSafe ? 'holds' : 'violated');
    expect(counterexample?.property).toBe(isSafe ? undefined : 'only one value is chosen');
  },
);

test.each([0, 1.5, 5])('a fast quorum of %d of four acceptors is refused', (fast) => {
  expect(() => fastPaxos.with({ fast })).toThrow(`fast: ${fast}: expected a quorum size from 1 to 4`);
});
