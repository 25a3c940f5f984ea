/** Small systems that once misled the passes of the reduction. */
import { expect, test } from 'vitest';
import { check } from '../../../model-check/index.ts';
import type { Any, AnyActor, AnyFact, AnyLocal, AnyProperty, AnySystem } from '../untyped.ts';

const ignore = (state: Any) => ({ rule: null, state, send: [] });
/** Returns an actor that may send a note at any time, and never changes its state. */
const createSender = (name: string, recipient: string): AnyActor => ({
  name,
  role: name,
  initial: 0,
  internal: () => [{ type: 'send' }],
  transition: (state, { type }) =>
    type === 'send' ? { rule: 'send', state, send: [{ from: name, to: [recipient] }] } : ignore(state),
});
const system: AnySystem = {
  name: 'notes',
  covers: [],
  actors: [createSender('a', 'b'), createSender('b', 'a')],
  properties: [
    {
      name: 'b hears nothing after it has spoken',
      kind: 'lemma',
      statement: 'The step has no effect, and only one of the two local states of b notices it.',
      step: ({ actor, event, before }) =>
        actor === 'b' && event.type === 'receive' && before.sent.length > 0 ? 'b hears a note' : undefined,
    },
  ],
  coverageGoals: [{ name: 'sent', statement: 'A note is sent.', step: ({ rule }) => rule === 'send' }],
};

test('a message stays alive if only some local states with equal variables notice it', async () => {
  const report = await check(system, { reduce: true, passive: false });
  expect(report.counterexample?.length).toBe(3);
});

test('a message stays alive if the property that notices it caches what it has read', async () => {
  const counts = new WeakMap();
  const countSent = (local: AnyLocal) => counts.get(local) ?? counts.set(local, local.sent.length).get(local);
  // The fact fills the cache for each local state before any step is tested.
  const fact: AnyFact = { name: 'sent', of: ['b'], view: countSent, combine: ([count]) => count };
  const property: AnyProperty = {
    ...system.properties[0]!,
    clauses: [{ facts: [fact], check: () => undefined }],
    step: ({ actor, event, before }) =>
      actor === 'b' && event.type === 'receive' && countSent(before) > 0 ? 'b hears a note' : undefined,
  };
  const report = await check({ ...system, properties: [property] }, { reduce: true, passive: false });
  expect(report.counterexample?.length).toBe(3);
});

test('goals are searched if the search goes on after a violation, and dead ends are not reported', async () => {
  const report = await check(system, { reduce: true, passive: false, enough: () => false });
  expect([report.reached[0]?.reached, report.deadEnds]).toEqual([true, undefined]);
});

test('the search for goals ends at the last goal, before it exceeds the state limit', async () => {
  const sender: AnyActor = {
    ...createSender('a', 'b'),
    internal: () => Array.from({ length: 40 }, (_, note) => ({ type: 'send', note })),
    transition: (state, { note }) => ({ rule: 'send', state, send: [{ from: 'a', to: ['b'], note }] }),
  };
  const listener: AnyActor = { ...createSender('b', 'a'), internal: () => [], transition: ignore };
  // Only the goal reads the notes, so only its search has many states.
  const goal = {
    name: 'two',
    statement: 'Two notes are sent.',
    step: ({ after }: Any) => after.sent.length > 1,
  };
  const design = { ...system, actors: [sender, listener], properties: [], coverageGoals: [goal] };
  const report = await check(design, { reduce: true, passive: false, maxStates: 150 });
  expect([report.stopped, report.reached[0]?.reached]).toEqual([null, true]);
});
