/** The simple checker shares the events of `gather`, so these tests compare it with a design that uses `receive`. */

import { expect, test } from 'vitest';
import type { Send } from '../../../model-check/index.ts';
import { searchSystem } from '../../../model-check/internal.ts';
import { type Any, type Options, untypedProtocol } from '../untyped.ts';

const { actor, always, system } = untypedProtocol();
const NAMES = ['a', 'b', 'c'];
const ORDERED = [{ from: 'batcher', to: 'disk' }];

type Forward = (writers: string[], send: Send<Any>) => void;

const inOrder: Forward = (writers, send) => {
  for (const writer of writers) send('disk', { type: 'append', writer });
};
const sorted: Forward = (writers, send) => inOrder(writers.toSorted(), send);
const withCopies: Forward = (writers, send) => {
  for (const writer of writers) send(['disk', writer], { type: 'append', writer });
};

function createBatcher(kind: 'gather' | 'receive', forward: Forward) {
  const flush = (self: Any, writers: string[], send: Send<Any>) => {
    if (self.isDone || writers.length < NAMES.length) return;
    self.isDone = true;
    forward(writers, send);
  };
  const handle = (self: Any, puts: readonly Any[], send: Send<Any>) =>
    flush(
      self,
      puts.map(({ from }) => from),
      send,
    );
  const put = (self: Any, { from }: Any, send: Send<Any>) => {
    if (!self.writers.includes(from)) self.writers.push(from);
    flush(self, self.writers, send);
  };
  const handlers = kind === 'gather' ? { gather: { put: { from: [NAMES], handle } } } : { receive: { put } };
  return actor('batcher', {
    state: { isDone: false, writers: [] },
    crash: (self: Any) => {
      self.writers = [];
    },
    ...handlers,
  });
}

/** Returns a design, and the set in which its search collects the full logs of the disk. */
function createDesign(kind: 'gather' | 'receive', forward: Forward, options: Partial<Options>) {
  const write = (_self: Any, send: Send<Any>) => send('batcher', { type: 'put' });
  const writers = NAMES.map((name) => actor(name, { state: {}, steps: { write } }));
  const append = (self: Any, { writer }: Any) => {
    self.log.push({ writer });
  };
  const disk = actor('disk', { state: { log: [] }, receive: { append } });
  const logs = new Set<string>();
  const noteLog = always('any log', [disk], ({ log }) => {
    if (log.length === NAMES.length) logs.add(JSON.stringify(log));
    return true;
  });
  const actors = [...writers, createBatcher(kind, forward), disk];
  return { logs, design: system('batch', { actors, properties: [noteLog], ...options }) };
}

test.each<[string, Forward, Partial<Options>, number]>([
  ['in the order of arrival', inOrder, { links: ORDERED }, 6],
  ['sorted', sorted, { links: ORDERED }, 1],
  ['with copies on the default network', withCopies, { links: ORDERED }, 6],
  ['from an actor that may stay down', inOrder, { links: ORDERED, crashes: 1, restarts: 'never' }, 6],
])(
  'gather and receive send the same sequences into an ordered link: %s',
  async (_, forward, options, count) => {
    const gathering = createDesign('gather', forward, options);
    const receiving = createDesign('receive', forward, options);
    // The review would also call the invariant, which notes the logs, on invented states.
    for (const { design } of [gathering, receiving])
      expect(
        (await searchSystem({ ...design, reviewExploration: () => ({ covers: [], warnings: [] }) })).verdict,
      ).toBe('holds');
    expect(gathering.logs).toEqual(receiving.logs);
    expect(gathering.logs.size).toBe(count);
  },
);

test('a step that is not told of the link misses orders', async () => {
  const { design, logs } = createDesign('gather', inOrder, { links: ORDERED });
  await searchSystem({ ...design, jointSteps: createBatcher('gather', inOrder).gathers } as Any);
  expect(logs.size).toBe(1);
});

test('a loop of sends into an unordered link is still symmetric', async () => {
  const links = [{ from: 'batcher', to: 'disk', ordered: false }];
  const { design } = createDesign('gather', inOrder, { links, interchangeable: NAMES });
  expect(await searchSystem(design, { symmetry: true })).toMatchObject({
    verdict: 'holds',
    symmetry: { order: 6 },
  });
});
