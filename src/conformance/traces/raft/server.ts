import type { Configuration } from './configuration.ts';
import type { Message, State } from './facts.ts';
import type { Log } from './log.ts';

/** What has to survive a crash: "Persistent state on all servers" (Figure 2). */
export interface Durable {
  readonly term: number;
  readonly vote: string | null;
  readonly log: Log;
  /** Up to which index this is the log of the leader of its term. */
  readonly matched: number;
}

/** A message with the state of its sender. */
export interface Sent extends Durable {
  readonly message: Message;
}

/** The state shared by all servers. */
export interface Cluster {
  /** The highest term of any server. */
  term: number;
  /** By server, the members with which it has bootstrapped a cluster. */
  readonly founders: Map<string, readonly string[]>;
}

/** A server, as far as the lines of a trace show. Quotations in this folder are from the Raft paper. */
export interface Server {
  readonly name: string;
  /** Whether its lines report what is on disk. Else it answers itself when its state is, as etcd's library does. */
  readonly writesFirst: boolean;
  readonly cluster: Cluster;
  /** Whether no line has reported its state yet. */
  isNew: boolean;
  /** Whether it has started, and not yet reported its state. */
  isStarting: boolean;
  /** Whether it may then have entries that are not in a snapshot. */
  hasEntries: boolean;
  role: State['role'];
  term: number;
  vote: string | null;
  log: Log;
  commit: number;
  disk: Durable;
  /** The last message received. */
  received: Sent | undefined;

  /** For a candidate, the servers that have voted for it. */
  votes: Set<string>;
  /** For a leader, the matchIndex of each server. */
  match: Map<string, number>;
  /** For a leader, the last entry that may change the configuration. */
  lastChange: number;

  /** For a follower, the last index at which its log matches that of the leader of its term. */
  matched: number;
  /** The highest commit index that it has learned from a leader. */
  mayCommit: number;

  configuration: Configuration;
  /** The entry that it comes from. */
  configuredAt: number;
  /** The servers to which it is about to switch. */
  announced: readonly string[];
  /** The number of entries with which it founds the cluster, until it has applied them. */
  founders: number;
}

export const newServer = (name: string, log: Log, writesFirst: boolean, cluster: Cluster): Server => ({
  name,
  cluster,
  writesFirst,
  isNew: true,
  isStarting: false,
  hasEntries: false,
  role: 'follower',
  term: 0,
  vote: null,
  log,
  commit: 0,
  disk: { term: 0, vote: null, log, matched: 0 },
  received: undefined,
  votes: new Set(),
  match: new Map(),
  lastChange: 0,
  matched: 0,
  mayCommit: 0,
  configuration: log.configuration,
  configuredAt: 0,
  announced: [],
  founders: 0,
});

/** Whether a server is among those that have confirmed something to another, or is that one itself. */
export const hasConfirmed =
  ({ name, writesFirst }: Server, others: { has(server: string): boolean }) =>
  (server: string) =>
    others.has(server) || (writesFirst && server === name);

/** What is on disk if everything is. */
export const durableOf = ({ term, vote, log, matched }: Server): Durable => ({ term, vote, log, matched });
