/**
 * A script that takes a server through every role with a long log, long requests and high terms. At each stage the
 * server is offered events whose indices lie at the ends and in the middle of its log. All events satisfy the
 * assumptions in environment.ts.
 */
import type { Log } from '../../../raft/log.ts';
import type { ServerState } from '../../../raft/states.ts';
import { type Cluster, currentMembers, entryTerm, type OpenEvent } from './definitions.ts';
import { deliver, range } from './environment.ts';
import { acknowledgeLog, appendCommands, type ServerRun, winElection } from './script-steps.ts';

export interface LongLogCase {
  /** The number of entries in the first log of the server, and in each batch. This number is even. */
  readonly batchLength: number;
  readonly firstTerm: number;
  /** Whether the server takes a snapshot of the first half of its first log. */
  readonly compacts: boolean;
}

/** The script needs five servers, of which s1, s2 and s3 are the initial members. The server under test is s2. */
export const INITIAL_MEMBERS = ['s1', 's2', 's3'];
const FOUR_MEMBERS = [...INITIAL_MEMBERS, 's4'];
const FIVE_MEMBERS = [...FOUR_MEMBERS, 's5'];

/** Returns the distinct numbers that lie between `min` and `max`, inclusive. */
const distinctBetween = (min: number, max: number, numbers: readonly number[]): number[] =>
  [...new Set(numbers)].filter((number) => number >= min && number <= max);

/** Returns the indices worth probing: both ends of the log, its middle, and the commit boundary. */
function notableIndices({ log: { length }, commit }: ServerState): number[] {
  return distinctBetween(0, length, [0, 1, commit, commit + 1, length >> 1, length - 1, length]);
}

function createEntries(term: number, firstIndex: number, count: number): Log {
  return range(firstIndex, firstIndex + count - 1).map((index) => ({ term, command: `x${index}` }));
}

/**
 * Returns requests of candidates whose logs are much shorter or longer than the server's log, and end in a
 * nearby or a distant term.
 */
function voteRequests({ id, usesPreVote }: Cluster, state: ServerState): OpenEvent[] {
  const { length } = state.log;
  const ownTerm = entryTerm(state.log, length);
  const envelope = { from: 's3', to: [id], term: state.term + 2 };
  const types = usesPreVote ? (['request-vote', 'request-pre-vote'] as const) : (['request-vote'] as const);
  const lastIndices = distinctBetween(1, Infinity, [...notableIndices(state), length + 1, 2 * length]);
  return distinctBetween(1, Infinity, [1, ownTerm - 1, ownTerm, ownTerm + 1]).flatMap((lastTerm) =>
    lastIndices.flatMap((lastIndex) =>
      types.map((type) => deliver({ type, ...envelope, lastIndex, lastTerm })),
    ),
  );
}

/**
 * Returns requests of the next leader, whose log shares a prefix with the server's log and continues with new
 * entries.
 */
function leaderRequests({ id }: Cluster, state: ServerState, batchLength: number): OpenEvent[] {
  const envelope = { from: 's3', to: [id], term: state.term + 1 };
  const events: OpenEvent[] = [];
  for (const sharedLength of distinctBetween(state.commit, Infinity, notableIndices(state)))
    for (const count of [0, 1, batchLength]) {
      const log = [
        ...state.log.slice(0, sharedLength),
        ...createEntries(envelope.term, sharedLength + 1, count),
      ];
      if (log.length > 0) events.push(deliver({ type: 'snapshot', ...envelope, applied: log }));
      for (const prevIndex of distinctBetween(0, log.length, [0, sharedLength, log.length])) {
        const part = { prevIndex, prevTerm: entryTerm(log, prevIndex), entries: log.slice(prevIndex) };
        for (const commit of [sharedLength, log.length + batchLength])
          events.push(deliver({ type: 'append', ...envelope, ...part, commit }));
      }
    }
  return events;
}

function followerResponses({ id }: Cluster, state: ServerState): OpenEvent[] {
  const envelope = { from: 's3', to: [id], term: state.term };
  return notableIndices(state).flatMap((index) =>
    (index === 0 ? [true] : [true, false]).map((success) =>
      deliver({ type: 'appended', ...envelope, success, index }),
    ),
  );
}

/** Checks the server's response to each kind of event, without advancing the run. */
function probeAll(run: ServerRun, cluster: Cluster, batchLength: number): void {
  const { state } = run.current;
  run.probe([
    ...voteRequests(cluster, state),
    ...leaderRequests(cluster, state, batchLength),
    ...followerResponses(cluster, state),
    { type: 'change', members: currentMembers(cluster, state.log).slice(0, -1) },
    { type: 'time-out' },
    { type: 'compact' },
    { type: 'crash', actors: [cluster.id] },
  ]);
}

/** Plays the script for one case, and returns the run. */
export function playLongLog(run: ServerRun, cluster: Cluster, longLogCase: LongLogCase): ServerRun {
  const { batchLength, firstTerm, compacts } = longLogCase;
  const { id, others } = cluster;
  const half = batchLength / 2;

  // As a follower, the server receives a log whose only membership change lies far from the end.
  const entries: Log = [
    ...createEntries(firstTerm, 1, 1),
    { term: firstTerm, command: 'change', members: FOUR_MEMBERS },
    ...createEntries(firstTerm, 3, half - 2),
    ...createEntries(firstTerm + 2, half + 1, half),
  ];
  const request = { from: 's1', to: [id], term: firstTerm + 3, prevIndex: 0, prevTerm: 0, entries };
  run.take(deliver({ type: 'append', ...request, commit: compacts ? half : 1 }));
  if (compacts) run.take({ type: 'compact' });
  probeAll(run, cluster, batchLength);

  // As a leader, the server commits a batch at once, and answers a query.
  winElection(run, cluster);
  appendCommands(run, batchLength);
  acknowledgeLog(run, cluster, ['s1']);
  probeAll(run, cluster, batchLength);
  acknowledgeLog(run, cluster, others);
  run.take({ type: 'query', query: 1 });
  for (const from of others)
    run.take(deliver({ type: 'pong', from, to: [id], term: firstTerm + 4, query: 1 }));

  // An uncommitted change is followed by a whole batch.
  run.take({ type: 'change', members: FIVE_MEMBERS });
  appendCommands(run, batchLength);
  probeAll(run, cluster, batchLength);
  acknowledgeLog(run, cluster, others.toReversed());
  return run;
}
