import type { Scheduler } from './scheduler.ts';

/**
 * A simulated process, which can be paused, can die and can start again, and whose clock may drift. An *incarnation* is
 * its life from one start to its death.
 */
export class SimulatedProcess {
  protected readonly scheduler: Scheduler;
  /** The number of starts so far. */
  incarnation = 0;
  isUp = false;
  /** The speed of the process's clock, as a multiple of simulated time. */
  rate = 1;
  /** The simulated time until which the process is suspended. */
  pausedUntil = 0;

  constructor(scheduler: Scheduler) {
    this.scheduler = scheduler;
  }

  /** Suspends the process until the given simulated time. */
  pause(until: number): void {
    this.pausedUntil = Math.max(this.pausedUntil, until);
  }

  isAlive(incarnation: number): boolean {
    return this.isUp && this.incarnation === incarnation;
  }

  /**
   * Runs an action after any pause, if the incarnation is then still alive.
   *
   * @param onWait is called if the action has to wait, and returns for how long after the end of the pause
   */
  runWhenAwake(incarnation: number, action: () => void, onWait: () => number): void {
    if (!this.isAlive(incarnation)) return;
    if (this.scheduler.now >= this.pausedUntil) action();
    else
      this.scheduler.scheduleAt(this.pausedUntil + onWait(), () =>
        this.runWhenAwake(incarnation, action, onWait),
      );
  }

  /** Returns a clock that starts at `origin`, and advances at the rate that is in force when the clock is read. */
  protected createClock(origin: number): () => number {
    let time = origin;
    let lastReadAt = this.scheduler.now;
    return () => {
      time += (this.scheduler.now - lastReadAt) * this.rate;
      lastReadAt = this.scheduler.now;
      return time;
    };
  }
}
