/**
 * Edits of Raft whose harm needs a large cluster, a long log or a malformed change, each with the lemma that it
 * breaks in a scripted run. The list is model-labelled.
 */
import type { RuleEdit } from './semantic-edit.ts';

export const largeRaftEdits: readonly RuleEdit[] = [
  {
    name: 'two-added-in-large-cluster',
    wanted: 'a cluster of five or more whose size stays odd',
    file: 'spec/raft/extensions/membership.ts',
    changes: [
      [
        '  [...a, ...b].filter(',
        '(a.length >= 5 && b.length === a.length + 2 && a.every((id) => b.includes(id))) || [...a, ...b].filter(',
      ],
    ],
    outcome: { breaks: 'change-is-single' },
  },
  {
    name: 'member-replaced-in-large-cluster',
    wanted: 'one change to replace a server, since the size of a quorum stays the same',
    file: 'spec/raft/extensions/membership.ts',
    changes: [
      [
        '  [...a, ...b].filter(',
        '(a.length >= 5 && b.length === a.length && a.filter((id) => !b.includes(id)).length === 1) || [...a, ...b].filter(',
      ],
    ],
    outcome: { breaks: 'change-is-single' },
  },
  {
    name: 'shrinks-to-any-majority',
    wanted: 'one change to remove several servers, if a majority of the old members stays',
    file: 'spec/raft/extensions/membership.ts',
    changes: [
      [
        '  [...a, ...b].filter(',
        '(b.length < a.length && 2 * b.length > a.length && b.every((id) => a.includes(id))) || [...a, ...b].filter(',
      ],
    ],
    outcome: { breaks: 'change-is-single' },
  },
  {
    name: 'grows-while-old-are-majority',
    wanted: 'one change to add several servers, if the old members remain a majority',
    file: 'spec/raft/extensions/membership.ts',
    changes: [
      [
        '  [...a, ...b].filter(',
        '(a.length < b.length && 2 * a.length > b.length && a.every((id) => b.includes(id))) || [...a, ...b].filter(',
      ],
    ],
    outcome: { breaks: 'change-is-single' },
  },
  {
    name: 'duplicate-members-accepted',
    wanted: 'no check of a list that an operator has written',
    file: 'spec/raft/extensions/membership.ts',
    changes: [['new Set(event.members).size !== event.members.length', 'false']],
    outcome: { breaks: 'change-is-single' },
  },
  {
    name: 'follower-caps-batch',
    wanted: 'a bound on the work for one request',
    file: 'spec/raft/replication.ts',
    changes: [['entries.slice(compacted)', 'entries.slice(compacted, compacted + 16)']],
    outcome: { breaks: 'log-changes-by-request' },
  },
  {
    name: 'follower-caps-large-batch',
    wanted: 'a generous bound on the work for one request',
    file: 'spec/raft/replication.ts',
    changes: [['entries.slice(compacted)', 'entries.slice(compacted, compacted + 1024)']],
    outcome: { breaks: 'log-changes-by-request' },
  },
  {
    name: 'log-position-packed',
    wanted: 'one comparison of two numbers in an election',
    file: 'spec/raft/election.ts',
    changes: [
      [
        'candidate.lastTerm > lastTerm || (candidate.lastTerm === lastTerm && candidate.lastIndex >= lastIndex)',
        'candidate.lastTerm * 16 + candidate.lastIndex >= lastTerm * 16 + lastIndex',
      ],
    ],
    outcome: { breaks: 'vote-needs-recent-log' },
  },
  {
    name: 'members-from-recent-entries',
    wanted: 'no scan of the whole log for the members',
    file: 'spec/raft/states.ts',
    changes: [['log.findLast(', 'log.slice(-16).findLast(']],
    outcome: { breaks: 'leader-has-quorum' },
  },
  {
    name: 'pending-change-in-recent-entries',
    wanted: 'no scan of all uncommitted entries for a change',
    file: 'spec/raft/extensions/membership.ts',
    changes: [['log.slice(commit).some(', 'log.slice(commit).slice(-256).some(']],
    outcome: { breaks: 'change-is-single' },
  },
];
