import { expect, test } from 'vitest';
import { check } from '../../model-check/index.ts';
import { paxos } from '../../spec/index.ts';

test.each([
  ['a builder that is not called', paxos, {}, 'so call it'],
  ['a module', { default: paxos({}) }, {}, 'one of its exports'],
  ['a number of workers', paxos({}), { workers: 2 }, 'unknown option workers'],
  ['a controller in place of its signal', paxos({}), { signal: new AbortController() }, 'controller.signal'],
])('check explains %s', async (_, system, options, hint) => {
  await expect(check(system as never, options as never)).rejects.toThrow(hint);
});
