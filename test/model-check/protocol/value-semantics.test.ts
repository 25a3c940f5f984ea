/** The warnings about functions that depend on undefined fields, or on the identity of objects. */
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, test } from 'vitest';
import { check, type SequentialModel } from '../../../model-check/index.ts';
import type { Any, AnyBehaviour, AnySystem, Claim, GatherHandler, Handler, Holds } from '../untyped.ts';
import { action, actor, alone, always, choose, everyStep, linearizable, system, view } from './helpers.ts';

async function warningsOf(design: AnySystem) {
  const { warnings = [] } = await check(design);
  return warnings.filter((warning) => /identity|but undefined/.test(warning));
}

/** Returns a system in which `client` sends one message, which `server` receives any number of times. */
function sending(message: () => object, behaviour: AnyBehaviour, holds: Holds = () => true) {
  const client = actor('client', { state: {}, steps: { go: (_, send) => send('server', message()) } });
  const server = actor('server', behaviour);
  return system('s', { actors: [client, server], properties: [always('safe', [server], holds)] });
}

/** Returns a system in which one client performs one operation, which ends at once. */
function performing(operation: () => object, model: SequentialModel<Any, Any>) {
  const go = (self: Any) => self.operations.length === 0 && self.operations.push(operation());
  const client = actor('client', { state: { operations: [] }, steps: { go } });
  const property = linearizable('atomic', [view(client, ({ operations }) => operations)], model);
  return system('s', { actors: [client], properties: [property] });
}

describe('a field that is undefined', () => {
  const hasNoVotes: Holds = ({ votes }) => Object.keys(votes).length === 0;

  test.each<[string, object, Handler]>([
    ['an initial state', { ann: undefined }, () => {}],
    ['an assignment', {}, (self) => (self.votes.ann = undefined)],
    ['an object literal', {}, (self) => (self.votes = { ...self.votes, ann: undefined })],
  ])('in %s gets a warning if the keys matter', async (_, votes, vote) => {
    const behaviour = { state: { votes }, steps: { vote } };
    expect(await warningsOf(alone(behaviour, hasNoVotes))).toEqual([
      expect.stringContaining('"safe" depends on a field that is present but undefined (node.votes.ann)'),
    ]);
    expect(await warningsOf(alone(behaviour, (self) => self.votes.ann !== 'no'))).toEqual([]);
  });

  test('in a message gets a warning if a spread would erase a value with it', async () => {
    const design = sending(() => ({ type: 'patch', fields: { owner: undefined } }), {
      state: { record: { owner: 'ann' } },
      receive: { patch: (self, { fields }) => (self.record = { ...self.record, ...fields }) },
    });
    expect(await warningsOf(design)).toEqual([expect.stringContaining('(<patch message>.fields.owner)')]);
  });

  test('gets a warning as the output of an operation, which would count as open', async () => {
    const reading = (output: unknown) =>
      performing(() => ({ input: 'read', output }), { state: {}, apply: () => null });
    expect(await warningsOf(reading(undefined))).toEqual([
      expect.stringContaining('(client.operations[].output)'),
    ]);
    expect(await warningsOf(reading(null))).toEqual([]);
  });

  test('gets no warning if a spread only copies it', async () => {
    const steps: Record<string, Handler> = {
      clear: (self) => (self.record.owner = undefined),
      bump: (self) => (self.record = { ...self.record, version: 1 }),
    };
    expect(await warningsOf(alone({ state: { record: { owner: 'ann', version: 0 } }, steps }))).toEqual([]);
  });
});

describe('a comparison of objects by identity', () => {
  const put = () => ({ type: 'put', command: { id: 1 } });
  const logging = (isKnown: (log: Any[], command: Any) => boolean): AnyBehaviour => ({
    state: { log: [] },
    receive: {
      put(self, { command }) {
        if (self.log.length < 2 && !isKnown(self.log, command)) self.log.push(command);
      },
    },
  });

  test('gets a warning if the other object is a constant of the initial state', async () => {
    const nobody = { name: '' };
    const voting = (isFree: (self: Any) => boolean) =>
      alone({
        state: { votedFor: nobody, votes: 0 },
        steps: {
          vote(self) {
            if (self.votes === 0 || isFree(self)) self.votes = Math.min(2, self.votes + 1);
          },
        },
      });
    expect(await warningsOf(voting((self) => self.votedFor === nobody))).toHaveLength(1);
    expect(await warningsOf(voting((self) => self.votedFor.name === nobody.name))).toEqual([]);
  });

  test('gets a warning about a constant although the handler changes another initial part', async () => {
    const nobody = { name: '' };
    const vote: Handler = (self) => {
      if (self.log.length > 0) return;
      self.log.push(1);
      self.isFree = self.votedFor === nobody;
    };
    const state = { votedFor: nobody, log: [], isFree: false };
    expect(await warningsOf(alone({ state, steps: { vote } }))).toHaveLength(1);
  });

  test.each([
    [[], new Set()],
    [new Set(), new Map()],
    [0.5, '0.5'],
  ])('gets a warning if it decides between %o and %o', async (same, other) => {
    const nobody = { name: '' };
    const vote: Handler = (self) => {
      if (self.result === null) self.result = self.votedFor === nobody ? same : other;
    };
    const state = { votedFor: nobody, result: null };
    expect(await warningsOf(alone({ state, steps: { vote } }))).toHaveLength(1);
  });

  test('gets a warning although an earlier alternative has changed the constant', async () => {
    const empty: number[] = [];
    const add: Handler = (self) => {
      if (self.isDone) return;
      const value = choose([1, 2]);
      if (self.log.length > 0) throw new Error('the log must be empty');
      self.isDone = true;
      if (self.log === empty) self.log.push(value);
    };
    const state = { log: empty, isDone: false };
    expect(await warningsOf(alone({ state, steps: { add } }))).toHaveLength(1);
    expect(empty).toEqual([]);
  });

  test('is not suspected if two parts start from one constant', async () => {
    const account = { balance: 1 };
    const transfer: Handler = ({ from, to }) => {
      if (from.balance === 0) return;
      from.balance -= 1;
      to.balance += 1;
    };
    expect(await warningsOf(alone({ state: { from: account, to: account }, steps: { transfer } }))).toEqual(
      [],
    );
  });

  test('leaves the declared objects as they are, and ignores the order of their keys', async () => {
    const state = { seen: { b: 0, a: 0 }, log: [] };
    const steps: Record<string, Handler> = {
      see: (self) => (self.seen[choose(Object.keys(self.seen))] = 1),
      pick: (self) => self.log.length === 0 && self.log.push(choose(Object.keys(self.seen))),
    };
    expect(await warningsOf(alone({ state, steps }))).toEqual([]);
    expect(JSON.stringify(state)).toBe('{"seen":{"b":0,"a":0},"log":[]}');
  });

  test('gets a warning in a property', async () => {
    const design = sending(
      put,
      logging(() => false),
      ({ log }) => new Set(log).size === log.length,
    );
    expect(await warningsOf(design)).toEqual([expect.stringContaining('"safe" compares objects')]);
  });

  test('gets a warning in a handler, unlike a comparison of fields', async () => {
    const byIdentity = logging((log, command) => log.includes(command));
    expect(await warningsOf(sending(put, byIdentity))).toEqual([
      expect.stringContaining('the handler "put" of server compares objects'),
    ]);
    const byField = logging((log, command) => log.some(({ id }) => id === command.id));
    expect(await warningsOf(sending(put, byField))).toEqual([]);
  });

  const actors = ['a', 'b'].map((name) =>
    actor(name, { state: { lock: null }, steps: { take: (self) => (self.lock = { file: 'f' }) } }),
  );
  const claiming = (property: Claim) => warningsOf(system('s', { actors, properties: [property] }));

  test('gets a warning across two actors', async () => {
    expect(await claiming(always('apart', actors, (a, b) => !a.lock || a.lock !== b.lock))).toHaveLength(1);
  });

  test('gets a warning in a property of steps that holds because of it', async () => {
    const node = actor('node', {
      state: { config: {}, epoch: 0 },
      steps: { bump: (self) => (self.epoch = 1) },
    });
    const property = everyStep('p', [node], ([a], [b]) => a.config !== b.config || a.epoch === b.epoch);
    expect(await warningsOf(system('s', { actors: [node], properties: [property] }))).toHaveLength(1);
  });

  test('gets a warning in a gather handler', async () => {
    const vote: Handler = (_, send) => send('leader', { type: 'vote', ballot: { round: 1 } });
    const voters = ['a', 'b'].map((name) => actor(name, { state: {}, steps: { vote } }));
    const handle: GatherHandler = (self, [first, second]) => {
      if (first.ballot === second?.ballot) self.wins = true;
    };
    const leader = actor('leader', {
      state: { wins: false },
      gather: { vote: { from: [['a', 'b']], handle } },
    });
    const properties = [always('never wins', [leader], ({ wins }) => !wins)];
    expect(await warningsOf(system('s', { actors: [...voters, leader], properties }))).toEqual([
      expect.stringContaining('the handler "vote" of leader'),
    ]);
  });

  test('gets a warning in a sequential model', async () => {
    const model: SequentialModel<Any, Any> = {
      state: { value: { version: 0 } },
      apply: (self, { expected }) => self.value === expected,
    };
    const design = performing(() => ({ input: { expected: { version: 0 } }, output: false }), model);
    expect(await warningsOf(design)).toEqual([expect.stringContaining('the model of "atomic"')]);
  });

  test('gets no warning if a handler finds the element that it has chosen', async () => {
    const work = (self: Any) => {
      const job = choose(self.jobs);
      self.jobs = self.jobs.filter((other: unknown) => other !== job);
    };
    expect(await warningsOf(alone({ state: { jobs: [{ size: 1 }, { size: 1 }] }, steps: { work } }))).toEqual(
      [],
    );
  });

  test("can be replaced by Node's deep equality without any warning", async () => {
    const fill = (self: Any) => Object.assign(self, { left: [1], right: [1] });
    const design = alone({ state: { left: [], right: [] }, steps: { fill } }, (self) =>
      isDeepStrictEqual(self.left, self.right),
    );
    expect((await check(design)).warnings).toBeUndefined();
  });

  test('gets no warning if it only tells two actors apart', async () => {
    expect(await claiming(always('apart', actors, (a, b) => a !== b))).toEqual([]);
  });

  test('is not suspected of a handler that moves an element between two equal objects', async () => {
    const move = (self: Any) => {
      delete self.from.token;
      self.to.token = true;
    };
    const state = { from: { token: true }, to: { token: true } };
    expect(await warningsOf(alone({ state, steps: { move } }))).toEqual([]);
  });

  test('is not suspected of a handler that writes to one of two equal objects', async () => {
    const node = actor('node', { state: { peers: [{ hasAcked: false }, { hasAcked: false }] } });
    const ack = action('ack', [node], (self) => (choose<Any>(self.peers).hasAcked = true));
    const properties = [always('two peers', [node], ({ peers }) => peers.length === 2)];
    expect(await warningsOf(system('s', { actors: [node], actions: [ack], properties }))).toEqual([]);
  });
});
