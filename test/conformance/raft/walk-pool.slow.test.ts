import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { createUnboundedScenario } from '../../../src/conformance/raft/scenarios.ts';
import { walkServers } from '../../../src/conformance/raft/walks.ts';
import { temporaryFolder } from '../../cli/run.ts';
import { needsTool } from '../../needs.ts';
import { example } from './python.ts';

async function walk(command: string, count: number) {
  const callOptions = { timeout: 60, maxDeliveries: 4 };
  const programs = {
    commands: [command],
    callOptions,
    checkOptions: {},
    walkThreads: { count, minSeconds: 0 },
  };
  const { report, roles } = await walkServers(createUnboundedScenario(3), programs, {
    episodes: true,
    walks: 12,
    steps: 60,
  });
  const { seconds, stepsPerSecond, peakMemoryBytes, ...result } = report;
  return { result, ownSteps: roles.flatMap(({ transitions }) => transitions).length };
}

describe('walks on several threads', needsTool('python3'), () => {
  test.each([
    ['', 'incomplete'],
    ['votes-twice', 'violated'],
  ])('give the report of one thread, with the mistake "%s"', async (mistake, verdict) => {
    const alone = await walk(example('raft', mistake), 1);
    const shared = await walk(example('raft', mistake), 2);
    expect(alone.result.verdict).toBe(verdict);
    expect(shared.result).toEqual(alone.result);
    expect(shared.ownSteps === 0).toBe(verdict === 'incomplete');
  });

  test('warn of a violation that the main thread cannot repeat', async () => {
    // The main thread starts the first three processes.
    const starts = join(temporaryFolder(), 'starts');
    const mistake = `$(echo >> '${starts}'; test $(wc -l < '${starts}') -le 3 || echo votes-twice)`;
    const { result } = await walk(example('raft', mistake), 2);
    expect(result.namedWarnings?.map(({ name }) => name)).toEqual(['unrepeated-walk']);
    expect(result.namedWarnings?.[0]?.text).toContain('timers or retries of its own');
  });
});
