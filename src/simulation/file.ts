/**
 * A simulated file of records, which survives crashes of its process. A record is durable once it has been synced, or
 * once it has survived a power failure. A power failure may leave any prefix of the unsynced records, and the last
 * surviving record may be *torn*, which means that only its start is stored.
 */
export abstract class SimulatedFile<Record> {
  protected records: Record[] = [];
  /** The number of records at the start of the file that are durable. */
  protected syncedCount = 0;

  /** Marks the first `recordCount` records as durable. */
  markSynced(recordCount: number): void {
    this.syncedCount = Math.max(this.syncedCount, recordCount);
  }

  /**
   * Simulates a power failure, and returns how many records were lost and how many were torn.
   *
   * @param keptFraction the fraction of the unsynced records that survives. The value 1 means that only the
   * process has died, which changes nothing on the disk.
   */
  crash(keptFraction: number): { lost: number; torn: number } {
    if (keptFraction === 1) return { lost: 0, torn: 0 };
    const keptCount = keptFraction * (this.records.length - this.syncedCount);
    this.syncedCount += Math.floor(keptCount);
    const lost = this.records.splice(this.syncedCount);
    // If `keptCount` is not an integer, its fractional part says how much of the next record survives.
    const torn = keptCount % 1 > 0 ? this.tear(lost[0]!, keptCount % 1) : undefined;
    if (torn !== undefined) this.records.push(torn);
    return { lost: lost.length, torn: torn === undefined ? 0 : 1 };
  }

  /** Returns the given fraction of a record, or undefined if the record is written atomically. */
  protected abstract tear(record: Record, fraction: number): Record | undefined;
}
