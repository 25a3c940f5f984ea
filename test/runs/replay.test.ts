/** The saved run of a design, after its author has changed the design. */
import { beforeAll, expect, test } from 'vitest';
import { type Counterexample, check, protocol, type System } from '../../model-check/index.ts';
import { toReplayResult } from '../../src/report/replay.ts';
import { replayRun } from '../../src/runs/replay.ts';

function createShop({
  isFixed = false,
  fields = {},
  step = 'pay',
  overcharges = false,
  chooses = false,
} = {}) {
  const { actor, always, choose, system } = protocol<{ type: 'payment' }>();
  const client = actor('client', {
    state: { hasPaid: false },
    steps: {
      [step](self, send) {
        if (self.hasPaid) return;
        self.hasPaid = true;
        if (chooses) choose(['card', 'cash']);
        send('shop', { type: 'payment', ...fields });
      },
    },
  });
  const shop = actor('shop', {
    state: { charges: 0, total: 0 },
    receive: {
      payment(self) {
        if (self.charges >= (isFixed ? 1 : 2)) return;
        self.charges += 1;
        self.total = overcharges ? 20 : 10;
      },
    },
  });
  const properties = [
    always('charged-once', [shop], ({ charges }) => charges <= 1),
    always('right-price', [shop], ({ total }) => total <= 10),
  ];
  return system('shop', { actors: [client, shop], properties });
}

let saved: Counterexample;
beforeAll(async () => {
  saved = (await check(createShop())).counterexample!;
});

test.each([
  ['no change', {}, { outcome: 'violated', violated: 'charged-once', replayed: 3, skipped: 0 }],
  ['a new field', { fields: { version: 2 } }, { outcome: 'violated', violated: 'charged-once', replayed: 3 }],
  ['a new choice', { chooses: true }, { outcome: 'violated' }],
  ['a new choice and the fix', { chooses: true, isFixed: true }, { outcome: 'unmatched' }],
  ['the fix', { isFixed: true }, { outcome: 'passed' }],
  ['a fix that breaks another property', { isFixed: true, overcharges: true }, { violated: 'right-price' }],
  [
    'a renamed step',
    { step: 'buy' },
    { outcome: 'unmatched', facts: expect.stringContaining('step 1 needs') },
  ],
])('after %s', (_, change, result) => {
  const run = replayRun(createShop(change), saved, ['charged-once', 'right-price']);
  expect(toReplayResult(run, saved.length)).toMatchObject(result);
});

test('a livelock whose cycle now closes later does not pass', async () => {
  const createClient = (remembers: boolean) => {
    const { actor, eventually, system } = protocol<never>();
    const client = actor('client', {
      state: { isWaiting: false, retries: 0 },
      steps: {
        retry(self) {
          self.isWaiting = !self.isWaiting;
          self.retries = Math.min(self.retries + 1, remembers ? 5 : 0);
        },
      },
    });
    return system('retries', {
      actors: [client],
      properties: [eventually('ends', [client], () => false, { weak: ['retry'] })],
    });
  };
  const livelock = (await check(createClient(false))).counterexample!;
  const replay = (remembers: boolean) =>
    toReplayResult(replayRun(createClient(remembers), livelock), livelock.length);
  expect([replay(false).outcome, replay(true).outcome]).toEqual(['violated', 'unmatched']);
});

test.each([
  ['a guard before the choice', [], 'passed'],
  ['a handler that takes only the harmless option', [1], 'unmatched'],
])('after a choice has given way to %s', async (_, amountsNow, outcome) => {
  function createTill(amounts: number[]) {
    const { actor, always, choose, system } = protocol<{ type: 'order' }>();
    const client = actor('client', {
      state: {},
      steps: { order: (_, send) => send('till', { type: 'order' }) },
    });
    const till = actor('till', {
      state: { amount: 0 },
      receive: {
        order(self) {
          if (amounts.length === 0) return;
          self.amount = amounts.length > 1 ? choose(amounts) : amounts[0]!;
        },
      },
    });
    return system('till', {
      actors: [client, till],
      properties: [always('small', [till], ({ amount }) => amount < 2)],
    });
  }
  const { counterexample } = await check(createTill([1, 2]));
  expect(toReplayResult(replayRun(createTill(amountsNow), counterexample!), 2)).toMatchObject({ outcome });
});

test("an actor's own event may have a field named message", async () => {
  const system = {
    name: 'radio',
    covers: [],
    actors: [
      {
        name: 'a',
        role: 'a',
        initial: 0,
        internal: () => [{ type: 'broadcast', message: 'm1' }],
        transition: () => ({ rule: 'broadcast', state: 1, send: [] }),
      },
    ],
    properties: [{ name: 'silent', kind: 'requirement', statement: 'silent', step: () => 'a broadcasts' }],
  } as System;
  const { counterexample } = await check(system);
  expect(toReplayResult(replayRun(system, counterexample!), 1)).toMatchObject({ outcome: 'violated' });
});
