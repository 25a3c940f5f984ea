/**
 * The interfaces between a node and the outside world. The node's event loop (../runtime/runtime.ts) uses no
 * other clock, network, disk or source of randomness, so the same code runs on a machine and in a simulation,
 * where a seed determines all four.
 */
import { z } from 'zod';
import type { LogMessage } from '../../../../spec/multi-paxos/message.ts';
import type { MarkExchange } from './marks.ts';
import type { Probe } from './probe.ts';
import type { Pulse } from './pulse.ts';
import type { TransferMessage } from './snapshot-messages.ts';

/** The name of a node: n1, n2, ... Node n1 hosts the acceptor a1, the leader p1 and the replica r1. */
export const NodeId = z.string().regex(/^n[1-9]\d{0,5}$/, { error: 'expected n and a number, such as n1' });
export type NodeId = z.infer<typeof NodeId>;

/** Captures an IPv6 address in brackets, or else any other host, and then the port. */
const ADDRESS = /^(?:\[([0-9a-fA-F:.]+)\]|([^:\s[\]]+)):([1-9]\d{0,4})$/;

/** An address of the form "host:port". An IPv6 address is written in brackets, as in "[::1]:7001". */
export const HostAndPort = z
  .string()
  .max(300)
  .regex(ADDRESS, { error: 'expected a host and a port, such as 127.0.0.1:7001' })
  .refine((text) => Number(text.slice(text.lastIndexOf(':') + 1)) < 65_536, {
    error: 'expected a port below 65536',
  });

/** The addresses of a node: for other nodes, for clients, and optionally for its HTTP server. */
export const Addresses = z.strictObject({
  peer: HostAndPort,
  client: HostAndPort,
  http: HostAndPort.optional(),
});
export type Addresses = z.infer<typeof Addresses>;

/** Splits a valid `HostAndPort` into its host and its port. */
export function parseHostAndPort(text: string): { readonly host: string; readonly port: number } {
  const [, ipv6Host, host, port] = ADDRESS.exec(text) ?? [];
  return { host: ipv6Host ?? host ?? '', port: Number(port) };
}

/** A change of a stored row: the row's key and its new value. A null value deletes the row. */
export type RowChange = readonly [key: string, value: string | null];

/** The durable storage of a node: a set of rows, each with a key and a value. */
export interface Storage {
  /**
   * Reads all rows.
   *
   * @throws StorageError if the rows are not exactly the rows that were written
   */
  load(): Promise<ReadonlyMap<string, string>>;
  /**
   * Writes changes atomically, and calls `done` when they are durable. The node starts no other write before
   * then. An error is fatal: the state on disk is unknown, and the node stops.
   */
  write(changes: readonly RowChange[], done: (error?: Error) => void): void;
  /** Closes the storage, after waiting for a write in progress. */
  close(): Promise<void>;
}

/** The stored data cannot be trusted, or cannot be written. */
export class StorageError extends Error {
  override name = 'StorageError';
}

/** The disk is full, or another process has the data open. A later start may succeed. */
export class StorageUnavailable extends StorageError {
  override name = 'StorageUnavailable';
}

/** The service that runs on a node adds its own messages to this interface. They have no field `from`. */
// biome-ignore lint/suspicious/noEmptyInterface: services extend it by declaration merging
export interface ServiceMessages {}
export type ServiceMessage = ServiceMessages[keyof ServiceMessages];

/** A message between nodes: for a role of the replicated log, for the transfer of a snapshot, for flow control, or for the service. */
export type PeerMessage = LogMessage | TransferMessage | Pulse | Probe | ServiceMessage;

/**
 * The network between nodes. It may lose, delay, duplicate and reorder messages without notice. Received
 * messages are validated, and their sender is authenticated.
 */
export interface Transport {
  /**
   * Starts to deliver messages to `receive`. A transport may also call `onDisconnect` when it has no
   * connection to a peer, as a hint that the peer may have failed, and `onPartial` when a part of a
   * message has arrived. With the last part of a long message, and before it is decoded, `onPartial` gets its size.
   */
  start(
    receive: (from: NodeId, messages: readonly PeerMessage[]) => void,
    onDisconnect: (peer: NodeId) => void,
    onPartial: (peer: NodeId, completedBytes?: number) => void,
  ): void;
  /** Called before `start`. A node whose transport lacks this method does not wait for the marks of its peers. */
  exchangeMarks?(exchange: MarkExchange): void;
  /** A node whose transport lacks this field does not wait until its cluster has formed (../runtime/formation.ts). */
  readonly acquaintances?: Acquaintances;
  /** Sends messages without ever blocking. Messages to a peer that is too slow are lost. */
  send(to: NodeId, messages: readonly PeerMessage[]): void;
  /** The approximate number of bytes of a snapshot to put into one message. */
  readonly pieceBytes: number;
  /** Returns the total of the bytes that have arrived from a peer, and that were queued for that peer. */
  countTraffic(peer: NodeId): number;
  /** Sets the nodes to communicate with. A node's addresses are null if the replicated log lacks them. */
  setNodes(nodes: ReadonlyMap<NodeId, Addresses | null>): void;
}

/** The nodes that have ever completed a handshake with this node, or with one of its peers. */
export interface Acquaintances {
  has(node: NodeId): boolean;
  /** Makes a connected peer send its own acquaintances again. */
  requestFrom(peer: NodeId): void;
}

/** Writes a line to the node's diagnostic log: a fixed message, and details as structured fields. */
export type Log = (message: string, details: Readonly<Record<string, unknown>>) => void;

/** A monotonic clock, without the time of day. The clocks of two nodes need not agree. */
export interface Clock {
  /** Returns the milliseconds since some fixed time. */
  now(): number;
  /**
   * Calls `callback` once after a delay. A delay of 0 means as soon as all pending input has been handled.
   * Returns a function that cancels the call.
   */
  after(milliseconds: number, callback: () => void): () => void;
}

/** Returns a random number in [0, 1). */
export type Random = () => number;

/** Everything outside of a node that the node's runtime uses. */
export interface NodeEnvironment {
  readonly storage: Storage;
  readonly transport: Transport;
  readonly clock: Clock;
  readonly random: Random;
  /** A random number in [0, 1) that tells this start from others, even from a start on a copy of the same disk. */
  readonly nonce: number;
}

/**
 * Explains the identity of another cluster in terms of the user's options, or returns undefined if it cannot.
 *
 * @param holder the peer or folder that has the other identity
 */
export type OtherClusterExplainer = (identity: string, holder: string) => string | undefined;
