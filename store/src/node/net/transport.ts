/**
 * The network between nodes, over TCP. Each pair of nodes has two connections: a node sends on the connection
 * that it has dialed (link.ts), and receives on the connection that it has accepted (this file).
 *
 * A lost connection is dialed again with exponential backoff, or at once if the peer dials this node.
 * Messages are lost while there is no connection, and so are the messages in flight when a connection ends.
 *
 * In the handshake (handshake.ts), the nodes also exchange their folder ids, to detect a peer that has lost
 * its data.
 */
import type { Socket } from 'node:net';
import {
  type Acquaintances,
  type Addresses,
  type NodeId,
  type PeerMessage,
  parseHostAndPort,
  type Transport,
} from '../contracts/interfaces.ts';
import type { MarkExchange, Marks } from '../contracts/marks.ts';
import { describeOutdatedPeer, PROTOCOL } from '../contracts/node-protocol.ts';
import {
  type Address,
  HANDSHAKE_TIMEOUT_MS,
  KEEP_ALIVE,
  MAX_FRAME_BYTES,
  MAX_HANDSHAKE_FRAME_BYTES,
  readFrames,
  type TransportOptions,
  toServerTls,
} from './connection.ts';
import { getConnectionLimits } from './descriptors.ts';
import { encodeFrame, encodeJsonFrame, FrameReader } from './frames.ts';
import {
  computeKeyProof,
  computeRefusalProof,
  createNonce,
  encodeUnsupportedProtocol,
  FrameAuthenticator,
  getFolderIdFromNonce,
  type HandshakeTranscript,
  Hello,
  isSameProof,
  Proof,
  STARTING_REFUSAL,
} from './handshake.ts';
import { Link, type MessageCounts } from './link.ts';
import { Listener } from './listener.ts';
import { isLoopback } from './loopback.ts';
import { createMessageDecoder, type MessageDecoder } from './messages.ts';

export type { Address, TlsCredentials, TransportOptions } from './connection.ts';

/** Limits the resources that unauthenticated callers can take. Further connections are closed at once. */
const MAX_CONCURRENT_HANDSHAKES = 64;
const KEEP_ALIVE_FRAME = encodeFrame(Buffer.alloc(0));
/**
 * The size of the pieces in which a snapshot is sent. A piece of this size takes a few milliseconds to
 * process.
 */
const SNAPSHOT_PIECE_BYTES = 256 * 1024;

type MessageHandler = Parameters<Transport['start']>[0];
type PartialHandler = Parameters<Transport['start']>[2];

/** Creates a transport and makes it listen for peers. Rejects if it cannot listen on its address. */
export async function openTransport(options: TransportOptions): Promise<TcpTransport> {
  const transport = new TcpTransport(options);
  await transport.listen();
  return transport;
}

/** The `Transport` of a real node. It dials no peer and delivers no message until `start` is called. */
export class TcpTransport implements Transport {
  readonly counts: MessageCounts = { sent: 0, received: 0, lost: 0 };
  readonly pieceBytes = SNAPSHOT_PIECE_BYTES;
  readonly acquaintances: Acquaintances = {
    has: (node) => this.options.records.knowsFolderOf(node),
    // A peer sends its records whenever it connects.
    requestFrom: (peer) => void this.incomingSockets.get(peer)?.destroy(),
  };
  private readonly options: TransportOptions;
  private readonly decodeMessages: MessageDecoder;
  private readonly listener: Listener;
  /** The outgoing connection to each peer. Only a node that has an entry here may connect to this node. */
  private readonly links = new Map<NodeId, Link>();
  /** The latest authenticated connection from each peer. */
  private readonly incomingSockets = new Map<NodeId, Socket>();
  private readonly handshakingSockets = new Set<Socket>();
  /** The handler of received messages. It is null until `start` is called. */
  private onMessages: MessageHandler | null = null;
  private onPeerLost: (peer: NodeId) => void = () => {};
  private onPartial: PartialHandler = () => {};
  private exchange: MarkExchange | undefined;
  /** The marks from the peers that have connected before `exchangeMarks` was called. */
  private readonly earlyMarks = new Map<NodeId, Marks>();

  /** @internal Use `openTransport`. */
  constructor(options: TransportOptions) {
    this.options = options;
    this.decodeMessages = options.decodeMessages ?? createMessageDecoder();
    const { tls, peers } = options;
    this.listener = new Listener(
      tls ? toServerTls(tls) : undefined,
      (socket) => this.acceptConnection(socket),
      getConnectionLimits().peers,
    );
    for (const [id, address] of Object.entries(peers)) this.ensureLink(id, address);
  }

  listen(): Promise<void> {
    return this.listener.listen(this.options.listen, this.options.warn);
  }

  exchangeMarks(exchange: MarkExchange): void {
    this.exchange = exchange;
    for (const [peer, marks] of this.earlyMarks) exchange.onMarks(peer, marks);
  }

  start(
    onMessages: MessageHandler,
    onPeerLost: (peer: NodeId) => void = () => {},
    onPartial: PartialHandler = () => {},
  ): void {
    this.onMessages = onMessages;
    this.onPartial = onPartial;
    this.onPeerLost = onPeerLost;
    for (const link of this.links.values()) link.connect();
  }

  setNodes(nodes: ReadonlyMap<NodeId, Addresses | null>): void {
    for (const [id, link] of this.links) {
      if (nodes.has(id)) continue;
      link.close();
      this.links.delete(id);
      this.incomingSockets.get(id)?.destroy();
    }
    for (const [id, addresses] of nodes) {
      const address = this.options.peers[id] ?? (addresses && parseHostAndPort(addresses.peer));
      if (address) this.ensureLink(id, address);
    }
  }

  /** Creates the link to a peer, or replaces the link if the peer's address has changed. */
  private ensureLink(id: NodeId, address: Address): void {
    const existingLink = this.links.get(id);
    if (id === this.options.self || existingLink?.hasAddress(address)) return;
    // The start has checked only the configured addresses, and this one may come from the log.
    if (this.options.tls === undefined && !isLoopback(address.host)) {
      this.options.warn?.(
        'a peer on another machine is not dialed: set tls, to false if clear text is acceptable',
        { peer: id },
      );
      return;
    }
    existingLink?.close();
    const link = new Link(this.options, id, address, this.counts, {
      getMarks: () => this.exchange?.getMarks() ?? {},
      onDisconnect: () => this.reportIfPeerLost(id),
      onUnreachable: () => this.exchange?.onUnreachable(id),
    });
    this.links.set(id, link);
    if (this.onMessages) link.connect();
  }

  send(to: NodeId, messages: readonly PeerMessage[]): void {
    this.links.get(to)?.send(messages);
  }

  countTraffic(peer: NodeId): number {
    return this.links.get(peer)?.trafficBytes ?? 0;
  }

  /** Describes each peer that has refused this node's latest attempt to connect. */
  listRefusals(): string[] {
    return [...this.links].flatMap(([id, { refusal }]) =>
      refusal ? `${id} refuses this node: ${refusal}` : [],
    );
  }

  /** Returns the peers that answer on this node's outgoing connection. An incoming connection can outlive its peer. */
  runningPeers(): NodeId[] {
    return [...this.links].filter(([, link]) => link.isOpen).map(([id]) => id);
  }

  /** Returns the peers that are connected in both directions. With only one direction, no request gets its response. */
  connectedPeers(): NodeId[] {
    return this.runningPeers().filter((id) => this.incomingSockets.has(id));
  }

  async close(): Promise<void> {
    for (const link of this.links.values()) link.close();
    const closed = this.listener.close();
    this.listener.destroy();
    await closed;
  }

  /**
   * Called when a connection to or from a peer has ended. If both directions are down, the peer's process has
   * probably ended, so the peer is reported as lost.
   */
  private reportIfPeerLost(peer: NodeId): void {
    if (!this.links.get(peer)?.isOpen && !this.incomingSockets.has(peer)) this.onPeerLost(peer);
  }

  /** Performs the called node's side of the handshake on a new connection, and then receives its messages. */
  private acceptConnection(socket: Socket): void {
    const { remoteAddress: address } = socket;
    socket.on('error', () => {});
    if (this.handshakingSockets.size >= MAX_CONCURRENT_HANDSHAKES) {
      socket.destroy();
      return;
    }

    this.handshakingSockets.add(socket);
    let from: NodeId | null = null;
    const handshakeTimer = setTimeout(() => socket.destroy(), HANDSHAKE_TIMEOUT_MS);
    const endHandshake = () => {
      this.handshakingSockets.delete(socket);
      clearTimeout(handshakeTimer);
    };
    socket.on('close', endHandshake);

    // The handler of the next frame replaces itself as the connection advances. The caller sends `Hello`,
    // then `Proof`, then its peer records, and from then on messages.
    let handleFrame = (frame: Buffer): void => {
      const hello = Hello.parse(JSON.parse(frame.toString()));
      from = hello.from;
      const transcript = this.respondToHello(socket, hello);
      handleFrame = (proofFrame) => {
        const { proof } = Proof.parse(JSON.parse(proofFrame.toString()));
        if (!isSameProof(proof, computeKeyProof(this.options.key, 'caller', transcript)))
          throw new Error('the caller does not know the key of the cluster');
        endHandshake();

        const { records } = this.options;
        // Throws if the caller had another data folder before.
        records.record(hello.from, getFolderIdFromNonce(hello.nonce));

        const previousSocket = this.incomingSockets.get(hello.from);
        if (previousSocket && !previousSocket.destroyed)
          this.options.warn?.('a node is connected twice: another process may run under its name', {
            caller: hello.from,
            addresses: [previousSocket.remoteAddress, address],
          });
        previousSocket?.destroy();
        this.incomingSockets.set(hello.from, socket);

        const keepAliveTimer = setInterval(() => socket.write(KEEP_ALIVE_FRAME), KEEP_ALIVE.intervalMs);
        socket.on('close', () => {
          clearInterval(keepAliveTimer);
          if (this.incomingSockets.get(hello.from) !== socket) return;
          this.incomingSockets.delete(hello.from);
          this.reportIfPeerLost(hello.from);
        });

        reader.maxFrameBytes = MAX_FRAME_BYTES;
        const authenticator = new FrameAuthenticator(this.options.key, transcript);
        this.links.get(hello.from)?.reconnectNow();
        const handleMessages = (signedFrame: Buffer) => {
          if (signedFrame.length > SNAPSHOT_PIECE_BYTES) this.onPartial(hello.from, signedFrame.length);
          this.deliverFrame(hello.from, authenticator.verify(signedFrame));
        };
        const handlePeerRecords = (signedFrame: Buffer) => {
          // A forged frame yields the text "null", which `mergeFromPeer` rejects by throwing.
          const marks = records.mergeFromPeer(String(authenticator.verify(signedFrame)));
          if (this.exchange) this.exchange.onMarks(hello.from, marks);
          else this.earlyMarks.set(hello.from, marks);
          handleFrame = handleMessages;
        };
        handleFrame = handlePeerRecords;
      };
    };

    const reader = new FrameReader(MAX_HANDSHAKE_FRAME_BYTES);
    readFrames(
      socket,
      reader,
      (frame) => handleFrame(frame),
      ({ message }) => this.options.warn?.('a caller is refused', { caller: from, address, reason: message }),
    );
    socket.on('data', ({ length }: Buffer) => {
      if (!from || this.incomingSockets.get(from) !== socket) return;
      const link = this.links.get(from);
      if (link) link.trafficBytes += length;
      if (reader.hasPartialFrame) this.onPartial(from);
    });
  }

  /**
   * Sends `Welcome` in response to a caller's first frame, and returns the transcript of the handshake: the
   * `Hello` and this node's nonce. A permanent refusal makes the caller stop, so it carries a proof of the
   * key.
   *
   * @throws Error if the caller is refused, after the reason has been sent to the caller
   */
  private respondToHello(socket: Socket, hello: Hello): HandshakeTranscript {
    const { self, cluster, key, records } = this.options;
    const refuse = (reason: string, extraFields = {}): never => {
      socket.end(encodeJsonFrame({ refused: reason, ...extraFields }));
      throw new Error(reason);
    };

    // This refusal has no proof, because the outdated nodes may be the majority that still serves.
    if (hello.protocol < PROTOCOL) refuse(describeOutdatedPeer(hello.from));
    if (hello.protocol > PROTOCOL) refuse(encodeUnsupportedProtocol(hello.protocol, PROTOCOL));
    if (hello.cluster !== cluster)
      refuse(
        this.options.explainOtherCluster?.(hello.cluster, hello.from) ??
          `cluster ${hello.cluster}; expected ${cluster}`,
      );
    if (hello.to !== self) refuse(`node ${hello.to} is called; this is ${self}`);
    // Before `start`, this node does not know which members have joined since it was configured.
    if (!this.links.has(hello.from))
      refuse(this.onMessages ? `node ${hello.from} is none of the cluster` : STARTING_REFUSAL);
    // A peer that returns with another data folder has lost its votes, and must not take part under its old
    // name.
    const replacedReason = records.rejectionReason(hello.from, getFolderIdFromNonce(hello.nonce));
    if (replacedReason) refuse(replacedReason, { proof: computeRefusalProof(key, hello, replacedReason) });

    const transcript = { hello, nonce: createNonce(records.ownFolder) };
    const proof = computeKeyProof(key, 'called', transcript);
    socket.write(encodeJsonFrame({ nonce: transcript.nonce, proof }));
    return transcript;
  }

  /** Decodes a frame of messages and delivers them. `body` is null if the frame has failed authentication. */
  private deliverFrame(from: NodeId, body: Buffer | null): void {
    if (body === null) throw new Error('a frame failed authentication: the data was changed in transit');
    const messages = this.decodeMessages(body);
    this.counts.received += messages.length;
    for (const message of messages)
      if (message.type === 'pulse') this.links.get(from)?.expectSilence(message.busyMs);
    this.onMessages?.(from, messages);
  }
}
