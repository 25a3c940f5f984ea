/** A sample of the variants of the example Raft server. main.ts checks all of them. */

import { beforeAll, describe, expect, test } from 'vitest';
import { budget } from '../../budget.ts';
import { synod, temporaryFile, temporaryFolder } from '../../cli/run.ts';
import { checkServer, python } from '../../conformance/raft/python.ts';
import { needsTool } from '../../needs.ts';
import { HARMLESS_VARIANTS } from './harmless.ts';
import { isCaught, judgeVariant, listVariants, type Variant } from './variants.ts';

describe('the variants of the example server', needsTool('python3'), () => {
  let variants: Variant[] = [];
  beforeAll(() => {
    variants = listVariants();
  });
  const find = (name: string) => variants.find((variant) => variant.name === name) as Variant;
  const judge = (name: string) => judgeVariant(find(name), synod, temporaryFolder());
  const commandOf = (name: string) => python(`'${temporaryFile('variant.py', find(name).source)}'`);

  test('are at least 150, differ from one another, and include all that are listed as harmless', () => {
    expect(new Set(variants.map(({ source }) => source)).size).toBeGreaterThanOrEqual(150);
    expect(variants.map(({ name }) => name)).toEqual(expect.arrayContaining(Object.keys(HARMLESS_VARIANTS)));
  });

  // The rows of the long suite need the larger configurations beyond `--quick`.
  test.each([
    ['the own vote is not on disk', 'violated', 'one-vote'],
    ['a leader commits its whole log with one entry', 'violated', 'majority-keeps'],
    ['a follower appends without looking for duplicates', 'violated', 'leader-has-entries'],
    ['the term of an append is not adopted', 'violated', 'log-in-order'],
    ["count_copy: server['match'][name] + 1 => server['match'][name]", 'violated', 'well-behaved'],
    ...budget({
      ci: [],
      night: [
        ['half of the servers commit', 'violated', 'majority-keeps with --servers 4'],
        ['counts duplicate votes', 'violated', 'one-leader'],
        ['an append clears the vote', 'violated', 'one-vote'],
        ['the log is not on disk', 'violated', 'majority-keeps'],
        ['a candidate keeps the votes of its last election', 'violated', 'one-leader with --servers 5'],
        ['the longer log wins', 'violated', 'votes-by-log'],
        ['any new entry counts as a copy', 'violated', 'majority-keeps with --servers 5'],
        ['only the last terms are compared', 'violated', 'votes-by-log'],
      ],
    }),
  ])('%s: %s %s', async (name, outcome, detail) => {
    expect(await judge(name)).toEqual({ outcome, detail: expect.stringContaining(detail) });
  });

  test('a replaced entry that is not written to disk comes back in a restart', async () => {
    const server = commandOf('a replaced entry is not written to disk');
    const { counterexample } = await checkServer(server, '--campaigns 1,1,0 --entries 1 --crashes 1');
    expect(counterexample?.property).toBe('restart-adds-nothing');
  });

  test('a leader that ignores the term of a response holds, with an assumption', async () => {
    const server = commandOf('the term of a response is not adopted');
    const { verdict, scope } = await checkServer(server, '--campaigns 1,1,0 --entries 0');
    expect([verdict, scope?.assumed.join()]).toEqual(['holds', expect.stringContaining('stays leader')]);
  });

  test('a leader that counts a response of a past term does not pass', async () => {
    const server = commandOf("count_copy: message['term'] != server['term'] => False");
    expect(await checkServer(server, '--campaigns 2,0,0 --entries 1 --crashes 1')).toMatchObject({
      verdict: 'incomplete',
      namedWarnings: [{ name: 'counted-old-response' }],
    });
  });

  test.each([
    ['count_copy: copies >= majority => copies > majority', '--campaigns 1,0,0', 'majority-commits'],
    [
      'count_copy: copies >= majority => copies > majority',
      '--servers 5 --campaigns 1,0,0,0,0',
      'majority-commits',
    ],
    [
      "answer_leader: max(server['commit'], min(message['commit'], index)) => server['commit']",
      '--campaigns 1,0,0 --entries 2',
      'follower-commits',
    ],
  ])('%s: misses a coverage goal', async (name, flags, goal) => {
    expect((await checkServer(commandOf(name), flags)).stopped).toContain(`"${goal}"`);
  });

  test('none that --quick rejects is listed as harmless, and most are rejected', async () => {
    // A variant that passes takes all of `--quick`, so CI has only one that fails early.
    const sample = budget({
      ci: [find('the own vote is not on disk')],
      night: variants.filter((_, index) => index % 8 === 0),
    });
    const caught: string[] = [];
    for (const variant of sample)
      if (isCaught((await judgeVariant(variant, synod, temporaryFolder(), { isQuickOnly: true })).outcome))
        caught.push(variant.name);
    expect(caught.filter((name) => name in HARMLESS_VARIANTS)).toEqual([]);
    expect(caught.length).toBeGreaterThan(sample.length / 3);
  });
});
