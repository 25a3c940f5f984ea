/** Ways to write a system that must not silently mean another one. */

import { expect, test } from 'vitest';
import { check, protocol } from '../../../model-check/index.ts';
import { program } from '../../../src/conformance/programs/program.ts';
import { root } from '../../cli/run.ts';
import { checkUserSystem } from '../../conformance/parts.ts';
import { needsTool } from '../../needs.ts';

type Message =
  { type: 'batch'; items: number[] } | { type: 'pay'; order: number } | { type: 'receipt'; order: number };
const { action, actor, always, system, view } = protocol<Message>();
const verdict = async (parts: Parameters<typeof system>[1]) => (await check(system('test', parts))).verdict;

test('a single initial state replaces `state`', async () => {
  const a = actor('a', { state: { n: 0 }, initials: [{ n: 1 }] });
  expect(await verdict({ actors: [a], properties: [always('zero', [a], ({ n }) => n === 0)] })).toBe(
    'violated',
  );
});

test('a message has the value that it had when it was sent', async () => {
  const a = actor('a', {
    state: { queue: [1] },
    steps: {
      flush(self, send) {
        send('b', { type: 'batch', items: self.queue });
        self.queue.length = 0;
      },
    },
  });
  const b = actor('b', {
    state: { items: [] },
    receive: { batch: (self, { items }) => Object.assign(self, { items }) },
  });
  const empty = always('empty', [b], ({ items }) => items.length === 0);
  expect(await verdict({ actors: [a, b], properties: [empty] })).toBe('violated');
});

test('a handler may change what it has received', async () => {
  const a = actor('a', { state: {}, steps: { go: (_, send) => send('b', { type: 'batch', items: [1] }) } });
  const b = actor('b', {
    state: { items: [] as number[] },
    receive: {
      batch(self, { items }) {
        self.items = items;
        self.items.push(2);
      },
    },
  });
  const short = always('short', [b], ({ items }) => items.length < 2);
  expect(await verdict({ actors: [a, b], properties: [short] })).toBe('violated');
});

test('variables with one initial object are independent', () => {
  const state = { n: 0 };
  const { next } = action('add', [actor('x', { state }), actor('y', { state })], (x) => x.n++);
  expect(next([state, state])).toEqual([[{ n: 1 }, { n: 0 }]]);
});

test('rejects misspelt fields, invalid states, reserved message fields and async handlers at run time', async () => {
  expect(() => actor('a', { state: {}, recieve: {} } as never)).toThrow('a: unknown field "recieve"');
  expect(() => system('s', { actors: [], properties: [], crashs: 1 } as never)).toThrow('"crashs"');
  expect(() => actor('a', { state: 0 })).toThrow('a: state: 0: expected an object');
  expect(() => actor('a', { state: {}, initials: [] })).toThrow('at least one state');
  const transfer = { type: 'pay' as const, order: 1, to: 'savings' };
  const payer = actor('a', { state: {}, steps: { go: (_, send) => send('bank', transfer) } });
  expect(() => payer.transition({}, { type: 'go' })).toThrow('are reserved for the network');
  const a = actor('a', { state: {}, steps: { async go() {} } });
  await expect(verdict({ actors: [a], properties: [always('any', [a], () => true)] })).rejects.toThrow(
    'async',
  );
});

test.each([
  ['', 'holds'],
  ['careless', 'violated'],
])('an external program is an actor: customer.py %s %s', needsTool('python3'), async (flag, expected) => {
  const customer = program({
    name: 'customer',
    role: 'customer',
    command: `python3 ${root}docs/examples/customer.py ${flag}`,
    internal: (_next: number) => [{ type: 'time-out' }],
  });
  const shop = actor('shop', {
    state: { paid: 0 },
    initials: [{ paid: 0 }, { paid: 1 }],
    receive: {
      pay(self, { from, order }, send) {
        self.paid = Math.max(self.paid, order);
        send(from, { type: 'receipt', order });
      },
    },
  });
  const isPaid = always('paid', [view(customer, (next) => next - 1), shop], (done, { paid }) => done <= paid);
  const both = system('shop', { actors: [customer, shop], properties: [isPaid] });
  const report = await checkUserSystem(both, { timeout: 60, maxDeliveries: 4 }, { enough: () => true });
  expect(report.verdict).toBe(expected);
});
