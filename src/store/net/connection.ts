/** The common parts of both ends of a connection between nodes. */
import type { Socket } from 'node:net';
import { z } from 'zod';
import type { Log, NodeId } from '../node/interfaces.ts';
import type { PeerRecords } from '../node/peers.ts';
import type { FrameError, FrameReader } from './frames.ts';
import { PROTOCOL } from './handshake.ts';

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** Certificates in PEM: that of this node with its key, and those of the authority. */
export interface Tls {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
}

export interface TransportOptions {
  readonly self: NodeId;
  readonly cluster: string;
  /** The secret that the nodes of the cluster share. */
  readonly key: string;
  readonly listen: Address;
  /** The addresses of nodes for which the log has none. */
  readonly peers: Readonly<Record<NodeId, Address>>;
  /** What this node remembers of its peers. */
  readonly records: PeerRecords;
  /** The earliest protocol with which a peer may take part; any if absent. It is read only after `start`. */
  readonly minProtocol?: () => number;
  /** If set, both sides also show certificates. */
  readonly tls?: Tls;
  /** Called when a peer refuses this node permanently. */
  readonly refused?: (peer: NodeId, reason: string) => void;
  /** Log events of connections, and problems, of which each is repeated as long as it lasts. */
  readonly log?: Log;
  readonly warn?: Log;
}

/** The longest frame before the other side is authenticated, and after, in bytes. */
export const FIRST_FRAMES = 4096;
export const LONGEST_FRAME = 64 * 1024 * 1024;
/** The time-out of a handshake, in milliseconds. */
export const HANDSHAKE = 5000;
/** The interval between the empty frames that keep a connection alive, and the time-out without them. */
export const PULSE = { every: 500, missing: 3000 };

/** The reason why a peer's protocol is too old for the cluster; null if it is not. */
export function protocolRefusal(
  { minProtocol }: TransportOptions,
  peer: NodeId,
  protocol: number,
): string | null {
  if (protocol >= PROTOCOL) return null;
  const required = minProtocol?.() ?? protocol;
  if (protocol >= required) return null;
  return `${peer} speaks protocol ${protocol}, but the cluster requires protocol ${required}: start a later version of synod on ${peer}`;
}

/** Passes on each frame; an error in `take` ends the connection. */
export function read(
  socket: Socket,
  reader: FrameReader,
  take: (frame: Buffer) => void,
  refused: (error: Error | FrameError) => void,
): void {
  let over = false;
  socket.on('data', (chunk: Buffer) => {
    if (over) return;
    try {
      reader.push(chunk);
      for (let frame = reader.next(); frame; frame = reader.next()) take(frame);
    } catch (error) {
      over = true;
      refused(error instanceof z.ZodError ? new Error(z.prettifyError(error)) : (error as Error));
      socket.destroySoon();
    }
  });
}
