import { expect, test, vi } from 'vitest';
import { PaxosConfiguration } from '../../spec/index.ts';
import { planCheck } from '../../src/conformance/paxos/plan.ts';
import { checkPlan } from '../../src/conformance/paxos/suite.ts';
import { createProgressLine, describeProgress } from '../../src/report/progress.ts';
import { mistaken } from '../conformance/programs/represents.ts';

test('the progress line names the stage and what happens in it', async () => {
  const written: string[] = [];
  const terminal = { isTTY: true, write: (text: string) => written.push(text) };
  const spy = vi.spyOn(process, 'stderr', 'get').mockReturnValue(terminal as never);
  const { beginStage, note } = createProgressLine(/* quiet */ false);
  spy.mockRestore();
  const commands = { acceptor: mistaken('none') };
  await checkPlan(planCheck(PaxosConfiguration.parse({ acceptors: 1 }), commands, { isQuick: true }), {
    commands,
    // Unlike `update`, `note` skips no text on a fast machine.
    callOptions: { timeout: 60, maxDeliveries: 4, status: { beginStage, update: note } },
    checkOptions: {},
    sampling: { walks: 3 },
  });
  for (const text of [
    '1 of 2: repeating call 1',
    '1 of 2: call 0 with rounds',
    '2 of 2: probing',
    '2 of 2: random run 3',
  ])
    expect(written.join()).toContain(`stage ${text}`);
});

test('the estimate of a stage says that it is only for one search', () => {
  const progress = { states: 20, frontier: 10, depth: 2, seconds: 1, expected: { least: 20, most: 40 } };
  expect(describeProgress(progress as never, /* isStage */ true)).toContain('1 to 3 s left in this search');
});
