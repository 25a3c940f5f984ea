/**
 * Simulated clients that compete for one lock with a lease. They check mutual exclusion: no two clients may
 * believe at the same time that they hold the lock. Their clocks show simulated time, without drift.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Chance } from '../../../src/simulation/chance.ts';
import type { Scheduler } from '../../../src/simulation/scheduler.ts';
import type { StoreCommand } from '../key-value/machine/commands.ts';
import type { RequestResult } from '../key-value/node/request-failure.ts';
import type { NodeId } from '../node/contracts/interfaces.ts';
import type { Host } from './host.ts';

/** The duration of a lease, measured on the clock of a node. */
const LEASE_MS = 200;
/** The fraction by which a node's clock may run faster than a client's clock. */
export const MAX_CLOCK_DRIFT = 0.1;
/**
 * How long a client believes that it holds the lock, counted on its own clock from when it sent the request.
 * This is shorter than the lease, because a node whose clock runs fast ends the lease early.
 */
const SAFE_HOLD_MS = LEASE_MS / (1 + MAX_CLOCK_DRIFT);

const CLIENT_COUNT = 4;
const ATTEMPTS_PER_CLIENT = 12;
/** How long a client waits for a reply. */
const REPLY_TIMEOUT_MS = 400;
const LOCK_KEY = 'lock';

/** A client's belief that it holds the lock. */
interface Holder {
  /** The value stored under the lock's key, which is unique to one attempt of one client. */
  readonly value: string;
  /** The simulated time at which the client stops relying on its lease. */
  readonly until: number;
  /**
   * The simulated time until which a reply to PTTL, the query for a key's remaining time, has promised the
   * lock to this client.
   */
  promisedUntil?: number;
}

export class LockClients {
  private readonly scheduler: Scheduler;
  private readonly hosts: readonly Host[];
  private readonly chance: Chance;
  private readonly onViolation: (message: string) => void;
  /** The client that acquired or renewed the lock most recently, or null once it has released the lock. */
  private holder: Holder | null = null;
  private busyClients = CLIENT_COUNT;
  /** How often a client has acquired or renewed the lock. */
  acquisitionCount = 0;

  /** @param onViolation called with a description when two clients hold the lock */
  constructor(
    scheduler: Scheduler,
    hosts: ReadonlyMap<NodeId, Host>,
    chance: Chance,
    onViolation: (message: string) => void,
  ) {
    this.scheduler = scheduler;
    this.hosts = [...hosts.values()];
    this.chance = chance;
    this.onViolation = onViolation;
  }

  /** Whether all clients have used up their attempts. */
  get areDone(): boolean {
    return this.busyClients === 0;
  }

  start(): void {
    for (let client = 1; client <= CLIENT_COUNT; client++) this.tryAcquire(`l${client}`, /* attempt */ 1);
  }

  /**
   * Tries to acquire the lock after a random delay, and continues with the client's next attempt afterwards.
   */
  private tryAcquire(client: string, attempt: number): void {
    if (attempt > ATTEMPTS_PER_CLIENT) {
      this.busyClients -= 1;
      return;
    }
    const nextAttempt = () => this.tryAcquire(client, attempt + 1);
    this.scheduler.scheduleAfter(this.chance.between(0, LEASE_MS), () => {
      const value = `${client}.${attempt}`;
      const until = this.scheduler.now + SAFE_HOLD_MS;
      // `put` sets the key and gives it a lease of `lasts` milliseconds.
      this.execute({ op: 'put', key: LOCK_KEY, value, if: 'absent', lasts: LEASE_MS }, (result) => {
        const isAcquired = 'replies' in result && isDeepStrictEqual(result.replies, [{ ok: true }]);
        if (!isAcquired || this.scheduler.now >= until) nextAttempt();
        else this.hold({ value, until }, nextAttempt);
      });
    });
  }

  /**
   * Records a new holder, and reports a violation if another client may still rely on the lock. The holder
   * then lets the lease expire, renews it or releases the lock, at random.
   */
  private hold(holder: Holder, nextAttempt: () => void): void {
    const { now } = this.scheduler;
    if (this.holder && this.holder.value !== holder.value && now < this.holder.until)
      this.onViolation(`${this.holder.value} and ${holder.value} both hold the lock`);
    else if (this.holder && this.holder.value !== holder.value && now < (this.holder.promisedUntil ?? 0))
      this.onViolation(`${holder.value} holds the lock while PTTL has promised it to ${this.holder.value}`);
    this.holder = holder;
    this.acquisitionCount++;

    const timeLeft = holder.until - now;
    this.scheduler.scheduleAfter(this.chance.between(0, timeLeft), () => this.queryTimeLeft(holder));
    const ending = this.chance.oneOf(['expires', 'released', 'renewed'] as const);
    if (ending === 'expires') this.scheduler.scheduleAfter(timeLeft, nextAttempt);
    else if (ending === 'renewed')
      this.scheduler.scheduleAfter(timeLeft * this.chance.between(0.8, 1), () =>
        this.renew(holder, nextAttempt),
      );
    else
      this.scheduler.scheduleAfter(this.chance.between(0, timeLeft), () => {
        if (this.holder === holder) this.holder = null;
        this.execute({ op: 'remove', key: LOCK_KEY, if: { equals: holder.value } }, nextAttempt);
      });
  }

  /**
   * Requests a new lease. The client remains the holder only if the reply arrives before its old lease ends.
   */
  private renew({ value, until }: Holder, nextAttempt: () => void): void {
    const renewedUntil = this.scheduler.now + SAFE_HOLD_MS;
    // `lease` replaces the key's lease, and replies 1 if the condition holds.
    this.execute({ op: 'lease', key: LOCK_KEY, lasts: LEASE_MS, if: { equals: value } }, (result) => {
      const isRenewed = 'replies' in result && result.replies[0] === 1 && this.scheduler.now < until;
      if (isRenewed) this.hold({ value, until: renewedUntil }, nextAttempt);
      else this.scheduler.scheduleAfter(until - this.scheduler.now, nextAttempt);
    });
  }

  /**
   * Asks a random node for the lock's time to live (PTTL). The holder may rely on that time as on the lease
   * itself, after the same allowance for a fast clock.
   */
  private queryTimeLeft(holder: Holder): void {
    const askedAt = this.scheduler.now;
    const commands: StoreCommand[] = [
      { op: 'get', key: LOCK_KEY },
      { op: 'lease-of', key: LOCK_KEY },
    ];
    this.execute(commands, (result) => {
      const [value, lease] = 'replies' in result ? result.replies : [];
      // The node appends the remaining milliseconds to the reply to `lease-of`, as its third element.
      if (value === holder.value && Array.isArray(lease))
        holder.promisedUntil = askedAt + Number(lease[2]) / (1 + MAX_CLOCK_DRIFT);
    });
  }

  /**
   * Sends commands to a random node. Calls `done` exactly once: with the result, or with an unknown outcome
   * if none comes in time.
   */
  private execute(
    commands: StoreCommand | readonly StoreCommand[],
    done: (result: RequestResult) => void,
  ): void {
    let isPending = true;
    const complete = (result: RequestResult) => {
      if (!isPending) return;
      isPending = false;
      done(result);
    };
    const host = this.chance.oneOf(this.hosts);
    host.callNode(() => host.runtime?.execute([commands].flat(), complete));
    this.scheduler.scheduleAfter(REPLY_TIMEOUT_MS, () => complete({ unknown: { kind: 'no-response' } }));
  }
}
