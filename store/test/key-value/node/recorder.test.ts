/** Recorded traces of nodes conform to the specification, including elections, crashes and log truncation. */
import { describe, expect, test } from 'vitest';
import type { TraceLine } from '../../../../src/systems/trace-format.ts';
import { checked } from '../../../../test/traces/checked.ts';
import { TraceRecorder, traceHeader } from '../../../src/node/runtime/recorder.ts';
import { Settings } from '../../../src/node/runtime/settings.ts';
import type { DurableState } from '../../../src/node/storage/rows.ts';
import { Cluster, get, set } from './cluster.ts';

const header = (cluster: Cluster) => traceHeader(cluster.nodes, Settings.parse({}));

/** Runs a cluster in which the leader crashes, misses some writes, restarts and catches up. */
async function live(): Promise<Cluster> {
  const cluster = new Cluster(3, { keptSlots: 5 });
  await cluster.startAll();
  cluster.until(() => cluster.leader() !== undefined);
  for (let at = 0; at < 4; at++) cluster.ask('n2', set(`k${at}`, `${at}`));
  const first = cluster.leader()?.status().id as string;
  const other = cluster.nodes.find((id) => id !== first) as string;
  cluster.crash(first);
  cluster.until(() => cluster.leader() !== undefined);
  for (let at = 0; at < 12; at++) cluster.ask(other, set(`k${at % 3}`, `${at}`));
  await cluster.start(first);
  cluster.until(() => cluster.node(first).status().applied === cluster.node(other).status().applied);
  expect(cluster.ask(first, get('k2'))).toEqual(['11']);
  return cluster;
}

let recorded: Promise<Cluster> | undefined;
const lived = () => (recorded ??= live());

describe('a trace of three nodes', () => {
  test('conforms to the specification', async () => {
    const cluster = await lived();
    const report = checked(header(cluster), cluster.lines);
    expect(report.refusal).toBeUndefined();
    expect(report.verdict).toBe('holds');
    const events = new Set(cluster.lines.map(({ event }) => event));
    for (const event of [
      'received',
      'timed-out',
      'heartbeat',
      'persisted',
      'restarted',
      'truncated',
    ] as const)
      expect(events).toContain(event);
  });

  test('is rejected if a vote is sent before it is on disk', async () => {
    const cluster = await lived();
    const isVote = (line: TraceLine) =>
      line.event === 'received' &&
      line.actor === 'a1' &&
      (line.sent ?? []).some(({ type }) => type === 'accepted');
    const at = cluster.lines.findIndex(isVote);
    const written = cluster.lines.findIndex(
      (line, index) => index > at && line.event === 'persisted' && line.actor === 'a1',
    );
    const without = cluster.lines.filter((_, index) => index !== written);
    expect(checked(header(cluster), without.slice(0, written + 200)).verdict).not.toBe('holds');
  });

  test('is rejected at the line where an acceptor votes for a forged value', async () => {
    const cluster = await lived();
    const at = cluster.lines.findIndex(
      (line) => line.event === 'received' && (line.sent ?? []).some(({ type }) => type === 'accepted'),
    );
    const line = cluster.lines[at] as Extract<TraceLine, { event: 'received' }>;
    const sent = (line.sent ?? []).map((message) => ({ ...message, value: 'forged' }));
    const changed = cluster.lines.map((each, index) => (index === at ? { ...line, sent } : each));
    expect(checked(header(cluster), changed)).toMatchObject({
      verdict: 'violated',
      refusal: { line: at + 2 },
    });
  });
});

test("the recorder logs every write of a replica's state, even if no further slot was applied", () => {
  const lines: TraceLine[] = [];
  const recorder = new TraceRecorder('n3', (line) => lines.push(line));
  const replica = { applied: 590, truncated: 589, decided: [], machine: null, sessions: [] };
  const acceptor = { promised: null, accepted: [], truncated: 0 };
  const durable = { acceptor, leader: { ballot: null }, replica, starts: 1 } as unknown as DurableState;
  recorder.recordWrite(durable);
  const before = lines.splice(0).map(({ actor }) => actor);
  recorder.recordWrite({ ...durable });
  expect([before, lines]).toEqual([['a3', 'p3', 'r3'], []]);
  recorder.recordWrite({
    ...durable,
    replica: { ...replica, decided: [{ slot: 593, value: 'x' }] } as never,
  });
  expect(lines).toEqual([{ event: 'persisted', actor: 'r3', persisted: { applied: 590, truncated: 589 } }]);
});
