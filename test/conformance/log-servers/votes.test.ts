import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { LEMMAS } from '../../../src/conformance/log-servers/lemmas.ts';
import { addVotes, type Ballot, compareBallots } from '../../../src/conformance/log-servers/votes.ts';

test('ballots are compared item by item', () => {
  const rising: Ballot[] = [-1, 2, [2, 9], [2, 10], [2, '10'], [2, '9'], [2, '9', 0], 2.5, [10, 's1'], ['a']];
  for (const [index, first] of rising.entries())
    for (const [other, second] of rising.entries())
      expect(Math.sign(compareBallots(first, second))).toBe(Math.sign(index - other));
  expect(compareBallots(3, [3])).toBe(0);
});

test('a vote that is reported again is not new, and an overwritten vote stays', () => {
  const known = addVotes({}, [[0, [1, 's1'], ['a1', 'b1']]]);
  expect(addVotes(known, [[0, [1, 's1'], ['a1', 'b1']]])).toBe(known);
  expect(addVotes(known, [[0, [2, 's1'], null]])[0]).toHaveLength(2);
  expect(known[0]).toHaveLength(1);
});

test('the lemmas agree with their definitions by quorums', async () => {
  const servers = ['s1', 's2', 's3', 's4'];
  const quorums = servers.map((leftOut) => servers.filter((server) => server !== leftOut));
  const slot = fc.nat(1);
  const value = fc.constantFrom('a1', null);
  const proposal = fc.record({
    slot,
    ballot: fc.constantFrom(2, 9, 10),
    value,
    voters: fc.subarray(servers),
  });
  const outcomes = new Set<string>();

  await fc.assert(
    fc.property(
      fc.array(proposal, { maxLength: 4 }),
      fc.option(fc.record({ slot, value })),
      (proposals, decision) => {
        const votes = proposals.flatMap(({ voters, ...vote }) =>
          voters.map((server) => ({ ...vote, server })),
        );
        type Vote = (typeof votes)[number];
        const hasVoted = (server: string, vote: Vote) =>
          votes.some((each) => JSON.stringify(each) === JSON.stringify({ ...vote, server }));
        const chosen = votes.filter((vote) =>
          quorums.some((quorum) => quorum.every((server) => hasVoted(server, vote))),
        );
        const listRivals = (vote: Vote) =>
          votes.filter((each) => each.slot === vote.slot && each.value !== vote.value);
        const expected = [
          votes.some((vote) => listRivals(vote).some(({ ballot }) => ballot === vote.ballot)),
          chosen.some((vote) => listRivals(vote).some(({ ballot }) => ballot > vote.ballot)),
          decision !== null &&
            !chosen.some((vote) => vote.slot === decision.slot && vote.value === decision.value),
        ];
        const views = servers.map((server) => ({
          commandCount: 1,
          decided: decision && server === 's2' ? { [decision.slot]: decision.value } : {},
          votes: addVotes(
            {},
            votes
              .filter((vote) => vote.server === server)
              .map((vote) => [vote.slot, vote.ballot, vote.value]),
          ),
        }));
        expect(LEMMAS.map(({ check }) => check(servers, views) !== undefined)).toEqual(expected);
        for (const [index, isViolated] of expected.entries()) outcomes.add(`${index} ${isViolated}`);
      },
    ),
    { numRuns: 500 },
  );
  expect(outcomes.size).toBe(2 * LEMMAS.length);
});
