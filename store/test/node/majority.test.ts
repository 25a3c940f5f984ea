import { expect, test } from 'vitest';
import { DigestHistory } from '../../src/node/embedded/digests.ts';
import { MajorityTally } from '../../src/node/embedded/majority.ts';
import { withBase } from '../../src/node/embedded/saved-state.ts';
import { Warnings } from '../../src/node/embedded/warnings.ts';
import { startCluster } from './simulated-cluster.ts';

// A word has the digests of n1, n2 and so on for one slot. A dash stands for a voter that is silent.
test.each([
  ['abb', true],
  ['aab', false],
  ['abc', false],
  ['ab-', false],
  ['aabb', false],
  ['aabbb', true],
  ['abbc-', false],
  ['abb ab-', true],
  ['abb ab', true],
  ['abb aa-', false],
  ['abb abc', false],
  ['abbbb abc--', true],
])('after the digests %s, n1 is outvoted: %s', (slots, expected) => {
  for (const isBehind of [false, true]) {
    const tally = new MajorityTally('n1', false);
    for (const [slot, word] of slots.split(' ').entries()) {
      const voters = [...word].map((_, index) => `n${index + 1}`);
      for (const voter of isBehind ? voters.toReversed() : voters) {
        const digest = word.charAt(voters.indexOf(voter));
        if (digest !== '-') tally.add(voter, slot, digest, voters);
      }
    }
    expect(tally.isOutvoted).toBe(expected);
  }
});

test('a node without a vote does not count towards a majority', () => {
  const tally = new MajorityTally('n1', false);
  for (const [node, digest] of Object.entries({ n1: 'a', n2: 'b', n4: 'b' }))
    tally.add(node, 1, digest, ['n1', 'n2', 'n3']);
  expect(tally.isOutvoted).toBe(false);
});

test('busy nodes that send their digests at different times have slots in common', () => {
  const listSentSlots = (lastSlot: number) => {
    const history = new DigestHistory(new Warnings(expect.unreachable));
    for (let applied = 1; applied <= lastSlot; applied++)
      history.record({ applied, machine: withBase('') as never, sessions: {} });
    return history.createMessage(/* storedSlot */ Number.POSITIVE_INFINITY).slots.map(({ slot }) => slot);
  };
  const later = listSentSlots(400);
  expect(listSentSlots(200).filter((slot) => later.includes(slot))).not.toEqual([]);
});

test('a backup waits for the digests of the peers', async () => {
  const { leader } = await startCluster();
  expect(leader.runtime?.awaitsDigests(1)).toBe(true);
});
