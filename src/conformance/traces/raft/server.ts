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

/** What servers have in common. */
export interface Cluster {
  /** The last term that any of them has entered. */
  term: number;
  /** By server: those with which it has founded a cluster. */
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

  /** Of a candidate: the servers that have voted for it. */
  votes: Set<string>;
  /** Of a leader: up to which index each server has its log. */
  match: Map<string, number>;
  /** Of a leader: the last entry that may change the configuration. */
  lastChange: number;

  /** Of a follower: up to which index its log is that of the leader of its term. */
  matched: number;
  /** Up to which index it knows from a leader that its log is committed. */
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
