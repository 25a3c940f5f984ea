/**
 * Mechanical edits of the rules of Raft and of the locks that do no harm, grouped by the reason why. Each
 * edit has the form "file declaration: original code -> edited code". The reasons are model-labelled.
 */
export const raftAndLockReasons: Readonly<Record<string, readonly string[]>> = {
  'The order of the servers in a set does not matter for a majority.': [
    'spec/raft/states.ts including: [...new Set([...servers, id])].sort() -> [...new Set([...servers, id])]',
  ],
  'The rule fires more often, but the extra firings change nothing: a term that is not higher is ignored.': [
    'spec/raft/election.ts learnTerm: event.message.term > state.term ? { state: inTerm(state, event.message.term), send: [] } : undefined -> { state: inTerm(state, event.message.term), send: [] }',
    'spec/raft/election.ts learnTerm: event.message.term > state.term -> event.message.term >= state.term',
    "spec/raft/extensions/reads.ts stepDown: event.type === 'receive' && event.message.type === 'pong' && event.message.term > state.term -> event.type === 'receive' && event.message.type === 'pong'",
    'spec/raft/extensions/reads.ts stepDown: event.message.term > state.term -> event.message.term >= state.term',
  ],
  'A leader never reads its votes, and they are cleared when it steps down.': [
    'spec/raft/election.ts lead: votes: [] -> ...{}',
  ],
  'A term has one leader, so a leader receives no append request of its own term.': [
    "spec/raft/replication.ts append: term < state.term || current.role === 'leader' -> term < state.term",
  ],
  'The specification keeps compacted entries in `log`. They are committed, so comparing them finds no conflict.':
    [
      'spec/raft/replication.ts append: Math.max(0, (state.snapshot ?? 0) - prevIndex) -> 0',
      'spec/raft/replication.ts append: state.snapshot ?? 0 -> 0',
      'spec/raft/replication.ts append: compacted === 0 && termAt(state.log, prevIndex) !== prevTerm -> termAt(state.log, prevIndex) !== prevTerm',
    ],
  'The dropped condition follows from a condition that remains.': [
    'spec/raft/replication.ts catchUp: !answer || !next -> !next',
    "spec/leases/locks/actors.ts client: phase !== (event.type === 'ask' ? 'idle' : 'holds') -> false",
    'spec/leases/locks/actors.ts createRequestStep: (state as ClientState).phase === phase && (state as ClientState).requests < attempts -> (state as ClientState).requests < attempts',
  ],
  'An acknowledgement of the commit index itself is kept, but can only commit that index again.': [
    'spec/raft/replication.ts replicated: index <= state.commit -> index < state.commit',
    'spec/raft/replication.ts replicated: index > last -> index >= last',
  ],
  'Terms are only compared with each other, so the first term may be any number.': [
    'spec/raft/server.ts server: term: 0 -> term: (0) + 1',
  ],
  'A leader that is not a member steps down before it commits anything. Stepping down is always safe.': [
    'spec/raft/extensions/membership.ts resign: !effect || effect.state.commit === state.commit -> !effect',
  ],
  'A snapshot up to the commit index is always valid, even if the server already has such a snapshot.': [
    "spec/raft/extensions/snapshots.ts compact: event.type === 'compact' && state.commit > (state.snapshot ?? 0) -> event.type === 'compact'",
    'spec/raft/extensions/snapshots.ts compact: state.commit > (state.snapshot ?? 0) -> state.commit >= (state.snapshot ?? 0)',
    'spec/raft/extensions/snapshots.ts compact: state.snapshot ?? 0 -> 0',
    'spec/raft/extensions/snapshots.ts installSnapshot: index <= state.commit -> index < state.commit',
  ],
  'A candidate that asks for pre-votes may still win its current election, with the votes of that term.': [
    'spec/raft/extensions/pre-vote.ts askPreVotes: asFollower(state) -> state',
  ],
  'A new query replaces the pending query, and collects its own confirmations. The earlier query gets no reply.':
    [
      "spec/raft/extensions/reads.ts query: event.type !== 'query' || state.role !== 'leader' || state.read -> event.type !== 'query' || state.role !== 'leader'",
    ],
  'The clocks may drift further apart, and the margin of the client grows accordingly.': [
    'spec/leases/locks/roles.ts RATES: fast: 3 -> fast: (3) + 1',
  ],
  'A node reads `since` only while the lock is held.': [
    'spec/leases/locks/roles.ts createApplyRule: lock.held === null ? null : isSameLease ? state.since : now -> isSameLease ? state.since : now',
  ],
  'The client stops relying on the lock before the unrounded duration has passed, which is still early enough.':
    [
      'spec/leases/locks/roles.ts lockRules: Math.floor((lasts * RATES.slow) / RATES.fast) -> (lasts * RATES.slow) / RATES.fast',
    ],
  'A client makes one more attempt than the configuration says.': [
    'spec/leases/locks/actors.ts client: requests: 0 -> requests: (0) - 1',
    'spec/leases/locks/actors.ts createRequestStep: (state as ClientState).requests < attempts -> (state as ClientState).requests <= attempts',
  ],
  'A client does not use the time at which a reply arrives.': [
    "spec/leases/locks/actors.ts createReplyStep: actor === 'time' ? clockOf(name)(state) : sent.filter(({ to }) => to.includes(name)) -> sent.filter(({ to }) => to.includes(name))",
    'spec/leases/locks/actors.ts createReplyStep: now as number -> (now as number) + 1',
    'spec/leases/locks/actors.ts createReplyStep: now as number -> (now as number) - 1',
  ],
  'All nodes give the same reply to a request.': [
    'spec/leases/locks/actors.ts createReplyStep: find -> findLast',
  ],
};
