/** The rules of the extensions, one step at a time, with five servers. */
import { describe, expect, test } from 'vitest';
import { check, unreached } from '../../../model-check/index.ts';
import { raft } from '../../../spec/raft/model/system.ts';
import { server } from '../../../spec/raft/server.ts';
import { restart } from '../../../spec/role.ts';
import { appended, log, receive, s1, vote } from './server.ts';

const leading = { role: 'leader', term: 2, vote: 's1', log: log('x2'), commit: 1 } as const;
const from = (id: string, term: number) => ({ from: id, to: ['s1'], term });
const append = (prevIndex: number, prevTerm: number, entries: string) =>
  receive({ type: 'append', ...from('s2', 3), prevIndex, prevTerm, entries: log(entries), commit: 0 });

describe('membership changes', () => {
  const three = { members: ['s1', 's2', 's3'] };
  const change = (members: string) => ({ type: 'change' as const, members: members.split(',') });

  test('add or remove one server at a time, and only after a commit in the current term', () => {
    s1({ ...leading, log: log('x1') }, three).ignores(change('s1,s2'));
    s1({ ...leading, role: 'follower' }, three).ignores(change('s1,s2'));
    const leader = s1(leading, three);
    leader.ignores(change('s1,s2,s3'));
    leader.ignores(change('s1,s2,s4'));
    expect(leader.takes(change('s1,s2,s3,s4')).rule).toBe('change');
    for (const id of ['s5', 's2', 's4']) {
      leader.ignores(change('s1,s2,s4'));
      leader.takes(appended(id, 2, 2));
    }
    expect(leader.takes(change('s1,s2,s4')).rule).toBe('change');
  });

  test('are ignored if they list a server twice', () => {
    const leader = s1(leading, three);
    leader.ignores(change('s1,s1,s1,s2,s3,s4'));
    leader.ignores(change('s1,s2,s3,s3'));
    leader.ignores(change('s1,s2,s2'));
    expect(leader.takes(change('s1,s2')).rule).toBe('change');
  });

  test('a removed leader does not count itself, and steps down after the commit', () => {
    const leader = s1(leading, three);
    leader.takes(change('s2,s3'));
    leader.takes(appended('s2', 2, 2));
    expect(leader.state).toMatchObject({ role: 'leader', commit: 1 });
    leader.takes(appended('s3', 2, 2));
    expect(leader.state).toMatchObject({ role: 'follower', commit: 2, vote: 's1' });
  });

  test('the previous members apply again when a change is overwritten', () => {
    const follower = s1(leading, three);
    follower.takes(change('s1,s2'));
    follower.takes(append(1, 2, 'y3'));
    follower.takes({ type: 'time-out' });
    expect(follower.takes(vote('s4', 4)).rule).toBe('count-vote');
    expect(follower.takes(vote('s3', 4)).rule).toBe('lead');
  });

  test('miss the coverage goal change-committed if the log has no room for a change', async () => {
    const report = await check(raft({ campaigns: [1, 0, 0], memberships: 's1,s2/s1,s2,s3' }));
    expect(unreached(report).join()).toContain('change-committed');
  });
});

describe('snapshots', () => {
  const snapshot = receive({ type: 'snapshot', ...from('s2', 3), applied: log('x1 y2') });

  test.each([
    ['', 'x1 y2'],
    ['x1 y2 y2', 'x1 y2 y2'],
    ['x1 x1 x1', 'x1 y2'],
  ])('x1 y2 installed over %o is %o, also after a restart', (before, after) => {
    const follower = s1({ term: 2, log: log(before) });
    expect(follower.takes(snapshot).send).toMatchObject([{ type: 'appended', success: true, index: 2 }]);
    expect(restart(server, follower.state)).toMatchObject({
      term: 3,
      log: log(after),
      commit: 2,
      snapshot: 2,
    });
  });

  test('a snapshot from an earlier term is ignored', () => s1({ term: 4 }).ignores(snapshot));

  test('a leader sends a snapshot exactly when the next entry is compacted', () => {
    const leader = s1({ ...leading, log: log('x1 x1 x1'), commit: 2 });
    leader.takes({ type: 'compact' });
    const answers = [
      appended('s2', 2, 3, false),
      appended('s2', 2, 2, false),
      appended('s2', 2, 1),
      appended('s2', 2, 2),
    ];
    expect(answers.map((answer) => leader.takes(answer).rule)).toEqual([
      'back-up',
      'send-snapshot',
      'send-snapshot',
      'catch-up',
    ]);
  });

  test('a follower neither reads nor writes compacted entries', () => {
    const follower = s1({ term: 3, log: log('?9 ?9 x1'), commit: 3, snapshot: 3 });
    follower.takes(append(1, 1, 'x1 x1 y3'));
    expect(follower.state.log).toEqual(log('?9 ?9 x1 y3'));
  });
});

describe('pre-vote', () => {
  const granted = (id: string, term: number) => receive({ type: 'pre-vote', ...from(id, term) });
  const request = (term: number, last: number) =>
    receive({ type: 'request-pre-vote', ...from('s2', term), lastIndex: last, lastTerm: last });

  test('keeps the term and the vote until a majority grants the next term', () => {
    const asking = s1({ term: 2, vote: 's5' }, { preVote: true });
    asking.takes({ type: 'time-out' });
    asking.ignores(granted('s4', 2));
    for (const id of ['s2', 's2', 's3']) {
      expect(asking.state).toMatchObject({ term: 2, vote: 's5' });
      asking.takes(granted(id, 3));
    }
    expect(asking.state).toEqual({ ...server.initial, role: 'candidate', term: 3, vote: 's1' });
  });

  test('is cancelled by a heartbeat', () => {
    const asking = s1({ term: 3, preVotes: ['s3'] });
    asking.takes(append(0, 0, ''));
    asking.ignores(granted('s4', 4));
  });

  test('is granted for a later term and an up-to-date log, and changes nothing', () => {
    const voter = s1({ term: 1, log: log('x1') });
    const { state } = voter;
    voter.ignores(request(1, 1));
    voter.ignores(request(2, 0));
    expect(voter.takes(request(2, 1)).send).toMatchObject([{ type: 'pre-vote', term: 2 }]);
    expect(voter.state).toEqual(state);
  });
});

describe('queries', () => {
  const query = { type: 'query', query: 2 } as const;
  const pong = (id: string, term: number, query: number) =>
    receive({ type: 'pong', ...from(id, term), query });

  test('wait for a commit in the term, and for a majority in their own round', () => {
    s1({ ...leading, log: log('x1') }).ignores(query);
    const leader = s1(leading);
    leader.takes(query);
    leader.ignores(pong('s4', 2, 1));
    leader.ignores(pong('s4', 1, 2));
    const sent = ['s2', 's2', 's3'].map((id) => leader.takes(pong(id, 2, 2)).send);
    expect(sent).toMatchObject([[], [], [{ type: 'result', query: 2, index: 1 }]]);
  });

  test('fail in a later term', () => {
    const leader = s1(leading);
    leader.takes(query);
    leader.takes(pong('s2', 3, 2));
    expect(leader.state).toMatchObject({ role: 'follower', term: 3 });
    leader.ignores(pong('s3', 3, 2));
  });
});
