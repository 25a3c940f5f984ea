/** The leader's duties for leases: to take over the lease clock, to checkpoint it, and to end expired leases. */
import type { StoreCommand } from '../../systems/store/commands.ts';
import { hash } from '../../systems/store/map.ts';
import { LEASE_CLOCK_PROTOCOL } from '../../systems/store/protocol.ts';
import type { StoreReply } from '../../systems/store/reply.ts';
import { leaseClockOf, recordedProtocolOf, type StoreState } from '../../systems/store/state.ts';
import type { Gateway } from './gateway.ts';
import type { LeaseReport } from './lease-messages.ts';
import type { Leases } from './leases.ts';
import type { Settings } from './settings.ts';

/**
 * The distance from a checkpoint to its horizon, in checkpoint intervals. The lease clock stands still if a
 * checkpoint is not committed by then; a lease that outlives its timekeeper ends up to this much later.
 */
const HORIZON_INTERVALS = 3;

interface TimekeeperParts {
  readonly leases: Leases;
  readonly gateway: Pick<Gateway, 'executeUrgently'>;
  /** The interval between checkpoints is `election`: a change of the leader loses that much time anyway. */
  readonly settings: Pick<Settings, 'election' | 'batchBytes'>;
  readonly state: () => StoreState;
  readonly leads: () => boolean;
}

export class Timekeeper {
  private readonly parts: TimekeeperParts;
  /** The last epoch that this node has started since its own start. */
  private ownEpoch: number | null = null;
  /** The operations of the commands that have no response yet. */
  private readonly pending = new Set<StoreCommand['op']>();

  constructor(parts: TimekeeperParts) {
    this.parts = parts;
  }

  /** Proposes the commands that are due, if this node leads. */
  tick(): void {
    const { leases, leads } = this.parts;
    leases.tick();
    if (!leads()) return;
    this.takeOverClock();
    this.writeCheckpoint();
    this.endLeases();
  }

  /** The time that the leases of some keys have left; undefined unless this node is the timekeeper. */
  report(keys: readonly string[]): Pick<LeaseReport, 'epoch' | 'leases'> | undefined {
    const { epoch } = leaseClockOf(this.parts.state());
    if (epoch !== this.ownEpoch) return undefined;
    return { epoch, leases: keys.flatMap((key) => this.parts.leases.promisedLeft(key) ?? []) };
  }

  private takeOverClock(): void {
    const state = this.parts.state();
    if (recordedProtocolOf(state) < LEASE_CLOCK_PROTOCOL) return;
    // The reply may arrive before the local replica has applied the command.
    if (this.ownEpoch !== null && this.ownEpoch >= leaseClockOf(state).epoch) return;
    this.propose({ op: 'start-epoch' }, (epoch) => {
      this.ownEpoch = Number(epoch);
    });
  }

  private writeCheckpoint(): void {
    const { leases, settings, state } = this.parts;
    const { epoch, horizon } = leaseClockOf(state());
    if (epoch !== this.ownEpoch || leases.size === 0) return;
    const time = Math.floor(leases.now());
    const nextHorizon = time + HORIZON_INTERVALS * settings.election;
    if (nextHorizon - horizon >= settings.election)
      this.propose({ op: 'checkpoint', epoch, time, horizon: nextHorizon });
  }

  private endLeases(): void {
    const { leases, settings, state, leads } = this.parts;
    const { epoch } = leaseClockOf(state());
    if (this.pending.has('expire') || this.pending.has('end-leases')) return;
    if (!leads() || (epoch !== 0 && epoch !== this.ownEpoch)) return;
    const ends = leases.due(settings.batchBytes);
    if (ends.length === 0) return;
    const command: StoreCommand =
      epoch === 0
        ? { op: 'end-leases', leases: ends }
        : {
            op: 'expire',
            epoch,
            leases: ends.map(({ key, number, passed }) => ({ keyHash: hash(key), number, passed })),
          };
    this.propose(command, (ended) => {
      // A backlog need not wait for the next tick.
      if (ended !== 0) this.endLeases();
    });
  }

  /** Proposes a command, unless one with the same operation is pending. A later tick repeats a lost command. */
  private propose(command: StoreCommand, executed?: (reply: StoreReply) => void): void {
    if (this.pending.has(command.op)) return;
    this.pending.add(command.op);
    this.parts.gateway.executeUrgently(command, (answer) => {
      this.pending.delete(command.op);
      if ('replies' in answer) executed?.(answer.replies[0] ?? null);
    });
  }
}
