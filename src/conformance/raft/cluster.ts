/** What the properties and the system know about the running servers of one cluster. */
import type { Local, LocalStep } from '../../../model-check/index.ts';
import type { Input } from '../programs/local-state.ts';
import { type ExternalRole, indexRolesByActor } from '../programs/role.ts';
import type { RaftServerState, ServerCapabilities, ServerSnapshot } from '../programs/server-state.ts';

/**
 * A message of an external server. The server chooses the format; the checker reads these fields if present.
 */
export interface ServerMessage {
  readonly from: string;
  readonly to: readonly string[];
  readonly type?: unknown;
  readonly term?: unknown;
  readonly granted?: unknown;
  readonly success?: unknown;
  readonly index?: unknown;
  readonly prevIndex?: unknown;
  readonly entries?: unknown;
  readonly commit?: unknown;
}

/** An internal event of a server. The last three need an optional capability. */
export type ExternalServerEvent =
  | { readonly type: 'time-out' }
  | { readonly type: 'command'; readonly command: string }
  | { readonly type: 'timer'; readonly name: string }
  | { readonly type: 'fail'; readonly call: string }
  | { readonly type: 'compact'; readonly index: number };

export type ServerLocalState = Local<RaftServerState, ServerMessage>;
export type ServerLocalStep = LocalStep<RaftServerState, ServerMessage, ExternalServerEvent>;

export interface ServerLogEntry {
  readonly term: number;
  readonly command: unknown;
}

/** A server's log: a snapshot, whose index is 0 if nothing is compacted, and the entries that follow it. */
export interface CompactedLog {
  readonly snapshot: ServerSnapshot;
  readonly entries: readonly ServerLogEntry[];
}

export const lastIndexOf = ({ snapshot, entries }: CompactedLog): number => snapshot.index + entries.length;

/** Returns the entry at an index, or undefined if the entry is compacted or missing. */
export const entryAt = ({ snapshot, entries }: CompactedLog, index: number): ServerLogEntry | undefined =>
  entries[index - snapshot.index - 1];

/** Returns the term at an index, which is also known for the last index of the snapshot. */
export const findTermAt = (log: CompactedLog, index: number): number | undefined =>
  index === log.snapshot.index ? log.snapshot.term : entryAt(log, index)?.term;

export interface Cluster {
  readonly servers: readonly string[];
  capabilitiesOf(server: string): ServerCapabilities;
  logOf(server: string, state: RaftServerState): CompactedLog;
  /**
   * Returns the messages of the server's response in a step. Unlike the `sent` of a local state, they include
   * repeated and dropped messages, and do not depend on what the network still holds.
   */
  sentIn(step: ServerLocalStep): readonly ServerMessage[];
}

/** Returns the cluster that the started programs play. */
export function createCluster(servers: readonly string[], roles: readonly ExternalRole[]): Cluster {
  const roleByServer = indexRolesByActor(roles);
  const roleOf = (server: string) => roleByServer.get(server) as ExternalRole;
  return {
    servers,
    capabilitiesOf: (server) => roleOf(server).hello,
    logOf(server, state) {
      const reported = roleOf(server).hello.snapshots ? (state['snapshot'] as ServerSnapshot | null) : null;
      const { index = 0, term = 0, commands } = reported ?? {};
      return {
        snapshot: { index, term, ...(commands && { commands }) },
        entries: state.log.map((entry) => ({ term: entry.term, command: entry.command })),
      };
    },
    sentIn({ actor, event, before }) {
      if (event.type === 'crash') return [];
      // The checker keeps the counts of steps in the field `taken`, which the program never sees.
      const { taken: _taken, ...state } = before.state;
      const result = roleOf(actor).getResult(actor, { state }, event as Input);
      return result.kind === 'answer' ? result.response.send : [];
    },
  };
}

/** Returns the servers that announce a capability. */
export const listServersWith = (cluster: Cluster, capability: keyof ServerCapabilities): string[] =>
  cluster.servers.filter((server) => cluster.capabilitiesOf(server)[capability]);
