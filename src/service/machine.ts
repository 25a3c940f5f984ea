/** The simulated machine of one server, which is the `host` of the user's code. */
import { SimulatedFile } from '../simulation/file.ts';
import { SimulatedProcess } from '../simulation/process.ts';
import type { Scheduler } from '../simulation/scheduler.ts';
import { InputError, previewValue } from '../support/input-error.ts';
import type { Subject } from './options.ts';
import type { EventOf } from './steps.ts';
import type { ServiceHost, ServiceServer } from './types.ts';

/** As in Node, so that a timer that sets itself again cannot stop the time. */
const MIN_TIMER_MS = 1;

export interface Timer extends EventOf<'timer'> {
  /** The simulated time before which the timer must not fire. */
  readonly dueAt: number;
  readonly run: () => unknown;
}

interface PendingSync {
  readonly cause: number;
  readonly recordCount: number;
  readonly done: () => unknown;
}

/** What a machine needs from the cluster that runs it. */
export interface Surroundings {
  readonly members: readonly string[];
  /** Returns the id of the running step. Throws unless that is a step of this incarnation of the machine. */
  findCause(machine: Machine, incarnation: number): number;
  send(to: string, event: EventOf<'receive'>): void;
  onTimer(machine: Machine, timer: Timer): void;
  onSync(machine: Machine): void;
  random(): number;
  reached(label: string): void;
  /** Is present while a run is repeated for its report. */
  readonly noteEffect?: ((text: string) => void) | undefined;
}

/** A tick comes after all promise jobs, so an async handler has then run until it waits for its host. */
export const settle = (): Promise<void> => new Promise((resolve) => process.nextTick(resolve));

type Write = { readonly text: string; readonly replaces: boolean };

class TextFile extends SimulatedFile<Write> {
  /** What has happened since an `Observer` last looked. */
  hasWritten = false;
  hasSyncedRewrite = false;

  get recordCount(): number {
    return this.records.length;
  }

  write(write: Write): void {
    this.records.push(write);
    this.hasWritten = true;
  }

  override markSynced(recordCount: number): void {
    this.hasSyncedRewrite ||= this.records
      .slice(this.syncedCount, recordCount)
      .some(({ replaces }) => replaces);
    super.markSynced(recordCount);
  }

  read(): string {
    const { records } = this;
    const start = Math.max(
      0,
      records.findLastIndex(({ replaces }) => replaces),
    );
    return records.slice(start).reduce((all, { text }) => all + text, '');
  }

  /** The part of a torn write is durable too, because the server reads that part at its next start. */
  override crash(keptFraction: number): { lost: number; torn: number } {
    const result = super.crash(keptFraction);
    if (keptFraction < 1) this.markSynced(this.records.length);
    return result;
  }

  protected tear({ text, replaces }: Write, fraction: number): Write | undefined {
    return replaces ? undefined : { text: text.slice(0, text.length * fraction), replaces };
  }
}

export class Machine extends SimulatedProcess {
  readonly id: string;
  readonly file = new TextFile();
  readonly timers = new Set<Timer>();
  /** The calls of `sync` that are not complete, in their order. */
  readonly syncs: PendingSync[] = [];
  /** Is undefined while the machine is down, or its async `start` has not finished. */
  server: ServiceServer | undefined;

  constructor(id: string, scheduler: Scheduler) {
    super(scheduler);
    this.id = id;
  }

  /** Begins a new incarnation. Returns a promise if the service starts asynchronously. */
  start(subject: Subject, surroundings: Surroundings): unknown {
    const adopt = (server: unknown) => {
      const { receive, request }: Partial<ServiceServer> = Object(server);
      if (typeof receive !== 'function' || typeof request !== 'function')
        throw new InputError('start: expected it to return an object with the functions receive and request');
      this.server = server as ServiceServer;
    };
    const started = subject.start(this.createHost(surroundings));
    return started instanceof Promise ? started.then(adopt) : adopt(started);
  }

  fire(timer: Timer): unknown {
    this.timers.delete(timer);
    return timer.run();
  }

  private createHost(surroundings: Surroundings): ServiceHost {
    this.isUp = true;
    const incarnation = ++this.incarnation;
    let latestTimer: Timer | undefined;
    const findCause = () => surroundings.findCause(this, incarnation);
    const write = (text: string, replaces: boolean) => {
      findCause();
      if (typeof text !== 'string') throw new TypeError(`disk: ${previewValue(text)}: expected a text`);
      this.file.write({ text, replaces });
      surroundings.noteEffect?.(`${replaces ? 'replaces its file by' : 'appends'} ${text.trimEnd()}`);
    };
    return {
      id: this.id,
      members: [...surroundings.members],
      now: this.createClock(/* origin */ Math.floor(1e6 * surroundings.random())),
      random: () => surroundings.random(),
      reached: (label) => surroundings.reached(String(label)),
      send: (to, value) => {
        const message = JSON.stringify(value);
        if (message === undefined) throw new TypeError(`send: ${previewValue(value)}: expected JSON`);
        surroundings.send(to, { type: 'receive', cause: findCause(), from: this.id, message });
      },
      setTimeout: (run, ms, name) => {
        if (!Number.isFinite(ms)) throw new TypeError(`setTimeout: ${ms}: expected a number of milliseconds`);
        // The addition outweighs errors of rounding, so that `now` has reached the deadline when the timer fires.
        const dueAt = this.scheduler.now + Math.max(ms, MIN_TIMER_MS) / this.rate + 1e-4;
        const cause = findCause();
        const nth = latestTimer?.cause === cause ? latestTimer.nth + 1 : 0;
        const timer: Timer = { type: 'timer', cause, nth, ms, name, dueAt, run };
        latestTimer = timer;
        this.timers.add(timer);
        surroundings.onTimer(this, timer);
        return () => void this.timers.delete(timer);
      },
      disk: {
        read: () => this.file.read(),
        append: (text) => write(text, /* replaces */ false),
        replace: (text) => write(text, /* replaces */ true),
        sync: (callback) => {
          const { promise, resolve } = Promise.withResolvers<void>();
          const done = () => {
            resolve();
            return callback?.();
          };
          this.syncs.push({ cause: findCause(), recordCount: this.file.recordCount, done });
          surroundings.onSync(this);
          return promise;
        },
      },
    };
  }

  /** Completes the syncs that were asked for up to the step `cause`. */
  completeSyncs(cause: number): void {
    while (this.syncs.length > 0 && this.syncs[0]!.cause <= cause) {
      const { recordCount, done } = this.syncs.shift()!;
      this.file.markSynced(recordCount);
      done();
    }
  }

  crash(keptFraction: number): { lost: number; torn: number } {
    this.isUp = false;
    this.server = undefined;
    this.pausedUntil = 0;
    this.timers.clear();
    this.syncs.length = 0;
    return this.file.crash(keptFraction);
  }
}
