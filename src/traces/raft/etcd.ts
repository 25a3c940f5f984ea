/**
 * Reads the traces that etcd's Raft library (etcd-io/raft) writes when it is built with the tag `with_tla`.
 * Each event is a JSON object in a line of the application's log (log-lines.ts). This file converts each
 * event to a `FactLine`.
 */
import { z } from 'zod';
import type { Fact, FactLine, Message, State } from './facts.ts';

const Count = z.int().min(0);
const ServerId = z.string().min(1);

const ROLE_BY_ETCD_NAME = {
  StateFollower: 'follower',
  /** A server that is running a pre-vote still counts as a follower. */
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
  from: ServerId,
  to: ServerId,
  /** The number of entries. In a snapshot message, the index of the snapshot's last entry. */
  entries: Count,
  logTerm: Count,
  index: Count,
  commit: Count,
  reject: z.boolean(),
});

const commonEventFields = {
  /** The id of the server ("node id"). */
  nid: ServerId,
  /**
   * The server's hard state, which is etcd's name for the fields that it persists. The vote is "0" if the
   * server has not voted.
   */
  state: z.object({ term: Count, vote: z.string(), commit: Count }),
  role: z.enum(Object.keys(ROLE_BY_ETCD_NAME) as (keyof typeof ROLE_BY_ETCD_NAME)[]),
  /** The index of the server's last entry. */
  log: Count,
  /** The voters, and the old voters during Raft's joint consensus. The second list is otherwise empty. */
  conf: z.tuple([z.array(ServerId), z.array(ServerId)]),
};

const EtcdChange = z.object({
  nid: ServerId,
  action: z.enum(['AddNewServer', 'RemoveServer', 'AddLearner']),
});

const EtcdEvent = z.discriminatedUnion(
  'name',
  [
    z.object({
      ...commonEventFields,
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
      ...commonEventFields,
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
      ...commonEventFields,
      name: z.literal('ChangeConf'),
      /** The proposed changes; `cc` is short for "configuration change". */
      prop: z.object({ cc: z.object({ changes: z.array(EtcdChange).min(1) }) }),
    }),
    z.object({
      ...commonEventFields,
      name: z.literal('ApplyConfChange'),
      prop: z.object({ cc: z.object({ newconf: z.array(ServerId).default([]) }) }),
    }),
  ],
  {
    error: ({ code }) => (code === 'invalid_union' ? "expected an event of etcd's Raft library" : undefined),
  },
);
type EtcdEvent = z.infer<typeof EtcdEvent>;

/** An event, with the time of its line. */
export const EtcdLine = z.object({ ts: z.number().optional(), event: EtcdEvent });

/** Converts an event. */
export function toEtcdFactLine({ event, ts }: z.infer<typeof EtcdLine>): FactLine {
  const facts: Fact[] = [{ type: 'state', state: toState(event) }, ...listEventFacts(event)];
  return { actor: event.nid, event: event.name, time: ts, facts };
}

/**
 * Returns a function that removes the states that a server reports from its InitState event until its
 * BecomeFollower event, because the server has not loaded its state yet. The events must be passed in order.
 */
export function createLoadingFilter(): (line: FactLine) => FactLine {
  const loading = new Set<string>();
  return (line) => {
    const { actor, event, facts } = line;
    if (event === 'InitState') loading.add(actor);
    // Any other event ends the loading too, so that a missing line cannot hide all later states.
    else if (event !== 'ApplyConfChange') loading.delete(actor);
    return loading.has(actor) ? { ...line, facts: facts.filter(({ type }) => type !== 'state') } : line;
  };
}

/**
 * Returns the facts of an event, other than the state. Most events are logged before they take effect, so
 * their state is the state before the event.
 */
function listEventFacts(event: EtcdEvent): Fact[] {
  switch (event.name) {
    case 'InitState':
      // `hasEntries` says whether the server may have entries outside its snapshot.
      return [{ type: 'start', hasEntries: event.log > event.state.commit }];
    case 'Replicate':
      return [{ type: 'append' }];
    case 'ChangeConf': {
      const changes = event.prop.cc.changes.map(({ nid, action }) => ({
        server: nid,
        // A learner, in etcd's sense, is a server that does not vote.
        votes: action === 'AddNewServer',
      }));
      return [{ type: 'change', changes }];
    }
    case 'ApplyConfChange':
      return [{ type: 'configure', servers: event.prop.cc.newconf }];
    default: {
      if (!('msg' in event)) return [];
      const type = event.name.startsWith('Send') ? 'send' : 'receive';
      return [{ type, message: toMessage(event.msg), text: JSON.stringify(event.msg) }];
    }
  }
}

/**
 * Converts the state in an event. A server that is still loading its configuration reports no voters.
 * Pre-votes and read-index requests are not traced, but may make a server a follower in a higher term.
 * `hasUntracedTerm` therefore allows such a term without a traced message.
 */
const toState = ({ name, role, state, log, conf: [servers, oldServers] }: EtcdEvent): State => ({
  role: ROLE_BY_ETCD_NAME[role],
  term: state.term,
  vote: state.vote === '0' ? null : state.vote,
  log,
  commit: state.commit,
  ...(servers.length > 0 && { configuration: oldServers.length > 0 ? [servers, oldServers] : [servers] }),
  hasUntracedTerm: name === 'BecomeFollower',
});

/** Converts a message of etcd to a message of the Raft paper. Heartbeats and snapshots become `append`. */
function toMessage(message: z.infer<typeof EtcdMessage>): Message {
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
      // A snapshot counts as all entries from the first one, and these are all committed.
      return { ...common, type: 'append', prevIndex: 0, prevTerm: 0, entries, commit: entries };
    case 'MsgAppResp':
    case 'MsgHeartbeatResp':
      return { ...common, type: 'appended', success: !reject, index };
  }
}
