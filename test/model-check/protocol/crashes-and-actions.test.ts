/** Actors that stay down, choices in a crash, actions that send, and the verdicts at the edge of a constraint. */

import { describe, expect, test } from 'vitest';
import type { FairnessOptions, Operation, Send, SequentialModel } from '../../../model-check/index.ts';
import { searchSystem } from '../../../model-check/internal.ts';
import type { Any, AnySystem, Claim, Options } from '../untyped.ts';
import {
  action,
  actor,
  alone,
  always,
  choose,
  constraint,
  counter,
  eventually,
  everyStep,
  expectReplay,
  leadsTo,
  linearizable,
  possible,
  system,
  textsOf,
  view,
} from './helpers.ts';

const verdictOf = async (design: AnySystem) => (await searchSystem(design)).verdict;

describe('a crash handler', () => {
  test('is tried with every choice, and the run replays', async () => {
    const design = alone(
      { state: { kept: 2 }, crash: (self) => (self.kept = choose([2, 1, 0])) },
      ({ kept }) => kept !== 1,
      { crashes: 1 },
    );
    for (const reduce of [false, true]) {
      const report = await searchSystem(design, { reduce });
      expect(textsOf(report)).toEqual(['node crashes, choosing 1']);
      expectReplay(design, report);
    }
  });

  test('without an option keeps its actor from crashing', async () => {
    expect(
      (await searchSystem(alone({ state: {}, crash: () => void choose([]) }, () => true, { crashes: 1 })))
        .distinctStates,
    ).toBe(1);
  });

  test('that throws in one alternative violates a property', async () => {
    const crash = () => void (choose([true, false]) && JSON.parse('{'));
    const { counterexample } = await searchSystem(alone({ state: {}, crash }, () => true, { crashes: 1 }));
    expect(counterexample).toMatchObject({ property: 'no handler throws', length: 1 });
  });
});

describe('an actor that stays down', () => {
  function write(quorum: number, options: Options) {
    const names = ['r1', 'r2', 'r3'];
    const replicas = names.map((name) =>
      actor(name, {
        state: {},
        receive: { put: (_, { from }, send) => send(from, { type: 'ack' }) },
        crash() {},
      }),
    );
    const client = actor('client', {
      state: { acks: [] },
      steps: { write: (self, send) => self.acks.length < quorum && send(names, { type: 'put' }) },
      receive: { ack: (self, { from }) => (self.acks = [...new Set([...self.acks, from])].sort()) },
    });
    const properties = [eventually('ends', [client], ({ acks }) => acks.length >= quorum)];
    return system('write', {
      actors: [client, ...replicas],
      fairness: { weak: ['write'] },
      properties,
      ...options,
    });
  }

  test.each<[number, Options, string]>([
    [3, { crashes: 1 }, 'holds'],
    [3, { crashes: 1, restarts: 'sometimes' }, 'violated'],
    [2, { crashes: 1, restarts: 'never' }, 'holds'],
    [2, { crashes: 2, restarts: 'never' }, 'violated'],
  ])('with a quorum of %i and %j: %s', async (quorum, options, verdict) => {
    expect(await verdictOf(write(quorum, options))).toBe(verdict);
  });

  test('takes no action, and is changed by none', async () => {
    const [node, other] = [actor('node', { state: { count: 0 }, crash() {} }), counter('other', 0)];
    const actions = [
      action('own', [node, other], (self, state) => self.isDown && state.count++),
      action('foreign', [other, node], (_, state) => state.isDown && state.count++),
    ];
    const properties = [always('still', [node, other], (a, b) => a.count + b.count === 0)];
    const report = await searchSystem(
      system('s', { actors: [node, other], actions, properties, crashes: 2, restarts: 'never' }),
    );
    expect(report).toMatchObject({ verdict: 'holds', distinctStates: 2 });
  });
});

test.each<[FairnessOptions, string]>([
  [{ weak: ['go'] }, 'holds'],
  [{ weak: ['*'] }, 'holds'],
  [{ strong: ['a: go'] }, 'holds'],
  [{ weak: [['go']] }, 'violated'],
])('a step and an action of one name, with the fairness %j: %s', async (fairness, verdict) => {
  const a = actor('a', { state: { n: 0, done: false }, steps: { go: (self) => (self.n = 1 - self.n) } });
  const actions = [action('go', [a], (state) => (state.done = true))];
  const properties = [eventually('done', [a], ({ done }) => done)];
  expect(await verdictOf(system('s', { actors: [a], actions, fairness, properties }))).toBe(verdict);
});

describe('an action that sends', () => {
  test('waits while the link is full, and then does not count for a property of steps', async () => {
    const [a, gate] = [counter('a', 0), counter('gate', 0)];
    const b = actor('b', { state: {}, accepts: () => false, receive: { m() {} } });
    const post = action('post', [a, gate], (_, { ...state }, send: Send<Any>) =>
      send('b', { type: 'm', ...state }),
    );
    const count = action(
      'count',
      [a, gate],
      (_, state, send: Send<Any>) => send('b', { type: 'm' }) ?? state.count++,
    );
    const properties = [everyStep('once', [gate], (_, [after]) => after.count < 2)];
    const report = await searchSystem(
      system('s', { actors: [a, b, gate], actions: [post, count], links: { capacity: 1 }, properties }),
    );
    expect(report).toMatchObject({ verdict: 'holds', distinctStates: 3 });
  });
});

describe('the crash of a sender on an ordered link', () => {
  /** The sender sends `early` messages before its only crash, and the rest of three messages after it. */
  async function canReceive(early: number, expected: number[]): Promise<boolean> {
    const sender = actor('sender', {
      state: { next: 0, hasRestarted: false },
      steps: {
        write(self, send) {
          if (self.next < 3 && self.hasRestarted === self.next >= early)
            send('receiver', { type: 'data', number: self.next++ });
        },
      },
      crash: (self) => (self.hasRestarted = true),
    });
    const receiver = actor('receiver', {
      state: { got: [] as number[] },
      receive: { data: (self, { number }: Any) => self.got.push(number) },
    });
    const properties = [always('other', [receiver], ({ got }) => got.join() !== expected.join())];
    const design = system('tcp', { actors: [sender, receiver], links: 'ordered', crashes: 1, properties });
    return (await searchSystem(design)).verdict === 'violated';
  }

  test('may lose the last messages that it has sent before', async () => {
    expect([await canReceive(2, [0, 2]), await canReceive(2, [2]), await canReceive(2, [1])]).toEqual([
      true,
      true,
      false,
    ]);
  });

  test('loses no message that it sends afterwards', async () => {
    expect([await canReceive(0, [1]), await canReceive(1, [0, 2]), await canReceive(1, [2])]).toEqual([
      false,
      false,
      false,
    ]);
  });
});

describe('operations that end in one action', () => {
  const register: SequentialModel<Any, unknown> = {
    state: { value: 0 },
    apply: (self, input) => (input === 'read' ? self.value : ++self.value && 'ok'),
  };
  function together(ofFirst: Operation[], ofSecond: Operation[]) {
    const actors = ['first', 'second'].map((name) => actor(name, { state: { operations: [] } }));
    const both = action('both', actors, (first, second) => {
      first.operations = ofFirst;
      second.operations = ofSecond;
    });
    const clients = actors.map((client) => view(client, ({ operations }) => operations));
    return system('s', {
      actors,
      actions: [both],
      properties: [linearizable('one register', clients, register)],
    });
  }
  const add = { input: 'add', output: 'ok' };
  const read = (output: number) => ({ input: 'read', output });

  test.each([
    ['are concurrent between clients', [read(1)], [add], 'holds'],
    ['may take effect in either order', [add], [read(0)], 'holds'],
    ['keep the order of each client', [add, read(0)], [read(0)], 'violated'],
    ['still need a possible output', [read(2)], [add], 'violated'],
  ])('%s', async (_, ofFirst, ofSecond, verdict) => {
    expect(await verdictOf(together(ofFirst, ofSecond))).toBe(verdict);
  });
});

describe('a delivery that would send into a full link', () => {
  function relay(isReady: boolean, fairness: FairnessOptions | string[]) {
    const client = actor('client', {
      state: { sent: 0 },
      steps: { submit: (self, send) => self.sent < 2 && send('relay', { type: 'job', id: ++self.sent }) },
    });
    const middle = actor('relay', {
      state: { forwarded: [] },
      receive: {
        job(self, { id }, send) {
          if (self.forwarded.includes(id)) return;
          self.forwarded = [...self.forwarded, id].sort();
          send('worker', { type: 'job' });
        },
      },
    });
    const worker = actor('worker', {
      state: { isReady },
      accepts: (self) => self.isReady,
      steps: { start: (self) => (self.isReady = true) },
      receive: { job() {} },
    });
    return system('relay', {
      actors: [client, middle, worker],
      links: [{ from: 'relay', to: 'worker', capacity: 1 }],
      properties: [eventually('both pass', [middle], ({ forwarded }) => forwarded.length === 2, fairness)],
    });
  }

  test('is owed once the link has room', async () => {
    expect(await verdictOf(relay(true, { weak: ['submit'] }))).toBe('holds');
  });

  test('does not force the unfair step that would make room', async () => {
    expect(await verdictOf(relay(false, { weak: ['submit'] }))).toBe('violated');
    expect(await verdictOf(relay(false, { weak: ['submit', 'start'] }))).toBe('holds');
  });

  test('makes fair loss impossible to keep, on the default network too', async () => {
    const client = actor('client', {
      state: {},
      steps: { submit: (_, send) => send('relay', { type: 'job' }) },
    });
    const middle = actor('relay', { state: {}, receive: { job: (_, job, send) => send('worker', job) } });
    const worker = actor('worker', { state: { isDone: false }, accepts: () => false, receive: { job() {} } });
    const design = system('relay', {
      actors: [client, middle, worker],
      links: [{ from: 'relay', to: 'worker', capacity: 1 }],
      properties: [
        eventually('done', [worker], ({ isDone }) => isDone, { weak: ['submit'], delivery: 'fair-loss' }),
      ],
    });
    expect(await searchSystem(design)).toMatchObject({
      verdict: 'incomplete',
      stopped: expect.stringContaining('cannot be met'),
    });
  });
});

describe('at the edge of a constraint', () => {
  const clock = counter('clock', 5);
  const within = (property: Claim) =>
    system('s', {
      actors: [clock],
      constraints: [constraint('small', [clock], ({ count }) => count < 2)],
      properties: [property],
    });

  test('a condition that becomes true leaves a leads-to property undecided', async () => {
    expect(
      await verdictOf(
        within(
          leadsTo(
            'p',
            [clock],
            ({ count }) => count === 2,
            () => false,
          ),
        ),
      ),
    ).toBe('incomplete');
  });

  test('a scripted run goes on', async () => {
    expect(await verdictOf(within(possible('p', ['clock: tick', 'clock: tick', 'clock: tick'])))).toBe(
      'holds',
    );
  });
});

test('the remark of a scripted step must be true', async () => {
  const node = actor('node', {
    state: { count: 0 },
    steps: { ping: (_, send) => send('node', { type: 'ping' }) },
    receive: { ping: (self) => (self.count = 1) },
  });
  const verdictOfScript = (...steps: string[]) =>
    verdictOf(system('s', { actors: [node], properties: [possible('p', ['node: ping', ...steps])] }));
  const receipt = 'node receives ping from node';
  expect(await verdictOfScript(receipt, `${receipt} (duplicate, ignored)`)).toBe('holds');
  expect(await verdictOfScript(`${receipt} (ignored)`)).toBe('violated');
});
