/** A clock and an asynchronous disk that the checker drives. A restart needs new ones, so that a crash ends their work. */

/** The checker fires any listed timer at any time. The clock then jumps to that timer's deadline. */
export class FakeClock {
  private readonly timers = new Map<string, { readonly deadline: number; readonly run: () => void }>();
  private time = 0;

  get timerNames(): string[] {
    return [...this.timers.keys()];
  }

  now(): number {
    return this.time;
  }

  setTimer(name: string, delayMs: number, run: () => void): () => void {
    const timer = { deadline: this.time + delayMs, run };
    this.timers.set(name, timer);
    return () => {
      if (this.timers.get(name) === timer) this.timers.delete(name);
    };
  }

  fire(name: string): void {
    const { deadline, run } = this.timers.get(name)!;
    this.timers.delete(name);
    this.time = Math.max(this.time, deadline);
    run();
  }
}

/** A record is durable only once the timer `fsync` has fired. A crash before that loses the record. */
export class FakeDisk {
  private readonly file: string[];
  private readonly clock: FakeClock;
  private readonly pending: { readonly record: string; readonly resolve: () => void }[] = [];

  /** @param file the durable records, which outlive the server */
  constructor(file: string[], clock: FakeClock) {
    this.file = file;
    this.clock = clock;
  }

  read(): string[] {
    return [...this.file];
  }

  append(record: string): Promise<void> {
    this.clock.setTimer('fsync', /* delayMs */ 1, () => {
      for (const write of this.pending.splice(0)) {
        this.file.push(write.record);
        write.resolve();
      }
    });
    return new Promise((resolve) => this.pending.push({ record, resolve }));
  }
}
