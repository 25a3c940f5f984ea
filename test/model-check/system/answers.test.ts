/**
 * Invalid responses and side effects of a system's functions. Each is reported in one sentence with the
 * actor.
 */
import { describe, expect, test } from 'vitest';
import { check } from '../../../model-check/check.ts';
import { type AnySystem, claiming, expectRefused, message, quiet, systemOf } from './pair.ts';

const sends = (...messages: unknown[]) =>
  systemOf({ transition: (state) => ({ rule: 'go', state, send: messages as never[] }) });
const becomes = (state: unknown) => systemOf({ transition: () => ({ rule: 'go', state, send: [] }) });
const answers = (answer: unknown) => systemOf({ transition: () => answer as never });
const cyclic: Record<string, unknown> = {};
cyclic['self'] = cyclic;

const moves = (next: unknown) =>
  systemOf({}, { actions: [{ name: 'move', of: ['ann', 'bob'], next: () => next as never }] });

const broken: [string, AnySystem, RegExp][] = [
  [
    'an action with one state for two actors',
    moves([[{ n: 1 }]]),
    /^the action "move" in the states .*: expected a list of ways to take the action, each a list of 2 states \(for ann, bob\)$/,
  ],
  [
    'an action that returns a state',
    moves({ n: 1 }),
    /^the action "move" .*: expected a list of ways to take the action, /,
  ],
  [
    'an action with a state that is no JSON',
    moves([[new Date(0), 0]]),
    /^the action "move" .*: not a JSON value/,
  ],
  [
    'an action that writes to a state',
    systemOf(
      {},
      {
        actions: [
          {
            name: 'move',
            of: ['ann'],
            next: ([ann]) => {
              (ann as { n: number }).n += 1;
              return [[ann]];
            },
          },
        ],
      },
    ),
    /^the action "move" .*read only/,
  ],
  [
    'an initial state that is no JSON',
    systemOf({}, { initials: [{ ann: 1 }, { ann: new Date() }] }),
    /^initial state 2: not a JSON value/,
  ],
  [
    'an event of the type "action" beside actions',
    systemOf({ internal: () => [{ type: 'action' }] }, { actions: [] }),
    /^ann offers the event .*, but the type "action" is reserved for the checker; use another type$/,
  ],
  [
    'a transition that throws',
    systemOf({
      transition: () => {
        throw new Error('boom');
      },
    }),
    /^ann throws on \{"type":"go"\} in state \{"n":0\}: boom$/,
  ],
  [
    'a transition that throws what is no error',
    systemOf({
      transition: () => {
        throw 'boom';
      },
    }),
    /^ann throws on .*: boom$/,
  ],
  [
    'a transition that writes to its state',
    systemOf({
      transition: (state) => {
        (state as { n: number }).n += 1;
        return quiet(state);
      },
    }),
    /^ann throws on .*read only/,
  ],
  [
    'a transition that adds to its state',
    systemOf({
      transition: (state) => {
        Object.assign(state as object, { m: 1 });
        return quiet(state);
      },
    }),
    /^ann throws on .*not extensible/,
  ],
  [
    'a transition that writes to an internal event',
    systemOf({
      transition: (state, event) => {
        (event as { type: string }).type = 'x';
        return quiet(state);
      },
    }),
    /^ann throws on .*read only/,
  ],
  [
    'a transition that writes to the event of a receipt',
    systemOf({
      internal: (state) => ((state as { n: number }).n === 0 ? [{ type: 'go' }] : []),
      transition: (state, event) => {
        const receipt = event as { type: string; message?: unknown };
        if (receipt.type === 'go')
          return { rule: 'go', state: { n: 1 }, send: [{ from: 'ann', to: ['ann'] }] };
        receipt.message = null;
        return quiet(state);
      },
    }),
    /^ann throws on \{"message":\{"from":"ann","to":\["ann"\]\},"type":"receive"\} in state \{"n":1\}: .*read only/,
  ],
  ['a forged sender', sends({ from: 'bob', to: ['ann'] }), /^ann sends a message whose "from" is "bob": /],
  ['a message without a sender', sends({ to: ['bob'] }), /^ann sends a message/],
  ['a message without recipients', sends({ from: 'ann' }), /^ann sends a message/],
  ['recipients that are no list', sends({ from: 'ann', to: 'bob' }), /^ann sends a message/],
  [
    'an unknown recipient',
    sends({ from: 'ann', to: ['bob', 'zoe'] }),
    /^a message of ann: no actor is named "zoe": expected one of ann, bob$/,
  ],
  [
    'recipients named twice',
    sends({ from: 'ann', to: ['bob', 'bob'] }),
    /^ann sends a message whose "to" is not a sorted list without duplicates/,
  ],
  [
    'recipients out of order',
    sends({ from: 'ann', to: ['bob', 'ann'] }),
    /^ann sends a message whose "to" is not a sorted list without duplicates/,
  ],
  ['a message that is null', sends(null), /^ann /],
  [
    'a message with a Date',
    sends({ ...message, at: new Date(0) }),
    /^ann\.transition returned an invalid result .* not a JSON value/,
  ],
  [
    'a state that is undefined',
    becomes(undefined),
    /^ann\.transition returned an invalid result .* not a JSON value/,
  ],
  [
    'a state with NaN',
    becomes({ n: Number.NaN }),
    /^ann\.transition returned an invalid result .* not a JSON value: NaN/,
  ],
  [
    'a state with a WeakMap',
    becomes({ n: new WeakMap() }),
    /^ann\.transition returned an invalid result .* not a JSON value/,
  ],
  [
    'a state with a function',
    becomes({ n: () => 1 }),
    /^ann\.transition returned an invalid result .* not a JSON value/,
  ],
  [
    'a state with a set of objects',
    becomes({ n: new Set([{}]) }),
    /^ann\.transition returned an invalid result .* not a JSON value/,
  ],
  ['a state that holds itself', becomes(cyclic), /^ann\.transition returned an invalid result /],
  ['no answer', answers(undefined), /^ann\.transition returned an invalid result .*rule, state, send/],
  [
    'a promise of a response',
    answers(Promise.resolve(quiet(0))),
    /^ann\.transition returned an invalid result .*rule, state, send/,
  ],
  [
    'an answer without messages',
    answers({ rule: null, state: 0 }),
    /^ann\.transition returned an invalid result .*rule, state, send/,
  ],
  [
    'a change by no rule',
    answers({ rule: null, state: { n: 1 }, send: [] }),
    /^ann\.transition returned an invalid result .*rule must not be null/,
  ],
  [
    'an event of its own that would pass for a crash',
    systemOf({ internal: () => [{ type: 'crash', actors: ['ann'] }] }),
    /^ann offers the event \{"actors":\["ann"\],"type":"crash"\}, but the type "crash" is reserved/,
  ],
  [
    'an event of its own that would pass for a receipt',
    systemOf({ internal: () => [{ type: 'receive', message }] }),
    /^ann offers the event .*"type":"receive"\}, but the type "receive" is reserved/,
  ],
  [
    'an answer without a rule',
    answers({ state: 0, send: [] }),
    /^ann\.transition returned an invalid result .*rule, state, send/,
  ],
  [
    'internal steps that throw',
    systemOf({
      internal: () => {
        throw new Error('boom');
      },
    }),
    /ann.*boom/,
  ],
  ['internal steps that are no JSON', systemOf({ internal: () => [new Date(0)] }), /ann.*not a JSON value/],
  [
    'a restart that throws',
    systemOf(
      {
        restart: () => {
          throw new Error('boom');
        },
      },
      { crashes: { budget: 1 } },
    ),
    /ann.*boom/,
  ],
  [
    'a restart to what is no JSON',
    systemOf({ restart: () => undefined }, { crashes: { budget: 1 } }),
    /ann.*not a JSON value/,
  ],
  [
    'a check that tells whether it holds, in the place of what is wrong',
    claiming({ name: 'f', of: ['ann'], view: () => 0, combine: () => 0 }, () => true as never),
    /^the property p: true: expected undefined if the property holds, or else a message$/,
  ],
  [
    'a check that promises an answer',
    claiming({ name: 'f', of: ['ann'], view: () => 0, combine: () => 0 }, (async () => {}) as never),
    /^the property p: .*expected undefined if the property holds/,
  ],
  ...(
    [
      ['a promise', async () => 0, 'Promise'],
      ['an iterator', (views) => views.values(), 'Array Iterator'],
      ['a list of promises', () => [Promise.resolve(0)], 'Promise'],
    ] as [string, (views: readonly unknown[]) => unknown, string][]
  ).map(([what, combine, type]): [string, AnySystem, RegExp] => [
    `a fact that is ${what}`,
    claiming({ name: 'f', of: ['ann'], view: () => 0, combine }, () => undefined),
    new RegExp(`^the fact "f": \\[object ${type}\\]: expected a value that can be read more than once$`),
  ]),
  ...([() => [], () => () => false] as never[]).map((holds): [string, AnySystem, RegExp] => {
    const facts = [{ name: 'f', of: ['ann'], view: () => 0, combine: () => 0 }];
    const property = { name: 'p', kind: 'lemma', statement: 's', alwaysReachable: { facts, holds } } as const;
    return [
      `a kind of state of which ${String(holds)} would always be true`,
      systemOf({}, { properties: [property] }),
      /^p: (\[\]|a function): expected true or false$/,
    ];
  }),
  [
    'a coverage goal that returns a promise',
    systemOf({}, { coverageGoals: [{ name: 's', statement: 's', step: (async () => false) as never }] }),
    /^the coverage goal s: not a JSON value: \[object Promise\]; use no async function$/,
  ],
  [
    'internal steps that are no list',
    systemOf({ internal: () => new Set([{ type: 'go' }]) as never }),
    /^the internal steps of ann in state \{"n":0\}: expected an array of events$/,
  ],
  [
    'a joint step that throws',
    systemOf(
      {},
      {
        jointSteps: [
          {
            name: 'peek',
            actor: 'ann',
            of: ['bob'],
            view: () => 0,
            events: () => {
              throw new Error('boom');
            },
          },
        ],
      },
    ),
    /^joint step "peek".*boom/,
  ],
  [
    'a check that writes to what a fact has told, which others read as well',
    claiming({ name: 'f', of: ['ann'], view: () => 0, combine: () => [{ n: 1 }] }, (list) => {
      (list as { n: number }[]).pop();
      return undefined;
    }),
    /^the property p: Cannot .*/,
  ],
];

describe('a system with a misbehaving function', () => {
  test.each(broken)('is rejected in one sentence: %s', async (_name, system, sentence) => {
    await expectRefused(system, sentence);
  });

  test('is rejected with the thrown error as the cause', async () => {
    const cause = new Error('boom');
    const system = systemOf({
      transition: () => {
        throw cause;
      },
    });
    await expect(check(system)).rejects.toMatchObject({ name: 'SystemError', cause });
  });
});
