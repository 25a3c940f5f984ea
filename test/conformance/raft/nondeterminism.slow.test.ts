import { expect, test } from 'vitest';
import { server } from '../../../spec/raft/server.ts';
import { createUnboundedScenario, QUICK_SCENARIOS } from '../../../src/conformance/raft/scenarios.ts';
import { walkServers } from '../../../src/conformance/raft/walks.ts';
import { formatReportLines } from '../../../src/report/print.ts';
import { checkServers } from '../parts.ts';
import { type Program, transportOf } from '../programs/in-process.ts';
import { playing } from './in-process.ts';

const programsOf = (connect: () => ReturnType<typeof transportOf>, checkOptions = {}) => ({
  commands: ['a function'],
  callOptions: { timeout: 1, maxDeliveries: 4 },
  checkOptions,
  connect,
});

const asFunction = (createProgram: () => Program) => {
  const createServer = () => {
    const program = createProgram();
    return (call: Parameters<Program>[0]) =>
      String(call.type) === 'hello' ? { protocol: 1, kind: 'stateless', restart: true } : program(call);
  };
  return {
    commands: ['a function'],
    callOptions: { timeout: 1, maxDeliveries: 4, createServer },
    checkOptions: {},
  };
};

/** Returns a server that sends nothing when a call is repeated. */
function answerOnce(onRepeat = () => {}): Program {
  const seen = new Set<string>();
  return (call) => {
    const response: { send?: unknown[] } = playing(server)(call);
    const key = JSON.stringify({ ...call, id: 0 });
    const isRepeated = seen.has(key);
    seen.add(key);
    if (!isRepeated || !response.send?.length) return response;
    onRepeat();
    return { ...response, send: [] };
  };
}

test('a changed response is a violation, even if the check ends before it has a run to the call', async () => {
  const interrupt = new AbortController();
  const { report, system } = await checkServers(
    QUICK_SCENARIOS.slice(0, 1),
    programsOf(() => transportOf(answerOnce(() => interrupt.abort())), { signal: interrupt.signal }),
  );
  expect([report.verdict, report.counterexample]).toEqual(['violated', undefined]);
  expect(formatReportLines(report, system as never).join('\n')).toMatch(
    /violated: well-behaved.*as in the earlier call/s,
  );
});

test.each([
  [0, 0],
  [24, 25],
])('walks from number %i on notice a changed response in walk %i', async (firstWalk, walk) => {
  const { report, system } = await walkServers(
    createUnboundedScenario(3),
    asFunction(answerOnce),
    { episodes: true, walks: 30, steps: 30, properties: ['well-behaved'] },
    { firstWalk },
  );
  expect(report.properties).toMatchObject([{ name: 'well-behaved', first: { walk } }]);
  expect(report.counterexample?.facts).toContain('as in the earlier call');
  expect(formatReportLines(report, system as never)).toContain('stopped by a violation');
});

test("the walks of the lab's adapter are not repeated, since a correct solution may have racing timers", async () => {
  const { report } = await walkServers(
    createUnboundedScenario(3),
    { ...asFunction(answerOnce), walkCommands: ['an adapter'] },
    { episodes: true, walks: 2, steps: 30, properties: ['well-behaved'] },
  );
  expect([report.verdict, report.walked]).toEqual(['incomplete', 2]);
});
