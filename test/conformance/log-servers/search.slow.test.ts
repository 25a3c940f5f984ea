import { expect, test } from 'vitest';
import { searchLogServers } from '../../../src/conformance/log-servers/search.ts';
import { describeScope } from '../../../src/conformance/programs/plan/scope.ts';
import { synod, temporaryFile } from '../../cli/run.ts';
import { callAsFunctions } from '../../programs-as-functions.ts';
import { dictator, node, python, SMALL, sample, shiplog, variant } from './servers.ts';

callAsFunctions('test/fixtures/programs/dictator.mjs', 'test/fixtures/programs/shiplog.mjs');

const callOptions = { timeout: 60, maxDeliveries: 4 };
const search = (command: string, scale: number, options = {}) =>
  searchLogServers({ commands: [command], callOptions }, options, scale);
const listCovered = async (...args: Parameters<typeof search>) =>
  describeScope((await search(...args)).scope ?? []);

test('a search finds a violation that the walks are too short for, and it replays', python, async () => {
  const server = node('forgets-promise');
  const { status, report } = await sample(server, '--servers 3 --walks 80 --steps 1');
  expect([status, report.counterexample?.property, report.walks]).toEqual([1, 'agreement', 1]);
  expect((await synod('replay', temporaryFile('bug.json', report), '--server', server)).status).toBe(1);
});

test('a search that runs out of calls is not listed as full', python, async () => {
  expect(await listCovered(node(), 0.015)).toEqual([
    expect.stringMatching(/^a full search .* elections 1,0,0;/),
    'not searched to their end: 3 of the 4 configurations',
  ]);
});

test('a search fires the timer that flushes a batch', async () => {
  expect(await search(shiplog('wins-lower-ballot state'), 1)).toHaveProperty('sample.counterexample');
});

test('a search without a decision is no evidence', async () => {
  expect(await listCovered(dictator('idle'), 1)).toEqual([
    expect.stringMatching(/^not checked: .* too small for a decision/),
  ]);
});

test('a state that omits the disk voids the searches, and fails the sample', python, async () => {
  const { status, report, warnings } = await sample(variant('correct HiddenDisk'), SMALL);
  expect([status, warnings]).toEqual([3, ['incomplete-state']]);
  expect(report.covers.join()).not.toContain('search');
});

test('a server without a state is not searched', python, async () => {
  expect(await search(variant('correct Batches'), 1)).toEqual({});
});

test('nothing is searched if only recovers is selected', async () => {
  expect(await search(dictator(), 1, { properties: ['recovers'] })).toEqual({});
});

test('a search keeps ordered links in order', async () => {
  expect(await search(dictator('needs-order stateless'), 1)).toHaveProperty('sample.counterexample');
  expect(await listCovered(dictator('needs-order stateless ordered'), 1)).toHaveLength(3);
});

test('an interrupted search says so', async () => {
  expect(await search(dictator(), 1, { signal: AbortSignal.abort() })).toEqual({
    scope: Array(3).fill({ kind: 'search', isFinished: false }),
    stopped: { kind: 'interrupt' },
  });
});
