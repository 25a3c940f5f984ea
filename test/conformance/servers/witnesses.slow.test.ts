/** Stale reads that need a rare order, and that the walks reach only by rearranging a run. */
import { describe, expect, test } from 'vitest';
import type { Move } from '../../../model-check/internal.ts';
import { findSuspicion } from '../../../src/conformance/servers/witnesses.ts';
import { assertFixed, assertRaftSample } from '../../../src/index.ts';
import { budget } from '../../budget.ts';
import { temporaryFile } from '../../cli/run.ts';
// @ts-expect-error: the fixtures have no types
import { createReadingRaft } from '../../fixtures/programs/servers/reading-raft.mjs';
import { fixturePath } from '../../fixtures.ts';
import { failureOf } from './samples.ts';

const STALE = { property: 'fresh-reads', facts: expect.stringMatching(/had applied .* before the request/) };

test.each(['echoes-round-of-earlier-term', 'reuses-round-of-duplicate'])(
  'the default sample shows a stale read of a Raft server with the mistake %s, and the run replays',
  async (mistake) => {
    const { report } = await failureOf(assertRaftSample(() => createReadingRaft(mistake)));
    expect(report.counterexample).toMatchObject(STALE);
    const saved = temporaryFile('read.json', report);
    await expect(assertFixed(saved, () => createReadingRaft(mistake))).rejects.toThrow(
      'fresh-reads is violated',
    );
  },
);

test('the runs of a Raft server that is a process are rearranged too', async () => {
  const mistake = 'reuses-round-of-duplicate';
  const command = `node '${fixturePath('programs/servers/reading-raft.mjs')}' ${mistake}`;
  expect((await failureOf(assertRaftSample(command))).report.counterexample).toMatchObject(STALE);
});

test('that server passes without a mistake', async () => {
  const walks = budget({ ci: 100, night: 9000 });
  expect((await assertRaftSample(() => createReadingRaft(), { walks })).accepted).toBe(true);
});

describe('a read of s1 in a cluster of three', () => {
  /** Each step names its server, and then the position of the step whose message it receives. The read is step 1. */
  function listUnheard(...steps: string[]) {
    const moves: Move<unknown, unknown>[] = [];
    for (const [actor, cause] of steps.map((step) => step.split(' '))) {
      const send = cause
        ? { message: {}, to: actor!, sentBy: moves[Number(cause)]!, position: 0 }
        : undefined;
      moves.push({ actor: actor!, event: {}, send, isIdle: false });
    }
    return findSuspicion(['s1', 's2', 's3'], moves, /* requestIndex */ 1)?.unheard;
  }

  test.each([
    ['after a round trip', ['s2', 's1', 's2 1', 's1 2'], undefined],
    ['after a round trip that waits for a timer', ['s2', 's1', 's2 1', 's2', 's1 3'], undefined],
    ['at once', ['s2', 's1'], ['s2', 's3']],
    ['on a message from before the request', ['s2', 's1', 's1 0'], ['s2', 's3']],
    ['on an old message, while the new reply is on its way', ['s2', 's1', 's2 1', 's1 0'], ['s2', 's3']],
    ['on a new message of a server that has not heard of the read', ['s2', 's1', 's3', 's1 2'], ['s2', 's3']],
  ])('that is answered %s', (_, steps, unheard) => {
    expect(listUnheard(...steps)).toEqual(unheard);
  });
});
