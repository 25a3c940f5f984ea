/** `npm run types` checks the lines that must not compile. */
import { expect, test } from 'vitest';
import { acceptor, client, fire, replicaOf, restart, step } from '../../../spec/index.ts';
import { journal } from './journal.ts';

test("a replica's state has the type of its machine", () => {
  expect(replicaOf(journal).initial.machine.lines).toEqual([]);
});

test('fire takes only values of the right type, and an outcome names its rule', () => {
  const context = { id: 'a1', tells: [], nacks: true };
  const event: unknown = {
    type: 'receive',
    message: { type: 'prepare', from: 'p1', to: ['a1'], ballot: { round: 1, proposer: 'p1' } },
  };
  // @ts-expect-error: the type is misspelt
  expect(() => fire(acceptor, context, acceptor.initial, { type: 'recieve' })).toThrow(TypeError);
  const { rule } = step(acceptor, context, acceptor.initial, event);
  // @ts-expect-error: the acceptor has no such rule
  expect([rule === '1b', rule === 'folow']).toEqual([true, false]);
});

test('a restarted client does not use a number again', () => {
  const invoke = (state: unknown) =>
    step(client, { id: 'ann', leaders: ['p1'] }, state, { type: 'invoke', kind: 'command', operation: 'x' });
  expect(invoke(restart(client, invoke(client.initial).state)).send).toMatchObject([{ value: 'ann:2:x' }]);
});
