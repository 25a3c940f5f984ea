/**
 * A *part* is the temporary file of a backup. Other backups may be writing to the same folder, or may have been killed.
 * `write-file-atomic` would neither stream the content, nor sync the folder, nor remove the part of a killed backup.
 */
import { randomBytes } from 'node:crypto';
import {
  closeSync,
  existsSync,
  fsyncSync,
  openSync,
  readdirSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { archiveFile } from '../../../../src/support/archive-file.ts';
import { syncFolder } from '../../../../src/support/sync-folder.ts';

/** The name has the ID of the writing process. It omits the name of the backup, which may be as long as a name can be. */
const PART_NAME = /^synod-(\d+)-[0-9a-f]{8}(\.ready)?\.part$/;
/** A part gets this ending when it is complete, and about to take the name of the backup. */
const READY_ENDING = '.ready.part';
const COMPARED_BYTES = 2 ** 20;

/**
 * Writes a backup atomically and durably. An earlier file with other content is kept under the next free number, unless
 * `replace` is set. `write` fills an empty part, which it must open with the flag `r+`. Another backup may remove the
 * part, and `write` then runs again.
 */
export async function saveThroughPart<Result>(
  file: string,
  { replace = false }: { readonly replace?: boolean },
  write: (part: string) => Result | Promise<Result>,
): Promise<{ readonly result: Result; readonly keptAs: string | undefined }> {
  const folder = dirname(file);
  // This also removes the part of a backup in another thread or container, which does not seem to be running.
  removeParts(folder, (_, writer) => !isAnotherRunningProcess(writer));
  for (;;) {
    const stem = join(folder, `synod-${process.pid}-${randomBytes(4).toString('hex')}`);
    let part = `${stem}.part`;
    const descriptor = openSync(part, 'wx', 0o600);
    let result: Result;
    let keptAs: string | undefined;
    try {
      try {
        result = await write(part);
        fsyncSync(descriptor);
      } finally {
        closeSync(descriptor);
      }
      renameSync(part, stem + READY_ENDING);
      part = stem + READY_ENDING;
      keptAs = moveIntoPlace(part, file, replace);
    } catch (error) {
      if (!existsSync(part)) continue;
      rmSync(part, { force: true });
      throw error;
    }
    syncFolder(folder);
    return { result, keptAs };
  }
}

/** Returns the path at which the earlier file was kept, if it was. */
function moveIntoPlace(readyPart: string, file: string, replace: boolean): string | undefined {
  // A backup that arrived between this one's archiving and its rename would be overwritten. Of two backups that get here
  // together, at least one sees the other's part, and makes the other start over. A lock would outlive a killed backup.
  removeParts(dirname(file), (path) => path.endsWith(READY_ENDING) && path !== readyPart);
  const keptAs = !replace && hasOtherContent(file, readyPart) ? archiveFile(file) : undefined;
  if (keptAs) syncFolder(dirname(file));
  renameSync(readyPart, file);
  return keptAs;
}

/** Returns whether a file is neither missing, nor empty, nor equal to the part. Either may be too large for one buffer. */
function hasOtherContent(file: string, part: string): boolean {
  const size = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
  if (size !== statSync(part).size) return size > 0;
  for (let position = 0; position < size; position += COMPARED_BYTES)
    if (!readAt(file, position).equals(readAt(part, position))) return true;
  return false;
}

function readAt(path: string, position: number): Buffer {
  const descriptor = openSync(path, 'r');
  try {
    const bytes = Buffer.alloc(COMPARED_BYTES);
    return bytes.subarray(0, readSync(descriptor, bytes, { position }));
  } finally {
    closeSync(descriptor);
  }
}

function removeParts(folder: string, isSelected: (path: string, writer: number) => boolean): void {
  // A drop box may be unreadable, and a part may belong to another user. Neither must stop the backup.
  ignoreErrors(() => {
    for (const name of readdirSync(folder)) {
      const writer = PART_NAME.exec(name)?.[1];
      const path = join(folder, name);
      if (writer && isSelected(path, Number(writer))) ignoreErrors(() => rmSync(path));
    }
  });
}

/** In a container, each process may have the same ID as its killed predecessor. */
function isAnotherRunningProcess(pid: number): boolean {
  try {
    return pid !== process.pid && process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

function ignoreErrors(action: () => void): void {
  try {
    action();
  } catch {
    // The caller says why the error is harmless.
  }
}
