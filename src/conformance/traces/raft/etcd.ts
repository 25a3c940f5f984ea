/** The trace format of etcd's Raft library (etcd-io/raft, built with the tag `with_tla`): one line for each event, in a log of zap. */
import { z } from 'zod';
import type { Entry, Fact, Message, State } from './facts.ts';

const Count = z.int().min(0);
const Id = z.string().min(1);

const ROLES = {
  StateFollower: 'follower',
  /** It runs a pre-vote, and is a follower until then. */
  StatePreCandidate: 'follower',
  StateCandidate: 'candidate',
  StateLeader: 'leader',
} as const;

const EtcdMessage = z.looseObject({
  type: z.enum([
    'MsgVote',
    'MsgVoteResp',
    'MsgApp',
    'MsgAppResp',
    'MsgHeartbeat',
    'MsgHeartbeatResp',
    'MsgSnap',
  ]),
  term: Count,
  from: Id,
  to: Id,
  /** Of a snapshot: the index of its last entry. */
  entries: Count,
  logTerm: Count,
  index: Count,
  commit: Count,
  reject: z.boolean(),
});

const common = {
  nid: Id,
  state: z.object({ term: Count, vote: z.string(), commit: Count }),
  role: z.enum(Object.keys(ROLES) as (keyof typeof ROLES)[]),
  log: Count,
  conf: z.tuple([z.array(Id), z.array(Id)]),
};

const Change = z.object({ nid: Id, action: z.enum(['AddNewServer', 'RemoveServer', 'AddLearner']) });

const Event = z.discriminatedUnion(
  'name',
  [
    z.object({
      ...common,
      name: z.enum([
        'InitState',
        'BecomeCandidate',
        'BecomeFollower',
        'BecomeLeader',
        'Commit',
        'Replicate',
        'Ready',
      ]),
    }),
    z.object({
      ...common,
      name: z.enum([
        'SendAppendEntriesRequest',
        'ReceiveAppendEntriesRequest',
        'SendAppendEntriesResponse',
        'ReceiveAppendEntriesResponse',
        'SendRequestVoteRequest',
        'ReceiveRequestVoteRequest',
        'SendRequestVoteResponse',
        'ReceiveRequestVoteResponse',
      ]),
      msg: EtcdMessage,
    }),
    z.object({
      ...common,
      name: z.literal('ChangeConf'),
      prop: z.object({ cc: z.object({ changes: z.array(Change).min(1) }) }),
    }),
    z.object({
      ...common,
      name: z.literal('ApplyConfChange'),
      prop: z.object({ cc: z.object({ newconf: z.array(Id).default([]) }) }),
    }),
  ],
  {
    error: ({ code }) => (code === 'invalid_union' ? "expected an event of etcd's Raft library" : undefined),
  },
);
type Event = z.infer<typeof Event>;

export const EtcdLine = z.object({ tag: z.literal('trace'), ts: z.number().optional(), event: Event });

/** Reads the lines of a trace. Between its first two events, a server reports a state that it has not loaded yet. */
export function etcdReader() {
  const loading = new Set<string>();
  return (line: z.infer<typeof EtcdLine>): Entry => {
    const { event, ts } = line;
    const { nid, name } = event;
    if (name === 'InitState') loading.add(nid);
    if (name === 'BecomeFollower') loading.delete(nid);
    const state: Fact[] = loading.has(nid) ? [] : [{ type: 'state', state: stateOf(event) }];
    return { actor: nid, event: name, time: ts, facts: [...state, ...factsOf(event)] };
  };
}

/** The facts of an event other than the state: most are about to happen. */
function factsOf(event: Event): Fact[] {
  switch (event.name) {
    case 'InitState':
      return [{ type: 'start', hasEntries: event.log > event.state.commit }];
    case 'Replicate':
      return [{ type: 'append' }];
    case 'ChangeConf': {
      const changes = event.prop.cc.changes.map(({ nid, action }) => ({
        server: nid,
        votes: action === 'AddNewServer',
      }));
      return [{ type: 'change', changes }];
    }
    case 'ApplyConfChange':
      return [{ type: 'configure', servers: event.prop.cc.newconf }];
    default: {
      if (!('msg' in event)) return [];
      const type = event.name.startsWith('Send') ? 'send' : 'receive';
      return [{ type, message: messageOf(event.msg), text: JSON.stringify(event.msg) }];
    }
  }
}

/** While a server loads its configuration, it has none. Pre-votes and read-index requests have no lines, but may raise its term. */
const stateOf = ({ name, role, state, log, conf: [servers, former] }: Event): State => ({
  role: ROLES[role],
  term: state.term,
  vote: state.vote === '0' ? null : state.vote,
  log,
  commit: state.commit,
  ...(servers.length > 0 && { configuration: former.length > 0 ? [servers, former] : [servers] }),
  hasUntracedTerm: name === 'BecomeFollower',
});

function messageOf(message: z.infer<typeof EtcdMessage>): Message {
  const { type, from, to, term, index, logTerm, entries, commit, reject } = message;
  const common = { from, to, term };
  switch (type) {
    case 'MsgVote':
      return { ...common, type: 'request-vote', lastIndex: index, lastTerm: logTerm };
    case 'MsgVoteResp':
      return { ...common, type: 'vote', granted: !reject };
    case 'MsgApp':
    case 'MsgHeartbeat':
      return { ...common, type: 'append', prevIndex: index, prevTerm: logTerm, entries, commit };
    case 'MsgSnap':
      return { ...common, type: 'append', prevIndex: 0, prevTerm: 0, entries, commit: entries };
    case 'MsgAppResp':
    case 'MsgHeartbeatResp':
      return { ...common, type: 'appended', success: !reject, index };
  }
}
