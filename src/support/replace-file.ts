import { closeSync, fsyncSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { syncFolder } from './sync-folder.ts';

/** The temporary file that takes the place of the old file. */
interface Part {
  readonly path: string;
  readonly flags: 'w' | 'wx';
  readonly mode: number;
}

/**
 * Replaces a file atomically and durably. `write-file-atomic` would not sync the folder, and could not write a checkpoint
 * in pieces.
 *
 * @param content the text, or a function that writes to a descriptor
 */
export function replaceFile(
  file: string,
  content: string | ((descriptor: number) => void),
  part: Part = { path: `${file}.new`, flags: 'w', mode: 0o600 },
): void {
  const descriptor = openSync(part.path, part.flags, part.mode);
  try {
    try {
      // Unlike `writeSync`, this continues after a short write, which a nearly full disk can cause.
      if (typeof content === 'string') writeFileSync(descriptor, content);
      else content(descriptor);
      fsyncSync(descriptor);
    } finally {
      closeSync(descriptor);
    }
    renameSync(part.path, file);
  } catch (error) {
    rmSync(part.path, { force: true });
    throw error;
  }
  syncFolder(dirname(file));
}
