import { expect, test } from 'vitest';
import { ZodError } from 'zod';
import { acceptor, majorities, proposer, transition } from '../../spec/index.ts';

const acceptors = ['a1', 'a2', 'a3'];
const context = { id: 'p1', acceptors, quorums: majorities(acceptors) };
const start = { type: 'start', value: 'Ann' } as const;

test('transition fires the rule that applies', () => {
  expect(transition(proposer, context, proposer.initial, start)).toMatchObject({
    rule: '1a',
    state: { phase: 'prepare' },
    send: [{ type: 'prepare', to: acceptors }],
  });
});

test('both TypeScript and Zod refuse a wrong event or state', () => {
  // @ts-expect-error: the event is misspelt
  const misspelt = () => transition(proposer, context, proposer.initial, { type: 'strat', valeu: 42 });
  // @ts-expect-error: the state belongs to another role
  const foreign = () => transition(proposer, context, acceptor.initial, start);
  // @ts-expect-error: the state and the event are swapped
  const swapped = () => transition(proposer, context, start, proposer.initial);
  for (const call of [misspelt, foreign, swapped]) expect(call).toThrow(ZodError);
});

test('Zod refuses a value that has the right type, but is out of range', () => {
  expect(() => transition(proposer, context, { ...proposer.initial, seenRound: -1 }, start)).toThrow(
    ZodError,
  );
});
