/**
 * Edits of Raft that a good engineer might make on purpose, each with the lemma that it breaks or the reason why
 * it does no harm. The list is model-labelled.
 */
import type { RuleEdit } from './semantic-edit.ts';

export const raftEdits: readonly RuleEdit[] = [
  {
    name: 'vote-freed-when-following',
    wanted: 'one place that resets everything about an election',
    file: 'spec/raft/states.ts',
    changes: [["role: 'follower', votes: []", "role: 'follower', vote: null, votes: []"]],
    outcome: { breaks: 'one-vote-per-term' },
  },
  {
    name: 'votes-kept-for-next-election',
    wanted: 'a faster second election, since the same servers will vote again',
    file: 'spec/raft/election.ts',
    changes: [["role: 'candidate', vote: id }", "role: 'candidate', vote: id, votes: state.votes }"]],
    outcome: { breaks: 'leader-has-quorum' },
  },
  {
    name: 'supporters-counted-not-named',
    wanted: 'no set operations: add up the responses',
    file: 'spec/raft/states.ts',
    changes: [
      ['[...new Set([...servers, id])].sort()', '[...servers, id].sort()'],
      [
        'members.filter((member) => servers.includes(member)).length',
        'servers.filter((server) => members.includes(server)).length',
      ],
    ],
    outcome: { breaks: 'campaign-follows-pre-votes' },
  },
  {
    name: 'quorum-capped-at-three',
    wanted: 'fast commits in large clusters',
    file: 'spec/raft/states.ts',
    changes: [['.length > members.length', '.length > Math.min(members.length, 5)']],
    outcome: { breaks: 'campaign-follows-pre-votes' },
  },
  {
    name: 'tie-goes-to-counting-server',
    wanted: 'an even cluster that survives the loss of half of its servers',
    file: 'spec/raft/states.ts',
    changes: [
      [
        '.length > members.length',
        '.length + (members.length > 2 && servers[0] !== members[0] ? 1 : 0) > members.length',
      ],
    ],
    outcome: { breaks: 'commit-has-quorum' },
  },
  {
    name: 'candidate-yields-to-lower-name',
    wanted: 'fewer split votes',
    file: 'spec/raft/election.ts',
    changes: [['current.vote === from))', 'current.vote === from || (current.vote === id && from < id)))']],
    outcome: { breaks: 'one-vote-per-term' },
  },
  {
    name: 'committed-prefix-compared',
    wanted: 'more successful elections: only committed entries have to survive',
    file: 'spec/raft/election.ts',
    changes: [
      ['isUpToDate(event.message, state.log)', 'isUpToDate(event.message, state.log.slice(0, state.commit))'],
    ],
    outcome: { breaks: 'vote-needs-recent-log' },
  },
  {
    name: 'much-longer-log-wins',
    wanted: 'less catching up after an election',
    file: 'spec/raft/election.ts',
    changes: [
      [
        'candidate.lastTerm > lastTerm ||',
        'candidate.lastIndex > lastIndex + 3 || candidate.lastTerm > lastTerm ||',
      ],
    ],
    outcome: { breaks: 'vote-needs-recent-log' },
  },
  {
    name: 'vote-request-can-be-forced',
    wanted: 'a transfer of leadership that skips the comparison of logs',
    file: 'spec/raft/election.ts',
    changes: [
      ['term, ...lastOf(log) };', 'term, ...lastOf(log), isTransfer: state.commit > 2 };'],
      ['if (!isUpToDate(event.message', 'if (!event.message.isTransfer && !isUpToDate(event.message'],
    ],
    outcome: { breaks: 'message-is-known' },
  },
  {
    name: 'conflict-found-by-command',
    wanted: 'no rewrite of an entry whose command is already there',
    file: 'spec/raft/replication.ts',
    changes: [
      [
        '({ term }, at) => termAt(log, prevIndex + at + 1) !== term',
        '({ command }, at) => log[prevIndex + at]?.command !== command',
      ],
    ],
    outcome: { breaks: 'acknowledgement-is-true' },
  },
  {
    name: 'conflict-overwritten-in-place',
    wanted: 'no truncation of the log file',
    file: 'spec/raft/replication.ts',
    changes: [
      ['...entries.slice(first)];', '...entries.slice(first), ...log.slice(prevIndex + entries.length)];'],
    ],
    outcome: { breaks: 'log-changes-by-request' },
  },
  {
    name: 'follower-stores-four-entries',
    wanted: 'a bounded write for each request',
    file: 'spec/raft/replication.ts',
    changes: [['entries.slice(compacted))', 'entries.slice(compacted, compacted + 4))']],
    outcome: { breaks: 'log-changes-by-request' },
  },
  {
    name: 'commit-learned-from-refused-request',
    wanted: 'followers that apply entries sooner',
    file: 'spec/raft/replication.ts',
    changes: [
      [
        'return { state: follower, send: [{ ...answer, success: false',
        'return { state: { ...follower, commit: Math.max(state.commit, Math.min(leaderCommit, state.log.length)) }, send: [{ ...answer, success: false',
      ],
    ],
    outcome: { breaks: 'follower-commit-is-revealed' },
  },
  {
    name: 'commit-index-sent-ahead',
    wanted: 'one round less until followers apply an entry',
    file: 'spec/raft/replication.ts',
    changes: [
      [
        'appendRequest(context, after, context.others',
        'appendRequest(context, { ...after, commit: state.log.length }, context.others',
      ],
    ],
    outcome: { breaks: 'append-shows-leader-log' },
  },
  {
    name: 'any-pending-acknowledgement-counts',
    wanted: 'a simpler count: every follower in `match` is ahead of the commit index',
    file: 'spec/raft/replication.ts',
    changes: [['(match[id] ?? 0) >= index', 'id in match']],
    outcome: { breaks: 'commit-has-quorum' },
  },
  {
    name: 'refusal-left-to-earlier-rule',
    wanted: 'one condition less, since `back-up` handles refusals',
    file: 'spec/raft/replication.ts',
    changes: [['!answer?.success || termAt', '!answer || termAt']],
    outcome: { breaks: 'commit-has-quorum' },
  },
  {
    name: 'members-change-when-committed',
    wanted: 'no membership to roll back when an entry is overwritten',
    file: 'spec/raft/states.ts',
    changes: [
      ['{ log }: ServerState, supporters', '{ log, commit }: ServerState, supporters'],
      ['isMajorityOf(membersOf(context, log),', 'isMajorityOf(membersOf(context, log.slice(0, commit)),'],
    ],
    outcome: { breaks: 'commit-has-quorum' },
  },
  {
    name: 'members-searched-after-snapshot',
    wanted: 'no search in entries that are compacted',
    file: 'spec/raft/states.ts',
    changes: [
      ['{ log }: ServerState, supporters', '{ log, snapshot }: ServerState, supporters'],
      ['isMajorityOf(membersOf(context, log),', 'isMajorityOf(membersOf(context, log.slice(snapshot)),'],
    ],
    outcome: { breaks: 'leader-commits' },
  },
  {
    name: 'only-last-entry-can-be-a-change',
    wanted: 'a check for a pending change in constant time',
    file: 'spec/raft/extensions/membership.ts',
    changes: [['log.slice(commit).some(', 'log.slice(commit).slice(-1).some(']],
    outcome: { breaks: 'change-is-single' },
  },
  {
    name: 'change-judged-by-size',
    wanted: 'a simpler comparison of two lists of members',
    file: 'spec/raft/extensions/membership.ts',
    changes: [
      [
        '[...a, ...b].filter((id) => a.includes(id) !== b.includes(id)).length === 1',
        'Math.abs(a.length - b.length) === 1',
      ],
    ],
    outcome: { breaks: 'change-is-single' },
  },
  {
    name: 'any-commit-establishes-leader',
    wanted: 'no wait for a commit after each election',
    file: 'spec/raft/extensions/membership.ts',
    changes: [['termAt(log, commit) === term', 'commit > 0 && termAt(log, log.length) === term']],
    outcome: { breaks: 'query-needs-commit' },
  },
  {
    name: 'suffix-kept-without-comparison',
    wanted: 'fewer entries to send again after a snapshot',
    file: 'spec/raft/extensions/snapshots.ts',
    changes: [
      ['termAt(state.log, index) === lastTerm ? state.log.slice(index) : []', 'state.log.slice(index)'],
    ],
    outcome: { breaks: 'log-changes-by-request' },
  },
  {
    name: 'snapshot-skipped-by-length',
    wanted: 'no installation for a follower whose log is long enough',
    file: 'spec/raft/extensions/snapshots.ts',
    changes: [['if (index <= state.commit)', 'if (index <= state.log.length)']],
    outcome: { breaks: 'follower-responds' },
  },
  {
    name: 'whole-log-sent-as-snapshot',
    wanted: 'a follower that catches up with one message',
    file: 'spec/raft/extensions/snapshots.ts',
    changes: [['applied: log.slice(0, snapshot)', 'applied: log']],
    outcome: { breaks: 'sent-snapshot-is-committed' },
  },
  {
    name: 'restart-applies-whole-log',
    wanted: 'a restarted server that is up to date at once',
    file: 'spec/raft/extensions/snapshots.ts',
    changes: [['commit: disk.snapshot ?? 0', 'commit: disk.snapshot ? disk.log.length : 0']],
    outcome: { breaks: 'follower-commit-is-revealed' },
  },
  {
    name: 'pre-votes-become-votes',
    wanted: 'one round less in an election',
    file: 'spec/raft/extensions/pre-vote.ts',
    changes: [
      [
        "? campaign(context, state, { type: 'time-out' })",
        "? ((effect) => ({ ...effect, state: { ...effect.state, votes: preVotes } }))(campaign(context, state, { type: 'time-out' }))",
      ],
    ],
    outcome: { breaks: 'leader-has-quorum' },
  },
  {
    name: 'pre-vote-ignores-log',
    wanted: 'a cheap pre-vote, since the real vote compares the logs',
    file: 'spec/raft/extensions/pre-vote.ts',
    changes: [[' || !isUpToDate(event.message, state.log)', '']],
    outcome: { breaks: 'pre-vote-predicts-vote' },
  },
  {
    name: 'pong-echoes-term',
    wanted: 'a response that is a copy of the request',
    file: 'spec/raft/extensions/reads.ts',
    changes: [['term: current.term, query', 'term, query']],
    outcome: { breaks: 'pong-shows-term' },
  },
  {
    name: 'query-joins-pending-round',
    wanted: 'one round of heartbeats for several queries',
    file: 'spec/raft/extensions/reads.ts',
    changes: [
      [' || state.read) return', ' ) return'],
      ['confirmed: [] }', 'confirmed: state.read?.confirmed ?? [] }'],
    ],
    outcome: { breaks: 'result-is-confirmed' },
  },
  {
    name: 'read-survives-stepping-down',
    wanted: 'no failed query when the same server is elected again',
    file: 'spec/raft/states.ts',
    changes: [['preVotes: _, read: __, ', 'preVotes: _, ']],
    outcome: { breaks: 'result-is-confirmed' },
  },
  {
    name: 'result-as-of-latest-commit',
    wanted: 'the freshest result that the leader has',
    file: 'spec/raft/extensions/reads.ts',
    changes: [['index: read.index }', 'index: state.commit }']],
    outcome: { harmless: 'A later commit index includes every entry that the read index includes.' },
  },
  {
    name: 'snapshot-sent-with-all-commits',
    wanted: 'less to send after a snapshot',
    file: 'spec/raft/extensions/snapshots.ts',
    changes: [['applied: log.slice(0, snapshot)', 'applied: log.slice(0, state.commit)']],
    outcome: { harmless: 'Every committed prefix is a valid snapshot.' },
  },
];

/** Harmful edits of Raft and of the locks that configurations of the whole system have failed to catch. */
export const onceEscapedEdits: readonly RuleEdit[] = [
  {
    name: 'supporters-not-filtered',
    wanted: 'a count without a search, since only members seem to respond',
    file: 'spec/raft/states.ts',
    changes: [['members.filter((member) => servers.includes(member)).length', 'servers.length']],
    outcome: { breaks: 'campaign-follows-pre-votes' },
  },
  {
    name: 'half-suffices',
    wanted: 'a shorter formula, which is right for odd clusters',
    file: 'spec/raft/states.ts',
    changes: [['.length > members.length', '.length >= members.length']],
    outcome: { breaks: 'campaign-follows-pre-votes' },
  },
  {
    name: 'match-survives-stepping-down',
    wanted: 'a leader that knows its followers when it is elected again',
    file: 'spec/raft/states.ts',
    changes: [['votes: [], match: {} };', 'votes: [] };']],
    outcome: { breaks: 'commit-has-quorum' },
  },
  {
    name: 'vote-freed-by-pre-vote',
    wanted: 'a clean state at the start of each election',
    file: 'spec/raft/extensions/pre-vote.ts',
    changes: [['preVotes: [] }', 'preVotes: [], vote: null }']],
    outcome: { breaks: 'one-vote-per-term' },
  },
  {
    name: 'margin-of-one-tick',
    wanted: 'a simpler safety margin, which is right for a lease of 3 ticks',
    file: 'spec/leases/locks/roles.ts',
    changes: [['Math.floor((lasts * RATES.slow) / RATES.fast)', 'lasts - 1']],
    outcome: { breaks: 'belief-is-within-lease' },
  },
];
