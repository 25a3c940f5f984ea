/** Deriving receive-only actors gives up on actors that are too large, and does not change a design's warnings. */
import { describe, expect, test } from 'vitest';
import { check, protocol } from '../../../model-check/index.ts';
import type { Any } from '../../../model-check/protocol/parts/types.ts';

/** A client sends each of `count` messages to each receiver, once. */
function sendTo(count: number, behaviour: Any, isRight: (state: Any) => boolean, names = ['receiver']) {
  const { actor, always, system } = protocol<{ type: 'item'; number: number }>();
  const client = actor('client', {
    state: { isDone: false },
    steps: {
      sendAll(self, send) {
        self.isDone = true;
        for (let number = 0; number < count; number++) send(names, { type: 'item', number });
      },
    },
  });
  const receivers = names.map((name) => actor(name, behaviour));
  return system('items', {
    actors: [client, ...receivers],
    properties: [always('right', receivers, (...states) => states.every(isRight))],
  });
}

const appends = {
  state: { log: [] },
  receive: { item: (self: Any, { number }: Any) => void self.log.push(number) },
};
const hasNoDuplicate = ({ log }: Any) => new Set(log).size === log.length;

describe('an actor that is too large to derive is explored instead', () => {
  test.each([
    [1, 'it still reaches new local states after 1024 steps'],
    [3, 'it can reach more than 65536 local states on its own'],
  ])('if it appends every duplicate of %i messages', async (count, reason) => {
    const report = await check(sendTo(count, appends, hasNoDuplicate), { reduce: true });
    expect([report.verdict, report.properties[0]?.length]).toEqual(['violated', 3]);
    expect(report.reductions).toContainEqual({
      name: 'receive-only',
      skipped: `receiver is explored, because ${reason}`,
    });
  });

  test('if a property reads too many combinations of such actors', async () => {
    const counts = {
      state: { count: 0 },
      receive: {
        item(self: Any) {
          if (self.count < 300) self.count++;
        },
      },
    };
    const system = sendTo(1, counts, ({ count }) => count < 2, ['a', 'b', 'c']);
    const report = await check(system, { passive: true });
    expect([report.verdict, report.properties[0]?.length]).toEqual(['violated', 3]);
    expect(report.passive?.others['a']).toMatch(/more than 16777216 combinations$/);
  });
});

describe('a design gets the same warnings if its receiver is derived', () => {
  test.each([
    ['a correct handler', (self: Any) => Object.assign(self, { seen: true }), []],
    ['a handler that changes nothing', () => {}, [/"right" is trivially true/]],
    [
      'a misspelt field',
      (self: Any, message: Any) => Object.assign(self, { seen: !message.numbr }),
      [/reads "numbr"/],
    ],
  ])('with %s', async (_, item, expected) => {
    const build = () => sendTo(1, { state: { seen: false }, receive: { item } }, ({ seen }) => seen !== null);
    const [full, reduced] = [await check(build()), await check(build(), { reduce: true })];
    expect(reduced.passive?.actors).toEqual(['receiver']);
    expect(full.warnings ?? []).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
    expect(reduced.warnings).toEqual(full.warnings);
  });
});

test('a report says that no actor was derived in the search for an exception', async () => {
  const throws = {
    state: { seen: false },
    receive: {
      item() {
        throw new Error('unexpected');
      },
    },
  };
  const report = await check(
    sendTo(1, throws, () => true),
    { reduce: true },
  );
  expect(report.verdict).toBe('violated');
  expect(report.reductions).toContainEqual({ name: 'receive-only', skipped: 'a handler throws' });
});
