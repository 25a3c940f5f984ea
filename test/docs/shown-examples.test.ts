/** The guides show their example files as they are. commands.slow.test.ts compares the output of the examples. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { check, protocol, type System } from '../../model-check/index.ts';
import { acceptor, restart, step } from '../../spec/index.ts';
import { VectorLine } from '../../src/conformance/paxos/vectors/format.ts';
import { root } from '../cli/run.ts';

const read = (path: string): string => readFileSync(join(root, path), 'utf8');

/** Returns the first code block of a page that is in the given language. */
const findBlock = (page: string, language: string): string =>
  read(page).split(`\`\`\`${language}\n`)[1]?.split('```')[0] ?? '';

test('the guide to low-level systems shows low-level.mjs in full', () => {
  expect(findBlock('docs/low-level-systems.md', 'js')).toBe(read('docs/examples/low-level.mjs'));
});

test('the guide to liveness shows the end of job.mjs', () => {
  const shown = findBlock('docs/liveness.md', 'js');
  expect(shown).toMatch(/^export default/);
  expect(read('docs/examples/job.mjs')).toContain(shown);
});

test.each([
  ['cached-register.mjs', { verdict: 'violated', counterexample: { length: 2 } }],
  ['low-level-sent.mjs', { verdict: 'violated', counterexample: { facts: 'shipped 2, ordered 1' } }],
  ['low-level-observer.mjs', { verdict: 'violated', counterexample: { facts: '2 parcels' } }],
  ['low-level-joint-step.mjs', { verdict: 'holds' }],
])('%s, to which a guide links, gets its verdict', async (name, expected) => {
  const { default: system } = await import(pathToFileURL(join(root, 'docs/examples', name)).href);
  expect(await check(system)).toMatchObject(expected);
});

test('the shop that crashes is repaired by the restart function that its comment gives', async () => {
  const file = pathToFileURL(join(root, 'docs/examples/low-level-observer.mjs'));
  const system: System = (await import(file.href)).default;
  const actors = system.actors.map((actor) =>
    actor.name === 'shop' ? { ...actor, restart: (state: unknown) => state } : actor,
  );
  expect((await check({ ...system, actors })).verdict).toBe('holds');
});

test('the vector in the guide is valid, and the acceptor passes it', () => {
  const { steps } = VectorLine.parse(JSON.parse(findBlock('docs/vectors.md', 'json')));
  const context = { id: 'a1', tells: ['l1'], nacks: true };
  let state = acceptor.initial;
  expect(steps.map(({ type }) => type)).toEqual(['step', 'restart', 'step']);
  for (const input of steps) {
    if (input.type === 'restart') {
      state = restart(acceptor, state);
      continue;
    }
    const outcome = step(acceptor, context, state, input.event);
    expect(outcome.send).toEqual([...input.send, ...(input.may ?? [])]);
    state = outcome.state;
  }
});

test.each([
  ['leadsTo', 'violated'],
  ['eventually', 'holds'],
])('the example of %s in the guide to liveness gets the verdict %s', async (name, verdict) => {
  const property = read('docs/liveness.md').match(new RegExp(`\`\`\`js\n(${name}\\([^\`]*)`))?.[1];
  expect(property).toBeDefined();
  const body = read('docs/examples/job.mjs')
    .replace(/^import .*/m, '')
    .replace('{ actor,', '{ leadsTo, actor,')
    .replace('export default', 'return')
    .replace(/properties: .*/, `properties: [${property}],`);
  expect((await check(new Function('protocol', body)(protocol))).verdict).toBe(verdict);
});
