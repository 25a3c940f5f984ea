/** What the properties and the system know about the running servers of one cluster. */

import type { Local, LocalStep, Property } from '../../../model-check/index.ts';
import { isSameJson } from '../../../model-check/internal.ts';
import { memoize } from '../../support/collections.ts';
import { InputError, previewValue } from '../../support/input-error.ts';
import { type Input, isBreak } from '../programs/local-state.ts';
import type { StartedProgram } from '../programs/no-restart.ts';
import { type ExternalRole, indexRolesByActor } from '../programs/role.ts';
import type {
  QuorumSizes,
  RaftServerState,
  ServerCapabilities,
  ServerSnapshot,
} from '../programs/server-state.ts';
import { toRecordedState } from '../programs/system.ts';
import type { ReadEvent } from '../servers/reads.ts';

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

/** An internal event of a server. All but the first two need an optional capability. */
export type ExternalServerEvent =
  | { readonly type: 'time-out' }
  | { readonly type: 'command'; readonly command: string }
  | { readonly type: 'timer'; readonly name: string }
  | { readonly type: 'fail'; readonly call: string }
  | { readonly type: 'compact'; readonly index: number }
  | ReadEvent;

export type ServerLocalState = Local<RaftServerState, ServerMessage>;
export type ServerLocalStep = LocalStep<RaftServerState, ServerMessage, ExternalServerEvent>;
export type ServerProperty = Property<RaftServerState, ServerMessage, ExternalServerEvent>;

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

export const majorityOf = (serverCount: number): number => Math.floor(serverCount / 2) + 1;

/** Returns the quorums that a program announces for a size of cluster, or else majorities. */
export const quorumsOf = (role: StartedProgram | undefined, serverCount: number): QuorumSizes =>
  role?.hello.quorums?.[serverCount] ?? {
    election: majorityOf(serverCount),
    commit: majorityOf(serverCount),
  };

export interface Cluster {
  readonly servers: readonly string[];
  readonly quorums: QuorumSizes;
  /** The quorums in the response to `hello`, by the number of servers. */
  readonly announcedQuorums: Readonly<Record<string, QuorumSizes>>;
  capabilitiesOf(server: string): ServerCapabilities;
  /** Returns whether the program supports the call `restart`. Otherwise its server never crashes. */
  canRestart(server: string): boolean;
  logOf(server: string, state: RaftServerState): CompactedLog;
  /**
   * Returns the messages of the server's response in a step. Unlike the `sent` of a local state, they include
   * repeated and dropped messages, and do not depend on what the network still holds.
   */
  sentIn(step: ServerLocalStep): readonly ServerMessage[];
}

const NO_SNAPSHOT = { index: 0, term: 0 };

// The logs are cached, because the properties read each log in many steps.
const readWholeLog = memoize<RaftServerState['log'], CompactedLog>((log) => ({
  snapshot: NO_SNAPSHOT,
  entries: log.map(({ term, command }) => ({ term, command })),
}));
const getReaderAfter = memoize(({ index, term, commands }: ServerSnapshot) => {
  const snapshot = { index, term, ...(commands && { commands }) };
  return memoize((log: RaftServerState['log']): CompactedLog => ({ ...readWholeLog(log), snapshot }));
});

function readLog(state: RaftServerState, { snapshots }: ServerCapabilities): CompactedLog {
  const snapshot = snapshots ? (state['snapshot'] as ServerSnapshot | null) : null;
  return snapshot?.index ? getReaderAfter(snapshot)(state.log) : readWholeLog(state.log);
}

/** Returns the cluster that the started programs play. */
export function createCluster(servers: readonly string[], roles: readonly ExternalRole[]): Cluster {
  const roleByServer = indexRolesByActor(roles);
  return createClusterOf(servers, roleByServer, (step) => {
    const { actor, event, before } = step;
    if (event.type === 'crash' || isBreak(step)) return [];
    const result = roleByServer.get(actor)!.getResult(actor, toRecordedState(before.state), event as Input);
    return result.kind === 'valid' ? result.response.send : [];
  });
}

/** @throws InputError if the programs announce different quorums */
export function createClusterOf(
  servers: readonly string[],
  programByServer: ReadonlyMap<string, StartedProgram>,
  sentIn: Cluster['sentIn'],
): Cluster {
  const [first] = programByServer.values();
  const helloOf = (server: string) => programByServer.get(server)!.hello;
  const quorums = quorumsOf(first, servers.length);
  const deviant = programByServer
    .values()
    .find((each) => !isSameJson(quorumsOf(each, servers.length), quorums));
  if (deviant)
    throw new InputError(
      `--server: ${previewValue(deviant.options.command)}: expected the same quorums as the other servers, which are ${previewValue(quorums)}`,
    );
  return {
    servers,
    quorums,
    announcedQuorums: first?.hello.quorums ?? {},
    capabilitiesOf: helloOf,
    canRestart: (server) => helloOf(server).restart === true,
    logOf: (server, state) => readLog(state, helloOf(server)),
    sentIn,
  };
}

/** Returns the servers that announce a capability. */
export const listServersWith = (cluster: Cluster, capability: keyof ServerCapabilities): string[] =>
  cluster.servers.filter((server) => cluster.capabilitiesOf(server)[capability]);
