/** Measures the message delays that the lesson "Since 2001" states. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { check, type Design, type Envelope, protocol, type System } from '../../../model-check/index.ts';
import { canonical, goalAsProperty } from '../../../model-check/internal.ts';

const lesson = new URL('../../../examples/protocols/since-2001/README.md', import.meta.url);

/** Returns the length of the longest causal chain of messages that ends a shortest run to a coverage goal. */
async function measureDelays(system: System, goalName: string): Promise<number> {
  const goal = system.coverageGoals?.find(({ name }) => name === goalName);
  if (!goal) throw new Error(`${system.name} has no coverage goal "${goalName}"`);
  const { counterexample } = await check({
    ...system,
    properties: [goalAsProperty(goal)],
    coverageGoals: [],
  });
  if (counterexample?.property !== goalName) throw new Error(`no run reaches "${goalName}"`);

  const delaysByActor = new Map<string, number>();
  const delaysBeforeSending = new Map<string, number>();
  let delays = 0;
  for (const { actor, event, message, sent } of counterexample.steps) {
    const received = (
      message ? [message] : ((event as { messages?: unknown[] }).messages ?? [])
    ) as Envelope[];
    const arrivals = received.map(
      (each) => (delaysBeforeSending.get(canonical(each)) ?? Number.NaN) + (each.from === actor ? 0 : 1),
    );
    delays = Math.max(delaysByActor.get(actor) ?? 0, ...arrivals);
    delaysByActor.set(actor, delays);
    for (const each of sent) delaysBeforeSending.set(canonical(each), delays);
  }
  return delays;
}

test.each([
  ['parallel', 2],
  ['sequential', 4],
])('two %s round trips take %d delays', async (order, expected) => {
  const { actor, sometimes, system } = protocol<{ type: 'ping' | 'pong' }>();
  const servers = ['s1', 's2'].map((name) =>
    actor(name, { state: {}, receive: { ping: (_, { from }, send) => send(from, { type: 'pong' }) } }),
  );
  const client = actor('client', {
    state: { isDone: false },
    steps: { start: (_, send) => send(order === 'parallel' ? ['s1', 's2'] : 's1', { type: 'ping' }) },
    gather: {
      pong: {
        from: [['s1', 's2']],
        handle(self, pongs, send) {
          if (pongs.length === 2) self.isDone = true;
          else send('s2', { type: 'ping' });
        },
      },
    },
  });
  const properties = [sometimes('done', [client], ({ isDone }) => isDone)];
  const built = system('round trips', { actors: [client, ...servers], properties });
  expect(await measureDelays(built as System, 'done')).toBe(expected);
});

const rows = [
  ...readFileSync(lesson, 'utf8').matchAll(/^\| \[[^\]]+\]\((\S+\.ts)\) \| ([^|]+) \|[^|]+\| (\d+) \|$/gm),
].map(([, path = '', goal = '', delays]) => ({ path, goal, delays: Number(delays) }));

test('the lesson states delays for all seven protocols', () => {
  expect(new Set(rows.map(({ path }) => path)).size).toBe(7);
});

test.each(rows)('$path: $goal after $delays delays', async ({ path, goal, delays }) => {
  const design = (await import(new URL(path, lesson).href)).default as Design;
  expect(await measureDelays(design, goal)).toBe(delays);
});
