import { expect, test } from 'vitest';
import { check, protocol } from '../../../model-check/index.ts';

type Message = { type: 'vote'; for: string } | { type: 'noise' };
const { actor, always, system } = protocol<Message>();

const voters = ['a', 'b', 'c'].map((name) =>
  actor(name, {
    state: {},
    steps: {
      vote: (_, send) => send(['counter', name], { type: 'vote', for: name === 'c' ? 'x' : 'y' }),
      gossip: (_, send) => send('a', { type: 'vote', for: 'x' }),
      hum: (_, send) => send('counter', { type: 'noise' }),
    },
  }),
);

const counter = (from: readonly (readonly string[])[]) =>
  actor('counter', {
    state: { winner: '' },
    gather: {
      vote: {
        from,
        handle(self, votes) {
          if (votes.length === 2 && votes[0]?.for === votes[1]?.for) self.winner = votes[0]?.for ?? '';
        },
      },
    },
  });

const pairs = [
  ['a', 'b'],
  ['b', 'c'],
];
const winner = async (from: readonly (readonly string[])[]) => {
  const count = counter(from);
  const nobody = always('nobody wins', [count], (self) => self.winner === '' || self.winner);
  const { counterexample } = await check(
    system('votes', { actors: [count, ...voters], properties: [nobody] }),
  );
  return counterexample && [counterexample.facts, counterexample.steps.map(({ text }) => text)];
};

test('gather receives the messages of its type that a group has sent to the actor', async () => {
  expect(await winner(pairs)).toEqual([
    'y',
    ['a: vote', 'b: vote', 'counter has received vote from a, b: {"for":"y"}, {"for":"y"}'],
  ]);
});

test('gather ignores messages from groups that are not listed', async () => {
  expect(await winner(pairs.slice(1))).toBeUndefined();
});
