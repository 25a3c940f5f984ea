/** The Raft servers and wrappers of the examples. */

import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  createScenario,
  DEFAULT_SCENARIOS,
  QUICK_SCENARIOS,
} from '../../../src/conformance/raft/scenarios.ts';
import { budget, everyNth } from '../../budget.ts';
import { root, temporaryFolder } from '../../cli/run.ts';
import { needsTool } from '../../needs.ts';
import { has } from '../../programs.ts';
import { checkServers } from '../parts.ts';

const ELECTIONS = createScenario({ campaigns: [1, 1, 0], entries: 0, crashes: 1 });
const ONE_LEADER = createScenario({ campaigns: [1, 0, 0], entries: 2 });

/** The mistakes of the examples, with the property that names each, and the length of the shortest run. */
const mistakes = [
  ['votes-twice', 'one-vote', 3],
  ['forgets-vote', 'one-vote', 4],
  ['forgets-term', 'one-vote', 4],
  ['counts-late-votes', 'one-leader', 7],
  ['ignores-logs', 'votes-by-log', 6],
  ['accepts-old-terms', 'state-machine-safety', 11],
  ['commits-old-terms', 'counts-own-term', 10],
  ['truncates-always', 'majority-keeps', 8],
] as const;

const needsGo = needsTool('go', has('go', 'version'));
const python = `python3 ${join(root, 'examples/python/raft.py')}`;
function go(build = ['build']): string {
  const program = join(temporaryFolder(), 'my-raft');
  execFileSync('go', [...build, '-o', program, './raft'], { cwd: join(root, 'examples/go') });
  return program;
}

const serversOf = (commands: string | string[]) => ({
  commands: [commands].flat(),
  callOptions: { timeout: 60, maxDeliveries: 4 },
  checkOptions: {},
});

async function checked(commands: string | string[], scenarios = DEFAULT_SCENARIOS) {
  return (await checkServers(scenarios, serversOf(commands))).report;
}

describe.each([
  ['Python', needsTool('python3'), () => python],
  ['Go', needsGo, go],
] as const)('the server in %s', (_, need, commandOf) => {
  test('holds', need, async () => {
    const scenarios = budget({ ci: [ELECTIONS, ONE_LEADER], night: QUICK_SCENARIOS });
    const report = await checked(commandOf(), scenarios);
    expect(report.verdict).toBe('holds');
    // The Go server does not send refused votes, so it has fewer states in the smallest configurations.
    expect(report.distinctStates).toBeGreaterThan(budget({ ci: 600, night: 3000 }));
    expect(report.covers.filter((line) => line.startsWith('also'))).toHaveLength(scenarios.length - 1);
    expect(report.covers).toContainEqual(
      expect.stringMatching(/^also .* campaigns 1,1,0, entries 0, crashes 1$/),
    );
  });

  test.each(everyNth(mistakes, 8))('%s: violates %s', need, async (mistake, property, length) => {
    const report = await checked(`MISTAKE=${mistake} ${commandOf()}`);
    expect(report).toMatchObject({ verdict: 'violated', counterexample: { property, length } });
  });
});

test('a server that does nothing is reported as incomplete', needsTool('python3'), async () => {
  const state = { role: 'follower', term: 0, log: [], commit: 0 };
  const idle = `import synod; synod.stateless(lambda me: ${JSON.stringify(state)}, lambda me, state, event: (state, []))`;
  const report = await checked(
    `PYTHONPATH=${join(root, 'examples/python')} python3 -c '${idle}'`,
    budget({ ci: [ELECTIONS], night: DEFAULT_SCENARIOS }),
  );
  expect(report).toMatchObject({ verdict: 'incomplete', stopped: expect.stringContaining('"elected"') });
});

const wrapper = (shape: string) => () => `python3 ${join(root, `examples/python/raft_${shape}.py`)}`;
/** testing/synctest requires Go 1.25. */
const hasSynctest = spawnSync('go', ['list', 'testing/synctest']).status === 0;

describe.each([
  ['callbacks', needsTool('python3'), wrapper('callbacks')],
  ['threads', needsTool('python3'), wrapper('threads')],
  ['futures', needsTool('python3'), wrapper('futures')],
  ['goroutines', needsTool('go 1.25', hasSynctest), () => go(['test', '-c'])],
] as const)('the wrapper for %s', (_, need, commandOf) => {
  test('lets a server commit', need, async () => {
    const bounds = [createScenario({ servers: 2, campaigns: [1, 0], crashes: 1 })];
    expect((await checked(commandOf(), bounds)).verdict).toBe('holds');
  });

  test.each([
    ['forgets-vote', 'one-vote', ELECTIONS],
    ...budget({ ci: [], night: [['truncates-always', 'majority-keeps', ONE_LEADER] as const] }),
  ] as const)('exposes the mistake %s', need, async (mistake, property, bounds) => {
    expect((await checked(`MISTAKE=${mistake} ${commandOf()}`, [bounds])).counterexample?.property).toBe(
      property,
    );
  });
});

test('servers in Python and Go form one cluster', { ...needsTool('python3'), ...needsGo }, async () => {
  const report = await checked(
    [python, `s2=${go()}`],
    [createScenario({ campaigns: [1, 1, 0], entries: 1, crashes: budget({ ci: 0, night: 1 }) })],
  );
  expect(report).toMatchObject({ verdict: 'holds', foreign: [{}, { actors: ['s2'] }] });
});
