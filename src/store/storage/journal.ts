/**
 * A write-ahead log of the last writes, in two files in turn. The files are preallocated: syncing a write to a growing file would take several
 * times as long, since its length has to be written as well. Each record begins a new block, so that no write touches synced records. While
 * one file is written, the records of the other are moved to the database (level-storage.ts).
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
import { syncFolder } from '../../sync-folder.ts';
import { type Change, StorageError } from '../node/interfaces.ts';

/** In bytes. */
const BLOCK = 4096;
const FILES = ['journal-0', 'journal-1'] as const;
/** A record: a checksum of the remaining header, one of the body, the number, the length of the body, and the body. */
const SUM = 16;
const AT = { head: 0, body: SUM, number: 2 * SUM, length: 2 * SUM + 6 } as const;
const HEADER = AT.length + 4;
/** Ends the first line of the body if the write has another part. */
const MORE = 'more';

/** A write, or a part of one. They are numbered from 1 on. */
export interface JournalRecord {
  readonly write: number;
  readonly changes: readonly Change[];
  /** Whether the next record is another part of the same write. */
  readonly more?: true;
}

export class Journal {
  private readonly paths: readonly string[];
  private readonly salt: string;
  readonly capacity: number;
  private readonly files: readonly number[];
  private current = 0;
  private position = 0;
  private syncing: Promise<void> | null = null;

  /**
   * @param capacity bytes at which a file is full; the last record may exceed it
   * @param salt a secret, so that no client can store a value that looks like records
   * @param expected whether the files should exist
   * @throws StorageError if they should and do not
   */
  constructor(folder: string, capacity: number, salt: string, expected: boolean) {
    this.capacity = capacity;
    this.salt = salt;
    this.paths = FILES.map((name) => join(folder, name));
    for (const path of this.paths) {
      const length = existsSync(path) ? statSync(path).size : 0;
      if (length >= capacity) continue;
      if (expected)
        throw new StorageError(
          `${path}: ${length} bytes; expected ${capacity} at least: it is damaged or missing`,
        );
      fill(path, length, capacity);
    }
    syncFolder(folder);
    this.files = this.paths.map((path) => openSync(path, 'r+'));
  }

  /** All records, in no order. Some may be in the database already. */
  *records(): Generator<JournalRecord> {
    for (const path of this.paths) yield* recordsIn(path, this.salt);
  }

  /** Whether the current file is full. */
  get full(): boolean {
    return this.position >= this.capacity;
  }

  /** Continues at the beginning of the other file, whose records are in the database. */
  turn(): void {
    this.current = 1 - this.current;
    this.position = 0;
    ftruncateSync(this.files[this.current] as number, this.capacity);
  }

  /** Appends a record, and calls back when it is on disk. One at a time. */
  append(record: JournalRecord, done: (error?: Error) => void): void {
    const bytes = encoded(record, this.salt);
    const file = this.files[this.current] as number;
    this.syncing = new Promise((resolve) => {
      const end = (error?: Error | null) => {
        this.syncing = null;
        resolve();
        done(error ?? undefined);
      };
      try {
        for (let at = 0; at < bytes.length; )
          at += writeSync(file, bytes, at, bytes.length - at, this.position + at);
        this.position += bytes.length;
        fdatasync(file, end);
      } catch (error) {
        process.nextTick(end, error);
      }
    });
  }

  async close(): Promise<void> {
    await this.syncing;
    for (const file of this.files) closeSync(file);
  }
}

function fill(path: string, length: number, capacity: number): void {
  const file = openSync(path, length === 0 ? 'w' : 'r+');
  const zeros = Buffer.alloc(capacity - length);
  for (let at = 0; at < zeros.length; ) at += writeSync(file, zeros, at, zeros.length - at, length + at);
  fsyncSync(file);
  closeSync(file);
}

/** Bytes of a character at most. */
const WIDEST = 3;

/** A record in whole blocks. The lengths of the values are in the first line, so that values need no quotes. Each text is read once, since it may be long. */
function encoded({ write, changes, more }: JournalRecord, salt: string): Buffer {
  const lengths = changes.map(([key, value]) => [key, value?.length ?? null]);
  const texts = [
    `${JSON.stringify(more ? [...lengths, MORE] : lengths)}\n`,
    ...changes.map(([, value]) => value ?? ''),
  ];
  const most = texts.reduce((sum, { length }) => sum + length, 0) * WIDEST;
  const bytes = Buffer.allocUnsafe(HEADER + most + BLOCK);
  let end = HEADER;
  for (const text of texts) end += bytes.write(text, end);
  bytes.writeUIntBE(write, AT.number, AT.length - AT.number);
  bytes.writeUInt32BE(end - HEADER, AT.length);
  sumOf(bytes.subarray(HEADER, end), salt).copy(bytes, AT.body);
  sumOf(bytes.subarray(AT.body, HEADER), salt).copy(bytes, AT.head);
  const blocks = bytes.subarray(0, Math.ceil(end / BLOCK) * BLOCK);
  blocks.fill(0, end);
  return blocks;
}

/**
 * The records of a file, which may be far longer than its capacity. Blocks without a valid record are skipped.
 */
function* recordsIn(path: string, salt: string): Generator<JournalRecord> {
  const file = openSync(path, 'r');
  try {
    let length = 0;
    for (let at = 0; ; at += Math.ceil(length / BLOCK) * BLOCK) {
      const header = read(file, at, HEADER);
      if (header.length < HEADER) return;
      length = BLOCK;
      if (!sumOf(header.subarray(AT.body), salt).equals(header.subarray(0, SUM))) continue;
      const body = read(file, at + HEADER, header.readUInt32BE(AT.length));
      if (!sumOf(body, salt).equals(header.subarray(AT.body, AT.number))) continue;
      length = HEADER + body.length;
      yield { write: header.readUIntBE(AT.number, AT.length - AT.number), ...contentOf(body.toString()) };
    }
  } finally {
    closeSync(file);
  }
}

/** Reads some bytes from a position on, or as many as there are. */
function read(file: number, from: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  return bytes.subarray(0, readSync(file, bytes, 0, length, from));
}

function contentOf(body: string): Omit<JournalRecord, 'write'> {
  let at = body.indexOf('\n') + 1;
  const lengths: (typeof MORE | [string, number | null])[] = JSON.parse(body.slice(0, at));
  const more = lengths.at(-1) === MORE;
  const changes = (more ? lengths.slice(0, -1) : lengths) as [string, number | null][];
  const valued = changes.map(([key, length]): Change => {
    if (length === null) return [key, null];
    at += length;
    return [key, body.slice(at - length, at)];
  });
  return { changes: valued, ...(more ? { more } : {}) };
}

function sumOf(bytes: Buffer, salt: string): Buffer {
  return createHash('sha256').update(salt).update(bytes).digest().subarray(0, SUM);
}
