import type { LogMessage } from '../../../spec/log/message.ts';
import type { StoredMachine } from '../../systems/store/machine.ts';
import { changesBetween, type Durable } from '../storage/rows.ts';
import type { Clock, Storage } from './interfaces.ts';
import type { Recorder } from './recorder.ts';
import type { HostedRoles } from './roles.ts';

/** The roles to write, the storage, and the callbacks. */
interface Writes {
  readonly roles: HostedRoles;
  readonly machine: StoredMachine<Durable['replica']['machine']>;
  /** The number of starts of the node, this one included. */
  readonly starts: number;
  readonly storage: Storage;
  readonly clock: Clock;
  readonly recorder?: Recorder | undefined;
  /** Called when a write is on disk, with the messages that have waited for it. */
  readonly written: (released: readonly LogMessage[]) => void;
  readonly failed: (error: Error) => void;
}

/**
 * Writes the durable parts of the roles' states, one write at a time. Changes during a write go into the next one together. The messages that
 * depend on a change are held back until it is on disk.
 */
export class Writer {
  /** The state on disk; null before the first write. */
  stored: Durable | null;
  /** Writes since the node was started. */
  count = 0;
  private readonly writes: Writes;
  private writing = false;
  private stopped = false;
  private wroteAt = 0;

  constructor(writes: Writes, stored: Durable | null) {
    this.writes = writes;
    this.stored = stored;
  }

  /** Begins a write of all changes, unless one is in progress or no message waits for it. */
  write(): void {
    this.writeIf((role) => role.urgent);
  }

  /** Begins a write also if no message waits for it, unless there was one in the last `pause` milliseconds. */
  writeRest(pause: number): void {
    const rests = this.writes.clock.now() - this.wroteAt >= pause;
    this.writeIf((role) => role.urgent || (rests && role.dirty));
  }

  /** Begins no more writes, and ignores the end of one in progress. */
  stop(): void {
    this.stopped = true;
  }

  private writeIf(due: (role: HostedRoles['all'][number]) => boolean): void {
    const { roles, clock, written, failed } = this.writes;
    if (this.writing || this.stopped || !roles.all.some(due)) return;
    this.writing = true;
    this.wroteAt = clock.now();
    const held = roles.all.map((role) => role.writing());
    this.put((error) => {
      this.writing = false;
      if (this.stopped) return;
      if (error) failed(error);
      else written(held.flatMap((release) => release()));
    });
  }

  /** Writes all changes now. A starting node calls it to store its number of starts. */
  put(done: (error?: Error) => void): void {
    const { roles, machine, starts, storage, recorder } = this.writes;
    const durable = roles.durable(starts);
    storage.write(changesBetween(machine, this.stored, durable), (error) => {
      if (!error && !this.stopped) {
        this.stored = durable;
        this.count++;
        recorder?.wrote(durable);
      }
      done(error);
    });
  }
}
