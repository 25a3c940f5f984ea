/**
 * Stores the durable state of a node on disk, as rows. A write goes to the journal (journal.ts) first, and is
 * later flushed to LevelDB together with many other writes. A write becomes one record of the journal, or
 * several if it is large. Records are numbered, and the number of a write is the number of its last record.
 *
 * LevelDB has checksums, but it may silently skip data whose checksum is wrong, because an incomplete write
 * looks the same after a crash. A node that lost a vote in this way could vote again. The storage therefore
 * detects lost data itself:
 *
 * - Each row has its own checksum.
 * - A head row holds the sum of all row checksums, and the number of the last write in the database.
 * - All later writes must be in the journal, without gaps.
 * - A small separate file (marker.ts) holds the number of the last durable write, or a lower number.
 */

import { hash } from 'node:crypto';
import { dirname } from 'node:path';
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { toStorageError } from '../contracts/disk-error.ts';
import { type RowChange, type Storage, StorageError } from '../contracts/interfaces.ts';
import {
  addChecksum,
  CHECKSUM_DIGITS,
  CHECKSUM_MODULUS,
  HEAD_KEY,
  type Head,
  type Level,
  ROW_PREFIX,
  SALT_PREFIX,
  verifyAndStripChecksum,
} from './database.ts';
import { FolderWatch } from './folder-watch.ts';
import type { Journal, JournalRecord } from './journal.ts';
import type { LastWriteMarker } from './marker.ts';

/** How many rows a flush handles before it yields to the event loop. */
const ROWS_PER_TURN = 200;
/**
 * A write that is longer than this fraction of the journal's capacity is split into parts. A received
 * snapshot is one write, and may be too large to encode in one buffer.
 */
const PART_FRACTION = 1 / 8;

/** The storage of a real node: a journal in front of LevelDB. Call `load` before the first write. */
export class LevelStorage implements Storage {
  private readonly db: Level;
  private readonly journal: Journal;
  private readonly marker: LastWriteMarker;
  private readonly folderWatch: FolderWatch;
  private readonly databasePath: string;
  /** The head row of the database. */
  private head: Head;
  /** The checksum of each row in the database, indexed by `shortenKey` of the database key. */
  private readonly rowChecksums = new Map<string, number>();
  /** The number of the last record that was appended to the journal. */
  private lastWrite: number;
  /**
   * The rows changed in the journal's current file, which the database may lack. Null marks a deleted row.
   */
  private unflushedRows = new Map<string, string | null>();
  /** The flush in progress, if any. The journal does not switch files again until that flush has finished. */
  private pendingFlush: Promise<void> | null = null;
  /** Set after a disk error. All later writes then fail with this error. */
  private failure: StorageError | null = null;
  /**
   * The length, in characters of keys and values, after which a journal record or a database batch is ended.
   */
  private readonly maxPartLength: number;
  /** The callback that appends the next part of a write. `close` cancels it. */
  private scheduledCallback: NodeJS.Immediate | undefined;

  /** @internal Use `openStorage`. */
  constructor(
    db: Level,
    journal: Journal,
    marker: LastWriteMarker,
    head: Head,
    unflushedRecords: readonly JournalRecord[],
  ) {
    this.folderWatch = new FolderWatch(dirname(db.location));
    this.db = db;
    this.journal = journal;
    this.marker = marker;
    this.maxPartLength = PART_FRACTION * journal.capacity;
    this.head = head;
    this.databasePath = db.location;
    this.lastWrite = unflushedRecords.at(-1)?.write ?? head.write;
    // A crash may have interrupted the last write between two of its parts. Such a write is ignored. `more`
    // is set in every part of a write but the last.
    const completeCount = unflushedRecords.findLastIndex(({ more }) => !more) + 1;
    for (const { changes } of unflushedRecords.slice(0, completeCount)) this.rememberUnflushed(changes);
  }

  /**
   * A random, permanent id of this data folder, by which peers recognize it (../net/peers.ts). The first
   * digit is 1 if the folder was created by a version that remembers such ids, and otherwise 0.
   */
  get id(): string {
    const { salt } = this.head;
    return (salt.startsWith(SALT_PREFIX) ? '1' : '0') + hash('sha256', `folder ${salt}`, 'hex').slice(0, 31);
  }

  /** Whether nothing has ever been written, which means that the node has never taken part in the cluster. */
  get isNew(): boolean {
    return this.lastWrite === 0;
  }

  /**
   * Reads all rows, verifies their checksums, applies the newer journal records and flushes those records to
   * the database. Returns the resulting rows.
   *
   * @throws StorageError if a row is damaged or missing
   */
  async load(): Promise<ReadonlyMap<string, string>> {
    const rows = new Map<string, string>();
    let sum = 0;
    for await (const [key, text] of this.readRows()) {
      if (key === HEAD_KEY) continue;
      if (!key.startsWith(ROW_PREFIX))
        throw new StorageError(
          `${this.databasePath}: the database has an unknown row ${JSON.stringify(key)}`,
        );
      rows.set(key.slice(ROW_PREFIX.length), verifyAndStripChecksum(this.databasePath, key, text));
      const rowChecksum = Number.parseInt(text.slice(0, CHECKSUM_DIGITS), 16);
      this.rowChecksums.set(shortenKey(key), rowChecksum);
      sum = (sum + rowChecksum) % CHECKSUM_MODULUS;
    }
    if (rows.size !== this.head.rows || sum !== this.head.sum)
      throw new StorageError(
        `${this.databasePath}: some rows are damaged or missing: found ${rows.size} rows with checksum ${sum}, but write ${this.head.write} left ${this.head.rows} rows with checksum ${this.head.sum}`,
      );

    for (const [key, value] of this.unflushedRows) value === null ? rows.delete(key) : rows.set(key, value);
    await this.flushToDatabase();
    return rows;
  }

  /** Estimates the size of the data in the database, without holding its rows. */
  async measure(estimateRowBytes: (key: string, value: string) => number): Promise<number> {
    let bytes = 0;
    for await (const [key, text] of this.readRows())
      if (key.startsWith(ROW_PREFIX))
        bytes += estimateRowBytes(key.slice(ROW_PREFIX.length), text.slice(CHECKSUM_DIGITS));
    return bytes;
  }

  /** LevelDB reads a table only when its rows are needed, so a database that has opened may still be damaged. */
  private async *readRows(): AsyncGenerator<[key: string, text: string]> {
    const iterator = this.db.iterator({ highWaterMarkBytes: 2 ** 20 });
    try {
      for (let rows = await iterator.nextv(10_000); rows.length > 0; rows = await iterator.nextv(10_000))
        for (const row of rows) yield row;
    } catch (error) {
      throw toStorageError(this.databasePath, error as Error);
    } finally {
      await iterator.close();
    }
  }

  /** Writes changes atomically, and calls `done` once they are durable or the write has failed. */
  write(changes: readonly RowChange[], done: (error?: Error) => void): void {
    this.rememberUnflushed(changes);
    this.appendParts(changes, /* from */ 0, done);
  }

  async close(): Promise<void> {
    await this.journal.close();
    clearImmediate(this.scheduledCallback);
    await this.pendingFlush;
    await this.db.close();
    this.marker.close();
  }

  /** Appends the changes from index `from` on to the journal, yielding to the event loop between parts. */
  private appendParts(changes: readonly RowChange[], from: number, done: (error?: Error) => void): void {
    const to = this.findEndOfPart(changes, from);
    const isLast = to === changes.length;
    const part = { write: ++this.lastWrite, changes: changes.slice(from, to) };
    this.journal.append(isLast ? part : { ...part, more: true }, (error) => {
      if (error) this.failure ??= toStorageError(this.databasePath, error);
      this.failure ??= this.folderWatch.findLoss();
      if (this.failure) done(this.failure);
      else if (isLast) this.completeWrite(done);
      else this.scheduledCallback = setImmediate(() => this.appendParts(changes, to, done));
    });
  }

  /** Returns the index just after the last change of the part that starts at index `from`. */
  private findEndOfPart(changes: readonly RowChange[], from: number): number {
    let to = from;
    for (let length = 0; to < changes.length && length < this.maxPartLength; to++) {
      const [key, value] = changes[to]!;
      length += key.length + (value?.length ?? 0);
    }
    return to;
  }

  /**
   * Finishes a write whose last part is on disk, and starts a flush if the journal's current file is full and
   * no flush is running.
   */
  private completeWrite(done: () => void): void {
    this.marker.record(this.lastWrite);
    if (this.journal.isFull) this.pendingFlush ??= this.switchJournalAndFlush();
    done();
  }

  private rememberUnflushed(changes: readonly RowChange[]): void {
    for (const [key, value] of changes) this.unflushedRows.set(key, value);
  }

  /** Switches the journal to its other file, and flushes the records of the full file to the database. */
  private async switchJournalAndFlush(): Promise<void> {
    this.journal.switchFile();
    await this.flushToDatabase().catch((error: StorageError) => {
      this.failure = error;
    });
    this.pendingFlush = null;
  }

  /**
   * Flushes all writes so far to the database, in one or more LevelDB batches. Only the last batch advances
   * the write number in the head row, so after a crash the journal is applied again from the earlier number.
   */
  private async flushToDatabase(): Promise<void> {
    const rowsToFlush = this.unflushedRows;
    const write = this.lastWrite;
    if (write === this.head.write) return;
    this.unflushedRows = new Map();

    let { rows, sum } = this.head;
    let processedCount = 0;
    let batchLength = 0;
    let batch = this.db.batch();
    for (const [name, value] of rowsToFlush) {
      const key = ROW_PREFIX + name;
      const shortKey = shortenKey(key);
      const oldChecksum = this.rowChecksums.get(shortKey);
      if (oldChecksum !== undefined) sum = (sum - oldChecksum + CHECKSUM_MODULUS) % CHECKSUM_MODULUS;
      rows += (value === null ? 0 : 1) - (oldChecksum === undefined ? 0 : 1);
      if (value === null) {
        this.rowChecksums.delete(shortKey);
        batch.del(key);
      } else {
        const text = addChecksum(key, value);
        const rowChecksum = Number.parseInt(text.slice(0, CHECKSUM_DIGITS), 16);
        this.rowChecksums.set(shortKey, rowChecksum);
        sum = (sum + rowChecksum) % CHECKSUM_MODULUS;
        batch.put(key, text);
      }

      batchLength += key.length + (value?.length ?? 0);
      if (batchLength > this.maxPartLength) {
        await this.commitBatch(batch, { ...this.head, rows, sum });
        batch = this.db.batch();
        batchLength = 0;
      }
      processedCount++;
      if (processedCount % ROWS_PER_TURN === 0) await yieldToEventLoop();
    }
    await this.commitBatch(batch, { ...this.head, write, rows, sum });
  }

  /** Writes a batch of rows and the matching head row to the database, atomically and with a sync. */
  private async commitBatch(batch: ReturnType<Level['batch']>, head: Head): Promise<void> {
    await batch
      .put(HEAD_KEY, addChecksum(HEAD_KEY, JSON.stringify(head)))
      .write({ sync: true })
      .catch((error: Error) => {
        throw toStorageError(this.databasePath, error);
      });
    this.head = head;
  }
}

/** Replaces a long key by its hash, so that the checksums do not hold further copies of the store's keys. */
const shortenKey = (key: string) => (key.length > 128 ? hash('sha256', key, 'base64') : key);
