/** Single steps of a server, mainly in clusters of five, which have too many runs to search. */

import { describe, expect, test } from 'vitest';
import { searchSystem } from '../../../model-check/internal.ts';
import { type RaftMutant, raftMutants, raftMutated } from '../../../spec/index.ts';
import { isUpToDate } from '../../../spec/raft/election.ts';
import { merged } from '../../../spec/raft/replication.ts';
import { server } from '../../../spec/raft/server.ts';
import { restart } from '../../../spec/role.ts';
import { appended, log, others, receive, s1, vote } from './server.ts';

test.each([
  ['x1 x1', 'y2', false],
  ['y2', 'x1 x1', true],
  ['x1', 'x1 x1', false],
  ['x1 x1', 'x1', true],
  ['x1', 'x1', true],
  ['', 'x1', false],
])('a candidate with %o is up to date for a voter with %o: %o', (candidate, voter, expected) => {
  const last = { lastIndex: log(candidate).length, lastTerm: log(candidate).at(-1)?.term ?? 0 };
  expect(isUpToDate(last, log(voter))).toBe(expected);
});

test.each([
  ['x1 x1 x1', 0, 'x1', 'x1 x1 x1'],
  ['x1 x1 x1', 1, 'y2', 'x1 y2'],
  ['x1', 1, 'x1 y2', 'x1 x1 y2'],
  ['x1 x1', 1, '', 'x1 x1'],
])('merging into %o after index %i the entries %o gives %o', (before, prevIndex, entries, after) =>
  expect(merged(log(before), prevIndex, log(entries))).toEqual(log(after)),
);

describe('one of five servers', () => {
  test('becomes leader with three votes in its term, including its own', () => {
    const candidate = s1({ role: 'candidate', term: 2, vote: 's1' });
    candidate.ignores(vote('s2', 1));
    expect(candidate.takes(vote('s2', 2)).rule).toBe('count-vote');
    expect(candidate.takes(vote('s2', 2)).rule).toBe('count-vote');
    expect(candidate.takes(vote('s3', 2)).rule).toBe('lead');
    expect(candidate.state).toMatchObject({ role: 'leader', votes: [] });
  });

  test('clears its votes and match indexes when the term changes', () => {
    const candidate = s1({ role: 'candidate', term: 2, vote: 's1', votes: ['s2'] });
    candidate.takes({ type: 'time-out' });
    expect(candidate.state).toMatchObject({ role: 'candidate', term: 3, vote: 's1', votes: [] });
    const leader = s1({ role: 'leader', term: 2, vote: 's1', log: log('x2'), match: { s2: 1 } });
    const last = { lastIndex: 0, lastTerm: 0 };
    leader.takes(receive({ type: 'request-vote', from: 's2', to: ['s1'], term: 3, ...last }));
    expect(leader.state).toMatchObject({ role: 'follower', term: 3, vote: null, match: {} });
  });

  test('commits up to the highest index that a majority has acknowledged', () => {
    const leader = s1({ role: 'leader', term: 1, vote: 's1', log: log('x1 x1 x1') });
    leader.takes(appended('s2', 1, 2));
    leader.takes(appended('s3', 1, 3));
    expect(leader.state).toMatchObject({ commit: 2, match: { s3: 3 } });
  });

  test('commits the prefix that three servers store, and ignores responses from earlier terms', () => {
    const leader = s1({ role: 'leader', term: 3, vote: 's1', log: log('x1 x3 x3') });
    leader.ignores(appended('s2', 1, 2));
    leader.ignores(appended('s3', 1, 2));
    leader.takes(appended('s2', 3, 3));
    expect(leader.state).toMatchObject({ commit: 0, match: { s2: 3 } });
    const { send } = leader.takes(appended('s3', 3, 2));
    expect(send).toMatchObject([
      { type: 'reply', index: 1 },
      { type: 'reply', index: 2 },
    ]);
    // What it knows of entries that are not committed yet is kept.
    expect(leader.state).toMatchObject({ commit: 2, match: { s2: 3 } });
    leader.takes(appended('s4', 3, 3));
    expect(leader.state).toMatchObject({ commit: 3, match: {} });
  });

  test('never commits an entry of an earlier term by counting replicas', () => {
    const leader = s1({ role: 'leader', term: 3, vote: 's1', log: log('x1 x1') });
    for (const from of others) leader.ignores(appended(from, 3, 2));
  });
});

test('a server restarts as a follower with its term, vote and log', () => {
  const { state } = s1({ role: 'leader', term: 3, vote: 's1', log: log('x1'), commit: 1, match: { s2: 1 } });
  expect(restart(server, state)).toEqual({ ...server.initial, term: 3, vote: 's1', log: log('x1') });
});

test('a leader that ignores refusals is still safe', async () => {
  const mutant = raftMutants.find(({ name }) => name === 'refusal-ignored') as RaftMutant;
  const report = await searchSystem(raftMutated({ servers: 3, campaigns: [1, 1, 0], entries: 2 }, mutant));
  expect(report.verdict).toBe('holds');
});
