/** Sent messages form a set: order, duplicates and the grouping of recipients make no difference. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type AcceptorState, acceptor, type Message, PaxosConfiguration, step } from '../../../spec/index.ts';
import type { AnyMessage } from '../../../src/conformance/programs/local-state.ts';
import {
  normalizeMessages,
  sortPromiseBySlot,
} from '../../../src/conformance/programs/normalize-messages.ts';
import type { Self } from '../../../src/conformance/programs/protocol.ts';
import { checkedFunction, type Program } from './in-process.ts';

const ballot = { round: 1, proposer: 'p1' };
const vote = (to: string[], value = 'v1'): AnyMessage => ({
  type: 'accepted',
  from: 'a1',
  to,
  ballot,
  value,
});

test('merges equal messages into one with all of their recipients', () => {
  expect(normalizeMessages([vote(['l2']), vote(['l1'], 'v2'), vote(['l1', 'l2']), vote([])])).toEqual([
    vote(['l1', 'l2']),
    vote(['l1'], 'v2'),
  ]);
});

test('splitting, duplicating and reordering messages gives the same set', async () => {
  const recipients = fc.subarray(['l1', 'l2', 'l3'], { minLength: 1 });
  const messages = fc.array(fc.tuple(recipients, fc.constantFrom('v1', 'v2')));
  await fc.assert(
    fc.property(messages, fc.iterator(fc.nat(), { minLength: Infinity }), (all, chance) => {
      const pieces = all.flatMap(([to, value]) => to.map((recipient) => vote([recipient], value)));
      const order = new Map(pieces.map((piece) => [piece, chance.next().value]));
      const shuffled = [...pieces, ...pieces].sort((a, b) => (order.get(a) ?? 0) - (order.get(b) ?? 0));
      expect(normalizeMessages(shuffled)).toEqual(
        normalizeMessages(all.map(([to, value]) => vote(to, value))),
      );
    }),
    { seed: 3 },
  );
});

test('sorts the votes in a log promise by slot', () => {
  const promise = (slots: number[]): AnyMessage => ({
    type: 'promise',
    from: 'a1',
    to: ['p1'],
    ballot,
    first: 1,
    accepted: slots.map((slot) => ({ slot, ballot, value: 'v1' })),
    truncated: 0,
  });
  expect(normalizeMessages([promise([2, 1]), promise([1, 2])].map(sortPromiseBySlot))).toEqual([
    promise([1, 2]),
  ]);
});

test('an acceptor that notifies its learners separately and in varying order holds', async () => {
  let turn = 0;
  const program: Program = (call) => {
    if (call.type !== 'step') return { state: 'state' in call ? call.state : acceptor.initial };
    const self = call.self as Extract<Self, { role: 'acceptor' }>;
    const outcome = step(acceptor, { ...self, nacks: false }, call.state as AcceptorState, call.event);
    const single = outcome.send.flatMap((message: Message) =>
      message.to.map((recipient) => ({ ...message, to: recipient })),
    );
    turn += 1;
    return { state: outcome.state, send: turn % 2 === 0 ? single : single.reverse() };
  };
  const configuration = PaxosConfiguration.parse({ acceptors: 1, learners: 2 });
  const report = await checkedFunction('acceptor', configuration, program);
  expect([report.verdict, report.foreign?.[0]?.findings]).toEqual(['holds', []]);
});
