/** The saved run of a design, after its author has changed the design. */
import { beforeAll, expect, test } from 'vitest';
import { type Counterexample, check, protocol, type System } from '../../model-check/index.ts';
import { replayDesign } from '../../src/check/replay-design.ts';
import { toReplayResult } from '../../src/report/replay.ts';
import type { Any } from '../model-check/untyped.ts';

async function replay(system: Any, counterexample: Counterexample) {
  const source = { kind: 'unloadable', reason: 'it is defined in a test' } as const;
  return toReplayResult(
    await replayDesign({ system, source }, { counterexample } as Any),
    counterexample.length,
  );
}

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
  ['a new choice and the fix', { chooses: true, isFixed: true }, { outcome: 'passed' }],
  ['the fix', { isFixed: true }, { outcome: 'passed', alsoChecked: 'all reachable states' }],
  ['a fix that breaks another property', { isFixed: true, overcharges: true }, { violated: 'right-price' }],
  ['a renamed step', { step: 'buy' }, { outcome: 'violated', violated: 'charged-once' }],
  [
    'a renamed step and the fix',
    { step: 'buy', isFixed: true },
    { outcome: 'passed', alsoChecked: 'all reachable states' },
  ],
])('after %s', async (_, change, result) => {
  expect(await replay(createShop(change), saved)).toMatchObject(result);
});

/** The bug needs 12 steps of the client first, and six counters put that beyond the first 20,000 states of a check. */
function createBank(version: string) {
  const { actor, always, system } = protocol<{ type: 'charge' }>();
  const client = actor('client', {
    state: { age: 0, hasPaid: false },
    steps: {
      wait: (self) => (self.age = Math.min(self.age + 1, 12)),
      pay(self, send) {
        if (self.age < 12 || self.hasPaid) return;
        self.hasPaid = true;
        send('bank', { type: 'charge' });
      },
    },
  });
  const bank = actor('bank', {
    state: { charged: 0, due: 0, isOpen: version !== 'opens first' },
    steps: {
      open: (self) => (self.isOpen = true),
      book: (self) => (self.charged = Math.max(self.charged, self.due)),
    },
    receive: {
      charge(self) {
        if (self.isOpen) self.due = Math.min(self.due + 1, version === 'is fixed' ? 1 : 2);
        if (version !== 'books later') self.charged = self.due;
      },
    },
  });
  const counters = [1, 2, 3, 4, 5, 6].map((index) =>
    actor(`c${index}`, { state: { n: 0 }, steps: { tick: (self) => (self.n = Math.min(self.n + 1, 5)) } }),
  );
  return (hasCounters: boolean) =>
    system('bank', {
      actors: [client, bank, ...(hasCounters ? counters : [])],
      properties: [always('once', [bank], ({ charged }) => charged <= 1)],
    });
}

test.each([
  ['opens first', 'violated'],
  ['books later', 'violated'],
  ['is fixed', 'passed'],
])('if the bank of a large design %s, the outcome is %s', async (version, outcome) => {
  const { counterexample } = await check(createBank('has the bug')(/* hasCounters */ false));
  expect(await replay(createBank(version)(/* hasCounters */ true), counterexample!)).toMatchObject({
    outcome,
    alsoChecked: expect.stringMatching(/^[\d,]+ states around it/),
  });
});

test('a design that is too large to check does not pass if a step has other choices', async () => {
  const createCounter = (options: string[]) => {
    const { actor, always, choose, system } = protocol<never>();
    const counter = actor('counter', {
      state: { count: 0, picks: [] as number[] },
      steps: {
        add(self) {
          const pick = options.indexOf(choose(options));
          if (self.picks.length < 40) self.picks.push(pick);
          self.count = self.picks.filter(Boolean).length;
        },
      },
    });
    return system('counter', {
      actors: [counter],
      properties: [always('few', [counter], ({ count }) => count < 40)],
    });
  };
  const steps = Array.from({ length: 40 }, (_, index) => ({
    number: index + 1,
    actor: 'counter',
    rule: 'add',
    event: { type: 'add', choice: [{ value: 'high' }] },
    sent: [],
  }));
  const run = { property: 'few', length: 40, steps } as Any;
  expect(await replay(createCounter(['low', 'high']), run)).toMatchObject({
    outcome: 'violated',
    replayed: 40,
  });
  expect(await replay(createCounter(['small', 'large']), run)).toMatchObject({ outcome: 'unmatched' });
});

test('a property that still reads a renamed field does not pass', async () => {
  const createCounter = (field: string) => {
    const { actor, always, system } = protocol<never>();
    const counter = actor('counter', {
      state: { [field]: 0 },
      steps: { add: (self) => (self[field] = Math.min(self[field]! + 1, 2)) },
    });
    const properties = [always('small', [counter], (self) => !(self['count']! > 1))];
    return system('counter', { actors: [counter], properties });
  };
  const { counterexample } = await check(createCounter('count'));
  expect(await replay(createCounter('total'), counterexample!)).toMatchObject({
    outcome: 'incomplete',
    facts: expect.stringContaining('[unknown-field:counter.count]'),
  });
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
  for (const remembers of [false, true])
    expect(await replay(createClient(remembers), livelock)).toMatchObject({ outcome: 'violated' });
});

test.each([
  ['a guard before the choice', [], 'incomplete'],
  ['a handler that takes only the harmless option', [1], 'passed'],
  ['other options, of which one is harmful', [1, 3], 'violated'],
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
  expect(await replay(createTill(amountsNow), counterexample!)).toMatchObject({ outcome });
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
  expect(await replay(system, counterexample!)).toMatchObject({ outcome: 'violated' });
});
