/** Times the leases of a replica on this node's reading of the lease clock (spec/log/lease-clock/rules.ts). */
import type { LeaseEnd } from '../../../spec/log/expiry.ts';
import {
  INITIAL_LEASE_CLOCK,
  type LeaseClock,
  leaseClockRules as rules,
} from '../../../spec/log/lease-clock/rules.ts';
import { differences, type StringMap } from '../../systems/store/map.ts';
import { leaseClockOf, leasesOf, parseLease, type StoreState } from '../../systems/store/state.ts';
import type { Clock } from './interfaces.ts';
import { Scheduler } from './scheduler.ts';

const MAX_ENDS_PER_COMMAND = 1000;
/** An upper bound of the bytes of a `LeaseEnd` in JSON, without its key. */
const END_OVERHEAD_BYTES = 70;
/** Queue entries of deleted leases that are tolerated, beyond one for each running lease. */
const MAX_STALE_ENTRIES = 1000;

interface RunningLease {
  readonly number: number;
  readonly lasts: number;
  /** The start in the replicated state, from which later epochs count. */
  readonly latestStart: number;
  /** The epoch in which this node saw the lease being granted, and the reading of the lease clock then. */
  readonly epoch: number;
  readonly start: number;
  /** When the replica applied or loaded the lease, on the node's own clock. */
  readonly appliedAt: number;
  /** The end for which the queue has an entry. A renewal keeps an earlier entry, so the queue does not grow. */
  queued: number;
}

/** The number of a lease, and the milliseconds that are left of it. */
export interface Left {
  readonly number: number;
  readonly left: number;
}

export class Leases {
  private readonly clock: Clock;
  private leaseClock: LeaseClock = INITIAL_LEASE_CLOCK;
  /** The reading of the lease clock, and the time on the node's own clock at which it was taken. */
  private reading = 0;
  private readAt: number;
  private seen: StringMap = null;
  private readonly running = new Map<string, RunningLease>();
  /** When to check each lease, on the lease clock. */
  private readonly queue: Scheduler;
  private readonly expired = new Set<string>();

  constructor(clock: Clock, queue = new Scheduler()) {
    this.clock = clock;
    this.queue = queue;
    this.readAt = clock.now();
  }

  get size(): number {
    return this.running.size;
  }

  /** Reads the lease clock. Until there is a timekeeper, each node counts by itself, without a horizon. */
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

  /** Takes the present state of the replica. */
  follow(state: StoreState): void {
    const leases = leasesOf(state);
    const before = this.leaseClock;
    const after = leaseClockOf(state);
    if (leases === this.seen && after === before) return;
    // The leases may have been granted before the new epoch started, so they belong to the earlier one.
    this.trackChanges(leases, before.epoch, this.now());
    this.leaseClock = after;
    this.reading = rules.adjust(this.reading, before, after);
    const isNewEpoch = after.epoch !== before.epoch;
    if (isNewEpoch) this.queue.now = this.reading;
    // A new epoch only postpones ends, so the queue stays valid. Readings of epoch 0 are not comparable, though.
    const leavesEpochZero = isNewEpoch && before.epoch === 0;
    if (leavesEpochZero || this.queue.size > 2 * this.running.size + MAX_STALE_ENTRIES) this.rebuildQueue();
  }

  /** The time that a key's lease has left on the lease clock. Only the timekeeper can promise that time. */
  promisedLeft(key: string): Left | undefined {
    const lease = this.running.get(key);
    if (!lease) return undefined;
    const left = Math.floor(lease.lasts - Math.max(0, this.now() - this.startOf(lease)));
    return { number: lease.number, left: Math.max(0, left) };
  }

  /** An upper bound of the time for which the holder of a key's lease can still rely on the lease. */
  left(key: string): Left | undefined {
    const lease = this.running.get(key);
    if (!lease) return undefined;
    const age = Math.max(this.clock.now() - lease.appliedAt, this.leaseClock.time - lease.latestStart);
    return { number: lease.number, left: Math.max(0, Math.ceil(lease.lasts - age)) };
  }

  /** Finds the leases that have expired by now. Every node calls this, so that a new leader has no backlog. */
  tick(): void {
    this.queue.runTo(this.now());
  }

  /** The expired leases whose keys fit into `maxBytes`; at least one, if any has expired. */
  due(maxBytes: number): LeaseEnd[] {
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
      // The journal has each removed key as JSON, in which a control character takes six bytes.
      bytes += JSON.stringify(key).length + END_OVERHEAD_BYTES;
      if (ends.length === MAX_ENDS_PER_COMMAND || (ends.length > 0 && bytes > maxBytes)) break;
      ends.push({ key, number: lease.number, passed });
    }
    return ends;
  }

  private trackChanges(leases: StringMap, epoch: number, start: number): void {
    for (const [key, text] of differences(this.seen, leases)) {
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
    this.seen = leases;
  }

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

  private enqueue(key: string, lease: RunningLease): void {
    const end = this.startOf(lease) + lease.lasts;
    if (lease.queued <= end) return;
    lease.queued = end;
    // A millisecond later, whole milliseconds have passed, whatever the rounding.
    this.queue.at(end + 1, () => {
      const present = this.running.get(key);
      if (present?.queued !== end) return;
      present.queued = Number.POSITIVE_INFINITY;
      if (this.startOf(present) + present.lasts <= end) this.expired.add(key);
      else this.enqueue(key, present);
    });
  }
}
