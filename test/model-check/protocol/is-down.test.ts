/** Designs that have a field `isDown` of their own. */
import { expect, test } from 'vitest';
import { check } from '../../../model-check/index.ts';
import type { AnyBehaviour, Options } from '../untyped.ts';
import { action, actor, always, system } from './helpers.ts';

/** The invariant is violated once the link has been cut and healed. */
function checkLink(behaviour: Partial<AnyBehaviour>, options: Options = {}) {
  const link = actor('link', { state: { isDown: false, changes: 0 }, ...behaviour });
  const server = actor('server', { state: {}, crash() {} });
  const toggle = action('toggle', [link], (self) => {
    self.isDown = !self.isDown;
    self.changes++;
  });
  const properties = [always('never healed', [link], ({ changes }) => changes < 2)];
  return check(
    system('link', {
      actors: [link, server],
      actions: [toggle],
      properties,
      crashes: 1,
      restarts: 'sometimes',
      ...options,
    }),
    { strict: true },
  );
}

test.each<[string, Partial<AnyBehaviour>, Options]>([
  ['has no crash handler', {}, {}],
  ['has no budget for crashes', { crash() {} }, { crashes: 0 }],
  ['always restarts', { crash() {} }, { restarts: 'always' }],
])('the field is an ordinary one in an actor that %s', async (_, behaviour, options) => {
  const { verdict, warnings } = await checkLink(behaviour, options);
  expect([verdict, warnings]).toEqual(['violated', undefined]);
});

test('setting the field in an actor that can stay down fails a strict check', async () => {
  expect(await checkLink({ crash() {} })).toMatchObject({
    verdict: 'incomplete',
    namedWarnings: [{ name: 'sets-is-down' }],
  });
});

test.each<[string, boolean, Partial<AnyBehaviour>, Options]>([
  ['leaves the field alone', false, { crash() {} }, {}],
  ['sets the field before a restart', true, { crash: (self) => (self.isDown = true) }, {}],
  [
    'sets the field, and never restarts',
    false,
    { crash: (self) => (self.isDown = true) },
    { restarts: 'never' },
  ],
])('a crash handler that %s gets a warning: %s', async (_, isWarned, behaviour, options) => {
  const { namedWarnings = [] } = await checkLink(behaviour, { ...options, actions: [] });
  expect(namedWarnings.some(({ name }) => name === 'sets-is-down')).toBe(isWarned);
});
