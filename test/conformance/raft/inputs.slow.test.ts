/** Servers that once got a wrong verdict, in bounds that the default check includes. */

import { describe, expect, test } from 'vitest';
import { needsTool } from '../../needs.ts';
import { python, runCheck } from './python.ts';

const check = (name: string, flags: string) =>
  runCheck(python('test/conformance/raft/servers/variants.py', `VARIANT=${name}`), flags);

describe('the variants of the example', needsTool('python3'), () => {
  test.each([
    ['half-elects', '--servers 4 --campaigns 1,1,0,0 --entries 0', 1, 'violated: one-leader'],
    ['counts-duplicate-votes', '--servers 5 --campaigns 1,1,0,0,0 --entries 0', 1, 'violated: one-leader'],
    ['commits-highest-ack', '--servers 5 --campaigns 1,0,0,0,0 --entries 2', 1, 'is in only 2 of 5 logs'],
    ['follower-never-commits', '--quick', 3, '"follower-commits" is not reached'],
    ['keeps-cut-entries', '--campaigns 1,1,0 --entries 2 --crashes 1', 1, 'violated: restart-adds-nothing'],
    ['ignores-terms-of-answers', '--campaigns 1,1,0 --entries 0', 0, 'stays leader'],
    ['commits-what-all-have', '--campaigns 2,1,0 --entries 1', 0, 'holds'],
    ['hidden-clock', '--campaigns 1,0,0 --entries 1', 1, 'state.tick'],
    ['match-is-own-length', '--quick', 1, 'violated'],
    ['commit-follows-match', '--quick', 1, 'violated'],
    ['pre-vote', '--campaigns 1,1,0 --entries 1 --crashes 1', 0, 'holds'],
    ['pre-vote MISTAKE=pre-vote-counted', '--quick', 1, 'violated'],
  ])('%s with %s exits with %i', async (name, flags, status, text) => {
    expect(await check(name, flags)).toMatchObject({ status, stdout: expect.stringContaining(text) });
  });

  test('reports-placeholder is refused with a hint', async () => {
    expect(await check('reports-placeholder', '')).toMatchObject({
      status: 2,
      stderr: expect.stringContaining('leave out the placeholder'),
    });
  });
});
