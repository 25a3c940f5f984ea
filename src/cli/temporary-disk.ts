import { randomUUID } from 'node:crypto';
import { closeSync, openSync, readSync, statfsSync, unlinkSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Disk, Extent } from '../../model-check/internal.ts';
import { InputError } from '../support/input-error.ts';
import { TMPDIR_VARIABLE } from '../support/paths.ts';

/** The search leaves this much disk space free for other programs. */
const RESERVED_BYTES = 2 ** 29;

/**
 * A temporary file in which a search stores states when it nears its memory limit. The file is divided into
 * *extents*, which are contiguous ranges of 32-bit words. An extent's `position` is its offset in bytes, and
 * `words` is its length. A freed extent is reused for a write of the same length.
 *
 * The file is created on first use and unlinked at once, so that even a killed process leaves nothing behind.
 */
export class TemporaryDisk implements Disk {
  readonly folder: string;
  /** The file descriptor, or undefined while the file is not open. */
  private fd: number | undefined;
  /** The size of the file, which is also the offset of the next new extent. */
  private sizeBytes = 0;
  /** The extents that can be reused, keyed by their length in words. */
  private readonly freeExtents = new Map<number, Extent[]>();

  constructor(folder = tmpdir()) {
    this.folder = folder;
  }

  /**
   * Returns how many more bytes the search may write. The result is zero or negative if there is no space.
   */
  room(): number {
    try {
      return this.measureFreeBytes() - RESERVED_BYTES;
    } catch {
      // The folder is unusable. The search then stays in memory, and stops with a report at its memory limit.
      return 0;
    }
  }

  /** Explains to the user why `neededBytes` of disk space are not available. */
  explainLackOfRoom(neededBytes: number): string {
    try {
      const freeMiB = Math.floor(this.measureFreeBytes() / 2 ** 20);
      const neededMiB = Math.ceil((neededBytes + RESERVED_BYTES) / 2 ** 20);
      return `${this.folder} has ${freeMiB} MiB free, and at least ${neededMiB} MiB are needed (set ${TMPDIR_VARIABLE})`;
    } catch (error) {
      return `cannot create a file in ${this.folder}: ${(error as NodeJS.ErrnoException).code} (set ${TMPDIR_VARIABLE})`;
    }
  }

  write(words: Int32Array): Extent {
    const extent = this.freeExtents.get(words.length)?.pop() ?? {
      position: this.sizeBytes,
      words: words.length,
    };
    this.sizeBytes = Math.max(this.sizeBytes, extent.position + words.byteLength);
    this.transfer(writeSync, extent, words);
    return extent;
  }

  read(extent: Extent, into: Int32Array): void {
    this.transfer(readSync, extent, into);
  }

  free(extent: Extent): void {
    this.freeExtents.getOrInsertComputed(extent.words, () => []).push(extent);
  }

  close(): void {
    if (this.fd !== undefined) closeSync(this.fd);
    this.fd = undefined;
  }

  private measureFreeBytes(): number {
    // Creating the file first proves that the folder is writable.
    this.ensureOpen();
    // The number of available blocks, and the size of a block in bytes.
    const { bavail, bsize } = statfsSync(this.folder);
    return bavail * bsize;
  }

  private ensureOpen(): number {
    if (this.fd !== undefined) return this.fd;
    const path = join(this.folder, `synod-${randomUUID()}`);
    this.fd = openSync(path, 'wx+', 0o600);
    unlinkSync(path);
    return this.fd;
  }

  /** Reads or writes a whole extent, repeating the system call until all bytes are transferred. */
  private transfer(
    readOrWrite: (fd: number, data: Int32Array, offset: number, length: number, position: number) => number,
    { position, words }: Extent,
    data: Int32Array,
  ): void {
    try {
      for (let bytesDone = 0; bytesDone < 4 * words;) {
        const bytesTransferred = readOrWrite(
          this.ensureOpen(),
          data,
          bytesDone,
          4 * words - bytesDone,
          position + bytesDone,
        );
        if (bytesTransferred === 0) throw Object.assign(new Error('end of file'), { code: 'EOF' });
        bytesDone += bytesTransferred;
      }
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      throw new InputError(
        `cannot store states in ${this.folder}: ${code} (set ${TMPDIR_VARIABLE} to a folder with free space)`,
      );
    }
  }
}
