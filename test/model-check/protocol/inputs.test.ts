/** Designs that once got a wrong or misleading verdict. */

import { describe, expect, test } from 'vitest';
import { type Delivery, type FairnessOptions, unreached } from '../../../model-check/index.ts';
import { searchSystem } from '../../../model-check/internal.ts';
import type {
  Any,
  AnyBehaviour,
  Claim,
  GatherHandler,
  Handler,
  Holds,
  Options,
  ProtocolActor,
} from '../untyped.ts';
import {
  action,
  actor,
  alone,
  always,
  choose,
  counter,
  deadlockFree,
  eventually,
  expectReplay,
  leadsTo,
  sometimes,
  system,
  textsOf,
  view,
} from './helpers.ts';

/** Returns a step that sends one message, once. */
const sendOnce =
  (to: string, message: object): Handler =>
  (self, send) => {
    if (!self.hasSent) send(to, message);
    self.hasSent = true;
  };

describe('a letter that is sent once', () => {
  function office(phase: string, options: Options = {}, delivery?: Delivery) {
    const move = (from: string, to: string) => (self: Any) => {
      if (self.phase === from) self.phase = to;
    };
    const writer = actor('writer', {
      state: { hasSent: false },
      steps: { post: sendOnce('clerk', { type: 'letter' }) },
    });
    const clerk = actor('clerk', {
      state: { phase },
      receive: { letter: move('open', 'reading') },
      steps: { open: move('closed', 'open'), file: move('reading', 'filed') },
      crash: move('reading', 'open'),
    });
    const steps = ['post', 'open', 'file'];
    const fairness = delivery ? { weak: steps, delivery } : steps;
    return system('office', {
      actors: [writer, clerk],
      properties: [eventually('it is filed', [clerk], (self) => self.phase === 'filed', fairness)],
      ...options,
    });
  }

  test.each<Options>([{}, { links: 'ordered' }])('may arrive too early, with %j', async (options) => {
    const design = office('closed', options);
    const report = await searchSystem(design);
    expect(textsOf(report)).toEqual(['writer: post', 'clerk receives letter from writer', 'clerk: open']);
    expectReplay(design, report);
  });

  test('may be forgotten in a crash', async () => {
    expect(textsOf(await searchSystem(office('open', { crashes: 1 })))).toEqual([
      'writer: post',
      'clerk receives letter from writer',
      'clerk crashes',
    ]);
  });

  test('is filed if the clerk is ready, or if the letter is retransmitted', async () => {
    expect((await searchSystem(office('open'))).verdict).toBe('holds');
    const { verdict, properties } = await searchSystem(office('closed', { crashes: 1 }, 'retransmitted'));
    expect(verdict).toBe('holds');
    expect(properties[0]?.assumptions).toContain('each message is retransmitted forever');
  });
});

describe('fairness', () => {
  function turnstile(fairness: FairnessOptions | string[]) {
    const gate = actor('gate', { state: { user: '' } });
    const actions = ['ann', 'ben'].flatMap((name) => [
      action(`${name} enters`, [gate], (self) => {
        self.user ||= name;
      }),
      action(`${name} leaves`, [gate], (self) => {
        if (self.user === name) self.user = '';
      }),
    ]);
    const properties = [eventually('ben gets in', [gate], ({ user }) => user === 'ben', fairness)];
    return system('turnstile', { actors: [gate], actions, properties });
  }
  const steps = ['ann leaves', 'ben enters'];

  test('a plain list is strong fairness, and the verdict says so', async () => {
    const { verdict, properties } = await searchSystem(turnstile(steps));
    expect(verdict).toBe('holds');
    expect(properties[0]?.assumptions).toContain('strong fairness for ann leaves, ben enters');
  });

  test('weak fairness lets a contender starve', async () => {
    const { counterexample } = await searchSystem(turnstile({ weak: steps }));
    expect(counterexample).toMatchObject({ length: 2, repeated: 2 });
  });

  test('fairness applies to an action, and not to each of its choices', async () => {
    const room = actor('room', { state: { asleep: ['ann', 'ben'] } });
    const wake = action('wake', [room], (self) => {
      if (self.asleep.length === 2) self.asleep = [choose(self.asleep)];
    });
    const doze = action('doze', [room], (self) => {
      self.asleep = ['ann', 'ben'];
    });
    const isWoken = eventually('ann wakes', [room], ({ asleep }) => !asleep.includes('ann'), [
      'wake',
      'doze',
    ]);
    const report = await searchSystem(
      system('room', { actors: [room], actions: [wake, doze], properties: [isWoken] }),
    );
    expect(report.counterexample).toMatchObject({ length: 2, repeated: 2 });
  });
});

describe('two diners who take their forks in opposite order', () => {
  function dinner(createProperty: (table: ProtocolActor[]) => Claim) {
    const table = actor('table', { state: { left: '', right: '' } });
    const diner = (name: string, first: string, second: string) =>
      action(name, [table], (forks) => {
        if (forks[first] === '') forks[first] = name;
        else if (forks[first] !== name) return;
        else if (forks[second] === '') forks[second] = name;
        else if (forks[second] === name) Object.assign(forks, { left: '', right: '' });
      });
    const actions = [diner('ann', 'left', 'right'), diner('ben', 'right', 'left')];
    return searchSystem(
      system('dinner', { actors: [table], actions, properties: [createProperty([table])] }),
    );
  }
  const isFree: Holds = ({ left }) => left !== 'ann';
  const fairness = { weak: ['ann', 'ben'] };

  test('the report shows the state without a successor', async () => {
    const report = await dinner((table) => always('true', table, () => true));
    expect(report).toMatchObject({ verdict: 'holds', deadEnds: { states: 1, nearest: 2 } });
  });

  test('deadlock freedom is violated', async () => {
    const { counterexample } = await dinner(() => deadlockFree('no deadlock'));
    expect(counterexample).toMatchObject({ length: 2, facts: expect.stringMatching(/^deadlock/) });
  });

  test('a goal that is true at the start gets a warning, and is violated as a leads-to property', async () => {
    const { verdict, warnings } = await dinner((table) => eventually('free', table, isFree, fairness));
    expect(verdict).toBe('holds');
    expect(warnings).toEqual([expect.stringMatching(/"free" is trivially true.*every initial state/)]);
    const report = await dinner((table) =>
      leadsTo('free', table, (forks) => !isFree(forks), isFree, fairness),
    );
    expect(report.counterexample).toMatchObject({ length: 2, repeated: 0 });
  });

  test('a misspelt fair step is refused', async () => {
    await expect(dinner((table) => eventually('free', table, isFree, ['nan']))).rejects.toThrow(
      'no step or action is named "nan"',
    );
  });
});

describe('a desk that forgets in a crash who has the key', () => {
  function hotel(crash: (self: Any) => void, crashes: number) {
    const desk = actor('desk', {
      state: { isGiven: false },
      receive: {
        ask(self, { from }, send) {
          if (!self.isGiven) send(from, { type: 'key' });
          self.isGiven = true;
        },
      },
      crash,
    });
    const guests = ['ann', 'ben'].map((name) =>
      actor(name, {
        state: { hasKey: false },
        steps: { ask: (_, send) => send('desk', { type: 'ask' }) },
        receive: { key: (self) => (self.hasKey = true) },
      }),
    );
    const properties = [always('one key', guests, (ann, ben) => !(ann.hasKey && ben.hasKey))];
    return searchSystem(system('hotel', { actors: [desk, ...guests], crashes, properties }));
  }
  const forget = (self: Any) => (self.isGiven = false);

  test('gives it out twice', async () => {
    expect((await hotel(forget, 1)).counterexample?.length).toBe(7);
  });

  test('is refused if the crash handler returns the new state', async () => {
    await expect(hotel((self) => ({ ...self, isGiven: false }), 1)).rejects.toThrow('results are ignored');
  });

  test('is refused if the number of crashes is an object', async () => {
    await expect(hotel(forget, { budget: 1 } as never)).rejects.toThrow('crashes: {"budget":1}: expected');
  });
});

describe('mistakes that passed in silence', () => {
  const claim = (createClaims: (clock: ProtocolActor[]) => Claim[]) => {
    const clock = counter('clock', 1);
    return searchSystem(system('clock', { actors: [clock], properties: createClaims([clock]) }));
  };
  const isLate: Holds = ({ count }) => count === 9 || 'it is early';

  test('a string is false in eventually', async () => {
    expect((await claim((clock) => [eventually('late', clock, isLate, ['tick'])])).verdict).toBe('violated');
  });

  test('a string is false in sometimes', async () => {
    const goal = (holds: Holds) =>
      claim((clock) => [always('true', clock, () => true), sometimes('late', clock, holds)]);
    expect(JSON.stringify(unreached(await goal(isLate)))).toContain('late');
    expect(JSON.stringify(unreached(await goal(({ count }) => count === 1)))).not.toContain('late');
  });

  test('a getter in a state is refused', () => {
    const state = {
      items: 0,
      get isFull() {
        return this.items > 0;
      },
    };
    expect(() => actor('box', { state })).toThrow('"isFull" is a getter');
  });

  class Stack extends Array {}

  test('a subclass of Array in an initial state is refused', () => {
    expect(() => actor('box', { state: { items: new Stack() } })).toThrow('"items" is an instance of Stack');
  });

  describe.each<[string, (self: Any) => void]>([
    ['"log.owner" is a named field in a list', (self) => (self.log.owner = 'ann')],
    ['"log" is an instance of Stack', (self) => (self.log = Stack.of(2))],
    [
      '"lease.isValid" is a getter',
      (self) => {
        self.lease = {
          get isValid() {
            return self.count < 300;
          },
        };
      },
    ],
  ])('a handler after which %s', (message, spoil) => {
    // The mistake shows in only one state of 300.
    const handler = (self: Any) => {
      if (self.count === 137) spoil(self);
      if (self.count < 300) self.count++;
    };
    const state = { count: 0, log: [1], lease: null };

    test('is refused in a step', async () => {
      const design = alone({ state, steps: { tick: handler } });
      await expect(searchSystem(design)).rejects.toThrow(message);
    });

    test('is refused in an action', async () => {
      const node = actor('node', { state });
      const design = system('s', {
        actors: [node],
        actions: [action('tick', [node], handler)],
        properties: [always('bounded', [node], ({ count }) => count <= 300)],
      });
      await expect(searchSystem(design)).rejects.toThrow(message);
    });
  });

  test('a handler that depends on the order of keys is refused', async () => {
    const design = alone(
      {
        state: { bids: {}, winner: '' },
        steps: {
          bid: (self) => (self.bids[choose(['ann', 'ben'])] = true),
          close(self) {
            const bidders = Object.keys(self.bids);
            if (bidders.length === 2) self.winner = bidders[0];
          },
        },
      },
      ({ winner }) => winner !== 'ben',
    );
    await expect(searchSystem(design)).rejects.toThrow("depends on the order of an object's keys");
  });

  test('receive as one function is refused', () => {
    expect(() => actor('box', { state: {}, receive() {} } as never)).toThrow(
      'box: receive: a function: expected an object',
    );
  });

  test('gather covers a message that is late or lost', async () => {
    const judge = actor('judge', {
      state: { given: 0 },
      steps: {
        score(self, send) {
          if (self.given < 2) send('board', { type: 'score', points: self.given++ });
        },
      },
    });
    const handle: GatherHandler = (self, scores) =>
      (self.hasPassed = scores.every(({ points }) => points > 0));
    const board = actor('board', {
      state: { hasPassed: false },
      gather: { score: { from: [['judge']], handle } },
    });
    const properties = [always('a zero fails', [board], ({ hasPassed }) => !hasPassed)];
    expect(textsOf(await searchSystem(system('contest', { actors: [judge, board], properties })))).toEqual([
      'judge: score',
      'judge: score',
      'board has received score from judge: {"points":1}',
    ]);
  });

  test('a forgotten action gets warnings', async () => {
    const lamp = actor('lamp', { state: { isOn: false } });
    action('switch', [lamp], (self) => (self.isOn = true));
    const properties = [always('dark', [lamp], ({ isOn }) => !isOn)];
    expect((await searchSystem(system('lamp', { actors: [lamp], properties }))).warnings).toEqual(
      expect.arrayContaining([
        'nothing can happen: no step or action is enabled in an initial state',
        `the action "switch" is defined, but is not in the system's "actions"`,
      ]),
    );
  });

  const ringing = { state: { hasSent: false }, steps: { ring: sendOnce('node', { type: 'bell' }) } };

  test('a message without a handler gets a warning', async () => {
    expect((await searchSystem(alone(ringing))).warnings).toEqual([
      'node has no handler for the message "bell", and ignores it',
    ]);
  });

  test('accepts without links is refused', async () => {
    await expect(searchSystem(alone({ ...ringing, accepts: () => false }))).rejects.toThrow(
      '"accepts", which needs links',
    );
  });
});

describe('designs that were refused although nothing is wrong', () => {
  test('gather works with symmetry', async () => {
    const names = ['x', 'y', 'z'];
    const guests = names.map((name) =>
      actor(name, { state: { hasSent: false }, steps: { knock: sendOnce('door', { type: 'knock' }) } }),
    );
    const handle: GatherHandler = (self, knocks) => (self.heard = Math.max(self.heard, knocks.length));
    const door = actor('door', { state: { heard: 0 }, gather: { knock: { from: [names], handle } } });
    const design = system('door', {
      actors: [door, ...guests],
      interchangeable: names,
      properties: [always('at most three', [door], ({ heard }) => heard <= 3)],
    });
    // After k knocks, the door has heard between 0 and k of them.
    expect(await searchSystem(design, { symmetry: true })).toMatchObject({
      verdict: 'holds',
      distinctStates: 1 + 2 + 3 + 4,
      symmetry: { represented: 1 + 3 * 2 + 3 * 3 + 4 },
    });
  });

  test('a view may have an optional field', async () => {
    const seat = actor('seat', {
      state: { price: 0 },
      steps: { sell: (self) => Object.assign(self, { price: 5, owner: 'ann' }) },
    });
    const sale = view(seat, ({ price, owner }) => ({ price, owner }));
    const properties = [always('paid', [sale], ({ price, owner }) => price > 0 || owner === undefined)];
    expect((await searchSystem(system('sale', { actors: [seat], properties }))).verdict).toBe('holds');
  });

  test.each(['action', 'receive', 'crash', 'break', 'step'])('a step may be named %s', async (name) => {
    const behaviour: AnyBehaviour = {
      state: { isOn: false },
      steps: { [name]: (self) => (self.isOn = true) },
    };
    const design = alone(behaviour, ({ isOn }) => !isOn, { links: 'ordered' });
    const report = await searchSystem(design);
    expect(textsOf(report)).toEqual([`node: ${name}`]);
    expectReplay(design, report);
  });

  test('an exception after a duplicate is a violation with its run', async () => {
    const design = alone({
      state: { hasSent: false, stock: 1 },
      steps: { order: sendOnce('node', { type: 'order' }) },
      receive: {
        order(self) {
          if (--self.stock < 0) throw new Error('sold out');
        },
      },
    });
    expect((await searchSystem(design)).counterexample).toMatchObject({
      length: 3,
      facts: expect.stringContaining('node throws an exception: sold out'),
    });
  });
});

test('a link that grows is named, and a capacity bounds it', async () => {
  const behaviour: AnyBehaviour = {
    state: {},
    steps: { nag: (_, send) => send('node', { type: 'nag' }) },
    receive: { nag() {} },
  };
  const nagging = (links: NonNullable<Options['links']>) =>
    searchSystem(alone(behaviour, undefined, { links }), { maxStates: 30 });
  const { verdict, growing } = await nagging('ordered');
  expect(verdict).toBe('incomplete');
  expect(growing).toContainEqual(expect.objectContaining({ actor: 'node->node', field: 'sent' }));
  expect(await nagging({ capacity: 2 })).toMatchObject({ verdict: 'holds', distinctStates: 3 });
});
