import { expect, test } from 'vitest';
import { check, simulate } from '../../../model-check/index.ts';
import type { Claim, Options, ProtocolActor } from '../untyped.ts';
import { actor, always, checkAll, everyStep, expectReplay, lengthsOf, system, textsOf } from './helpers.ts';

type CreateClaims = (sender: ProtocolActor, receiver: ProtocolActor) => Claim[];

/** Returns a system that sends some digits, of which the receiver notes at most three. */
function stream(digits: string, links: Options['links'], createProperties: CreateClaims) {
  const sender = actor('sender', {
    state: { next: 0 },
    steps: {
      emit(self, send) {
        if (self.next < digits.length) send('receiver', { type: 'digit', digit: digits[self.next++] });
      },
    },
  });
  const receiver = actor('receiver', {
    state: { text: '' },
    receive: { digit: (self, { digit }) => (self.text = (self.text + digit).slice(0, 3)) },
  });
  return system('stream', {
    actors: [sender, receiver],
    ...(links && { links }),
    properties: createProperties(sender, receiver),
  });
}

const TEXTS = ['1', '11', '111', '12', '2', '21', '22'];
const never =
  (texts: string[]): CreateClaims =>
  (_, receiver) =>
    texts.map((text) => always(text, [receiver], (self) => self.text !== text));

test.each<[string, Options['links'], string[], string]>([
  ['12', undefined, TEXTS, 'every order, delay, duplication and loss of messages'],
  ['12', 'ordered', ['1', '12'], 'every delay of messages, which stay in order'],
  ['12', { lossy: true }, ['1', '12', '2'], 'every delay and loss of messages, which stay in order'],
  ['12', 'unordered', ['1', '12', '2', '21'], 'every order, delay and loss of messages, but no duplicates'],
  ['11', 'unordered', ['1', '11'], 'every order, delay and loss of messages, but no duplicates'],
  ['12', { ordered: false }, ['1', '12', '2', '21'], 'every order and delay of messages, but no duplicates'],
  [
    '12',
    { ordered: false, capacity: 1 },
    ['1', '12'],
    'every order and delay of messages, but no duplicates; a sender waits while a link holds 1 message',
  ],
])('the digits %s over %j arrive as %j', async (digits, links, texts, description) => {
  const built = stream(digits, links, never(TEXTS));
  const report = await checkAll(built);
  expect(Object.keys(lengthsOf(report)).sort()).toEqual(texts);
  expect(report.covers).toContain(description);

  const { properties } = await simulate(built, { walks: 400, steps: 8 });
  expect(properties.filter(({ verdict }) => verdict === 'violated').map(({ name }) => name)).toEqual(texts);
});

test('a counterexample names the lost message, and replays', async () => {
  const built = stream('12', { lossy: true, capacity: 1 }, never(['2']));
  const report = await check(built);
  expect(textsOf(report)).toEqual([
    'sender: emit',
    'the network loses digit from sender to receiver: {"digit":"1"}',
    'sender: emit',
    'receiver receives digit from sender: {"digit":"2"}',
  ]);
  expectReplay(built, report);
});

test('a step that a full link blocks violates a property only once it is enabled', async () => {
  const built = stream('12', { capacity: 1 }, (sender) => [
    everyStep('p', [sender], (_, [{ next }]) => next < 2),
  ]);
  const report = await check(built);
  expect(textsOf(report)).toEqual([
    'sender: emit',
    'receiver receives digit from sender: {"digit":"1"}',
    'sender: emit',
  ]);
  expectReplay(built, report);
  expect(textsOf(await simulate(built, { walks: 5, steps: 8 }))).toEqual(textsOf(report));
});
