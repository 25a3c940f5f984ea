/** A trace in which the actors never interact is explained by the specification, but must not pass. */
import { expect, test } from 'vitest';
import { TraceReport } from '../../src/traces/report.ts';
import { synod, temporaryFile } from '../cli/run.ts';
import { EtcdTrace } from './raft/etcd.ts';

const format = 'synod-trace/1';
const paxos = { format, system: 'paxos', acceptors: ['a1'], proposers: ['p1'], learners: ['l1'] };
const ballot = { round: 1, proposer: 'p1' };
const prepare = { type: 'prepare', from: 'p1', ballot };
const promise = { type: 'promise', from: 'a1', ballot, accepted: null };
const timesOut = { event: 'timed-out', actor: 'p1', value: 'v1', sent: [prepare] };

const receives = { event: 'received', actor: 'a1', message: prepare };

const raft = (...servers: string[]) => ({ format, system: 'raft', servers });
const step = (actor: string, role: string, fields: object = {}) => ({
  event: 'message' in fields ? 'received' : 'stepped',
  actor,
  state: { role, term: 1, vote: 's1', log: 0, commit: 0 },
  ...fields,
});
const request = { type: 'request-vote', from: 's1', to: 's2', term: 1, lastIndex: 0, lastTerm: 0 };
const campaigns = step('s1', 'candidate', { sent: [request] });

function recordEtcdCampaign(...voters: string[]): unknown[] {
  const trace = new EtcdTrace();
  trace.found('1', '2', '3');
  trace.event('1', 'BecomeCandidate', { role: 'Candidate', term: 2, vote: '1' });
  trace.message('MsgVoteResp', '1', '1');
  for (const voter of voters) trace.message('MsgVote', '1', voter, { index: 3, logTerm: 1 });
  return trace.lines;
}

function check(lines: readonly unknown[], ...options: string[]) {
  const text = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
  return synod('trace', 'check', temporaryFile('trace.jsonl', text), ...options);
}

test('a trace without the log of a sender is incomplete, but a message that a logged actor never sent is not', async () => {
  expect(await check([paxos, receives])).toMatchObject({
    status: 3,
    stdout: expect.stringContaining('incomplete: no explanation with the log of p1 missing'),
  });
  expect(await check([paxos, receives, { event: 'crashed', actor: 'p1' }])).toMatchObject({ status: 1 });
});

test.each([
  ['only a crash', [paxos, { event: 'crashed', actor: 'a1' }]],
  ['only a timeout', [paxos, timesOut]],
  [
    'a delivery within one of two nodes',
    [{ ...paxos, nodes: { n1: ['a1', 'p1'], n2: ['l1'] } }, timesOut, receives],
  ],
  ['a Raft candidate that nobody hears', [raft('s1', 's2'), campaigns]],
  ['a candidate of etcd that receives only its own vote', recordEtcdCampaign()],
])('a trace with %s is incomplete', async (_name, lines) => {
  expect(await check(lines)).toMatchObject({
    status: 3,
    stdout: expect.stringContaining('? incomplete: no actor receives a message from another'),
  });
  const report = TraceReport.parse(JSON.parse((await check(lines, '--json')).stdout));
  expect([report.vacuous, report.assumptions]).toEqual([true, undefined]);
});

test.each([
  ['a delivery', [paxos, timesOut, receives], []],
  [
    'a delivery within the only node',
    [{ ...paxos, nodes: { n1: ['a1', 'p1', 'l1'] } }, timesOut, receives],
    [],
  ],
  [
    'a proposal within a node that is a quorum by itself',
    [
      { ...paxos, nodes: { n1: ['a1', 'p1'], n2: ['l1'] } },
      timesOut,
      receives,
      { event: 'received', actor: 'p1', message: promise },
      { ...receives, message: { type: 'accept', from: 'p1', ballot, value: 'v1' } },
    ],
    [],
  ],
  [
    'a hidden delivery',
    [paxos, timesOut, { event: 'sent', actor: 'a1', sent: [promise] }],
    ['--bridge', '1'],
  ],
  ['a Raft vote', [raft('s1', 's2'), campaigns, step('s2', 'follower', { message: request })], []],
  ['a single Raft server that leads', [raft('s1'), step('s1', 'candidate'), step('s1', 'leader')], []],
  ['a request that reaches another server of etcd', recordEtcdCampaign('2'), []],
])('a trace with %s holds', async (_name, lines, options) => {
  expect(await check(lines, ...options)).toMatchObject({ status: 0 });
});

test('a wrong line is a violation even if no message arrives', async () => {
  expect(await check([raft('s1', 's2'), campaigns, step('s2', 'candidate')])).toMatchObject({ status: 1 });
});
