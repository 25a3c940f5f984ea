/**
 * The node's write-ahead log. It holds the most recent writes in two files that are used alternately: while
 * one file is written, the records of the other are flushed to the database (level-storage.ts). A *record*
 * holds the changed key-value pairs of one write, or of one part of a large write.
 *
 * The files are preallocated. Syncing a write to a growing file would take several times as long, because the
 * file's length would have to be written as well. Each record starts in a new block of the disk, so that a
 * write that a power failure interrupts cannot damage records that are already synced. See
 * store/docs/design.md.
 *
 * The files are not opened with `O_DSYNC`, because that flag is invisible to some of the user-space file
 * systems that test power failures.
 */
import { createHash } from 'node:crypto';
import {
  closeSync,
  existsSync,
  fdatasync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readSync,
  statSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { syncFolder } from '../../../../src/support/sync-folder.ts';
import { type RowChange, StorageError } from '../contracts/interfaces.ts';

const BLOCK_BYTES = 4096;
const FILE_NAMES = ['journal-0', 'journal-1'] as const;
const CHECKSUM_BYTES = 16;
/**
 * The byte offsets of the fields in a record's header, which the body follows:
 *
 * - `headerChecksum` (16 bytes) covers the rest of the header.
 * - `bodyChecksum` (16 bytes) covers the body.
 * - `writeNumber` (6 bytes) is the sequence number of the record.
 * - `bodyLength` (4 bytes) is the length of the body in bytes.
 */
const OFFSETS = {
  headerChecksum: 0,
  bodyChecksum: CHECKSUM_BYTES,
  writeNumber: 2 * CHECKSUM_BYTES,
  bodyLength: 2 * CHECKSUM_BYTES + 6,
} as const;
const HEADER_BYTES = OFFSETS.bodyLength + 4;
/**
 * Marks a record whose write continues in the next record. `encodeRecord` appends the mark to the list of
 * keys.
 */
const MORE_PARTS_MARK = 'more';

/** A write, or one part of a large write. */
export interface JournalRecord {
  /** The sequence number of the record, starting at 1. Each part of a write has its own number. */
  readonly write: number;
  readonly changes: readonly RowChange[];
  /** Whether the next record is another part of the same write. */
  readonly more?: true;
}

export class Journal {
  private readonly paths: readonly string[];
  private readonly salt: string;
  readonly capacity: number;
  private readonly descriptors: readonly number[];
  /** The index of the file that is being written: 0 or 1. */
  private currentFile = 0;
  /** The byte offset in the current file at which the next record starts. */
  private position = 0;
  private pendingSync: Promise<void> | null = null;

  /**
   * Opens the two files, and creates them at the first start.
   *
   * @param capacity the size in bytes at which a file is full; the last record may extend beyond it
   * @param salt a secret that goes into the checksums, so that no client can store a value that looks like a
   *   valid record
   * @param mustExist whether an earlier start has already created the files
   * @throws StorageError if `mustExist` is set and a file is missing or too short
   */
  constructor(folder: string, capacity: number, salt: string, mustExist: boolean) {
    this.capacity = capacity;
    this.salt = salt;
    this.paths = FILE_NAMES.map((name) => join(folder, name));
    for (const path of this.paths) {
      const length = existsSync(path) ? statSync(path).size : 0;
      if (length >= capacity) continue;
      if (mustExist)
        throw new StorageError(
          `${path} is damaged or missing: it has ${length} bytes, but should have at least ${capacity}`,
        );
      preallocate(path, length, capacity);
    }
    syncFolder(folder);
    this.descriptors = this.paths.map((path) => openSync(path, 'r+'));
  }

  /** Yields all valid records, in no particular order. Some of them may already be in the database. */
  *readAllRecords(): Generator<JournalRecord> {
    for (const path of this.paths) yield* readRecords(path, this.salt);
  }

  /** Whether the current file is full. */
  get isFull(): boolean {
    return this.position >= this.capacity;
  }

  /**
   * Continues at the start of the other file, whose records must already be in the database. That file is cut
   * back to the capacity, in case its last record extended beyond it.
   */
  switchFile(): void {
    this.currentFile = 1 - this.currentFile;
    this.position = 0;
    ftruncateSync(this.descriptors[this.currentFile]!, this.capacity);
  }

  /**
   * Appends a record, and calls `done` once it is on disk or has failed. Only one append may be in progress
   * at a time.
   */
  append(record: JournalRecord, done: (error?: Error) => void): void {
    const bytes = encodeRecord(record, this.salt);
    const file = this.descriptors[this.currentFile]!;
    this.pendingSync = new Promise((resolve) => {
      const finish = (error?: Error | null) => {
        this.pendingSync = null;
        resolve();
        done(error ?? undefined);
      };
      try {
        for (let written = 0; written < bytes.length;)
          written += writeSync(file, bytes, written, bytes.length - written, this.position + written);
        this.position += bytes.length;
        fdatasync(file, finish);
      } catch (error) {
        process.nextTick(finish, error);
      }
    });
  }

  async close(): Promise<void> {
    await this.pendingSync;
    for (const file of this.descriptors) closeSync(file);
  }
}

/** Extends a file of `length` bytes with zeros up to `capacity` bytes, and syncs it. */
function preallocate(path: string, length: number, capacity: number): void {
  const file = openSync(path, length === 0 ? 'w' : 'r+');
  const zeros = Buffer.alloc(capacity - length);
  for (let written = 0; written < zeros.length;)
    written += writeSync(file, zeros, written, zeros.length - written, length + written);
  fsyncSync(file);
  closeSync(file);
}

/** The maximum number of UTF-8 bytes for one UTF-16 code unit of a string. */
const MAX_BYTES_PER_CODE_UNIT = 3;

/**
 * Encodes a record and pads it with zeros to whole blocks.
 *
 * The first line of the body is a JSON list of `[key, length of the value]`, with null as the length for a
 * deleted key. Lengths count UTF-16 code units. The values follow without separators, so they need no
 * quoting. Values may be long, so the buffer is sized for the worst case instead of scanning each value a
 * second time to measure it.
 */
function encodeRecord({ write, changes, more }: JournalRecord, salt: string): Buffer {
  const lengths = changes.map(([key, value]) => [key, value?.length ?? null]);
  const texts = [
    `${JSON.stringify(more ? [...lengths, MORE_PARTS_MARK] : lengths)}\n`,
    ...changes.map(([, value]) => value ?? ''),
  ];

  const maxBodyBytes = texts.reduce((sum, { length }) => sum + length, 0) * MAX_BYTES_PER_CODE_UNIT;
  const bytes = Buffer.allocUnsafe(HEADER_BYTES + maxBodyBytes + BLOCK_BYTES);
  let end = HEADER_BYTES;
  for (const text of texts) end += bytes.write(text, end);

  bytes.writeUIntBE(write, OFFSETS.writeNumber, OFFSETS.bodyLength - OFFSETS.writeNumber);
  bytes.writeUInt32BE(end - HEADER_BYTES, OFFSETS.bodyLength);
  computeChecksum(bytes.subarray(HEADER_BYTES, end), salt).copy(bytes, OFFSETS.bodyChecksum);
  const headerChecksum = computeChecksum(bytes.subarray(OFFSETS.bodyChecksum, HEADER_BYTES), salt);
  headerChecksum.copy(bytes, OFFSETS.headerChecksum);
  const blocks = bytes.subarray(0, Math.ceil(end / BLOCK_BYTES) * BLOCK_BYTES);
  blocks.fill(0, end);
  return blocks;
}

/**
 * Yields the valid records of a file, and skips the blocks in which no valid record starts. The file may be
 * far longer than its capacity, because the files are switched only between whole writes.
 */
function* readRecords(path: string, salt: string): Generator<JournalRecord> {
  const file = openSync(path, 'r');
  try {
    let bytesToSkip = 0;
    for (let offset = 0; ; offset += Math.ceil(bytesToSkip / BLOCK_BYTES) * BLOCK_BYTES) {
      const header = readBytes(file, offset, HEADER_BYTES);
      if (header.length < HEADER_BYTES) return;
      bytesToSkip = BLOCK_BYTES;
      const headerChecksum = computeChecksum(header.subarray(OFFSETS.bodyChecksum), salt);
      if (!headerChecksum.equals(header.subarray(0, CHECKSUM_BYTES))) continue;
      const body = readBytes(file, offset + HEADER_BYTES, header.readUInt32BE(OFFSETS.bodyLength));
      if (!computeChecksum(body, salt).equals(header.subarray(OFFSETS.bodyChecksum, OFFSETS.writeNumber)))
        continue;
      bytesToSkip = HEADER_BYTES + body.length;
      yield {
        write: header.readUIntBE(OFFSETS.writeNumber, OFFSETS.bodyLength - OFFSETS.writeNumber),
        ...decodeBody(body.toString()),
      };
    }
  } finally {
    closeSync(file);
  }
}

/** Reads `length` bytes at position `from`, or fewer if the file ends before that. */
function readBytes(file: number, from: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  return bytes.subarray(0, readSync(file, bytes, 0, length, from));
}

/** Decodes the body of a record. `encodeRecord` describes the format. */
function decodeBody(body: string): Omit<JournalRecord, 'write'> {
  let offset = body.indexOf('\n') + 1;
  const lengths: (typeof MORE_PARTS_MARK | [string, number | null])[] = JSON.parse(body.slice(0, offset));
  const more = lengths.at(-1) === MORE_PARTS_MARK;
  const changes = (more ? lengths.slice(0, -1) : lengths) as [string, number | null][];
  const decodedChanges = changes.map(([key, length]): RowChange => {
    if (length === null) return [key, null];
    offset += length;
    return [key, body.slice(offset - length, offset)];
  });
  return { changes: decodedChanges, ...(more ? { more } : {}) };
}

function computeChecksum(bytes: Buffer, salt: string): Buffer {
  return createHash('sha256').update(salt).update(bytes).digest().subarray(0, CHECKSUM_BYTES);
}
