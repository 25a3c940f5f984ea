/**
 * Ends a follower's patience with a leader whose links alone are slow. A time limit cannot do that well: if all links
 * are slow, an election only throws away the transfer in progress. So a follower whose leader lags sends probes to the
 * other voters, and starts a ballot only if it reaches a majority much faster than it reaches the leader.
 *
 * The probes start when the leader's echo lags by a second on a link below 1 MB/s, and either the follower's clients
 * wait or the log has stood still for a minute. The ballot starts if the majority is four times as fast, and either
 * sees the lag too, or the log stands still.
 */

import type { Clock, NodeId, Transport } from '../contracts/interfaces.ts';
import type { Probe } from '../contracts/probe.ts';
import type { FlowControl, Lag } from './flow-control.ts';
import type { Settings } from './settings.ts';

/** A leader that lags at this speed has too much work, and another leader would have the same work. */
const FAST_LINK_BYTES_PER_MS = 1000;
const REQUIRED_SPEEDUP = 4;
/** Probes start at this size and double, so that a slow link fails the test before the probes clog the link. */
const FIRST_PROBE_BYTES = 8 * 1024;
/** A throttled link may let a burst through at full speed, so a single probe proves nothing. */
const PROBES_PER_TEST = 12;
const MAX_PROBE_BYTES = 1024 * 1024;
/** A probe may take this share of the leader's lag, so that distant voters also pass the test in the end. */
const PROBE_TIMEOUT_PER_LAG = 1 / 32;
/** The pause after a test, as a multiple of the probes' timeout. */
const PAUSE_TIMEOUTS = 20;
/** Time without a lag makes up for this share of as much time with a lag, so that a stream of short lags adds up. */
const RECOVERY_RATE = 1 / 4;
/**
 * How long a follower without waiting clients lets the log stand still. An election slows the leader's own clients down,
 * so it waits for the longest time that a request may take by default.
 */
const IDLE_PATIENCE_MS = 60_000;
/** Earlier ballots are forgotten after this time without a lag. */
const CALM_MS = 30_000;

interface SlowLeaderParts {
  readonly id: NodeId;
  readonly flow: FlowControl;
  readonly transport: Transport;
  readonly clock: Clock;
  readonly settings: Pick<Settings, 'election'>;
}

interface FollowerView {
  /** The leader or candidate that this node is waiting for. */
  readonly leader: NodeId | null;
  readonly voters: readonly NodeId[];
  readonly applied: number;
  readonly hasWaitingClients: boolean;
}

/** A voter passes a test by returning `PROBES_PER_TEST` probes in a row, each within the timeout. */
interface SpeedTest {
  readonly timeoutMs: number;
  readonly maxProbeBytes: number;
  /** The probe that each voter has yet to return. */
  readonly pending: Map<NodeId, { readonly at: number; readonly index: number }>;
  passedCount: number;
}

export class SlowLeaderDetector {
  private readonly parts: SlowLeaderParts;
  private leader: NodeId | null = null;
  private lastPollAt = Number.NEGATIVE_INFINITY;
  private lastApplied = 0;
  private stalledMs = 0;
  /** The time for which the leader has lagged, counted up to an election timeout. */
  private laggingMs = 0;
  /** The time for which the leader has lagged since the log last moved, counted up to `IDLE_PATIENCE_MS`. */
  private longLaggingMs = 0;
  private calmSince = Number.NEGATIVE_INFINITY;
  private test: SpeedTest | undefined;
  private nextTestAt = Number.NEGATIVE_INFINITY;
  /** Each ballot doubles the pause after a test, so that even misleading probes leave time for any transfer. */
  private ballotCount = 0;

  constructor(parts: SlowLeaderParts) {
    this.parts = parts;
  }

  /** Returns whether this node should start a ballot now. */
  poll(now: number, { leader, voters, applied, hasWaitingClients }: FollowerView): boolean {
    const { id, flow, settings } = this.parts;
    const elapsedMs = now - this.lastPollAt;
    this.lastPollAt = now;
    this.stalledMs = hasWaitingClients && applied === this.lastApplied ? this.stalledMs + elapsedMs : 0;
    if (leader !== this.leader || applied !== this.lastApplied) this.longLaggingMs = 0;
    this.lastApplied = applied;
    // A node that was blocked itself cannot tell whether its leader has lagged meanwhile.
    if (leader !== this.leader || elapsedMs > settings.election) {
      this.leader = leader;
      this.laggingMs = 0;
      this.test = undefined;
      return false;
    }
    if (leader === null || !voters.includes(id)) return false;

    if (now - this.calmSince > CALM_MS) this.ballotCount = 0;
    const lag = flow.measureLag(leader, now);
    const isLinkSlow = lag !== undefined && lag.bytesPerMs < FAST_LINK_BYTES_PER_MS;
    if (isLinkSlow) this.calmSince = now;
    const changeMs = isLinkSlow ? elapsedMs : -RECOVERY_RATE * elapsedMs;
    this.laggingMs = clamp(this.laggingMs + changeMs, settings.election);
    this.longLaggingMs = clamp(this.longLaggingMs + changeMs, IDLE_PATIENCE_MS);

    if (this.test) return this.judgeTest(now, this.test, voters.length);
    const isPatienceOver =
      (hasWaitingClients && this.laggingMs === settings.election) || this.longLaggingMs === IDLE_PATIENCE_MS;
    if (isLinkSlow && isPatienceOver && now >= this.nextTestAt) this.startTest(lag, voters);
    return false;
  }

  handleProbe(from: NodeId, probe: Probe): void {
    const { transport, clock } = this.parts;
    if (!probe.isResponse) {
      // If only the sender's link is slow and the cluster works, an election would just move the problem to other clients.
      const mayElectionHelp = this.laggingMs > 0 || probe.isStalled;
      if (mayElectionHelp) transport.send(from, [{ ...probe, isResponse: true }]);
      return;
    }
    const { test } = this;
    const sent = test?.pending.get(from);
    if (!test || sent?.at !== probe.at || clock.now() - sent.at > test.timeoutMs) return;
    test.pending.delete(from);
    if (sent.index + 1 === PROBES_PER_TEST) test.passedCount++;
    else this.sendProbe(test, from, sent.index + 1);
  }

  private startTest({ durationMs, bytesPerMs }: Lag, voters: readonly NodeId[]): void {
    const { id, flow, settings } = this.parts;
    // A link that is carrying much data would fail the test, and the probes would only delay that data.
    const peers = voters.filter((voter) => voter !== id && voter !== this.leader && !flow.isSlow(voter));
    if (!isMajorityWithSelf(peers.length, voters.length)) return;

    const timeoutMs = Math.max(settings.election / 2, PROBE_TIMEOUT_PER_LAG * durationMs);
    // A probe crosses its link twice.
    const neededBytes = Math.ceil((REQUIRED_SPEEDUP * bytesPerMs * timeoutMs) / 2);
    const maxProbeBytes = Math.min(Math.max(neededBytes, FIRST_PROBE_BYTES), MAX_PROBE_BYTES);
    this.test = { timeoutMs, maxProbeBytes, pending: new Map(), passedCount: 0 };
    for (const peer of peers) this.sendProbe(this.test, peer, 0);
  }

  private sendProbe({ pending, maxProbeBytes }: SpeedTest, to: NodeId, index: number): void {
    const at = this.parts.clock.now();
    const padding = '.'.repeat(Math.min(FIRST_PROBE_BYTES * 2 ** index, maxProbeBytes));
    const isStalled = this.stalledMs > this.parts.settings.election;
    pending.set(to, { at, index });
    this.parts.transport.send(to, [{ type: 'probe', at, isResponse: false, isStalled, padding }]);
  }

  /** Returns whether a majority has passed the test, and ends the test once its result is certain. */
  private judgeTest(
    now: number,
    { pending, passedCount, timeoutMs }: SpeedTest,
    voterCount: number,
  ): boolean {
    const hasPassed = isMajorityWithSelf(passedCount, voterCount);
    if (!hasPassed && [...pending.values()].some(({ at }) => now - at <= timeoutMs)) return false;
    this.test = undefined;
    this.nextTestAt = now + PAUSE_TIMEOUTS * timeoutMs * 2 ** this.ballotCount;
    if (hasPassed) this.ballotCount++;
    return hasPassed;
  }
}

const clamp = (value: number, max: number): number => Math.min(Math.max(value, 0), max);

const isMajorityWithSelf = (peerCount: number, voterCount: number): boolean =>
  2 * (peerCount + 1) > voterCount;
