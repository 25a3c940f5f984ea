/**
 * The environment of the server under test: every event that the server may receive if all other servers
 * satisfy their lemmas (spec/verification/README.md#one-raft-server). The environment assumes only this:
 *
 * - The log of a leader satisfies Log Matching with the log of the server.
 * - The log of a leader whose term is not over has the entries that the server has committed.
 * - No other server leads a term while this server leads that term.
 * - A response does not come from the future: it belongs to a term, an index or a query that has been reached.
 * - Each query has a new id.
 *
 * Everything else is arbitrary, so the environment also offers events that no real run has.
 */
import type { ActorId } from '../../../ballot.ts';
import type { Entry, Log } from '../../../raft/log.ts';
import type { RaftMessage } from '../../../raft/message.ts';
import { type Cluster, currentMembers, entryTerm, isSingleChange, type OpenEvent } from './definitions.ts';

/** The bounds of an environment. */
export interface Domain {
  readonly servers: number;
  readonly terms: number;
  /** The maximum length of a log. */
  readonly entries: number;
  /**
   * The initial members, followed by the lists of members that a change may name. By default, all servers are
   * members and there are no changes.
   */
  readonly memberships?: readonly (readonly ActorId[])[];
  readonly snapshots?: boolean;
  readonly preVote?: boolean;
  readonly queries?: number;
}

/** The part of a server's state and history on which the possible events depend. */
export interface ServerProgress {
  readonly term: number;
  readonly log: Log;
  readonly commit: number;
  readonly isLeader: boolean;
  readonly queryCount: number;
}

/** Resolves the choices of the environment: an exhaustive search keeps all options, and a walk keeps one. */
export interface Chooser {
  /**
   * Returns the options to explore. An exhaustive search keeps all options, or only the first
   * `representatives` options if that is given. A random walk picks one of all the options.
   */
  choose<T>(options: readonly T[], representatives?: number): readonly T[];
  /** Chooses the term of a message, from 1 to `maxTerm`. */
  chooseTerm(currentTerm: number, maxTerm: number): readonly number[];
}

/** Returns the events of one kind that are possible in the server's current state. */
export type EventSource = (progress: ServerProgress) => readonly OpenEvent[];

/** Everything that is needed to generate events: the cluster, the bounds and the way of choosing. */
interface EnvironmentSetting extends Chooser {
  readonly cluster: Cluster;
  readonly domain: Domain;
}

/** Returns the integers from `first` to `last`, inclusive. */
export function range(first: number, last: number): number[] {
  const numbers = [];
  for (let number = first; number <= last; number++) numbers.push(number);
  return numbers;
}

export const deliver = (message: RaftMessage): OpenEvent => ({ type: 'receive', message });

/**
 * Chooses the command for an index. The command depends on the index and not on the term. A random walk may
 * also choose `x`, so that equal commands occur at different indices.
 */
function chooseCommand({ choose }: EnvironmentSetting, index: number): readonly string[] {
  return choose([`x${index}`, 'x'], 1);
}

/** Chooses an index up to `nearIndex`. A walk also chooses the highest index of the domain. */
function chooseIndex({ domain, choose }: EnvironmentSetting, nearIndex: number): readonly number[] {
  const near = range(0, Math.min(nearIndex, domain.entries));
  return choose([...near, domain.entries], near.length);
}

/** Returns the logs that extend `log` by at least one entry, where each new entry has one of `terms`. */
function extendLog(setting: EnvironmentSetting, log: Log, terms: readonly number[]): Log[] {
  const { cluster, domain, choose } = setting;
  if (log.length >= domain.entries) return [];
  const members = currentMembers(cluster, log);
  const changes = (domain.memberships ?? []).filter((next) => isSingleChange(members, next));
  const contents: Omit<Entry, 'term'>[] = [
    ...chooseCommand(setting, log.length + 1).map((command) => ({ command })),
    ...choose(changes).map((next) => ({ command: 'change', members: next })),
  ];
  return choose(terms.filter((term) => term >= entryTerm(log, log.length))).flatMap((term) =>
    choose(contents).flatMap((content) => {
      const longer = [...log, { term, ...content }];
      return choose([true, false]).flatMap((ends) => (ends ? [longer] : extendLog(setting, longer, terms)));
    }),
  );
}

/**
 * Returns the prefixes of the logs that the leader of `leaderTerm` may have. Each one is a prefix of the
 * server's log, optionally followed by entries that the server does not have.
 */
function leaderPrefixes(
  setting: EnvironmentSetting,
  { term, log, commit }: ServerProgress,
  leaderTerm: number,
): Log[] {
  const { choose } = setting;
  const sharedLengths = range(0, log.length).filter((length) => entryTerm(log, length) <= leaderTerm);
  // The longest shared prefix forms its own group, so that a walk picks it often and the log grows.
  const lengths = choose([sharedLengths.slice(0, -1), sharedLengths.slice(-1)]).flatMap((group) =>
    choose(group),
  );
  return lengths.flatMap((length) => {
    const shared = log.slice(0, length);
    // A current leader has all committed entries, so its log cannot diverge before the commit index.
    if (leaderTerm >= term && length < commit) return [shared];
    // By Log Matching, logs that differ at an index have no term in common from that index on.
    const terms = range(1, leaderTerm).filter((newTerm) =>
      log.slice(length).every((entry) => entry.term !== newTerm),
    );
    return choose([false, true]).flatMap((differs) =>
      differs ? extendLog(setting, shared, terms) : [shared],
    );
  });
}

/** Calls `build` for each leader that may send a request, and for each prefix of that leader's log. */
function leaderRequests(
  setting: EnvironmentSetting,
  build: (envelope: { from: ActorId; to: ActorId[]; term: number }, prefix: Log) => RaftMessage[],
): EventSource {
  const { cluster, domain, choose, chooseTerm } = setting;
  return (progress) =>
    chooseTerm(progress.term, domain.terms)
      .filter((term) => term !== progress.term || !progress.isLeader)
      .flatMap((term) =>
        choose(cluster.others, 1).flatMap((from) =>
          leaderPrefixes(setting, progress, term).flatMap((prefix) =>
            build({ from, to: [cluster.id], term }, prefix).map(deliver),
          ),
        ),
      );
}

function appendRequests(setting: EnvironmentSetting): EventSource {
  const { choose } = setting;
  return leaderRequests(setting, (envelope, prefix) =>
    choose(range(0, prefix.length)).flatMap((prevIndex) =>
      chooseIndex(setting, prefix.length + 1).map((commit) => ({
        type: 'append',
        ...envelope,
        prevIndex,
        prevTerm: entryTerm(prefix, prevIndex),
        entries: prefix.slice(prevIndex),
        commit,
      })),
    ),
  );
}

function voteRequests(setting: EnvironmentSetting, type: 'request-vote' | 'request-pre-vote'): EventSource {
  const { cluster, domain, choose, chooseTerm } = setting;
  return (progress) =>
    chooseTerm(progress.term, domain.terms).flatMap((term) =>
      choose(cluster.others, 2).flatMap((from) =>
        chooseIndex(setting, progress.log.length + 2).flatMap((lastIndex) =>
          choose(lastIndex === 0 ? [0] : range(1, term - 1)).map((lastTerm) =>
            deliver({ type, from, to: [cluster.id], term, lastIndex, lastTerm }),
          ),
        ),
      ),
    );
}

/** Calls `build` for each other server, and for each term up to `termsAhead` after the term of the server. */
function responses(
  { cluster, domain, choose, chooseTerm }: EnvironmentSetting,
  termsAhead: number,
  build: (
    envelope: { from: ActorId; to: ActorId[]; term: number },
    progress: ServerProgress,
  ) => RaftMessage[],
): EventSource {
  return (progress) =>
    chooseTerm(progress.term, Math.min(progress.term + termsAhead, domain.terms)).flatMap((term) =>
      choose(cluster.others).flatMap((from) =>
        build({ from, to: [cluster.id], term }, progress).map(deliver),
      ),
    );
}

/** Returns the sources of the events of basic Raft, without extensions. */
function coreSources(setting: EnvironmentSetting): EventSource[] {
  const { cluster, domain, choose } = setting;
  return [
    ({ term }) => (term < domain.terms ? [{ type: 'time-out' }] : []),
    ({ log }) =>
      log.length < domain.entries
        ? chooseCommand(setting, log.length + 1).map((command) => ({ type: 'command', command }))
        : [],
    () => [{ type: 'crash', actors: [cluster.id] }],
    voteRequests(setting, 'request-vote'),
    responses(setting, 0, (envelope) => [{ type: 'vote', ...envelope }]),
    appendRequests(setting),
    responses(setting, 0, (envelope, { term, log }) =>
      // The log of an earlier term may have been longer. Every log matches at index 0.
      choose(range(0, envelope.term < term ? domain.entries : log.length)).flatMap((index) =>
        choose(index === 0 ? [true] : [true, false]).map((success) => ({
          type: 'appended',
          ...envelope,
          success,
          index,
        })),
      ),
    ),
  ];
}

function extensionSources(setting: EnvironmentSetting): EventSource[] {
  const { cluster, domain, choose, chooseTerm } = setting;
  const { memberships, snapshots, preVote, queries = 0 } = domain;
  const sources: EventSource[] = [];
  if (memberships)
    sources.push(({ log }) => {
      if (log.length >= domain.entries) return [];
      // Single changes form their own group, so that a random walk picks them often.
      const isSingle = (members: readonly ActorId[]) => isSingleChange(currentMembers(cluster, log), members);
      const groups = [memberships.filter(isSingle), memberships.filter((members) => !isSingle(members))];
      return choose(groups).flatMap((group) => choose(group).map((members) => ({ type: 'change', members })));
    });
  if (snapshots)
    sources.push(
      () => [{ type: 'compact' }],
      leaderRequests(setting, (envelope, applied) =>
        applied.length > 0 ? [{ type: 'snapshot', ...envelope, applied }] : [],
      ),
    );
  if (preVote)
    sources.push(
      voteRequests(setting, 'request-pre-vote'),
      responses(setting, 1, (envelope) => [{ type: 'pre-vote', ...envelope }]),
    );
  if (queries > 0)
    sources.push(
      ({ queryCount }) => (queryCount < queries ? [{ type: 'query', query: queryCount + 1 }] : []),
      (progress) =>
        chooseTerm(progress.term, domain.terms).flatMap((term) =>
          choose(cluster.others, 1).flatMap((from) =>
            choose(range(1, queries)).map((query) =>
              deliver({ type: 'ping', from, to: [cluster.id], term, query }),
            ),
          ),
        ),
      responses(setting, domain.terms, (envelope, { queryCount }) =>
        choose(range(Math.max(1, queryCount - 2), queryCount)).map((query) => ({
          type: 'pong',
          ...envelope,
          query,
        })),
      ),
    );
  return sources;
}

/** Returns one source for each kind of event that the domain enables. */
export function eventSources(cluster: Cluster, domain: Domain, chooser: Chooser): EventSource[] {
  const setting = { ...chooser, cluster, domain };
  return [...coreSources(setting), ...extensionSources(setting)];
}
