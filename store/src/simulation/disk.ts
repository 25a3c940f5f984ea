import { createHash } from 'node:crypto';
import { SimulatedFile } from '../../../src/simulation/file.ts';
import { type RowChange, StorageError } from '../node/contracts/interfaces.ts';

/** Returns a checksum of 16 hexadecimal digits. */
const computeChecksum = (text: string) => createHash('sha256').update(text).digest('hex').slice(0, 16);

/** A synced record is damaged. Unlike after a failed write, starting the node again cannot help. */
export class DamagedRecordError extends StorageError {
  override name = 'DamagedRecordError';
}

/**
 * A simulated disk with one append-only file. A record is a checksum, a space, and the changes of one write as JSON.
 * Each change sets or deletes a row.
 */
export class Disk extends SimulatedFile<string> {
  /**
   * Null if the disk has room. Otherwise writes fail, after storing this fraction (0 to 1) of their record.
   */
  full: number | null = null;
  /** The duration of a sync, in milliseconds. */
  latency = 0;

  /**
   * Appends a record. Returns the count to pass to `markSynced` to make it durable, or null if the disk is
   * full.
   */
  append(changes: readonly RowChange[]): number | null {
    const text = JSON.stringify(changes);
    const record = `${computeChecksum(text)} ${text}`;
    this.records.push(this.full === null ? record : record.slice(0, record.length * this.full));
    return this.full === null ? this.records.length : null;
  }

  protected tear(record: string, fraction: number): string {
    return record.slice(0, record.length * fraction);
  }

  /** Takes a snapshot of the synced records. Returns a function that puts the snapshot back. */
  takeSnapshot(): () => void {
    const records = this.records.slice(0, this.syncedCount);
    return () => {
      this.records = records;
      this.syncedCount = records.length;
    };
  }

  /** Replaces the disk with an empty one. */
  wipe(): void {
    this.records = [];
    this.syncedCount = 0;
  }

  /** Damages the record in the middle of the synced records, if there are any. */
  damage(): void {
    const index = this.syncedCount >> 1;
    const record = this.records[index];
    if (record !== undefined && index < this.syncedCount) this.records[index] = record.slice(1);
  }

  /**
   * Replays the records and returns the resulting rows. A torn record is removed from the disk, together with
   * any later records, since its write was never confirmed.
   *
   * @throws DamagedRecordError if a synced record is damaged
   */
  load(): Map<string, string> {
    const rows = new Map<string, string>();
    for (const [index, record] of this.records.entries()) {
      // A record starts with 16 digits of checksum and a space.
      const text = record.slice(17);
      if (record.slice(0, 16) !== computeChecksum(text)) {
        if (index < this.syncedCount) throw new DamagedRecordError(`record ${index + 1} is damaged`);
        this.records.splice(index);
        break;
      }
      for (const [key, value] of JSON.parse(text) as RowChange[]) {
        if (value === null) rows.delete(key);
        else rows.set(key, value);
      }
    }
    return rows;
  }
}
