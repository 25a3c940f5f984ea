/**
 * The options, limits and helpers that both ends of a connection between nodes share. The end that dials is
 * in link.ts, and the end that accepts is in transport.ts. A connection carries frames (frames.ts), and
 * starts with a handshake in which the nodes authenticate each other.
 */
import type { Socket } from 'node:net';
import type { ConnectionOptions, TlsOptions } from 'node:tls';
import { describeThrownValue } from '../../../../src/support/input-error.ts';
import type { Log, NodeId, OtherClusterExplainer } from '../contracts/interfaces.ts';
import type { Renewable } from './certificates.ts';
import type { FrameReader } from './frames.ts';
import type { MessageDecoder } from './messages.ts';
import type { PeerRecords } from './peers.ts';

export interface Address {
  readonly host: string;
  readonly port: number;
}

/**
 * The TLS credentials in PEM format: this node's certificate, its private key, and the trusted authorities.
 */
export interface TlsCredentials {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
}

export type PeerTls = TlsCredentials & Renewable;

export interface TransportOptions {
  /** The name of this node. */
  readonly self: NodeId;
  /** The identity of the cluster. A peer that presents another identity is refused. */
  readonly cluster: string;
  readonly explainOtherCluster?: OtherClusterExplainer;
  /** The secret that the nodes of the cluster share. */
  readonly key: string;
  /** The address on which this node accepts connections from peers. */
  readonly listen: Address;
  /** The configured addresses of the peers. They take precedence over the addresses in the replicated log. */
  readonly peers: Readonly<Record<NodeId, Address>>;
  /** What this node has recorded about each peer. */
  readonly records: PeerRecords;
  /** The default decoder knows no messages of a service. */
  readonly decodeMessages?: MessageDecoder;
  /**
   * With credentials, connections use TLS, and both sides must present a certificate. False allows clear text. Without
   * this option, only peers on this machine are dialed.
   */
  readonly tls?: PeerTls | false | undefined;
  /** Called when a peer refuses this node permanently. */
  readonly onRefused?: (peer: NodeId, reason: string) => void;
  /** Logs normal events, such as a new connection. */
  readonly log?: Log;
  /** Logs problems. The transport reports a problem again and again for as long as the problem lasts. */
  readonly warn?: Log;
}

/** The size limit of a frame from a sender that has not authenticated itself yet. */
export const MAX_HANDSHAKE_FRAME_BYTES = 4096;
/** The size limit of a frame after the handshake. */
export const MAX_FRAME_BYTES = 64 * 1024 * 1024;
/** A connection is closed if its handshake takes longer than this. */
export const HANDSHAKE_TIMEOUT_MS = 5000;
/**
 * The accepting node sends an empty frame every `intervalMs`. The dialing node closes the connection after
 * `maxMissed` intervals without such a frame. Counting intervals leaves out the time during which that node was blocked.
 */
export const KEEP_ALIVE = { intervalMs: 500, maxMissed: 6 };

export const toServerTls = (tls: PeerTls): TlsOptions & Renewable => ({
  ...tls,
  requestCert: true,
  rejectUnauthorized: true,
  handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
});

/** The authority signs only the certificates of this cluster, so a certificate does not need to name its host. */
export const toClientTls = (tls: PeerTls): ConnectionOptions => ({
  ...tls,
  ...tls.latest?.(),
  checkServerIdentity: () => undefined,
});

/**
 * Splits the data of a socket into frames, and calls `onFrame` for each frame. If a frame is too long or
 * `onFrame` throws, this function calls `onError` once, ignores all further data, and closes the socket.
 */
export function readFrames(
  socket: Socket,
  reader: FrameReader,
  onFrame: (frame: Buffer) => void,
  onError: (error: Error) => void,
): void {
  let hasFailed = false;
  socket.on('data', (chunk: Buffer) => {
    if (hasFailed) return;
    try {
      reader.push(chunk);
      for (let frame = reader.next(); frame; frame = reader.next()) onFrame(frame);
    } catch (error) {
      hasFailed = true;
      onError(new Error(describeThrownValue(error)));
      socket.destroySoon();
    }
  });
}
