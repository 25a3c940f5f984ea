/**
 * A layer between a node and the network that tells a slow peer from a failed one, by means of pulses
 * (../contracts/pulse.ts). Timers alone cannot: they would repeat a message that is still on its way, which makes the link
 * slower still, and would start an election because the heartbeats wait behind that message.
 */
import type { Clock, NodeId, PeerMessage, Transport } from '../contracts/interfaces.ts';
import { countPayloadChars, LARGE_MESSAGE_CHARS } from '../contracts/payload.ts';
import type { Pulse } from '../contracts/pulse.ts';
import type { Settings } from './settings.ts';

/** The heartbeats between two pulses to a peer. A pulse costs little in a frame that is sent anyway. */
const PULSE_HEARTBEATS = { withMessages: 2, alone: 4 };
/** The age that an echo can reach on a fast link: a pulse waits for its turn at each end. */
const MAX_ECHO_HEARTBEATS = 2 * PULSE_HEARTBEATS.alone;
/** The speed at which an overloaded node is assumed to handle data, which JSON may make six times as long. */
const WORK_CHARS_PER_MS = 1000;
/** These limits bound the patience with a peer that fails in the middle of its work or of a transfer. */
const MAX_WORK_MS = 10_000;
const MAX_WORK_RENEWALS = 8;
const MAX_STALL_MS = 3000;
const MAX_TRANSIT_MS = 60_000;
/** A peer is out of reach after this many election timeouts without a sign of life. */
const SILENT_ELECTION_TIMEOUTS = 4;
/** A peer that is down echoes nothing, so its samples need a limit. */
const MAX_TRAFFIC_SAMPLES = 1000;

/** A peer *lags* if its echo is overdue by an election timeout, although the peer is not known to be blocked. */
export interface Lag {
  readonly durationMs: number;
  /** The highest speed that the link can have had during that time. */
  readonly bytesPerMs: number;
}

class Peer {
  /** The `at` of the peer's last pulse. */
  pulseAt: number | null = null;
  /** The `echo` of that pulse. */
  lastEcho: number | null = null;
  pulseSentAt = Number.NEGATIVE_INFINITY;
  /** The messages that this node sent before this time are no longer on their way. */
  echo = Number.NEGATIVE_INFINITY;
  /** The traffic with the peer up to each pulse, beginning with the last pulse before `echo`. */
  readonly traffic: { readonly at: number; readonly bytes: number }[] = [];
  /** The time since the last sign of life, without the time during which this node was blocked. */
  silentMs = 0;
  /** The time since the peer connected or last echoed a new pulse, counted like `silentMs`. */
  unechoedMs = 0;
  /** The time at which the first part of an incomplete message arrived. */
  receivingSince: number | null = null;
  /** The end of the work that the peer has announced. */
  busyUntil = Number.NEGATIVE_INFINITY;
  /** The time until which the next message is not late, because the previous message was slow to arrive. */
  slowUntil = Number.NEGATIVE_INFINITY;
  lastLargeMessageAt = Number.NEGATIVE_INFINITY;
  /** The time at which each message that is on its way was sent, by `transitKeyOf`. */
  readonly inTransit = new Map<string, number>();
}

interface FlowControlParts {
  readonly id: NodeId;
  readonly transport: Transport;
  readonly clock: Clock;
  readonly settings: Pick<Settings, 'heartbeat' | 'election'>;
  /** Returns the nodes to communicate with, which may include this node. */
  readonly listNodes: () => readonly NodeId[];
}

export class FlowControl {
  private readonly parts: FlowControlParts;
  private readonly peers = new Map<NodeId, Peer>();
  private lastTickAt: number;
  /** The end of the work that this node has announced. */
  private busyUntil = Number.NEGATIVE_INFINITY;
  private renewalsLeft = 0;

  constructor(parts: FlowControlParts) {
    this.parts = parts;
    this.lastTickAt = parts.clock.now();
  }

  start(
    receive: (from: NodeId, messages: readonly PeerMessage[]) => void,
    onDisconnect: (peer: NodeId) => void,
  ): void {
    this.parts.transport.start(
      (from, messages) => {
        this.noteMessages(from, messages);
        receive(from, messages);
      },
      (id) => {
        this.peers.set(id, Object.assign(new Peer(), { silentMs: Number.POSITIVE_INFINITY }));
        onDisconnect(id);
      },
      (id, completedBytes = 0) => {
        this.announceWork(completedBytes);
        const peer = this.peerOf(id);
        const now = this.parts.clock.now();
        peer.silentMs = 0;
        peer.receivingSince ??= now;
      },
    );
  }

  /** Sends the messages of which no copy is on its way. */
  send(to: NodeId, messages: readonly PeerMessage[]): void {
    const { transport, clock, settings } = this.parts;
    const peer = this.peerOf(to);
    const outgoing = messages.filter((message) => this.admit(peer, message));
    const now = clock.now();
    if (now - peer.pulseSentAt >= PULSE_HEARTBEATS.withMessages * settings.heartbeat)
      outgoing.push(this.createPulse(to, now));
    if (outgoing.length > 0) transport.send(to, outgoing);
  }

  get pieceBytes(): number {
    return this.parts.transport.pieceBytes;
  }

  /** Sends the pulses that are due. The runtime calls this after it has sent everything else. */
  tick(now: number): void {
    const { heartbeat } = this.parts.settings;
    const elapsedMs = Math.min(now - this.lastTickAt, 2 * heartbeat);
    // Announced work that has blocked this node may do so again, as when the data moves from the journal to the database.
    if (
      this.lastTickAt < this.busyUntil &&
      now - this.lastTickAt > this.parts.settings.election &&
      this.renewalsLeft-- > 0
    )
      this.busyUntil = Math.max(this.busyUntil, now + Math.min(4 * (now - this.lastTickAt), MAX_WORK_MS));
    this.lastTickAt = now;
    for (const peer of this.peers.values()) {
      peer.silentMs += elapsedMs;
      peer.unechoedMs += elapsedMs;
      for (const [key, sentAt] of peer.inTransit) {
        if (sentAt >= Math.max(peer.echo, now - MAX_TRANSIT_MS)) break;
        peer.inTransit.delete(key);
      }
    }
    this.sendPulses(now, PULSE_HEARTBEATS.alone * heartbeat);
  }

  /** Tells the peers that this node is about to handle `chars` characters, if that may delay its heartbeats. */
  announceWork(chars: number): void {
    const workMs = Math.min(chars / WORK_CHARS_PER_MS, MAX_WORK_MS);
    if (workMs < this.parts.settings.election) return;
    const now = this.parts.clock.now();
    this.busyUntil = Math.max(this.busyUntil, now + workMs);
    this.renewalsLeft = MAX_WORK_RENEWALS;
    this.sendPulses(now, 0);
  }

  /** Returns whether the messages that a node was sent up to `time` are no longer on their way. */
  hasAnswered(id: NodeId, time: number): boolean {
    return id === this.parts.id || this.peerOf(id).echo > time;
  }

  measureLag(id: NodeId, now: number): Lag | undefined {
    const { transport, settings } = this.parts;
    const { traffic, echo, busyUntil, silentMs } = this.peerOf(id);
    const [start] = traffic;
    const mayBeBlocked = now < busyUntil || (silentMs > settings.election && !this.isBusy(id));
    if (!start || mayBeBlocked) return undefined;
    const durationMs = now - Math.max(start.at, echo);
    if (durationMs <= MAX_ECHO_HEARTBEATS * settings.heartbeat + settings.election) return undefined;
    return { durationMs, bytesPerMs: (transport.countTraffic(id) - start.bytes) / durationMs };
  }

  noteConnection(id: NodeId): void {
    this.peerOf(id).unechoedMs = 0;
  }

  /** Returns whether messages get through to a peer and back. A connection can stay open without that. */
  isEchoing(id: NodeId): boolean {
    const { election, heartbeat } = this.parts.settings;
    const usualMs = SILENT_ELECTION_TIMEOUTS * election + MAX_ECHO_HEARTBEATS * heartbeat;
    return this.peerOf(id).unechoedMs < (this.isSlow(id) ? MAX_TRANSIT_MS : usualMs);
  }

  isInReach(id: NodeId): boolean {
    if (id === this.parts.id || this.isBusy(id)) return true;
    return this.peerOf(id).silentMs < SILENT_ELECTION_TIMEOUTS * this.parts.settings.election;
  }

  /** Returns whether a node's messages are late for a known reason: it handles or sends much data. */
  isBusy(id: NodeId): boolean {
    const now = this.parts.clock.now();
    if (id === this.parts.id) return now < this.busyUntil;
    const { busyUntil, slowUntil, receivingSince, silentMs } = this.peerOf(id);
    return now < Math.max(busyUntil, slowUntil) || (receivingSince !== null && silentMs < MAX_STALL_MS);
  }

  /** Returns whether a node is busy, or is alive and has a large message of this node still to receive. */
  isSlow(id: NodeId): boolean {
    if (this.isBusy(id)) return true;
    const { lastLargeMessageAt, echo, silentMs } = this.peerOf(id);
    const isSending = lastLargeMessageAt >= Math.max(echo, this.parts.clock.now() - MAX_TRANSIT_MS);
    return isSending && silentMs < MAX_STALL_MS;
  }

  private peerOf(id: NodeId): Peer {
    return this.peers.getOrInsertComputed(id, () => new Peer());
  }

  private sendPulses(now: number, intervalMs: number): void {
    const { id: self, transport, listNodes } = this.parts;
    for (const id of listNodes())
      if (id !== self && now - this.peerOf(id).pulseSentAt >= intervalMs)
        transport.send(id, [this.createPulse(id, now)]);
  }

  private createPulse(to: NodeId, now: number): Pulse {
    const peer = this.peerOf(to);
    if (peer.traffic.length < MAX_TRAFFIC_SAMPLES)
      peer.traffic.push({ at: now, bytes: this.parts.transport.countTraffic(to) });
    peer.pulseSentAt = now;
    return { type: 'pulse', at: now, echo: peer.pulseAt, busyMs: Math.max(0, this.busyUntil - now) };
  }

  /** Records that a message is sent, or returns false if a copy is on its way. */
  private admit(peer: Peer, message: PeerMessage): boolean {
    const chars = countPayloadChars(message);
    const isLarge = chars >= LARGE_MESSAGE_CHARS;
    // These two requests are small, but their responses are not.
    if (!isLarge && message.type !== 'ask' && message.type !== 'snapshot-fetch') return true;
    const key = transitKeyOf(message);
    if (key !== undefined && peer.inTransit.has(key)) return false;
    // A new leader takes a large command from the proposal of its predecessor (`LeaderDriver.adoptProposal`).
    if (message.type === 'request' && peer.inTransit.has(commandKeyOf(message))) return false;

    // The announcement must precede the message, and its pulse must not count as following the message.
    this.announceWork(chars);
    const now = this.parts.clock.now();
    if (key !== undefined) peer.inTransit.set(key, now);
    // A vote carries its value, so a peer that asks for this slot meanwhile does not need the decision yet.
    if (message.type === 'accepted') peer.inTransit.set(decisionKeyOf(message), now);
    if (message.type === 'accept') peer.inTransit.set(commandKeyOf(message), now);
    if (isLarge) peer.lastLargeMessageAt = now;
    return true;
  }

  private noteMessages(from: NodeId, messages: readonly PeerMessage[]): void {
    const peer = this.peerOf(from);
    peer.silentMs = 0;
    if (peer.receivingSince !== null) {
      const now = this.parts.clock.now();
      peer.slowUntil = Math.max(peer.slowUntil, now + Math.min(now - peer.receivingSince, MAX_STALL_MS));
      peer.receivingSince = null;
    }
    let chars = 0;
    for (const message of messages) {
      if (message.type === 'pulse') this.handlePulse(peer, message);
      else chars += countPayloadChars(message);
    }
    this.announceWork(chars);
  }

  private handlePulse(peer: Peer, { at, echo, busyMs }: Pulse): void {
    const now = this.parts.clock.now();
    peer.pulseAt = at;
    if (echo !== peer.lastEcho) peer.unechoedMs = 0;
    peer.lastEcho = echo;
    // An echo from the future is from before a restart of this node, whose clock has started over.
    if (echo !== null && echo <= now) peer.echo = Math.max(peer.echo, echo);
    while (peer.traffic[1] && peer.traffic[1].at < peer.echo) peer.traffic.shift();
    peer.busyUntil = Math.max(peer.busyUntil, now + Math.min(busyMs, MAX_WORK_MS));
  }
}

/** Returns a text that is equal for the copies of a message, or undefined if the message is never repeated. */
function transitKeyOf(message: PeerMessage): string | undefined {
  switch (message.type) {
    case 'accept':
    case 'accepted':
      return `${message.type} ${message.slot} ${message.ballot.round} ${message.ballot.proposer}`;
    case 'decision':
      return decisionKeyOf(message);
    case 'ask':
      return `ask ${message.after}`;
    case 'snapshot-fetch':
      return `fetch ${message.last} ${message.piece}`;
    default:
      return undefined;
  }
}

/** A command starts with its client and its sequence number, which identify the command. */
const commandKeyOf = ({ value }: { readonly value: string }): string =>
  `command ${value.split(':', 2).join(' ')}`;

const decisionKeyOf = ({ slot }: { readonly slot: number }): string => `decision ${slot}`;
