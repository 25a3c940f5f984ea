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
  );
}

test.each<[string, Partial<AnyBehaviour>, Options]>([
  ['has no crash handler', {}, {}],
  ['always restarts', { crash() {} }, { restarts: 'always' }],
])('the field is an ordinary one in an actor that %s', async (_, behaviour, options) => {
  const { verdict, warnings } = await checkLink(behaviour, options);
  expect([verdict, warnings]).toEqual(['violated', undefined]);
});

test.each([0, 1])(
  'the field is refused in an actor with a crash handler, with a budget of %i',
  async (crashes) => {
    await expect(checkLink({ crash() {} }, { crashes })).rejects.toThrow('the action "toggle" sets isDown');
  },
);
