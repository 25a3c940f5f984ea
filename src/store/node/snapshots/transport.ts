/** The layer between the roles of a node, for which a snapshot is one message, and the network, which transfers it in pieces. */
import type { LogMessage } from '../../../../spec/log/message.ts';
import type { ReplicaState } from '../../../../spec/log/states.ts';
import type { Clock, NodeId, PeerMessage, Transport } from '../interfaces.ts';
import type { LeaseMessage } from '../lease-messages.ts';
import type { Snapshot, SnapshotMachine } from './messages.ts';
import { Receiver } from './receiver.ts';
import { Sender } from './sender.ts';

/** Failed requests for a piece, after which another node may be asked for a snapshot. */
const ATTEMPTS = 5;

/** After a whole snapshot, the pause before the next, as a multiple of the time that it took: peers of the first protocol repeat their requests. */
const REST = 20;
/** Pieces after which a snapshot counts as long. */
const LONG = 16;

type Receive = (from: NodeId, messages: readonly (LogMessage | LeaseMessage)[]) => void;
type Progress = Pick<ReplicaState, 'applied' | 'truncated'>;

interface Options {
  readonly transport: Transport;
  readonly machine: SnapshotMachine;
  readonly clock: Clock;
  /** Milliseconds after which a request for a piece is repeated. */
  readonly resend: number;
}

export class SnapshotTransport {
  private readonly options: Options;
  private readonly sender: Sender;
  private readonly receiver: Receiver;
  private progress: Progress = { applied: 0, truncated: 0 };
  /** The sender of the last snapshot, and the slot after which it was asked for more since. */
  private source: { readonly peer: NodeId; readonly after: number } | null = null;
  private cancel = () => {};
  /** The end of the pause between whole snapshots. */
  private restUntil = 0;

  constructor(options: Options) {
    this.options = options;
    this.sender = new Sender(options.machine);
    this.receiver = new Receiver(options.machine);
  }

  /** Whether catching up with the others takes long. */
  get isLongBehind(): boolean {
    return (this.receiver.waiting?.fetch.piece ?? 0) >= LONG;
  }

  start(receive: Receive, lost: (peer: NodeId) => void): void {
    this.options.transport.start(
      (from, messages) => {
        const whole = messages.flatMap((message) => this.take(from, message));
        if (whole.length > 0) receive(from, whole);
      },
      (peer) => {
        if (this.receiver.waiting?.from === peer) this.receiver.giveUp();
        lost(peer);
      },
    );
  }

  send(to: NodeId, messages: readonly LogMessage[]): void {
    const { transport } = this.options;
    const others: PeerMessage[] = [];
    for (const message of messages) {
      if (message.type === 'ask') this.ask(to, message);
      else if (message.type !== 'snapshot') others.push(message);
      else if (transport.pieceSize(to) === null) this.sendWhole(to, message);
      else others.push(this.sender.offer(to, message));
    }
    if (others.length > 0) transport.send(to, others);
  }

  private sendWhole(to: NodeId, snapshot: Snapshot): void {
    const { transport, clock } = this.options;
    const began = clock.now();
    if (began < this.restUntil) return;
    transport.send(to, [snapshot]);
    const ended = clock.now();
    this.restUntil = ended + REST * (ended - began);
  }

  /** Called when the replica has applied more of the log. */
  follow({ applied, truncated }: Progress): void {
    if (truncated > this.progress.truncated) {
      this.sender.truncated();
      this.receiver.truncated();
    }
    this.progress = { applied, truncated };
  }

  /** Stops fetching. */
  stop(): void {
    this.cancel();
    this.receiver.giveUp();
  }

  /**
   * Forwards the replica's request for missing decisions, unless a snapshot is in transfer. It goes to the sender of the last snapshot, if
   * possible: any other node would have to send a whole snapshot instead of the difference.
   */
  private ask(to: NodeId, message: Extract<LogMessage, { type: 'ask' }>): void {
    if (this.receiver.waiting) return;
    const { after } = message;
    if (this.source) this.source = this.source.after === after ? null : { ...this.source, after };
    this.options.transport.send(this.source?.peer ?? to, [message]);
  }

  /** Takes the messages about snapshots; returns the other messages. */
  private take(from: NodeId, message: PeerMessage): readonly (LogMessage | LeaseMessage)[] {
    switch (message.type) {
      case 'snapshot-offer':
        if (!this.receiver.waiting && message.last > this.progress.applied) {
          this.receiver.begin(from, message);
          this.fetch();
        }
        return [];
      case 'snapshot-fetch': {
        const { transport } = this.options;
        const piece = this.sender.piece(from, message, transport.pieceSize(from) ?? 0);
        if (piece) transport.send(from, [piece]);
        return [];
      }
      case 'snapshot-piece': {
        const asked = this.receiver.waiting?.fetch;
        const snapshot = this.receiver.take(from, message);
        if (this.receiver.waiting?.fetch !== asked) this.fetch();
        if (!snapshot) return [];
        this.source = { peer: from, after: -1 };
        return [snapshot];
      }
      default:
        return [message];
    }
  }

  /** Requests the next piece, repeatedly, unless the replica has caught up by now. */
  private fetch(attempt = 1): void {
    this.cancel();
    const { waiting } = this.receiver;
    if (!waiting) return;
    const { transport, clock, resend } = this.options;
    if (attempt > ATTEMPTS || waiting.fetch.last <= this.progress.applied) this.receiver.giveUp();
    else {
      transport.send(waiting.from, [waiting.fetch]);
      this.cancel = clock.after(resend, () => this.fetch(attempt + 1));
    }
  }
}
