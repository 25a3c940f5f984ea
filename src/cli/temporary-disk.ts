import { randomUUID } from 'node:crypto';
import { closeSync, openSync, readSync, statfsSync, unlinkSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Disk, Extent } from '../../model-check/index.ts';
import { getOrAdd } from '../collections.ts';
import { InputError } from '../input-error.ts';

/** Bytes that are left to other programs. */
const RESERVE = 2 ** 29;

/** A file for the states of a search. It is deleted as soon as it is open, so that not even a killed process leaves it behind. */
export class TemporaryDisk implements Disk {
  readonly folder: string;
  private file: number | undefined;
  private end = 0;
  /** By length. */
  private readonly freed = new Map<number, Extent[]>();

  constructor(folder = tmpdir()) {
    this.folder = folder;
  }

  room(): number {
    try {
      return this.freeBytes() - RESERVE;
    } catch {
      // The search stays in memory, and ends at its limit with a report.
      return 0;
    }
  }

  /** Says why `room` is less than a number of bytes. */
  explainLackOfRoom(neededBytes: number): string {
    try {
      const free = Math.floor(this.freeBytes() / 2 ** 20);
      const needed = Math.ceil((neededBytes + RESERVE) / 2 ** 20);
      return `${this.folder} has ${free} MiB free, and at least ${needed} MiB are needed (set TMPDIR)`;
    } catch (error) {
      return `cannot create a file in ${this.folder}: ${(error as NodeJS.ErrnoException).code} (set TMPDIR)`;
    }
  }

  write(words: Int32Array): Extent {
    const extent = this.freed.get(words.length)?.pop() ?? { position: this.end, words: words.length };
    this.end = Math.max(this.end, extent.position + words.byteLength);
    this.transfer(writeSync, extent, words);
    return extent;
  }

  read(extent: Extent, into: Int32Array): void {
    this.transfer(readSync, extent, into);
  }

  free(extent: Extent): void {
    getOrAdd(this.freed, extent.words, () => []).push(extent);
  }

  close(): void {
    if (this.file !== undefined) closeSync(this.file);
    this.file = undefined;
  }

  private freeBytes(): number {
    this.open();
    const { bavail, bsize } = statfsSync(this.folder);
    return bavail * bsize;
  }

  private open(): number {
    if (this.file !== undefined) return this.file;
    const path = join(this.folder, `synod-${randomUUID()}`);
    this.file = openSync(path, 'wx+', 0o600);
    unlinkSync(path);
    return this.file;
  }

  private transfer(
    move: (file: number, data: Int32Array, offset: number, length: number, position: number) => number,
    { position, words }: Extent,
    data: Int32Array,
  ): void {
    try {
      for (let done = 0; done < 4 * words; ) {
        const moved = move(this.open(), data, done, 4 * words - done, position + done);
        if (moved === 0) throw Object.assign(new Error('end of file'), { code: 'EOF' });
        done += moved;
      }
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      throw new InputError(
        `${this.folder}: states cannot be kept there (${code}): expected a folder with free space (set TMPDIR)`,
      );
    }
  }
}
