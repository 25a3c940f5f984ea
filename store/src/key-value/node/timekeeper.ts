/**
 * Performs the leader's duties for leases (store/docs/design.md). spec/leases/lease-clock/rules.ts
 * defines the lease clock and its terms.
 *
 * A new leader becomes the timekeeper by starting a new epoch. Epoch 0 is the time before the first
 * timekeeper. The timekeeper regularly writes a checkpoint of the clock to the log, and proposes to end the
 * leases that have expired.
 */

import type { Settings } from '../../node/runtime/settings.ts';
import type { StoreCommand } from '../machine/commands.ts';
import { hashKey } from '../machine/map.ts';
import type { StoreReply } from '../machine/reply.ts';
import { leaseClockOf, recordedProtocolOf, type StoreState } from '../machine/state.ts';
import type { LeaseReport } from './lease-messages.ts';
import type { Leases } from './leases.ts';
import type { StoreBatcher } from './request-failure.ts';

/**
 * The distance from a checkpoint to its horizon, in checkpoint intervals. The horizon is the time at which
 * the lease clock stops unless another checkpoint is committed. A lease that outlives its timekeeper ends up
 * to this much later than it otherwise would.
 */
const HORIZON_INTERVALS = 3;

/** The lease clock runs only once the log has recorded this protocol, so a store without leases writes no epochs. */
const LEASE_CLOCK_PROTOCOL = 4;

/** The parts of a node that `Timekeeper` uses. */
interface TimekeeperParts {
  readonly leases: Leases;
  readonly batcher: Pick<StoreBatcher, 'executeUrgently'>;
  /**
   * `election`, the election timeout, is also the interval between checkpoints, since the clock stands still
   * for about that long at a change of leader anyway.
   */
  readonly settings: Pick<Settings, 'election' | 'batchBytes'>;
  /** Returns the current state of the local replica's store. */
  readonly state: () => StoreState;
  /** Returns whether this node is the leader. */
  readonly isLeader: () => boolean;
}

export class Timekeeper {
  private readonly parts: TimekeeperParts;
  /** The last epoch that this process has started, or null if it has started none. */
  private ownEpoch: number | null = null;
  /** The `op` of each proposed command that has no result yet. */
  private readonly pendingOps = new Set<StoreCommand['op']>();
  /** Whether a client of this node has used a command on leases. */
  private isClockRequired = false;

  constructor(parts: TimekeeperParts) {
    this.parts = parts;
  }

  /** Makes the lease clock start, even if the store has no lease. */
  requireClock(): void {
    this.isClockRequired = true;
  }

  /** Proposes the commands that are due. */
  tick(): void {
    const { leases, isLeader, state } = this.parts;
    leases.tick();
    const needsClock = this.isClockRequired || (isLeader() && leases.size > 0);
    if (needsClock && recordedProtocolOf(state()) < LEASE_CLOCK_PROTOCOL)
      this.propose({ op: 'require-protocol', protocol: LEASE_CLOCK_PROTOCOL });
    if (!isLeader()) return;
    this.takeOverClock();
    this.writeCheckpoint();
    this.endLeases();
  }

  /** Returns the time left on the leases of some keys, or undefined if this node is not the timekeeper. */
  report(keys: readonly string[]): Pick<LeaseReport, 'epoch' | 'leases'> | undefined {
    const { epoch } = leaseClockOf(this.parts.state());
    if (epoch !== this.ownEpoch) return undefined;
    return { epoch, leases: keys.flatMap((key) => this.parts.leases.guaranteedTimeLeft(key) ?? []) };
  }

  /**
   * Proposes a new epoch, if the lease clock runs and this node is not yet the timekeeper.
   */
  private takeOverClock(): void {
    const state = this.parts.state();
    if (recordedProtocolOf(state) < LEASE_CLOCK_PROTOCOL) return;
    // `ownEpoch` can be ahead, because the reply may arrive before the local replica has applied the command.
    if (this.ownEpoch !== null && this.ownEpoch >= leaseClockOf(state).epoch) return;
    this.propose({ op: 'start-epoch' }, (epoch) => {
      this.ownEpoch = Number(epoch);
    });
  }

  /** Proposes a checkpoint if there are leases and the horizon would advance by at least one interval. */
  private writeCheckpoint(): void {
    const { leases, settings, state } = this.parts;
    const { epoch, horizon } = leaseClockOf(state());
    if (epoch !== this.ownEpoch || leases.size === 0) return;
    const time = Math.floor(leases.now());
    const nextHorizon = time + HORIZON_INTERVALS * settings.election;
    if (nextHorizon - horizon >= settings.election)
      this.propose({ op: 'checkpoint', epoch, time, horizon: nextHorizon });
  }

  /** Proposes to end expired leases. In epoch 0 any leader may do so, and later only the timekeeper. */
  private endLeases(): void {
    const { leases, settings, state, isLeader } = this.parts;
    const { epoch } = leaseClockOf(state());
    if (this.pendingOps.has('expire') || this.pendingOps.has('end-leases')) return;
    if (!isLeader() || (epoch !== 0 && epoch !== this.ownEpoch)) return;
    const ends = leases.collectExpired(settings.batchBytes);
    if (ends.length === 0) return;
    // `expire` is the timekeeper's form of `end-leases`. It carries hashes of the keys, which may be long.
    const command: StoreCommand =
      epoch === 0
        ? { op: 'end-leases', leases: ends }
        : {
            op: 'expire',
            epoch,
            leases: ends.map(({ key, number, passed }) => ({ keyHash: hashKey(key), number, passed })),
          };
    this.propose(command, (endedCount) => {
      // More leases may have expired than fit into one command. They need not wait for the next tick.
      if (endedCount !== 0) this.endLeases();
    });
  }

  /**
   * Proposes a command, unless a command with the same `op` is pending. A later tick repeats a lost command.
   */
  private propose(command: StoreCommand, onReply?: (reply: StoreReply) => void): void {
    if (this.pendingOps.has(command.op)) return;
    this.pendingOps.add(command.op);
    this.parts.batcher.executeUrgently(command, (result) => {
      this.pendingOps.delete(command.op);
      if ('replies' in result) onReply?.(result.replies[0] ?? null);
    });
  }
}
