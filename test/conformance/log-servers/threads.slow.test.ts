import { expect, test } from 'vitest';
import { walkCluster } from '../../../src/conformance/log-servers/walks.ts';
import { node, python } from './servers.ts';

async function walk(mistake: string, count: number) {
  const programs = {
    commands: [node(mistake)],
    callOptions: { timeout: 60, maxDeliveries: 4 },
    walkThreads: { count, minSeconds: 0 },
  };
  let hasWalked = false;
  const onWalk = () => {
    hasWalked = true;
  };
  const { report } = await walkCluster(3, programs, { episodes: true, walks: 16, steps: 60 }, { onWalk });
  const { seconds, stepsPerSecond, peakMemoryBytes, ...result } = report;
  return { result, hasWalked };
}

test.for([
  ['', undefined],
  ['no-catch-up', 'no-recovery'],
] as const)(
  'two threads give the report of one, with the mistake "%s"',
  python,
  async ([mistake, warning]) => {
    const { result } = await walk(mistake, 1);
    expect(result.namedWarnings?.[0]?.name).toBe(warning);
    expect(await walk(mistake, 2)).toEqual({ result, hasWalked: warning !== undefined });
  },
);
