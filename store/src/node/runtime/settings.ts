import { z } from 'zod';

const milliseconds = z.int().min(1).max(3_600_000);
const count = z.int().min(1).max(1_000_000);
const bytes = z
  .int()
  .min(1)
  .max(1 << 30);

/** The election timeout grows after each failed election, but at most this many times. */
export const MAX_ELECTION_BACKOFFS = 4;

/** Returns the wait before a message is sent again. The wait doubles after each of the first two repetitions. */
export const backOff = (firstWaitMs: number, repetitions: number): number =>
  firstWaitMs * 2 ** Math.min(repetitions, 2);

/** The default number of slots after which a membership change is in force. */
export const DEFAULT_CHANGES_AFTER = 64;

const SettingsFields = z.strictObject({
  /** The interval between the leader's heartbeats. */
  heartbeat: milliseconds.default(50),
  /**
   * The election timeout. A node starts a ballot after this time without a heartbeat, plus a random time of
   * up to the same length. The timeout doubles after each failed attempt, at most `MAX_ELECTION_BACKOFFS`
   * times.
   */
  election: milliseconds.default(500),
  /**
   * The time without progress after which a leader requests votes again, and a replica requests decisions.
   */
  resend: milliseconds.default(250),
  /** The time after which a client's request fails. */
  timeout: milliseconds.default(5000),
  /** The time after which a node sends a request to the leader again. */
  retry: milliseconds.default(500),
  /** How far a leader may get ahead of the decided prefix of the log: alpha in "Paxos Made Simple". */
  window: count.default(64),
  /**
   * The number of slots after which a membership change is in force. It must be at least `window`, must be
   * equal on all nodes, and cannot be changed after the first start.
   */
  changesAfter: count.default(DEFAULT_CHANGES_AFTER),
  /** The maximum number of write batches that a node has in progress, and likewise of read batches. */
  sessions: z.int().min(1).max(64).default(4),
  /**
   * The number of commands at which a batch is full. A batch takes one slot, or, if it only reads, one round
   * in which a quorum confirms the leader.
   */
  batchCommands: count.default(512),
  /** The size at which a batch is full. */
  batchBytes: bytes.default(256 * 1024),
  /** The maximum number of unfinished commands of clients. Further commands are refused. */
  queueCommands: count.default(20_000),
  /** The maximum size of the unfinished commands of clients. Further commands are refused. */
  queueBytes: bytes.default(32 * 1024 * 1024),
  /**
   * The memory that all client connections together may use for incomplete requests and unread replies.
   * Beyond this limit, the node closes connections that hold much memory, the longest stalled first. A small
   * heap lowers the limit (memory-limits.ts).
   */
  clientBytes: bytes.default(256 * 1024 * 1024),
  /** The replicated log is truncated at the latest when it holds this many applied slots. */
  keptSlots: count.default(1000),
});

/** The timeouts and limits of a node (store/docs/node.md). Times are in milliseconds, and sizes are in bytes. */
export const Settings = SettingsFields.check(({ value: { window, changesAfter }, issues }) => {
  const message = `expected at most the value of changesAfter (${changesAfter})`;
  if (window > changesAfter) issues.push({ code: 'custom', path: ['window'], input: window, message });
});
export type Settings = z.infer<typeof Settings>;

/** Describes the settings that are valid, but keep a cluster from working well. */
export function listSettingsWarnings({ heartbeat, election }: Settings): string[] {
  if (heartbeat < election) return [];
  return [
    `settings: heartbeat: ${heartbeat}: expected much less than election (${election}), or the nodes keep replacing their leader`,
  ];
}
