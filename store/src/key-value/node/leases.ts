/**
 * Tracks when the leases in the local replica's store expire.
 *
 * Leases are timed on the lease clock (spec/leases/lease-clock/rules.ts, store/docs/design.md).
 * Each node keeps its own reading, which advances with the node's own clock, but stops at the horizon.
 *
 * This class only finds expired leases; timekeeper.ts proposes to end them.
 */
import type { LeaseEnd } from '../../../../spec/leases/expiry.ts';
import {
  INITIAL_LEASE_CLOCK,
  type LeaseClock,
  leaseClockRules as rules,
} from '../../../../spec/leases/lease-clock/rules.ts';
import { Scheduler } from '../../../../src/simulation/scheduler.ts';
import type { Clock } from '../../node/contracts/interfaces.ts';
import { diffMaps, type StringMap } from '../machine/map.ts';
import { leaseClockOf, leasesOf, parseLease, type StoreState } from '../machine/state.ts';

const MAX_ENDS_PER_COMMAND = 1000;
/** An upper bound on the size of a `LeaseEnd` in JSON, without its key. */
const END_OVERHEAD_BYTES = 70;
/**
 * Deleted and shortened leases leave stale entries in the queue of expiry checks. The queue is rebuilt when
 * its size exceeds twice the number of running leases by more than this.
 */
const MAX_STALE_ENTRIES = 1000;

interface RunningLease {
  /** The number that identifies the lease in the replicated state. */
  readonly number: number;
  /** The duration of the lease in milliseconds. */
  readonly lasts: number;
  /**
   * The latest time on the lease clock at which the lease can have started, according to the replicated
   * state. Later epochs count the lease from this time.
   */
  readonly latestStart: number;
  /** The epoch in which this node saw the lease being granted. */
  readonly epoch: number;
  /** This node's reading of the lease clock when it saw the lease being granted. */
  readonly start: number;
  /** The time at which the replica applied or loaded the lease, on the node's own clock. */
  readonly appliedAt: number;
  /**
   * The end time for which the queue has an entry, or infinity if there is no entry. A renewal keeps an
   * earlier entry, so that the queue does not grow.
   */
  queued: number;
}

/** The identifying number of a lease, and the milliseconds that the lease has left. */
export interface LeaseTimeLeft {
  readonly number: number;
  readonly left: number;
}

export class Leases {
  private readonly clock: Clock;
  /** The replicated state of the lease clock, as of the last `update`. */
  private leaseClock: LeaseClock = INITIAL_LEASE_CLOCK;
  /** This node's latest reading of the lease clock. */
  private reading = 0;
  /** The time of that reading on the node's own clock. */
  private readAt: number;
  /** The store's map of leases, as of the last `update`. */
  private trackedLeases: StringMap = null;
  /** The leases that the store holds, indexed by key. */
  private readonly running = new Map<string, RunningLease>();
  /** The scheduled checks for expiry, timed on the lease clock. */
  private readonly queue: Scheduler;
  /** The keys whose leases have expired, and are still in the store. */
  private readonly expired = new Set<string>();

  constructor(clock: Clock, queue = new Scheduler()) {
    this.clock = clock;
    this.queue = queue;
    this.readAt = clock.now();
  }

  get size(): number {
    return this.running.size;
  }

  /** Reads the lease clock. In epoch 0 each node counts by itself, and no horizon limits the reading. */
  now(): number {
    const now = this.clock.now();
    const elapsed = now - this.readAt;
    this.readAt = now;
    this.reading =
      this.leaseClock.epoch === 0
        ? this.reading + elapsed
        : rules.advance(this.reading, elapsed, this.leaseClock);
    return this.reading;
  }

  /** Brings the tracked leases and the lease clock up to date with the replica's state. */
  update(state: StoreState): void {
    const leases = leasesOf(state);
    const before = this.leaseClock;
    const after = leaseClockOf(state);
    if (leases === this.trackedLeases && after === before) return;

    // If this update contains both new leases and a new epoch, their order is unknown. The leases are
    // assigned to the earlier epoch, so that they count from `latestStart` and cannot end too early.
    this.trackChanges(leases, before.epoch, this.now());
    this.leaseClock = after;
    // The reading jumps to the time recorded in the log: always in a new epoch, and otherwise only forwards.
    this.reading = rules.adjust(this.reading, before, after);
    const isNewEpoch = after.epoch !== before.epoch;
    if (isNewEpoch) this.queue.now = this.reading;
    // A new epoch only postpones the ends of leases, so the queue stays valid. The exception is epoch 0,
    // whose readings cannot be compared with those of later epochs. Each lease is checked again when its old
    // end comes. If a new timekeeper visited all leases, a store with a million would stall in every election.
    const leavesEpochZero = isNewEpoch && before.epoch === 0;
    if (leavesEpochZero || this.queue.size > 2 * this.running.size + MAX_STALE_ENTRIES) this.rebuildQueue();
  }

  /**
   * Returns the time that a key's lease has left on the lease clock. The result is a guarantee only if this
   * node is the timekeeper.
   */
  guaranteedTimeLeft(key: string): LeaseTimeLeft | undefined {
    const lease = this.running.get(key);
    if (!lease) return undefined;
    const left = Math.floor(lease.lasts - Math.max(0, this.now() - this.startOf(lease)));
    return { number: lease.number, left: Math.max(0, left) };
  }

  /** Returns an upper bound on the time for which the holder of a key's lease can still rely on the lease. */
  maxTimeLeft(key: string): LeaseTimeLeft | undefined {
    const lease = this.running.get(key);
    if (!lease) return undefined;
    // Both terms are lower bounds on the lease's age. `leaseClock.time` is the time recorded in the log.
    const age = Math.max(this.clock.now() - lease.appliedAt, this.leaseClock.time - lease.latestStart);
    return { number: lease.number, left: Math.max(0, Math.ceil(lease.lasts - age)) };
  }

  /**
   * Finds the leases that have expired by now. Every node calls this, so that a new leader has no backlog.
   */
  tick(): void {
    this.queue.runUntil(this.now());
  }

  /**
   * Returns as many expired leases as fit into one command of `maxBytes`, up to `MAX_ENDS_PER_COMMAND`, and
   * at least one if any lease has expired. Each result has the milliseconds `passed` since the lease started.
   */
  collectExpired(maxBytes: number): LeaseEnd[] {
    this.tick();
    const ends: LeaseEnd[] = [];
    let bytes = 0;
    for (const key of this.expired) {
      const lease = this.running.get(key) as RunningLease;
      const passed = Math.floor(this.reading - this.startOf(lease));
      if (passed < lease.lasts) {
        // A new epoch has postponed the end.
        this.expired.delete(key);
        this.enqueue(key, lease);
        continue;
      }
      // The journal stores each removed key as JSON, in which a control character takes six bytes.
      bytes += JSON.stringify(key).length + END_OVERHEAD_BYTES;
      if (ends.length === MAX_ENDS_PER_COMMAND || (ends.length > 0 && bytes > maxBytes)) break;
      ends.push({ key, number: lease.number, passed });
    }
    return ends;
  }

  /** Starts to time new and renewed leases from `start` in `epoch`, and forgets deleted leases. */
  private trackChanges(leases: StringMap, epoch: number, start: number): void {
    // `diffMaps` yields each changed key with its new encoded lease, or with null if the lease was removed.
    for (const [key, text] of diffMaps(this.trackedLeases, leases)) {
      this.expired.delete(key);
      if (text === null) {
        this.running.delete(key);
        continue;
      }
      const { number, lasts, latestStart } = parseLease(text);
      const queued = this.running.get(key)?.queued ?? Number.POSITIVE_INFINITY;
      const lease = { number, lasts, latestStart, epoch, start, appliedAt: this.readAt, queued };
      this.running.set(key, lease);
      this.enqueue(key, lease);
    }
    this.trackedLeases = leases;
  }

  /** Returns the time on the lease clock from which a lease counts in the current epoch. */
  private startOf(lease: RunningLease): number {
    return lease.epoch === this.leaseClock.epoch ? lease.start : lease.latestStart;
  }

  private rebuildQueue(): void {
    this.queue.clear();
    for (const [key, lease] of this.running) {
      lease.queued = Number.POSITIVE_INFINITY;
      this.enqueue(key, lease);
    }
  }

  /**
   * Schedules a check for the end of a lease, unless a check is already scheduled for that time or earlier.
   */
  private enqueue(key: string, lease: RunningLease): void {
    const end = this.startOf(lease) + lease.lasts;
    if (lease.queued <= end) return;
    lease.queued = end;
    // The check runs a millisecond late, so that the full duration has passed even after rounding down.
    this.queue.scheduleAt(end + 1, () => {
      const current = this.running.get(key);
      if (current?.queued !== end) return;
      current.queued = Number.POSITIVE_INFINITY;
      if (this.startOf(current) + current.lasts <= end) this.expired.add(key);
      else this.enqueue(key, current);
    });
  }
}
