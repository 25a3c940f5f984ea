/** Mistakes that JavaScript accepts silently, and that would let a broken design hold. */

import { describe, expect, test } from 'vitest';
import { check, type Send, SystemError } from '../../../model-check/index.ts';
import type { View } from '../../../model-check/protocol/parts/types.ts';
import { program } from '../../../src/conformance/programs/program.ts';
import {
  type Any,
  type AnyBehaviour,
  type AnySystem,
  type Claim,
  type Handler,
  type Holds,
  type MessageHandler,
  type Options,
  type Protocol,
  type ProtocolActor,
  type SystemOptions,
  untypedProtocol,
} from '../untyped.ts';

const yes = () => true;

/** Returns a system in which `a` sends one ping to `b`, whose `count` must stay below 5. */
function pingTo(behaviour: Partial<AnyBehaviour>, change?: (a: Any, b: Any) => void) {
  const { action, actor, always, system } = untypedProtocol();
  const a = actor('a', {
    state: { hasSent: false },
    steps: {
      ping(self, send) {
        if (!self.hasSent) send('b', { type: 'ping' });
        self.hasSent = true;
      },
    },
    receive: { pong() {} },
  });
  const b = actor('b', { state: { count: 0 }, ...behaviour, receive: { ping() {}, ...behaviour.receive } });
  return system('pings', {
    actors: [a, b],
    actions: change ? [action('change', [a, b], change)] : [],
    properties: [always('small', [a, b], (_, { count }) => count < 5)],
    ...(behaviour.crash && { crashes: 1 }),
    ...(behaviour.accepts && { links: 'ordered' }),
  });
}
const onPing = (ping: MessageHandler) => pingTo({ receive: { ping } });
const fromText = (parameters: string[], body: string) => new Function(...parameters, body) as () => void;

async function expectRefusal(design: AnySystem, message: string) {
  const error = await check(design).catch((thrown) => thrown);
  expect(error).toBeInstanceOf(SystemError);
  expect(error.message).toContain(message);
}

async function warningsOf(design: AnySystem) {
  const { verdict, warnings = [] } = await check(design);
  expect(verdict).toBe(warnings.length > 0 ? 'incomplete' : 'holds');
  return warnings;
}

describe('this', () => {
  function write(this: Any) {
    this.count = 9;
  }

  test.each([
    ['receive', { receive: { ping: write } }],
    ['steps', { steps: { write } }],
    ['gather', { gather: { ping: { from: [['a']], handle: write } } }],
    ['crash', { crash: write }],
  ])('cannot be written in %s', (_, behaviour) =>
    expectRefusal(pingTo(behaviour), `assigns to this.count, but "this" is not the actor's state`),
  );

  test('cannot be read as the state', () =>
    expectRefusal(
      onPing(function (this: Any, self) {
        if (this.count === 0) self.count = 9;
      }),
      'reads this.count',
    ));

  test('still leads to the other handlers', async () => {
    const receive: Record<string, Handler> = {
      ping(this: Any, self) {
        this.absent?.(self);
        this.raise(self);
      },
      raise(self) {
        self.count = 9;
      },
    };
    expect((await check(pingTo({ receive }))).verdict).toBe('violated');
  });
});

describe('an assignment to a parameter', () => {
  test.each([
    ['self', 'self = { ...self, count: 9 };', 'self'],
    ['state', 'if (state.count === 0) state = raise(state);\nfunction raise() {}', 'state'],
    ['{ count }', 'count++;', 'count'],
    ['{ count: $n = 0 }', '$n += 9;', '$n'],
  ])('gives a warning: (%s) %s', async (parameter, body, variable) => {
    expect(await warningsOf(onPing(fromText([parameter], body)))).toEqual([
      expect.stringContaining(`the handler "ping" of b assigns to its parameter "${variable}"`),
    ]);
  });

  test('gives a warning in an action', async () => {
    expect(await warningsOf(pingTo({}, fromText(['a', 'b'], 'b = { count: 9 };')))).toEqual([
      expect.stringContaining('the action "change" assigns to its parameter "b"'),
      expect.stringContaining('rule "change" never fires'),
    ]);
  });

  test.each([
    'self.count = self.count === 0 ? 1 : 2; // self = other',
    'const note = "self = 1"; const myself = {}; myself.self = note;',
    'if (self == null || self === 1) return; [1].map(self => self);',
    'if (self.count === 0) ++self.count;',
    'self = self.count;',
    '{ let self = 1; self = 2; }',
    'message = null;',
  ])('is not seen in: %s', async (body) => {
    expect(await warningsOf(onPing(fromText(['self', 'message'], body)))).toEqual([]);
  });
});

describe('deferred work', () => {
  const deferrers = Object.entries<(task: () => unknown) => unknown>({
    queueMicrotask: (task) => queueMicrotask(task),
    'a promise': (task) => Promise.resolve().then(yes).then(task),
  });

  test.each(deferrers)('must not change the state: %s', (_, defer) =>
    expectRefusal(
      onPing((self) => void defer(() => (self.count = 9))),
      'the handler "ping" of b changes a state after it has returned',
    ),
  );

  test.each(deferrers)('must not send: %s', (_, defer) =>
    expectRefusal(
      onPing((_self, _message, send) => void defer(() => send('a', { type: 'pong' }))),
      'the handler "ping" of b calls send after it has returned',
    ),
  );

  test.each(deferrers)('may do something else, such as logging: %s', async (_, defer) => {
    expect(await warningsOf(onPing((self) => void defer(() => self.count)))).toEqual([]);
  });

  // The work of timers is found in a fresh realm: see test/cli/fresh-realm.slow.test.ts.
  test("is looked for without replacing or firing the timers of the user's process", async () => {
    const original = setTimeout;
    const seen = new Set();
    const defer = () => setTimeout(() => seen.add('fired'), 3_600_000).unref();
    await check(onPing(() => void seen.add(setTimeout).add(defer() && original)));
    expect([...seen]).toEqual([original]);
  });

  test('is refused in an action', () =>
    expectRefusal(
      pingTo({}, (_, b) => void queueMicrotask(() => delete b.count)),
      'the action "change" changes a state after it has returned',
    ));

  test('is refused if another handler calls a saved send', () => {
    let reply: Send<Any> = yes;
    const behaviour: Partial<AnyBehaviour> = {
      receive: {
        ping(self, _, send) {
          self.count = 1;
          reply = send;
        },
      },
      steps: { answer: (self) => void (self.count === 1 && reply('a', { type: 'pong' })) },
    };
    return expectRefusal(pingTo(behaviour), 'calls the send of an earlier handler of b');
  });

  test('gives a warning in a branch that the trials do not reach', async () => {
    const design = onPing((self) => {
      if (self.count === 4) setTimeout(() => self.count++);
    });
    expect(await warningsOf(design)).toEqual([expect.stringContaining('"ping" of b uses setTimeout')]);
  });
});

describe('the recipients of a message', () => {
  const isFor = (name: string, { to }: Any) => [name].includes(to);

  test.each<[string, Partial<AnyBehaviour>]>([
    ['===', { receive: { ping: (self, message) => (self.count = message.to === 'b' ? 9 : 1) } }],
    [
      'a guard',
      { receive: { ping: fromText(['self', '{ to }'], "if (to !== 'b') return; self.count = 9;") } },
    ],
    ['a helper', { receive: { ping: (_, ping, send) => void (isFor('b', ping) && send('a', ping)) } }],
    ['accepts', { accepts: (_, { to }) => to === 'b' }],
    [
      'gather',
      { gather: { ping: { from: [['a']], handle: (self, [{ to }]) => (self.count = to === 'b' ? 9 : 0) } } },
    ],
  ])('cannot be compared with a name in %s', (_, behaviour) =>
    expectRefusal(pingTo(behaviour), 'compares the "to" of a message with a name'),
  );

  test.each([
    "self.count = message.to.includes('b') ? 1 : 9;",
    "self.count = message.to == 'b' ? 1 : 9;",
    'self.count = Array.isArray(message.to) ? 1 : 9;',
    'self.recipients = message.to;',
    "send('a', { ...message, type: 'pong' });",
  ])('can be used as a list: %s', async (body) => {
    expect(await warningsOf(onPing(fromText(['self', 'message', 'send'], body)))).toEqual([]);
  });
});

describe('a field of a view', () => {
  function withClaim(
    createClaim: (library: Protocol, viewsOf: (pick: (state: Any) => unknown) => View[]) => Claim,
  ) {
    const library = untypedProtocol();
    const actors = ['a', 'b'].map((name) =>
      library.actor(name, {
        state: { phase: 'idle', lock: 'free' },
        steps: { enter: (self) => Object.assign(self, { phase: 'critical', lock: { owner: name } }) },
      }),
    );
    const viewsOf = (pick: (state: Any) => unknown) => actors.map((actor) => library.view(actor, pick));
    return library.system('s', { actors, properties: [createClaim(library, viewsOf)] });
  }
  const isCritical = ({ phase }: Any) => phase === 'critical';

  test('gives a warning if the view is always a primitive, also in a helper', async () => {
    const design = withClaim(({ always }, viewsOf) =>
      always(
        'mutex',
        viewsOf(({ phase }) => phase),
        (a, b) => !(isCritical(a) && isCritical(b)),
      ),
    );
    expect(await warningsOf(design)).toEqual([
      '"mutex" reads "phase" of a view that is a string, which has no fields; the function gets what the view selects',
    ]);
  });

  test('is looked for without changing the prototypes of primitives', async () => {
    let isPatched = false;
    const holds: Holds = (a, b) => {
      isPatched ||= 'phase' in String.prototype;
      return !(isCritical(a) && isCritical(b));
    };
    await check(
      withClaim(({ always }, viewsOf) =>
        always(
          'mutex',
          viewsOf(({ phase }) => phase),
          holds,
        ),
      ),
    );
    expect(isPatched).toBe(false);
  });

  test('gives a warning in a property of steps', async () => {
    const design = withClaim(({ everyStep }, viewsOf) =>
      everyStep('stays out', viewsOf(isCritical), (_, [after]) => !after.value),
    );
    expect(await warningsOf(design)).toEqual([
      expect.stringContaining('"value" of a view that is a boolean'),
    ]);
  });

  test.each<[string, (state: Any) => unknown, Holds]>([
    ['sometimes an object', ({ lock }) => lock, (a, b) => a.owner !== 'b' && b.owner !== 'a'],
    ['a string with that field', ({ phase }) => phase, (a, b) => a.length > 0 && !b.startsWith('x')],
  ])('gives no warning if the view is %s', async (_, pick, holds) => {
    expect(
      await warningsOf(withClaim(({ always }, viewsOf) => always('safe', viewsOf(pick), holds))),
    ).toEqual([]);
  });
});

describe('an actor', () => {
  function setUp() {
    const library = untypedProtocol();
    const create = (name: string, start = 0) =>
      library.actor(name, { state: { count: start }, steps: { set: (self) => (self.count = 1) } });
    const assemble = (
      actors: SystemOptions['actors'],
      read: readonly View[] = actors,
      actions: Options['actions'] = [],
    ) => library.system('s', { actors, actions, properties: [library.always('safe', read, yes)] });
    return { ...library, create, assemble };
  }

  test('is refused if another listed actor has its name', () => {
    const { create, assemble } = setUp();
    return expectRefusal(assemble([create('a'), create('a')]), 'two actors have the same name');
  });

  test('gives a warning if a property or an action means another actor with its name', async () => {
    const { action, create, assemble, view } = setUp();
    const [listed, twin, other] = [create('a'), create('a'), create('a', 9)];
    const warning = (place: string) => [
      expect.stringContaining(`two actors are named a: ${place} lists one`),
    ];
    const reset = action('reset', [other], (self) => (self.count = 0));
    expect(await warningsOf(assemble([listed], [view(other, ({ count }) => count)]))).toEqual(
      warning('"safe"'),
    );
    expect(await warningsOf(assemble([listed], [listed, twin]))).toEqual(warning('"safe"'));
    expect(await warningsOf(assemble([listed], [listed], [reset]))).toEqual(warning('the action "reset"'));
  });

  test('may be created twice alike, copied, or replaced by a variant', async () => {
    const { create, assemble } = setUp();
    expect(await warningsOf(assemble([create('a')], [create('a')]))).toEqual([]);
    const original = create('a');
    expect(await warningsOf(assemble([{ ...original }], [original]))).toEqual([]);
    expect(await warningsOf(assemble([create('a', 2)], [original]))).toEqual([]);
  });

  test('gives a warning if it could affect the system, until some system lists it', async () => {
    const { action, actor, create, assemble } = setUp();
    const [a, partner] = [create('a'), create('partner'), create('unrelated')];
    action('swap', [partner, a], yes);
    const sender = actor('sender', {
      state: { count: 0 },
      steps: { go: (self, send) => (self.count < 2 ? self.count++ : send('a', { type: 'm' })) },
    });
    const small = assemble([a]);
    expect(await warningsOf(small)).toEqual(
      ['partner', 'sender'].map(
        (name) => `the actor ${name} is defined, but is not in the system's "actors"`,
      ),
    );
    assemble([a, partner, sender]);
    expect(await warningsOf(small)).toEqual([]);
  });

  type Build = (library: ReturnType<typeof setUp>, a: ProtocolActor, b: ProtocolActor) => AnySystem;
  test.each<[string, Build, string]>([
    ['a property', ({ assemble }, a, b) => assemble([a], [b]), '"safe" reads b, which is not in "actors"'],
    [
      'an action',
      ({ assemble, action }, a, b) => assemble([a], [a], [action('go', [b], yes)]),
      'no actor is named "b"',
    ],
    [
      'a message',
      ({ assemble, actor }) =>
        assemble([actor('a', { state: {}, steps: { go: (_, send) => send('b', { type: 'm' }) } })]),
      '"b"',
    ],
    [
      'gather',
      ({ assemble, actor }) =>
        assemble([actor('a', { state: {}, gather: { m: { from: [['b']], handle: yes } } })]),
      '"b"',
    ],
  ])('is refused if it is not listed, but %s names it', (_, build, message) => {
    const library = setUp();
    return expectRefusal(build(library, library.create('a'), library.create('b')), message);
  });

  test('that is an external program makes check name the functions that start programs', () => {
    const customer = program({ name: 'customer', role: 'customer', command: 'true' });
    return expectRefusal(
      setUp().assemble([customer]),
      'use assertHolds, assertVariants or the command synod check',
    );
  });
});
