import { expect, test, vi } from 'vitest';
import { PaxosConfiguration } from '../../spec/index.ts';
import { planCheck } from '../../src/conformance/paxos/plan.ts';
import { createProgressLine, describeProgress } from '../../src/report/progress.ts';
import { dictator } from '../conformance/log-servers/servers.ts';
import { checkPlan, sampleLogServers } from '../conformance/parts.ts';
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
    'main search (1/2): repeating call 1',
    'main search (1/2): call 0 with rounds',
    'random walks (2/2): probing',
    'random walks (2/2): walk 3',
  ])
    expect(written.join()).toContain(text);
});

test('the stages of a sample of servers have names', async () => {
  const status = { beginStage: vi.fn(), update() {} };
  await sampleLogServers(
    { commands: [dictator()], callOptions: { timeout: 60, maxDeliveries: 4, status } },
    { walks: 3, steps: 5, properties: ['agreement'] },
  );
  expect(status.beginStage.mock.calls.flat()).toEqual([
    '3 servers (1/3)',
    '4 servers (2/3)',
    '5 servers (3/3)',
  ]);
});

test('the estimate of a stage says that it is only for one search', () => {
  const progress = { states: 20, frontier: 10, depth: 2, seconds: 1, expected: { least: 20, most: 40 } };
  expect(describeProgress(progress as never, /* isStage */ true)).toContain('1 to 3 s left in this search');
});
