import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { check } from '../../../model-check/index.ts';
import { WARNING_NAMES } from '../../../model-check/system/warning.ts';
import {
  type Any,
  type AnyBehaviour,
  type AnySystem,
  type Claim,
  type Handler,
  type Holds,
  type Options,
  untypedProtocol,
} from '../untyped.ts';
import {
  action,
  actor,
  alone,
  always,
  choose,
  counter,
  leadsTo,
  linearizable,
  system,
  view,
} from './helpers.ts';

/** A lenient report leaves out the warnings that follow from its tables, such as `unfired-rule`. */
const warningsOf = async (design: AnySystem) => (await check(design, { strict: false })).warnings;
const yes = () => true;

describe('a warning names', () => {
  const elected: AnyBehaviour = {
    state: { isLeader: false },
    steps: { elect: (self) => (self.isLeader = true) },
  };

  test('a misspelt field in a property', async () => {
    expect(await warningsOf(alone(elected, (self) => !self.isLeadr))).toEqual([
      '"safe" reads "isLeadr" of node, which never has a value; did you mean "isLeader"?',
    ]);
  });

  test('a misspelt value in a property, but not a value that only a correct design avoids', async () => {
    const lock: AnyBehaviour = {
      state: { phase: 'idle' },
      steps: { take: (self) => (self.phase = 'holding') },
    };
    expect(await warningsOf(alone(lock, (self) => self.phase !== 'holdng'))).toEqual([
      '"safe" compares with "holdng", which no state contains; did you mean "holding"?',
    ]);
    const fold = (self: Any) => {
      if (self.phase === 'lost') self.phase = 'folding';
    };
    const withFolding = { ...lock, steps: { ...lock.steps, fold } };
    expect(await warningsOf(alone(withFolding, (self) => self.phase !== 'folding'))).toBeUndefined();
  });

  test('a misspelt field in the guard of a step that is never enabled', async () => {
    const resign = (self: Any) => {
      if (self.isLeadr) self.isLeader = false;
    };
    expect(await warningsOf(alone({ ...elected, steps: { ...elected.steps, resign } }))).toEqual([
      'the handler "resign" of node reads "isLeadr" of node, which never has a value; did you mean "isLeader"?',
    ]);
  });

  test('a misspelt field that is written', async () => {
    expect(
      await warningsOf(alone({ ...elected, steps: { elect: (self) => (self.isLeadr = true) } })),
    ).toEqual(['"isLeadr" of node is written, but is not in its initial state; did you mean "isLeader"?']);
  });

  test('a misspelt field of a message', async () => {
    const design = alone({
      state: { isBig: null },
      steps: { offer: (_, send) => send('node', { type: 'offer', amount: 9 }) },
      receive: { offer: (self, message) => (self.isBig = message.amont > 5) },
    });
    expect(await warningsOf(design)).toEqual([
      expect.stringMatching(/reads "amont" of the message "offer".*did you mean "amount"/),
    ]);
  });

  test('a sender that no group includes', async () => {
    const voter = actor('voter', { state: {}, steps: { vote: (_, send) => send('box', { type: 'vote' }) } });
    const box = actor('box', { state: {}, gather: { vote: { from: [['clock']], handle() {} } } });
    const clock = counter('clock', 1);
    const properties = [always('safe', [clock], yes)];
    expect(await warningsOf(system('s', { actors: [voter, box, clock], properties }))).toEqual([
      'box gathers "vote" from no group that includes its sender voter',
    ]);
  });

  test('a property that no system lists', async () => {
    const clock = counter('clock', 1);
    always('forgotten', [clock], () => false);
    expect(
      await warningsOf(system('s', { actors: [clock], properties: [always('safe', [clock], yes)] })),
    ).toEqual([`the property "forgotten" is defined, but is not in the system's "properties"`]);
  });

  test('a property that reads only constants', async () => {
    const [clock, stopped] = [counter('clock', 1), counter('stopped', 0)];
    const properties = [always('safe', [stopped], yes)];
    expect(await warningsOf(system('s', { actors: [clock, stopped], properties }))).toEqual([
      'property "safe" is trivially true, because nothing that it reads ever changes',
    ]);
  });

  test('a leads-to property whose condition is never true', async () => {
    const clock = counter('clock', 1);
    const properties = [
      leadsTo(
        'p',
        [clock],
        ({ count }) => count === 5,
        () => false,
      ),
    ];
    expect(await warningsOf(system('s', { actors: [clock], properties }))).toEqual([
      'property "p" is trivially true, because its condition is never true',
    ]);
  });

  test('an operation that never gets an output', async () => {
    const start = ({ operations }: Any) => operations.length === 0 && operations.push({ input: 'read' });
    const client = actor('client', { state: { operations: [] }, steps: { start } });
    const properties = [
      linearizable('p', [view(client, (self) => self.operations)], { state: {}, apply: yes }),
    ];
    expect(await warningsOf(system('s', { actors: [client], properties }))).toEqual([
      'property "p" says nothing about the operation "read" of client, which never gets an output',
    ]);
  });
});

describe('a warning', () => {
  const step = (self: Any) => (self.count = 1);
  const base = { state: { count: 0 }, steps: { step } };
  const namesOf = async (design: AnySystem) =>
    (await check(design, { strict: false })).namedWarnings?.map(({ name }) => name);

  test.each([
    ['unused-crash-handler', alone({ ...base, crash() {} })],
    ['unused-crash-handler', alone(base, yes, { restarts: 'never' })],
    ['state-not-initial', alone({ ...base, initials: [{ count: 2 }] })],
    [
      'unknown-value',
      alone(
        { state: { is: 'idle' }, steps: { go: (self) => (self.is = 'busy') } },
        ({ is }) => is !== 'critical',
      ),
    ],
    ['discarded-effect', alone({ ...base, steps: { step, pick: (self) => ++self.count && choose([]) } })],
    [
      'discarded-effect',
      alone({ ...base, steps: { step, pick: (_, send) => send([], { type: 'm' }) ?? choose([]) } }),
    ],
  ])('is named %s', async (name, design) => {
    expect(await namesOf(design)).toEqual([name]);
  });

  test.each([
    ['crashes: 0', alone({ ...base, crash() {} }, yes, { crashes: 0 })],
    ['initials that include the state', alone({ ...base, initials: [{ count: 0 }, { count: 2 }] })],
    ['a comparison with the result of typeof', alone(base, ({ count }) => typeof count === 'number')],
    [
      'an empty choice as a guard',
      alone({ ...base, steps: { pick: (self) => (self.count = choose(self.count ? [] : [1])) } }),
    ],
    [
      'a handler that ignores a message on purpose',
      alone({
        ...base,
        steps: { step, ping: (_, send) => send('node', { type: 'pong' }) },
        receive: { pong() {} },
      }),
    ],
  ])('is not given for %s', async (_, design) => {
    expect((await check(design, { strict: true })).verdict).toBe('holds');
  });

  const log: AnyBehaviour = {
    state: { entries: [], phase: 'idle' },
    steps: { add: (self) => self.entries.length < 2 && self.entries.push({ seq: self.entries.length }) },
  };

  test.each<[string, Holds]>([
    ['a negation that binds too tightly', ({ phase }) => (!phase as Any) !== 'idle'],
    [
      'a list that is compared with a number',
      ({ entries }) => !(entries.filter(({ seq }: { seq: number }) => seq > 0) > 1),
    ],
    [
      'a message inside every',
      ({ entries }) => entries.every(({ seq }: { seq: number }, index: number) => seq === index || 'a gap'),
    ],
    [
      'a field that the elements lack',
      ({ entries }) => !entries.some(({ index }: { index: number }) => index > 1),
    ],
  ])('says that a predicate is never false: %s', async (_, holds) => {
    expect(await namesOf(alone(log, holds))).toEqual(['never-false']);
  });

  test.each<[string, Holds]>([
    ['a large number', ({ entries }) => entries.every(({ seq }: { seq: number }) => seq < 1000)],
    ['a longer list', ({ entries }) => entries.length <= 3],
    [
      'another order',
      ({ entries }) => entries.every(({ seq }: { seq: number }, index: number) => seq === index),
    ],
    ['an unknown string', ({ phase }) => ['idle', 'busy'].includes(phase)],
  ])('is not given for a predicate that only %s makes false', async (_, holds) => {
    expect(await namesOf(alone(log, holds))).toBeUndefined();
  });

  const withIdleStep = (options: Options = {}) =>
    alone({ ...base, steps: { step, never: (self) => self.count }, crash() {} }, yes, options);

  test('fails every check but that of a draft', async () => {
    expect((await check(withIdleStep(), { strict: false })).verdict).toBe('holds');
    expect(await check(withIdleStep())).toMatchObject({
      verdict: 'incomplete',
      failedByWarnings: true,
      namedWarnings: [{ name: 'unused-crash-handler' }, { name: 'unfired-rule' }],
    });
  });

  test.each<[string, (accepted: Any) => ReturnType<typeof check>]>([
    ['the design', (accepted) => check(withIdleStep(accepted))],
    ['the options', (accepted) => check(withIdleStep(), accepted)],
  ])('can be accepted by its name in %s, which leaves the other warnings in force', async (_, run) => {
    const verdictWith = async (acceptedWarnings: Any[]) => (await run({ acceptedWarnings })).verdict;
    expect(await verdictWith(['unfired-rule'])).toBe('incomplete');
    expect(await verdictWith(['unused-crash-handler'])).toBe('incomplete');
    expect(await verdictWith(['unfired-rule', 'unused-crash-handler'])).toBe('holds');
    await expect(verdictWith(['unfired'])).rejects.toThrow('expected the name of a warning');
  });

  test('is not given for the field isDown, which the checker writes', async () => {
    const crash = (self: Any) => void Object.assign(self, { count: 0 });
    const node = { state: { count: 0, isDone: false }, steps: { step }, crash };
    expect(await namesOf(alone(node, yes, { crashes: 1, restarts: 'never' }))).toBeUndefined();
  });

  test('is explained in the manual under each name', () => {
    const page = readFileSync(new URL('../../../docs/warnings.md', import.meta.url), 'utf8');
    expect([...page.matchAll(/^\| `([a-z-]+)` \|/gm)].map(([, name]) => name).sort()).toEqual(WARNING_NAMES);
  });
});

describe('there is neither a warning nor an error for', () => {
  async function expectClean(design: AnySystem) {
    const { verdict, warnings, distinctStates } = await check(design);
    expect({ verdict, warnings }).toEqual({ verdict: 'holds', warnings: undefined });
    expect(distinctStates).toBeGreaterThan(1);
  }

  test.each<[string, Handler]>([
    ['an assignment of a number', (self) => (self.count = 1)],
    ['an assignment of an object', (self) => (self.last = { id: 3 })],
    ['shift', (self) => self.queue.shift()],
    ['splice', (self) => self.queue.splice(0, 1)],
    ['reverse', (self) => self.queue.reverse()],
    ['filter', (self) => (self.queue = self.queue.filter(({ id }: { id: number }) => id > 1))],
    ['Object.assign', (self) => Object.assign(self, { count: 1 })],
    ['delete', (self) => delete self.last],
    ['a guard', (self) => self.count < 2 && self.count++],
  ])('a short arrow handler that returns the value of %s', async (_, go) => {
    await expectClean(
      alone({ state: { count: 0, last: null, queue: [{ id: 1 }, { id: 2 }] }, steps: { go } }),
    );
  });

  test('a handler that stores or forwards its message', async () => {
    await expectClean(
      alone({
        state: { last: null },
        steps: { ping: (_, send) => send('node', { type: 'ping' }) },
        receive: {
          ping: (_, message, send) => send('node', { ...message, type: 'pong' }),
          pong: (self, message) => (self.last = message),
        },
      }),
    );
  });

  test('optional fields, also with a name like that of another field', async () => {
    const steps: Record<string, Handler> = {
      vote: (self) => (self.voted ??= 'ann'),
      count: (self) => {
        if (self.voted) self.votes = 1;
      },
    };
    await expectClean(
      alone({ state: { votes: 0 }, steps }, ({ votes, voted }) => votes === 0 || voted === 'ann'),
    );
  });

  test('maps that are keyed by names or numbers, and a broadcast that includes its sender', async () => {
    const sender = actor('node1', {
      state: {},
      steps: { greet: (_, send) => send(['node1', 'node2'], { type: 'hello' }) },
    });
    const receiver = actor('node2', {
      state: { heard: {}, slots: {} },
      receive: {
        hello(self, { from }) {
          self.heard[from] = true;
          self.slots[1] = from;
        },
      },
    });
    const properties = [always('safe', [receiver], ({ heard, slots }) => !heard.node2 && !slots[2])];
    await expectClean(system('s', { actors: [sender, receiver], properties }));
  });

  test('an action that only another system uses', async () => {
    const clock = counter('clock', 1);
    const reset = action('reset', [clock], (self) => (self.count = 0));
    const options = { actors: [clock], properties: [always('safe', [clock], yes)] };
    const withoutReset = system('without', options);
    await expectClean(system('with', { ...options, actions: [reset] }));
    await expectClean(withoutReset);
  });
});

describe('a mistake of shape', () => {
  const { eventually, everyStep } = untypedProtocol();
  const clock = counter('clock', 2);
  const withClock = (property: Claim) => system('s', { actors: [clock], properties: [property] });

  test('in everyStep, whose arguments are lists, gets a warning', async () => {
    const property = everyStep('stays', [clock], (before: Any, after: Any) => before.n === after.n);
    expect(await warningsOf(withClock(property))).toEqual([
      expect.stringMatching(/reads "n" .* but that is a list/),
    ]);
  });

  test.each([
    ['size', []],
    ['length', {}],
  ])('in reading %s gets a warning', async (field, votes) => {
    const design = alone(
      { state: { votes, n: 0 }, steps: { go: (self) => (self.n = 1) } },
      (self) => !(self.votes[field] > 1),
    );
    expect(await warningsOf(design)).toEqual([expect.stringContaining(field)]);
  });

  test('in taking the states of two actors as one list gets a warning', async () => {
    const actors = [clock, counter('watch', 1)];
    const design = system('s', { actors, properties: [always('p', actors, (all) => all[0] === undefined)] });
    expect(await warningsOf(design)).toEqual([expect.stringContaining('has fewer parameters')]);
  });

  test('in using a list as a map is refused', async () => {
    const design = alone({ state: { votes: [] }, steps: { vote: (self) => (self.votes.alice = true) } });
    await expect(check(design)).rejects.toThrow('"votes.alice" is a named field in a list');
  });

  test('in reading a variable from the actor itself is refused', async () => {
    const [field] = Object.keys(clock.initial);
    await expect(check(withClock(always('p', [clock], () => (clock as Any)[field!] !== 2)))).rejects.toThrow(
      'on the actor clock itself',
    );
  });

  test('in passing two predicates, or a string as a condition, is refused', async () => {
    // @ts-expect-error: the second predicate is the mistake.
    expect(() => always('p', [clock], yes, yes)).toThrow('expected at most 3');
    await expect(check(withClock(leadsTo('p', [clock], () => 'pending', yes)))).rejects.toThrow(
      'the condition returns "pending"',
    );
  });

  test('in a crash handler that builds a new state and drops it gets a warning', async () => {
    const design = alone(
      { state: { n: 0 }, steps: { go: (self) => (self.n = 1) }, crash: (self) => void { ...self, n: 0 } },
      yes,
      { crashes: 1 },
    );
    expect(await warningsOf(design)).toEqual([
      expect.stringContaining('the crash handler of node never changes'),
    ]);
  });

  test('in modelling a failure as an alternative that does nothing gets a warning', async () => {
    const node = actor('node', {
      state: { isDone: false },
      steps: { attempt: (self) => (self.isDone ||= choose([true, false])) },
    });
    const done = eventually('done', [node], (self) => self.isDone, { weak: ['attempt'] });
    expect(await warningsOf(system('s', { actors: [node], properties: [done] }))).toEqual([
      expect.stringContaining('fairness keeps "attempt" from'),
    ]);
  });
});

test('accepting never-false has the predicates called only on explored states', async () => {
  async function listTriedCounts(acceptedWarnings: 'never-false'[], options = {}) {
    const counts = new Set<unknown>();
    const node = actor('node', { state: { count: 0 }, steps: { raise: (self) => (self.count = 1) } });
    const properties = [always('small', [node], ({ count }) => counts.add(count) && count <= 1)];
    await check(system('counter', { actors: [node], properties, acceptedWarnings }), options);
    return [...counts].sort();
  }
  expect(await listTriedCounts(['never-false'])).toEqual([0, 1]);
  expect(await listTriedCounts([], { acceptedWarnings: ['never-false'] })).toEqual([0, 1]);
  expect(await listTriedCounts([])).not.toEqual([0, 1]);
});

test.each([false, true])(
  'a warning that the check accepts does not hide never-false: reduce %s',
  async (reduce) => {
    const client = actor('client', {
      state: {},
      steps: { ask: (_, send) => send('server', { type: 'put' }) },
    });
    const server = actor('server', {
      state: { count: 0 },
      receive: {
        put(self, _, send) {
          self.count = 1;
          send('client', { type: 'ack' });
        },
      },
    });
    const properties = [always('tautology', [server], ({ count }) => count !== 1 || count !== 2)];
    const design = system('s', { actors: [client, server], properties });
    expect(await check(design, { acceptedWarnings: ['unhandled-message'], reduce })).toMatchObject({
      verdict: 'incomplete',
      namedWarnings: [{ name: 'never-false' }],
    });
  },
);

test('accepting a claim about parameters hides no other mistake', async () => {
  const [a, b] = [counter('a', 1), counter('b', 1)];
  const [quorum, nodes] = [2, 3];
  const properties = [
    always('intersect', [a], () => 2 * quorum > nodes),
    always('tautology', [a], ({ count }) => count !== 1 || count !== 2),
    always('small', [a, b], ({ count }) => count < 2),
  ];
  async function listWarnings(acceptedWarnings: Any) {
    const { namedWarnings } = await check(system('s', { actors: [a, b], properties }), { acceptedWarnings });
    return namedWarnings?.map(({ name }) => name).sort();
  }
  expect(await listWarnings(['constant-property'])).toEqual(['missing-parameter']);
  expect(await listWarnings(['constant-property', 'missing-parameter'])).toEqual(['never-false']);
  expect(await listWarnings(['never-false', 'missing-parameter'])).toEqual(['constant-property']);
});

test('the warnings about one property do not hide one another', async () => {
  const idle = actor('idle', { state: { count: 0 } });
  const busy = actor('busy', { state: { count: 0 }, steps: { raise: (self) => (self.count = 1) } });
  const properties = [always('zero', [idle, idle], ({ count }) => count === 0)];
  const { namedWarnings } = await check(system('s', { actors: [idle, busy], properties }));
  expect(namedWarnings?.map(({ name }) => name)).toEqual([
    'repeated-actor',
    'missing-parameter',
    'trivial-property',
  ]);
});
