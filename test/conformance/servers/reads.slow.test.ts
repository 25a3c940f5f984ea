import { describe, expect, test } from 'vitest';
import { checkAnswer } from '../../../src/conformance/log-servers/reads.ts';
import { assertFixed } from '../../../src/index.ts';
import { synod, temporaryFile } from '../../cli/run.ts';
import { asProgram, changeSteps, failureOf, KINDS } from './samples.ts';

describe.each(KINDS)('the reads of $system', ({ system, assertSample, createServer }) => {
  test.each(['reads-unconfirmed', 'reads-before-catch-up', 'counts-earlier-round'])(
    'are stale with the mistake %s',
    async (mistake) => {
      const { report } = await failureOf(assertSample(() => createServer(mistake)));
      expect(report.counterexample).toMatchObject({
        property: 'fresh-reads',
        facts: expect.stringMatching(
          /answers the read s\dr\d+ .*, but s\d had applied "\w+" .* before the request/,
        ),
      });
    },
  );

  test('are checked in a process too, which replays the run that a function has taken', async () => {
    const mistake = 'reads-before-catch-up';
    const { report } = await failureOf(assertSample(() => createServer(mistake)));
    const replay = await synod(
      'replay',
      temporaryFile('read.json', report),
      '--server',
      asProgram(system, mistake),
    );
    expect([replay.status, replay.stdout]).toEqual([1, expect.stringContaining('fresh-reads is violated')]);
    const saved = temporaryFile('read.json', report);
    await expect(assertFixed(saved, () => createServer(mistake))).rejects.toThrow('fresh-reads is violated');
    expect((await assertFixed(saved, createServer)).replayed).toBeGreaterThan(0);
    const overPipes = await failureOf(assertSample(asProgram(system, mistake)));
    expect(overPipes.report.counterexample?.property).toBe('fresh-reads');
  });

  test('do not pass if none is answered, even without the test of recovery', async () => {
    const mute = changeSteps(createServer, (response) => ({ ...response, reads: [] }));
    const { report } = await failureOf(assertSample(mute, { walks: 10, skipLemmas: ['recovers'] }));
    expect(report.namedWarnings).toEqual([
      { name: 'unchecked-property', text: expect.stringContaining('answer none') },
    ]);
  });

  test.each([
    [/which nobody has requested/, (id: string, slot: number) => [`${id}x`, slot]],
    [/no server has reported|its own commit index/, (id: string) => [id, 1000]],
  ])('do not pass with an answer that is made up: %s', async (facts, change) => {
    const liar = changeSteps(createServer, (response) => ({
      ...response,
      reads: response.reads.map(([id, slot]: [string, number]) => change(id, slot)),
    }));
    expect((await failureOf(assertSample(liar))).report.counterexample?.facts).toMatch(facts);
  });

  test('do not pass if they are selected, but not announced', async () => {
    const withoutReads = () => {
      const respond = createServer();
      return async (call: object) => ({ ...(await respond(call)), reads: undefined });
    };
    const { report } = await failureOf(assertSample(withoutReads, { walks: 6, properties: ['fresh-reads'] }));
    expect(report.namedWarnings?.[0]?.name).toBe('unchecked-property');
  });
});

test.each<[string, number, Record<number, unknown>, boolean]>([
  ['misses a command', 1, { 1: 'a1', 2: 'a2' }, true],
  ['misses the first command', -1, { 1: 'a1' }, true],
  ['misses a command of a batch behind a no-op', 1, { 1: 'a1', 2: null, 3: ['a1', 'a2'] }, true],
  ['misses only a no-op', 1, { 1: 'a1', 2: null }, false],
  ['misses only a second copy of a command', 1, { 1: 'a1', 2: 'a1' }, false],
  ['misses a slot that waits behind a gap', 1, { 1: 'a1', 3: 'a2' }, false],
  ['comes before any slot', 0, {}, false],
])('an answer that %s', (_, answer, decided, isStale) => {
  const views = [{ decided, commandCount: 2 }];
  expect(checkAnswer(answer, /* firstSlot */ 1, ['s1'], views, views) !== undefined).toBe(isStale);
});
