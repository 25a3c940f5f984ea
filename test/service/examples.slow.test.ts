/** The services of examples/typescript-servers, under `assertService` and under the lemmas. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { inputs, model } from '../../examples/typescript-servers/counter.ts';
import { startMultiPaxos } from '../../examples/typescript-servers/multi-paxos-service.ts';
import { startRaft } from '../../examples/typescript-servers/raft-service.ts';
import { assertMultiPaxosSample, assertRaftSample, assertService, wrapService } from '../../src/index.ts';
import { budget } from '../budget.ts';
import { root, temporaryFile } from '../cli/run.ts';
import { matches } from '../docs/documents.ts';
import { type Any, failureOf } from './services.ts';

const guide = readFileSync(join(root, 'docs/your-own-service.md'), 'utf8');
const [shownPass, shownFailure] = guide.matchAll(/```text\n(.*?)\n```/gs).map(([, text]) => text!);

const createService = (start: Any, mistake?: string) => ({
  start: (host: Any) => start(host, mistake),
  model,
  inputs,
});

describe.each([
  ['multi-paxos', startMultiPaxos, assertMultiPaxosSample],
  ['raft', startRaft, assertRaftSample],
] as const)('the counter on %s', (system, start, assertSample) => {
  test('passes', async () => {
    // The guide opens with the default check of the Raft server.
    const size = budget({ ci: system === 'raft' ? {} : { runs: 300 }, night: {} });
    const log = vi.spyOn(console, 'log').mockImplementation(() => {});
    onTestFinished(() => log.mockRestore());
    expect((await assertService({ ...createService(start), ...size })).verdict).toBe('sampled');
    if (system === 'raft') expect(log.mock.calls).toEqual([[shownPass]]);
  });

  test('works in a cluster of one', async () => {
    const report = await assertService({ ...createService(start), servers: [1], runs: 20, quiet: true });
    expect(report.replies).toBeGreaterThan(200);
  });

  test.each(['reads-unconfirmed', 'reads-before-catch-up', 'counts-earlier-round'])(
    'keeps the lemmas that catch %s',
    async (mistake) => {
      await expect(assertSample(wrapService(system, createService(start, mistake)))).rejects.toThrow(
        'fresh-reads',
      );
    },
  );
});

test('the guide shows the real report of a stale read', async () => {
  const { message } = await failureOf(createService(startRaft, 'reads-unconfirmed'));
  expect(matches(shownFailure!.split('\n'), message.split('\n')), message).toBe(true);
});

test("the guide's smallest server passes, and fails without its sync or its sessions", async () => {
  const source = /```ts\n(import type .*?)```/s.exec(guide)![1]!;
  const createSingleServer = async (text: string) => {
    const { start } = await import(temporaryFile('server.ts', text));
    return { start, model, inputs, servers: [1], runs: 200, quiet: true };
  };
  expect((await assertService(await createSingleServer(source))).verdict).toBe('sampled');
  for (const removed of ['await ', ' && isNew']) {
    const { report } = await failureOf(await createSingleServer(source.replace(removed, '')));
    expect(report.violation?.property).toBe('linearizable');
  }
});

test('wrapService names what it lacks', async () => {
  const start = () => ({ receive() {}, request() {} });
  await expect(assertRaftSample(wrapService('raft', { start, model, inputs }))).rejects.toThrow(
    'a function observe',
  );
});
