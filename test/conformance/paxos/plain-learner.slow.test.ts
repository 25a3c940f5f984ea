/** The distinguished learner is an optional feature, which consists of the rules `learn-decision` and `remind`. */
import { expect, test } from 'vitest';
import { acceptor } from '../../../spec/index.ts';
import { assertRoles } from '../../../src/index.ts';
import type { Any } from '../../model-check/untyped.ts';

/** Returns a learner that only counts votes, apart from its trait. */
const createLearner = (trait = ''): Any => ({
  initial: () => ({ votes: [] }),
  restart: (_self: Any, state: Any) => state,
  ...(trait === 'announces the feature' && { features: ['distinguished-learners'] }),
  step({ quorums }: Any, state: Any, { message: { type, from, ballot, value } }: Any) {
    if (type !== 'accepted' && trait === 'throws on decisions') throw new Error('unknown message');
    if (type !== 'accepted') return { state: trait === 'takes decisions' ? { learned: value } : state };
    if ('learned' in state)
      return { state, send: trait === 'reminds' ? [{ type: 'decision', value: state.learned }] : [] };

    const voteOf = (id: string) => JSON.stringify([id, trait === 'adds up ballots' ? value : ballot]);
    if (state.votes.includes(voteOf(from))) return { state };
    const votes = [...state.votes, voteOf(from)].sort();
    const isChosen = quorums.phase2.some((ids: string[]) => ids.every((id) => votes.includes(voteOf(id))));
    if (!isChosen || trait === 'is mute') return { state: { votes } };
    return {
      state: trait === 'announces each quorum' ? { votes } : { learned: value },
      send: [{ type: 'decision', value }],
    };
  },
});

const check = (trait: string, bounds = {}) =>
  assertRoles('paxos', { learner: createLearner(trait) }, { quick: true, bounds });

test.each([
  ['only counts votes', {}],
  ['announces each quorum', {}],
  ['announces each quorum', { acceptors: 1 }],
])('a learner that %s passes with the bounds %j, and the feature is not checked', async (trait, bounds) => {
  const { scope } = await check(trait, bounds);
  expect(scope?.notChecked).toContain('distinguished-learners, which the learner does not seem to implement');
});

test('no search gives a decision to a learner that throws on decisions', async () => {
  const learner = createLearner('throws on decisions');
  const { scope } = await assertRoles('paxos', { learner }, { walks: 20 });
  expect(scope?.notChecked.join()).toContain('distinguished-learners (it fails on them)');
});

test('the report of a port lists both rules as missing', async () => {
  const { roles } = await assertRoles('paxos', { acceptor, learner: createLearner() }, { quick: true });
  expect(roles?.at(-1)?.missingRules).toEqual(['the rule learn-decision', 'the rule remind']);
});

test.each([
  ['takes decisions', {}, /violated: makes-progress/, /no\s+distinguished\s+learner/],
  ['reminds', {}, /violated: makes-progress/, /no\s+distinguished\s+learner/],
  ['only counts votes', { learning: 'distinguished' }, /violated: makes-progress/, /--learning/],
  ['is mute', {}, /violated: makes-progress/, /should send a decision/],
  ['announces the feature', {}, /violated: has-features/, /should learn the announced value/],
  ['adds up ballots', {}, /violated: learned-is-chosen/, /in\s+one\s+ballot/],
])('a learner that %s fails with the bounds %j', async (trait, bounds, verdict, cause) => {
  const result = check(trait, bounds);
  await expect(result).rejects.toThrow(verdict);
  await expect(result).rejects.toThrow(cause);
});
