/**
 * A layer between a node's roles and the network. To the roles a snapshot is one message, but this layer
 * transfers it in pieces: the sender announces the snapshot with an *offer*, and the receiver fetches one
 * piece after another (../../contracts/snapshot-messages.ts). Other messages pass through, except that a request
 * for missing decisions (`ask`) may be redirected or dropped.
 *
 * Turning to another peer means receiving the whole state again. A receiver therefore waits for a silent source for as
 * long as the transfer from that source has taken. With a fixed limit, the pauses of busy nodes could undo every transfer.
 */

import type { ReplicaState } from '../../../../../spec/multi-paxos/full/states.ts';
import type { LogMessage } from '../../../../../spec/multi-paxos/message.ts';
import type { Clock, NodeId, PeerMessage, ServiceMessage, Transport } from '../../contracts/interfaces.ts';
import type { Probe } from '../../contracts/probe.ts';
import type { SnapshotFetch, SnapshotMachine } from '../../contracts/snapshot-messages.ts';
import { SnapshotReceiver } from './receiver.ts';
import { SnapshotSender } from './sender.ts';

/** Even a transfer that has just begun gets this many requests for one piece, before another node is asked. */
const MAX_FETCH_ATTEMPTS = 5;

/** A snapshot counts as large once this many of its pieces have arrived. */
const LARGE_SNAPSHOT_PIECES = 16;

type Receive = (from: NodeId, messages: readonly (LogMessage | Probe | ServiceMessage)[]) => void;
type Progress = Pick<ReplicaState, 'applied' | 'truncated'>;

/** The layer below this one: ../flow-control.ts. */
interface FlowControlledTransport extends Pick<Transport, 'send' | 'pieceBytes'> {
  start(receive: Parameters<Transport['start']>[0], onDisconnect: (peer: NodeId) => void): void;
  isInReach(peer: NodeId): boolean;
  isSlow(peer: NodeId): boolean;
  hasAnswered(peer: NodeId, time: number): boolean;
}

interface SnapshotTransportOptions {
  readonly transport: FlowControlledTransport;
  readonly machine: SnapshotMachine;
  readonly clock: Clock;
  /** The time in milliseconds after which a request for a piece is repeated. */
  readonly resend: number;
  /** Returns whether the state of this node must not spread. */
  readonly isOutvoted: () => boolean;
}

export class SnapshotTransport {
  private readonly options: SnapshotTransportOptions;
  private readonly sender: SnapshotSender;
  private readonly receiver: SnapshotReceiver;
  private progress: Progress = { applied: 0, truncated: 0 };
  /** The times at which the latest transfer began, and at which its last piece arrived. */
  private transferTimes = { startedAt: 0, lastPieceAt: 0 };
  /** The peer that sent the last snapshot, and how long this node waits for that peer's help. */
  private preferredSource: { readonly peer: NodeId; readonly patienceMs: number } | null = null;
  /** The slot after which the replica has last asked for decisions, and the time of its first such request. */
  private lastAsk = { after: -1, at: 0 };
  /** The time at which each peer was sent its latest offer or piece. */
  private readonly sentAt = new Map<NodeId, number>();
  private cancelRetry = () => {};

  constructor(options: SnapshotTransportOptions) {
    this.options = options;
    this.sender = new SnapshotSender(options.machine);
    this.receiver = new SnapshotReceiver(options.machine);
  }

  get isReceiving(): boolean {
    return this.receiver.pendingFetch !== null;
  }

  /** Whether this node is in the middle of receiving a large snapshot, so that catching up will take long. */
  get isReceivingLargeSnapshot(): boolean {
    return (this.receiver.pendingFetch?.fetch.piece ?? 0) >= LARGE_SNAPSHOT_PIECES;
  }

  private get transferMs(): number {
    return this.transferTimes.lastPieceAt - this.transferTimes.startedAt;
  }

  /** Starts the underlying transport. `receive` gets complete snapshots, and never their pieces. */
  start(receive: Receive, onDisconnect: (peer: NodeId) => void): void {
    this.options.transport.start(
      (from, messages) => {
        const delivered = messages.flatMap((message) => this.handleMessage(from, message));
        if (delivered.length > 0) receive(from, delivered);
      },
      (peer) => {
        if (this.receiver.pendingFetch?.from === peer) this.receiver.abort();
        onDisconnect(peer);
      },
    );
  }

  /** Sends messages to a peer. A snapshot is replaced by an offer. */
  send(to: NodeId, messages: readonly LogMessage[]): void {
    const { transport, clock } = this.options;
    const outgoing: PeerMessage[] = [];
    for (const message of messages) {
      if (message.type === 'snapshot' && this.options.isOutvoted()) continue;
      if (message.type === 'ask') this.forwardCatchUp(to, message);
      else if (message.type !== 'snapshot') outgoing.push(message);
      else {
        outgoing.push(this.sender.offer(to, message));
        this.sentAt.set(to, clock.now());
      }
    }
    if (outgoing.length > 0) transport.send(to, outgoing);
  }

  /** Returns whether a peer cannot fetch yet, because its latest offer or piece is still on its way. */
  private isDeliveringTo(peer: NodeId): boolean {
    const { transport } = this.options;
    return transport.isInReach(peer) && !transport.hasAnswered(peer, this.sentAt.get(peer) ?? 0);
  }

  private sendPiece(to: NodeId, fetch: SnapshotFetch): void {
    const { transport, clock } = this.options;
    const piece = this.sender.getPiece(to, fetch, transport.pieceBytes);
    if (!piece) return;
    transport.send(to, [piece]);
    this.sentAt.set(to, clock.now());
  }

  /** Records the replica's progress. The runtime calls this when the replica has applied more of the log. */
  updateProgress({ applied, truncated }: Progress): void {
    if (truncated > this.progress.truncated) {
      this.sender.noteTruncation((peer) => this.isDeliveringTo(peer));
      this.receiver.noteTruncation();
    }
    this.progress = { applied, truncated };
  }

  /** Aborts the transfer that this node is receiving, if there is one. */
  stop(): void {
    this.cancelRetry();
    this.receiver.abort();
  }

  /**
   * Forwards the replica's request for missing decisions, unless a snapshot is being received. The request
   * goes to the sender of the last snapshot if possible, because any other node would have to send a whole
   * snapshot instead of the difference.
   */
  private forwardCatchUp(to: NodeId, message: Extract<LogMessage, { type: 'ask' }>): void {
    if (this.receiver.pendingFetch) return;
    const now = this.options.clock.now();
    // A repeated request for the same slot means that the preferred peer has not helped.
    if (message.after !== this.lastAsk.after) this.lastAsk = { after: message.after, at: now };
    else if (now - this.lastAsk.at >= (this.preferredSource?.patienceMs ?? 0)) this.preferredSource = null;
    this.options.transport.send(this.preferredSource?.peer ?? to, [message]);
  }

  /**
   * Handles a received message. Returns what the runtime gets: a completed snapshot, or any other message.
   */
  private handleMessage(
    from: NodeId,
    message: PeerMessage,
  ): readonly (LogMessage | Probe | ServiceMessage)[] {
    switch (message.type) {
      case 'snapshot-offer':
        if (!this.receiver.pendingFetch && message.last > this.progress.applied) {
          this.receiver.start(from, message);
          const now = this.options.clock.now();
          this.transferTimes = { startedAt: now, lastPieceAt: now };
          this.fetchNextPiece();
        }
        return [];
      case 'snapshot-fetch':
        if (!this.options.isOutvoted()) this.sendPiece(from, message);
        return [];
      case 'snapshot-piece': {
        const previousFetch = this.receiver.pendingFetch?.fetch;
        const snapshot = this.receiver.addPiece(from, message);
        if (this.receiver.pendingFetch?.fetch === previousFetch) return [];
        this.transferTimes.lastPieceAt = this.options.clock.now();
        this.fetchNextPiece();
        if (!snapshot) return [];
        this.preferredSource = { peer: from, patienceMs: this.transferMs };
        this.lastAsk = { after: -1, at: 0 };
        return [snapshot];
      }
      case 'pulse':
        return [];
      default:
        return [message];
    }
  }

  /**
   * Requests the next piece, and retries after a delay. Aborts if the replica has caught up in the meantime.
   */
  private fetchNextPiece(attempt = 1): void {
    this.cancelRetry();
    const { pendingFetch } = this.receiver;
    if (!pendingFetch) return;
    const { transport, clock, resend } = this.options;
    const hasStalled =
      attempt > MAX_FETCH_ATTEMPTS && clock.now() - this.transferTimes.lastPieceAt >= this.transferMs;
    if (hasStalled || pendingFetch.fetch.last <= this.progress.applied) this.receiver.abort();
    else {
      transport.send(pendingFetch.from, [pendingFetch.fetch]);
      const { from } = pendingFetch;
      const sentAt = clock.now();
      const retry = () => {
        if (transport.isSlow(from) && !transport.hasAnswered(from, sentAt))
          this.cancelRetry = clock.after(resend, retry);
        else this.fetchNextPiece(attempt + 1);
      };
      this.cancelRetry = clock.after(resend, retry);
    }
  }
}
