/** Mistakes in plain JavaScript are refused, and never ignored. */
import { expect, test } from 'vitest';
import { check, SystemError } from '../../../model-check/index.ts';
import type { Any, AnySystem } from '../untyped.ts';
import * as helpers from './helpers.ts';

// The types would refuse most of these mistakes.
const {
  action,
  actor,
  alone,
  always,
  choose,
  constraint,
  counter,
  deadlockFree,
  eventually,
  everyStep,
  leadsTo,
  linearizable,
  possible,
  system,
  view,
}: Record<keyof typeof helpers, (...args: Any[]) => Any> = helpers;

const clock = counter('clock', 2);
const yes = () => true;
const define = (fields: object) => () => actor('a', { state: {}, ...fields });

async function expectRefusal(design: AnySystem, message: string) {
  const checking = check(design);
  await expect(checking).rejects.toThrow(message);
  await expect(checking).rejects.toBeInstanceOf(SystemError);
}

test.each([
  ['a name as the first argument', () => actor({ state: {} })],
  ['unknown field "step"', define({ step: {} })],
  ['a: state: 0: expected an object', define({ state: 0 })],
  ['a: state: undefined: expected an object', define({ state: undefined })],
  ['a list of at least one state', define({ initials: [] })],
  ['a: steps: [null]: expected an object', define({ steps: [yes] })],
  ['a: steps.go: true: expected a function', define({ steps: { go: true } })],
  [
    'a: steps.go: the function has 3 parameters',
    define({ steps: { go: (_self: Any, _message: Any, _send: Any) => {} } }),
  ],
  ['a: crash: the function has 2 parameters', define({ crash: (_self: unknown, _send: unknown) => {} })],
  ['a: gather.vote: a function: expected an object', define({ gather: { vote: yes } })],
  ['a list of groups of names', define({ gather: { vote: { from: ['b', 'c'], handle: yes } } })],
  ['a list of groups of names', define({ gather: { vote: { from: [], handle: yes } } })],
  ['a list of actors', () => action('go', clock, yes)],
  ['the result of actor() or view()', () => action('go', ['clock'], yes)],
  ['an action cannot write to a view', () => action('go', [view(clock, yes)], yes)],
  [
    'the function has 3 parameters',
    () => action('go', [clock], (_self: unknown, _other: unknown, _send: unknown) => {}),
  ],
  ['a name as the first argument', () => always([clock], yes)],
  ['the function has 2 parameters', () => always('p', [clock], (_first: unknown, _second: unknown) => true)],
  ['expected a function', () => everyStep('p', [clock])],
  ['expected a function', () => deadlockFree('p', [clock])],
  ['a list of actors', () => deadlockFree('p', yes)],
  ['expected a function', () => leadsTo('p', [clock], yes, { weak: ['tick'] })],
  ['the kind of fairness', () => leadsTo('p', [clock], yes, yes, ['tick'])],
  ['unknown field "week"', () => eventually('p', [clock], yes, { week: ['tick'] })],
  ['a list of the names of steps', () => eventually('p', [clock], yes, { weak: 'tick' })],
  ['expected one of reliable', () => eventually('p', [clock], yes, { delivery: 'sure' })],
  ['a list of steps', () => possible('p', [])],
  ['one view for each client', () => linearizable('p', [clock, clock], { state: {}, apply: yes })],
  ['state: 0: expected an object', () => linearizable('p', [clock], { state: 0, apply: yes })],
  ['unknown field "crash"', () => system('s', { actors: [clock], properties: [], crash: 1 })],
  ['choose can be called only in', () => choose([1])],
])('a definition is refused at once: %s', (message, create) => {
  expect(create).toThrow(message);
});

const safe = always('safe', [clock], yes);
const gatherer = actor('gatherer', { state: {}, gather: { vote: { from: [['clock']], handle: yes } } });
const live = (fairness?: object) => [eventually('p', [clock], ({ count }: Any) => count === 2, fairness)];

test('gather with links is refused by system() itself', () => {
  expect(() => system('s', { actors: [clock, gatherer], properties: [safe], links: 'unordered' })).toThrow(
    'uses gather, which does not work with links',
  );
});

test.each([
  ['actors[0] is a list; spread it', { actors: [[clock]] }],
  ['actors[0]: "clock": expected the result of actor()', { actors: ['clock'] }],
  ['two actors have the same name', { actors: [clock, clock] }],
  ['actions[0]: "safe": expected the result of action()', { actions: [safe] }],
  ['properties: undefined: expected a list', { properties: undefined }],
  ['a constraint belongs in "constraints"', { properties: [constraint('small', [clock], yes)] }],
  ['expected the result of constraint()', { constraints: [safe] }],
  ['no initial state satisfies the constraints', { constraints: [constraint('no', [clock], () => false)] }],
  ['reads other, which is not in "actors"', { properties: [always('p', [counter('other', 1)], yes)] }],
  ['crashes: -1: expected', { crashes: -1 }],
  ['crashes: true: expected', { crashes: true }],
  ['no actor has a crash handler', { crashes: 1 }],
  ['the name of an actor', { interchangeable: ['clock', 'watch'] }],
  ['links: "fifo": expected', { links: 'fifo' }],
  ['unknown field "size"', { links: { size: 1 } }],
  ['capacity', { links: { capacity: 0 } }],
  ['lossy', { links: { lossy: 'no' } }],
  ['cannot break', { links: { ordered: false, breaks: 1 } }],
  ['no actor is named "watch"', { links: [{ from: 'clock', to: 'watch' }] }],
  ['restarts: true: expected', { restarts: true }],
  [
    'list every actor that the action needs',
    { actions: [action('go', [clock], (_: unknown, other: Any) => other.count++)] },
  ],
  ['the kind of fairness', { fairness: ['tick'] }],
  ['no step or action is named "tock"', { properties: live(), fairness: { weak: ['tock'] } }],
  ['no step or action is named "watch: tick"', { properties: live({ weak: ['watch: tick'] }) }],
  ['no actor handles messages of type "ping"', { properties: live({ delivery: { ping: 'lossy' } }) }],
  ['the links lose nothing', { properties: live({ delivery: 'lossy' }), links: 'ordered' }],
])('an option is refused when the system is checked: %s', async (message, options) => {
  await expectRefusal(system('s', { actors: [clock], properties: [safe], ...options }), message);
});

test.each<[string, (self: Any, send: (...args: unknown[]) => void) => unknown]>([
  ['results are ignored', (self) => ({ ...self, count: 1 })],
  ['results are ignored', () => [{ type: 'ping' }]],
  ['results are ignored', () => () => {}],
  ['must not be async', async (self) => self.count],
  ["expected the recipient's name", (_, send) => send({ type: 'ping' })],
  ['expected one message with a type', (_, send) => send('node', 'ping')],
  ['expected one message with a type', (_, send) => send('node', { kind: 'ping' })],
  ['send takes one message', (_, send) => send('node', { type: 'ping' }, { type: 'pong' })],
  ['reserved for the network', (_, send) => send('node', { type: 'pay', to: 'ann' })],
  ['nobody', (_, send) => send('nobody', { type: 'ping' })],
  ['send: ', (_, send) => send('node', { type: 'ping', seen: new Set([{}]) })],
  ['JSON', (self) => (self.seen = new Set([{}]))],
  ['JSON', (self) => (self.count = Number.NaN)],
  ['choose takes one array', () => choose(1, 2)],
  ['options that a counterexample can show', () => choose([yes])],
  ['calls choose more than 100 times', () => Array.from({ length: 101 }, () => choose([1]))],
])('a step is refused, and is not a violation: %s', async (message, go) => {
  await expectRefusal(alone({ state: { count: 0 }, steps: { go } }), message);
});

test('choose is refused in a property', async () => {
  await expectRefusal(
    alone({ state: {} }, () => choose([true])),
    'choose can be called only in',
  );
});

test.each([
  ['an async invariant', always('p', [clock], async () => false)],
  ['an invariant that returns a list', always('p', [clock], () => [])],
  ['a step property without a result', everyStep('p', [clock], () => {})],
])('%s is refused', async (_, property) => {
  await expectRefusal(
    system('s', { actors: [clock], properties: [property] }),
    'expected true, false or a string',
  );
});
