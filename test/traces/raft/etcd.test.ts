/** Rules specific to traces of etcd's library: bootstrapping a cluster, and reconfiguration. */
import { describe, expect, test } from 'vitest';
import { checkedEtcd, EtcdTrace } from './etcd.ts';

const refused = ({ lines }: EtcdTrace) => {
  const { refusal, explained } = checkedEtcd(lines);
  return refusal
    ? `${refusal.line - lines.length - 1}: ${refusal.because}: ${refusal.allowed}`
    : explained - lines.length;
};

/** A cluster of three in which 1 leads in term 2, and has committed its first entry. */
function led(): EtcdTrace {
  const trace = new EtcdTrace();
  trace.found('1', '2', '3');
  trace.event('1', 'BecomeCandidate', { role: 'Candidate', term: 2, vote: '1' });
  trace.message('MsgVoteResp', '1', '1');
  trace.message('MsgVote', '1', '2', { index: 3, logTerm: 1 });
  trace.event('2', 'BecomeFollower', { term: 2 });
  trace.message('MsgVoteResp', '2', '1');
  trace.event('2', 'Ready', { vote: '1' });
  trace.event('1', 'BecomeLeader', { role: 'Leader' });
  trace.event('1', 'Replicate');
  replicate(trace, 4);
  return trace;
}

/** Entries up to an index reach server 2, and are committed. */
function replicate(trace: EtcdTrace, index: number) {
  trace.message('MsgAppResp', '1', '1', { index }, { log: index });
  trace.message('MsgApp', '1', '2', { index: 3, logTerm: 1, entries: index - 3, commit: index - 1 });
  trace.message('MsgAppResp', '2', '1', { index }, { log: index, commit: index - 1 });
  trace.event('1', 'Commit', { commit: index });
}

const change = (...changes: [string, string][]) => ({
  prop: { cc: { changes: changes.map(([nid, action]) => ({ nid, action })) } },
});

test('accepts a cluster that bootstraps and elects a leader', () => {
  expect(refused(led())).toBe(0);
});

test('refuses servers that bootstrap with different configurations', () => {
  const trace = new EtcdTrace();
  trace.found('1', '2');
  const other = new EtcdTrace();
  other.found('3', '2');
  trace.lines.push(...other.lines);
  expect(refused(trace)).toMatch(
    /^-9: it bootstraps with the configuration \{3, 2\}: \{1, 2\}, the configuration with which 2 is bootstrapped$/,
  );
});

/** Records that server `nid` applies a new configuration, and then reports it. */
function goOver(trace: EtcdTrace, nid: string, servers: string[], former: string[] = []) {
  trace.event(nid, 'ApplyConfChange', {}, { prop: { cc: { newconf: servers } } });
  trace.event(nid, 'Ready', { conf: [servers, former] });
}

test('each bootstrap entry must add exactly one server', () => {
  const trace = new EtcdTrace();
  trace.found('1', '2');
  Object.assign(trace.lines[4]?.event ?? {}, { prop: { cc: { newconf: ['1', '2'] } } });
  expect(refused(trace)).toContain(': it bootstraps with the configuration {1, 2}: {} plus one server');
});

test('only leaders append entries', () => {
  const trace = led();
  trace.event('2', 'Replicate');
  expect(refused(trace)).toMatch(/^-1: it appends an entry/);
});

describe('the configuration', () => {
  test('changes when the entry is committed', () => {
    const trace = led();
    trace.event('1', 'ChangeConf', {}, change(['3', 'RemoveServer']));
    replicate(trace, 5);
    goOver(trace, '1', ['1', '2']);
    expect(refused(trace)).toBe(0);
    replicate(trace, 6);
    goOver(trace, '2', ['1', '2']);
    expect(refused(trace)).toBe(0);
    goOver(trace, '1', ['1', '2', '3']);
    expect(refused(trace)).toMatch(
      /^-2: its configuration becomes \{1, 2, 3\}: \{1, 2\}, or the configuration of a later committed/,
    );
  });

  test('does not change before the entry is committed', () => {
    const trace = led();
    trace.event('1', 'ChangeConf', {}, change(['3', 'RemoveServer']));
    trace.event('1', 'ApplyConfChange', { log: 5 }, { prop: { cc: { newconf: ['1', '2'] } } });
    expect(refused(trace)).toMatch(
      /^-1: its configuration becomes \{1, 2\}: \{1, 2, 3\}, or the configuration of a later committed/,
    );
  });

  test('does not change without an ApplyConfChange event', () => {
    const trace = led();
    trace.event('2', 'Ready', { conf: [['1', '2'], []] });
    expect(refused(trace)).toMatch(/^-1: its configuration becomes/);
  });

  test('is changed only by a leader, one change at a time', () => {
    const trace = led();
    trace.event('1', 'ChangeConf', {}, change(['4', 'AddNewServer']));
    expect(refused(trace)).toBe(0);
    trace.event('1', 'ChangeConf', { log: 5 }, change(['5', 'AddNewServer']));
    expect(refused(trace)).toMatch(
      /^-1: it changes the configuration while entry 5, which may be another change, is not/,
    );
    const other = led();
    other.event('2', 'ChangeConf', {}, change(['4', 'AddNewServer']));
    expect(refused(other)).toMatch(/^-1: it changes the configuration without being a leader/);
  });

  describe('when joint', () => {
    const all = ['1', '2', '3', '4', '5'];
    function joint(): EtcdTrace {
      const trace = led();
      trace.event('1', 'ChangeConf', {}, change(['4', 'AddNewServer'], ['5', 'AddNewServer']));
      replicate(trace, 5);
      goOver(trace, '1', all, ['1', '2', '3']);
      return trace;
    }

    test('needs a majority of the new servers', () => {
      const trace = joint();
      expect(refused(trace)).toBe(0);
      replicate(trace, 6);
      expect(refused(trace)).toMatch(/^-1: it has committed entry 6, which only 1, 2 is known to have/);
    });

    test.each([
      [
        'and one of the former ones',
        ['4', '5'],
        /^-1: it has committed entry 6, which only 1, 4, 5 is known to/,
      ],
      ['and ends with an entry that has no line', ['4', '2'], 0],
    ])('%s', (_, followers, expected) => {
      const trace = joint();
      trace.message('MsgAppResp', '1', '1', { index: 6 }, { log: 6 });
      for (const nid of followers) {
        if (nid !== '2') join(trace, nid);
        trace.message('MsgApp', '1', nid, { entries: 6, commit: 5 });
        if (nid !== '2') trace.event(nid, 'BecomeFollower', { term: 2 });
        trace.message('MsgAppResp', nid, '1', { index: 6 }, { log: 6, commit: 5 });
      }
      trace.event('1', 'Commit', { commit: 6 });
      if (expected === 0) goOver(trace, '1', all);
      const found = refused(trace);
      if (expected === 0) expect(found).toBe(0);
      else expect(found).toMatch(expected as RegExp);
    });
  });

  test('may add a single server by a joint change', () => {
    const trace = led();
    trace.event('1', 'ChangeConf', {}, change(['4', 'AddNewServer']));
    replicate(trace, 5);
    goOver(trace, '1', ['1', '2', '3', '4'], ['1', '2', '3']);
    expect(refused(trace)).toBe(0);
    trace.event('1', 'Ready', {
      conf: [
        ['1', '2', '3', '4'],
        ['1', '2'],
      ],
    });
    expect(refused(trace)).toMatch(/^-1: its configuration becomes/);
  });
});

/** A server starts without a log. */
function join(trace: EtcdTrace, nid: string) {
  trace.event(nid, 'InitState');
  trace.event(nid, 'ApplyConfChange', {}, { prop: { cc: {} } });
  trace.event(nid, 'BecomeFollower');
}

describe('a server that restarts', () => {
  /** Server 2 restarts; its first lines do not mention its term and vote yet. */
  function restarted(state: { term?: number; vote?: string; log?: number; commit?: number }) {
    const trace = led();
    trace.event('2', 'InitState', { term: 0, vote: '0', conf: [[], []] });
    trace.event('2', 'ApplyConfChange', {}, { prop: { cc: { newconf: ['1', '2', '3'] } } });
    trace.event('2', 'BecomeFollower', { term: 2, vote: '1', conf: [['1', '2', '3'], []], ...state });
    return refused(trace);
  }

  test('must keep the state that it has confirmed to others', () => {
    expect(restarted({})).toBe(0);
    expect(restarted({ commit: 0 })).toBe(0);
    expect(restarted({ term: 1, vote: '0' })).toMatch(/^-1: it restarts in term 1: term 2/);
    expect(restarted({ vote: '0' })).toMatch(/^-1: it restarts with no vote in term 2: its vote for 1/);
    expect(restarted({ log: 3 })).toMatch(/^-1: it restarts with a log that ends with entry 3: entry 4/);
    expect(restarted({ commit: 4 })).toMatch(/^-1: it restarts with entry 4 committed: at most entry 3/);
  });

  test('may lose state that it has not confirmed to others', () => {
    const trace = led();
    trace.event('3', 'BecomeCandidate', { role: 'Candidate', term: 2, vote: '3' });
    // A request confirms nothing.
    trace.message('MsgVote', '3', '2', { index: 3, logTerm: 1 });
    trace.event('3', 'InitState', { role: 'Follower', term: 0, vote: '0' });
    trace.event('3', 'BecomeFollower', { term: 1 });
    expect(refused(trace)).toBe(0);
  });
});

test('a received message may match the earlier of two equal sent messages', () => {
  const trace = led();
  trace.message('MsgApp', '1', '2', { index: 4, logTerm: 2, entries: 1, commit: 4 }, { log: 5 });
  trace.message('MsgAppResp', '2', '1', { index: 4 }, { log: 5 });
  trace.event('2', 'InitState', { term: 0, vote: '0' });
  trace.event('2', 'BecomeFollower', { term: 2, vote: '1', log: 4 });
  expect(refused(trace)).toBe(0);
});

describe('in a new term', () => {
  test('earlier votes do not count', () => {
    const trace = new EtcdTrace();
    trace.found('1', '2', '3');
    trace.event('1', 'BecomeCandidate', { role: 'Candidate', term: 2, vote: '1' });
    trace.message('MsgVoteResp', '1', '1');
    trace.event('1', 'BecomeCandidate', { term: 3 });
    trace.message('MsgVote', '1', '2', { index: 3, logTerm: 1 });
    trace.event('2', 'BecomeFollower', { term: 3 });
    trace.message('MsgVoteResp', '2', '1');
    trace.event('1', 'BecomeLeader', { role: 'Leader' });
    expect(refused(trace)).toMatch(/^-1: it becomes leader with the votes of 2:/);
  });

  test('a follower may not acknowledge entries that it has not matched with the new leader', () => {
    const trace = led();
    trace.event('3', 'BecomeCandidate', { role: 'Candidate', term: 2, vote: '3' });
    trace.event('3', 'BecomeCandidate', { term: 3 });
    trace.message('MsgVote', '3', '2', { index: 3, logTerm: 1 });
    trace.event('2', 'BecomeFollower', { term: 3, vote: '0' });
    trace.message('MsgAppResp', '2', '3', { index: 4 });
    expect(refused(trace)).toMatch(
      /^-2: it reports that it has its leader's log up to entry 4: at most entry 3/,
    );
  });

  test('a leader may not reconfigure before its log is committed', () => {
    const trace = led();
    trace.event('1', 'Replicate');
    trace.event('1', 'BecomeFollower', { role: 'Follower', log: 5 });
    trace.event('1', 'BecomeCandidate', { role: 'Candidate', term: 3 });
    trace.message('MsgVoteResp', '1', '1');
    trace.message('MsgVote', '1', '2', { index: 5, logTerm: 2 });
    trace.event('2', 'BecomeFollower', { term: 3, vote: '0' });
    trace.message('MsgVoteResp', '2', '1');
    trace.event('1', 'BecomeLeader', { role: 'Leader' });
    expect(refused(trace)).toBe(0);
    trace.event('1', 'ChangeConf', {}, change(['3', 'RemoveServer']));
    expect(refused(trace)).toMatch(/^-1: it changes the configuration while entry 5/);
  });
});

test('a candidate may not accept entries', () => {
  const trace = led();
  trace.event('3', 'BecomeCandidate', { role: 'Candidate', term: 2, vote: '3' });
  trace.message('MsgApp', '1', '3', { index: 3, logTerm: 1, entries: 1, commit: 4 });
  trace.event('3', 'Ready', { log: 4 });
  expect(refused(trace)).toMatch(/^-1: its log ends with entry 4/);
});

test('a server may learn a term from an unlogged message only if that term exists', () => {
  const trace = led();
  trace.event('3', 'Ready', { role: 'PreCandidate' });
  trace.event('3', 'BecomeFollower', { role: 'Follower', term: 2 });
  expect(refused(trace)).toBe(0);
  trace.event('3', 'BecomeFollower', { term: 3 });
  expect(refused(trace)).toMatch(/^-1: it is in term 3, but has received no message of that term/);
});

describe('a trace that starts in an existing cluster', () => {
  /** @param snapshot the index of the last entry in a snapshot, of 40 */
  function older(snapshot: number, ...servers: string[]): EtcdTrace {
    const trace = new EtcdTrace();
    for (const nid of ['1', '2']) {
      trace.event(nid, 'InitState', { log: 40, commit: snapshot });
      trace.event(nid, 'ApplyConfChange', {}, { prop: { cc: { newconf: servers } } });
      trace.event(nid, 'BecomeFollower', { term: 7, commit: 40, conf: [servers, []] });
    }
    return trace;
  }

  test('may have entries of earlier terms, but none beyond the initial log', () => {
    const trace = older(30, '1', '2');
    trace.event('1', 'BecomeCandidate', { role: 'Candidate', term: 8, vote: '1' });
    trace.message('MsgVote', '1', '2', { index: 40, logTerm: 6 });
    expect(refused(trace)).toBe(0);
    trace.message('MsgVote', '1', '2', { index: 41, logTerm: 6 });
    expect(refused(trace)).toMatch(/^-2: it reports that its log ends with entry 41 of term 6/);
  });

  test('may not have uncommitted entries of a later term', () => {
    const trace = older(30, '1', '2');
    for (const { event } of trace.lines) event.state.commit = Math.min(event.state.commit, 38);
    trace.event('1', 'BecomeCandidate', { role: 'Candidate', term: 8, vote: '1', commit: 38 });
    trace.message('MsgVote', '1', '2', { index: 40, logTerm: 8 });
    expect(refused(trace)).toMatch(/^-2: it reports that its log ends with entry 40 of term 8/);
  });

  test('may apply earlier reconfigurations only if they are not in the snapshot', () => {
    const trace = older(30, '1', '2', '3');
    goOver(trace, '2', ['1', '2']);
    expect(refused(trace)).toBe(0);
    trace.event('1', 'Ready', { conf: [['1'], []] });
    expect(refused(trace)).toMatch(/^-1: its configuration becomes \{1\}/);
    // All entries are in the snapshot, and applied.
    const other = older(40, '1', '2', '3');
    goOver(other, '2', ['1', '2']);
    expect(refused(other)).toMatch(/^-2: its configuration becomes \{1, 2\}/);
  });
});
