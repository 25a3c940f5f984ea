/** The walks that follow the opening ones: swarm walks, and faults after a grown log. */
import { expect, test } from 'vitest';
import { createServer as createRaftServer } from '../../../examples/typescript-servers/raft-wrapper.ts';
import { LOG_LENGTHS, nameLengthGoal } from '../../../src/conformance/log-servers/properties.ts';
import { OPENING_WALKS, WALKS_PER_BLOCK } from '../../../src/conformance/log-servers/styles.ts';
import { walkCluster } from '../../../src/conformance/log-servers/walks.ts';
import { createUnboundedScenario } from '../../../src/conformance/raft/scenarios.ts';
import { walkServers } from '../../../src/conformance/raft/walks.ts';
import { budget } from '../../budget.ts';
// @ts-expect-error: the fixtures have no types
import { createCompacting } from '../../fixtures/programs/servers/compacting.mjs';
// @ts-expect-error: the fixtures have no types
import { createReusingServer } from '../../fixtures/programs/servers/reused-ballot.mjs';
import { callAsFunctions } from '../../programs-as-functions.ts';
import { callOptions, SHAPED_SERVERS, shaped, shiplog } from '../log-servers/servers.ts';
import type { Respond } from './samples.ts';

callAsFunctions(SHAPED_SERVERS, 'test/fixtures/programs/shiplog.mjs');

/** Takes later walks of three servers. A violation is not shortened. */
async function takeLaterWalks(server: string | (() => Respond), count: number) {
  const found = new AbortController();
  const firstWalk = OPENING_WALKS[3]!;
  const programs =
    typeof server === 'string'
      ? { commands: [server], callOptions }
      : { commands: ['a function'], callOptions: { ...callOptions, createServer: server } };
  const { report } = await walkCluster(
    3,
    programs,
    { episodes: true, walks: firstWalk + count, steps: 2000, signal: found.signal },
    { firstWalk, onWalk: (_, isViolated) => isViolated && found.abort() },
  );
  return report;
}

/** The default check of a process has this many later walks of three servers. */
const PLANNED_WALKS = 550;

test.each(['compaction-drops-promise', 'compaction-drops-votes', 'recovery-compacts-early'])(
  'the later walks catch a server with a write-ahead log and the mistake %s',
  async (mistake) => {
    const { counterexample } = await takeLaterWalks(() => createCompacting(mistake), PLANNED_WALKS);
    expect(counterexample?.property).toMatch(/agreement|stability/);
  },
);

test('the further walks of a function catch a leader that takes the refusal of its own old request for a vote', async () => {
  const { counterexample } = await takeLaterWalks(
    () => createCompacting('refusal-is-vote'),
    10 * PLANNED_WALKS,
  );
  expect(counterexample?.property).toMatch(/agreement|stability/);
});

test.each([
  [false, /agreement|stability/],
  [true, /nothing/],
])(
  'the walks in rounds judge a ballot that is reused if a server never hears itself (mended: %s)',
  async (isMended, found) => {
    const firstWalk = OPENING_WALKS[3]! + WALKS_PER_BLOCK;
    const stop = new AbortController();
    const { report } = await walkCluster(
      3,
      {
        commands: ['a function'],
        callOptions: { ...callOptions, createServer: () => createReusingServer(isMended) },
      },
      {
        episodes: true,
        walks: firstWalk + WALKS_PER_BLOCK,
        properties: ['agreement', 'stability'],
        signal: stop.signal,
      },
      { firstWalk, onWalk: (_, isViolated) => isViolated && stop.abort() },
    );
    expect(report.counterexample?.property ?? 'nothing').toMatch(found);
  },
);

test('the later walks pass the server with a write-ahead log without a mistake, and reach long logs', async () => {
  const report = await takeLaterWalks(createCompacting, PLANNED_WALKS);
  expect([report.counterexample, report.namedWarnings]).toEqual([undefined, undefined]);
  const longLogs = report.reached.find(({ name }) => name === nameLengthGoal(LOG_LENGTHS[1]!));
  expect(longLogs?.walks).toBeGreaterThan(PLANNED_WALKS / 10);
});

test.each([
  ...['textbook', 'piggyback', 'calls group-commit', 'learners bytes', 'roles two-queues'].map((shape) =>
    shaped(`none ${shape} votes`),
  ),
  shiplog('correct ticks'),
  shiplog('correct power-cuts'),
])('the later walks accuse no correct server (%#)', async (command) => {
  const walks = budget({ ci: 25, night: 3000 });
  const report = await takeLaterWalks(command, walks);
  expect([report.walked, report.counterexample, report.namedWarnings]).toEqual([walks, undefined, undefined]);
});

test('the later walks of Raft servers restart a server twice in a row', async () => {
  const forgetsAtSecondRestart = (): Respond => {
    const respond = createRaftServer();
    let [reset, restarts] = [{}, 0];
    return (call) => {
      if (call.type === 'hello') return { ...respond(call), reads: false };
      if (call.type === 'reset') reset = call;
      restarts = call.type === 'restart' ? restarts + 1 : 0;
      return respond(restarts === 2 ? reset : call);
    };
  };
  const { report } = await walkServers(
    createUnboundedScenario(3),
    {
      commands: ['a function'],
      callOptions: { ...callOptions, createServer: forgetsAtSecondRestart },
      checkOptions: {},
    },
    { episodes: true, walks: 600, steps: 300 },
    { firstWalk: 400 },
  );
  expect(report.counterexample?.steps.filter(({ rule }) => rule === 'crash')).toHaveLength(2);
});
