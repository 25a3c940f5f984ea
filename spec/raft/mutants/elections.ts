import { assuming, misreading } from '../../mutant.ts';
import { lead, vote } from '../election.ts';
import { server } from '../server.ts';
import { type ServerRule, ServerState } from '../states.ts';
import { type RaftMutant, withRules } from './mutant.ts';

/** Votes as if it had not voted yet. */
const votesAgain: ServerRule = (context, state, event) =>
  vote(context, state.role === 'follower' ? { ...state, vote: null } : state, event);

/** Votes as if its own log were empty. */
const comparesNothing = assuming(vote, () => ({ log: [] }));

/** Votes as if the last entries of both logs were of one term. */
const comparesLengths = misreading(vote, 'request-vote', (_, { log }) => ({
  lastTerm: log.at(-1)?.term ?? 0,
}));

/** Counts a vote of any term for its current term. */
const countsOldVotes = misreading(lead, 'vote', (_, { term }) => ({ term }));

/** On election, truncates its log to the committed entries. */
const rollsBack: ServerRule = (context, state, event) =>
  lead(context, { ...state, log: state.log.slice(0, state.commit) }, event);

/** Bugs in voting and in persistent state. */
export const elections: readonly RaftMutant[] = [
  {
    name: 'votes-twice',
    breaks: 'A follower votes for several candidates in one term.',
    who: 'akka-raft (#56), Zeebe (camunda#5356), CCF (#8094), where something else than a new term erased the vote.',
    source: 'https://github.com/camunda/camunda/issues/5356',
    server: withRules({ vote: votesAgain }),
    smallest: { campaigns: [1, 1, 0] },
  },
  {
    name: 'votes-for-any-log',
    breaks: 'A server votes without comparing logs.',
    who: 'akka-raft (#30), jgroups-raft (#14): the restriction of section 5.4.1 was left for later.',
    source: 'https://github.com/jgroups-extras/jgroups-raft/issues/14',
    server: withRules({ vote: comparesNothing }),
    smallest: { campaigns: [1, 1, 0] },
  },
  {
    name: 'longer-log-wins',
    breaks: 'A server compares the lengths of the logs, and not the terms of their last entries.',
    who: 'noraft (#22).',
    source: 'https://github.com/sile/noraft/pull/22',
    server: withRules({ vote: comparesLengths }),
    smallest: { campaigns: [2, 1, 0] },
  },
  {
    name: 'old-votes-counted',
    breaks: 'A candidate counts votes of an earlier election.',
    who: 'little-raft (#44).',
    source: 'https://github.com/andreev-io/little-raft/issues/44',
    server: withRules({ lead: countsOldVotes }),
    smallest: { campaigns: [2, 1, 0] },
  },
  {
    name: 'vote-not-durable',
    breaks: 'A server that restarts knows its term, and has forgotten for whom it has voted in it.',
    who: 'raft-java (#57), NodeDB (#161).',
    source: 'https://github.com/NodeDB-Lab/nodedb/issues/161',
    server: { ...server, durable: ServerState.pick({ term: true, log: true }) },
    smallest: { campaigns: [1, 1, 0], crashes: 1 },
  },
  {
    name: 'term-not-durable',
    breaks: 'A server that restarts has its log, and begins with term 0 again.',
    who: 'raft-java (#57): the term of an election that it begins is in memory only.',
    source: 'https://github.com/wenweihu86/raft-java/issues/57',
    server: { ...server, durable: ServerState.pick({ log: true }) },
    smallest: { campaigns: [1, 1, 0], crashes: 1 },
  },
  {
    name: 'log-not-durable',
    breaks: 'A server that restarts knows its term and vote, and has lost its log.',
    who: 'Implementations that answer while the entries are still on their way to the disk.',
    server: { ...server, durable: ServerState.pick({ term: true, vote: true }) },
    smallest: { campaigns: [1, 1, 0], crashes: 1 },
  },
  {
    name: 'rolled-back-when-elected',
    breaks: 'A new leader deletes what it does not know to be committed.',
    who: 'CCF (#589).',
    source: 'https://github.com/microsoft/CCF/issues/589',
    server: withRules({ lead: rollsBack }),
    smallest: { campaigns: [1, 1, 0] },
  },
];
