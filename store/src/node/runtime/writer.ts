import type { LogMessage } from '../../../../spec/multi-paxos/message.ts';
import type { Clock, Storage } from '../contracts/interfaces.ts';
import type { StoredMachine } from '../contracts/stored-machine.ts';
import { type DurableState, diffDurableState } from '../storage/rows.ts';
import type { TraceRecorder } from './recorder.ts';
import type { HostedRoles } from './roles.ts';

/** The parts of a node that `StateWriter` uses. */
interface WriterParts {
  readonly roles: HostedRoles;
  readonly machine: StoredMachine<DurableState['replica']['machine']>;
  /** How often the node has started, including this start. */
  readonly starts: number;
  readonly getMarks: () => DurableState['marks'];
  readonly storage: Storage;
  readonly clock: Clock;
  readonly recorder?: TraceRecorder | undefined;
  /** Called when a write is on disk, with the messages that have waited for it. */
  readonly onWritten: (released: readonly LogMessage[]) => void;
  /** Called when a write has failed. */
  readonly onError: (error: Error) => void;
}

/**
 * Writes the durable parts of the roles' states to storage, one write at a time. All changes that occur
 * during a write go into the next write (group commit). A message that depends on a change is released only
 * when the change is on disk.
 */
export class StateWriter {
  /** The state on disk; null before the first write. */
  stored: DurableState | null;
  /** The number of writes since the node started. */
  writeCount = 0;
  private readonly parts: WriterParts;
  private isWriting = false;
  private isStopped = false;
  private lastWriteAt = 0;

  constructor(parts: WriterParts, stored: DurableState | null) {
    this.parts = parts;
    this.stored = stored;
  }

  /** Starts a write of all changes if a message is waiting for the disk and no write is in progress. */
  writeIfAwaited(): void {
    this.writeIf((role) => role.hasHeldMessages);
  }

  /**
   * Works like `writeIfAwaited`, but also writes changes that no message is waiting for, provided that no
   * write has started in the last `minIntervalMs`.
   */
  writeIfIdle(minIntervalMs: number): void {
    const isIdle = this.parts.clock.now() - this.lastWriteAt >= minIntervalMs;
    this.writeIf((role) => role.hasHeldMessages || (isIdle && role.isDirty));
  }

  /** Makes the last write of a node that has to stop, unless a write is in progress. */
  writeLast(done: () => void): void {
    if (this.isWriting) return;
    this.isWriting = true;
    this.writeNow(done);
  }

  /** Prevents further writes. The completion of a write in progress is ignored. */
  stop(): void {
    this.isStopped = true;
  }

  private writeIf(needsWrite: (role: HostedRoles['all'][number]) => boolean): void {
    const { roles, clock, onWritten, onError } = this.parts;
    if (this.isWriting || this.isStopped || !roles.all.some(needsWrite)) return;
    this.isWriting = true;
    this.lastWriteAt = clock.now();
    // Each of these functions returns the messages that its role has held back for this write.
    const releases = roles.all.map((role) => role.startWrite());
    this.writeNow((error) => {
      this.isWriting = false;
      if (this.isStopped) return;
      if (error) onError(error);
      else onWritten(releases.flatMap((release) => release()));
    });
  }

  /** Writes all changes unconditionally. A starting node calls this to store its number of starts. */
  writeNow(done: (error?: Error) => void): void {
    const { roles, machine, starts, storage, recorder } = this.parts;
    const durable = { ...roles.durableState(starts), marks: this.parts.getMarks() };
    storage.write(diffDurableState(machine, this.stored, durable), (error) => {
      if (!error && !this.isStopped) {
        this.stored = durable;
        this.writeCount++;
        recorder?.recordWrite(durable);
      }
      done(error);
    });
  }
}
