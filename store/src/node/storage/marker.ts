/**
 * The file `last-write`, which holds the sequence number of the last durable write to the journal. It reveals
 * a journal whose last records have been lost. The file is updated after the journal and is not synced, and
 * errors in writing it are ignored. So its number may be too low, above all after a power failure, but is
 * never too high.
 */
import { closeSync, existsSync, openSync, readFileSync, writeSync } from 'node:fs';
import { StorageError } from '../contracts/interfaces.ts';

export class LastWriteMarker {
  /** The write number in the file when it was opened, or 0 if the file was missing or empty. */
  readonly lastWriteAtOpen: number;
  private readonly file: number;

  /** @throws StorageError if the file holds anything other than a write number */
  constructor(path: string) {
    // After a power failure, a file that was never synced may be filled with NUL bytes.
    const text = existsSync(path) ? readFileSync(path, 'utf8').replaceAll('\0', '') : '';
    if (text !== '' && !/^\d{16}\n$/.test(text))
      throw new StorageError(`${path}: damaged: expected the number of a write`);
    this.lastWriteAtOpen = Number(text);
    this.file = openSync(path, existsSync(path) ? 'r+' : 'w+');
  }

  /** Overwrites the file with the number of a write that has become durable. */
  record(write: number): void {
    try {
      writeSync(this.file, `${String(write).padStart(16, '0')}\n`, /* position */ 0);
    } catch {
      // The error can be ignored: this file is only a second check, in addition to the journal's own.
    }
  }

  close(): void {
    closeSync(this.file);
  }
}
