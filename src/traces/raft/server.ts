/** The state that the Raft trace checker keeps for each server. */
import type { Configuration } from './configuration.ts';
import type { Message, State } from './facts.ts';
import type { Log } from './log.ts';

/** The state that must survive a crash: "Persistent state on all servers" (Figure 2 of the Raft paper). */
export interface DurableState {
  readonly term: number;
  readonly vote: string | null;
  readonly log: Log;
  /** The position of this state among the states of its server. A later state has a higher version. */
  readonly version: number;
}

/** A log as it was just before some of its entries were replaced, or before a crash. */
export type FormerLog = Pick<DurableState, 'log' | 'version'>;

/** The time from one start of a server to the next. */
export interface Lifetime {
  /** The restart that has ended this lifetime, with the logs that the disk might have had at that time. */
  restart?: { readonly state: State; readonly logs: readonly FormerLog[]; readonly next: Lifetime };
}

/** A sent message, together with the state that its sender had when sending it. */
export interface SentMessage extends DurableState {
  readonly message: Message;
  readonly lifetime: Lifetime;
}

/** The state shared by all servers. */
export interface Cluster {
  /** The highest term of any server. */
  highestTerm: number;
  /**
   * The founding members of the cluster, keyed by the name of each founder. Founders are the servers that
   * bootstrap a new cluster, and they must all agree on this list (see bootstrap.ts).
   */
  readonly founders: Map<string, readonly string[]>;
}

/** A server, as far as the lines of a trace reveal it. The rules (rules.ts) update this object in place. */
export class Server {
  readonly name: string;
  /**
   * Whether the state that a line of the trace reports is already on disk. If not, the server sends itself a
   * vote or an acknowledgement once its state is on disk, as in etcd's library, and only then counts towards
   * a majority.
   */
  readonly reportsDurableState: boolean;
  readonly cluster: Cluster;
  /** Whether no line has reported the server's state yet. */
  isNew = true;
  /** Whether the server has started or restarted, and has not reported its state since. */
  isStarting = false;
  /** Whether the server, at its last start, might have had log entries after its snapshot. */
  hasEntries = false;
  role: State['role'] = 'follower';
  term = 0;
  vote: string | null = null;
  log: Log;
  /** The index of the last committed entry. */
  commit = 0;
  /** The latest state that is known to be on disk. */
  disk: DurableState;
  /** The version of the current state. */
  version = 1;
  /** The logs that the server has replaced in memory, and that its disk may still have. */
  replacedLogs: FormerLog[] = [];
  lifetime: Lifetime = {};
  /** The last message received. */
  lastReceived: SentMessage | undefined;

  /** The servers that have voted for this server, while it is a candidate. */
  readonly votes = new Set<string>();
  /** The paper's matchIndex of each server, while this server is the leader. */
  readonly matchIndexes = new Map<string, number>();
  /** The index of the last entry that may be a configuration change, while this server is the leader. */
  lastChangeIndex = 0;

  /** The last index at which a follower's log is known to match the log of the leader of its term. */
  indexMatchingLeader = 0;
  /** The highest commit index that the server may adopt from the leaders' append requests. */
  learnedCommit = 0;

  /** The servers whose votes count: one set, or the new and the old set during a joint reconfiguration. */
  configuration: Configuration;
  /** The index of the entry that `configuration` comes from; -1 after a start, when that is unknown. */
  configurationIndex = 0;
  /** The voters to which the server last announced that it would switch. */
  announced: readonly string[] = [];
  /**
   * The number of entries with which the server bootstraps a new cluster, one for each founder; 0 if it is
   * not bootstrapping, or has applied them all.
   */
  foundingEntries = 0;

  /** Creates a server as it is before its first line: a follower in term 0. */
  constructor(name: string, log: Log, reportsDurableState: boolean, cluster: Cluster) {
    this.name = name;
    this.reportsDurableState = reportsDurableState;
    this.cluster = cluster;
    this.log = log;
    this.disk = { term: 0, vote: null, log, version: 0 };
    this.configuration = log.configuration;
  }
}

/**
 * Returns a test of whether a server counts towards a majority for a candidate or leader. The servers in
 * `confirmed` count, and so does the candidate or leader itself if its reported state is always on disk
 * (`reportsDurableState`).
 */
export const createConfirmationTest =
  ({ name, reportsDurableState }: Server, confirmed: { has(server: string): boolean }) =>
  (server: string) =>
    confirmed.has(server) || (reportsDurableState && server === name);

/** Returns a copy of the part of a server's current state that must be written to disk, as a new version. */
export function copyDurableState(server: Server): DurableState {
  const { term, vote, log } = server;
  return { term, vote, log, version: server.version++ };
}
