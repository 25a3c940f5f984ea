/** The checks across servers, without the rules for single lines. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { type RaftTraceLine, toFactLine } from '../../../src/traces/raft/plain.ts';
import { SafetyMonitor } from '../../../src/traces/raft/safety.ts';
import { budget } from '../../budget.ts';
import { chance } from '../corrupt.ts';
import { checkedRaft } from './checked.ts';
import { Cluster, campaign, command, randomRun, THREE } from './cluster.ts';
import { checkedEtcd, EtcdTrace } from './etcd.ts';

function monitor(lines: readonly RaftTraceLine[]): string[] {
  const safety = new SafetyMonitor(true);
  lines.forEach((line, number) => {
    safety.observe({ number, place: `line ${number}`, ordinal: 0, content: toFactLine(line) });
  });
  return safety.contradictions.map(({ property }) => property);
}

test('correct runs contradict nothing, in any order of the servers, with or without their sends', () => {
  for (let seed = 0; seed < budget({ ci: 30, night: 300 }); seed++) {
    const lines = randomRun(chance(7, seed), 400);
    expect(monitor(lines)).toEqual([]);
    expect(monitor(lines.toSorted((a, b) => a.actor.localeCompare(b.actor)))).toEqual([]);
    expect(monitor(lines.map((line, index) => (index % 3 ? line : { ...line, sent: [] })))).toEqual([]);
  }
});

test('a second vote leads to two leaders of a term', () => {
  const cluster = new Cluster(THREE, 'votes twice in a term');
  cluster.elect('s1', 's2');
  expect(monitor(cluster.lines)).toEqual([]);
  cluster.elect('s3', 's2');
  expect(monitor(cluster.lines)).toEqual(['one-leader-per-term']);
  expect(checkedRaft(cluster.lines).contradictions[0]?.facts).toBe(
    's3 leads term 1, and so does s1 (line 4)',
  );
});

test('a vote for a stale log leads to two committed entries at an index', () => {
  const cluster = new Cluster(THREE, 'votes for any log');
  cluster.elect('s1', 's2');
  cluster.pass('s1', 's2');
  cluster.pass('s2', 's1');
  cluster.take('s3', campaign);
  cluster.elect('s3', 's2');
  cluster.pass('s3', 's2');
  expect(monitor(cluster.lines)).toEqual([]);
  cluster.pass('s2', 's3');
  expect(THREE.map((name) => cluster.servers[name]?.log)).toEqual([[1], [2], [2]]);
  expect(monitor(cluster.lines)).toEqual(['one-entry-per-index']);
});

test('a follower that commits a stale entry contradicts its leader', () => {
  const cluster = new Cluster(THREE);
  cluster.elect('s1', 's2');
  cluster.take('s1', command);
  cluster.elect('s2', 's3');
  cluster.pass('s2', 's3');
  cluster.pass('s3', 's2');
  expect(monitor(cluster.lines)).toEqual([]);
  cluster.take('s1', (_cluster, _name, server) => {
    Object.assign(server, { role: 'follower', term: 2, commit: 1 });
    return [];
  });
  expect(monitor(cluster.lines)).toEqual(['one-entry-per-index']);
});

test('two leaders are a violation even in a log whose start is missing', () => {
  const trace = new EtcdTrace();
  for (const nid of ['1', '2']) trace.event(nid, 'Ready', { role: 'Leader', term: 4, vote: nid });
  expect(checkedEtcd(trace.lines)).toMatchObject({
    verdict: 'violated',
    refusal: { line: 1, bound: expect.stringContaining('missing') },
    contradictions: [{ property: 'one-leader-per-term', line: 2 }],
  });
});

test("a vote that arrives after its sender's restart must have survived the restart", () => {
  const trace = new EtcdTrace();
  trace.found('1', '2', '3');
  trace.event('1', 'BecomeCandidate', { role: 'Candidate', term: 2, vote: '1' });
  trace.message('MsgVote', '1', '2', { index: 3, logTerm: 1 });
  trace.event('2', 'BecomeFollower', { term: 2 });
  trace.message('MsgVoteResp', '2', '1');
  const receipt = trace.lines.pop();
  trace.event('2', 'InitState', { term: 0 });
  trace.event('2', 'BecomeFollower', { term: 1 });
  expect(checkedEtcd(trace.lines).verdict).toBe('holds');
  expect(checkedEtcd([...trace.lines, receipt]).refusal?.because).toMatch(/^2 sent this message before its/);
});

test("the manual's instrumented server has two leaders after the edit that the manual suggests", () => {
  const program = readFileSync('docs/examples/traces/election.mjs', 'utf8');
  const guard = '&& (state.vote ?? from) === from';
  expect(readFileSync('docs/traces.md', 'utf8')).toContain(guard);
  const input = program.replace(guard, '');
  const [, ...lines] = execFileSync(process.execPath, { input }).toString().trim().split('\n');
  expect(checkedRaft(lines.map((line) => JSON.parse(line)))).toMatchObject({
    refusal: { because: expect.stringMatching(/^it votes for/) },
    contradictions: [{ property: 'one-leader-per-term' }],
  });
});
