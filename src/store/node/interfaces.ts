/**
 * The interfaces of a node to the outside world. It uses no other clock, network, disk or random numbers, so that the same code runs on a
 * machine and in a simulation, where a seed determines all four.
 */
import { z } from 'zod';
import type { LogMessage } from '../../../spec/log/message.ts';
import type { LeaseMessage } from './lease-messages.ts';
import type { TransferMessage } from './snapshots/messages.ts';

/** The name of a node: n1, n2, ... It hosts the acceptor a1, the leader p1 and the replica r1. */
export const NodeId = z.string().regex(/^n[1-9]\d{0,5}$/, { error: 'expected n and a number, such as n1' });
export type NodeId = z.infer<typeof NodeId>;

const ADDRESS = /^(?:\[([0-9a-fA-F:.]+)\]|([^:\s[\]]+)):([1-9]\d{0,4})$/;

/** "host:port", with brackets around the host if it is an address of IPv6. */
export const HostAndPort = z
  .string()
  .max(300)
  .regex(ADDRESS, { error: 'expected a host and a port, such as 127.0.0.1:7001' })
  .refine((text) => Number(text.slice(text.lastIndexOf(':') + 1)) < 65_536, {
    error: 'expected a port below 65536',
  });

/** The addresses of a node: for other nodes, for clients, and, if it has one, for its health and metrics. */
export const Addresses = z.strictObject({
  peer: HostAndPort,
  client: HostAndPort,
  http: HostAndPort.optional(),
});
export type Addresses = z.infer<typeof Addresses>;

/** An address in its parts. */
export function addressOf(text: string): { readonly host: string; readonly port: number } {
  const [, six, host, port] = ADDRESS.exec(text) ?? [];
  return { host: six ?? host ?? '', port: Number(port) };
}

/** A change of a stored row: its key, and its new value; null removes it. */
export type Change = readonly [key: string, value: string | null];

/** The durable storage of a node: rows by key. */
export interface Storage {
  /**
   * All rows.
   *
   * @throws StorageError if they are not exactly those that were written
   */
  load(): Promise<ReadonlyMap<string, string>>;
  /**
   * Writes changes atomically; calls back when they are durable. The node begins no write before that. An error is final: the state on
   * disk is unknown then, and the node stops.
   */
  write(changes: readonly Change[], done: (error?: Error) => void): void;
  /** Closes it, after a write in progress. */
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

/** A message between nodes: for a role, for the transfer of a snapshot, or about the time of leases. */
export type PeerMessage = LogMessage | TransferMessage | LeaseMessage;

/**
 * The network between nodes. It may lose, delay, duplicate and reorder messages without notice. Received messages are validated, and their
 * sender is authenticated.
 */
export interface Transport {
  /** Begins to receive, and perhaps to report peers without a connection, which may have failed. */
  start(
    receive: (from: NodeId, messages: readonly PeerMessage[]) => void,
    lost: (peer: NodeId) => void,
  ): void;
  /** Never waits: messages to a peer that is too slow are lost. */
  send(to: NodeId, messages: readonly PeerMessage[]): void;
  /** Approximate bytes of a snapshot in one message to a peer; null if the peer takes only whole snapshots. */
  pieceSize(peer: NodeId): number | null;
  /** Sets the current nodes, with their addresses if the log has them. */
  know(nodes: ReadonlyMap<NodeId, Addresses | null>): void;
}

/** Writes a line to the log of the node. */
export type Log = (what: string, details: Readonly<Record<string, unknown>>) => void;

/** A monotonic clock, without the time of day. The clocks of two nodes need not agree. */
export interface Clock {
  /** Milliseconds since some fixed time. */
  now(): number;
  /** Calls once, after some milliseconds (0: when all pending input has been taken). The returned function cancels the call. */
  after(milliseconds: number, call: () => void): () => void;
}

/** A random number in [0, 1). */
export type Random = () => number;

/** The outside world of one node. */
export interface World {
  readonly storage: Storage;
  readonly transport: Transport;
  readonly clock: Clock;
  readonly random: Random;
}
