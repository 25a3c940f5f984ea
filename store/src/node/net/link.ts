import { connect as connectTcp, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { NodeId, PeerMessage } from '../contracts/interfaces.ts';
import type { Marks } from '../contracts/marks.ts';
import { describeOutdatedPeer, PROTOCOL } from '../contracts/node-protocol.ts';
import {
  type Address,
  HANDSHAKE_TIMEOUT_MS,
  KEEP_ALIVE,
  MAX_FRAME_BYTES,
  MAX_HANDSHAKE_FRAME_BYTES,
  readFrames,
  type TransportOptions,
  toClientTls,
} from './connection.ts';
import { encodeFrame, encodeJsonFrame, FrameReader } from './frames.ts';
import {
  computeKeyProof,
  computeRefusalProof,
  createNonce,
  FrameAuthenticator,
  getFolderIdFromNonce,
  type Hello,
  isSameProof,
  parseUnsupportedProtocol,
  STARTING_REFUSAL,
  Welcome,
} from './handshake.ts';
import { encodeMessages } from './messages.ts';

/**
 * The limit of the bytes that are queued for one peer. Further messages are dropped, since they would arrive
 * too late to be useful. The last frame may exceed the limit.
 */
const MAX_QUEUED_BYTES = 16 * 1024 * 1024;
/** The bounds of the delay before a reconnection. The delay doubles after each failed attempt. */
const MIN_RECONNECT_DELAY_MS = 50;
const MAX_RECONNECT_DELAY_MS = 2000;
/**
 * The room that a frame keeps free for the authentication tag, the HMAC that precedes its body, with a
 * generous margin.
 */
const FRAME_OVERHEAD_BYTES = 64;

/** The message counters of a transport, as they appear in the node's status. */
export interface MessageCounts {
  sent: number;
  received: number;
  /** The number of messages that were dropped, usually because the peer was unreachable or too slow. */
  lost: number;
}

interface LinkHooks {
  getMarks(): Marks;
  /** Called when a connection ends that had completed its handshake. */
  onDisconnect(): void;
  /** Called when an attempt to connect has failed, unless the peer is only starting. */
  onUnreachable(): void;
}

/**
 * The outgoing connection to one peer. A link dials the peer, performs the dialing side of the handshake
 * (handshake.ts), and reconnects with exponential backoff until the link is closed. It only sends messages:
 * after the handshake, the peer sends nothing back but empty keep-alive frames.
 */
export class Link {
  /** Why the peer has refused the latest attempt to connect, unless the next attempt is likely to succeed. */
  refusal: string | undefined;
  /** The bytes that this link has queued. The transport adds the bytes that arrive from the same peer. */
  trafficBytes = 0;
  private readonly options: TransportOptions;
  private readonly peer: NodeId;
  private readonly address: Address;
  private readonly counts: MessageCounts;
  private readonly hooks: LinkHooks;
  private socket: Socket | null = null;
  /** Null unless the link is connected and has completed the handshake. */
  private authenticator: FrameAuthenticator | null = null;
  private reconnectDelayMs = MIN_RECONNECT_DELAY_MS;
  /** Undefined unless the link is waiting to reconnect. */
  private reconnectTimer: NodeJS.Timeout | undefined;
  /** Negative while the peer's announced work excuses some keep-alive frames. */
  private missedKeepAlives = 0;
  private isClosed = false;

  constructor(
    options: TransportOptions,
    peer: NodeId,
    address: Address,
    counts: MessageCounts,
    hooks: LinkHooks,
  ) {
    this.hooks = hooks;
    this.options = options;
    this.peer = peer;
    this.address = address;
    this.counts = counts;
  }

  get isOpen(): boolean {
    return this.authenticator !== null;
  }

  hasAddress({ host, port }: Address): boolean {
    return this.address.host === host && this.address.port === port;
  }

  /**
   * Skips the rest of the backoff delay. The transport calls this when the peer has dialed us, and so is up.
   */
  reconnectNow(): void {
    if (!this.reconnectTimer) return;
    clearTimeout(this.reconnectTimer);
    this.reconnectDelayMs = MIN_RECONNECT_DELAY_MS;
    this.connect();
  }

  /**
   * Dials the peer and performs the handshake. When the connection fails or ends, another attempt is
   * scheduled.
   */
  connect(): void {
    this.reconnectTimer = undefined;
    const { self, cluster, key, tls, records, log, warn } = this.options;
    const { host, port } = this.address;
    const hello: Hello = {
      protocol: PROTOCOL,
      cluster,
      from: self,
      to: this.peer,
      nonce: createNonce(records.ownFolder),
    };

    const sendHello = () => socket.write(encodeJsonFrame(hello));
    const socket: Socket = tls
      ? connectTls({ host, port, ...toClientTls(tls) }, sendHello)
      : connectTcp({ host, port }, sendHello);
    let isPeerStarting = false;
    this.socket = socket;
    socket.setNoDelay(true).on('error', ({ message }) => {
      // A peer that is still starting is no reason to warn, so wait until the backoff has reached its
      // maximum.
      if (!this.isOpen && this.reconnectDelayMs === MAX_RECONNECT_DELAY_MS)
        warn?.('cannot connect to a peer', { peer: this.peer, reason: message || `${host}:${port}` });
    });

    const handshakeTimer = setTimeout(() => socket.destroy(), HANDSHAKE_TIMEOUT_MS);
    this.missedKeepAlives = 0;
    const keepAliveTimer = setInterval(() => {
      if (this.isOpen && ++this.missedKeepAlives > KEEP_ALIVE.maxMissed) socket.destroy();
    }, KEEP_ALIVE.intervalMs);

    socket.on('close', () => {
      clearTimeout(handshakeTimer);
      clearInterval(keepAliveTimer);
      const wasOpen = this.isOpen;
      this.authenticator = null;
      if (wasOpen) {
        warn?.('the connection to a peer has ended', { peer: this.peer });
        this.hooks.onDisconnect();
      } else if (!isPeerStarting) this.hooks.onUnreachable();
      this.scheduleReconnect();
    });

    readFrames(
      socket,
      new FrameReader(MAX_HANDSHAKE_FRAME_BYTES),
      (frame) => {
        // After the handshake, the peer sends only empty keep-alive frames.
        if (this.isOpen && frame.length > 0)
          throw new Error('the peer sent an unexpected frame after the handshake');
        if (this.isOpen) {
          this.missedKeepAlives = Math.min(0, this.missedKeepAlives);
          return;
        }

        const welcome = Welcome.parse(JSON.parse(frame.toString()));
        this.refusal = undefined;
        if ('refused' in welcome) {
          const isPeerOutdated = (parseUnsupportedProtocol(welcome.refused) ?? PROTOCOL) < PROTOCOL;
          const reason = isPeerOutdated ? describeOutdatedPeer(this.peer) : welcome.refused;
          isPeerStarting = reason === STARTING_REFUSAL;
          if (!isPeerStarting) this.refusal = reason;
          // A valid proof marks the refusal as permanent, and shows that it comes from a node of the cluster.
          if (isSameProof(welcome.proof ?? '', computeRefusalProof(key, hello, welcome.refused)))
            this.options.onRefused?.(this.peer, welcome.refused);
          throw new Error(`refused: ${reason}`);
        }

        const transcript = { hello, nonce: welcome.nonce };
        if (!isSameProof(welcome.proof, computeKeyProof(key, 'called', transcript)))
          throw new Error('the peer does not know the key of the cluster');
        // Throws if the peer had another data folder before.
        records.record(this.peer, getFolderIdFromNonce(welcome.nonce));
        clearTimeout(handshakeTimer);

        socket.write(encodeJsonFrame({ proof: computeKeyProof(key, 'caller', transcript) }));
        const authenticator = new FrameAuthenticator(key, transcript);
        // The first authenticated frame holds this node's records of its peers.
        const recordsText = records.encodeForPeer(this.hooks.getMarks());
        socket.write(encodeFrame(authenticator.sign(Buffer.from(recordsText))));
        this.authenticator = authenticator;
        this.reconnectDelayMs = MIN_RECONNECT_DELAY_MS;
        log?.('connected to a peer', { peer: this.peer });
      },
      ({ message }) => warn?.('cannot connect to a peer', { peer: this.peer, reason: message }),
    );
  }

  /**
   * Sends messages in one frame, or in several if one frame would be too long. It never waits: messages are
   * dropped if the link is down, if too much is queued, or if a single message does not fit into a frame.
   */
  send(messages: readonly PeerMessage[]): void {
    const { socket, authenticator } = this;
    if (!authenticator || !socket || socket.destroyed || socket.writableLength >= MAX_QUEUED_BYTES) {
      this.counts.lost += messages.length;
      return;
    }
    const body = encodeMessages(messages);
    if (body.length + FRAME_OVERHEAD_BYTES <= MAX_FRAME_BYTES) {
      this.trafficBytes += body.length;
      this.counts.sent += messages.length;
      socket.write(encodeFrame(authenticator.sign(body)));
    } else if (messages.length > 1) {
      const half = messages.length >> 1;
      this.send(messages.slice(0, half));
      this.send(messages.slice(half));
    } else this.counts.lost += 1;
  }

  /** Keeps the connection, and what is queued in it, while the peer is blocked by work that it has announced. */
  expectSilence(milliseconds: number): void {
    const excusedCount = Math.floor(milliseconds / KEEP_ALIVE.intervalMs);
    if (excusedCount > 0) this.missedKeepAlives = Math.min(this.missedKeepAlives, -excusedCount);
  }

  /** Ends the connection and stops reconnecting. */
  close(): void {
    this.isClosed = true;
    clearTimeout(this.reconnectTimer);
    this.socket?.destroy();
  }

  private scheduleReconnect(): void {
    if (this.isClosed) return;
    // The random factor keeps nodes from reconnecting in lockstep.
    this.reconnectTimer = setTimeout(() => this.connect(), this.reconnectDelayMs * (0.5 + Math.random()));
    this.reconnectDelayMs = Math.min(MAX_RECONNECT_DELAY_MS, this.reconnectDelayMs * 2);
  }
}
